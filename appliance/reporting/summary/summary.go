// Package summary defines what a station reports to its district, and a hub to the nation: one month of one
// register, or of a whole province, without persons.
//
// A [Summary] is signed by its sender and is replaced after corrections. The receiver stores the newest
// version of each [Key] (see [Entry.Replaces]) and tells the sender what it holds, so the sender needs no
// state on disk. The summary of the newest month holds a register's current state; earlier months hold that
// state limited to their month, and so do not change when a later month is closed.
package summary

import (
	"time"

	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/calendar"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
)

// A Key identifies a summary among those of one province or district.
type Key struct {
	Station journal.Station // 0 for the total of a province
	Month   population.Period
}

// A Digest identifies the contents of a summary. It does not depend on the Header.
type Digest [16]byte

// An Entry identifies one version of a summary.
type Entry struct {
	Key
	// Issue orders the versions. It is the sender's time in milliseconds, or one more than the receiver's
	// Issue if that is higher. Seq cannot order them, because a restore lowers it.
	Issue  int64
	Digest Digest
}

// Replaces reports whether e is a newer version than old. Every entry replaces the zero Entry.
func (e Entry) Replaces(old Entry) bool {
	return e.Issue > old.Issue || e.Issue == old.Issue && string(e.Digest[:]) > string(old.Digest[:])
}

// A Header says what a summary is about and when it was counted.
type Header struct {
	Entry
	Province string          // its code; "" if a station signed the summary
	Counted  population.Date // the sender's date
	Seq      journal.Seq     // the newest record counted; 0 for a province
	Hash     journal.Hash    // the chain hash at Seq
}

// A Summary is one month of a register or a province. One with an empty Body withdraws the month.
type Summary struct {
	Header
	Body
	Totals
}

// Body holds the board data and the reports of a month.
type Body struct {
	Book    *Book    `json:"book,omitempty"` // of a register
	Land    *Land    `json:"land,omitempty"` // of a province, at the end of the month
	Due     Due      `json:"due,omitzero"`
	Filings []Filing `json:"filings,omitempty"`
	Reports []Report `json:"reports,omitempty"` // see Periods and HubPeriods

	// Paper holds a province's sums that have paper reports. Reports has the same sums without them, because
	// releases up to 0.5.0 would attribute the figures to the communes that have a book.
	Paper []PaperSum `json:"paper,omitempty"`

	// Issued holds the editions of a province's own reports that end in the month, oldest first. The newest month
	// also has those that end later.
	Issued []SentEdition `json:"issued,omitempty"`

	// These filings are separate, because releases up to 0.4.0 take every element of Filings for the month's.
	QuarterFilings []Filing `json:"quarter_filings,omitempty"`
	YearFilings    []Filing `json:"year_filings,omitempty"`

	// Rounds is the result of round.Reports.Pack, in the newest month of a station or of a province's total.
	Rounds []byte `json:"rounds,omitempty"`

	// Only the newest month has these fields, and only that of a province has more than Layouts.
	Layouts  []report.Layout      `json:"layouts,omitempty"` // of adopted circulars
	Stations []Station            `json:"stations,omitempty"`
	Changes  []Change             `json:"changes,omitempty"`
	Calendar *calendar.Calendar   `json:"calendar,omitempty"`
	Members  [][]indicator.Member `json:"members,omitempty"` // of Totals.Pools

	OwnTotals []OwnTotal `json:"own_totals,omitempty"` // by last month, the longest first
}

// An OwnTotal is the total of a period of a past year, as the province has entered it.
type OwnTotal struct {
	From     population.Period `json:"from"`
	To       population.Period `json:"to"`
	Totals   map[string]int    `json:"totals"` // by the row's formula
	Received population.Date   `json:"received"`
}

// Totals holds what indicators need of a month, within the borders of the day on which it was counted.
type Totals struct {
	Parts []Part // of a register
	// Pools holds the books of a province. Months with the same Pooling divide them alike. The current month has no Pools.
	Pools   []*indicator.PoolMonth
	Pooling string
}

// A Piece names the households of a register that belong to one commune. The zero Piece is the whole register.
type Piece struct {
	Commune string `json:"commune,omitempty"`
	Share   string `json:"share,omitempty"` // Share.Stamp
}

// A Part holds the monthly totals of a Piece.
type Part struct {
	Piece
	*indicator.Month
}

// A Report is a report of a Piece, as signed if it is signed, or the sum of a province.
type Report struct {
	Piece
	report.Packed
	Basis coverage.Basis `json:"basis,omitempty"` // of a province
	// Carried lists the stations that opened during the period and have carried totals for all its earlier months.
	Carried []journal.Station `json:"carried,omitempty"`
}

// A PaperSum is the sum of a province with its paper reports.
type PaperSum struct {
	report.Packed
	Basis coverage.Basis       `json:"basis"`
	Lines map[string]PaperLine `json:"lines"` // by commune code
}

// A PaperLine is the report of a commune that has figures from paper.
type PaperLine struct {
	Complete bool            `json:"complete,omitempty"`
	Received population.Date `json:"received,omitzero"` // of the period's own form; zero if that is missing or not needed
	Rows     []byte          `json:"rows"`              // see report.PackRows; they include the figures of its registers

	// LacksMainRows means that all forms have arrived, but births or population are blank. The nation infers it from Rows.
	LacksMainRows bool `json:"-"`
}

// Due is the number of working days for a month's report, by the circular in force since From.
type Due struct {
	From population.Period `json:"from,omitempty"`
	Days int               `json:"days"`
}

// A Station is a Book with what the receiver of its records knows about it.
type Station struct {
	Book
	Unit   string            `json:"unit,omitempty"` // the commune at registration
	Name   string            `json:"name,omitempty"`
	From   population.Period `json:"from,omitempty"` // the first month that counts, if it replaces a station or is Postponed
	To     population.Period `json:"to,omitempty"`   // the last, if it was replaced
	Joined population.Period `json:"joined,omitempty"`
	Fenced bool              `json:"fenced,omitempty"`
	Status Status            `json:"status,omitzero"`

	// Postponed means that the commune's paper counts before From, which may be in the future. Opened is then the
	// day on which the register opened, because Span and First begin no earlier than From.
	Postponed bool            `json:"postponed,omitempty"`
	Opened    population.Date `json:"opened,omitzero"`

	// Doubted lists, in order, the closed months for which the province must say whether the book or the paper counts.
	Doubted []population.Period `json:"doubted,omitempty"`
}

// CountsBy reports whether the station counts in any month up to p.
func (s *Station) CountsBy(p population.Period) bool {
	return s.From <= p && (s.To == 0 || s.From <= s.To)
}

// Status describes a station's connection.
type Status struct {
	Contact       int64                `json:"contact,omitempty"` // Unix seconds
	Problems      []string             `json:"problems,omitempty"`
	Reminded      time.Time            `json:"reminded,omitzero"`
	RemindedMonth population.Period    `json:"reminded_month,omitempty"`
	Reminders     map[string]time.Time `json:"reminders,omitempty"` // the last for a quarter and for a year, by period
}

// Land holds the communes of a province on one day.
type Land struct {
	Name     string    `json:"name,omitempty"`
	Stamp    string    `json:"stamp"`
	Communes []Commune `json:"communes"` // ordered by code
	Shares   []Share   `json:"shares"`
}

// Unit is the code, kind and name of a commune.
type Unit struct {
	Code string `json:"code"`
	Kind string `json:"kind,omitempty"`
	Name string `json:"name,omitempty"`
}

// A Commune is a Unit with its current stations.
type Commune struct {
	Unit
	Stations []journal.Station `json:"stations,omitempty"`
}

// A Share says in which communes the households of a register are. The zero Share does not divide them.
type Share struct {
	Station  journal.Station `json:"station"`
	Communes []string        `json:"communes"`
	Stamp    string          `json:"stamp,omitempty"` // identifies the division; "" if there is one commune

	Main string                                     `json:"-"` // the commune for figures that belong to no household
	At   func(household, area population.ID) string `json:"-"`
}

// A Change is a merger, split or renaming of communes.
type Change struct {
	Kind    string          `json:"kind"`
	Day     population.Date `json:"day"`
	From    []Unit          `json:"from"`
	To      Unit            `json:"to"`
	Founds  bool            `json:"founds,omitempty"`
	Station journal.Station `json:"station,omitempty"`
}
