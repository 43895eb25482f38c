//go:build e2e || race

package importer_test

import (
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/exchange/importer"
)

// TestTwoHouseholdsAreAskedAboutOnce follows the proposal for a bride whom her parents still list.
func TestTwoHouseholdsAreAskedAboutOnce(t *testing.T) {
	for _, number := range []string{"064300000123", ""} {
		for _, tt := range []struct {
			first, second, line string
			want                importer.Choice
		}{{brideParents, brideHusband, "line-3", importer.Accept}, {brideHusband, brideParents, "line-4", importer.Reject}} {
			file := func(rows string) string { return brideHeader + strings.ReplaceAll(rows, "#", number) }
			s := newestStation(t)
			s.take(file(tt.first))
			var answers []string
			if number == "" {
				answers = []string{tt.line, s.resident("Lê Thị Mai").ID.String()}
			}
			asks := func() {
				t.Helper()
				it := s.previewOf(file(tt.second), answers...).Groups()[0].Items[0]
				if !it.Open() || it.Twice == nil || it.Twice.Proposed != tt.want || it.Twice.Why != "spouse" {
					t.Fatalf("got %+v with %+v, want the proposal %s because of her spouse", it, it.Twice, tt.want)
				}
			}
			asks()
			o := s.options()
			o.Decisions = importer.Decisions{"twice": tt.want}
			done := s.run(s.assemble(file(tt.second), answers...), o)
			if got := s.members(); got != 4 {
				t.Errorf("%s: got %d persons, want 4 and so no pair for the duplicates page", tt.want, got)
			}
			if number == "" {
				s.wantNoBrideQuestion()
			}
			for _, rows := range []string{brideParents, brideHusband, brideParents + brideHusband, brideHusband + brideParents} {
				res := s.previewOf(file(rows) + "\n")
				if res.Taken+len(res.Doubts)+len(res.Refused) > 0 || slices.ContainsFunc(res.Items, (*importer.Item).Open) {
					t.Errorf("%s, then\n%sgot %+v, want no question and no new person", tt.want, file(rows), res)
				}
			}
			home := s.previewOf(file(brideParents + strings.SplitAfter(brideHusband, "\n")[0]))
			if !slices.ContainsFunc(home.Items, (*importer.Item).Open) {
				t.Errorf("%s, then her husband is listed alone: got %+v, want a question", tt.want, home)
			}
			s.mustUndo(done)
			asks()
		}
	}
}
