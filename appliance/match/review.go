package match

import (
	"context"

	"tramxa/appliance/access"
	"tramxa/appliance/register"
)

// Review calls show with the book, if the caller may see duplicates. If show reports that it
// named any person, Review logs the access. After an error the caller must withhold the pairs.
func Review(ctx context.Context, st access.Station, by access.Caller, show func(v *register.View) (named bool, err error)) error {
	named := false
	err := st.Read(ctx, by, access.WholeBook, func(v *register.View) (err error) {
		named, err = show(v)
		return err
	})
	if err != nil || !named {
		return err
	}
	return st.Log(ctx, by.Number, access.List("duplicates"), 0)
}
