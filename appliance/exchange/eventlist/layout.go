package eventlist

import (
	"slices"
	"strings"

	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/population"
)

// role says which person of a row a column describes.
type role uint8

const (
	subject role = iota // the child, the deceased or the mover; in a couple, the one who is not "vợ/chồng"
	wife
	husband
	spouse
	mother
	father
	informant // a person whom the comparison ignores
	numRoles
)

var rolePhrases = []struct {
	role    role
	phrases []string
}{
	{informant, []string{"nguoi di khai", "nguoi khai", "nguoi yeu cau", "nguoi di dang ky", "nguoi ky", "can bo", "cong chuc", "nguoi bao tin", "than nhan", "cha me", "bo me", "ctv"}},
	{spouse, []string{"vo chong", "chong vo", "vo hoac chong", "chong hoac vo"}},
	{wife, []string{"nguoi vo", "vo", "co dau", "ben nu", "wife"}},
	{husband, []string{"nguoi chong", "chong", "chu re", "ben nam", "husband"}},
	{mother, []string{"nguoi me", "ba me", "me", "san phu", "mother"}},
	{father, []string{"nguoi cha", "cha", "bo", "father"}},
	{subject, []string{"nguoi duoc khai sinh", "nguoi duoc khai tu", "nguoi chet", "nguoi mat", "nguoi tu vong", "nguoi chuyen di", "nguoi chuyen den", "tre em", "tre", "con"}},
}

// layout holds the indexes of a grid's columns by meaning. A missing column has the index -1.
type layout struct {
	*columnmap.Grid
	persons  [numRoles]map[columnmap.Column]int
	dates    map[Kind]int // columns that name their event, such as "Ngày chết"
	date     int          // a date of any event, such as "Ngày biến động"
	recorded int          // the date of registration
	kind     int          // the kind of each row
	from, to int          // the two ends of a move
	order    int          // the birth order
	newborn  bool         // a column occurs only in lists of births
	health   bool         // a column has family planning or screening data
}

func layoutOf(g *columnmap.Grid) *layout {
	l := &layout{Grid: g, dates: make(map[Kind]int), date: -1, recorded: -1, kind: -1, from: -1, to: -1, order: -1}
	for r := range l.persons {
		l.persons[r] = make(map[columnmap.Column]int)
	}
	bySex := slices.ContainsFunc(g.Headings, func(h string) bool {
		r, rest := sexRole(h)
		return r == wife && personColumn(rest) == columnmap.ColName
	})
	last := subject // whose name came last
	for i, heading := range g.Headings {
		if l.addEventColumn(i, columnmap.WordsOf(heading)) {
			continue
		}
		r, c, named := roleOf(heading, bySex)
		if !named && l.continues(last, c) {
			r = last
		}
		if _, split := l.persons[r][columnmap.ColSurname]; split && c == columnmap.ColName {
			c = columnmap.ColGiven
		}
		if c == columnmap.ColName || c == columnmap.ColSurname {
			last = r
		}
		l.health = l.health || c.IsHealth() && c != columnmap.ColPlace
		if _, taken := l.persons[r][c]; !taken && c != "" && !c.IsHealth() {
			l.persons[r][c] = i
		}
	}
	return l
}

// continues reports whether a column that names no person is about the person whose name precedes it,
// as in "Họ tên vợ", "Ngày sinh", "Họ tên chồng", "Ngày sinh".
func (l *layout) continues(last role, c columnmap.Column) bool {
	other := map[role]role{wife: husband, husband: wife}[last]
	switch c {
	case columnmap.ColName, columnmap.ColHead, columnmap.ColNumber, columnmap.ColArea, columnmap.ColRelation:
		return false
	case columnmap.ColAddress, columnmap.ColHamlet: // a single address after both spouses is the row's
		return l.has(subject, c) || other != subject && (l.has(other, c) || !l.has(other, columnmap.ColName))
	}
	return l.has(subject, c) || other != subject || last == informant
}

// addEventColumn reports whether column i describes the event and not a person, and if so adds it.
func (l *layout) addEventColumn(i int, w columnmap.Words) bool {
	set := func(column *int) bool {
		if *column < 0 {
			*column = i
		}
		return true
	}
	dated := w.Has("ngay", "thoi gian", "thoi diem", "date") && !w.Has("cap", "han", "tu ngay", "den ngay")
	switch {
	case w.Has("noi sinh", "noi de", "can nang", "chung sinh", "so khai sinh"), dated && w.Has("khai sinh"):
		l.newborn = l.newborn || !w.Has("noi sinh")
		return true
	case w.Has("con thu", "lan sinh"):
		l.newborn = true
		return set(&l.order)
	case dated && w.Has("sinh", "birth"):
		return false
	case dated:
		for _, k := range Kinds {
			if !w.Without("nguoi di").Has(kinds[k].columns...) {
				continue
			}
			if _, taken := l.dates[k]; !taken || !w.Has("dang ky") {
				l.dates[k] = i
			}
			return true
		}
		if w.Has("dang ky", "dk", "khai tu", "quyet dinh", "ban an", "xoa", "hieu luc") {
			return set(&l.recorded)
		}
		return (w.Has("bien dong", "xay ra", "su kien", "chuyen") || w == "thoi gian") && set(&l.date)
	case w == "nam chet" || w == "nam mat":
		if _, taken := l.dates[Death]; !taken {
			l.dates[Death] = i
		}
		return true
	case w.Has("loai bien dong", "noi dung bien dong", "loai su kien", "loai viec"), w == "bien dong", w == "su kien", w == "loai":
		return set(&l.kind)
	case w.Has("noi di", "noi chuyen di", "tu dau", "den tu", "noi o cu", "dia chi cu", "cu tru cu", "thuong tru cu", "truoc khi chuyen"):
		return set(&l.from)
	case w.Has("noi den", "chuyen den", "di dau", "noi o moi", "dia chi moi", "cu tru moi", "thuong tru moi") && !w.Has("nguoi", "ten"):
		return set(&l.to)
	}
	return w.Has("nguyen nhan", "noi chet", "noi mat", "ly do", "noi dang ky ket hon", "que quan", "noi cap", "ngay cap")
}

// roleOf returns the person whom a heading describes, and the column. named is false if the heading
// does not say which person. bySex is set if the list has a couple as "Nam" and "Nữ".
func roleOf(heading string, bySex bool) (r role, c columnmap.Column, named bool) {
	w := columnmap.WordsOf(heading)
	if w.Has("chu ho") {
		return subject, columnmap.Meaning(heading), true
	}
	for _, p := range rolePhrases {
		if w.Has(p.phrases...) {
			return p.role, personColumn(w.Without(p.phrases...)), true
		}
	}
	if r, rest := sexRole(heading); bySex && r != subject {
		return r, personColumn(rest), true
	}
	if before, _, ok := strings.Cut(heading, " ("); ok && columnmap.Meaning(before) != "" { // a repeated heading
		heading = before
	}
	if c = columnmap.Meaning(heading); c == "" {
		c = personColumn(w)
	}
	return subject, c, false
}

// sexRole returns wife or husband if a heading has the word "nữ" or "nam", and the other words.
func sexRole(heading string) (role, columnmap.Words) {
	words := strings.FieldsFunc(strings.ToLower(heading), func(r rune) bool { return strings.ContainsRune(" :()/-,", r) })
	for i, word := range words {
		r := map[string]role{"nữ": wife, "nu": wife, "nam": husband}[word]
		if r != subject && (i+1 == len(words) || words[i+1] != "sinh") { // not "năm sinh" without diacritics
			return r, columnmap.WordsOf(strings.Join(slices.Delete(words, i, i+1), " "))
		}
	}
	return subject, ""
}

// personColumn returns the column for the rest of a heading that names a person.
func personColumn(w columnmap.Words) columnmap.Column {
	w = w.Without("cua", "thong tin", "ve")
	switch c := columnmap.Meaning(string(w)); {
	case w == "" || w.Has("chu dem ten", "chu dem va ten"):
		return columnmap.ColName
	case w.Has("giay to tuy than"):
		return columnmap.ColID
	case c == "" && w.Has("cu tru", "noi o"):
		return columnmap.ColAddress
	default:
		return c
	}
}

func (l *layout) has(r role, c columnmap.Column) bool {
	_, ok := l.persons[r][c]
	return ok
}

// cell returns the text of a column that may be missing.
func (l *layout) cell(r columnmap.GridRow, column int) string {
	if column < 0 {
		return ""
	}
	return l.Text(r, column)
}

// dateOf returns the date of a row's event. registered is set if the row has only the date on which
// the event was registered, which may be later.
func (l *layout) dateOf(r columnmap.GridRow, k Kind, today population.Date) (d population.Date, registered bool) {
	if i, ok := l.dates[k]; ok && l.Text(r, i) != "" {
		return l.Date(r, i, today), k == Death && columnmap.WordsOf(l.Headings[i]).Has("dang ky")
	}
	if l.cell(r, l.date) != "" {
		return l.Date(r, l.date, today), false
	}
	if l.cell(r, l.recorded) != "" {
		return l.Date(r, l.recorded, today), k == Death
	}
	return d, false
}
