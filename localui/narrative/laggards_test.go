package narrative

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
	"tramxa/localui/printout/document/documenttest"
	"tramxa/localui/rates"
	"tramxa/replication/docstore"
	"tramxa/replication/province/paper"
	"tramxa/replication/province/provincetest"
)

const (
	communes         = 132
	newbornsScreened = "persons(health_checked, what 2, tested 5-9)"
)

// yearOfChance returns the yearly form of a commune or province in which every person has the same chances. They miss
// the goals for 2030. Many of those who are screened in pregnancy or checked before marriage give birth or marry in another period.
func yearOfChance(rng *rand.Rand, persons int) map[string]int {
	some := func(n int, chance float64) (k int) {
		for range n {
			if rng.Float64() < chance {
				k++
			}
		}
		return k
	}
	const couples = "stock(women, age 15-49, married"
	born, married, wives, elderly := some(persons, .014), some(persons, .012), persons/6, persons/8
	boys, using := some(born, .53), some(wives, .75)
	return map[string]int{
		"end": persons, "births": born, "births_male": boys, "births_female": born - boys, "births_order_3": some(born, .2),
		"deaths": some(persons, .006), "married": married, "stock(age 60-)": elderly,
		couples + ")": wives, couples + ", using 1-8)": using, couples + ", using 8)": some(using, .1),
		newbornsScreened: some(born, .6),
		"persons(health_checked, what 1, tested 1-4, once)": some(persons, .014*.55),
		"persons(health_checked, what 3, once)":             some(persons, .012*.4),
		"persons(health_checked, what 4, once)":             some(elderly, .5),
	}
}

// seededDraft returns the yearly draft of communes with 4,000 to 60,000 persons. change may alter their forms.
func seededDraft(t *testing.T, w *provincetest.Fixture, seed uint64, change func(commune int, totals map[string]int)) string {
	t.Helper()
	rng := rand.New(rand.NewPCG(seed, 91))
	var edits []docstore.Edit
	for n := 1; n <= communes; n++ {
		totals := yearOfChance(rng, 4000+rng.IntN(28000)+rng.IntN(28000))
		change(n, totals)
		edits = append(edits, paper.Report{Commune: fmt.Sprint(99000 + n), From: year.From, To: year.To, Layout: "03-DSX/2026", Totals: totals}.Edit())
	}
	must(t, docstore.Write(t.Context(), w.Hub, edits...))
	return textOf(t, w, year)
}

func paperProvince(t *testing.T) *provincetest.Fixture {
	w := provincetest.Empty(t, communes, year.To.Next())
	w.Today = year.To.Next().First()
	return w
}

func TestEqualRatesNameNoCommune(t *testing.T) {
	w, naming := paperProvince(t), 0
	for seed := range uint64(20) {
		text := seededDraft(t, w, seed, func(int, map[string]int) {})
		documenttest.Holds(t, text, "Tỷ số giới tính khi sinh là", "thứ ba trở lên là", "người cao tuổi được khám là", "biện pháp tránh thai là",
			"biện pháp hiện đại là", "sàng lọc trước sinh là", "sàng lọc sơ sinh là", "trước khi kết hôn là")
		if strings.Contains(text, "hơn rõ rệt") {
			naming++
		}
	}
	if naming > 2 {
		t.Errorf("got %d of 20 reports that name a commune, want at most 2", naming)
	}
}

// Two communes have 400 births. One screens 45% of them instead of 60%, and the other has 260 boys.
func TestWorseCommuneIsNamed(t *testing.T) {
	text := seededDraft(t, paperProvince(t), 1, func(commune int, totals map[string]int) {
		if commune == 7 {
			totals["births"], totals["births_male"], totals["births_female"], totals[newbornsScreened] = 400, 212, 188, 180
		} else if commune == 8 {
			totals["births"], totals["births_male"], totals["births_female"], totals[newbornsScreened] = 400, 260, 140, 240
		}
	})
	documenttest.Holds(t, text, "Thấp hơn rõ rệt so với mức chung: Xã Thử 7 (45,0%).", "Cao nhất là Xã Thử 8 (185,7 trai/100 gái)", ", cao hơn rõ rệt so với mức chung.")
}

// Of 135 communes, one has 147 of the 25,717 boys and 78 of the 23,572 girls. Fisher's test gives 4.3e-5 for so many boys.
// That is above 2.5% ÷ 1,080 = 2.3e-5, the limit for eight indicators.
func TestHighestCommuneMayBeChance(t *testing.T) {
	w := provincetest.Empty(t, 135, year.To.Next())
	w.Today = year.To.Next().First()
	rng := rand.New(rand.NewPCG(1, 91))
	var edits []docstore.Edit
	for n := range 135 {
		boys, girls := (25717-147+n)/134, (23572-78+n)/134
		if n == 134 {
			boys, girls = 147, 78
		}
		totals := yearOfChance(rng, 24000)
		totals["births"], totals["births_male"], totals["births_female"] = boys+girls, boys, girls
		edits = append(edits, paper.Report{Commune: fmt.Sprint(99001 + n), From: year.From, To: year.To, Layout: "03-DSX/2026", Totals: totals}.Edit())
	}
	must(t, docstore.Write(t.Context(), w.Hub, edits...))
	documenttest.Holds(t, textOf(t, w, year), "25.717 trẻ nam; 23.572 trẻ nữ",
		"Cao nhất là Xã Thử 135 (188,5 trai/100 gái), nhưng chênh lệch với mức chung có thể do ngẫu nhiên; chưa thể kết luận nơi nào cao hơn mức chung.")
}

func TestPilotDoesNotStandForItsProvince(t *testing.T) {
	var books indicator.Sum
	books.Events[indicator.Births], books.Events[indicator.Boys], books.Events[indicator.Girls] = 700, 400, 300
	p := &period{rates: &rates.Territory{
		Parts: func(report.Months) []rates.Part { return nil },
		Books: func(string, report.Months) *indicator.Sum { return &books },
	}}
	for joined, want := range map[int]int{2: 0, 66: 1} {
		p.known = lines{{Communes: coverage.Counts{Closed: joined, NotJoined: communes - joined}}}
		if got := len(p.judgeable(itemOf("sex_ratio_at_birth"))); got != want {
			t.Errorf("books in %d of %d communes: got %d provinces to judge, want %d", joined, communes, got, want)
		}
	}
}
