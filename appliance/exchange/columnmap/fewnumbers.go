package columnmap

import (
	"slices"

	"tramxa/appliance/population"
)

// numberCounts counts how far a list fills its column of household numbers.
type numberCounts struct {
	numberedHeads, blankHeads int
	blankRows                 int // the rows, of heads or members, whose blank number counts as a loss
}

func (n *numberCounts) add(x *Person) {
	if x.Skip || x.Member.Name == "" {
		return
	}

	isBlank := slices.ContainsFunc(x.Lost, func(l DroppedValue) bool { return l.Column == ColNumber && l.Written == "" })
	if isBlank {
		n.blankRows++
	}

	if x.Member.Relation != population.RelHead {
		return
	}
	if isBlank {
		n.blankHeads++
	} else {
		n.numberedHeads++
	}
}

// areFew reports whether most heads have no number. The blank cells of such a list are meant to be blank.
// For example, a clerk numbers only the two households whose heads are both called Trần Văn Hùng.
func (n numberCounts) areFew() bool { return n.blankHeads > n.numberedHeads }

// allowBlankNumbers makes p read a blank household number as no loss, and says so in a note on the column.
func (p *Plan) allowBlankNumbers() {
	p.fewNumbers = true
	for i, c := range p.Columns {
		if c.Means == ColNumber {
			p.Columns[i].Reading = append(c.Reading, "few-numbers")
		}
	}
}
