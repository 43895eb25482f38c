//go:build e2e

package slippages_test

import (
	"fmt"
	"testing"

	"tramxa/localui/stationpages/pagetest"
)

// The file input takes drops on the whole window, but the page also has a field for a message's text.
func TestFileInputLeavesDraggedText(t *testing.T) {
	w := pagetest.New(t, pagetest.WithPhones).WithUsers().Finalize()
	h, _ := openAsOfficer(t, w, phonesPath)
	h.WaitPage(phonesPath, "[data-file].quick")
	const drag = `(() => {
		const dataTransfer = new DataTransfer();
		dataTransfer.items.add(%s);
		const event = new DragEvent(%q, {dataTransfer, bubbles: true, cancelable: true});
		return document.querySelector("#thu").dispatchEvent(event) ? "browser" : "file input";
	})()`
	for _, tt := range []struct{ item, event, want string }{
		{`"thư", "text/plain"`, "dragover", "browser"},
		{`"thư", "text/plain"`, "drop", "browser"},
		{`new File(["thư"], "thu.txt")`, "dragover", "file input"},
		{`new File(["thư"], "thu.txt")`, "drop", "file input"},
	} {
		if got := h.Eval(fmt.Sprintf(drag, tt.item, tt.event)); got != tt.want {
			t.Errorf("%s of %s: got it handled by the %s, want the %s", tt.event, tt.item, got, tt.want)
		}
	}
}
