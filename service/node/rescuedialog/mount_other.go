//go:build !linux

package rescuedialog

import "context"

// mountedForRescue is nowhere: every drive has a letter already.
const mountedForRescue = ""

func mountForRescue(context.Context) {}

func unmountRescued() {}

func rescueMode() bool { return false }

func switchOff(context.Context, string) error { return nil }

func ownLike(string, ...string) error { return nil }
