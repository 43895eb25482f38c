//go:build e2e

package sim

import (
	"net/url"
	"slices"
	"testing"

	"tramxa/cmd/fieldsim/sim/model"
)

// The forms count the newborns of usual residents. A visitor's baby is a visitor too.
func TestNewbornHasHisMothersResidenceByEveryWay(t *testing.T) {
	const visitor = "Tạm trú dưới 6 tháng"
	type birth struct {
		event     model.Entry
		by        *way
		residence string
	}
	inChild(t, func(o Options) {
		h := newHamlet()
		h.list[2] = append(slices.Clone(h.list[2]), "Tình trạng cư trú")
		var births []birth
		for _, residence := range []string{"Thường trú có mặt", "Thường trú tạm vắng", "Tạm trú từ 6 tháng trở lên", visitor} {
			for _, by := range waysOf(model.Birth) {
				births = append(births, birth{h.event(model.Birth, residence+by.name), by, residence})
				mother := &h.list[len(h.list)-2] // her first child's row is the last
				*mother = append(*mother, residence)
			}
		}

		h.run(t, o, func() {
			for _, b := range births {
				effect := effects[model.Birth]
				if b.residence == visitor {
					effect = nil
				}
				h.expect(t, b.residence+" by "+b.by.name, 1, effect, func() { h.tell(t, b.by, b.event) })
			}

			q := url.Values{"question": {"subject=persons&age=0&residence=1,2,3,4,5"}, "list": {"true"}, "show": {"name", "residence"}, "purpose": {"work"}, "as": {head}}
			got := make(map[string]string)
			for _, row := range decode[struct{ Rows [][2]string }](h.command("GET /v1/query?"+q.Encode(), nil)).Rows {
				got[row[0]] = row[1]
			}
			for _, b := range births {
				if name := b.event.Person.Name; got[name] != b.residence {
					t.Errorf("by %s: got the residence %q, want %q", b.by, got[name], b.residence)
				}
			}
		})
	})
}
