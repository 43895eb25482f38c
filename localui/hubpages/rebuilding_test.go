//go:build e2e

package hubpages_test

import (
	"sync/atomic"
	"testing"

	"tramxa/appliance/synthetic"
	"tramxa/localui/hubpages"
)

func TestPagesAnswerWhileFiguresAreRebuilt(t *testing.T) {
	const notice = "Đang tính lại số liệu"
	var rebuilding atomic.Bool
	o := officerOf(t, synthetic.ProvinceOptions{Communes: 2, Persons: 100, Months: 20}, func(o *hubpages.Options) {
		o.Rebuilding = func() (int, bool) { return 45, rebuilding.Load() }
	})
	for _, path := range []string{"/", "/tong-hop?ky=2026-Q1", "/thong-ke", "/thong-ke/xep-hang", "/ban-do", "/hoi", "/chat-luong", "/co-quan/du-lieu-mo"} {
		rebuilding.Store(true)
		o.open(path, nil, 200, notice, "45%", "!<table")
		rebuilding.Store(false)
		o.open(path, nil, 200, "!"+notice)
	}
	rebuilding.Store(true)
	for _, path := range []string{"/co-quan", "/dia-gioi", "/han-nop", "/tong-hop.csv", "/tong-hop.docx?ky=2026-Q1", "/chat-luong/chuong-trinh.docx",
		"/co-quan/dhis2/bang-ma", "/hoi?subject=persons&tep=xlsx"} {
		o.open(path, nil, 200, "!"+notice)
	}
}
