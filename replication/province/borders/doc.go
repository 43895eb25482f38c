// Package borders tracks mergers, splits and renamings of communes, and assigns each household
// to a commune for any date. Reports use it to count any period within old or new borders, and
// to add up the stations of one commune.
//
// A household starts in the commune of its station. Changes then move it in date order: those
// entered by the province ([Change], in the collection "border") and those recorded by its
// station (population.UnitChanged). A change also applies backward: a listed household, or an
// area that has the code of a merged commune, belonged to the source commune before the change.
// Without such information, a station's whole register counts under the station's code.
//
// A change moves territory, so the commune of a household depends on the area that it was in during the
// month being counted; see [Assignment.At]. Areas and households are stored by id, and an area that is
// created later follows its hamlet. Moving, renaming or renumbering them never changes an earlier month.
//
// No record is rewritten, so removing a change restores all figures. Events keep their original
// meaning: a move between two registers before their merger remains migration, and
// a move within one register remains internal after a split.
package borders
