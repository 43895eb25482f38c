package main

import "testing"

func TestConvert(t *testing.T) {
	const source = `[{"Code":"52","Wards":[{"Code":"23767","FullName":"xa\u0303 Ia  Hrung"},{"Code":"23764","FullName":"Xã Hoà Thuỷ Quý Hoàng"}]},
		{"Code":"01","Wards":[{"Code":"00070","FullName":"Phường \nHoàn Kiếm"}]}]`
	const want = "01\n00070 phuong Hoàn Kiếm\n\n52\n23764 xa Hòa Thủy Quý Hoàng\n23767 xa Ia Hrung\n"
	if got, err := convert([]byte(source)); got != want || err != nil {
		t.Errorf("got %q, %v, want %q", got, err, want)
	}
	for _, source := range []string{
		`[]`,
		`{"DatasetVersion":"v5.2.0"}`,
		`[{"Code":"01","District":[]}]`,
		`[{"Code":"01","Wards":[{"Code":"70","FullName":"Xã A"}]}]`,
		`[{"Code":"01","Wards":[{"Code":"00070","FullName":"Thị trấn A"}]}]`,
		`[{"Code":"01","Wards":[{"Code":"00070","FullName":"Xã A"},{"Code":"00070","FullName":"Xã B"}]}]`,
	} {
		if got, err := convert([]byte(source)); err == nil {
			t.Errorf("%s: got %q, want an error", source, got)
		}
	}
}
