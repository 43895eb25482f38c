package population

// Month holds the manually entered figures, signed reports and attached documents of a month.
type Month struct {
	Period    Period
	Figures   []GivenFigure  // one for each hamlet, code and Target flag, in the order first given
	Reports   []StoredReport // in the order signed
	Documents []StoredDocument
}

// GivenFigure is the current value of a manually entered report figure; see [FiguresGiven].
type GivenFigure struct {
	Hamlet string // "" for the whole commune
	Target bool
	Figure
	Seq uint64
}

// StoredReport is a ReportSigned entry with its sequence number.
type StoredReport struct {
	ReportSigned
	Seq uint64
}

// StoredDocument is a DocumentKept entry with its sequence number.
type StoredDocument struct {
	DocumentKept
	Seq uint64
}

// FoldMonth computes a Month from the live entries that refer to it, given in any order. It has
// no side effects and never fails.
func FoldMonth(p Period, live []LiveEntry) Month {
	m := Month{Period: p}
	for _, l := range inOrder(live) {
		switch e := l.Entry.(type) {
		case FiguresGiven:
			for _, f := range e.Figures {
				m.setFigure(GivenFigure{e.Hamlet, e.Target, f, l.Seq})
			}
		case ReportSigned:
			m.Reports = append(m.Reports, StoredReport{e, l.Seq})
		case DocumentKept:
			m.Documents = append(m.Documents, StoredDocument{e, l.Seq})
		}
	}
	return m
}

func (m *Month) setFigure(f GivenFigure) {
	for i := range m.Figures {
		if g := &m.Figures[i]; g.Hamlet == f.Hamlet && g.Target == f.Target && g.What == f.What {
			*g = f
			return
		}
	}
	m.Figures = append(m.Figures, f)
}
