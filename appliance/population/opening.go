package population

// The ids of the two entities of TypeOpening, which describe the start of the register.
const (
	OpeningDate   ID = 1 // has the BookOpened entries
	OpeningTotals ID = 2 // has the TotalsCarried entries
)

// maxFormula is the maximum length of RowTotal.Formula in bytes.
const maxFormula = 200

// BookOpened corrects the register's opening date, the day on which its data starts. A correction
// writes two such entries: one before the amendments that move other entries to their new months, and
// one with Done after them.
type BookOpened struct {
	Common
	Date Date
	Was  Date // the opening date until now
	Done bool
}

func (e *BookOpened) visit(v visitor) {
	e.Date = v.date("date", e.Date)
	e.Was = v.date("was", e.Was)
	e.Done = v.flag("done", e.Done)
	e.Common.visit(v)
}

func (BookOpened) Kind() Kind      { return KindBookOpened }
func (e BookOpened) When() Date    { return e.Date }
func (BookOpened) Counted() Period { return 0 }
func (BookOpened) Refs() []Ref     { return refs(nil).add(TypeOpening, OpeningDate) }

// TotalsCarried holds the totals that the commune reported for a month or quarter before the register's
// opening date. It replaces all totals recorded earlier for the same months.
type TotalsCarried struct {
	Common
	From, To Period
	Totals   []RowTotal
}

// RowTotal is the value of one report row. Rows are identified by their formula, which is the
// same in the monthly, quarterly and yearly form.
type RowTotal struct {
	Formula string
	Value   uint64
}

func (e *TotalsCarried) visit(v visitor) {
	e.From = v.period("from", e.From, Date{})
	e.To = v.period("to", e.To, Date{})
	e.Totals = sized(e.Totals, v.list("totals", len(e.Totals), maxFigures))
	for i := range e.Totals {
		v.item(i)
		v.object("")
		e.Totals[i].Formula = v.text("formula", e.Totals[i].Formula, maxFormula)
		e.Totals[i].Value = v.num("value", e.Totals[i].Value, maxFigure)
		v.end()
	}
	v.end()
	e.Common.visit(v)
}

func (TotalsCarried) Kind() Kind      { return KindTotalsCarried }
func (TotalsCarried) When() Date      { return Date{} }
func (TotalsCarried) Counted() Period { return 0 }
func (TotalsCarried) Refs() []Ref     { return refs(nil).add(TypeOpening, OpeningTotals) }
