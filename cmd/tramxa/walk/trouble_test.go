//go:build e2e && linux

package walk

import (
	"os"
	"os/exec"
	"path/filepath"

	"tramxa/cmd/internal/browser"
)

// successor starts the empty PC that replaces s. The head still has her recovery sheet.
func (s *server) successor() *server {
	pc := s.newPC()
	pc.sheet = s.sheet
	return pc.start()
}

// oldDisk brings a station back from the disk of a dead PC, and from a backup.
func oldDisk(w *world) {
	old := w.newStation(nil)
	old.run("", "backup "+root+"/backup")
	old.stop()
	drive := plugDrive("disk")
	for _, source := range []string{filepath.Dir(old.base), root + "/backup"} {
		must(exec.Command("mv", source, drive+"/old").Output())
		pc := old.successor()
		pc.newWalker().walk("/cai-dat/khoi-phuc", "^/(cai-dat/(khoi-phuc|mo)|bat-dau)$").expect("^/cai-dat/mo")
		pc.checkBook()
		pc.stop()
		must(0, os.RemoveAll(drive+"/old"))
	}
}

// spoil overwrites the files that match a pattern.
func (w *world) spoil(pattern string) {
	names := must(filepath.Glob(pattern))
	if len(names) == 0 {
		w.Fatalf("got no file %s, want one to damage", pattern)
	}
	for _, name := range names {
		must(0, os.WriteFile(name, []byte("damaged"), 0o600))
	}
}

// damage destroys one kind of file after another, with its second copy, and lets the head repair the station.
func damage(w *world) {
	s := w.newStation(nil)
	s.run("", "station backup use "+plugDrive("usb"))
	for _, d := range []struct{ files, repair string }{
		{s.keyFile() + "*", "keys"},
		{s.dir + "/tramxa.toml", "previous"},
		{s.dir + "/tramxa.toml*", "defaults"},
		{s.dir + "/accounts.json*", "accounts"},
	} {
		s.stop()
		w.spoil(d.files)
		s.start().newWalker().walk("/", "^/(sua-chua|bat-dau)").expect("viec=" + d.repair)
		s.checkBook()
	}
}

// damagedRecords destroys a slip, and then the journal of a station whose backup is not at hand.
func damagedRecords(w *world) {
	s := w.newStation(nil)
	head := s.newWalker()
	slip := head.open("/phieu-thu-tin").find(browser.Attr("class", "lead"))[0].FirstChild
	head.pressTwice(head.buttonAt(browser.Get(slip, "href"), "viec=dong bang=1 "), filledIn)
	s.stop()
	must(0, os.RemoveAll(s.base+"/backups"))
	w.spoil(s.dir + "/*/*_*.txp")
	s.start().newWalker().walk("/ky-thuat", "^/(ky-thuat$|ky-thuat/kiem-tra|tep-hong)").expect("^/tep-hong .*chap-nhan")

	const away = root + "/backups"
	// On a stopped station, each command writes a segment of its own.
	loseSegment := func(fromEnd int, logins ...string) {
		s.stop()
		for _, login := range logins {
			s.run(password, "station user add "+login+" --name Mai --role officer")
		}
		s.start().run("", "station backup now")
		s.stop()
		must(0, os.RemoveAll(away))
		must(0, os.Rename(s.base+"/backups", away))
		must(0, os.RemoveAll(s.dir+"/view"))
		segments := must(filepath.Glob(s.dir + "/journal/*/lane0/*.txj"))
		w.spoil(segments[len(segments)-fromEnd])
		s.start()
	}
	loseSegment(1, "mai")
	s.newWalker().walk("/", "^/(sua-chua|mat-ban-ghi)").expect("^/mat-ban-ghi")

	loseSegment(2, "nga", "oanh")
	s.newWalker().walk("/", "^/sua-chua")
	must(0, os.RemoveAll(s.base+"/backups"))
	must(0, os.Rename(away, s.base+"/backups"))
	s.newWalker().walk("/", "^/sua-chua").expect("viec=journal")
	s.checkBook()
}

// rolledBack puts an image of the disk back twice. The second time, a user writes before the backups are at hand.
func rolledBack(w *world) {
	s := w.newStation(nil)
	const image, away, page = root + "/image", root + "/backups", "/trang-thai/so-thieu"
	s.stop()
	must(exec.Command("cp", "-a", s.dir, image).Output())
	goBack := func() {
		s.stop()
		must(0, os.RemoveAll(s.dir))
		must(exec.Command("cp", "-a", image, s.dir).Output())
	}
	s.start().run(password, "station user add mai --name Mai --role officer")
	s.run("", "station backup now")
	goBack()
	s.start().newWalker().walk(page, "^"+page).expect("viec=da-xem")

	goBack()
	must(0, os.Rename(s.base+"/backups", away))
	s.run(password, "station user add nga --name Nga --role officer")
	must(0, os.Rename(away, s.base+"/backups"))
	s.start().newWalker().walk(page, "^("+page+"|/ghi-lai)").expect("viec=lay-lai")
	s.checkBook()
}

// theft reports a theft by mistake, so that the PC needs new keys, and then a real one.
func theft(w *world) {
	hub := w.newHub()
	hub.addOperators()
	s := w.newStation(hub)
	head := s.newWalker().knowing("invitation", hub.ask("hub station 1 stolen", "code"))
	head.walk("/trang-thai", "^/trang-thai/.*khoa").expect(`\(typed\)`)
	s.checkBook()
	s.run("", "station sync")
	s.stop()

	pc := s.successor()
	head = pc.newWalker().knowing("invitation", hub.ask("hub station 1 stolen", "code")).knowing("station", "1")
	head.walk("/cai-dat/mat-cap", "^/cai-dat/mat-cap").expect(`\(typed\)`)
	pc.sheet = s.sheet // the old sheet opens the hub's copy
	head.walk("/cai-dat/tu-tinh", "^/(cai-dat/(tu-tinh|mo)|bat-dau)$").expect("^/cai-dat/mo")
	pc.checkBook()
	pc.stop()
	hub.newWalker().walk("/tram/1", "^/tram/(1|moi|thu-hoi)").expect("do=stolen")
}

// replacedPC lets the head ask for a replaced PC to be the station again.
func replacedPC(w *world) {
	const page = "/trang-thai/lay-lai-so"
	hub := w.newHub()
	s := w.newStation(hub)
	s.stop()
	hub.run("", "hub station 1 replace")
	head := s.start().newWalker()
	w.await("the warning of a replaced PC", func() bool { return len(head.open("/").find(browser.Attr("href", page))) > 0 })
	head.walk(page, "^"+page).expect("^" + page)
	s.checkBook()
}

// lockedStation switches a station with a lock off and on while a form is open.
func lockedStation(w *world) {
	s := w.newStation(nil)
	s.run("", "station backup use "+plugDrive("usb"))
	s.run(s.sheet, "station lock on")
	powerCycle := func() {
		s.stop()
		must(0, os.RemoveAll(keyMemory))
		must(0, os.Mkdir(keyMemory, 0o700))
		if _, open := s.start().changes(); open {
			w.Fatal("got an open station after power-on, want a locked one")
		}
	}
	other := s.newClient() // a password unlocks the station only after its first login
	other.post(loginRequest(other.get("/dang-nhap"), otherUser))
	head := s.newWalker().knowing("chuc-danh", "Thử Phó trạm")
	head.pressLate(head.buttonAt("/nguoi-ky", "chuc-danh"), powerCycle)
	if got := head.buttonAt("/nguoi-ky", "chuc-danh").prefilled().values.Get("chuc-danh"); got != "Thử Phó trạm" {
		w.Errorf("got the saved title %q, want the one typed before the restart", got)
	}

	powerCycle()
	s.newWalker().walk("/dang-nhap/quen", "^/dang-nhap/quen").expect("^/dang-nhap/quen")
	s.checkBook()
}

// restoredHub restores a hub from its backup, which suspends all access.
func restoredHub(w *world) {
	old := w.newHub()
	old.addOperators()
	w.newStation(old).stop()
	for _, agency := range []string{"Sở", "Phòng", "Ban", "Cục"} {
		old.run("", "hub token issue --purpose thử --agency "+agency)
	}
	old.run("", "hub districts invite --name Pleiku --address "+districtLink)
	code := old.ask("hub backup code", "recovery_code")
	old.run("", "hub backup --to "+root+"/backup")
	old.stop()

	hub := w.hubIn("restored")
	hub.run(code, "hub restore --from backup --code --ca ca.key --page "+hubPages+" --peer "+hubPeer)
	hub.start().awaitLeader()
	hub.run("", "hub access confirm account "+user+" "+otherUser)
	hub.newWalker().walk("/", "^/(sau-khoi-phuc|trang-thai)").expect("^/sau-khoi-phuc .*confirm", "^/sau-khoi-phuc .*revoke")
}
