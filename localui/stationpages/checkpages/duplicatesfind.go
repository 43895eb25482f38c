package checkpages

import (
	"context"

	"tramxa/appliance/match"
	"tramxa/appliance/register"
	"tramxa/localui/stationpages/pagekit"
)

// duplicateSet is the result of a search for duplicates.
type doublesFound struct {
	list     []match.Double
	lessSure []match.Double // shown on request and not counted elsewhere
	left     int            // undecided groups at the last count
}

func findDoubles(book pagekit.Book) func(context.Context) (doublesFound, uint64, error) {
	return func(ctx context.Context) (doublesFound, uint64, error) {
		all, at, err := match.AllDoubles(ctx, book)
		var found doublesFound
		for _, d := range all {
			if d.LessSure() {
				found.lessSure = append(found.lessSure, d)
			} else {
				found.list = append(found.list, d)
			}
		}
		if err == nil {
			err = book.View(ctx, func(v *register.View) error {
				found.left = len(groupDoubles(v, match.Open(v, found.list)))
				return v.Err()
			})
		}
		return found, at, err
	}
}
