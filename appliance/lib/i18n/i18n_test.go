package i18n

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"testing"
)

func TestText(t *testing.T) {
	text := Text{Vi: "xã", En: "commune"}
	for lang, want := range map[string]string{"vi": "xã", "en": "commune", "": "xã", "fr": "xã"} {
		if got := text.In(lang); got != want {
			t.Errorf("In(%q) = %q, want %q", lang, got, want)
		}
	}
	if got := (Text{Vi: "xã"}).In("en"); got != "xã" {
		t.Errorf("In(en) without English = %q, want the Vietnamese text", got)
	}
	if b, err := json.Marshal(text); string(b) != `{"vi":"xã","en":"commune"}` {
		t.Errorf("JSON = %s, %v", b, err)
	}
}

func TestSprintf(t *testing.T) {
	size := Text{Vi: "1,5 GB", En: "1.5 GB"}
	for _, tt := range []struct{ got, want Text }{
		{Sprintf("%s: %d", "%s: %d", size, 2), Text{"1,5 GB: 2", "1.5 GB: 2"}},
		{Sprintf("%d%%", "%d%% of %s", 5, size), Text{"5%", "5% of 1.5 GB"}},
		{Sprintf("%[2]s", "none", 5, size), Text{"1,5 GB", "none"}},
	} {
		if tt.got != tt.want {
			t.Errorf("got %#v, want %#v", tt.got, tt.want)
		}
	}
}

func TestError(t *testing.T) {
	e := Errorf("thiếu %s", "%s is missing", "a.csv")
	e.Err = fs.ErrNotExist
	err := fmt.Errorf("import: %w", e)
	if got, _ := errors.AsType[*Error](err); got != e || got.In("vi") != "thiếu a.csv" {
		t.Errorf("AsType = %#v", got)
	}
	if err.Error() != "import: a.csv is missing" || !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("err = %v, want the English text and its cause", err)
	}
}
