package report

import (
	"fmt"
	"slices"
	"strings"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
)

// The roles of codelist.Signer in the report of a province or of the nation.
const (
	SignerMaker      population.Code = 1
	SignerOfficeHead population.Code = 3
)

// A CoverEdition names the signed edition of a province's or the nation's report from which a sum comes.
type CoverEdition struct {
	Number int             `json:"number"`
	Date   population.Date `json:"date"`
	Reason string          `json:"reason,omitempty"`
}

// Issue returns the number of e, or 0 if e is nil.
func (e *CoverEdition) Issue() int {
	if e == nil {
		return 0
	}
	return e.Number
}

// notes returns the note that names e, or none if e is nil.
func (e *CoverEdition) notes() []Note {
	if e == nil {
		return nil
	}
	n := Note{"edition", fmt.Sprintf("Theo bản đã ký lần %d, ngày %s; các con số giữ như lúc ký.", e.Number, e.Date.Vi()),
		fmt.Sprintf("From edition %d, signed on %s; the figures stay as they were signed.", e.Number, e.Date)}
	if e.Reason != "" {
		n.Vi += " Lý do phát hành lại: " + e.Reason
		n.En += " Reason for the reissue: " + e.Reason
	}
	return []Note{n}
}

// Blanked returns a report with the rows of r and no figures, like [Missing] without a layout.
func (r *Report) Blanked() *Report {
	blank := &Report{Form: r.Form, Layout: r.Layout, TitleVi: r.TitleVi, TitleEn: r.TitleEn, Provisional: r.Provisional, From: r.From, To: r.To,
		NoData: true, Rows: slices.Clone(r.Rows), Balance: slices.Clone(r.Balance)}
	for i := range blank.Rows {
		if !blank.Rows[i].Heading {
			blank.Rows[i].setValues([]int64{0, flagBlank})
		}
	}
	for i := range blank.Balance {
		blank.Balance[i].Count = Count{}
	}
	for _, a := range r.Ages {
		blank.Ages = append(blank.Ages, AgeBalance{From: a.From, To: a.To})
	}
	return blank
}

// BasisLabel returns the label of c.Basis. In an edition, the books are those of the day of signing.
func (c Cover) BasisLabel() i18n.Text {
	label := c.Basis.Label()
	if c.Edition != nil {
		label.Vi = strings.Replace(label.Vi, "hiện nay", "lúc ký", 1)
		label.En = strings.Replace(label.En, "known now", "known at signing", 1)
	}
	return label
}
