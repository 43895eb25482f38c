package borders_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/replication/fsm"
	"tramxa/replication/province/borders"
)

func TestReadList(t *testing.T) {
	for file, want := range map[string]string{
		"1-2\r\n1-3\r\n":             "1-2|1-3",
		"\ufeff1-2, 1-3; Thôn An\n4": "1-2|1-3|Thôn An|4",
		"1,2,3":                      "1|2|3",
		"Địa bàn,Hộ số\n1,2\n1,3":    "1-2|1-3",
		"Hộ số\tĐịa bàn\tChủ hộ\n2\t1\tAn":                                "1-2",
		"DANH SÁCH\nSTT;Thôn/Tổ;Hộ số\n1;Thôn An;12\n2;3;4\nTổng cộng;;2": "Thôn An: 12|Thôn 3: 4",
		"STT,Thôn\n1,Thôn An": "Thôn An",
		"Mã hộ\n1-2":          "1-2",
		"<table><tr><td>1-2<tr><td><s>1-3</s><tr hidden><td>1-4</table>": "1-2",

		// None of these may move a whole area.
		"1,2\r\n1,3\r\n":     "ambiguous: 1; 2",
		"1\t2":               "ambiguous: 1",
		"1,1,2\n2,1,3":       "ambiguous: 1; 2",
		"Thôn An,12":         "ambiguous: 1",
		"Địa bàn,Số hộ\n1,2": "columns: B Số hộ",
		"Thôn,Họ và tên\nThôn An,Lê Hải":   "columns: B Họ và tên",
		"Địa bàn\n1,2":                     "columns: B",
		"Địa bàn,Hộ số\n1,\n,3\n1,\"2,3\"": "incomplete: 2; 3; 4",
		"Địa bàn,Hộ số":                    "list: ",
		`<Workbook><Table><Row><Cell><Data Type="DateTime">2026-01-02</Data></Cell></Row></Table></Workbook>`: "date: 1",
		"<table><tr><td>Thôn<td>Hộ<tr><td>A<td>1</table><table><tr><td>Thôn<td>Hộ<tr><td>B<td>1</table>":      "sheets: 1; 2",
	} {
		list, err := borders.ReadList(strings.NewReader(file))
		got := strings.Join(list.Items, "|")
		if f, ok := errors.AsType[*borders.Error](err); ok && f.Error() != "" {
			got = f.Key + ": " + f.What
		} else if again, err := borders.ReadList(strings.NewReader(list.String())); err != nil || !slices.Equal(again.Items, list.Items) {
			t.Errorf("%q read again: %q, %v", file, again.Items, err)
		}
		if got != want {
			t.Errorf("%q: got %q, want %q", file, got, want)
		}
	}
}

func TestListInColumnsMovesOnlyItsHouseholds(t *testing.T) {
	w := newWorld(t)
	id, item := w.home(3, 1)
	number, hamlet := strings.TrimPrefix(item, "1-"), ""
	w.must(w.Hub.Register(3, func(book *register.View) error {
		hamlet = book.Area(book.AreaByNumber(1)).Hamlet
		return nil
	}))
	for _, list := range []string{"Địa bàn,Hộ số\n01,00" + number, "Thôn,Hộ số\n" + hamlet + "," + number} {
		w.must(w.Hub.View(func(v *fsm.View) error {
			c, err := borders.Plan(w.Hub, v, order(borders.Split, "2026-04-01", "99003", "99002", list))
			if err != nil || c.Listed != 1 || len(c.Areas) != 0 || !slices.Equal(c.Households, []population.ID{id}) {
				t.Errorf("%q: %+v, %v", list, c, err)
			}
			return nil
		}))
	}
}
