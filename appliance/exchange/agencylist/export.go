package agencylist

import (
	"context"
	"errors"

	"tramxa/appliance/access"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

// ErrDay is returned for a date that lacks its day or month.
var ErrDay = errors.New("the date of a list must be a whole day")

// Export writes the list as of day to out, and logs the access with its purpose. If found is not nil,
// Export calls it with the selection. After an error the caller must discard out.
func (l List) Export(ctx context.Context, st access.Station, by access.Caller, day population.Date, purpose string, out RowWriter, found func(*register.View, Selection)) error {
	err := st.Read(ctx, by, access.Write, func(v *register.View) error {
		if !day.Exact() {
			return ErrDay
		}
		s, err := l.Write(v, day, out)
		if found != nil {
			found(v, s)
		}
		return err
	})
	if err != nil {
		return err
	}
	return st.LogExport(ctx, by, l.Name, purpose)
}
