package importer_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"tramxa/appliance/exchange/importer"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
)

const small = `Địa bàn;Thôn;Hộ số;Họ và tên;Quan hệ với chủ hộ;Giới tính;Ngày sinh;Dân tộc;Số CCCD
1;Làng Kép;1;Ksor H'Lan;Chủ hộ;Nữ;05/03/1980;Gia-rai;064180000001
1;Làng Kép;1;Rơ Mah Hyuk;Chồng;Nam;1978;Jrai;
1;Làng Kép;1;Ksor Thu;Con gái;Nữ;02/2010;Gia Rai;
1;Làng Kép;2;Nguyễn Văn An;Chủ hộ;Nam;31/02/1970;Kinh;
1;Làng Kép;2;Trần Thị Bình;Vợ;Nữ;1972;Kinh;
1;Làng Kép;3;;Chủ hộ;Nam;1970;Kinh;
1;Làng Kép;4;Lê Văn Dũng;Chủ hộ;Nam;1970;Mán;
1;Làng Kép;5.1;Lê Văn Em;CH;Nam;1970;Kinh;064180000001
1;Làng Kép;6;Lê Văn Giang;Chủ nhà;nam;1970;Kinh;05207000001
`

// told formats rejected rows and dropped values.
func told(refused []importer.Refusal, lost []importer.DroppedValue) string {
	var got []string
	for _, r := range refused {
		why := string(r.Reason)
		if r.Finding != nil {
			why = r.Finding.Rule
		}
		got = append(got, fmt.Sprintf("%d %s %s", r.Line, r.Column, why))
	}
	for _, l := range lost {
		why := string(l.Reason)
		if l.Finding != "" {
			why = l.Finding
		}
		got = append(got, fmt.Sprintf("%d -%s %s", l.Line, l.Column, why))
	}
	return strings.Join(got, ", ")
}

func TestInvalidValueKeepsRow(t *testing.T) {
	b := read(t, "\ufeff"+small)
	want := "7 name no_name, 5 -born bad_date, 8 -ethnicity ambiguous_word, 9 -id_number same_number, 10 -id_number bad_id_number"
	if got := told(b.Refused, b.DroppedValues()); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
	for _, lang := range []string{"vi", "en"} {
		for _, r := range b.Refused {
			if r.Text(lang) == "" {
				t.Errorf("reason %s has no text in %s", r.Reason, lang)
			}
		}
		for _, l := range b.DroppedValues() {
			if l.Text(lang) == "" {
				t.Errorf("reason %s has no text in %s", l.Reason, lang)
			}
		}
	}
	if b.Count != 9 || b.NumPersons() != 8 || len(b.Households) != 5 || len(b.Areas) != 1 {
		t.Errorf("lines %d, persons %d, households %d", b.Count, b.NumPersons(), len(b.Households))
	}
	m := b.Households[0].Members
	if m[1].Ethnicity != 10 || m[1].Born != (population.Date{Year: 1978}) || m[2].Born != (population.Date{Year: 2010, Month: 2}) {
		t.Errorf("got %+v", m)
	}
}

// TestMistypedHouseholdNumber checks that one mistyped number does not split the household.
func TestMistypedHouseholdNumber(t *testing.T) {
	const head, wife, child = "%s;Nguyễn Văn An;Chủ hộ\n", "%s;Trần Thị Bình;Vợ\n", "%s;Nguyễn Thị Chi;Con\n"
	const next = "11;Lê Văn Tám;Chủ hộ\n11;Hoàng Thị Lý;Vợ\n"
	for _, c := range []struct{ head, wife, child, told string }{
		{"1O", "10", "10", ""},
		{"10", "1O", "10", "3 -number bad_household"},
		{"10", "10", "1O", "4 -number bad_household"},
	} {
		b := read(t, "Hộ số;Họ và tên;Quan hệ với chủ hộ\n"+fmt.Sprintf(head+wife+child, c.head, c.wife, c.child)+next)
		if got := told(b.Refused, b.DroppedValues()); got != c.told {
			t.Errorf("%v: got %q", c, got)
		}
		if len(b.Households) != 2 {
			t.Errorf("%v: %d households", c, len(b.Households))
			continue
		}
		if h := b.Households[0]; h.Number.Number != 10 || h.Renumber || len(h.Members) != 3 {
			t.Errorf("%v: household %v has %d members", c, h.Number, len(h.Members))
		}
	}
}

//ci:race
func TestRunUndoRedo(t *testing.T) {
	s := newStation(t)
	b := read(t, small)
	res := s.run(b, s.options())
	if res.Taken != 8 || res.Areas != 1 || res.RefusedLines() != 1 || res.Households != 5 {
		t.Fatalf("got %+v", res)
	}
	s.View(func(v *register.View) {
		h := v.HouseholdAt(v.AreaByNumber(1), population.HouseholdNumber{Number: 1})
		ids := v.Members(h)
		if len(ids) != 3 || v.Person(ids[0]).Spouse != ids[1] || v.Person(ids[1]).Spouse != ids[0] {
			t.Errorf("members %v", ids)
		}
		o := v.Operation(uint64(res.Op))
		if !o.Ended || o.Taken != 8 || o.Refused != 1 || o.What != "import" {
			t.Errorf("operation %+v", o)
		}
	})
	if _, err := importer.Run(context.Background(), b, s.options()); !errors.Is(err, importer.ErrAlreadyImported) {
		t.Fatalf("twice: %v", err)
	}
	u, err := s.App.Registrar().UndoOperation(context.Background(), 2, res.Op, nil)
	if err != nil || len(u.Findings) > 0 || s.members() != 0 {
		t.Fatalf("undo: %+v %v", u, err)
	}
	if r, err := s.App.Registrar().UndoOperation(context.Background(), 2, u.Op, nil); err != nil || len(r.Findings) > 0 || s.members() != 8 {
		t.Fatalf("redo: %+v %v, %d members", r, err, s.members())
	}
	if _, err := importer.Run(context.Background(), b, s.options()); !errors.Is(err, importer.ErrAlreadyImported) {
		t.Fatalf("taken a second time after it was redone: %v", err)
	}
	if _, err := s.App.Registrar().UndoOperation(context.Background(), 2, u.Op, nil); !errors.Is(err, registrar.ErrBadCommand) {
		t.Fatalf("one undoing undone twice: %v", err)
	}
	if u, err := s.App.Registrar().UndoOperation(context.Background(), 2, res.Op, nil); err != nil || len(u.Findings) > 0 || s.members() != 0 {
		t.Fatalf("undo after redo: %+v %v, %d members", u, err, s.members())
	}
}

func TestRulesRefuseSingleLines(t *testing.T) {
	s := newStation(t)
	s.MustRecord(2, population.AreaDefined{Number: 1, Unit: 23764, Hamlet: "Thôn 1"})
	s.MustRecord(2, population.HouseholdOpened{
		Type: population.KindFamily, Area: population.NewID(mint, 1), Number: population.HouseholdNumber{Number: 7},
		Members: []population.Member{{Relation: population.RelHead, Facts: population.Facts{Name: "Lê Văn Khoa", Sex: population.Male, Number: "052080000009"}}},
	})
	res := s.run(read(t, `Địa bàn,Thôn,Hộ số,Họ và tên,Quan hệ,Giới tính,Ngày sinh,Số định danh
1,Thôn 1,1,Lê Văn An,Chủ hộ,Nam,01/02/1980,
1,Thôn 1,1,Lê Thị Hoa,Con,Nữ,01/02/1985,
1,Thôn 1,1,Lê Văn Tư,Con,Nam,01/02/2005,052080000009
1,Thôn 1,1,Lê Văn Năm,Con,Nam,01/02/2007,
1,Thôn 1,2,Lê Văn Sáu,Chủ hộ,Nam,01/02/1980,052080000009
1,Thôn 1,7,Lê Văn Bảy,Chủ hộ,,01/02/1980,
2,Thôn 2,7,Lê Văn Tám,Chủ hộ,,01/02/1980,
1,Thôn 9,8,Lê Văn Chín,Chủ hộ,Nam,1980,
`), s.options())
	want := "3 -born R06, 4 -id_number N02, 6 -id_number same_number, 7 -number number_again"
	if got := told(res.Refused, res.Lost); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
	if res.Taken != 8 || res.Confirmed["P02"] != 2 {
		t.Errorf("got %+v", res)
	}
}

// TestResumeInterruptedImport interrupts an import repeatedly.
//
//ci:race
func TestResumeInterruptedImport(t *testing.T) {
	s := newStation(t)
	var csv bytes.Buffer
	csv.WriteString("Địa bàn,Thôn,Hộ số,Họ và tên,Quan hệ,Giới tính,Ngày sinh\n")
	for i := 1; i <= 300; i++ {
		fmt.Fprintf(&csv, "%d,Thôn,%d,Lê Văn An,Chủ hộ,Nam,1980\n%d,Thôn,%d,Lê Thị Hoa,Con,Nữ,%d\n", 1+i%2, i, 1+i%2, i, 1985+30*(i%2))
	}
	b := read(t, csv.String())
	stops := 0
	for {
		ctx, cancel := context.WithCancel(context.Background())
		o := s.options()
		first := -1
		o.Progress = func(stage string, done, _ int) {
			if stage == importer.StageHouseholds && first < 0 {
				first = done
			}
			if stage == importer.StageHouseholds && stops < 5 && done > (stops+1)*80 {
				cancel()
			}
		}
		res, err := importer.Run(ctx, b, o)
		cancel()
		if err == nil {
			// An even household's child is five years younger than its head: that
			// date is not taken.
			if res.Taken != 600 || res.RefusedLines() != 0 || !res.Resumed {
				t.Fatalf("taken %d, refused %d (%d)", res.Taken, res.RefusedLines(), len(res.Refused))
			}
			break
		}
		if !errors.Is(err, context.Canceled) {
			t.Fatal(err)
		}
		stops++
	}
	if stops == 0 {
		t.Fatal("it was never stopped")
	}
	if n := s.members(); n != 600 {
		t.Errorf("%d persons in the book", n)
	}
	s.View(func(v *register.View) {
		if ops := v.Operations(); len(ops) != 1 || !ops[0].Ended || ops[0].Taken != 600 {
			t.Errorf("operations %+v", ops)
		}
	})
	t.Logf("stopped %d times", stops)
}

func TestImportChecksRole(t *testing.T) {
	s := newStation(t)
	s.MustRecord(1, population.UserCreated{Login: "ctv", Name: "Siu H'Brit", Role: population.RoleCollaborator})
	o := s.options()
	o.Actor = 3
	if _, err := importer.Run(context.Background(), read(t, small), o); !errors.Is(err, registrar.ErrForbidden) {
		t.Errorf("got %v", err)
	}
}
