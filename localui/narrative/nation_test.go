package narrative

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/reporting/summary"
	"tramxa/localui/printout/document/documenttest"
	"tramxa/replication/docstore"
	"tramxa/replication/province/paper"
	"tramxa/replication/province/submissions"
)

// noHubs is the store of a nation to which no province sends summaries.
type noHubs struct{}

func (noHubs) Index(context.Context, string, bool) ([]summary.Entry, error)  { return nil, nil }
func (noHubs) Load(context.Context, string, []summary.Key) ([][]byte, error) { return nil, nil }

// In each quarter, every one of 34 provinces of 2,000,000 persons has 3,300 boys, 3,000 girls and 4,410 screenings, and had
// 7,000 births a year before. The seventh has 3,450 boys and 2,850 girls.
func TestNationOnPaper(t *testing.T) {
	now := time.Date(2027, 7, 20, 2, 0, 0, 0, time.UTC)
	documents, err := docstore.OpenFile(filepath.Join(t.TempDir(), "documents"))
	must(t, err)
	half := report.Months{From: year.From + 12, To: year.From + 17}
	var provinces []submissions.Province
	var edits []docstore.Edit
	for n := 1; n <= 34; n++ {
		p := submissions.Province{Code: fmt.Sprintf("%02d", n), Name: fmt.Sprint("Tỉnh Thử ", n), Communes: 100}
		provinces = append(provinces, p)
		totals := map[string]int{"end": 2_000_000, "births": 6300, "births_male": 3300, "births_female": 3000, "deaths": 3000, newbornsScreened: 4410}
		if n == 7 {
			totals["births_male"], totals["births_female"] = 3450, 2850
		}
		for q := report.QuarterOf(half.From); q.To <= half.To; q = q.Step(1) {
			edits = append(edits, paper.Report{Commune: p.Code, From: q.From, To: q.To, Layout: "02-DSX/2026", Totals: totals}.Edit(),
				paper.Report{Commune: p.Code, From: q.From - 12, To: q.To - 12, Layout: "02-DSX/2026", Totals: map[string]int{"end": 2_000_000, "births": 7000}}.Edit())
		}
	}
	archive := submissions.NewArchive(noHubs{}, func() time.Time { return now })
	archive.Documents = documents
	draftAfter := func(edits ...docstore.Edit) string {
		must(t, docstore.Write(t.Context(), documents, edits...))
		d, err := Period(t.Context(), archive.Nation("", provinces), submissions.Query{Months: half, Editions: true}, "Cục Dân số", population.DateOf(now))
		must(t, err)
		var file strings.Builder
		must(t, d.WriteDOCX(&file))
		return documenttest.Text(t, file.String())
	}
	documenttest.Holds(t, draftAfter(edits...),
		"Số trẻ sinh là 428.400 trẻ; giảm 47.600 trẻ (10,0%) so với cùng kỳ năm trước.",
		"Tỷ suất sinh thô là 12,7‰ (tính trên 34 tỉnh, thành phố; quy ra một năm); giảm 1,4 điểm phần nghìn", // 6.3 and 7 per thousand in 181 days
		"Cao nhất là Tỉnh Thử 7 (121,1 trai/100 gái), cao hơn rõ rệt so với mức chung.", "!Cao hơn rõ rệt",
		"Tỷ lệ sàng lọc sơ sinh là 70,0%; chưa đạt mục tiêu",
		"Tỉnh Thử 7 | 12,7 | 121,1 | – | – | 70,0 |")

	// The ninth province's screenings turn out to be blank in the first quarter, and its births in the second.
	first := report.QuarterOf(half.From)
	form := func(q report.Months, totals map[string]int) docstore.Edit {
		return paper.Report{Commune: "09", From: q.From, To: q.To, Layout: "02-DSX/2026", Totals: totals}.Edit()
	}
	text := draftAfter(form(first, map[string]int{"end": 2_000_000, "births": 6300}), form(first.Step(1), map[string]int{"end": 2_000_000, newbornsScreened: 4410}))
	documenttest.Holds(t, text, "sơ sinh là 70,0% (tính trên 33 tỉnh, thành phố; không gồm Tỉnh Thử 9 vì chưa đủ số liệu)",
		"ít nhất 295.470 trẻ được sàng lọc sơ sinh đủ 5 bệnh (chưa đủ ở 1/34 tỉnh, thành phố; đã gồm phần có số liệu của Tỉnh Thử 9)") // 67 × 4,410
}
