package population

// Health entries are sensitive (see SensitivityClass), so they hold no free text: there is no note, a
// confirmation stores only the rule id, and a test has one of five results. The sex of an unborn child
// therefore cannot be recorded.
//
// They change the person's TypeHealth entity, never the TypePerson entity, so code that reads persons
// does not see them.
//
// A health entry reaches a collaborator's phone only if its type has a method ForPhone. That method
// copies the fields that may travel, so a field that is added later stays at the station.

// ContraceptionStarted records that a woman uses a method of contraception (biện pháp tránh
// thai) from Date on (table 7 of form P0/CTV). A husband's method is recorded for his wife,
// unless he has no wife in the register.
type ContraceptionStarted struct {
	Common
	Person   ID
	Date     Date
	Method   Code
	How      Code // new user, change of method, or already in use
	Place    Code
	Children uint8 // reported number of children; 0 if none or not reported
	Period   Period
}

func (e *ContraceptionStarted) visit(v visitor) {
	e.Person = v.id("person", TypePerson, e.Person)
	e.Date = v.date("date", e.Date)
	e.Method = v.code("method", "contraception", e.Method)
	e.How = v.code("how", "contraception_start", e.How)
	e.Place = v.code("place", "service_place", e.Place)
	e.Children = uint8(v.num("children", uint64(e.Children), 255))
	e.Period = v.period("period", e.Period, e.Date)
	e.Common.visitRuleIDs(v)
}

func (ContraceptionStarted) Kind() Kind        { return KindContraceptionStarted }
func (e ContraceptionStarted) When() Date      { return e.Date }
func (e ContraceptionStarted) Counted() Period { return e.Period }
func (e ContraceptionStarted) Refs() []Ref     { return refs(nil).add(TypeHealth, e.Person) }

// ForPhone returns the part of e that a phone may hold.
func (e ContraceptionStarted) ForPhone() Entry {
	return ContraceptionStarted{Person: e.Person, Date: e.Date, Method: e.Method, How: e.How, Place: e.Place, Children: e.Children, Period: e.Period}
}

// ContraceptionStopped records that a person stopped using a method of contraception (table 8
// of form P0/CTV).
type ContraceptionStopped struct {
	Common
	Person ID
	Date   Date
	Method Code // the method stopped
	Reason Code
	Place  Code
	Period Period
}

func (e *ContraceptionStopped) visit(v visitor) {
	e.Person = v.id("person", TypePerson, e.Person)
	e.Date = v.date("date", e.Date)
	e.Method = v.code("method", "contraception", e.Method)
	e.Reason = v.code("reason", "contraception_stop", e.Reason)
	e.Place = v.code("place", "service_place", e.Place)
	e.Period = v.period("period", e.Period, e.Date)
	e.Common.visitRuleIDs(v)
}

func (ContraceptionStopped) Kind() Kind        { return KindContraceptionStopped }
func (e ContraceptionStopped) When() Date      { return e.Date }
func (e ContraceptionStopped) Counted() Period { return e.Period }
func (e ContraceptionStopped) Refs() []Ref     { return refs(nil).add(TypeHealth, e.Person) }

// ForPhone returns the part of e that a phone may hold.
func (e ContraceptionStopped) ForPhone() Entry {
	return ContraceptionStopped{Person: e.Person, Date: e.Date, Method: e.Method, Reason: e.Reason, Place: e.Place, Period: e.Period}
}

// PregnancyNoticed records that a woman is pregnant (table 9 of form P0/CTV).
type PregnancyNoticed struct {
	Common
	Person ID
	Date   Date
	Due    Date
	Order  uint8 // mang thai lần thứ; 0 unknown
	Period Period
}

func (e *PregnancyNoticed) visit(v visitor) {
	e.Person = v.id("person", TypePerson, e.Person)
	e.Date = v.date("date", e.Date)
	e.Due = v.date("due", e.Due)
	e.Order = uint8(v.num("order", uint64(e.Order), 255))
	e.Period = v.period("period", e.Period, e.Date)
	e.Common.visitRuleIDs(v)
}

func (PregnancyNoticed) Kind() Kind        { return KindPregnancyNoticed }
func (e PregnancyNoticed) When() Date      { return e.Date }
func (e PregnancyNoticed) Counted() Period { return e.Period }
func (e PregnancyNoticed) Refs() []Ref     { return refs(nil).add(TypeHealth, e.Person) }

// ForPhone returns the part of e that a phone may hold.
func (e PregnancyNoticed) ForPhone() Entry {
	return PregnancyNoticed{Person: e.Person, Date: e.Date, Due: e.Due, Order: e.Order, Period: e.Period}
}

// PregnancyEnded records that a pregnancy ended without a child being added to this register
// (table 9 of form P0/CTV). A Birth also ends a pregnancy; it is found through the woman's
// children.
type PregnancyEnded struct {
	Common
	Person  ID
	Date    Date
	Outcome Code
	Order   uint8 // mang thai lần thứ; 0 unknown
	Period  Period
}

func (e *PregnancyEnded) visit(v visitor) {
	e.Person = v.id("person", TypePerson, e.Person)
	e.Date = v.date("date", e.Date)
	e.Outcome = v.code("outcome", "pregnancy_end", e.Outcome)
	e.Order = uint8(v.num("order", uint64(e.Order), 255))
	e.Period = v.period("period", e.Period, e.Date)
	e.Common.visitRuleIDs(v)
}

func (PregnancyEnded) Kind() Kind        { return KindPregnancyEnded }
func (e PregnancyEnded) When() Date      { return e.Date }
func (e PregnancyEnded) Counted() Period { return e.Period }
func (e PregnancyEnded) Refs() []Ref     { return refs(nil).add(TypeHealth, e.Person) }

// ForPhone returns the part of e that a phone may hold, which omits the outcome.
func (e PregnancyEnded) ForPhone() Entry {
	return PregnancyEnded{Person: e.Person, Date: e.Date, Order: e.Order, Period: e.Period}
}

// HealthChecked records that a person was screened, examined or counseled (tables 2, 10 and 11
// of form P0/CTV). The type of check is a code, so a new screening needs no new kind.
type HealthChecked struct {
	Common
	Person   ID
	Date     Date
	What     Code
	Results  []ScreeningResult
	FollowUp bool // cần quản lý, theo dõi tại cộng đồng
	Place    Code
	Period   Period
}

// ScreeningResult is the result of screening for one disease.
type ScreeningResult struct {
	Disease Code
	Found   TestOutcome
}

// TestOutcome is the outcome of a screening test for one disease.
type TestOutcome uint8

// The values of TestOutcome. The numbers are stored in the journal. They are deliberately not a code
// list, because a list could be extended to record anything.
const (
	FoundNotDone   TestOutcome = 1 // không làm
	FoundNormal    TestOutcome = 2 // bình thường, nguy cơ thấp
	FoundSuspected TestOutcome = 3 // nghi ngờ, nguy cơ cao
	FoundConfirmed TestOutcome = 4 // xác định mắc bệnh
	FoundAwaited   TestOutcome = 5 // đã làm, chưa có kết quả
)

var foundWords = []string{"", "not_done", "normal", "suspected", "confirmed", "awaited"}

const maxResults = 32

func (e *HealthChecked) visit(v visitor) {
	e.Person = v.id("person", TypePerson, e.Person)
	e.Date = v.date("date", e.Date)
	e.What = v.code("what", "health_check", e.What)
	e.Results = sized(e.Results, v.list("results", len(e.Results), maxResults))
	for i := range e.Results {
		v.item(i)
		v.object("")
		e.Results[i].Disease = v.code("disease", "disease", e.Results[i].Disease)
		e.Results[i].Found = TestOutcome(v.word("found", uint8(e.Results[i].Found), foundWords))
		v.end()
	}
	v.end()
	e.FollowUp = v.flag("follow_up", e.FollowUp)
	e.Place = v.code("place", "service_place", e.Place)
	e.Period = v.period("period", e.Period, e.Date)
	e.Common.visitRuleIDs(v)
}

func (HealthChecked) Kind() Kind        { return KindHealthChecked }
func (e HealthChecked) When() Date      { return e.Date }
func (e HealthChecked) Counted() Period { return e.Period }
func (e HealthChecked) Refs() []Ref     { return refs(nil).add(TypeHealth, e.Person) }

// ForPhone returns the part of e that a phone may hold, which omits the results.
func (e HealthChecked) ForPhone() Entry {
	return HealthChecked{Person: e.Person, Date: e.Date, What: e.What, FollowUp: e.FollowUp, Place: e.Place, Period: e.Period}
}

// visitRuleIDs visits the Common fields of a health entry: only the ids of the confirmed rules.
func (c *Common) visitRuleIDs(v visitor) {
	c.Confirmed = sized(c.Confirmed, v.list("confirmed", len(c.Confirmed), maxConfirmed))
	for i := range c.Confirmed {
		v.item(i)
		v.object("")
		c.Confirmed[i].Rule = v.text("rule", c.Confirmed[i].Rule, maxRule)
		v.end()
	}
	v.end()
}

// withoutReasons returns c with the reasons of its confirmations cleared, as a health entry
// requires. It keeps the note, so that the encoder rejects the entry instead of silently
// dropping the user's input.
func withoutReasons(c Common) Common {
	c.Confirmed = sized(c.Confirmed, len(c.Confirmed))
	for i := range c.Confirmed {
		c.Confirmed[i].Reason = ""
	}
	return c
}

// freeTextField returns the name of a field that holds free text in a health entry or an
// amendment of one, or "" if there is none.
func freeTextField(e Entry) string {
	by := e
	if a, ok := e.(Amendment); ok {
		by = a.By
	}
	if GroupOf(by) != Health {
		return ""
	}
	c := e.CommonFields()
	if c.Note != "" {
		return "note"
	}
	for _, a := range c.Confirmed {
		if a.Reason != "" || !isRule(a.Rule) {
			return "confirmed"
		}
	}
	return ""
}

// isRule reports whether s has the form of a rule id: a capital letter and two or three digits.
func isRule(s string) bool {
	return (len(s) == 3 || len(s) == 4) && s[0] >= 'A' && s[0] <= 'Z' && allDigits(s[1:])
}
