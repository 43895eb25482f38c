package population

// Size limits on the fields of administrative entries, such as signed reports and phone pairings.
const (
	maxForm      = 32
	maxLayout    = 64
	maxRowCode   = 16
	maxRows      = 500
	maxColumns   = 100
	maxSigners   = 8
	maxFigures   = 200
	maxFigure    = 1<<53 - 1
	maxStatement = 2000
	maxPhone     = 120
	maxKeys      = 512
	maxFile      = 60_000
	maxNotice    = 50
)

// FiguresGiven records monthly report figures that do not come from slips (talks, posters,
// money, staff), or their targets. The last value for a month, hamlet and code applies.
type FiguresGiven struct {
	Common
	Period  Period // the last month of a quarter or year
	Hamlet  string // as in Area.Hamlet; "" for the whole commune
	Target  bool   // the figures are targets, not results
	Figures []Figure
}

// Figure is one manually entered report number, identified by a code from the code list "figure".
type Figure struct {
	What  Code
	Value uint64
}

func (e *FiguresGiven) visit(v visitor) {
	e.Period = v.period("period", e.Period, Date{})
	e.Hamlet = v.text("hamlet", e.Hamlet, maxHamlet)
	e.Target = v.flag("target", e.Target)
	e.Figures = sized(e.Figures, v.list("figures", len(e.Figures), maxFigures))
	for i := range e.Figures {
		v.item(i)
		v.object("")
		e.Figures[i].What = v.code("what", "figure", e.Figures[i].What)
		e.Figures[i].Value = v.num("value", e.Figures[i].Value, maxFigure)
		v.end()
	}
	v.end()
	e.Common.visit(v)
}

func (FiguresGiven) Kind() Kind      { return KindFiguresGiven }
func (FiguresGiven) When() Date      { return Date{} }
func (FiguresGiven) Counted() Period { return 0 }
func (e FiguresGiven) Refs() []Ref   { return refs(nil).add(TypeMonth, ID(e.Period)) }

// ReportSigned stores a report as it was signed. Later corrections do not change it; a reissued
// report gets the next Issue number.
type ReportSigned struct {
	Common
	Form     string // "02-DSX"
	Layout   string // id of the layout used
	From, To Period
	Issue    uint8  // 1, 2, 3 …
	AsOf     uint64 // sequence number of the newest record counted
	Date     Date
	Rows     []SignedRow
	Signers  []Signer
}

// SignedRow is a row of a signed report. It has the row's code in the layout and one value per column.
type SignedRow struct {
	Code   string
	Values []int64
}

// Signer is a person who signed a report.
type Signer struct {
	As   Code
	Name string
	User uint32 // 0 if the signer is not a station user
}

func (e *ReportSigned) visit(v visitor) {
	e.Form = v.text("form", e.Form, maxForm)
	e.Date = v.date("date", e.Date)
	e.From = v.period("from", e.From, e.Date)
	e.To = v.period("to", e.To, e.Date)
	e.Issue = uint8(v.num("issue", uint64(e.Issue), 255))
	e.AsOf = v.num("as_of", e.AsOf, maxSeq)
	e.Layout = v.text("layout", e.Layout, maxLayout)
	e.Rows = sized(e.Rows, v.list("rows", len(e.Rows), maxRows))
	for i := range e.Rows {
		v.item(i)
		v.object("")
		e.Rows[i].Code = v.text("code", e.Rows[i].Code, maxRowCode)
		e.Rows[i].Values = sized(e.Rows[i].Values, v.list("values", len(e.Rows[i].Values), maxColumns))
		for n := range e.Rows[i].Values {
			v.item(n)
			e.Rows[i].Values[n] = v.signed("", e.Rows[i].Values[n], maxFigure)
		}
		v.end()
		v.end()
	}
	v.end()
	e.Signers = sized(e.Signers, v.list("signers", len(e.Signers), maxSigners))
	for i := range e.Signers {
		v.item(i)
		v.object("")
		e.Signers[i].As = v.code("as", "signer", e.Signers[i].As)
		e.Signers[i].Name = v.name("name", e.Signers[i].Name)
		e.Signers[i].User = visitUint32(v, "user", e.Signers[i].User)
		v.end()
	}
	v.end()
	e.Common.visit(v)
}

func (ReportSigned) Kind() Kind      { return KindReportSigned }
func (e ReportSigned) When() Date    { return e.Date }
func (ReportSigned) Counted() Period { return 0 }
func (e ReportSigned) Refs() []Ref   { return refs(nil).add(TypeMonth, ID(e.To)) }

// DocumentKept attaches a file to an entry, such as a report signed with the office's own
// software or an edited cover letter.
type DocumentKept struct {
	Common
	Period Period // of the report
	Of     uint64 // sequence number of the entry
	What   Code
	Name   string // file name without its folder
	Digest []byte // SHA-256 of the file
	Data   []byte // contents of a small file; empty if the file is stored outside the journal
	Date   Date
}

func (e *DocumentKept) visit(v visitor) {
	e.Date = v.date("date", e.Date)
	e.Period = v.period("period", e.Period, e.Date)
	e.Of = v.num("of", e.Of, maxSeq)
	e.What = v.code("what", "document", e.What)
	e.Name = v.text("name", e.Name, maxSource)
	e.Digest = v.hash("digest", e.Digest)
	e.Data = v.bytes("data", e.Data, maxFile)
	e.Common.visit(v)
}

func (DocumentKept) Kind() Kind      { return KindDocumentKept }
func (e DocumentKept) When() Date    { return e.Date }
func (DocumentKept) Counted() Period { return 0 }
func (e DocumentKept) Refs() []Ref   { return refs(nil).add(TypeMonth, ID(e.Period)) }

// LayoutAdopted puts a province's circular into force: report layouts, code lists, deadlines
// and recipients. The entry contains the file, so every reader of the journal computes the same
// reports.
type LayoutAdopted struct {
	Common
	Name string
	Date Date
	File []byte // as signed by the province
}

func (e *LayoutAdopted) visit(v visitor) {
	e.Name = v.text("name", e.Name, maxLayout)
	e.Date = v.date("date", e.Date)
	e.File = v.bytes("file", e.File, maxFile)
	e.Common.visit(v)
}

func (LayoutAdopted) Kind() Kind      { return KindLayoutAdopted }
func (e LayoutAdopted) When() Date    { return e.Date }
func (LayoutAdopted) Counted() Period { return 0 }
func (LayoutAdopted) Refs() []Ref     { return refs(nil).add(TypeLayouts, 1) }

// NoticeAnswered records the response to a notice from the province: a query, a proposed
// correction or a reminder. Any resulting changes are separate entries.
type NoticeAnswered struct {
	Common
	Notice  uint64 // the notice's number
	What    Code
	Answer  Code
	Date    Date
	Persons []ID   // the persons the notice concerns
	Text    string // the text of the notice
}

func (e *NoticeAnswered) visit(v visitor) {
	e.Notice = v.num("notice", e.Notice, maxSeq)
	e.What = v.code("what", "notice", e.What)
	e.Answer = v.code("answer", "notice_answer", e.Answer)
	e.Date = v.date("date", e.Date)
	e.Persons = visitIDs(v, "persons", TypePerson, e.Persons, 0, maxNotice)
	e.Text = v.lines("text", e.Text, maxStatement)
	e.Common.visit(v)
}

func (NoticeAnswered) Kind() Kind      { return KindNoticeAnswered }
func (e NoticeAnswered) When() Date    { return e.Date }
func (NoticeAnswered) Counted() Period { return 0 }
func (e NoticeAnswered) Refs() []Ref   { return refs(nil).add(TypeNotice, ID(e.Notice)) }

// PhonePaired authorizes a collaborator's phone to submit slips.
type PhonePaired struct {
	Common
	Number uint32 // device number, as in the keys of the phone's commands
	User   uint32 // the collaborator
	Name   string // display name
	Keys   []byte // the phone's public keys, received during pairing
	Health bool   // the phone also handles the health tables
	Date   Date
}

func (e *PhonePaired) visit(v visitor) {
	e.Number = visitUint32(v, "number", e.Number)
	e.User = visitUint32(v, "user", e.User)
	e.Date = v.date("date", e.Date)
	e.Name = v.text("name", e.Name, maxPhone)
	e.Keys = v.bytes("keys", e.Keys, maxKeys)
	e.Health = v.flag("health", e.Health)
	e.Common.visit(v)
}

func (PhonePaired) Kind() Kind      { return KindPhonePaired }
func (e PhonePaired) When() Date    { return e.Date }
func (PhonePaired) Counted() Period { return 0 }
func (e PhonePaired) Refs() []Ref   { return refs(nil).add(TypePhone, ID(e.Number)) }

// PhoneClosed revokes a phone's pairing, for example because the phone was lost or changed hands.
type PhoneClosed struct {
	Common
	Number uint32
	Reason Code
	Date   Date
}

func (e *PhoneClosed) visit(v visitor) {
	e.Number = visitUint32(v, "number", e.Number)
	e.Reason = v.code("reason", "phone_closed", e.Reason)
	e.Date = v.date("date", e.Date)
	e.Common.visit(v)
}

func (PhoneClosed) Kind() Kind      { return KindPhoneClosed }
func (e PhoneClosed) When() Date    { return e.Date }
func (PhoneClosed) Counted() Period { return 0 }
func (e PhoneClosed) Refs() []Ref   { return refs(nil).add(TypePhone, ID(e.Number)) }

// CaseNoted records a step in a data subject's request or in an incident, as the law on
// personal data requires. The first entry with a Number opens the case.
type CaseNoted struct {
	Common
	Number uint32 // 1, 2, 3 … in the station
	What   Code
	Step   Code // what was done
	Person ID   // the requester, or 0
	Date   Date
	Due    Date // deadline of the next step
	Text   string
}

func (e *CaseNoted) visit(v visitor) {
	e.Number = visitUint32(v, "number", e.Number)
	e.What = v.code("what", "case", e.What)
	e.Step = v.code("step", "case_step", e.Step)
	e.Person = v.id("person", TypePerson, e.Person)
	e.Date = v.date("date", e.Date)
	e.Due = v.date("due", e.Due)
	e.Text = v.lines("text", e.Text, maxStatement)
	e.Common.visit(v)
}

func (CaseNoted) Kind() Kind      { return KindCaseNoted }
func (e CaseNoted) When() Date    { return e.Date }
func (CaseNoted) Counted() Period { return 0 }
func (e CaseNoted) Refs() []Ref   { return refs(nil).add(TypeCase, ID(e.Number)) }
