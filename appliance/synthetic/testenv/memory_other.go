//go:build !linux

package testenv

func canHoldTests(string) bool { return false }
