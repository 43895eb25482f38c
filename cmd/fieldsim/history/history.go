// Package history generates the records of a synthetic commune that has kept its book for years. In each
// year, everybody answers the province's round about health checks.
package history

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"tramxa/appliance/clock"
	"tramxa/appliance/fieldwork/round"
	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/synthetic"
)

// Level is the data level of the records. It is that of 0.5.0, the first release with rounds.
const Level = 7

// lateAnswers is the number of persons whose answers in the last round are left for a measurement to add.
const lateAnswers = 7

// LastYear returns the last year of a history, which is the latest complete one. Its round stays open.
func LastYear() int { return time.Now().In(clock.Country).Year() - 1 }

// RoundID returns the id of a year's round.
func RoundID(year int) string { return fmt.Sprint(round.ProvincePrefix, "kham-", year) }

// A Command holds records that must be committed together.
type Command []journal.Draft

// An Answer is a person's answer that has not been written.
type Answer struct {
	Person  population.ID
	Command Command
}

// A History is a commune after its last year.
type History struct {
	*synthetic.Commune
	Late []Answer

	rng     *rand.Rand
	month   population.Period // of the commands being generated
	serial  uint64            // of the last command
	pending []Command
	err     error
}

// Generate calls write with the commands of each year in turn. It ignores o.Start. The first command adds user 1.
func Generate(o synthetic.Options, years int, write func([]Command) error) (*History, error) {
	last := LastYear()
	first := last - years + 1
	h := &History{rng: rand.New(rand.NewPCG(uint64(o.Seed), 1)), month: population.MonthPeriod(first, 1)}
	o.Start = h.month.First()
	h.Commune = synthetic.New(o)
	for _, e := range h.SetupEntries() {
		h.add(e)
	}
	for _, e := range h.Households {
		h.add(e)
	}
	for _, e := range h.ContraceptionEntries() {
		h.add(e)
	}
	for year := first; year <= last && h.err == nil; year++ {
		h.addRound(year, h.addEvents(year), year == last)
		if h.err == nil {
			h.err = write(h.pending)
		}
		h.pending = nil
	}
	return h, h.err
}

// addEvents adds a year's events, and returns the persons who had a health check.
func (h *History) addEvents(year int) (checked map[population.ID]bool) {
	checked = make(map[population.ID]bool)
	for month := 1; month <= 12; month++ {
		h.month = population.MonthPeriod(year, month)
		for _, e := range append(h.GenerateMonth(h.month), h.HealthEvents(h.month)...) {
			if check, ok := e.Entry.(population.HealthChecked); ok {
				checked[check.Person] = true
			}
			h.add(e.Entry)
		}
	}
	return checked
}

// addRound adds a round of all residents. Half of those who were not checked report a check.
func (h *History) addRound(year int, checked map[population.ID]bool, open bool) {
	d := round.Template("kham", year)
	d.ID, d.Province, d.Question = RoundID(year), true, "subject=persons"
	day, residents := d.Closes, slices.Collect(h.Residents())
	if open {
		d.Closes.Year++ // a roll no longer changes after its closing day, which would flatter the counts
	}
	definition, err := d.Encode()
	h.err = cmp.Or(h.err, err)
	h.addWithRoll(population.RoundChanged{Round: d.ID, Step: population.RoundOpened, Date: day, Definition: definition}, residents)
	for _, r := range residents {
		answer := population.RoundAnswered{Round: d.ID, Person: r.ID, State: population.StateAnswered, Date: day}
		answer.Values = []population.RoundValue{{Question: "da_kham", Value: "0"}}
		switch {
		case open && !checked[r.ID] && len(h.Late) < lateAnswers:
			h.Late = append(h.Late, Answer{r.ID, h.encode(answer)})
		case checked[r.ID] || h.rng.IntN(2) == 0:
			h.add(answer)
		default:
			answer.Values = []population.RoundValue{{Question: "da_kham", Value: "1"}, {Question: "ngay_kham", Value: day.String()}}
			h.add(answer, population.HealthChecked{Person: r.ID, Date: day, What: round.CheckCode(r.Facts.Born, day), Period: h.month})
		}
	}
	if !open {
		h.addWithRoll(population.RoundChanged{Round: d.ID, Step: population.RoundClosed, Date: day}, residents)
	}
}

func (h *History) addWithRoll(e population.RoundChanged, roll []synthetic.Resident) {
	var parts []population.RollPart
	for chunk := range slices.Chunk(roll, population.MaxRoundSubjects) {
		var part population.RollPart
		for _, r := range chunk {
			part.Subjects = append(part.Subjects, r.ID)
		}
		parts = append(parts, part)
	}
	entries := []population.Entry{e}
	for chunk := range slices.Chunk(parts, population.MaxRoundParts) {
		entries = append(entries, population.RoundChanged{Round: e.Round, Step: population.RoundListed, Date: e.Date, Parts: chunk})
	}
	h.add(entries...)
}

func (h *History) add(entries ...population.Entry) {
	h.pending = append(h.pending, h.encode(entries...))
}

// encode returns a command that user 1 gave on the last day of the current month.
func (h *History) encode(entries ...population.Entry) (c Command) {
	h.serial++
	key := h.serial
	if entries[0].Kind() == population.KindRoundAnswered { // real answers have scattered keys, which cost the database more
		key = 1 + h.rng.Uint64N(1<<55)
	}
	first := h.month.First()
	at := time.Date(int(first.Year), time.Month(first.Month)+1, 0, 9, 0, 0, 0, clock.Country).Unix()
	for _, e := range entries {
		kind, version, body, err := population.EncodeBody(h.Options().Mint, e)
		h.err = cmp.Or(h.err, err)
		envelope := journal.Envelope{Trusted: true, At: at, Kind: uint16(kind), Version: version, Actor: 1, Device: 1, DeviceSeq: key}
		c = append(c, journal.Draft{Envelope: envelope, Body: body})
	}
	return c
}
