//go:build e2e

package phonesite_test

import (
	"crypto/ed25519"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/fieldwork/phonemsg"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/localui/browsertest"
	"tramxa/localui/phonesite"
)

// everythingStored decrypts all that the app has stored, and lists the cached addresses.
const everythingStored = `import("/store.js").then(async (s) => {
	const db = await s.openDB(), key = await s.unlock(await s.read(db, "meta", "vault"), "` + pin + `"), all = [{...localStorage}];
	for (const name of ["book", "changes", "draft"]) for (const [k, box] of await s.readAll(db, name)) all.push(name + "/" + k, await s.bring(key, box));
	for (const name of await caches.keys()) all.push((await (await caches.open(name)).keys()).map((r) => r.url));
	return JSON.stringify(all);
})`

// pairedPhone returns a paired phone without the rules, which these tests do not need.
func pairedPhone(t *testing.T) (*fixture, *thumb) {
	w := newFixture(t)
	w.noRules.Store(true)
	h := newThumb(t, start(t, ""))
	h.pair(w, w.invite())
	h.installed()
	return w, h
}

// birth fills in the form of a birth in the nth household.
func (h *thumb) birth(n int, name string) {
	h.t.Helper()
	h.home(n)
	h.tap("Trẻ sinh ra")
	h.fill("Họ và tên con", name)
	h.tap("Nữ")
	h.tap("Hôm nay")
}

func (w *fixture) record(actor uint32, e population.Entry) {
	w.t.Helper()
	a, err := w.desk.Registrar.Record(w.t.Context(), actor, registrar.Command{Entries: []population.Entry{e}, ConfirmAll: "đã hỏi"})
	if err != nil || a.Status != registrar.StatusRecorded {
		w.t.Fatal(a, err)
	}
}

// children lists the names in the station's slip.
func (w *fixture) children() (names []string) {
	for _, r := range w.slip().Rows {
		names = append(names, r.Values["child.name"][0])
	}
	slices.Sort(names)
	return names
}

// withRows leaves the phone offline with an acknowledged row, an unsent row and a draft.
func withRows(t *testing.T) (*fixture, *thumb) {
	w, h := pairedPhone(t)
	h.birth(1, "Bé Một")
	h.save()
	w.byHub(h)
	w.network(false)
	h.birth(2, "Bé Hai")
	h.save()
	h.birth(3, "Bé Bản Nháp")
	h.shows("Bản nháp giữ lúc")
	return w, h
}

// checkErased fails unless the phone has stored nothing of the area but the given rows.
func (w *fixture) checkErased(h *thumb, rows ...string) {
	w.t.Helper()
	stored := h.Eval(everythingStored) + h.text()
	gone := []string{"Bé Một", "Bé Hai", "Bé Bản Nháp", "/hop/"}
	err := w.desk.View(w.t.Context(), func(v *register.View) error {
		for _, home := range v.HouseholdsOf(w.area) {
			for _, id := range v.Members(home.ID) {
				gone = append(gone, v.Person(id).Name)
			}
		}
		return v.Err()
	})
	if err != nil || !strings.Contains(stored, "book/id") {
		w.t.Fatalf("the phone has %.200s; %v", stored, err)
	}
	if regexp.MustCompile(`"entries":"[^"]{200}`).MatchString(stored) { // more than an empty book's header
		w.t.Error("the phone still has entries for its rules")
	}
	for _, text := range gone {
		if has, want := strings.Contains(stored, text), slices.Contains(rows, text); has != want {
			w.t.Errorf("%q is on the phone: %v, want %v", text, has, want)
		}
	}
}

// TestAClosedPhoneKeepsOnlyUnsentRows disables the user while a form is open. The unsent
// row can be handed over as a file, and goes out by itself after a new invitation.
//
//ci:browsers
func TestAClosedPhoneKeepsOnlyUnsentRows(t *testing.T) {
	w, h := withRows(t)
	user := population.UserChanged{Number: w.user, Name: "Siu Hoa", Role: population.RoleCollaborator, Areas: []population.ID{w.area}, Disabled: true}
	w.record(1, user)
	w.exchange()
	w.network(true)
	w.both(h, func() bool {
		return h.Eval(`dispatchEvent(new Event("online")), document.title`) == "Trạm đã đóng máy này"
	})
	w.checkErased(h, "Bé Hai")
	h.looked("60-closed")

	files := t.TempDir()
	h.browser.SetDownloadDir(files)
	h.tap("Đưa tệp")
	w.receive(phonemsg.ParseText(h.browser.WaitDownload(files)))
	h.shows("Xem thư mục Tải xuống")
	if strings.Contains(h.text(), "Đã lưu tệp") {
		t.Error("the app claims to have saved the file")
	}
	h.looked("61-file")
	if late := w.post.Phones().List()[0].Late; len(late) != 1 || late[0].Row.Values["child.name"][0] != "Bé Hai" {
		t.Errorf("waiting for the officer: %+v", late)
	}

	w.network(false)
	h.Reload()
	h.fill("Mã PIN 6 số", pin)
	h.title("Trạm đã đóng máy này")
	w.network(true)
	user.Disabled = false
	w.record(1, user)
	h.fill("Mã 16 chữ", w.invite().Link(w.url))
	h.tap("Mở giấy mời")
	h.shows("Máy đã ghép với trạm")
	w.both(h, func() bool { return strings.Contains(h.text(), "Hộ dân") })
	w.byHub(h)
	if got := w.children(); !slices.Equal(got, []string{"Bé Hai", "Bé Một"}) {
		t.Errorf("the station has %q", got)
	}
}

// TestUnsentRowsSurviveNewKeys invites a closed phone to another station, and then to its own, which has replaced its keys
// and has lost the row that it had acknowledged.
//
//ci:browsers
func TestUnsentRowsSurviveNewKeys(t *testing.T) {
	w, h := withRows(t)
	registered, after := w.keys, w.post.Phones().Mailbox().After // the fixture's hub admits only their tokens
	var err error
	if w.keys, err = phonemsg.NewStation(ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)), w.signer); err != nil {
		t.Fatal(err)
	}
	w.dir = t.TempDir() // without slips and phones
	w.restart()
	if err := w.post.Phones().MarkProcessed(after); err != nil {
		t.Fatal(err)
	}
	w.exchange()
	w.network(true)
	w.both(h, func() bool {
		return h.Eval(`dispatchEvent(new Event("online")), document.title`) == "Trạm đã đóng máy này"
	})
	w.checkErased(h, "Bé Hai")
	invite := func(station uint32, want string) {
		i := w.invite()
		i.Token.Station = station
		i.Token = registered.SignToken(i.Token)
		h.fill("Mã 16 chữ", i.Link(w.url))
		h.tap("Mở giấy mời")
		h.shows(want)
	}
	invite(w.number+1, "Máy này đang có sổ")
	invite(w.number, "Máy đã ghép với trạm")
	w.both(h, func() bool { return strings.Contains(h.text(), "Hộ dân") })
	w.byHub(h) // the book can arrive before the station has the rows, or the phone their statuses
	if got, want := w.children(), []string{"Bé Hai", "Bé Một"}; !slices.Equal(got, want) {
		t.Errorf("got the rows %q, want %q", got, want)
	}
	h.tap("Phiếu")
	h.shows("Bé Một")
	if got := h.Eval(`import("/store.js").then(async (s) => (await s.keys(await s.openDB(), "outbox")).join())`); strings.Contains(got, "former") {
		t.Errorf("got the outbox %s, want no message of the former pairing", got)
	}
}

// TestAReassignedPhoneErasesTheArea delivers the new book by file, so that a row is still unsent.
//
//ci:browsers
func TestAReassignedPhoneErasesTheArea(t *testing.T) {
	w, h := withRows(t)
	w.record(1, population.UserChanged{Number: w.user, Name: "Siu Hoa", Role: population.RoleCollaborator, Areas: []population.ID{w.area}})
	w.record(1, population.UserChanged{Number: w.user, Name: "Siu Hoa", Role: population.RoleCollaborator})
	h.tap("Về")
	h.tap("Gửi")
	h.title("Gửi cho trạm")
	sealed, err := w.post.ExportBook(t.Context(), w.post.Phones().List()[0].ID())
	if err != nil {
		t.Fatal(err)
	}
	book := filepath.Join(t.TempDir(), "so.txt")
	if err := os.WriteFile(book, []byte(phonemsg.EncodeText("", sealed...)), 0o600); err != nil {
		t.Fatal(err)
	}
	h.ChooseFile("#letterfile", book)
	h.shows("Đã nhận sổ từ tệp")
	h.tap("Hộ dân")
	h.title("Không còn địa bàn")
	w.checkErased(h, "Bé Hai")
	h.looked("62-no-area")

	w.byHub(h)
	w.checkErased(h)
	if late := w.post.Phones().List()[0].Late; len(late) != 1 {
		t.Errorf("waiting for the officer: %+v", late)
	}
}

// trackConnections collects the page's IndexedDB connections in dbs.
const trackConnections = `{ const open = IDBFactory.prototype.open; self.dbs = [];
	IDBFactory.prototype.open = function (...a) { const r = open.apply(this, a); r.addEventListener("success", () => dbs.push(r.result)); return r; }; }`

// TestStorageFaultsLoseNoRow closes the connection, damages records on the phone, and
// finally deletes the database under the running app.
//
//ci:browsers
func TestStorageFaultsLoseNoRow(t *testing.T) {
	w, h := pairedPhone(t)
	w.network(false)
	h.AddInitScript(trackConnections)
	h.open(w)
	for i, name := range []string{"Bé Một", "Bé Hai"} {
		h.birth(i+1, name)
		h.Eval(`dbs.forEach((db) => db.close()), ""`)
		h.save()
	}
	h.birth(3, "Bé Bản Nháp")
	h.shows("Bản nháp giữ lúc")

	// The first row has never left the phone.
	h.Go(w.url + "/?")
	h.title("Sổ dân số")
	h.Until(`import("/store.js").then(async (s) => {
		const db = await s.openDB(), [[draft]] = await s.readAll(db, "draft"), puts = [["meta", "numbers", "x"]];
		for (const [name, key] of [["changes", 1], ["book", "book"], ["book", "fates"], ["draft", draft]]) {
			const box = await s.read(db, name, key);
			new Uint8Array(box.data)[3] ^= 1;
			puts.push([name, key, box]);
		}
		await s.write(db, puts);
		localStorage.setItem("used", "{");
		return "damaged";
	})`, "damaged")
	h.fill("Mã PIN 6 số", pin)
	h.shows("Bộ nhớ máy bị hỏng ở 1 lần ghi")
	h.looked("63-damaged")
	w.network(true)
	w.both(h, func() bool { return strings.Contains(h.text(), "Hộ dân") })
	h.birth(3, "Bé Ba")
	h.save()
	w.byHub(h)
	if got := w.children(); !slices.Equal(got, []string{"Bé Ba", "Bé Hai", "Bé Một"}) {
		t.Errorf("the station has %q", got)
	}
	h.tap("Phiếu")
	h.shows("Bé Một")

	h.birth(4, "Bé Bốn")
	h.Until(`new Promise((ok) => { indexedDB.deleteDatabase("tramxa").onsuccess = () => ok("deleted"); })`, "deleted")
	h.tap("Lưu")
	h.Until(`/Vẫn lưu|CHƯA LƯU/.test(document.body.innerText) ? "answered" : ""`, "answered")
	if strings.Contains(h.text(), "Vẫn lưu") {
		h.tap("Vẫn lưu")
	}
	h.shows("CHƯA LƯU")
}

// TestThePhoneResendsALostSlip deletes the station's slip after it was acknowledged.
//
//ci:browsers
func TestThePhoneResendsALostSlip(t *testing.T) {
	w, h := pairedPhone(t)
	h.birth(1, "Bé Một")
	h.save()
	w.byHub(h)
	if err := os.Remove(filepath.Join(w.dir, "slips", fmt.Sprintf("%s_%s.txp", w.slip().Month, w.area))); err != nil {
		t.Fatal(err)
	}
	w.restart()
	if len(w.children()) != 0 {
		t.Fatal("the slip is still there")
	}
	w.both(h, func() bool { return len(w.children()) == 1 })
}

// TestStorageOfTheReleasedAppOpens saves a row and a draft with a released app, then updates the app.
//
//ci:browsers
//ci:history
func TestStorageOfTheReleasedAppOpens(t *testing.T) {
	for _, commit := range []string{"97433b6", "4ee154b", "cf1fd5e5", "4fee564f"} {
		t.Run(commit, func(t *testing.T) { testReleasedStorage(t, commit) })
	}
}

func testReleasedStorage(t *testing.T, commit string) {
	dir := t.TempDir()
	extract := exec.Command("sh", "-c", `git -C ../.. archive "$1":localui/phonesite/app | tar -x -C "$0"`, dir, commit)
	if out, err := extract.CombinedOutput(); err != nil {
		t.Skipf("skipped: the released commit is not in this clone: %s", out)
	}
	released, err := phonesite.NewSite(os.DirFS(dir))
	if err != nil {
		t.Fatal(err)
	}
	w := newFixture(t)
	w.noRules.Store(true)
	w.serve(released)
	profile := browsertest.NewProfileDir(t)
	h := newThumb(t, start(t, profile))
	h.pair(w, w.invite())
	h.installed()
	w.network(false)
	h.birth(1, "Bé Một")
	h.save()
	h.birth(2, "Bé Hai")
	h.shows("Bản nháp giữ lúc")

	w.release(h)
	h.browser.Kill()
	h = newThumb(t, start(t, profile))
	h.Go(w.url)
	h.Until(releaseMark, "·")
	h.fill("Mã PIN 6 số", pin)
	h.tap("Ghi tiếp")
	h.shows("Đã lấy lại phần đang ghi dở")
	h.save()
	w.byHub(h)
	h.shows(readyText)
	if got := w.children(); !slices.Equal(got, []string{"Bé Hai", "Bé Một"}) {
		t.Errorf("the station has %q", got)
	}
}
