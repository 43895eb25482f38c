//go:build !linux

package main

import (
	"errors"

	"tramxa/cmd/fieldsim/badline"
)

func openRoad(badline.Quality, uint64) (road, error) {
	return nil, errors.New("--link needs Linux network namespaces")
}
