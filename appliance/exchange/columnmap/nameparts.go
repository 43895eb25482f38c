package columnmap

import (
	"cmp"
	"slices"
	"strings"

	"tramxa/appliance/lib/tablereader"
	"tramxa/appliance/population"
)

// This file finds the names that a list spreads over two or three columns.

// The commonest words of names, without diacritics. They need not be complete, because they judge a whole column.
var (
	familyNames = strings.Fields(`nguyen tran le pham hoang huynh phan vu vo dang bui do ho ngo duong ly dinh truong lam mai trinh ha dao cao
		luong luu ta to chu doan vuong phung trieu nong lo vi vang giang sung thach son kim danh siu ksor ro rah rmah rcom kpa nay puih y h k ka`)
	middleNames = strings.Fields(`thi van huu duc dinh quoc minh ngoc xuan cong thanh gia bao thu kim hong ba dang a seo`)
)

// isFamilyPart reports whether a cell has a name without its given name, such as "Trần", "Trần Văn" or "Rơ Châm".
func isFamilyPart(c tablereader.Cell) bool {
	words := strings.Fields(population.PlainNameKey(c.Text))
	if !isWords(c) || len(words) == 0 || !slices.Contains(familyNames, words[0]) {
		return false
	}

	isJaraiClan := words[0] == "ro" || words[0] == "rah"
	return len(words) == 1 || len(words) == 2 && (isJaraiClan || isMiddlePart(c))
}

// isMiddlePart reports whether a cell ends in a usual middle name, such as "Thị".
func isMiddlePart(c tablereader.Cell) bool {
	key := population.PlainNameKey(c.Text)
	return slices.Contains(middleNames, key[strings.LastIndexByte(key, ' ')+1:])
}

// isWords reports whether a cell may be a part of a name. It may be in lower case, or in a legacy font.
func isWords(c tablereader.Cell) bool {
	return !strings.ContainsAny(c.Text, "0123456789,/:") && len(strings.Fields(c.Text)) <= 4
}

func isOneWord(c tablereader.Cell) bool { return isWords(c) && len(strings.Fields(c.Text)) == 1 }

// joinNameParts finds the names whose family name has a column of its own. It goes by the values, because the
// headings mislead: "Ho" may be họ (family name) or hộ (household), and "Tên" may be a whole name or its last word.
func (s *sheet) joinNameParts(in *sample) {
	for i := range s.cols {
		if s.cols[i].joined || !s.hasFamilyNames(in, i) {
			continue
		}

		switch {
		case s.hasMiddleNames(in, i+1) && s.endsNames(in, i, i+2):
			s.joinColumns(in, i, i+2)
		case s.endsNames(in, i, i+1):
			s.joinColumns(in, i, i+1)
		default:
			s.pairWithGivenNames(in, i)
		}
	}
}

// nameOwner returns the column of the whole name to which a column may contribute: ColMother for "Tên mẹ", and
// "" if the heading does not say. ok is false if the column has another meaning.
func (c column) nameOwner() (whole Column, ok bool) {
	own, who := c.means.Split()
	switch {
	case own == ColName, own == ColSurname, own == ColGiven:
		return ColName.Of(who), true
	case c.means == ColHead, c.means == ColParent:
		return c.means, true
	}
	return "", !c.said && (c.means == "" || c.means == ColNumber)
}

// isHeadedFamilyName reports whether the heading is "Họ", "Ho" or one such as "Họ lót". It may also be "Hộ".
func (c column) isHeadedFamilyName() bool {
	own, _ := c.means.Split()
	words := c.words()
	return own == ColSurname || hasPhrase(words, "ho") && without(words, "ho", "va", "lot", "chu", "dem") == ""
}

// hasFamilyNames reports whether column i has the first part of names.
func (s *sheet) hasFamilyNames(in *sample, i int) bool {
	if _, ok := s.cols[i].nameOwner(); !ok || !in.mostly(i, isWords) {
		return false
	}
	if in.share(i, isFamilyPart) >= 0.4 {
		return true
	}

	// A column "Hộ" may name each household by its head. Without diacritics, the persons' whole names show that.
	if strings.Contains(strings.ToLower(s.cols[i].header), "hộ") {
		return false
	}
	hasWholeNames := slices.ContainsFunc(s.cols, func(c column) bool { return c.means == ColName && in.hasWholeNames(c.at) })
	return s.cols[i].isHeadedFamilyName() && !hasWholeNames
}

// hasWholeNames reports whether most values of column i have several words.
func (in *sample) hasWholeNames(i int) bool {
	return len(in.values[i]) > 0 && in.share(i, isOneWord) < 0.5
}

// hasMiddleNames reports whether column i has the words between family name and given name. Some rows have none.
func (s *sheet) hasMiddleNames(in *sample, i int) bool {
	if i >= len(s.cols) {
		return false
	}
	if _, ok := s.cols[i].nameOwner(); !ok {
		return false
	}
	return hasPhrase(s.cols[i].words(), "dem", "lot", "middle") || in.share(i, isMiddlePart) >= 0.5
}

// endsNames reports whether column last has the given names to the family names in column first.
func (s *sheet) endsNames(in *sample, first, last int) bool {
	if last >= len(s.cols) || !in.dense(last) || !in.mostly(last, isWords) || in.repeats(last) {
		return false
	}

	// "Trần" may be followed by "Văn Khải", but "Trần Văn" only by one word.
	if in.hasWholeNames(last) && (in.hasWholeNames(first) || in.share(last, isWholeName) >= 0.5) {
		return false
	}

	owner, ok := s.cols[last].nameOwner()
	if owner != "" {
		return true
	}
	return ok && in.hasManyWords(last)
}

// isWholeName reports whether a cell has a family name and a given name, such as "Siu Hoa".
func isWholeName(c tablereader.Cell) bool {
	first, _, several := strings.Cut(population.PlainNameKey(c.Text), " ")
	return several && slices.Contains(familyNames, first)
}

// hasManyWords reports whether column i varies as given names do, unlike sexes, relations or religions.
func (in *sample) hasManyWords(i int) bool {
	const many = 20
	seen := make(map[string]bool)
	for _, c := range in.values[i] {
		seen[c.Text] = true
	}

	isCoded := false
	for _, k := range byContent {
		isCoded = isCoded || in.mostly(i, k.fits)
	}
	return !isCoded && (len(seen) >= many || len(seen) > 1 && 2*len(seen) > len(in.values[i]))
}

// joinColumns makes the columns from first to last one name, unless their headings name different persons
// or another column has that name whole.
func (s *sheet) joinColumns(in *sample, first, last int) {
	parts := s.cols[first : last+1]
	var stated Column
	for _, c := range parts {
		owner, _ := c.nameOwner()
		if owner != "" && stated != "" && owner != stated {
			return
		}
		stated = cmp.Or(stated, owner)
	}
	whole := cmp.Or(stated, ColName)

	family, _ := parts[0].means.Split()
	given, _ := parts[len(parts)-1].means.Split()
	understood := len(parts) == 2 && family == ColSurname && given == ColGiven
	hasRival := slices.ContainsFunc(s.cols, func(c column) bool {
		return (c.at < first || c.at > last) && c.means == whole && (stated == "" || in.hasWholeNames(c.at))
	})
	if understood || hasRival {
		return
	}

	for i := range parts {
		parts[i].means, parts[i].joined, parts[i].guessed = whole, i > 0, stated == ""
	}
}

// pairWithGivenNames makes a column headed "Họ" or "Ho" the family name if the column of names, wherever it
// stands, has only given names. Lists that are sorted by given name may have "Tên" first.
func (s *sheet) pairWithGivenNames(in *sample, family int) {
	given := slices.IndexFunc(s.cols, func(c column) bool {
		return c.at != family && (c.means == ColGiven || c.means == ColName && !c.said && !c.joined && in.mostly(c.at, isOneWord))
	})
	owner, _ := s.cols[family].nameOwner()
	if given < 0 || !s.cols[family].isHeadedFamilyName() || owner != "" && owner != ColName {
		return
	}
	s.cols[family].means, s.cols[given].means = ColSurname, ColGiven
}

// nameStart returns the first column of the name that column i continues, or else i.
func (s *sheet) nameStart(i int) int {
	for s.cols[i].joined {
		i--
	}
	return i
}

// hasOneWordNames reports whether most persons have a name of one word.
func (p *Plan) hasOneWordNames() bool { return 2*p.oneWordNames > p.Lines }

// NameWarning returns a warning if most names have one word, and "" otherwise. A column of family names may
// have been missed. Such names are imported all the same, because some highland names do have one word.
func (p *Plan) NameWarning(lang string) string {
	if !p.hasOneWordNames() {
		return ""
	}
	text, _ := translate("one_word_names", lang, itoa(p.oneWordNames), itoa(p.Lines))
	return text
}
