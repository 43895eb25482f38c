package report_test

import (
	"slices"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
)

// groomsHome returns a household with a single man, person 1, and the given other members.
func groomsHome(others ...population.Member) population.Entry {
	groom := member(1, population.RelHead, "Đỗ Văn Khoa", population.Male, "1998-02-22")
	groom.Marital = population.NeverMarried
	return openedWith("2026-01-01", append([]population.Member{groom}, others...)...)
}

func premaritalCheck(person uint32, date string) population.Entry {
	return population.HealthChecked{Person: id(person), What: 3, Date: day(date), Period: max(population.PeriodOf(day(date)), month("2026-01"))}
}

func TestCoupleIsExaminedIfBothWere(t *testing.T) {
	bride := member(2, population.RelOther, "Nguyễn Thu Yến", population.Female, "2003-01-26")
	bride.Marital = population.NeverMarried
	wife := bride
	wife.Marital, wife.Relation = population.Married, population.RelSpouse

	wedding := population.Marriage{A: id(1), B: id(2), Date: day("2026-12-20"), Period: month("2026-12")}
	marked := wedding
	marked.Counselled = true
	byName := population.Marriage{A: id(1), OtherName: bride.Name, Date: wedding.Date, Period: wedding.Period}
	hersMarked := population.Marriage{A: id(2), OtherName: "Đỗ Văn Khoa", Counselled: true, Date: wedding.Date, Period: wedding.Period}
	arrival := population.Arrival{Household: id(100), Member: wife, Date: wedding.Date, Period: wedding.Period}
	his, hers := premaritalCheck(1, "2026-12-02"), premaritalCheck(2, "2026-12-02")

	for _, tt := range []struct {
		name    string
		entries []population.Entry
		want    int
	}{
		{"checks first", []population.Entry{groomsHome(bride), his, hers, wedding}, 1},
		{"wedding first", []population.Entry{groomsHome(bride), wedding, hers, his}, 1},
		{"checks in an earlier quarter", []population.Entry{groomsHome(bride), premaritalCheck(1, "2026-03-09"), hers, wedding}, 1},
		{"also marked", []population.Entry{groomsHome(bride), his, hers, marked}, 1},
		{"only marked", []population.Entry{groomsHome(bride), marked}, 1},
		{"only he", []population.Entry{groomsHome(bride), his, wedding}, 0},
		{"only she", []population.Entry{groomsHome(bride), hers, wedding}, 0},
		{"she after the wedding", []population.Entry{groomsHome(bride), his, wedding, premaritalCheck(2, "2026-12-21")}, 0},
		{"she years before", []population.Entry{groomsHome(bride), his, premaritalCheck(2, "2024-05-06"), wedding}, 0},
		{"she arrives", []population.Entry{groomsHome(), his, byName, arrival, hers}, 1},
		{"she arrives unexamined", []population.Entry{groomsHome(), his, byName, arrival}, 0},
		{"she arrives with a marked entry of her own", []population.Entry{groomsHome(), his, byName, arrival, hersMarked, hers}, 1},
		{"she stays outside", []population.Entry{groomsHome(), his, byName}, 0},
	} {
		t.Run(tt.name, func(t *testing.T) {
			b := newBook(t, 7)
			b.write(tt.entries...)
			b.view(func(v *register.View) {
				quarter := rowByCode(t, reportOf(t, v, report.QuarterOf(month("2026-12"))), "7").Value
				year := rowByCode(t, reportOf(t, v, report.YearOf(month("2026-12"))), "8").Value
				if quarter != tt.want || year != tt.want {
					t.Errorf("got %d couples in the quarter and %d in the year, want %d", quarter, year, tt.want)
				}
			})
		})
	}
}

// Release 0.7.0 signed a quarter without the couple, under counting version 3.
func TestExaminedCoupleMakesNoOldEditionDue(t *testing.T) {
	bride := member(2, population.RelOther, "Nguyễn Thu Yến", population.Female, "2003-01-26")
	quarter := report.QuarterOf(month("2026-12"))
	b := newBook(t, 7)
	b.write(groomsHome(bride), premaritalCheck(1, "2026-12-02"), premaritalCheck(2, "2026-12-02"),
		population.Marriage{A: id(1), B: id(2), Date: day("2026-12-20"), Period: month("2026-12")})

	var signed population.ReportSigned
	b.view(func(v *register.View) { signed = report.Sign(reportOf(t, v, quarter)) })
	for code, value := range map[string]int64{"7": 0, "counting": 3} {
		i := slices.IndexFunc(signed.Rows, func(r population.SignedRow) bool { return r.Code == code })
		signed.Rows[i].Values = []int64{value}
	}
	signed.Issue, signed.Date = 1, day("2027-01-04")
	b.write(population.PeriodClosed{Period: quarter.To}, signed)

	b.view(func(v *register.View) {
		r := must(report.Read(v, report.Options{From: quarter.From, To: quarter.To, Layout: report.Form02DSX}))
		if got := rowByCode(t, r, "7").Value; r.Signed == nil || got != 0 {
			t.Errorf("got %d couples and the signature %v, want the signed 0", got, r.Signed)
		}
		if due := must(report.DueEditions(v)); len(due) != 0 {
			t.Errorf("got a due edition with %v, want none", due[0].Changes())
		}
	})
}
