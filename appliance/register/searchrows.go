package register

import (
	"tramxa/appliance/journal"
	"tramxa/appliance/lib/kv"
	"tramxa/appliance/population"
)

// The search rows index persons by name, birth date and numbers. They are about half of a register's
// rows and depend only on the person rows. A replica that is rarely searched can therefore omit them
// from its database, and derive them in memory when a search or a hash needs them.

var searchTables = [...]table{tabToken, tabName, tabBorn, tabNumber, tabInsurance}

// isSearchKey reports whether a key or key prefix belongs to a search table.
func isSearchKey(key []byte) bool {
	if len(key) < 5 {
		return false
	}
	switch table(key[4]) {
	case tabToken, tabName, tabBorn, tabNumber, tabInsurance:
		return true
	}
	return false
}

// OmitSearchRows makes t write no search rows. It must be called before any record is applied, and
// t's own View must not be searched. Read such a register with NewReplicaView.
func (t *Tx) OmitSearchRows() { t.book.omitsSearch = true }

// DeleteSearchRows deletes at most the given number of search rows. left reports whether more remain.
func (t *Tx) DeleteSearchRows(most int) (left bool, err error) {
	return t.book.deleteRows(searchTables[:], most)
}

// NewReplicaView is like NewView for a register that was written after [Tx.OmitSearchRows]. It gives
// the same results, but its first search or hash reads all persons.
func NewReplicaView(txn kv.Txn, station journal.Station) *View {
	v := NewView(txn, station)
	v.book.deriveSearch = v.deriveSearchRows
	return v
}

// deriveSearchRows computes the search rows of all persons into the overlay.
func (v *View) deriveSearchRows() error {
	var err error
	walked := v.Persons(func(p *population.Person) bool {
		err = v.book.indexSearch(p.ID, searchTerms{}, searchTermsOf(p))
		return err == nil
	})
	if err == nil {
		err = walked
	}
	v.setErr(err) // later searches would otherwise see an incomplete index
	return err
}

// readySearch derives the search rows if the database omits them and they have not been derived yet.
func (r *rows) readySearch() error {
	derive := r.deriveSearch
	if derive == nil {
		return nil
	}
	r.deriveSearch = nil
	return derive()
}
