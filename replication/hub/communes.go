package hub

import (
	"bytes"
	"context"
	"encoding/json"

	"tramxa/appliance/codelist"
	"tramxa/appliance/exchange/communes"
	"tramxa/appliance/population"
	"tramxa/replication/docstore"
	"tramxa/replication/fsm"
	"tramxa/replication/link"
)

// nationalList is the collection of downlink.Communes, undecoded so that an unchanged list is recognized.
var nationalList = docstore.Collection[json.RawMessage](link.CommunesDocument.Name)

// PublishCommunes updates the national list that stations receive, from the hub's table of units and
// from conversion, which may be nil. It publishes nothing while these cover only one province, and
// returns the size of the published list.
func (h *Hub) PublishCommunes(ctx context.Context, conversion *communes.List) (size communes.Size, err error) {
	err = docstore.Change(ctx, h, func(v *fsm.View) ([]docstore.Edit, error) {
		doc, err := nationalList.Get(v, StationDocumentKey)
		list := new(communes.List)
		if err == nil && doc.Found() {
			err = json.Unmarshal(doc.Value, list)
		}
		if err != nil {
			return nil, err
		}
		var units []codelist.Unit
		err = v.Units(func(u fsm.UnitRow) error {
			to, _ := population.ParseDate(u.To) // zero if the unit has no end
			units = append(units, codelist.Unit{Code: u.Code, Kind: u.Kind, Name: u.Name, ProvinceCode: u.Province, To: to})
			return nil
		})
		list = communes.Merge(communes.FromUnits(units), communes.Merge(conversion, list))
		if size = list.Size(); err != nil || size.Provinces < 2 && size.Former == 0 {
			size = communes.Size{}
			return nil, err
		}
		content, err := json.Marshal(list)
		if err != nil || bytes.Equal(content, doc.Value) {
			return nil, err
		}
		doc.Value = content
		return []docstore.Edit{nationalList.Put(doc)}, nil
	})
	return size, err
}
