package importer

import (
	"slices"
	"strings"

	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/population"
	"tramxa/appliance/population/kin"
	"tramxa/appliance/population/territory"
)

// A clue holds what a row says about its household. Any field but line may be empty.
type clue struct {
	line    int
	house   string // the number in the row or in its banner, but not one that is carried down from the row above
	head    string // the name of the head; a head's own
	alias   string // in a head's own row, another name that the column of heads gives her, such as "Ông Khải"
	address string // see addressKey
	isHome  bool   // the address names a house, and not only a hamlet

	hamlet string // see assembly.key
	area   uint32
	former string
}

// clueOf returns what the row x says about its household.
func (a *assembly) clueOf(x *columnmap.Person) clue {
	c := clue{line: x.At, head: x.Head, hamlet: a.key(x.Hamlet), area: x.Area, former: x.Former}
	if !x.Same {
		c.house = x.House
	}
	if x.Member.Relation == population.RelHead {
		c.head = x.Member.Name
		isName := strings.Contains(x.Head, " ") && !isDitto(x.Head) // the column may only mark the heads
		if isName && !sameName(x.Head, c.head) {
			c.alias = x.Head
		}
	}
	if isDitto(c.head) {
		c.head = ""
	}

	if !isDitto(x.Address) {
		hamlet := territory.HamletIn(x.Address)
		c.address = addressKey(x.Address)
		c.isHome = hamlet == "" || !strings.HasPrefix(x.Address, hamlet)
	}
	return c
}

// isDitto reports whether a cell is empty, or only refers to the one above it.
func isDitto(text string) bool {
	const longest = len("(như trên)")
	if len(text) > longest {
		return false
	}
	key := population.PlainNameKey(text)
	return key == "" || key == "nt" || key == "nhu tren"
}

var addressMarks = strings.NewReplacer(",", " ", "/", " ")

// addressKey returns the words of an address without case, diacritics and punctuation.
func addressKey(address string) string {
	return population.PlainNameKey(addressMarks.Replace(address))
}

// nameKey returns a key that the spellings of a name share. Different names may share it too; see sameName.
func nameKey(name string) string { return population.PlainNameKey(population.SpacedName(name)) }

// sameName reports whether two names are equal. Diacritics count unless one name has none: "Le Van Hung" is
// Lê Văn Hùng, but Lê Văn Hưng is another man.
func sameName(a, b string) bool {
	isBare := func(name string) bool { return !strings.ContainsFunc(name, func(r rune) bool { return r > 'z' }) }
	switch {
	case a == b:
		return true
	case isBare(a) || isBare(b):
		return population.SamePlainName(a, b)
	}
	return population.SpellingKey(a) == population.SpellingKey(b)
}

// mayMean reports whether a row may mean the head by the name that it gives, as "Khải" or "Trần Văn Khai" may mean
// Trần Văn Khải. That is no evidence by itself, but it does not contradict a number or a position.
func mayMean(written, head string) bool {
	return sameName(written, head) || kin.SimilarNames(written, head) || isShortFor(written, head)
}

// isShortFor reports whether written has the given name of name, and before it only a title or the beginnings of
// its other words. "Ông Khải" and "Tr. V. Khải" are short for Trần Văn Khải, but "Lê V. Khải" is not.
func isShortFor(written, name string) bool {
	short := strings.Fields(population.PlainNameKey(strings.ReplaceAll(written, ".", " ")))
	full := strings.Fields(population.PlainNameKey(name))
	if len(short) == 0 || len(full) == 0 || short[len(short)-1] != full[len(full)-1] {
		return false
	}

	if slices.Contains([]string{"ong", "ba", "anh", "chi", "cu"}, short[0]) {
		short = short[1:]
	}
	for _, part := range short {
		if !slices.ContainsFunc(full, func(word string) bool { return standsFor(part, word) }) {
			return false
		}
	}
	return true
}

// standsFor reports whether part is word, its initial or its first consonants. "ng" stands for "nguyen", but "ho"
// is a family name of its own, and not short for "hoang".
func standsFor(part, word string) bool {
	isAbbreviation := len(part) == 1 || !strings.ContainsAny(part, "aeiouy")
	return part == word || isAbbreviation && strings.HasPrefix(word, part)
}

// samePlace reports whether two rows may be in one area. A missing hamlet, area or former commune fits any.
func (c clue) samePlace(o clue) bool {
	otherHamlet := c.hamlet != "" && o.hamlet != "" && c.hamlet != o.hamlet
	otherArea := c.area != 0 && o.area != 0 && c.area != o.area
	if otherHamlet || otherArea {
		return false
	}
	return c.former == "" || o.former == "" || population.SamePlainName(c.former, o.former)
}

// mayShareAddress reports whether the addresses of two rows do not contradict each other. One may be missing,
// or be a part of the other, as "13 Hùng Vương" is of "Số 13 Hùng Vương, Tổ 1".
func (c clue) mayShareAddress(o clue) bool {
	a, b := " "+c.address+" ", " "+o.address+" "
	return c.address == "" || o.address == "" || strings.Contains(a, b) || strings.Contains(b, a)
}
