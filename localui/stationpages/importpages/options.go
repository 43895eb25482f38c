package importpages

import (
	"context"

	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/exchange/importer"
	"tramxa/appliance/lib/cryptfile"
	"tramxa/appliance/lib/tablereader"
)

// ListOptions are what the pages need that take in lists of persons: a book to be
// imported, a list to be compared with the book.
type ListOptions struct {
	// Drawer keeps what was handed in until it is done with.
	Drawer *cryptfile.Drawer
	// Memory remembers what was said of lists with the same header.
	Memory ListMemory
	// Work does fn beside the pages: a restart for another version waits for it, the
	// stop of the station ends its ctx and then waits. An error: nothing may begin now.
	Work func(name string, fn func(ctx context.Context)) error
	// Import names the book an import writes to: its registrar, store and unit.
	Import func() importer.Options
}

// ListMemory understands lists, with what was said of earlier ones. *importer.Memory
// is one.
type ListMemory interface {
	Understand(t *tablereader.Table, now columnmap.Mapping, o columnmap.Options) (p *columnmap.Plan, remembered bool, err error)
	Keep(shape string, what columnmap.Mapping) error
}
