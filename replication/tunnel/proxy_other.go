//go:build !windows

package tunnel

func systemProxy() (list, bypass string, script bool) { return "", "", false }
