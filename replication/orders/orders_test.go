package orders_test

import (
	"encoding/json"
	"maps"
	"strings"
	"testing"
	"time"

	"tramxa/replication/health"
	"tramxa/replication/orders"
)

func TestParse(t *testing.T) {
	for _, tt := range []struct{ name, text, want string }{
		{"metered", " YES", "yes"}, {"metered", "false", "no"}, {"metered", "có thể", "error"}, {"metered", "", ""},
		{"send", "16:00, 9:30;16:00", "09:30,16:00"}, {"send", "2h", "2h"}, {"send", "16h", "error"}, {"send", "-1h", "error"}, {"send", "24:00", "error"},
		{"send", "1:00,2:00,3:00,4:00,5:00", "error"}, {"send", ",", "error"},
		{"backup_days", "07", "7"}, {"backup_days", "1", "error"}, {"backup_days", "91", "error"}, {"path", "", "error"},
	} {
		got, err := orders.Parse(tt.name, tt.text)
		if err != nil {
			got = "error"
		}
		if got != tt.want {
			t.Errorf("%s %q: got %q, want %q", tt.name, tt.text, got, tt.want)
		}
	}
}

// The document has a setting and a field of a newer version, and a value that this version does not know.
const documentVersion1 = `{"all":{"metered":"yes","send":"2h","backup_days":"never","colour":"red"},"defaults":{"send":"08:00,10:00,14:00,16:00"},"more":1,
"requests":[{"id":"A","kind":"backup","pc":"0f","by":"lan","at":"2026-03-01T00:00:00Z","until":"2026-03-15T00:00:00Z"}]}`

func TestDocumentVersion1(t *testing.T) {
	var o orders.Orders
	if err := json.Unmarshal([]byte(documentVersion1), &o); err != nil {
		t.Fatal(err)
	}
	if got, want := string(o.Requests[0].Statement(7)), `tramxa request v1 7 "A" "backup" "0f" "lan" 1772323200 1773532800`; got != want {
		t.Errorf("got the statement %s, want %s", got, want)
	}
	const times = "08:00,10:00,14:00,16:00"
	a := o.Apply(orders.Settings{"metered": "no"})
	want := orders.Applied{"metered": {Value: "no", Source: "station", Province: "yes"}, "send": {Value: times, Source: "province", Province: times}, "backup_days": {Source: "program"}}
	codes := a.Codes()
	maps.DeleteFunc(a, func(name string, _ orders.Setting) bool { return want[name].Source == "" }) // settings added since version 1
	if !maps.Equal(a, want) || a.BackupAge() != 72*time.Hour {
		t.Errorf("got %v and the age %v, want %v and 72h", a, a.BackupAge(), want)
	}
	r, err := health.Parse(health.Record{Settings: codes}.Marshal())
	own, defaults := orders.ParseCodes(r.Settings)
	if err != nil || !maps.Equal(own, orders.Settings{"metered": "no"}) || !maps.Equal(defaults, orders.Settings{"send": times}) {
		t.Errorf("health record: got %v and %v (%v), want the same settings", own, defaults, err)
	}
}

func FuzzParseReport(f *testing.F) {
	f.Add(`{"install":"AQ==","id":"A","outcome":"done","detail":{"vi":"Xong","en":"Done"},"bundle":"UEs="}`)
	f.Add(`{"outcome":"waiting"}`)
	f.Add(`{"outcome":"done","bundle":"` + strings.Repeat("AAAA", orders.MaxBundle/3+1) + `"}`)
	f.Add(`{"outcome":"done","detail":{"en":"` + strings.Repeat("x", orders.MaxDetail+1) + `"}}`)
	f.Fuzz(func(t *testing.T, text string) {
		if r, _ := orders.ParseReport([]byte(text)); len(r.Bundle) > 48<<10 || len(r.Detail.Vi) > 360 || len(r.Detail.En) > 360 || r.Outcome == orders.Waiting {
			t.Errorf("got a report of %d bytes with the outcome %q, want an error", len(text), r.Outcome)
		}
	})
}
