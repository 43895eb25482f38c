package pagekit

import (
	"context"

	"tramxa/appliance/exchange/signers"
	"tramxa/appliance/fieldwork/sample"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/calendar"
	"tramxa/replication/link"
	"tramxa/replication/orders"
)

// Province is what a station learns from its province. *uplink.Uplink implements it. A page need not
// check for a hub: without one, the methods return defaults.
type Province interface {
	// Online reports whether the station has the address of a hub or a district.
	Online() bool
	// Settings returns the settings that apply at the station, and who has chosen them.
	Settings() orders.Applied
	// ProvinceCalendar returns the deadlines and holidays.
	ProvinceCalendar() calendar.Calendar
	// SampleOrders returns the current orders for a second visit.
	SampleOrders() sample.Orders
	// SignerRoots returns the certificate authorities that the province trusts.
	SignerRoots() signers.Roots
	// CountedElsewhere asks the hub whether another commune counts a person. It returns within a few
	// seconds. The answer is zero if none does, or if the hub cannot be asked.
	CountedElsewhere(ctx context.Context, user uint32, p population.Facts) link.CountedAnswer
}

// NoProvince is the Province of a practice commune.
type NoProvince struct{}

func (NoProvince) Online() bool                        { return false }
func (NoProvince) Settings() orders.Applied            { return orders.Orders{}.Apply(nil) }
func (NoProvince) ProvinceCalendar() calendar.Calendar { return calendar.Calendar{} }
func (NoProvince) SampleOrders() sample.Orders         { return nil }
func (NoProvince) SignerRoots() signers.Roots          { return nil }

func (NoProvince) CountedElsewhere(context.Context, uint32, population.Facts) link.CountedAnswer {
	return link.CountedAnswer{}
}
