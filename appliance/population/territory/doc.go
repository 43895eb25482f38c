// Package territory models the history of a commune's hamlets, areas and collaborators. [Fold]
// builds a [Map] from a register's entries, and register.View.Territory caches it. Reports,
// pages, access checks and phones all use the Map, so they cannot disagree.
//
// # Hamlets
//
// Entries refer to hamlets by name, and Fold assigns their identity: a hamlet's [HamletID] is
// the sequence number of the first entry that put an area in it. Entries apply in date order:
//
//   - If all open areas of a hamlet get a new name, the hamlet is renamed. With AreaDefined,
//     which changes one area at a time, they must all get the name within one month.
//   - If only some get a new name, a new hamlet is split off.
//   - If areas get the name of another hamlet, they move there. A hamlet that loses its last
//     open area is merged into the hamlet that received it.
//
// Names that differ only in case, spacing, Unicode form or the position of the tone mark are one name
// (population.StrictNameKey). A hamlet keeps its first spelling until an entry gives another to an area
// that it already has.
//
// An entry that only repeats a name does not undo a change that was recorded later with an
// earlier date. For days before its first entry, an area belongs to the hamlet in that entry.
//
// # Collaborators
//
// An area has at most one collaborator on any day, set by AreasAssigned. Entries of data level
// 1 also set the collaborator if they change it: AreaDefined from its date, and a user's list
// of areas from the day the entry was recorded.
//
// # Former communes
//
// AreaOriginSet gives an area its former commune and the number in its paper books. They have no dates,
// and do not change the area's hamlet.
//
// The package reads no clock. A zero day means "after all entries".
package territory
