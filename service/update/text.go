package update

import (
	"fmt"
	"strings"

	"tramxa/appliance/lib/i18n"
)

// maxReason is the maximum length in bytes of a stored failure reason, in each language.
const maxReason = 240

func truncate(t i18n.Text) i18n.Text { return i18n.Text{Vi: cutText(t.Vi), En: cutText(t.En)} }

func cutText(s string) string {
	if len(s) <= maxReason {
		return s
	}
	cut := maxReason - len("…")
	for cut > 0 && s[cut]&0xC0 == 0x80 {
		cut--
	}
	return s[:cut] + "…"
}

// bytesText formats a size for display. Vietnamese uses a decimal comma.
func bytesText(n int64) i18n.Text {
	if n >= 1<<30 {
		en := fmt.Sprintf("%.1f GB", float64(n)/(1<<30))
		return i18n.Text{Vi: strings.Replace(en, ".", ",", 1), En: en}
	}
	mb := fmt.Sprintf("%d MB", (n+1<<20-1)>>20)
	return i18n.Text{Vi: mb, En: mb}
}
