package columnmap_test

import (
	"testing"

	"tramxa/appliance/exchange/columnmap"
)

// A list has a column for each sex. Vũ An is crossed in both, so the sex is unknown, and the user is told.
func TestRowCrossedAsBothSexes(t *testing.T) {
	got := people(understand(t, `Hộ số;Họ và tên;Quan hệ với chủ hộ;Nam;Nữ
1;Vũ Văn Ba;Chủ hộ;x;
1;Lê Thị Na;Vợ;;x
1;Vũ An;Con;x;x
`, columnmap.Mapping{}))

	const want = `|1|Vũ Văn Ba|1|1||0||
|1|Lê Thị Na|2|2||0||
|1|Vũ An|3|0||0|| -sex:ambiguous_word
`
	if got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}
