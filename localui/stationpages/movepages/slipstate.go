package movepages

import (
	"bytes"
	"slices"

	"tramxa/appliance/exchange/unmatched"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

// SlipNote says whether the moving slip that was accepted in the command of entry seq is confirmed. That
// needs the issuer's record with the same digest, which the hub or the nation finds. SlipNote returns nil if
// the command accepted no paper slip.
func (s *Pages) SlipNote(w localui.Localizer, book *register.View, seq uint64) *pagekit.Note {
	for _, n := range book.CommandSeqs(seq) {
		e, live := book.Entry(n)
		taken, ok := e.(population.HandoverTaken)
		if !ok || !live || len(taken.Digest) == 0 {
			continue
		}
		var met []unmatched.Item
		if s.Unmatched != nil {
			met = s.Unmatched.Slips()
		}
		i := slices.IndexFunc(met, func(it unmatched.Item) bool { return it.Slip == taken.Handover && bytes.Equal(it.Digest, taken.Digest) })
		switch number := taken.Handover.String(); {
		case i >= 0 && met[i].Altered:
			return &pagekit.Note{Class: "bad", Text: w.Text("taken.altered", "n", number)}
		case i >= 0:
			return &pagekit.Note{Class: "good", Text: w.Text("taken.confirmed", "n", number)}
		case len(met) < unmatched.MaxSlips || s.Today().Days()-taken.Date.Days() < 92: // a full list has dropped old confirmations
			return &pagekit.Note{Class: "warn", Text: w.Text("taken.unconfirmed", "n", number)}
		}
	}
	return nil
}

// HouseholdSlipNote returns the SlipNote of a household that arrived with a moving slip, unless the slip is confirmed.
func (s *Pages) HouseholdSlipNote(w localui.Localizer, book *register.View, id population.ID) *pagekit.Note {
	if entries := book.LiveEntries(population.Ref{Type: population.TypeHousehold, ID: id}); len(entries) > 0 {
		if note := s.SlipNote(w, book, entries[0].Seq); note != nil && note.Class != "good" {
			return note
		}
	}
	return nil
}
