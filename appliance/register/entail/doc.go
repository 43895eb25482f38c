// Package entail derives from the register what an event implies: a newborn's father, birth order and residence, a widowhood,
// and the wedding of a spouse who arrives. Forms, slips, phones, lists, certificates, imports and commands all use it, so an
// event yields the same entries by each of them. Package kin finds spouses and successors.
//
// The results are stored with the event. Entries that are in the register are never completed afterwards,
// because that would change signed reports.
package entail
