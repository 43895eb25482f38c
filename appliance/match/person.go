package match

import "tramxa/appliance/population"

// Person holds the details by which persons are matched. Every field but the name may be unknown.
type Person struct {
	Ref               uint64 // the caller's id or row number; from 1, unique in its list
	Name              string // as written
	Sex               population.Sex
	Born              population.Date // may be partial
	Number, Insurance string          // as typed
	Household         uint64          // any number shared by the members of a household; 0 if unknown
	Area              uint64
	Mother            Kin
	Father            Kin
	Spouse            Kin
	Gone              bool // no longer in the register

	// Only Index.Pairs and Index.AllPairs use these; 0 is unknown.
	Relation, Ethnicity, Education, Marital population.Code
}

// Kin identifies a mother, father or spouse, by Person.Ref within the same list or only by name.
type Kin struct {
	Ref  uint64
	Name string
}

// Pair identifies two list entries that may describe the same person, with their similarity.
type Pair struct {
	A, B       int     // positions in the compared lists; A < B within one list
	Similarity float64 // probability that both are the same person; above 0 and below 1
	Reasons    []Reason
}

// MatchThreshold is the minimum similarity at which a row of an external list matches a person.
const MatchThreshold = 0.5

// DuplicateThreshold is the minimum similarity at which two records of one register count as
// duplicates. It is below one half because a missed duplicate costs more than a needless
// question.
const DuplicateThreshold = 0.3

// PossibleThreshold is the minimum similarity at which a pair is listed as a possible duplicate.
const PossibleThreshold = 0.08
