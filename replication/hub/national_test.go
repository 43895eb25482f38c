package hub_test

import (
	"encoding/binary"
	"errors"
	"strconv"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/synthetic"
	"tramxa/replication/fsm"
	"tramxa/replication/link"
	"tramxa/replication/province/provincetest"
)

func TestMintsAreNational(t *testing.T) {
	t.Parallel()
	w := provincetest.Open(t, synthetic.NewProvince(synthetic.ProvinceOptions{Communes: 1, Persons: 20, Months: 1}))
	code, _ := strconv.Atoi(synthetic.ProvinceCode)
	base, s := uint32(code)*1_000_000, w.Stations[0]
	// The last 8 bytes of a copy's name determine where the hub starts to search.
	named := func(tag byte, start uint64) (name [16]byte) {
		name[0] = tag
		binary.BigEndian.PutUint64(name[8:], start)
		return name
	}
	ask := func(name [16]byte) uint32 {
		t.Helper()
		hello := helloOf(s, 1)
		hello.Capabilities = []string{link.MintRequestCapability(name)}
		welcome, err := w.Hub.Hello(t.Context(), hello)
		if err != nil {
			t.Fatal(err)
		}
		return welcome.Mint()
	}
	want := func(what string, got, want uint32) {
		t.Helper()
		if got != want {
			t.Errorf("%s: mint %d, want %d", what, got, want)
		}
	}
	want("a station that was not invited", ask(link.FirstCopyID(helloOf(s, 1).Install)), s.Origin.Mint)
	want("a copy", ask(named(1, 7)), base+7)
	want("the same copy", ask(named(1, 7)), base+7)
	want("another copy", ask(named(2, 7)), base+8)

	// A released hub granted this copy a local mint.
	if err := w.Hub.Execute(t.Context(), fsm.GrantMint{Station: s.Origin.Station, Epoch: 1, Mint: 123_456, Copy: named(3, 7)}); err != nil {
		t.Fatal(err)
	}
	changed := ask(named(3, 7))
	want("the province of its new mint", changed/1_000_000, uint32(code))
	want("asking again", ask(named(3, 7)), changed)
	g, err := w.Hub.GrantStation(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	want("the province of a new station", g.Mint/1_000_000, uint32(code))
	err = w.Hub.View(func(v *fsm.View) error {
		number, err1 := v.MintTaken(uint32(g.Station))
		mint, err2 := v.MintTaken(g.Mint)
		if !number || !mint {
			t.Errorf("%+v is not reserved", g)
		}
		return errors.Join(err1, err2)
	})
	if err != nil {
		t.Fatal(err)
	}

	w.Hub.PretendRestored()
	want("after a restore", ask(named(4, 9)), base+500_009)
	w.Write(s.Origin.Station, population.AreaDefined{ID: population.NewID(population.Mint(base+500_020), 1), Number: 1, Unit: 23764, Hamlet: "Thôn 1"})
	want("a forgotten mint that a book uses", ask(named(5, 20)), base+500_021)
}
