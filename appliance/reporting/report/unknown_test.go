package report_test

import (
	"errors"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
)

func rowByCode(t *testing.T, r *report.Report, code string) report.Row {
	t.Helper()
	i := slices.IndexFunc(r.Rows, func(row report.Row) bool { return row.Code == code })
	if i < 0 {
		t.Fatalf("%s has no row %s", r.Form, code)
	}
	return r.Rows[i]
}

func openedWith(date string, members ...population.Member) population.HouseholdOpened {
	return population.HouseholdOpened{ID: id(100), Type: population.KindFamily, Area: id(200), Number: population.HouseholdNumber{Number: 1},
		Date: day(date), Period: population.PeriodOf(day(date)), Members: members}
}

func reportOf(t *testing.T, v *register.View, m report.Months) *report.Report {
	t.Helper()
	return compute(t, v, report.Options{From: m.From, To: m.To, Layout: m.Form()})
}

// TestVisitorsAgainstASimulation changes residences at random while persons leave, return and
// divorce. The simulation knows who is a usual resident on each day.
func TestVisitorsAgainstASimulation(t *testing.T) {
	codes := []population.Code{population.ResPresent, population.ResAway, population.ResLongTerm, population.ResVisitor}
	for seed := range uint64(6) {
		rnd := rand.New(rand.NewPCG(seed, 1))
		var members []population.Member
		here := make(map[population.ID]bool)
		for n := range uint32(8) {
			m := member(n+1, population.RelOther, "Lê Thị Xuân", population.Female, "1990-03-04")
			m.Residence, here[m.ID] = codes[rnd.IntN(4)], true
			members = append(members, m)
		}
		entries := []population.Entry{openedWith("2026-01-01", slices.Clone(members)...)}
		want := make(map[population.Period]map[string]int)
		for per := month("2026-01"); per <= month("2026-12"); per++ {
			want[per] = make(map[string]int)
			for d := 1; d <= 8; d++ {
				m, date := &members[rnd.IntN(len(members))], per.First().AddDays(d)
				count := func(term string) {
					if m.Residence != population.ResVisitor {
						want[per][term]++
					}
				}
				switch act := rnd.IntN(4); {
				case !here[m.ID]:
					m.Residence, here[m.ID] = codes[rnd.IntN(4)], true
					entries = append(entries, population.Arrival{Household: id(100), Member: *m, Date: date, Period: per})
					count("arrivals")
				case act == 0:
					here[m.ID] = false
					entries = append(entries, population.Departure{Household: id(100), Persons: []population.ID{m.ID}, Date: date, Period: per})
					count("departures")
				case act == 1:
					entries = append(entries, population.Divorce{A: m.ID, Date: date, Period: per})
					count("divorced")
				default:
					m.Residence = codes[rnd.IntN(4)]
					entries = append(entries, population.InformationChanged{Person: m.ID, Changed: []population.Field{population.FieldResidence},
						To: population.Facts{Residence: m.Residence}, Date: date, Period: per})
				}
			}
			for _, m := range members {
				if here[m.ID] && m.Residence != population.ResVisitor {
					want[per]["end"]++
				}
			}
		}
		b := newBook(t, 7)
		b.write(entries...)
		b.view(func(v *register.View) {
			series, err := report.Series(v, month("2026-12"), report.Partition{})
			if err != nil {
				t.Fatal(err)
			}
			counted, err := report.NewCounter(v)
			if err != nil {
				t.Fatal(err)
			}
			for per, w := range want {
				r := compute(t, v, report.Options{From: per, Layout: report.Overview})
				inStays := 0
				for _, m := range members {
					for _, s := range counted.Stays(v.Person(m.ID)) {
						if s.FromPer <= per && (s.Out == population.CauseNone || s.ToPer > per) {
							inStays++
						}
					}
				}
				got := []int{value(r, "arrivals"), value(r, "departures"), rowByCode(t, r, "divorced").Value, value(r, "end"), series[""].At(per).Total(), inStays}
				if want := []int{w["arrivals"], w["departures"], w["divorced"], w["end"], w["end"], w["end"]}; !slices.Equal(got, want) {
					t.Errorf("seed %d, %s: arrivals, departures, divorces, end, series, stays = %v, want %v", seed, per, got, want)
				}
				if value(r, "start") != want[per-1]["end"] {
					t.Errorf("seed %d, %s starts with %d, want %d", seed, per, value(r, "start"), want[per-1]["end"])
				}
			}
		})
	}
}

// TestEventsOfTheMonthsAddUpToTheYear writes screenings in several steps, late entries and
// entries whose stored month is before their date.
func TestEventsOfTheMonthsAddUpToTheYear(t *testing.T) {
	seen := make(map[string]bool)
	for seed := range uint64(2) {
		rnd := rand.New(rand.NewPCG(seed, 2))
		var members []population.Member
		for n := range uint32(24) {
			members = append(members, member(n+1, population.RelOther, "Lê Thị Xuân", population.Female, "1999-03-04"))
		}
		entries := []population.Entry{openedWith("2026-01-01", members...)}
		for _, m := range members {
			date := day("2025-11-01").AddDays(rnd.IntN(200))
			next := func() (population.Date, population.Period) {
				date = date.AddDays(1 + rnd.IntN(30))
				return date, max(month("2026-01"), population.PeriodOf(date)+population.Period(rnd.IntN(3))-1)
			}
			what := population.Code(1 + rnd.IntN(3))
			for range 4 {
				e := population.HealthChecked{Person: m.ID, What: what, FollowUp: rnd.IntN(4) == 0}
				for disease := range population.Code(9) {
					if rnd.IntN(2) == 0 {
						e.Results = append(e.Results, population.ScreeningResult{Disease: disease + 1, Found: population.FoundAwaited})
					}
				}
				e.Date, e.Period = next()
				entries = append(entries, e)
			}
			marriage, death := population.Marriage{A: m.ID, Counselled: true}, population.Death{Person: m.ID}
			marriage.Date, marriage.Period = next()
			death.Date, death.Period = next()
			entries = append(entries, marriage, death)
		}
		b := newBook(t, 7)
		b.write(entries...)
		b.view(func(v *register.View) {
			sums := [2]map[string]int{{}, {}} // of months and of quarters, by formula
			for per := month("2026-01"); per <= month("2026-12"); per++ {
				for i, m := range []report.Months{{From: per, To: per}, report.QuarterOf(per)} {
					if m.To != per {
						continue
					}
					for _, row := range compute(t, v, report.Options{From: m.From, To: m.To, Layout: report.Form02DSX}).Rows {
						sums[i][row.Formula] += row.Value
					}
				}
			}
			for _, row := range reportOf(t, v, report.YearOf(month("2026-01"))).Rows {
				if row.Heading || (report.LayoutRow{Formula: row.Formula}).Measure() != report.Flow {
					continue
				}
				if sums[0][row.Formula] != row.Value || sums[1][row.Formula] != row.Value {
					t.Errorf("seed %d, row %s: the year has %d, its months %d, its quarters %d", seed, row.Code, row.Value, sums[0][row.Formula], sums[1][row.Formula])
				}
				seen[row.Code] = seen[row.Code] || row.Value > 0
			}
		})
	}
	for _, code := range strings.Fields("6 7 8 21 21.1 22 22.1 23 23.1 24 24.1 25 25.1") {
		if !seen[code] {
			t.Errorf("row %s was always 0", code)
		}
	}
}

func TestPeopleListsUnclassified(t *testing.T) {
	known := member(1, population.RelHead, "Lê Thị An", population.Female, "1990-01-02")
	known.Marital = population.Married
	noSex := member(2, population.RelOther, "Lê Bình", population.SexUnknown, "1991-01-02")
	noSex.Marital = population.NeverMarried
	noBirth := member(3, population.RelOther, "Lê Thị Cúc", population.Female, "")
	noBirth.Marital = population.Widowed
	noMarital := member(4, population.RelOther, "Lê Thị Dung", population.Female, "1992-01-02")
	bride := member(5, population.RelOther, "Lê Thị Em", population.Female, "2008") // 17 or 18 at her wedding
	b := newBook(t, 7)
	b.write(openedWith("2026-01-01", known, noSex, noBirth, noMarital, bride),
		population.Birth{Household: id(100), Child: member(6, population.RelOther, "Lê Bé", population.SexUnknown, "2026-02-03"), Period: month("2026-02")},
		population.Marriage{A: id(5), Date: day("2026-06-01"), Period: month("2026-06")},
		population.Marriage{A: id(1), Date: day("2021-03-01"), Period: month("2026-01")})
	b.view(func(v *register.View) {
		year := report.YearOf(month("2026-01"))
		r := reportOf(t, v, year)
		for _, c := range []struct {
			code    string
			value   int
			lacks   string
			persons []population.ID
		}{
			{"3", 4, "sex", []population.ID{id(2), id(6)}},
			{"3.1", 3, "sex,born", []population.ID{id(2), id(3)}},
			{"3.2", 2, "marital", []population.ID{id(4)}},
			{"4", 0, "born", []population.ID{id(3)}},
			{"5.1", 0, "sex", []population.ID{id(6)}},
			{"5.4", 0, "birth_order", []population.ID{id(6)}},
			{"5.5", 0, "mother", []population.ID{id(6)}},
			{"7", 1, "", nil},
			{"7.1", 0, "born", []population.ID{id(5)}},
			{"19", 0, "health", []population.ID{id(1), id(4), id(5)}},
		} {
			row := rowByCode(t, r, c.code)
			persons, err := report.People(v, report.Options{From: year.From, To: year.To, Layout: r.Form}, report.UnclassifiedPrefix+c.code)
			if err != nil || row.Value != c.value || row.Lacks != c.lacks || row.Unclassified != len(c.persons) || !slices.Equal(persons, c.persons) {
				t.Errorf("row %s = %d, lacks %q of %d: %v, %v; want %d, %q, %v", c.code, row.Value, row.Lacks, row.Unclassified, persons, err, c.value, c.lacks, c.persons)
			}
		}
	})
}

func TestBirthIsUnclassifiedUntilTheStayIsKnown(t *testing.T) {
	living := func(m population.Member, residence population.Code) population.Member {
		m.Residence = residence
		return m
	}
	clarify := func(person uint32, residence population.Code) population.Entry {
		return population.InformationChanged{Person: id(person), Changed: []population.Field{population.FieldResidence},
			To: population.Facts{Residence: residence}, Date: day("2026-04-10"), Period: month("2026-04")}
	}
	b := newBook(t, 7)
	wantBirths := func(step string, m report.Months, counted, unclassified int) {
		t.Helper()
		b.view(func(v *register.View) {
			rows := reportOf(t, v, m).Rows
			row := rows[slices.IndexFunc(rows, func(r report.Row) bool { return r.Formula == "births" })]
			if row.Value != counted || row.Unclassified != unclassified {
				t.Errorf("%s, %s: got %d births and %d unclassified, want %d and %d", step, m, row.Value, row.Unclassified, counted, unclassified)
			}
		})
	}
	in := func(text string) report.Months { return report.Months{From: month(text), To: month(text)} }

	// One twin is recorded in February, and the other a month late. An infant who moves in is no birth.
	mother := living(member(1, population.RelHead, "Lê Thị An", population.Female, "1995-01-02"), population.ResTemporary)
	baby := func(n uint32, name string) population.Member {
		return living(member(n, population.RelChild, name, population.Male, "2026-02-03"), population.ResTemporary)
	}
	b.write(openedWith("2026-01-01", mother),
		population.Birth{Household: id(100), Child: baby(2, "Lê Văn Cả"), Period: month("2026-02")},
		population.Birth{Household: id(100), Child: baby(3, "Lê Văn Hai"), Period: month("2026-03")},
		population.Arrival{Household: id(100), Member: baby(4, "Vũ Văn Ba"), Date: day("2026-02-20"), Period: month("2026-02")})
	wantBirths("undecided", in("2026-02"), 0, 1)
	wantBirths("undecided", in("2026-03"), 0, 1)
	wantBirths("undecided", in("2026-04"), 0, 0)
	wantBirths("undecided", report.YearOf(month("2026-02")), 0, 2)

	b.write(clarify(1, population.ResLongTerm))
	wantBirths("only the mother is classified", in("2026-02"), 0, 1)

	b.write(clarify(2, population.ResLongTerm), clarify(3, population.ResVisitor))
	wantBirths("he stays", in("2026-02"), 1, 0)
	wantBirths("he is a visitor", in("2026-03"), 0, 0)
}

// TestRollUpCountsEachCommuneOnce has two stations in one commune, a second commune, and a third
// whose book opens after the year.
func TestRollUpCountsEachCommuneOnce(t *testing.T) {
	var list []*report.Report
	for i, unit := range []uint32{23764, 23764, 23765, 23766} {
		b := newBook(t, journal.Station(i+1))
		opened := "2026-01-01"
		if i == 3 {
			opened = "2027-01-01"
		}
		b.write(population.AreaDefined{ID: id(200), Number: 1, Unit: unit}, openedWith(opened, member(1, population.RelHead, "Lê An", population.Male, "1990")))
		for q := month("2026-03"); q <= month("2026-12") && i < 3; q += 3 {
			b.write(population.FiguresGiven{Period: q, Figures: []population.Figure{{What: 10, Value: 1}, {What: 2, Value: 5}}})
		}
		b.view(func(v *register.View) { list = append(list, reportOf(t, v, report.YearOf(month("2026-01")))) })
	}
	for _, c := range []struct {
		stations   int
		incomplete bool
	}{{3, false}, {4, true}} {
		sum, err := report.RollUp(list[:c.stations])
		if err != nil {
			t.Fatal(err)
		}
		for code, want := range map[string]int{"36": 2, "30": 60, "2": 3, "5": 0} {
			if row := rowByCode(t, sum, code); row.Value != want || row.Blank || row.Incomplete != c.incomplete {
				t.Errorf("%d stations, row %s = %+v, want %d", c.stations, code, row, want)
			}
		}
		if row := rowByCode(t, sum, "37"); !row.Blank || sum.NoData {
			t.Errorf("%d stations: nobody typed row 37, and it is %+v", c.stations, row)
		}
	}
	if !list[3].NoData {
		t.Error("the year before the book opened has data")
	}
}

// A month without events has zeros only once it is closed. Until then every form of the report says so.
func TestUnreportedMonthsAreMarked(t *testing.T) {
	b := newBook(t, 1)
	b.write(openedWith("2026-02-01", member(1, population.RelHead, "Lê Thị Xuân", population.Female, "1990-03-04"),
		member(2, population.RelOther, "Lê Thị Hạ", population.Female, "1930-03-04")),
		population.PeriodClosed{Period: month("2026-02")},
		population.HealthChecked{Person: id(2), What: 4, Date: day("2026-01-31"), Period: month("2026-03")},
		population.Death{Person: id(2), Date: day("2026-04-09"), Period: month("2026-04")})
	const note = "số 0 nghĩa là chưa ghi"
	for _, tt := range []struct {
		why, from, to string
		want          bool
	}{
		{"before the opening, so blank", "2026-01", "2026-01", false},
		{"closed", "2026-02", "2026-02", false},
		{"with only an earlier health check", "2026-03", "2026-03", true},
		{"with a death", "2026-04", "2026-04", false},
		{"after the last event", "2026-05", "2026-05", true},
		{"a quarter with a death", "2026-04", "2026-06", false},
		{"a later year", "2027-01", "2027-12", true},
	} {
		b.view(func(v *register.View) {
			r, err := report.Read(v, report.Options{From: month(tt.from), To: month(tt.to)})
			if err != nil {
				t.Fatal(err)
			}
			var text, csv, json strings.Builder
			if err := errors.Join(r.WriteText(&text), r.WriteCSV(&csv), r.WriteJSON(&json)); err != nil {
				t.Fatal(err)
			}
			marked := map[string]bool{"text": strings.Contains(text.String(), note), "CSV": strings.Contains(csv.String(), "about,unreported,"),
				"JSON": strings.Contains(json.String(), `"unreported": true`)}
			if tt.from == tt.to {
				sheet, err := report.ComputeSheet(v, month(tt.from))
				if err != nil {
					t.Fatal(err)
				}
				marked["the sheet"] = strings.Contains(strings.Join(sheet.Tables("vi")[0].Notes, " "), note)
			}
			for format, got := range marked {
				if got != tt.want {
					t.Errorf("%s to %s, %s: %s: got marked %v, want %v", tt.from, tt.to, tt.why, format, got, tt.want)
				}
			}
		})
	}
}

func TestCarriedTotalsAreReported(t *testing.T) {
	b := newBook(t, 1)
	b.write(openedWith("2026-02-01", member(1, population.RelHead, "Lê Thị Xuân", population.Female, "1990-03-04")),
		population.TotalsCarried{From: month("2026-01"), To: month("2026-01"), Totals: []population.RowTotal{{Formula: "births", Value: 4}}})
	b.view(func(v *register.View) {
		r, err := report.Read(v, report.Options{From: month("2026-01"), To: month("2026-03")})
		if err != nil {
			t.Fatal(err)
		}
		if births := rowByCode(t, r, "1").Value; births != 4 || r.Unreported {
			t.Errorf("got %d births and unreported %v, want 4 and false", births, r.Unreported)
		}
	})
}

// Released versions signed circulars with these formulas, so their layouts must still parse.
func TestKindsWithoutEventsAreBlank(t *testing.T) {
	formulas := []string{"persons(household_changed)", "persons(death) + persons(case_noted)"}
	for _, k := range population.Kinds() {
		if k.Group() == population.Office {
			formulas = append(formulas, "persons("+k.String()+")")
		}
	}
	b := newBook(t, 1)
	b.write(openedWith("2026-02-01", member(1, population.RelHead, "Lê Thị Xuân", population.Female, "1930-03-04")),
		population.Death{Person: id(1), Date: day("2026-03-09"), Period: month("2026-03")})
	b.view(func(v *register.View) {
		for _, f := range formulas {
			l := must(report.ParseLayout([]byte(`{"form":"x","id":"x","from":"2020-01","level":7,"rows":[{"code":"1","formula":"` + f + `"}]}`)))
			for name, r := range map[string]*report.Report{
				"month":                  must(report.ComputeSubset(v, report.Options{From: month("2026-03")}, l, report.Subset{})),
				"quarter of the opening": must(report.ComputeSubset(v, report.Options{From: month("2026-01"), To: month("2026-03")}, l, report.Subset{})),
				"empty register":         must(report.Empty(l, report.QuarterOf(month("2026-03")))),
			} {
				if row := r.Rows[0]; !row.Blank || row.Value != 0 {
					t.Errorf("%s, %s: got %d and blank %v, want a blank cell", f, name, row.Value, row.Blank)
				}
			}
		}
	})
}
