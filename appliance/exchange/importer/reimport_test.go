package importer_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/exchange/importer"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

const given = `Thôn;Hộ số;Họ và tên;Quan hệ với chủ hộ;Giới tính;Ngày sinh;Dân tộc;Số CCCD
Làng Hố;1;Siu Khăm;Chủ hộ;Nam;31/02/1970;Gia Rai;064070001234
Làng Hố;1;Kpă H'Bia;Vợ;Nữ;11/12/1974;Mán;
Làng Hố;2;Đỗ Thị Hường;Chủ hộ;Nữ;08/09/1961;Kinh;001161009012
Làng Hố;3;;Chủ hộ;Nam;10/07/1989;Kinh;
`

// book formats the persons in the register, one per line.
func (s *station) book() string {
	var out []string
	s.View(func(v *register.View) {
		for _, a := range v.Areas() {
			for _, h := range v.HouseholdsOf(a.ID) {
				for _, id := range v.Members(h.ID) {
					p := v.Person(id)
					out = append(out, fmt.Sprintf("%s %s %s %d %s %d %s", a.Hamlet, h.Number, p.Name, p.Relation, p.Born, p.Ethnicity, p.Number))
				}
			}
		}
	})
	slices.Sort(out)
	return strings.Join(out, "\n")
}

func (s *station) missing() string {
	var out []string
	s.View(func(v *register.View) {
		list, err := importer.ListMissing(v)
		if err != nil {
			s.T.Fatal(err)
		}
		for _, m := range list {
			out = append(out, fmt.Sprintf("%s %s “%s”", v.Person(m.Person).Name, m.Column, m.Written))
		}
	})
	return strings.Join(out, ", ")
}

// TestImportCorrectedFile checks that a corrected file adds new values and persons without
// duplicates, and can be undone.
//
//ci:race
func TestImportCorrectedFile(t *testing.T) {
	s := newStation(t)
	first := s.run(read(t, given), s.options())
	before := s.book()
	if first.Taken != 3 || s.missing() != "Siu Khăm born “31/02/1970”, Kpă H'Bia ethnicity “Mán”" {
		t.Fatalf("taken %d, missing %s", first.Taken, s.missing())
	}
	corrected := strings.NewReplacer("31/02/1970", "05/03/1970", "Mán", "Gia Rai", "Làng Hố;3;;", "Làng Hố;3;Phạm Văn Ước;").Replace(given) +
		"Làng Hố;2;Phạm Văn Tư;Con;Nam;02/06/2008;Kinh;\n"
	res := s.run(read(t, corrected), s.options())
	if res.Taken != 2 || res.Known != 3 || res.Changed != 2 || res.RefusedLines() != 0 || res.Households != 1 {
		t.Fatalf("got %+v", res)
	}
	want := `Làng Hố 1 Kpă H'Bia 2 1974-12-11 10 
Làng Hố 1 Siu Khăm 1 1970-03-05 10 064070001234
Làng Hố 2 Phạm Văn Tư 3 2008-06-02 1 
Làng Hố 2 Đỗ Thị Hường 1 1961-09-08 1 001161009012
Làng Hố 3 Phạm Văn Ước 1 1989-07-10 1 `
	if got := s.book(); got != want || s.missing() != "" {
		t.Errorf("missing %q, book\n%s", s.missing(), got)
	}
	u, err := s.App.Registrar().UndoOperation(t.Context(), 2, res.Op, nil)
	if err != nil || len(u.Findings) > 0 || s.book() != before {
		t.Errorf("undone: %+v %v\n%s", u, err, s.book())
	}
}

// TestImportPreservesManualChanges checks that a later file neither overwrites a manual edit
// nor restores a person who left.
func TestImportPreservesManualChanges(t *testing.T) {
	s := newStation(t)
	s.run(read(t, given), s.options())
	var khăm, hường population.ID
	s.View(func(v *register.View) {
		khăm, hường = v.ByPersonalNumber("064070001234")[0], v.ByPersonalNumber("001161009012")[0]
	})
	s.MustRecord(2, population.InformationChanged{Person: khăm, Changed: []population.Field{population.FieldBorn}, To: population.Facts{Born: population.Date{Year: 1970, Month: 4}}})
	var house population.ID
	s.View(func(v *register.View) { house = v.Person(hường).Household() })
	s.MustRecord(2, population.Departure{Persons: []population.ID{hường}, Household: house, Whole: true, Date: population.Date{Year: 2027, Month: 1, Day: 2}})
	res := s.run(read(t, strings.Replace(given, "31/02/1970", "05/03/1970", 1)), s.options())
	want := "4  left_book, 5 name no_name, 2 -born book_differs, 3 -ethnicity ambiguous_word"
	if got := told(res.Refused, res.Lost); got != want || res.Taken != 0 {
		t.Errorf("taken %d\ngot  %s\nwant %s", res.Taken, got, want)
	}
}

func TestPreviewMatchesRun(t *testing.T) {
	s := newStation(t)
	file := given + "Làng Hố;4;Lê Thị Na;Chủ hộ;Nữ;1990;Kinh;\nLàng Hố;4;Lê Văn Bé;Con;Nam;1992;Kinh;\nLàng Hố;5;Đỗ Thị Hường;Chủ hộ;Nữ;08/09/1961;Kinh;\n"
	saw, err := importer.Preview(t.Context(), read(t, file), s.options())
	if err != nil || s.members() != 0 || saw.Op != 0 {
		t.Fatalf("%+v %v, %d in the book", saw, err, s.members())
	}
	did := s.run(read(t, file), s.options())
	if a, b := told(saw.Refused, saw.Lost), told(did.Refused, did.Lost); a != b || saw.Taken != did.Taken || saw.Households != did.Households || saw.Areas != did.Areas {
		t.Errorf("foreseen %s, %+v\ndone     %s, %+v", a, saw, b, did)
	}
	if len(saw.Duplicates) != 1 || saw.Duplicates[0].Line != 8 || saw.Duplicates[0].OtherLine != 4 || len(did.Duplicates) != 1 {
		t.Errorf("doubles foreseen %+v, found %+v", saw.Duplicates, did.Duplicates)
	}
}

// TestPreviewDetectsImportedFile checks that Preview returns ErrAlreadyImported until the
// import is undone.
func TestPreviewDetectsImportedFile(t *testing.T) {
	s := newStation(t)
	did := s.run(read(t, given), s.options())
	_, err := importer.Preview(t.Context(), read(t, given), s.options())
	var said interface{ Text(lang string) string }
	if !errors.Is(err, importer.ErrAlreadyImported) || !errors.As(err, &said) || !strings.Contains(said.Text("vi"), "đã được nhập") {
		t.Fatalf("the file is in: %v", err)
	}
	if _, err := s.App.Registrar().UndoOperation(t.Context(), 2, did.Op, nil); err != nil {
		t.Fatal(err)
	}
	if saw, err := importer.Preview(t.Context(), read(t, given), s.options()); err != nil || saw.Taken != 3 {
		t.Errorf("taken back: %+v %v", saw, err)
	}
}

// TestRepeatedHouseholdNumber checks that a second head with the same number starts a separate
// household.
func TestRepeatedHouseholdNumber(t *testing.T) {
	s := newStation(t)
	s.run(read(t, `Thôn;Hộ số;Họ và tên;Quan hệ với chủ hộ
Làng Hố;1;Siu Khăm;Chủ hộ
Làng Hố;1;Siu Thoan;Con
Làng Hố;2;Đỗ Thị Hường;Chủ hộ
Làng Hố;1;Lê Văn An;Chủ hộ
Làng Hố;1;Lê Thị Hoa;Con
Làng Hố;1;Lê Thị Hoa;Con
`), s.options())
	want := `Làng Hố 1 Siu Khăm 1  0 
Làng Hố 1 Siu Thoan 3  0 
Làng Hố 2 Đỗ Thị Hường 1  0 
Làng Hố 3 Lê Thị Hoa 3  0 
Làng Hố 3 Lê Thị Hoa 3  0 
Làng Hố 3 Lê Văn An 1  0 `
	if got := s.book(); got != want {
		t.Errorf("got\n%s", got)
	}
}

func TestMappingStore(t *testing.T) {
	m := importer.MappingStore{Dir: t.TempDir(), Key: mappingKey}
	var said columnmap.Mapping
	said.SetAnswer("month-first", "yes")
	said.SetAnswer("hamlet", "Làng Hố")
	said.SetValue("", "người núi", "Gia Rai")
	if err := m.Save("shape", said); err != nil {
		t.Fatal(err)
	}
	got, ok, err := m.Load("shape")
	if err != nil || !ok || got.Answers["month-first"] != "yes" || got.Answers["hamlet"] != "" || got.Values["người núi"] != "Gia Rai" {
		t.Errorf("%+v %v %v", got, ok, err)
	}
}
