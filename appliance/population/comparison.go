package population

// ComparisonsRef is the entity that all ListCompared entries refer to.
var ComparisonsRef = Ref{TypeComparisons, 1}

// ListSource is the kind of office that made a list of events.
type ListSource uint8

// The values of ListSource. The numbers are part of the format.
const (
	SourcePolice ListSource = iota + 1
	SourceCivilRegistry
	SourceBorderGuard
	SourceHealth
	SourceOther
)

var listSourceWords = []string{"", "police", "civil_registry", "border_guard", "health", "other"}

// String returns the JSON name of s, such as "civil_registry", or "" if s is not valid.
func (s ListSource) String() string { return wordAt(listSourceWords, uint8(s)) }

// ListEvent is the kind of event that a list contains.
type ListEvent uint8

// The values of ListEvent. The numbers are part of the format.
const (
	ListBirths ListEvent = iota + 1
	ListDeaths
	ListMarriages
	ListDivorces
	ListDepartures
	ListArrivals
)

var listEventWords = []string{"", "births", "deaths", "marriages", "divorces", "departures", "arrivals"}

// String returns the JSON name of e, such as "births", or "" if e is not valid.
func (e ListEvent) String() string { return wordAt(listEventWords, uint8(e)) }

func wordAt(words []string, n uint8) string {
	if int(n) >= len(words) {
		return ""
	}
	return words[n]
}

// ListCompared holds the counts from comparing another office's list of events with the register.
// They are taken before the missed events are added. The entry names no persons.
type ListCompared struct {
	Common
	Source   ListSource
	Office   string // the office's name; optional
	Date     Date   // the day of the comparison
	Event    ListEvent
	From, To Date   // the span that was compared, inclusive
	Digest   []byte // SHA-256 of the list's events, whatever their order and the file's format
	Both     uint32 // events in the list and in the register
	Differ   uint32 // those of Both whose details differ
	OnlyList uint32
	OnlyBook uint32
	Unclear  uint32 // rows of the list that are in neither Both nor OnlyList
}

func (e *ListCompared) visit(v visitor) {
	e.Source = ListSource(v.word("source", uint8(e.Source), listSourceWords))
	e.Event = ListEvent(v.word("event", uint8(e.Event), listEventWords))
	e.Date = v.date("date", e.Date)
	e.From = v.date("from", e.From)
	e.To = v.date("to", e.To)
	e.Both = visitUint32(v, "both", e.Both)
	e.Differ = visitUint32(v, "differ", e.Differ)
	e.OnlyList = visitUint32(v, "only_list", e.OnlyList)
	e.OnlyBook = visitUint32(v, "only_book", e.OnlyBook)
	e.Unclear = visitUint32(v, "unclear", e.Unclear)
	e.Digest = v.hash("digest", e.Digest)
	e.Office = v.text("office", e.Office, maxPlace)
	e.Common.visit(v)
}

func (ListCompared) Kind() Kind      { return KindListCompared }
func (e ListCompared) When() Date    { return e.Date }
func (ListCompared) Counted() Period { return 0 }
func (ListCompared) Refs() []Ref     { return []Ref{ComparisonsRef} }
