//go:build !linux

package main

import (
	"errors"

	"tramxa/cmd/fieldsim/badline"
)

func openNetwork(badline.Quality, uint64) (network, error) {
	return nil, errors.New("--link needs Linux network namespaces")
}
