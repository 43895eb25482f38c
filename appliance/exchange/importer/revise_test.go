package importer_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"testing"

	"tramxa/appliance/exchange/importer"
	"tramxa/appliance/population"
	"tramxa/appliance/registrar"
)

func (s *station) preview(b *importer.Book, o importer.Options) (*importer.Result, string) {
	s.T.Helper()
	res, err := importer.Preview(s.T.Context(), b, o)
	if err != nil {
		s.T.Fatal(err)
	}
	return res, describeResult(res)
}

func describeResult(r *importer.Result) string {
	text, err := json.Marshal(r)
	return fmt.Sprint(string(text), err, r.Fingerprint(), min(importer.LateCommands(r), registrar.MaxTrial+1))
}

// TestRevisedPreviewEqualsFreshOne makes and withdraws random decisions, while a colleague sometimes saves.
//
//ci:norace
func TestRevisedPreviewEqualsFreshOne(t *testing.T) {
	for seed := range seeds() {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			s, v := newestStation(t), newVillage(seed, 32)
			text, _ := file(v.cottages, own)
			first := seed%6 == 0
			if !first {
				s.run(s.list(text, day(1, 1)), s.options())
				v.identify(s)
				v.live(s)
				listed := v.relist()
				for _, c := range listed {
					c.number += int(seed % 2) // each renumbering waits for the next
				}
				text, _ = file(listed, func(p *villager) cells { return p.listed })
			}
			for month := 1; month <= 12 && seed%3 == 2; month++ {
				s.MustRecord(1, population.PeriodClosed{Period: population.PeriodOf(day(month, 1))})
			}
			b, o := s.list(text, day(7, 1)), s.options()
			o.Decisions, o.OwnYear = make(importer.Decisions), true
			shown, was := s.preview(b, o)
			const steps = 16
			matched := 0
			for step := range steps {
				it := shown.Items[v.IntN(len(shown.Items))]
				id, choices := v.one([]string{it.ID(), it.ID(), string(it.Kind)}), append(it.Kind.Choices(), importer.Undecided)
				if first { // without households there would be nothing left to decide
					id = it.ID()
				}
				o.Decisions = maps.Clone(o.Decisions)
				if err := o.Decisions.Set(id, choices[v.IntN(len(choices))]); err != nil {
					t.Fatal(err)
				}
				if head := v.cottages[step].people[0]; step%6 == 5 && !first && s.snapshot()[head.id]["household"] != "" {
					s.MustRecord(2, population.InformationChanged{Person: head.id, Changed: []population.Field{population.FieldEthnicity}, To: population.Facts{Ethnicity: 5}, Date: today})
				}
				revising := o
				revising.Shown = shown
				revising.Progress = func(stage string, done, _ int) {
					if stage == importer.StageAreas && done == 0 {
						matched++
					}
				}
				revised, got := s.preview(b, revising)
				if _, want := s.preview(s.list(text, day(7, 1)), o); got != want {
					t.Fatalf("after %s of %v: got\n%s\nwant\n%s", id, o.Decisions, got, want)
				}
				if now := describeResult(shown); now != was {
					t.Fatalf("the previous preview after %s: got\n%s\nwant\n%s", id, now, was)
				}
				shown, was = revised, got
			}
			if matched > steps/2 {
				t.Errorf("got %d matches of the whole file for %d decisions, want at most half as many", matched, steps)
			}
			o.Shown = shown
			if got, want := items(s.run(b, o)), items(shown); got != want {
				t.Errorf("the import: got %s, want %s", got, want)
			}
		})
	}
}
