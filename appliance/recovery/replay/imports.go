package replay

import (
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

// importOperation is the value of OperationBegun.What that marks an operation as an import.
const importOperation = "import"

// branchImports tracks the imports of a branch. Their entries are not replayed, because only
// the importer matches a list against the book. The officer imports the list again.
type branchImports struct {
	from  uint64                   // the branch's first record
	files map[uint64]string        // file names, by operation
	areas map[population.ID]uint32 // numbers of the areas that the branch defines
}

func newBranchImports(from uint64) *branchImports {
	return &branchImports{from: from, files: map[uint64]string{}, areas: map[population.ID]uint32{}}
}

// file reports whether operation op is an import, and returns the name of the imported file.
func (b *branchImports) file(v *register.View, op uint64) (name string, ok bool) {
	if op != 0 && op < b.from { // the import began before the branch
		if o := v.Operation(op); o != nil && o.What == importOperation {
			return o.Source, true
		}
	}
	name, ok = b.files[op]
	return name, ok
}

func (b *branchImports) areaNumber(v *register.View, e population.Entry) uint32 {
	h, ok := e.(population.HouseholdOpened)
	if !ok {
		return 0
	}
	if n, ok := b.areas[h.Area]; ok {
		return n
	}
	if a := v.Area(h.Area); a != nil {
		return a.Number
	}
	return 0
}

// inBook reports whether the book has the area or household that e creates. A household must
// have the same number and every member, by name and birth date. Other entries report false.
func (b *branchImports) inBook(v *register.View, e population.Entry) bool {
	switch e := e.(type) {
	case population.AreaDefined:
		a := v.Area(v.AreaByNumber(e.Number))
		return a != nil && a.Hamlet == e.Hamlet
	case population.HouseholdOpened:
		house := v.HouseholdAt(v.AreaByNumber(b.areaNumber(v, e)), e.Number)
		if house == 0 {
			return false
		}
		ids := slices.Clone(v.Members(house))
		for _, m := range e.Members {
			i := slices.IndexFunc(ids, func(id population.ID) bool {
				p := v.Person(id)
				return p != nil && p.Born == m.Born && population.StrictNameKey(p.Name) == population.StrictNameKey(m.Name)
			})
			if i < 0 {
				return false
			}
			ids = slices.Delete(ids, i, i+1)
		}
		return true
	}
	return false
}
