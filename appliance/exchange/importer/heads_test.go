package importer_test

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/exchange/importer"
	"tramxa/appliance/population"
)

// A listedPerson holds a person's cells by meaning. "home" tells her household from all others.
type listedPerson = map[string]string

// twoHamlets returns the rows of n households in their order. Every fourth head is called Nguyễn Thị Lan, and
// both hamlets number their households and houses from 1.
func twoHamlets(n int) (rows []listedPerson) {
	surnames := strings.Fields("Trần Lê Phạm Hoàng Vũ Đặng Bùi Đỗ Hồ Ngô Dương")
	given := strings.Fields("Khải Mận Bảo Nhung Sáu Lực Huệ Khôi Ngọc Thắm Tư Hai Quyết Yến Nhiên Thịnh Loan Tài Mẫn Gấm Hân Đức Ánh")
	rng := rand.New(rand.NewPCG(uint64(n), 2))
	for h := range n {
		number, hamlet := h%(n/2)+1, []string{"Thôn Đông", "Thôn Đoài"}[h/(n/2)]
		head, sexes, spouse := surnames[h%len(surnames)]+" Văn "+given[h%len(given)], []string{"Nam", "Nữ"}, "Vợ"
		if h%4 == 1 {
			head, sexes, spouse = "Nguyễn Thị Lan", []string{"Nữ", "Nam"}, "Chồng"
		}

		year := 1945 + rng.IntN(40)
		for i, relation := range []string{"Chủ hộ", spouse, "Con", "Con", "Con"}[:1+(h+2)%5] {
			name := surnames[rng.IntN(len(surnames))] + " Minh " + given[rng.IntN(len(given))]
			row := listedPerson{"home": fmt.Sprint(h), "name": name, "head": head, "relation": relation, "sex": sexes[i%2], "hamlet": hamlet,
				"born":   fmt.Sprintf("%d/%02d/%d", 13+len(rows)%16, 1+len(rows)/16%12, year+[]int{0, 2, 24, 27, 31}[i]),
				"number": fmt.Sprint(number), "address": fmt.Sprint(number, " Hùng Vương")}
			row["head with title"] = map[string]string{"Nam": "Ông", "Nữ": "Bà"}[sexes[0]] + head[strings.LastIndex(head, " "):]
			if i == 0 {
				row["name"], row["number once"], row["head once"], row["address once"] = head, row["number"], head, row["address"]
			} else {
				row["members' head"] = head
			}
			rows = append(rows, row)
		}
	}
	return rows
}

// A householdLayout has the columns by which a list shows its households.
type householdLayout struct {
	headings, columns string
	// settles reports that the rows show every household in any order, even those of namesakes.
	settles bool
}

var householdLayouts = []householdLayout{
	{"Hộ số;Quan hệ", "number;relation", true},
	{"Hộ số;Tên chủ hộ", "number;head", true},
	{"Hộ số;Tên chủ hộ;Quan hệ", "number;head;relation", true},
	{"Hộ số;Quan hệ", "number once;relation", false},
	{"Hộ số;Quan hệ;Tên chủ hộ;Địa chỉ", "number once;relation;head;address", true},
	{"Tên chủ hộ", "head", false},
	{"Tên chủ hộ", "head once", false},
	{"Tên chủ hộ;Quan hệ", "head;relation", false},
	{"Tên chủ hộ;Quan hệ", "head once;relation", false},
	{"Tên chủ hộ;Quan hệ", "head with title;relation", false},
	{"Tên chủ hộ;Địa chỉ", "head;address", true},
	{"Tên chủ hộ;Quan hệ;Địa chỉ", "members' head;relation;address", true},
	{"Quan hệ;Địa chỉ", "relation;address", true},
	{"Quan hệ;Địa chỉ", "relation;address once", false},
	{"Quan hệ;Địa chỉ", "relation;hamlet", false},
	{"Quan hệ", "relation", false},
}

// file returns a list of rows in the layout.
func (l householdLayout) file(rows []listedPerson) string {
	var b strings.Builder
	b.WriteString("Thôn;Họ và tên;Giới tính;Ngày sinh;" + l.headings + "\n")
	for _, row := range rows {
		var cells []string
		for _, c := range strings.Split("hamlet;name;sex;born;"+l.columns, ";") {
			cells = append(cells, row[c])
		}
		b.WriteString(strings.Join(cells, ";") + "\n")
	}
	return b.String()
}

// reorderings returns rows sorted by given name, by full name, by age and at random.
func reorderings(rows []listedPerson) map[string][]listedPerson {
	sorted := func(key func(listedPerson) string) []listedPerson {
		return slices.SortedStableFunc(slices.Values(rows), func(a, b listedPerson) int { return cmp.Compare(key(a), key(b)) })
	}
	orders := map[string][]listedPerson{
		"by given name": sorted(func(p listedPerson) string { return p["name"][strings.LastIndex(p["name"], " "):] }),
		"by full name":  sorted(func(p listedPerson) string { return p["name"] }),
		"by age":        sorted(func(p listedPerson) string { return p["born"][len(p["born"])-4:] }),
	}
	for seed := range uint64(5) {
		shuffled := slices.Clone(rows)
		rand.New(rand.NewPCG(seed, 3)).Shuffle(len(rows), func(i, j int) { shuffled[i], shuffled[j] = shuffled[j], shuffled[i] })
		orders[fmt.Sprint("at random ", seed)] = shuffled
	}
	return orders
}

var numberedInOrder = []string{"relation-later", "yes", "number-in-order", "yes"}

// checkHouseholds checks that each of rows, which begin on line 2, is under her own head or is held.
// It returns the number of held rows.
func checkHouseholds(t *testing.T, what string, b *importer.Book, rows []listedPerson) int {
	t.Helper()
	placed := 0
	for _, h := range b.Households {
		head := rows[h.Lines[0]-2]
		for _, line := range h.Lines {
			placed++
			if row := rows[line-2]; row["home"] != head["home"] || head["relation"] != "Chủ hộ" {
				t.Errorf("%s: got line %d under %s on line %d, want her under %s", what, line, head["name"], h.Lines[0], row["head"])
			}
		}
	}
	if placed+len(b.Refused) != len(rows) {
		t.Errorf("%s: got %d rows in households and %d held, want %d in all", what, placed, len(b.Refused), len(rows))
	}
	return len(b.Refused)
}

func TestHouseholdsInAnyOrder(t *testing.T) {
	s := newestStation(t)
	for _, households := range []int{8, 24} {
		rows := twoHamlets(households)
		for _, l := range householdLayouts {
			what := fmt.Sprintf("%d households with %s", households, l.columns)
			if held := checkHouseholds(t, what, s.assemble(l.file(rows), numberedInOrder...), rows); held > 0 {
				t.Errorf("%s: got %d held rows in the households' order, want none", what, held)
			}

			for order, rows := range reorderings(rows) {
				held := checkHouseholds(t, what+" "+order, s.assemble(l.file(rows), numberedInOrder...), rows)
				if held > 0 && l.settles {
					t.Errorf("%s %s: got %d held rows, want none", what, order, held)
				}
			}
		}
	}
}

func TestRowNamesItsHousehold(t *testing.T) {
	const header = "Thôn;Hộ số;Họ và tên;Quan hệ;Tên chủ hộ;Địa chỉ\n"
	const khai, lan, otherLan = "Đông;;Trần Văn Khải;Chủ hộ;;Số 1\n", "Đông;;Nguyễn Thị Lan;Chủ hộ;;Số 2\n", "Đông;;Nguyễn Thị Lan;Chủ hộ;;Số 3\n"
	child := func(head, address string) string { return "Đông;;Lê Gia Hân;Con;" + head + ";" + address + "\n" }
	numbered := func(n, row string) string { return strings.Replace(row, ";;", ";"+n+";", 1) }
	s := newestStation(t)
	for _, c := range []struct{ name, rows, want string }{
		{"late row names her head", khai + lan + child("Trần Văn Khải", ""), "[2 4][3]"},
		{"late row without diacritics", khai + lan + child("TRAN VAN KHAI", ""), "[2 4][3]"},
		{"late row has an address", khai + lan + child("", "Số 1"), "[2 4][3]"},
		{"late row below a number", numbered("1", khai) + numbered("2", lan) + child("Trần Văn Khải", ""), "[2 4][3]"},
		{"late row of one of two namesakes", lan + khai + otherLan + "Đông;;Vũ Văn Sơn;Chủ hộ;;\n" + child("Nguyễn Thị Lan", ""), "[2][3][4][5] 6 which_head"},
		{"address tells namesakes apart", lan + otherLan + khai + child("Nguyễn Thị Lan", "Số 2"), "[2 5][3][4]"},
		{"address fits no namesake", lan + khai + child("Nguyễn Thị Lan", "Số 9"), "[2][3] 4 contradicts_household"},
		{"namesake in another hamlet", strings.Replace(lan, "Đông", "Đoài", 1) + khai + child("Nguyễn Thị Lan", ""), "[2][3] 4 head_not_listed"},
		{"head has no row", khai + child("Vũ Văn Sơn", "") + "Đông;;Vũ Thị Na;Con;;\n", "[2] 3 head_not_listed 4 head_not_listed"},
		{"head differs by a tone", khai + lan + child("Trần Văn Khái", ""), "[2][3] 4 head_not_listed"},
		{"given name of the head above", khai + child("Khải", ""), "[2 3]"},
		{"title and given name of the head above", khai + child("Ông Khải", ""), "[2 3]"},
		{"initials of the head above", khai + child("Tr. V. Khải", ""), "[2 3]"},
		{"initials of another man", khai + child("Lê V. Khải", ""), "[2] 3 head_not_listed"},
		{"head's own row calls him so", "Đông;;Trần Văn Khải;Chủ hộ;Ông Tư;\n" + lan + child("Ông Tư", ""), "[2 4][3]"},
		{"address of another head below a number", numbered("1", khai) + child("", "Số 2") + numbered("2", lan), "[2][4] 3 contradicts_household"},
		{"ditto marks", khai + child("nt", "như trên"), "[2 3]"},
		{"address of nobody", khai + child("", "Số 9") + "Đông;;Vũ Thị Na;Con;;Số 1, Đông\n", "[2 4] 3 contradicts_household"},
		{"number and head disagree", numbered("1", khai) + numbered("2", lan) + numbered("2", child("Trần Văn Khải", "")), "[2][3] 4 contradicts_household"},
		{"number of two heads", numbered("1", khai) + numbered("1", lan) + numbered("2", otherLan) + numbered("1", child("", "")), "[2][3][4] 5 which_head"},
		{"head's name is unreadable", khai + "Đông;;#REF!;Chủ hộ;;\n" + child("", ""), "[2] 3 bad_name 4 no_head"},
	} {
		b, got := s.assemble(header+c.rows, numberedInOrder...), ""
		for _, h := range b.Households {
			got += fmt.Sprint(h.Lines)
		}
		for _, r := range b.Refused {
			got += fmt.Sprint(" ", r.Line, " ", string(r.Reason))
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func TestMembersWhoLiveElsewhere(t *testing.T) {
	rows := twoHamlets(24)
	var students []int
	for i := 1; i < len(rows); i++ {
		if rows[i]["relation"] == "Con" && rows[i-1]["relation"] != "Con" {
			rows[i]["address once"] = "Ký túc xá Đại học Huế"
			students = append(students, i+2)
		}
	}

	layout := householdLayout{headings: "Hộ số;Quan hệ;Địa chỉ", columns: "number once;relation;address once"}
	b := newestStation(t).assemble(layout.file(rows))
	if held := checkHouseholds(t, "students", b, rows); held > 0 {
		t.Errorf("got %d held rows, want none", held)
	}

	var reported []int
	for _, h := range b.Households {
		for _, l := range h.Lost {
			if l.Reason == importer.OwnAddress {
				reported = append(reported, l.Line)
			}
		}
	}
	if !slices.Equal(reported, students) {
		t.Errorf("got own_address on the lines %v, want %v", reported, students)
	}
}

func TestSortedListOfKnownHouseholds(t *testing.T) {
	rows := twoHamlets(24)
	s := newestStation(t)
	s.take(householdLayouts[0].file(rows))
	for _, l := range householdLayouts {
		res := s.previewOf(l.file(reorderings(rows)["by given name"]), numberedInOrder...)
		moves := slices.DeleteFunc(res.Items, func(it *importer.Item) bool { return it.Kind == importer.KindFill })
		if res.Taken > 0 || len(moves) > 0 || l.settles && res.Known != len(rows) {
			t.Errorf("%s: got %d new and %d known persons and the items %s, want only known or held rows", l.columns, res.Taken, res.Known, items(res))
		}
	}
}

func TestHeldRowsJoinTheirHeadsLater(t *testing.T) {
	rows := reorderings(twoHamlets(24))["by given name"]
	s := newestStation(t)
	first := s.take(householdLayout{headings: "Tên chủ hộ;Quan hệ", columns: "head;relation"}.file(rows), numberedInOrder...)
	second := s.take(householdLayout{headings: "Tên chủ hộ;Quan hệ;Địa chỉ", columns: "head;relation;address"}.file(rows), numberedInOrder...)
	if held := first.RefusedLines(); held == 0 || second.Taken != held || second.Households > 0 {
		t.Errorf("got %d held rows, and then %d persons and %d households (%s), want all of them and no household", held, second.Taken, second.Households, items(second))
	}
}

func TestAbsentHeadIsFoundThroughKnownMembers(t *testing.T) {
	s := newestStation(t)
	s.take(bookWith())
	const header = "Thôn;Họ và tên;Quan hệ;Giới tính;Ngày sinh;Tên chủ hộ\n"
	res := s.take(header+"Làng Ốp;Đỗ Văn Dũng;Con;Nam;20/03/1995;Đỗ Văn Cẩn\nLàng Ốp;Phạm Thị Thuỳ Linh;Con dâu;Nữ;17/09/1998;Đỗ Văn Cẩn\n"+
		"Làng Ốp;Đỗ Gia Hân;Cháu;Nữ;17/09/2019;Đỗ Văn Cẩn\nLàng Ốp;Vũ Thị Na;Con;Nữ;13/01/2015;Vũ Văn Sơn\n", numberedInOrder...)

	if got, want := s.resident("Đỗ Gia Hân"), s.resident("Đỗ Văn Cẩn"); got.Household() != want.Household() {
		t.Errorf("got the grandchild in %v, want her in %v", got.Household(), want.Household())
	}
	if len(res.Refused) != 1 || res.Refused[0].Line != 5 || res.Refused[0].Reason != importer.HeadNotListed {
		t.Errorf("got the refusals %+v, want head_not_listed on line 5", res.Refused)
	}
}

func TestStepchildOfTheRightHead(t *testing.T) {
	b := newestStation(t).assemble(`Hộ số;Họ và tên;Quan hệ;Giới tính
1;Lê An;Chủ hộ;Nam
2;Vũ Na;Chủ hộ;Nữ
1;Hồ Ba;Con riêng của vợ;Nam
1;Lê Ca;Con riêng của chồng;Nam
2;Hà Du;con riêng chồng;Nữ
`, "hamlet", "Làng Kép")
	var got []population.Code
	for _, h := range b.Households {
		for _, m := range h.Members {
			got = append(got, m.Relation)
		}
	}
	if want := []population.Code{population.RelHead, population.RelOther, population.RelChild, population.RelHead, population.RelOther}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestRelativeInAnotherHouseholdNeedsMoreThanAName(t *testing.T) {
	const header = "Thôn;Hộ số;Họ và tên;Quan hệ;Giới tính;Ngày sinh;Họ tên vợ/chồng;Họ tên mẹ;Ngày sinh mẹ\n"
	for _, c := range []struct {
		name, hamlet, lansHusband, mothersBirth string
		isWife, isMother                        bool
	}{
		{"name in the same area", "Làng Kép", "", "", false, false},
		{"name and year in another area", "Làng Ốp", "", "1985", false, false},
		{"name and year in the same area", "Làng Kép", "", "1985", false, true},
		{"birthday, and she names him", "Làng Ốp", "Lê Văn An", "21/12/1985", true, true},
		{"she names another man", "Làng Kép", "Vũ Văn Sơn", "", false, false},
	} {
		s := newestStation(t)
		s.take(header + "Làng Kép;1;Lê Văn An;Chủ hộ;Nam;22/05/1984;Nguyễn Thị Lan\n" +
			"Làng Kép;1;Hồ Gia Hân;Cháu;Nữ;17/09/2015;;Nguyễn Thị Lan;" + c.mothersBirth + "\n" +
			c.hamlet + ";2;Nguyễn Thị Lan;Chủ hộ;Nữ;21/12/1985;" + c.lansHusband + "\n")

		lan := s.resident("Nguyễn Thị Lan").ID
		isWife, isMother := s.resident("Lê Văn An").Spouse == lan, s.resident("Hồ Gia Hân").Mother == lan
		if isWife != c.isWife || isMother != c.isMother {
			t.Errorf("%s: got wife %t and mother %t, want %t and %t", c.name, isWife, isMother, c.isWife, c.isMother)
		}
	}
}

// readReordered reads sixFamilies in each of the reorderings, as a list with the given heading row and columns.
func readReordered(t *testing.T, headings string, columns []string, said columnmap.Mapping) {
	t.Helper()
	rows, _ := sixFamilies()
	for _, row := range rows {
		row["home"] = row["number"]
	}

	o := columnmap.Options{Today: today, House: true}
	for order, rows := range reorderings(rows) {
		html := headings
		for _, row := range rows {
			var cells []string
			for _, c := range columns {
				cells = append(cells, row[c])
			}
			html += htmlRow(cells...)
		}

		p, err := columnmap.Analyze(htmlTable(t, html), said, o)
		if err != nil {
			t.Fatal(err)
		}
		checkHouseholds(t, order, importer.Assemble(p, o), rows)
	}
}

func TestHeadAloneInTheBookIsAskedAboutOnlyIfHeMayBeANamesake(t *testing.T) {
	const header = "Thôn;Hộ số;Họ và tên;Quan hệ;Giới tính;Ngày sinh\n"
	const neighbors = "Làng Kép;1;Lê Văn An;Chủ hộ;Nam;22/05/1974\nLàng Kép;1;Vũ Thị Na;Vợ;Nữ;13/07/1976\n"
	for _, c := range []struct {
		name, born, hamlet string
		doubts             int
	}{
		{"his own hamlet", "23/01/1970", "Làng Kép", 0},
		{"born on 1 January", "01/01/1970", "Làng Kép", 1},
		{"another hamlet", "23/01/1970", "Làng Ốp", 1},
	} {
		s := newestStation(t)
		s.take(header + neighbors + "Làng Kép;2;Trần Văn Hùng;Chủ hộ;Nam;" + c.born + "\n")

		res := s.previewOf(header + neighbors +
			c.hamlet + ";105;Trần Văn Hùng;Chủ hộ;Nam;" + c.born + "\n" +
			c.hamlet + ";105;Đỗ Thị Oanh;Vợ;Nữ;17/04/1972\n" +
			c.hamlet + ";105;Trần Gia Bảo;Con;Nam;14/03/1999\n")
		if len(res.Doubts) != c.doubts {
			t.Errorf("%s: got the doubts %+v, want %d", c.name, res.Doubts, c.doubts)
		}
	}
}

func TestCouplesFromOldToYoungAreInOrder(t *testing.T) {
	file := "Hộ số;Họ và tên;Quan hệ với chủ hộ;Giới tính;Ngày sinh;Thôn\n"
	surnames := strings.Fields("Lê Hồ Vũ Đỗ Mai Tô Hà Lý")
	for i, surname := range surnames {
		file += fmt.Sprintf("%d;%s Văn An;Chủ hộ;Nam;12/05/%d;Thôn Đông\n;%s Thị Lụa;Vợ;Nữ;23/07/%d;Thôn Đông\n", i+1, surname, 1950+3*i, surname, 1952+3*i)
	}

	if got, want := len(newestStation(t).assemble(file).Households), len(surnames); got != want {
		t.Errorf("got %d households, want %d", got, want)
	}
}

func TestChildrenBelowCouplesSortedByAgeAreHeld(t *testing.T) {
	file := "Hộ số;Họ và tên;Quan hệ với chủ hộ;Giới tính;Ngày sinh;Thôn\n"
	for i, surname := range strings.Fields("Lê Hồ Vũ") {
		file += fmt.Sprintf("%d;%s Văn An;Chủ hộ;Nam;%d;Thôn Đông\n;%s Thị Lụa;Vợ;Nữ;%d;Thôn Đông\n", i+1, surname, 1960+10*i, surname, 1962+10*i)
	}
	for i, name := range []string{"Lê Một", "Hồ Hai", "Lê Ba", "Vũ Tư", "Vũ Năm"} {
		file += fmt.Sprintf(";%s;Con;Nam;%d;Thôn Đông\n", name, 1995+3*i)
	}

	if got := len(newestStation(t).assemble(file).Households); got != 0 {
		t.Errorf("got %d households, want the sheet held", got)
	}
}

func TestFamilyNameIsNotShortForAnother(t *testing.T) {
	for written, want := range map[string]int{"H. Th. Lan": 2, "Hồ Thị Lan": 1} {
		file := "Họ và tên;Quan hệ với chủ hộ;Giới tính;Ngày sinh;Thôn;Tên chủ hộ\n" +
			"Hoàng Thị Lan;Chủ hộ;Nữ;1970;Thôn Đông;Hoàng Thị Lan\nLê Văn Út;Con;Nam;2000;Thôn Đông;" + written + "\n"
		if got := len(newestStation(t).assemble(file, "number-in-order", "yes").Households[0].Members); got != want {
			t.Errorf("%s: got %d members, want %d", written, got, want)
		}
	}
}
