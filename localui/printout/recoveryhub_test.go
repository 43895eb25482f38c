package printout

import (
	"bytes"
	"testing"
)

func TestRecoverySheetWithServersIsOnePage(t *testing.T) {
	b, err := RecoverySheet(RecoveryData{Place: "Trạm y tế xã Ia Grai", Unit: "Xã Ia Grai", UnitCode: "23764", Station: 7, Code: "AAAAA-BBBBB-CCCCC-DDDDD-EEEEE",
		District: "khuvuc.tinh.example:7445", Fingerprint: "0000 1111 2222 3333", Hub: []string{"may1.danso.tinh.example:8492", "may2.danso.tinh.example:8492", "may3.danso.tinh.example:8492"}})
	if err != nil || !bytes.Contains(b, []byte("/Count 1")) {
		t.Errorf("not one page: %v", err)
	}
}
