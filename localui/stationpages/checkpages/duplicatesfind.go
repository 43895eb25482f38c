package checkpages

import (
	"context"

	"tramxa/appliance/match"
	"tramxa/appliance/register"
	"tramxa/localui/stationpages/pagekit"
)

type duplicateSet struct {
	list     []match.Duplicate
	lessSure []match.Duplicate // shown on request and not counted elsewhere
	left     int               // undecided groups at the last count
}

func findDuplicates(book pagekit.Book) func(context.Context) (duplicateSet, uint64, error) {
	return func(ctx context.Context) (duplicateSet, uint64, error) {
		all, at, err := match.AllDuplicates(ctx, book)
		var found duplicateSet
		for _, d := range all {
			if d.BelowThreshold() {
				found.lessSure = append(found.lessSure, d)
			} else {
				found.list = append(found.list, d)
			}
		}
		if err == nil {
			err = book.View(ctx, func(v *register.View) error {
				found.left = len(groupDuplicates(v, match.UnresolvedDuplicates(v, found.list)))
				return v.Err()
			})
		}
		return found, at, err
	}
}
