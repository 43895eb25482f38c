package testsize

// Pick returns full under the e2e build tag and small otherwise.
func Pick[T any](small, full T) T {
	if e2e {
		return full
	}
	return small
}
