package hubpages_test

import (
	"context"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/auth"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/synthetic"
	"tramxa/localui"
	"tramxa/localui/districtpages"
	"tramxa/localui/hubpages"
	"tramxa/localui/nationpages"
	"tramxa/replication/province/access"
	"tramxa/replication/province/agency"
	"tramxa/replication/province/districts"
	"tramxa/replication/province/movers"
	"tramxa/replication/province/provincetest"
	"tramxa/replication/province/servers"
	"tramxa/replication/province/setup"
	"tramxa/replication/province/staff"
	"tramxa/replication/province/stations"
	"tramxa/replication/province/submissions"
)

// allSites returns the sites of a hub, a district and the nation, with every optional page. They serve no request.
func allSites(t *testing.T) map[string]hubpages.Handler {
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	w := provincetest.New(t, synthetic.ProvinceOptions{Communes: 1, Persons: 10, Months: 1})
	a, err := auth.Open(auth.Options{File: filepath.Join(t.TempDir(), "accounts.json")})
	check(err)
	office := agency.Service{Hub: w.Hub, Now: w.Now}
	restore := &access.Service{Agency: office}
	dir := t.TempDir()
	var state setup.State
	state.Guided = true
	check(state.Write(dir))
	steps, err := setup.Open(setup.Options{Dir: dir})
	check(err)
	hub, err := hubpages.New(hubpages.Options{
		Board: struct{ hubpages.Board }{}, Releases: struct{ hubpages.Releases }{}, Courier: struct{ hubpages.Courier }{}, Hub: w.Hub, Auth: a,
		Staff: hubpages.StaffOptions{Servers: new(servers.Watcher), Setup: steps, Access: restore,
			Finalize: func(context.Context, staff.Actor, bool) error { return nil }},
		Movers:   hubpages.MoversOptions{Ledger: new(movers.Matcher)},
		Stations: hubpages.StationsOptions{Office: new(stations.Service), Districts: new(districts.Service)},
		Sharing:  hubpages.SharingOptions{Office: office},
	})
	check(err)

	tier := hubpages.TierOptions{Level: coverage.District, Store: w.Hub, Auth: a, Staff: staff.New(w.Hub, a, w.Now), Access: restore,
		Scopes: func(context.Context) ([]submissions.Scope, error) { return nil, nil }}
	district, err := districtpages.New(districtpages.Options{Tier: tier})
	check(err)

	tier.Level = coverage.Nation
	nation, err := hubpages.NewTier(tier)
	check(err)
	nation.AddMigration(nil)
	nationpages.Add(nation, nationpages.Options{})
	return map[string]hubpages.Handler{"hub": hub.(hubpages.Handler), "district": district.(hubpages.Handler), "nation": nation.Handler()}
}

// place returns the labels of the marked items, from the top of the menu.
func place(items []localui.MenuItem) (labels []string) {
	for _, item := range items {
		if item.Here {
			return append([]string{strings.TrimSuffix(item.Label, " ⚠")}, place(slices.Concat(item.Pages, item.Children))...)
		}
	}
	return nil
}

func TestSiteMap(t *testing.T) {
	sites := allSites(t)

	t.Run("every page has a place", func(t *testing.T) {
		wildcard := regexp.MustCompile(`\{\w+\}`)
		for name, site := range sites {
			for _, pattern := range site.Patterns {
				route, isGet := strings.CutPrefix(strings.TrimSuffix(pattern, "{$}"), "GET ")
				if !isGet || path.Ext(route) != "" { // a file has no menu
					continue
				}
				for _, role := range staff.Roles {
					if p, ok := site.PageAt(role, "", route, wildcard.ReplaceAllString(route, "7")); ok && place(p.Menu) == nil {
						t.Errorf("%s, %s: got no place for %s, want one in siteMap", name, role, route)
					}
				}
			}
		}
	})

	t.Run("places", func(t *testing.T) {
		for _, c := range []struct {
			site       string
			role       staff.Role
			path, want string
		}{
			{"hub", staff.Operator, "/da-ky/7/nguoi", "Báo cáo › Bảng theo dõi"},
			{"hub", staff.Operator, "/pham-vi", "Báo cáo › Bảng theo dõi › Phạm vi số liệu"},
			{"hub", staff.Operator, "/chat-luong/chuong-trinh", "Báo cáo › Báo cáo chương trình"},
			{"hub", staff.Operator, "/chat-luong/chon-mau", "Kiểm tra › Chất lượng sổ"},
			{"hub", staff.Operator, "/hoi/cong-bo/7", "Số liệu › Hỏi số liệu › Bảng đã công bố"},
			{"hub", staff.Operator, "/tram/7/yeu-cau", "Trạm › Bảng trạm"},
			{"hub", staff.Operator, "/tram/trien-khai", "Trạm › Triển khai"},
			{"hub", staff.Operator, "/thiet-lap", "Cài đặt › Cụm máy chủ › Thiết lập"},
			{"hub", staff.Operator, "/ban-do/ranh-gioi", "Cài đặt › Địa giới › Nhập ranh giới xã"},
			{"hub", staff.Agency, "/pham-vi", "Số liệu › Thống kê › Phạm vi số liệu"},
			{"hub", staff.Agency, "/hoi/cong-bo/7", "Số liệu › Bảng đã công bố"},
			{"district", staff.Operator, "/ky-thuat/may", "Cài đặt › Sao lưu, cập nhật"},
			{"district", staff.Operator, "/mang-den", "Cài đặt › Chuyển lên tỉnh"},
			{"nation", staff.Analyst, "/trang-thai", "Cài đặt › Trạng thái"},
			{"nation", staff.Analyst, "/co-quan/du-lieu-mo", "Số liệu › Dữ liệu mở"},
		} {
			p, _ := sites[c.site].PageAt(c.role, "", "", c.path)
			if got := strings.Join(place(p.Menu), " › "); got != c.want {
				t.Errorf("%s, %s, %s: got %q, want %q", c.site, c.role, c.path, got, c.want)
			}
		}
	})

	t.Run("groups", func(t *testing.T) {
		p, _ := sites["hub"].PageAt(staff.Operator, "", "", "/")
		var got []string
		for _, g := range p.Menu {
			got = append(got, strings.TrimSuffix(g.Label, " ⚠"))
		}
		// Nothing has been matched, so "Kiểm tra" has no count.
		if want := []string{"Báo cáo", "Số liệu", "Kiểm tra", "Trạm", "Cài đặt"}; !slices.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	})

	t.Run("scope", func(t *testing.T) {
		p, _ := sites["nation"].PageAt(staff.Analyst, "52", "", "/pham-vi")
		if want := []localui.Link{{Href: "/?don-vi=52", Label: "Bảng theo dõi"}}; !slices.Equal(p.Crumbs, want) {
			t.Errorf("got the breadcrumbs %v, want %v", p.Crumbs, want)
		}
	})

	t.Run("an agency's home", func(t *testing.T) {
		for name, want := range map[string]string{"hub": "/hoi/cong-bo", "district": "/thong-ke", "nation": "/thong-ke"} {
			if got := sites[name].Home(staff.Agency); got != want {
				t.Errorf("%s: got %s, want %s", name, got, want)
			}
		}
	})
}
