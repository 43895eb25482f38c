package register

import "tramxa/appliance/population"

// ResidenceOf returns the stated or inferred residence of p, or 0. p may be a past state.
//
// A birth gets its mother's residence when it is recorded (entail.Birth), but those of releases up to 0.7.0
// have none. Such a child has the residence that the mother had when the birth was recorded. So a boy born
// to a permanent resident is one too, and stays present when she later goes away to work.
//
// The child of a visitor stays unknown. Reports have counted him as a resident, and an inference must not change them.
func (v *View) ResidenceOf(p *population.Person) population.Code {
	bornHere := len(p.Stays) > 0 && p.Stays[0].In == population.CauseBirth
	if p.Residence != 0 || p.Mother == 0 || !bornHere {
		return p.Residence
	}

	ref := population.Ref{Type: population.TypePerson, ID: p.Mother}
	mother := population.FoldPerson(p.Mother, v.Whole().LiveAsOf(ref, p.Stays[0].FromSeq))
	if mother.IsVisitor() {
		return 0
	}
	return mother.Residence
}
