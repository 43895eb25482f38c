//go:build e2e

package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"tramxa/appliance/access"
	"tramxa/appliance/population"
	"tramxa/cmd/tramxa/demo"
	"tramxa/localui/stationpages/pagetest"
	"tramxa/replication/postgres/pgtemp"
	"tramxa/replication/stationstatus"
	"tramxa/service/node/hubnode"
	"tramxa/service/node/process/cliout"
)

type tiersOutput struct {
	Agree  bool `json:"tiers_agree"`
	Levels []struct {
		Level   string
		Figures int `json:"figures_compared"`
		Agrees  bool
	}
	Across struct{ Moves, Duplicates int } `json:"across_provinces"`
}

// differing returns the levels that do not agree with their stations.
func (o tiersOutput) differing() (levels []string) {
	for _, l := range o.Levels {
		if !l.Agrees || l.Figures == 0 {
			levels = append(levels, l.Level)
		}
	}
	return levels
}

func TestDemoWithDistrictsStartsTwice(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	for range 2 {
		var out bytes.Buffer
		var got tiersOutput
		says := &watcher{}
		code := run(t.Context(), append(strings.Fields("demo --communes 2 --districts 2 --persons 50 --months 3 --once --json --dir"), dir), cliout.Stdio{Out: &out, Err: says})
		if code != 0 || json.Unmarshal(out.Bytes(), &got) != nil || !got.Agree || len(got.Levels) != 3 || got.differing() != nil {
			t.Fatalf("exit code %d\n%s\n%s", code, &out, says)
		}
	}
}

func TestDemoWithoutPostgreSQL(t *testing.T) {
	t.Setenv("TRAMXA_POSTGRES_BIN", t.TempDir())
	var out bytes.Buffer
	if code := run(t.Context(), strings.Fields("demo --communes 2 --provinces 3"), cliout.Stdio{Out: &out, Err: &out}); code != cliout.ExitRefused || !strings.Contains(out.String(), "apt-get install postgresql") {
		t.Errorf("exit code %d: %s", code, &out)
	}
}

func TestDemoOfAllLevels(t *testing.T) {
	t.Parallel()
	says := &watcher{}
	d := demo.NewTiers(demo.Options{Dir: t.TempDir(), Communes: 2, Districts: 1, Provinces: 2, Persons: 60, Months: 3, Seed: 1, Once: true, Page: "127.0.0.1:0", HubPage: "127.0.0.1:0"}, says)
	t.Cleanup(func() {
		noError(t, d.Close())
		if d.Postgres != nil {
			if _, err := os.Stat(d.Postgres.Dir); err == nil {
				t.Error("the database was not removed")
			}
		}
	})
	err := d.Start(t.Context())
	if errors.Is(err, pgtemp.ErrNotInstalled) {
		t.Skip(err)
	}
	noError(t, err)
	expect := func(differing ...string) (got tiersOutput) {
		t.Helper()
		var out bytes.Buffer
		err := d.PrintResult(t.Context(), &out, true)
		if agree := len(differing) == 0; json.Unmarshal(out.Bytes(), &got) != nil || got.Agree != agree || (err == nil) != agree || !slices.Equal(got.differing(), differing) {
			t.Fatalf("want differences in %v: %v\n%s", differing, err, &out)
		}
		return got
	}
	if got := expect(); len(got.Levels) != 5 || got.Across.Moves != 2 || got.Across.Duplicates != 1 {
		t.Errorf("%+v", got)
	}

	clerks := make(map[string]*clerkAtPC)
	for _, m := range regexp.MustCompile(`http://([\d.:]+)(/\S*)?`).FindAllStringSubmatch(says.String(), -1) {
		if clerks[m[1]] == nil {
			clerks[m[1]] = newClerkAtPC(t, m[1])
			clerks[m[1]].waitFor("/dang-nhap")
			clerks[m[1]].waitForText("/dang-nhap", demo.Password)
			clerks[m[1]].post("/dang-nhap", url.Values{"_login": {demo.Login}, "_password": {demo.Password}})
		}
		clerks[m[1]].waitFor(cmp.Or(m[2], "/"))
	}
	if len(clerks) != 4+2+2+1 {
		t.Errorf("%d addresses in\n%s", len(clerks), says)
	}
	station := d.Provinces[0].Stations[0]
	clerk := clerks[station.Node.PageAddr]
	clerk.waitForText("/danh-muc-xa", "4 xã") // in a courier file, through the district
	if got := clerk.post("/goi-y", url.Values{"_loai": {"xa"}, "_q": {"dong chia dak lak"}}); strings.Count(got, "nhận một phần của Xã Đồng Chia") != 2 {
		t.Errorf("the successors of a divided commune: %s", got)
	}

	noError(t, station.Node.Uplink.SetDistrict(access.Console, stationstatus.DistrictNone))
	noError(t, station.Node.RecordConfirmed(t.Context(), population.HouseholdOpened{Type: population.KindFamily, Area: population.NewID(1, 1), Number: population.HouseholdNumber{Number: 900},
		Date: d.Provinces[0].Data.Today, Members: []population.Member{pagetest.Resident("Lò Văn Thử", population.RelHead, population.Male, 1980)}}))
	expect("province")
	db, err := pgx.Connect(t.Context(), d.Postgres.URL("postgres"))
	noError(t, err)
	defer db.Close(t.Context())
	_, err = db.Exec(t.Context(), "DELETE FROM tramxa.summary WHERE province = 66; UPDATE tramxa.publisher SET version = gen_random_uuid()")
	noError(t, err)
	expect("province", "nation")
}

// TestStationAsksHub imports the national list at a hub, and enters at one station a resident of the other.
func TestStationAsksHub(t *testing.T) {
	t.Parallel()
	p := visitProvince(t)
	hub := func(args ...string) string {
		t.Helper()
		var out bytes.Buffer
		if code := run(t.Context(), append(append([]string{"hub"}, args...), "--dir", filepath.Join(p.Options.Dir, "hub", "n1")), cliout.Stdio{Out: &out, Err: &out}); code != 0 {
			t.Fatalf("%v: exit code %d: %s", args, code, &out)
		}
		return out.String()
	}
	file := filepath.Join(t.TempDir(), "cu-moi.csv")
	noError(t, os.WriteFile(file, []byte(pagetest.FormerCSV), 0o600))
	hub("units", "import", file)
	p.clerks[1].waitForText("/danh-muc-xa", "Tìm được cả theo tên trước")

	she := pagetest.Member("Vi Thị Nghiệm", population.RelHead, population.Female, population.Date{Year: 1995, Month: 3, Day: 17})
	she.Number = "052195000777"
	p.write(0, population.HouseholdOpened{Type: population.KindFamily, Area: population.NewID(1, 1), Number: population.HouseholdNumber{Number: 900}, Date: p.Data.Today, Members: []population.Member{she}})
	ask := func(name, born string) string {
		return p.clerks[1].post("/noi-khac", url.Values{"_form": {"chuyen-den"}, "member.number": {she.Number}, "member.name": {name}, "member.born": {born}})
	}
	waiter.Until(t, "each node has her record", func() bool {
		return !slices.ContainsFunc(p.Nodes, func(n *hubnode.Node) bool {
			_, seq, err := n.StateHash(1)
			_, failed := n.Movers().Update(t.Context())
			return err != nil || failed != nil || seq < p.Stations[0].Node.Status().Head
		})
	})
	waiter.Until(t, "the hint", func() bool {
		return strings.Contains(ask("vi thi nghiem", "17031995"), "đang có tên trong sổ của "+p.Stations[0].Title())
	})
	if got := ask("Lê Văn Khác", "17031995"); strings.TrimSpace(got) != "[]" {
		t.Errorf("her number with another name: %s", got)
	}
	waiter.For(t, "the audit log", func() (any, bool) {
		got := hub("audit")
		return got, strings.Contains(got, "counted.found")
	})
}
