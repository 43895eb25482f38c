// Package synthetic generates fictional communes for tests, the demo and the field simulator. A
// [Commune] has a register of households on a start date and generates the entries of each
// following month. Health entries (data level 2) are generated on request by [Commune.ContraceptionEntries]
// and [Commune.HealthEvents]. A [Province] has several communes with years of entries, persons who
// move between them or are registered twice, and the ground truth about those persons.
//
// Ages, sexes, households, names, ethnic mix, numbers and event rates follow published figures,
// so that measurements carry over to real communes; tables.go, names_kinh.go and names_clan.go
// give the sources. No person is real: names are drawn word by word from frequency tables.
//
// A commune is a pure function of its [Options]: the same seed gives the same bytes on every
// machine. The generator tracks its own state ([Commune.Residents]) independently of the product's
// fold, so tests can compare the two.
//
// The output is meant to pass package rules, except for the errors listed in Commune.Planted
// and Commune.Broken, but it does not define what is valid. The product may import this package
// only for the demo and the simulator.
package synthetic
