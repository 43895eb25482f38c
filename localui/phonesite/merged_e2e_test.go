//go:build e2e

package phonesite_test

import (
	"fmt"
	"net/http/httptest"
	"testing"

	"tramxa/localui/phonesite"
)

// mergedScript reads numbers in a book whose household 3-12 has become 1-13.
const mergedScript = `(async () => {
	const {Overlay} = await import('/overlay.js'), {Work} = await import('/work.js'), {Reading} = await import('/deskcells.js');
	const area = {id: 'a', number: 1, households: [{id: 'stayed', no: '12'}, {id: 'moved', no: '13', former: ['3-12']}]};
	const overlay = new Overlay([area]), work = {overlay, homes: overlay.homes, home: (id) => overlay.home(id)};
	window.readNumber = (ho) => Work.prototype.find.call(work, ho).map((home) => home.id) + ' | ' + (new Reading({area, work}, {no: 3}, {ho}).home?.id ?? 'asks');
	return '';
})()`

func TestFormerNumbers(t *testing.T) {
	site, err := phonesite.NewSite(nil)
	if err != nil {
		t.Fatal(err)
	}
	srv := httptest.NewServer(site)
	defer srv.Close()
	tab := start(t, "").Open(srv.URL)
	tab.Eval(mergedScript)
	for number, want := range map[string]string{ // the search's results | the household of a post's row
		"12": "stayed,moved | asks", "1-12": "stayed | stayed", "3-12": "moved | moved", "13": "moved | moved",
	} {
		if got := tab.Eval(fmt.Sprintf("readNumber(%q)", number)); got != want {
			t.Errorf("%s: got %q, want %q", number, got, want)
		}
	}
}
