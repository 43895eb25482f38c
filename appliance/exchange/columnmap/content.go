package columnmap

import (
	"regexp"
	"slices"
	"strings"
	"unicode"

	"tramxa/appliance/codelist"
	"tramxa/appliance/exchange/cellformat"
	"tramxa/appliance/exchange/sheetshape"
	"tramxa/appliance/lib/tablereader"
	"tramxa/appliance/population"
	"tramxa/appliance/population/cellvalue"
	"tramxa/appliance/population/territory"
)

// sampleSize is the number of rows, and of values per column, that are sampled to identify columns.
const sampleSize = 300

// sample holds the first rows of a sheet and the first values of each column.
type sample struct {
	rows   [][]tablereader.Cell
	values [][]tablereader.Cell
}

// sample collects the sheet's first rows and values. Cells beyond the last heading get new columns.
func (s *sheet) sample() *sample {
	in := &sample{}
	for r := range s.rows() {
		if r.Line <= s.last {
			continue
		}
		s.widen(len(r.Cells))
		for len(in.values) < len(s.cols) {
			in.values = append(in.values, nil)
		}
		if len(in.rows) < sampleSize {
			if len(distinct(r.Cells)) < 2 || isHeader(r.Cells) || s.judge().Of(r) != sheetshape.Record {
				continue
			}
			in.rows = append(in.rows, slices.Clone(r.Cells))
		}
		for i, c := range r.Cells {
			if len(in.values[i]) < sampleSize && !none(c.Text) {
				in.values[i] = append(in.values[i], c)
			}
		}
	}
	for len(in.values) < len(s.cols) {
		in.values = append(in.values, nil)
	}
	return in
}

func (in *sample) share(i int, fits func(tablereader.Cell) bool) float64 {
	n := 0
	for _, c := range in.values[i] {
		if fits(c) {
			n++
		}
	}
	return float64(n) / float64(max(1, len(in.values[i])))
}

func (in *sample) mostly(i int, fits func(tablereader.Cell) bool) bool {
	return in.share(i, fits) >= 0.8
}

func (in *sample) dense(i int) bool {
	n := 0
	for _, r := range in.rows {
		if cellAt(r, i).Text != "" {
			n++
		}
	}
	return n*10 >= len(in.rows)*7 && n > 0
}

// varied reports whether at least 70% of the sampled values of column i are distinct.
func (in *sample) varied(i int) bool {
	seen := make(map[string]bool)
	for _, c := range in.values[i] {
		seen[c.Text] = true
	}
	return len(seen)*10 >= len(in.values[i])*7
}

// allOld reports whether nearly all persons were about 60 or older on their date in column i.
func (in *sample) allOld(s *sheet, i int) bool {
	born := slices.IndexFunc(s.cols, func(c column) bool { return c.means == ColBorn || c.means == ColYear })
	old, all := 0, 0
	for _, r := range in.rows {
		if a, b := yearOf(cellAt(r, born)), yearOf(cellAt(r, i)); a != 0 && b != 0 {
			all++
			if b-a >= 59 {
				old++
			}
		}
	}
	return all > 0 && old*10 >= all*9
}

func cellAt(cells []tablereader.Cell, i int) tablereader.Cell {
	if i < 0 || i >= len(cells) {
		return tablereader.Cell{}
	}
	return cells[i]
}

func between(least, most int) func(tablereader.Cell) bool {
	return func(c tablereader.Cell) bool {
		n, ok := atoi(cellvalue.TrimDecimals(c.Text))
		return ok && n >= least && n <= most
	}
}

// isPersonalNumber reports whether c holds a 12-digit personal number, perhaps without its leading zero.
func isPersonalNumber(c tablereader.Cell) bool {
	s, err := cellformat.WholeNumber(c.Text)
	if err != nil || len(s) < 11 || len(s) > 12 {
		return false
	}
	m, ok := population.DecodePersonalNumber(strings.Repeat("0", 12-len(s)) + s)
	return ok && m.Year < 2100 && (len(s) == 11 || s[0] == '0')
}

func isInsuranceCard(c tablereader.Cell) bool {
	s, ok := population.NormalizeInsurance(c.Text)
	return ok && len(s) == 15
}

func isName(least, most int) func(tablereader.Cell) bool {
	return func(c tablereader.Cell) bool {
		words := strings.Fields(c.Text)
		nameLike := len(words) >= least && len(words) <= most && !crossed(c.Text) && territory.HamletIn(c.Text) == "" && !strings.ContainsAny(c.Text, "0123456789,/:")
		return nameLike && !slices.ContainsFunc(words, func(w string) bool { return unicode.IsLower([]rune(w)[0]) }) // each word is capitalized
	}
}

func isWordOf(list codelist.List) func(tablereader.Cell) bool {
	return func(c tablereader.Cell) bool {
		_, number := atoi(c.Text)
		return !number && len(match(list, c.Text)) > 0
	}
}

// byContent lists the columns that can be recognized from their values, the most distinctive first.
var byContent = []struct {
	means Column
	fits  func(tablereader.Cell) bool
}{
	{ColSex, func(c tablereader.Cell) bool { k := population.PlainNameKey(c.Text); return k == "nam" || k == "nu" }},
	{ColRelation, isWordOf(codelist.Relation)},
	{ColMarital, isWordOf(codelist.Marital)},
	{ColResidence, isWordOf(codelist.Residence)},
	{ColEthnicity, isWordOf(codelist.Ethnicity)},
	{ColEducation, isWordOf(codelist.Education)},
	{ColMethod, func(c tablereader.Cell) bool { m := methodOf(foldHeader(c.Text)); return m != 0 && len(c.Text) > 2 }},
	{ColID, isPersonalNumber},
	{ColInsurance, isInsuranceCard},
	{ColHamlet, func(c tablereader.Cell) bool { return territory.HamletIn(c.Text) == c.Text }},
	{ColAddress, func(c tablereader.Cell) bool { return territory.HamletIn(c.Text) != "" }},
	{ColBorn, isFullDate},
}

// identify determines the meaning of each column from its heading, its values and its neighbors. It
// never overrides the user's Mapping.
func (s *sheet) identify(o Options) {
	in := s.sample()
	s.readTitle()
	s.rejectHeadings(in)
	s.joinNameParts(in)
	s.joinNames(in)
	s.splitDates(in)
	s.assignToRelatives()
	s.findMonths(in)
	s.placeHealth(in)
	s.findChildren(in)
	s.guess(in)
	for i := range s.cols {
		c := &s.cols[i]
		if c.means == ColName && !c.said && s.means(ColSurname) && in.mostly(i, isName(1, 1)) {
			c.means = ColGiven
		}
		if !o.House && c.means.IsHealth() {
			c.means = ""
		}
	}
	s.findSubject()
	s.choose(in)
	s.findRemarks()
	s.findCommune()
	s.married = !s.has(ColMarital) && s.listsMarried()
	for _, c := range []Column{ColMale, ColFemale} {
		if i, ok := s.of[c]; ok && !s.has(ColSex) && s.has(ColMale) != s.has(ColFemale) && in.mostly(i, func(c tablereader.Cell) bool { return crossed(c.Text) }) {
			s.uncrossed = map[Column]population.Sex{ColMale: population.Female, ColFemale: population.Male}[c]
		}
	}
	s.hasHealth = slices.ContainsFunc(s.cols, func(c column) bool { return c.means.IsHealth() && len(in.values[c.at]) > 0 }) ||
		slices.ContainsFunc(in.rows, func(cells []tablereader.Cell) bool { return s.deniesMethod(tablereader.Row{Cells: cells}) })
	s.hasKin = slices.ContainsFunc(relatives, func(c Column) bool { return s.has(c) || s.has(c.born()) || s.has(c.id()) })
}

// rejectHeadings clears meanings that the values contradict. For example, "ĐT" above telephone
// numbers does not mean ethnicity.
func (s *sheet) rejectHeadings(in *sample) {
	for i := range s.cols {
		c := &s.cols[i]
		switch {
		case c.said:
		case c.means == ColEthnicity && in.mostly(i, func(c tablereader.Cell) bool { return len(c.Text) > 6 && strings.Trim(c.Text, "0123456789 .+") == "" }),
			slices.Contains(relatives, c.means) && in.mostly(i, func(c tablereader.Cell) bool { return crossed(c.Text) }):
			c.means = colForeign
		case c.means == ColStatus && (in.mostly(i, isWordOf(codelist.Marital)) || in.mostly(i, isWordOf(codelist.Residence))),
			c.means == ColOrder && in.mostly(i, isName(1, 5)):
			c.means = ""
		case c.means == ColMale && !s.means(ColFemale) && in.mostly(i, between(1880, 2100)):
			c.means = ColYear // "Năm" without diacritics
		}
	}
}

// joinNames finds names whose last word is in the next column, under the same heading or none.
func (s *sheet) joinNames(in *sample) {
	for i := 1; i < len(s.cols); i++ {
		c, before := &s.cols[i], s.cols[i-1]
		if c.joined {
			continue
		}
		named := before.means == ColName || before.means == ColHead || slices.Contains(relatives, before.means)
		follows := c.means == before.means || c.blank && c.means == "" || c.means == ColGiven && before.means == ColName
		if c.said && c.means != before.means || !follows || before.joined || !in.mostly(i, isName(1, 1)) || in.mostly(i, byContent[0].fits) && len(in.values[i]) > 1 {
			continue
		}
		switch {
		case before.means == ColSurname && !s.means(ColGiven) && !s.means(ColName):
			c.means = ColGiven
		case named && in.repeats(i):
			c.means = colForeign // the given name again, to sort by
		case named && (!c.blank || !in.mostly(i, isWordOf(codelist.Relation)) && !in.mostly(i, isWordOf(codelist.Ethnicity))):
			c.means, c.joined = before.means, true
		}
	}
}

// repeats reports whether most values of column i repeat the last word of the previous column.
func (in *sample) repeats(i int) bool {
	n, all := 0, 0
	for _, r := range in.rows {
		if c := cellAt(r, i); c.Text != "" && !c.Merged {
			all++
			if strings.HasSuffix(cellAt(r, i-1).Text, " "+c.Text) {
				n++
			}
		}
	}
	return n*2 > all
}

// splitDates finds day, month and year of birth in columns of their own, whatever their headings.
func (s *sheet) splitDates(in *sample) {
	isPart := func(i int, fits func(tablereader.Cell) bool) bool {
		if i < 0 || i >= len(s.cols) {
			return false
		}
		c := s.cols[i]
		return (slices.Contains([]Column{ColBorn, ColDay, ColMonth, ColYear}, c.means) || c.blank && c.means == "") && in.mostly(i, fits)
	}
	set := func(i int, means Column) {
		if !s.cols[i].said {
			s.cols[i].means = means
		}
	}
	for i := range s.cols {
		if !isPart(i, between(1880, 2100)) || s.means(ColDay) && s.means(ColMonth) && s.means(ColYear) {
			continue
		}
		switch {
		case isPart(i-1, between(1, 12)) && isPart(i-2, between(1, 31)) && s.cols[i-1].means != ColDay && s.cols[i-2].means != ColMonth:
			set(i-2, ColDay)
			set(i-1, ColMonth)
			set(i, ColYear)
		case s.means(ColMonth):
			set(i, ColYear)
		}
	}
	for i, c := range s.cols {
		switch {
		case c.means == ColBorn && s.means(ColMonth) && !s.means(ColDay) && in.mostly(i, between(1, 31)) && !hasPhrase(foldHeader(c.header), "nam"):
			set(i, ColDay)
		case c.means == ColYear && !s.means(ColMonth):
			set(i, ColBorn)
		}
	}
}

// assignToRelatives gives the second of two headings such as "Năm sinh" to the relative whose
// name precedes it.
func (s *sheet) assignToRelatives() {
	owners := make([]Column, len(s.cols))
	own := make(map[Column]bool) // the row's person has such a column
	owner := ColName
	for i, c := range s.cols {
		switch {
		case c.means == ColName || c.means == ColSurname || c.means == ColHead || slices.Contains(relatives, c.means):
			owner = c.means
		case c.means != ColBorn && c.means != ColID && c.means != ColSex && c.means != ColInsurance:
			owner = ColName
		}
		owners[i] = owner
		own[c.means] = own[c.means] || owner == ColName || owner == ColSurname
	}
	nameless := !s.means(ColName) && !s.means(ColSurname)
	for i := range s.cols {
		c, owner := &s.cols[i], owners[i]
		switch {
		case c.said || owner == ColName || owner == ColSurname || c.means == owner || nameless && owner == ColHead:
		case !own[c.means] && (!nameless || c.means == ColSex || c.means == ColInsurance):
		case c.means == ColBorn && owner != ColHead:
			c.means = owner.born()
		case c.means == ColID && owner != ColHead:
			c.means = owner.id()
		default:
			c.means = colForeign
		}
	}
}

// guess identifies columns with unknown headings by their values.
func (s *sheet) guess(in *sample) {
	open := func(i int) bool { return s.cols[i].means == "" && len(in.values[i]) > 0 }
	set := func(i int, means Column) { s.cols[i].means, s.cols[i].guessed = means, true }
	for _, k := range byContent {
		for i, c := range s.cols {
			if !open(i) || s.means(k.means) || !in.mostly(i, k.fits) {
				continue
			}
			words := foldHeader(c.header)
			ok := in.dense(i) && len(in.values[i]) > 1
			switch k.means {
			case ColMethod:
				ok = in.share(i, func(c tablereader.Cell) bool { return methodOf(foldHeader(c.Text)) < otherMethod && k.fits(c) }) > 0.2
			case ColID, ColInsurance:
				ok = in.varied(i) && !hasPhrase(words, "dien thoai", "sdt", "dt", "tai khoan")
			case ColBorn: // other dates, such as that of a card, have a heading of several words
				ok = ok && (c.blank || !strings.Contains(words, " ")) && !slices.ContainsFunc([]Column{ColYear, ColMale, ColFemale}, s.means) && in.spansYears(i)
			case ColHamlet, ColAddress:
				ok = ok && !s.means(ColHamlet) && !hasPhrase(words, "que", "sinh", "den", "di", "cu")
			case ColRelation:
				ok = ok && in.share(i, func(c tablereader.Cell) bool { return relationOf(c.Text) == population.RelHead }) > 0
			}
			if ok {
				set(i, k.means)
			}
		}
	}
	if !s.means(ColName) && !s.means(ColSurname) && !s.means(ColGiven) && slices.ContainsFunc([]Column{ColSex, ColBorn, ColRelation}, s.means) {
		var names []int
		for i := range s.cols {
			if open(i) && in.dense(i) && in.varied(i) && in.mostly(i, isName(2, 6)) {
				names = append(names, i)
			}
		}
		if len(names) == 1 && (s.cols[names[0]].blank || len(in.rows) > 2) {
			set(names[0], ColName)
			s.joinNames(in)
			if i := names[0]; s.followsGivenNames(in, i) {
				set(i, ColSurname)
				set(i-1, ColGiven)
			}
		}
	}
	relation := slices.IndexFunc(s.cols, func(c column) bool { return c.means == ColRelation })
	for i, c := range slices.Backward(s.cols) {
		if relation >= 0 && open(i) && !s.means(ColNumber) && (c.blank || numberWords.MatchString(foldHeader(c.header))) && in.numbersHouseholds(i, relation) {
			set(i, ColNumber)
		}
	}
}

// followsGivenNames reports whether the names in column i lack their last word, which is in the column before.
func (s *sheet) followsGivenNames(in *sample, i int) bool {
	isCut := func(c tablereader.Cell) bool { return isName(2, 2)(c) && sexOfName(c.Text) != population.SexUnknown }
	continues := i+1 < len(s.cols) && s.cols[i+1].joined
	return i > 0 && !continues && s.cols[i-1].means == "" && in.mostly(i-1, isName(1, 1)) && in.share(i, isCut) >= 0.3
}

// numberWords matches a normalized heading that may denote the household number.
var numberWords = regexp.MustCompile(`\b(so|ma|ho|hk)|(so|ho|hk)$`)

// spansYears reports whether the dates of column i span at least 15 years, as the births of a
// family do.
func (in *sample) spansYears(i int) bool {
	least, most := 9999, 0
	for _, c := range in.values[i] {
		if y := yearOf(c); y != 0 {
			least, most = min(least, y), max(most, y)
		}
	}
	return most-least >= 15
}

func relationOf(text string) population.Code {
	if items := match(codelist.Relation, text); len(items) == 1 {
		return items[0].Code
	}
	return 0
}

// numbersHouseholds reports whether column i has a new number at each head of a household, and
// the same number or none below.
func (in *sample) numbersHouseholds(i, relation int) bool {
	seen, now, members := make(map[string]bool), "", 0
	for _, r := range in.rows {
		text := cellAt(r, i).Text
		if relationOf(cellAt(r, relation).Text) != population.RelHead {
			members++
			if text != "" && text != now {
				return false
			}
			continue
		}
		if cellformat.LastDigits(text) == 0 || text == now {
			return false
		}
		seen[text], now = true, text
	}
	return len(seen) > 1 && members > 0
}

// findSubject makes the wife's or mother's column the name column if a sheet of health data has no other.
func (s *sheet) findSubject() {
	if s.means(ColName) || s.means(ColGiven) || s.topic == "" && !slices.ContainsFunc(s.cols, func(c column) bool { return c.means.IsHealth() }) {
		return
	}
	for _, role := range []Column{ColWife, ColMother} {
		if !s.means(role) || role == ColMother && (s.topic == ColNewborn || s.means(ColNewborn)) {
			continue
		}
		for i := range s.cols {
			if own, ok := map[Column]Column{role: ColName, role.born(): ColBorn, role.id(): ColID}[s.cols[i].means]; ok {
				s.cols[i].means = own
			}
		}
		s.uncrossed = population.Female
		return
	}
}

// choose selects which of several columns with the same meaning is read: the one named by the user's
// Mapping, or else the one with the best values. A second column of birth dates or personal numbers is
// used where the first is empty.
func (s *sheet) choose(in *sample) {
	clear(s.of)
	rank := func(i int) float64 { // the better column scores higher
		c := s.cols[i]
		score := 0.0
		if c.said {
			score += 8
		}
		if len(in.values[i]) > 0 {
			score += 4
		}
		if c.means == ColName && in.mostly(i, isName(2, 8)) || (c.means == ColID || c.means == ColName) && in.varied(i) {
			score += 2
		}
		for _, k := range byContent {
			if k.means == c.means && in.share(i, k.fits) >= 0.5 {
				score++
			}
		}
		if c.means == ColOrder && in.share(i, between(1, 1)) > 0.1 { // within the household, not of the whole list
			score++
		}
		return score
	}
	for i, c := range s.cols {
		if strings.HasPrefix(string(c.means), "?") {
			s.cols[i].means = ""
		}
		if c = s.cols[i]; c.means == "" || c.means == ColSkip || c.joined {
			continue
		}
		if best, ok := s.of[c.means]; !ok || rank(i) > rank(best) {
			s.of[c.means] = i
		}
	}
	s.spare = make(map[Column]int)
	for i := range s.cols {
		c := &s.cols[i]
		best, ok := s.of[c.means]
		_, taken := s.spare[c.means]
		switch {
		case !ok || best == i || c.means == ColMethodMonth || c.joined && best == s.nameStart(i):
		case !taken && (c.means == ColBorn && in.sameYears(i, best) || c.means == ColID && in.varied(i) && !strings.HasPrefix(c.header, s.cols[best].header)):
			s.spare[c.means] = i
		default:
			c.means, c.joined, c.duplicate = "", false, true
		}
	}
}

// sameYears reports whether two columns of dates agree where both are filled.
func (in *sample) sameYears(i, j int) bool {
	same, all := 0, 0
	for _, r := range in.rows {
		if a, b := yearOf(cellAt(r, i)), yearOf(cellAt(r, j)); a != 0 && b != 0 {
			all++
			if a == b {
				same++
			}
		}
	}
	return same*10 >= all*8
}
