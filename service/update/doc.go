// Package update changes the program of a machine, and goes back when the new
// one is bad.
//
// It owns four formats, each versioned, strict, bounded and pinned by a golden
// file in testdata: the key set, the manifest of a release with its signatures,
// the bundle (*.tramup) that carries both with the parts, and the state of the
// slots (state.json). It owns the rules: what may be installed (Preflight), which program
// starts next and what its failure leads to (Step, pure), and how that reaches
// the disk so that the power may go at any instant (Store).
//
// What holds:
//
//   - a release counts only with signatures of the threshold of the key set in
//     this program, or of one that leads from it by signed rotation;
//   - nothing is touched before every check has passed;
//   - a new program is tried beside the old one; only starts of a tried,
//     unconfirmed program count; a confirmed one is never left because of power
//     cuts;
//   - data are written at the level that the program to go back to reads;
//   - a program is started only when its bytes have the hash that was signed;
//   - the clock decides nothing: an expired manifest is a warning.
//
// There are four levels so far. Level 2 brought kinds of entries. Level 3 brought the
// mailboxes of a hub, level 4 its desk: a station's data stay the same. A release that changes
// what stands in the journal for good (the layout of entries, a kind more, another
// fold), or gives the hub's nodes commands that those before do not know, makes the
// next level n, in three steps, each on all machines before the next:
//
//  1. A release that reads levels 1 to n and writes n, when it may. What it may is
//     the Level of State, which the function Level gives; never simply what its
//     source can. The program before it does not read n, so the level stays, on trial
//     and after. It is the one to go back to.
//  2. The next release. When it is confirmed the level rises (Step), and the next
//     start may write n. A hub takes its fold version there when all nodes may.
//  3. A station writes n when its hub says that it folds that, or has none.
//
// Package store refuses entries above the level until then. A machine that begins
// with a program of level n has nothing to go back to, and is at step 3.
//
// A test of cmd/tramxa (TestALevelIsWhatIsWritten) fails when the source knows
// anything else than its level says, so that none of this is forgotten.
//
// It refuses to start processes, to talk to the network and to touch the
// journal: going back never takes an entry with it.
package update
