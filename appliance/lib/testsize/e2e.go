//go:build e2e

package testsize

const e2e = true
