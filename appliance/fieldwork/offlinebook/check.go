package offlinebook

import (
	"math"

	"tramxa/appliance/population"
	"tramxa/appliance/rules"
)

// Check says what the rules find in entries that one command would write, as the registrar
// of the station does, and keeps nothing of them. On is the day on the phone.
func (b *Book) Check(on population.Date, es []population.Entry) []rules.Finding {
	// A phone's clock is anybody's; it is later than the day on which the book was cut.
	now := rules.Now{Day: on, Trusted: true}
	if on.Before(b.made) == population.Yes {
		now = rules.Now{Day: b.made}
	}
	defer b.drop(len(b.entries))
	var seen []*rules.Examination
	var m minter
	for _, e := range es {
		e = population.Stamp(m.fill(e), e.Extra(), population.PeriodOf(now.Day))
		x := rules.Examine(b, now, e)
		seen = append(seen, x)
		if x.Stopped() {
			break
		}
		seq := b.Newest() + 1
		b.add(population.Located{Seq: seq, Entry: e})
		if x.Folded(seq); rules.Hard(x.Findings()) {
			break
		}
	}
	var out []rules.Finding
	for i, fs := range rules.Together(b, seen) {
		for _, f := range fs {
			out = append(out, f.In(i, len(es)))
		}
	}
	return out
}

// minter gives ids to what the entries of one command create. They are of no station.
type minter struct{ minted []population.ID }

func (m *minter) fill(e population.Entry) population.Entry {
	names := population.Names(e) // in the order in which Rename comes to them
	return population.Rename(e, func(id population.ID) population.ID {
		is := names[0]
		names = names[1:]
		switch n := int(id.Serial()); {
		case id == 0 && is.New:
			id = population.NewID(math.MaxUint32, uint32(len(m.minted)+1))
			m.minted = append(m.minted, id)
		case id.Mint() == 0 && n > 0 && n <= len(m.minted):
			id = m.minted[n-1]
		}
		return id
	})
}
