// Package territory is the dated model of a commune's hamlets, areas and collaborators.
// [Fold] builds a [Map] from a book's entries; register.View.Territory caches it. Reports,
// pages, access checks and phones all ask the Map, so they cannot disagree.
//
// # Hamlets
//
// Entries name hamlets by text, and the fold gives them identity: a hamlet's [HamletID] is
// the sequence number of the first entry that put an area in it. In date order:
//
//   - All open areas of a hamlet get a new name: the hamlet is renamed. With AreaDefined,
//     which names one area at a time, they must all get it within one month.
//   - Some of them get a new name: a new hamlet is split off.
//   - Areas get the name of another hamlet: they move there. A hamlet that loses its last
//     open area is merged into the one that received it.
//
// An entry that only repeats a name does not undo a change that was recorded after it
// with an earlier date. Before its first entry an area is where that entry put it.
//
// # Collaborators
//
// An area has at most one collaborator on any day. AreasAssigned sets her. So do the
// entries of data level 1, where they change something: the collaborator of an AreaDefined
// from its date, and the areas of a user from the day the entry was recorded.
//
// The package reads no clock. A zero day means "after all entries".
package territory
