//go:build e2e

package hubpages_test

import (
	"net/http"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/synthetic"
	"tramxa/replication/province/provincetest"
)

// A commune has two areas of 30 wives. The list of the first has 20 users, and the second has no list.
func TestSignedReportShowsItsRemarks(t *testing.T) {
	w := provincetest.Open(t, synthetic.NewProvince(synthetic.ProvinceOptions{Communes: 1, Persons: 50, Months: 20, Signed: -1}))
	w.SetDay(w.Today)
	quarter := report.QuarterOf(population.MonthPeriod(2026, 1))
	opened := quarter.From.First()

	var serial uint32
	newID := func() population.ID {
		serial++
		return population.NewID(population.Mint(w.Stations[0].Origin.Mint), serial)
	}
	spouse := func(relation population.Code, sex population.Sex) population.Member {
		return population.Member{ID: newID(), Relation: relation, Facts: population.Facts{
			Name: "Lê An", Sex: sex, Born: population.MonthPeriod(1995, 1).First(), Marital: population.Married, Residence: population.ResPresent}}
	}

	var entries []population.Entry
	var wives []population.ID
	for number := uint32(1); number <= 2; number++ {
		area := population.AreaDefined{ID: newID(), Number: number, Unit: 99001, Hamlet: "Thôn Đông", Date: opened}
		entries = append(entries, area)
		for home := uint32(1); home <= 30; home++ {
			husband := spouse(population.RelHead, population.Male)
			wife := spouse(population.RelSpouse, population.Female)
			wives = append(wives, wife.ID)
			entries = append(entries, population.HouseholdOpened{ID: newID(), Type: population.KindFamily, Area: area.ID,
				Number: population.HouseholdNumber{Number: home}, Date: opened, Period: quarter.From, Members: []population.Member{husband, wife}})
		}
	}
	for _, wife := range wives[:20] {
		entries = append(entries, population.ContraceptionStarted{Person: wife, Method: 1, How: 3,
			Date: population.MonthPeriod(2023, 3).First(), Period: quarter.From})
	}
	w.Write(1, entries...)

	w.AddSigners(1)
	w.Sign(1, report.Months{From: quarter.To, To: quarter.To}, quarter)

	officerAt(t, w).open("/da-ky/1?ky=2026-Q1", nil, http.StatusOK,
		`<td class="num">20<small>chưa rõ 30</small></td><td class="num mono">20<small>chưa rõ 30</small>`,
		`<td class="num">40<small>trong đó chưa rõ 30</small></td><td class="num mono">40<small>trong đó chưa rõ 30</small>`,
		`<td class="num">–</td>`, // a figure that the commune has not entered is not 0
		"Ở địa bàn chưa có danh sách KHHGĐ", "!mục II khi mở sổ")
}
