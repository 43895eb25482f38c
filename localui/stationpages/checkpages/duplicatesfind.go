package checkpages

import (
	"context"

	"tramxa/appliance/match"
	"tramxa/appliance/register"
	"tramxa/localui/stationpages/pagekit"
)

// doublesFound is who may stand in the book twice.
type doublesFound struct {
	list     []match.Double
	lessSure []match.Double // shown on request, and counted nowhere else
	left     int            // questions still open when somebody looked last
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
