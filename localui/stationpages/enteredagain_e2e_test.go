//go:build e2e

package stationpages_test

import (
	"testing"
)

func TestSlipApprovedAgainChangesNoFigure(t *testing.T) {
	y := newYearEnd(t)
	y.lacks(y.add(everySlipTable...), "còn lỗi").MustContain("Sẽ tính vào tháng 10/2026, 11/2026.")
	y.ApproveSlip(y.slip)
	y.signYear()
	want := y.figures()
	for range 2 {
		page := y.submit(y.Get(y.slip+"/huy").MustContain(signedWarning, "1 → 0"), y.slip)
		y.lacks(page, "còn lỗi", signedWarning).MustContain("Sẽ tính vào tháng 10/2026, 11/2026.")
		y.ApproveSlip(y.slip)
		y.wantFigures(want)
	}
}
