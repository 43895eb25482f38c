package query

import (
	"cmp"
	_ "embed"
	"fmt"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"golang.org/x/text/unicode/norm"

	"tramxa/appliance/lib/strictjson"
	"tramxa/appliance/population"
)

// A Phrase is a question that was read from a Vietnamese request, such as "phụ nữ từ 60 tuổi trở lên ở thôn 2".
type Phrase struct {
	Question Question
	Ignored  string // the words that Question does not express
	HasAge   bool   // the request has ages or years of birth in numbers
	Asks     bool   // it asks for a list or a figure; other text may be an event to record
	Figure   bool   // a table answers it better than a list of names
	Due      bool   // it asks who is about to give birth; Question has all pregnant women, whatever time the request names
}

//go:embed phrase.json
var phraseJSON []byte

// A term is a condition with the words for it.
type term struct {
	Words  string `json:"words"`            // separated by commas
	Query  string `json:"query,omitempty"`  // see phraseReader.params; "" for words that set no condition
	During string `json:"during,omitempty"` // replaces Query if the request names a period
}

// A termName is one of the Words of a term.
type termName struct {
	index    int
	spelling string
}

// vocabulary returns the terms, and their names by the folded words. Of two terms that set an age, the first wins.
var vocabulary = sync.OnceValues(func() (terms []term, names map[string]termName) {
	if err := strictjson.Unmarshal(phraseJSON, &terms); err != nil {
		panic(fmt.Errorf("query: phrase.json: %w", err))
	}
	names = make(map[string]termName)
	for i, t := range terms {
		for name := range strings.SplitSeq(t.Words, ",") {
			names[strings.Join(tokens(name, nil), " ")] = termName{i, strings.TrimSpace(name)}
		}
	}
	return terms, names
})

// maxTermWords is the length of the longest term.
const maxTermWords = 8

var tokenPattern = regexp.MustCompile(`[\pL\pM]+|[0-9]+|[<>]=?|[-–—+/,≥≤]`)

// tokens returns the words, numbers and signs of s without diacritics. It records their spellings in typed, unless that is nil.
func tokens(s string, typed map[string][]string) (list []string) {
	for _, t := range tokenPattern.FindAllString(norm.NFC.String(s), -1) {
		key := cmp.Or(fold(t), t)
		if typed != nil {
			typed[key] = append(typed[key], t)
		}
		list = append(list, key)
	}
	return list
}

// A phraseReader removes the parts that it understands from a request.
type phraseReader struct {
	typed     string              // the request in lower case
	spellings map[string][]string // by token
	text      string              // tokens, each between spaces
	today     population.Date
	// params holds the parameters of the question, and four others: "turns" is a range of ages reached this year,
	// "ask" is "list" or "figure", "mother" says that a birth's conditions describe the mother, and "period" that
	// the time is a span.
	params    url.Values
	asksFirst bool // the request starts with a word such as "danh sách"
	childsAge bool // the age in the request follows a word for a child
	misread   bool // params would answer another question than the request
	due       bool // see Phrase.Due
}

func newPhraseReader(request string, today population.Date) *phraseReader {
	r := &phraseReader{typed: strings.ToLower(request), spellings: make(map[string][]string), today: today, params: url.Values{}}
	r.text = " " + strings.Join(tokens(request, r.spellings), " ") + " "
	return r
}

// qualifiers are the words that negate or bound a condition. Without one of them, a question would have another meaning.
var qualifiers = []string{"chua", "khong", "ko", "tru", "tu", "den", "tren", "duoi", "hon", "truoc", "sau"}

// take removes the first match of re and returns its groups, or nil.
func (r *phraseReader) take(re *regexp.Regexp) []string {
	groups := re.FindStringSubmatch(r.text)
	if groups != nil {
		r.text = strings.Replace(r.text, groups[0], " ", 1)
	}
	return groups
}

// ParsePhrase reads a request with or without diacritics. hamlets has the names of the hamlets that it may mention.
// The result is false if the request has no condition, or one that no question can express.
func ParsePhrase(request string, today population.Date, hamlets []string) (p Phrase, ok bool) {
	r := newPhraseReader(request, today)
	r.readHamlets(hamlets)
	r.readNumbers()
	p.HasAge = r.params.Has("age-years") || r.params.Has("age-months") || r.params.Has("birth-year")
	r.readEthnicity()
	var ignored []string
	for _, word := range r.readTerms() {
		if slices.Contains(qualifiers, word) {
			return Phrase{}, false
		}
		if typed := r.spellings[word]; typed != nil {
			word = typed[len(typed)-1]
		}
		ignored = append(ignored, word)
	}
	p.Ignored = strings.Join(ignored, " ")
	grouped := r.params.Has("rows") || r.params.Has("subject")
	p.Due = r.due && r.params.Has("pregnant")
	p.Asks = r.asksFirst || p.Ignored == "" && (p.Due || r.params.Has("ask") || r.params.Has("when"))
	p.Figure = !slices.Contains(r.params["ask"], "list") && (r.params.Has("ask") || grouped || r.params.Has("event"))
	q, err := r.question()
	p.Question = q
	return p, err == nil && !r.misread && (len(q.Filters) > 0 || grouped && p.Ignored == "")
}

// readHamlets removes the names of hamlets. A name needs a word such as "thôn", because many are also ordinary words.
func (r *phraseReader) readHamlets(names []string) {
	kinds := []string{"thon ", "lang ", "ban ", "ap ", "xom ", "buon ", "to dan pho ", "khu pho ", "to "}
	longestFirst := func(a, b string) int { return len(b) - len(a) }
	for _, name := range slices.SortedStableFunc(slices.Values(names), longestFirst) {
		key := strings.Join(tokens(name, nil), " ")
		for _, kind := range kinds {
			if full := " " + kind + strings.TrimPrefix(key, kind) + " "; strings.Contains(r.text, full) {
				r.text = strings.Replace(r.text, full, " ", 1)
				r.params.Add("hamlet", name)
			}
		}
	}
}

// readEthnicity removes the name of an ethnic group that follows "dân tộc".
func (r *phraseReader) readEthnicity() {
	before, after, _ := strings.Cut(r.text, " dan toc ")
	words := strings.Fields(after)
	for n := min(len(words), 3); n > 0; n-- {
		if key, err := FieldOf(Persons, "ethnicity").normalizeValue(strings.Join(words[:n], " ")); err == nil {
			r.params.Set("ethnicity", key)
			r.text = before + " " + strings.Join(words[n:], " ") + " "
			return
		}
	}
}

// mayMean reports whether the request has token without diacritics or with those of word.
// They alone tell "nam" from "năm" and "số" from "sổ".
func (r *phraseReader) mayMean(token, word string) bool {
	return slices.ContainsFunc(r.spellings[token], func(s string) bool {
		return strings.EqualFold(s, token) || population.StrictNameKey(s) == population.StrictNameKey(word)
	})
}

// readTerms applies the longest term at each position, and returns the words that are in none.
func (r *phraseReader) readTerms() (rest []string) {
	terms, names := vocabulary()
	var found []int
	previous := ""
	for words := strings.Fields(r.text); len(words) > 0; {
		n := min(len(words), maxTermWords)
		for ; n > 0; n-- {
			if name, ok := names[strings.Join(words[:n], " ")]; ok && (n > 1 || r.mayMean(words[0], name.spelling)) {
				r.asksFirst = r.asksFirst || found == nil && rest == nil && strings.HasPrefix(terms[name.index].Query, "ask=")
				r.misread = r.misread || previous == "va" && terms[name.index].namesGroup()
				found = append(found, name.index)
				break
			}
		}
		if n == 0 && fold(words[0]) != "" {
			rest = append(rest, words[0])
		}
		previous, words = words[0], words[max(n, 1):]
	}
	slices.Sort(found)
	for _, i := range found {
		query := terms[i].Query
		if r.params.Has("period") {
			query = cmp.Or(terms[i].During, query)
		}
		params, _ := url.ParseQuery(query) // the tests parse every term
		if slices.ContainsFunc([]string{"age", "age-years", "age-months", "birth-year", "turns"}, r.params.Has) {
			r.closeAge(cmp.Or(params.Get("age"), params.Get("turns")))
			params.Del("age")
			params.Del("age-months")
			params.Del("turns")
		}
		if params.Has("when") && r.params.Has("period") { // a campaign is on one day of the period
			r.params.Del("when")
		} else if r.params.Has("when") {
			params.Del("when")
		}
		for name, values := range params {
			r.params[name] = append(r.params[name], values...)
		}
	}
	return rest
}

// namesGroup reports whether t names a group of persons. One question cannot join two: "phụ nữ và trẻ em".
func (t term) namesGroup() bool {
	params, _ := url.ParseQuery(t.Query)
	return slices.ContainsFunc([]string{"age", "age-months", "turns", "mother"}, params.Has)
}

// closeAge takes the open end of the typed ages from group, a range of years: "người cao tuổi dưới 80" starts at 60.
func (r *phraseReader) closeAge(group string) {
	first, last, _ := strings.Cut(group, "-")
	for field, perYear := range map[string]int{"age-years": 1, "age-months": 12} {
		switch ages := r.params.Get(field); {
		case first != "" && strings.HasPrefix(ages, "-"):
			r.params.Set(field, strconv.Itoa(atoi(first)*perYear)+ages)
		case last != "" && strings.HasSuffix(ages, "-"):
			r.params.Set(field, ages+strconv.Itoa((atoi(last)+1)*perYear-1))
		}
	}
}

// question returns the question for r.params, which it modifies.
func (r *phraseReader) question() (Question, error) {
	p := r.params
	rename := func(from, to string) {
		if p.Has(from) {
			p[to] = p[from]
			p.Del(from)
		}
	}
	if first, last, ok := strings.Cut(p.Get("turns"), "-"); ok {
		year := int(Question{When: When(p.Get("when"))}.AgeDay(r.today).Year)
		p.Set("birth-year", fmt.Sprintf("%d-%d", year-atoi(last), year-atoi(first)))
	}
	// "Số trẻ sinh năm 2026" means the births that the commune reported, with the children who have since left.
	if year := atoi(p.Get("birth-year")); year >= int(r.today.Year)-1 && slices.Equal(p["ask"], []string{"figure"}) && !p.Has("event") {
		rename("birth-year", "when")
		p.Set("event", "birth")
	}
	p["event"] = slices.Compact(p["event"])
	births := slices.Equal(p["event"], []string{"birth"})
	if births && p.Has("children") { // "sinh 2 con" describes a woman, and no question has her age or the time at those births
		r.misread = r.misread || p.Has("age-years") || p.Has("period")
		p["event"], births = nil, false
	}
	if births && !p.Has("mother") && (p.Has("age-years") || p.Has("age-months")) { // a birth has no age: "sinh nhật 80 tuổi"
		p["event"], births = nil, false
	}
	if len(p["event"]) > 0 {
		p.Set("subject", string(Events))
	} else {
		p.Del("event")
	}
	if r.childsAge && !births && (p.Has("mother") || p.Has("marital")) { // "phụ nữ có con dưới 5 tuổi" does not mean girls
		r.misread = true
	}
	switch {
	case births && p.Has("mother"):
		p.Del("sex")
		rename("age", "mother-age")
		rename("age-years", "mother-age")
		rename("ethnicity", "mother-ethnicity")
	case births:
		p.Del("age") // "trẻ" says nothing about a birth
	case p.Get("subject") == string(Households) && slices.ContainsFunc(slices.Collect(maps.Keys(p)), describesMember):
		p.Del("subject")                                             // "hộ có trẻ dưới 5 tuổi" lists the children with their households
		r.misread = r.misread || slices.Contains(p["ask"], "figure") // their number is not that of the households
	}
	p["subject"] = slices.Compact(p["subject"])
	dropImpliedResidence(p)
	if p.Has("event") {
		rename("age-years", "age")
	}
	rows := slices.Compact(p["rows"])
	if len(rows) == 0 {
		rows = []string{"hamlet"}
	}
	p["rows"] = rows[:1]
	if len(rows) > 1 {
		p.Set("columns", rows[1])
	}
	maps.DeleteFunc(p, func(name string, _ []string) bool {
		return slices.Contains([]string{"turns", "ask", "mother", "period"}, name)
	})
	q, err := Parse(p)
	if err == nil {
		_, _, err = q.Months(r.today)
	}
	return q, err
}

// dropImpliedResidence removes the condition "thường trú" from p where the rest of the request implies it. Households and
// events are always those of usual residents. "Thường trú tạm vắng" means those who are away, not them and all the others.
func dropImpliedResidence(p url.Values) {
	countsPersons := cmp.Or(p.Get("subject"), string(Persons)) == string(Persons)
	asksAway := slices.Contains(p["residence"], strconv.Itoa(int(population.ResAway)))
	if countsPersons && !asksAway {
		return
	}

	p["residence"] = slices.DeleteFunc(p["residence"], func(key string) bool { return key == usualResidents })
	if len(p["residence"]) == 0 {
		p.Del("residence")
	}
}

// describesMember reports whether a parameter in a request for households is about a member other than the head.
func describesMember(name string) bool {
	return name == "age" || name == "birth-year" || FieldOf(Persons, name) != nil && FieldOf(Households, name) == nil
}

// atoi returns the number in s, or 0.
func atoi(s string) int {
	n, _ := strconv.Atoi(s)
	return n
}
