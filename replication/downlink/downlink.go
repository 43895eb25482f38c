// Package downlink declares the documents that the province gives to stations, each with the type
// of its content.
//
// A document is published by writing it to its collection at the hub, alone or with other edits.
// The hub calls Check for every write, and prompts the stations that Check returns. A station gets
// the document by link, courier file or district; see link.Document.
package downlink

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/exchange/communes"
	"tramxa/appliance/fieldwork/round"
	"tramxa/appliance/fieldwork/sample"
	"tramxa/appliance/journal"
	"tramxa/appliance/reporting/calendar"
	"tramxa/appliance/reporting/savedquery"
	"tramxa/replication/district"
	"tramxa/replication/docstore"
	"tramxa/replication/fsm"
	"tramxa/replication/identity"
	"tramxa/replication/link"
	"tramxa/replication/orders"
)

// The documents, one for each of link.Documents.
var (
	Calendar  = define[calendar.Calendar](link.CalendarDocument)
	Questions = define[savedquery.List](link.QuestionsDocument)
	Samples   = define[sample.Orders](link.SamplesDocument)
	District  = define[district.Assignment](link.DistrictDocument)
	Communes  = define[*communes.List](link.CommunesDocument)
	Addresses = define[PublicAddresses](link.AddressesDocument)
	Orders    = define[orders.Orders](link.OrdersDocument)
	Rounds    = define[[]round.Order](link.RoundsDocument)

	Revocations = define[identity.Revocations](link.RevocationsDocument)
)

// A Document is a link.Document whose content is a T. If T has a method Check() error, hub and
// station accept only content that passes it.
type Document[T any] struct {
	link.Document
	Collection docstore.Collection[T] // at the hub
}

var decoders = make(map[link.Document]func([]byte) (any, error))

func define[T any](d link.Document) Document[T] {
	decoders[d] = func(content []byte) (any, error) {
		var value T
		if len(content) == 0 {
			return value, nil
		}
		err := json.Unmarshal(content, &value)
		if c, ok := any(value).(interface{ Check() error }); ok && err == nil && string(content) != "null" {
			err = c.Check()
		}
		return value, err
	}
	return Document[T]{d, docstore.Collection[T](d.Name)}
}

// Decode decodes and checks the content of d. Empty content is the zero value.
func Decode(d link.Document, content []byte) (any, error) { return decoders[d](content) }

// Copies holds a station's documents, as Decode returned them.
type Copies interface {
	Value(link.Document) any
}

// Get returns the station's copy of d, or the zero value if it has none.
func (d Document[T]) Get(c Copies) T {
	value, _ := c.Value(d.Document).(T)
	return value
}

// Check validates the documents among edits, and returns the stations that get one of them: all, or
// some.
func Check(edits []fsm.DocumentEdit) (all bool, some []journal.Station, err error) {
	for _, e := range edits {
		name, key, _ := strings.Cut(e.Name, "/")
		i := slices.IndexFunc(link.Documents, func(d link.Document) bool { return d.Name == name })
		if i < 0 {
			continue
		}
		d, limit := link.Documents[i], link.MaxDocument
		if d.Large {
			limit = link.MaxLargeDocument
		}
		if len(e.Body) > limit {
			return false, nil, fmt.Errorf("the document %q would take %d bytes, and the limit is %d", name, len(e.Body), limit)
		}
		if _, err := Decode(d, e.Body); err != nil {
			return false, nil, err
		}
		if s, err := strconv.ParseUint(key, 10, 32); err == nil && d.PerStation {
			some = append(some, journal.Station(s))
		} else {
			all = true
		}
	}
	return all, some, nil
}
