package stationpages_test

import (
	"bytes"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"tramxa/appliance/exchange/export"
	"tramxa/appliance/lib/tablewriter"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/facts"
	"tramxa/localui/stationpages/pagetest"
)

// openMothersHousehold opens household 1 with one woman, and returns its ID and hers.
func openMothersHousehold(w *pagetest.Station, residence population.Code) (home, mother population.ID) {
	m := pagetest.Member("Trần Thị Bình", population.RelHead, population.Female, pagetest.Day(1996, 7, 11))
	m.Residence = residence
	ids := w.OpenHousehold(1, m)
	return ids[0], ids[1]
}

func TestBirthFormGivesTheMothersResidence(t *testing.T) {
	for _, tt := range []struct {
		name          string
		mothers, want population.Code
		typed         url.Values
	}{
		{"resident", population.ResPresent, population.ResPresent, nil},
		{"undecided", population.ResTemporary, population.ResTemporary, nil},
		{"unknown", 0, 0, nil},
		{"the form says otherwise", population.ResVisitor, population.ResPresent, url.Values{"child.residence": {"1"}}},
		{"mother not in the book", population.ResPresent, 0, url.Values{"child.mother": {""}, "mother_name": {"Lò Thị Mai"}}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			w := pagetest.New(t).WithUsers()
			home, mother := openMothersHousehold(w, tt.mothers)
			b := w.Login("nam")
			wantResidence := func(step string) {
				t.Helper()
				baby := w.Members(home)[1]
				w.View(func(v *register.View) {
					if got := v.Person(baby).Residence; got != tt.want {
						t.Errorf("after the %s: got the residence %d, want %d", step, got, tt.want)
					}
				})
			}

			form := url.Values{"child.name": {"Trần Thị Na"}, "child.sex": {"female"}, "child.born": {"10/03/2027"}, "child.relation": {"3"},
				"child.mother": {mother.String()}, "order": {"1"}, "place": {"1"}}
			for name, values := range tt.typed {
				form[name] = values
			}
			w.SubmitForm(b, "/ghi/sinh?ho="+home.String(), form).MustContain("Đã lưu")
			wantResidence("birth")

			birth := w.LastSeq()
			w.SubmitForm(b, "/dinh-chinh/"+pagetest.FormatSeq(birth), url.Values{"weight": {"3100"}})
			if w.LastSeq() == birth {
				t.Fatal("got no entry, want the correction")
			}
			wantResidence("correction")
		})
	}
}

// Releases up to 0.7.0 stored births without a residence.
func TestEarlierBabyHasTheResidenceOfHisMotherThen(t *testing.T) {
	for _, tt := range []struct {
		mothers, want population.Code
		label         string
	}{
		{population.ResPresent, population.ResPresent, "Thường trú có mặt"},
		{population.ResLongTerm, population.ResLongTerm, "Tạm trú từ 6 tháng trở lên"},
		{population.ResVisitor, 0, ""}, // he has been counted, and stays so
	} {
		w := pagetest.New(t, pagetest.WithLists).WithUsers()
		home, mother := openMothersHousehold(w, tt.mothers)
		child := pagetest.Member("Trần Văn Tí", population.RelChild, population.Male, pagetest.Day(2027, 2, 10))
		child.Mother, child.Residence = mother, 0
		baby := w.RecordConfirmed(population.Birth{Household: home, Child: child, Order: 1}).IDs[0]
		w.RecordConfirmed(population.InformationChanged{Person: mother, Changed: []population.Field{population.FieldResidence},
			To: population.Facts{Residence: population.ResAway}, Date: pagetest.Day(2027, 3, 1)})

		var file bytes.Buffer
		w.View(func(v *register.View) {
			f, err := facts.Derive(v)
			if err != nil {
				t.Fatal(err)
			}
			counted := false
			for _, s := range f.Residents {
				if f.Persons[s.Person] == baby {
					counted = true
					if s.Residence != tt.want {
						t.Errorf("mother %d: got the residence %d in questions, want %d", tt.mothers, s.Residence, tt.want)
					}
				}
			}
			if !counted {
				t.Errorf("mother %d: got a population without the baby, want him counted", tt.mothers)
			}

			out, err := tablewriter.New("csv", &file, "so")
			if err != nil {
				t.Fatal(err)
			}
			if _, err := export.WriteRegister(v, out); err != nil {
				t.Fatal(err)
			}
			if err := out.Close(); err != nil {
				t.Fatal(err)
			}
		})

		b := w.Login("nam")
		label := regexp.MustCompile(`Thường trú có mặt|Tạm trú từ 6 tháng trở lên|Tạm trú dưới 6 tháng`)
		_, row, _ := strings.Cut(file.String(), "Trần Văn Tí")
		for where, text := range map[string]string{"export": row, "household": b.Get("/ho/" + home.String()).Text(), "person": b.Get("/nguoi/" + baby.String()).Text()} {
			if got := label.FindString(text); got != tt.label {
				t.Errorf("mother %d, %s: got the residence %q, want %q", tt.mothers, where, got, tt.label)
			}
		}

		b.UploadList("/nhap", "so.csv", file.String())
		b.WaitForTask(b.Post("/nhap/vao", nil))
		w.View(func(v *register.View) {
			if got := v.Person(baby).Residence; got != 0 {
				t.Errorf("mother %d: got the stored residence %d after importing the export, want no change", tt.mothers, got)
			}
		})
	}
}
