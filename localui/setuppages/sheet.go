package setuppages

import (
	"context"
	"crypto/sha256"
	"fmt"

	"tramxa/appliance/lib/typedcode"
	"tramxa/localui"
	"tramxa/localui/printout"
)

type sheetView struct {
	Groups []groupView
	Length int // characters of a group
	Proved bool
	Lock   bool // a sheet from before a reboot is void
}

type groupView struct {
	Number int // on the sheet
	Field  string
}

// askedGroups picks the character groups of a recovery code that the user must retype: two, or with a lock all, because one
// miscopied group could then cost the register. The choice depends only on the code, so the sheet and the page agree.
func (s *setup) askedGroups(code string) (asked []int) {
	n := len(printout.CodeGroups(code))
	if n < 2 || s.locks() {
		for i := range n {
			asked = append(asked, i)
		}
		return asked
	}
	sum := sha256.Sum256([]byte("tramxa groups\x00" + code))
	a := int(sum[0]) % n
	b := (a + 1 + int(sum[1])%(n-1)) % n
	return []int{min(a, b), max(a, b)}
}

func groupField(i int) string { return fmt.Sprint("group", i+1) }

func (s *setup) locks() bool { return s.state.Lock && s.o.LockedRecovery != nil }

func (s *setup) recovery(ctx context.Context) (Recovery, error) {
	if s.locks() {
		return s.o.LockedRecovery(ctx)
	}
	return s.o.Recovery(ctx)
}

func sheetDone(s *setup, ctx context.Context) bool {
	if s.state.Sheet == "" {
		return false
	}
	r, err := s.recovery(ctx)
	return err == nil && s.state.Sheet == codeHash(r.Code)
}

func viewSheet(s *setup, v *setupVisit) (any, error) {
	r, err := s.recovery(v.r.Context())
	if err != nil {
		return nil, err
	}
	b := sheetView{Proved: sheetDone(s, v.r.Context()), Lock: s.locks()}
	groups := printout.CodeGroups(r.Code)
	for i, g := range s.askedGroups(r.Code) {
		b.Length = max(b.Length, len(groups[g]))
		b.Groups = append(b.Groups, groupView{g + 1, groupField(i)})
	}
	return b, nil
}

// postSheet verifies that the recovery sheet was printed, by checking the retyped parts of its code.
func postSheet(s *setup, v *setupVisit) error {
	r, err := s.recovery(v.r.Context())
	if err != nil {
		return err
	}
	groups := printout.CodeGroups(r.Code)
	if v.sent("group1") == "" && v.sent("group2") == "" && sheetDone(s, v.r.Context()) {
		return nil // verified earlier
	}
	for i, g := range s.askedGroups(r.Code) {
		switch got := v.sent(groupField(i)); {
		case got == "":
			v.fieldError(groupField(i), "setup.sheet.missing")
		case !typedcode.Matches(got, groups[g]):
			v.fieldError(groupField(i), "setup.sheet.wrong")
		}
	}
	if len(v.faults) == 0 {
		s.state.Sheet = codeHash(r.Code)
	}
	return nil
}

// sheetPDF serves the recovery sheet, the only place where the code appears.
func (s *setup) sheetPDF(v *setupVisit) error {
	r, err := s.recovery(v.r.Context())
	if err != nil {
		return err
	}
	b, err := printout.RecoverySheet(printout.RecoveryData{Place: s.state.Place, Unit: s.state.UnitName, Province: s.state.Province, UnitCode: s.state.Unit, Station: s.state.Station,
		Hub: s.state.Hub, District: s.state.Known.District, Date: s.today(), Code: r.Code, Asked: s.askedGroups(r.Code), Fingerprint: r.Fingerprint})
	if err != nil {
		return err
	}
	localui.ServePDF(v.w, "phieu-khoi-phuc.pdf", b)
	return nil
}
