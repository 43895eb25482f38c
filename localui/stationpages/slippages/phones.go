package slippages

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"tramxa/appliance/access"
	"tramxa/appliance/clock"
	"tramxa/appliance/codelist"
	"tramxa/appliance/fieldwork/phonemsg"
	"tramxa/appliance/fieldwork/phones"
	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/lib/diskspace"
	"tramxa/appliance/population"
	"tramxa/appliance/population/territory"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/localui"
	"tramxa/localui/phonesync"
	"tramxa/localui/stationpages/pagekit"
)

// inviteTimeout bounds the exchange with the hub after an invitation is created.
const inviteTimeout = 8 * time.Second

// Phones holds the dependencies of the pages that manage collaborators' phones.
type Phones struct {
	Post *phonesync.Syncer
	// Site returns the URL of the province's site for phones, or "" if there is none or it is
	// not known yet.
	Site func() string
	// Fetch exchanges phone messages with the hub now. It is nil without a hub.
	Fetch func(ctx context.Context) error
	// Altered reports whether the hub serves a phone app that differs from the released one. It
	// may be nil.
	Altered func() bool
	// Unknown reports whether the hub serves the app of another release, which this station
	// cannot verify.
	Unknown func() bool
}

func (s *Pages) phoneRoutes() {
	if s.Phones == nil || s.Slips == nil {
		return
	}
	s.Handle("GET "+pagekit.PhonesPath, access.Write, func(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
		return s.phonesShow(w, r, v, phonesBody{})
	})
	s.Handle("POST "+pagekit.PhonesPath, access.Write, s.phoneInvite)
	s.Handle("GET "+pagekit.PhonesPath+"/giay-moi", access.Write, s.printInvitations)
	s.Handle("POST "+localui.PhoneMessagesPath, access.Write, s.phoneMessages)
	s.Handle("POST "+localui.ScanQRPath, access.Write, readPicture)
	s.Handle("GET "+pagekit.PhonesPath+"/{id}", access.Write, func(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
		return s.phoneShow(w, r, v, "")
	})
	s.Handle("GET "+pagekit.PhonesPath+"/{id}/tep", access.Write, s.phoneFile)
	s.Handle("GET "+pagekit.PhonesPath+"/{id}/ma", access.Write, s.phoneCodesPage)
	s.Handle("POST "+pagekit.PhonesPath+"/{id}", access.Write, s.phonePost)
	s.Handle("GET "+pagekit.PostsPath, access.Head, func(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
		return s.showPosts(w, r, v, population.Post{}, "")
	})
	s.Handle("POST "+pagekit.PostsPath, access.Head, s.changePost)
}

type phonesBody struct {
	status int // of the response, if a write has failed

	Corrections []phoneCorrection
	ListClosed  bool // the user asked for the closed phones

	Counts  phoneCounts
	People  []phonePerson
	Posts   []phoneLine // the browsers of health posts
	Closed  []phoneLine
	Late    []phoneLate
	Odd     []string
	Alone   int  // areas without a collaborator
	Invites bool // the page has a button that invites
	Health  bool
	Fetches bool
	Unknown bool // the served app cannot be verified
	Site    string
	Wrong   string
	Said    []string // results of the messages just imported
	Codes   string   // QR codes scanned so far, one per line
	Missing string   // numbers of the codes still to scan
}

type phoneLine struct {
	Href, Name string
	Who        string
	State      slipState
	Heard      string
	Waits      string // note on undelivered data, in either direction
}

// phoneLate is a row that arrived too late for its slip.
type phoneLate struct {
	Post, Ref string
	Who, Slip string
	Table     string
	Cells     []string
	Why       string
	Home      string // URL of the household, for correcting the book directly
	Movable   bool
}

func phoneHref(one phones.Phone) string {
	return pagekit.PhonesPath + "/" + hex.EncodeToString(one.Box)
}

// phonesShow lists the phones and the posts' browsers, with the rows from them that await the officer.
func (s *Pages) phonesShow(w http.ResponseWriter, r *http.Request, v *localui.Visit, b phonesBody) error {
	b.Unknown = s.Phones.Unknown != nil && s.Phones.Unknown()
	b.Health = s.SupportsHealthData()
	b.Fetches = s.Phones.Fetch != nil
	b.Site = s.Phones.Site()
	b.ListClosed = r.URL.Query().Has("da-dong")
	if err := s.LogAccess(r.Context(), v, access.List("phones"), 0); err != nil {
		return err
	}
	list, err := s.Phones.Post.List(v.Caller())
	if err != nil {
		return err
	}
	err = s.View(r.Context(), func(book *register.View) error {
		s.addPeople(&b, v, book, list)
		for _, phone := range list {
			if phone.Post != 0 && !phone.Closed {
				b.Posts = append(b.Posts, s.phoneLine(v, book, phone))
			}
			if phone.Closed && phone.Number != 0 {
				b.Closed = append(b.Closed, s.phoneLine(v, book, phone))
			}
			for _, l := range phone.Late {
				if !l.IsCorrection() {
					b.Late = append(b.Late, s.phoneLate(v.Localizer, book, phone, l))
				}
			}
		}
		for _, a := range book.Territory().Areas(territory.Now) {
			if !a.Closed && a.Collaborator.Number == 0 {
				b.Alone++
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	if b.Corrections, err = s.phoneCorrections(r.Context(), v, list); err != nil {
		return err
	}
	for _, o := range slices.Backward(s.Phones.Post.Phones().Mailbox().Odd) {
		b.Odd = append(b.Odd, v.Clock(o.At, s.Status().Now)+": "+v.Text("phone.took."+o.Why))
	}
	return s.Show(w, v, cmp.Or(b.status, localui.FormStatus(b.Wrong)), "phones", v.Text("phone.title"), b)
}

// phoneLine describes a phone or an invitation: its owner, its state and what it still has to send.
func (s *Pages) phoneLine(v *localui.Visit, book *register.View, phone phones.Phone) phoneLine {
	now := s.Status().Now
	l := phoneLine{Href: phoneHref(phone), Name: v.Text("phone.invited"), Heard: v.Clock(phone.Heard, now)}
	if u := book.User(phone.User); u != nil {
		l.Who = u.Name
	}
	if phone.Post != 0 {
		l.Who = book.Post(phone.Post).Name + " · " + l.Who
	}
	paired := phone.Number != 0
	for _, f := range book.Phones() {
		if paired && f.Number == phone.Number {
			l.Name = cmp.Or(f.Name, v.Text("phone.one"))
		}
	}
	const quiet = 35 // days; longer means a missed monthly meeting
	daysLeft := int(phone.Until) - int(phonemsg.UnixDay(now))
	daysSilent := int(now.Sub(phone.Heard).Hours() / 24)
	switch {
	case phone.Closed:
		l.State = slipState{"off", v.Text("phone.closed")}
	case phone.Retiring:
		l.State = slipState{"info", v.Text("phone.retiring")}
	case !paired && (daysLeft < 0 || phone.InvitedInFuture(now)):
		l.State = slipState{"warn", v.Text("phone.over")}
	case !paired:
		l.State = slipState{"info", v.Text("phone.left", "n", max(daysLeft, 1))}
	case daysSilent > quiet:
		l.State = slipState{"warn", v.Text("phone.silent", "n", daysSilent)}
	default:
		l.State = slipState{"good", v.Text("phone.works")}
	}
	// A device acknowledges a message only with its next own one, so a phone in order is nearly always behind.
	unread := phone.Down > phone.Got && !phone.Closed
	switch missing := phoneMissing(v.Localizer, phone); {
	case len(missing) > 0:
		l.Waits = v.Text("phone.missing", "months", strings.Join(missing, ", "))
	case phone.Retiring && !phone.Closed:
		l.Waits = v.Text("phone.retiring_next")
	case phone.Book.Incomplete && !phone.Closed:
		l.Waits = v.Text("posts.old_app")
	case phone.Post != 0 && unread:
		l.Waits = v.Text("posts.not_read")
	}
	return l
}

// phoneMissing returns the months of the slips for which the phone has changes that have not arrived.
func phoneMissing(w localui.Localizer, one phones.Phone) (months []string) {
	for _, s := range one.Slips {
		if s.Known > s.Last && !slices.Contains(months, w.Period(s.Month)) {
			months = append(months, w.Period(s.Month))
		}
	}
	return months
}

func (s *Pages) phoneInvite(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	switch r.PostForm.Get("viec") {
	case "nhan":
		return s.phoneFetch(w, r, v)
	case "moi-tat-ca":
		return s.inviteAll(w, r, v)
	}
	user, err := strconv.ParseUint(r.PostForm.Get("nguoi"), 10, 32)
	if err != nil {
		return localui.ErrBadInput
	}
	old := cmp.Or(phonesync.OldPhone(r.PostForm.Get("may-cu")), phonesync.KeepOld)
	one, err := s.Phones.Post.InviteReplacement(r.Context(), v.Caller(), uint32(user), r.PostForm.Get("suc-khoe") != "", old)
	if err != nil {
		return s.inviteFailed(w, r, v, err)
	}
	return s.openInvitation(w, r, one)
}

// inviteFailed explains an error of Invite, or returns it.
func (s *Pages) inviteFailed(w http.ResponseWriter, r *http.Request, v *localui.Visit, err error) error {
	switch {
	case errors.As(err, new(*registrar.LevelError)):
		return s.phonesShow(w, r, v, phonesBody{Wrong: v.Text("phone.not_yet") + " " + s.DataLevelMessage(v.Localizer)})
	case errors.Is(err, phonesync.ErrNoAreas):
		return s.phonesShow(w, r, v, phonesBody{Wrong: v.Text("phone.no_areas")})
	case errors.Is(err, phonesync.ErrTooManyInvitations):
		return s.phonesShow(w, r, v, phonesBody{Wrong: v.Text("phone.too_many")})
	case errors.Is(err, phonesync.ErrWhichWasLost):
		return s.phonesShow(w, r, v, phonesBody{Wrong: v.Text("phone.which_lost")})
	case errors.Is(err, phonesync.ErrNotCollaborator), errors.Is(err, phonesync.ErrOldPhone):
		return localui.ErrBadInput
	}
	return err
}

// openInvitation redirects to the page of a new invitation.
func (s *Pages) openInvitation(w http.ResponseWriter, r *http.Request, one phones.Phone) error {
	if s.Phones.Fetch != nil { // get the site's address, and register the code with the hub
		ctx, cancel := context.WithTimeout(r.Context(), inviteTimeout)
		defer cancel()
		_ = s.Phones.Fetch(ctx) // the invitation page reports missing data
	}
	return localui.Redirect(w, r, phoneHref(one))
}

func (s *Pages) phoneFetch(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	if s.Phones.Fetch == nil {
		return localui.ErrBadInput
	}
	switch err := s.Phones.Fetch(r.Context()); {
	case diskspace.IsFull(err): // the hub keeps the messages
		return err
	case err != nil:
		s.Log.Info("localui: cannot reach the phone mailbox", "error", err)
		return s.phonesShow(w, r, v, phonesBody{Wrong: v.Text("phone.no_line")})
	}
	return s.phonesShow(w, r, v, phonesBody{Said: []string{v.Text("phone.fetched")}})
}

func (s *Pages) phoneOf(r *http.Request) (one phones.Phone, err error) {
	var id phonemsg.MailboxID
	b, err := hex.DecodeString(r.PathValue("id"))
	if err != nil || copy(id[:], b) != len(b) || len(b) != len(id) {
		return one, localui.ErrNotFound
	}
	one, ok := s.Phones.Post.Phones().Get(id)
	if !ok {
		return one, localui.ErrNotFound
	}
	return one, nil
}

// phonePost revokes a phone, withdraws an invitation, or decides on a correction or a row that arrived too late.
func (s *Pages) phonePost(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	one, err := s.phoneOf(r)
	if err != nil {
		return err
	}
	ref := r.PostForm.Get("ten")
	switch r.PostForm.Get("viec") {
	case "dong":
		reason, e := strconv.ParseUint(r.PostForm.Get("ly-do"), 10, 8)
		if _, ok := codelist.Lookup(codelist.PhoneClosed, population.Code(reason)); e != nil || !ok {
			return localui.ErrBadInput
		}
		err = s.Phones.Post.RevokePhone(r.Context(), v.Caller(), one.ID(), population.Code(reason))
	case "chuyen":
		_, err = s.Phones.Post.MovePendingRow(r.Context(), one.ID(), ref)
		if errors.Is(err, slip.ErrClosed) {
			return s.phonesShow(w, r, v, phonesBody{Wrong: v.Text("phone.no_open_slip")})
		}
	case "xong":
		err = s.decidePending(r, v, one, false)
	case "dinh-chinh":
		err = s.decidePending(r, v, one, true)
	default:
		err = localui.ErrBadInput
	}
	if key, _ := slipProblem(err); err != nil && key != "" && !errors.Is(err, phonesync.ErrNotPending) {
		s.Log.Error("localui: cannot move a phone's row", "error", err)
		return s.phonesShow(w, r, v, phonesBody{Wrong: v.Text(key)})
	}
	if err != nil && !errors.Is(err, phonesync.ErrNotPending) {
		return err
	}
	return localui.Redirect(w, r, pagekit.PhonesPath)
}

// PhoneTodos returns the home page's to-do lines for corrections, and for rows that arrived too late for their slips.
func (s *Pages) PhoneTodos(v *localui.Visit, _ *register.View) (lines []pagekit.Todo, err error) {
	var corrections, late int
	for _, one := range s.devices() {
		for _, l := range one.Late {
			if l.IsCorrection() {
				corrections++
			} else {
				late++
			}
		}
	}
	if corrections > 0 {
		lines = append(lines, pagekit.Todo{Text: v.Text("correction.title", "n", v.Num(corrections)), Href: pagekit.PhonesPath})
	}
	if late > 0 {
		lines = append(lines, pagekit.Todo{Text: v.Text("phone.todo", "n", v.Num(late)), Href: pagekit.PhonesPath})
	}
	return lines, nil
}

type phoneBody struct {
	phoneLine
	Post     string
	Areas    string
	Health   bool
	Since    string
	App      string
	Invite   *phoneInvitation // nil if used or expired
	Site     string
	Reasons  []localui.OptionView
	Slips    []phoneSlip
	Open     bool
	AtPost   bool // the device is a health post's browser
	Paired   bool // the phone has contacted the station
	Replaces bool // pairing retires the user's old phone
	Retiring bool
	Wrong    string

	OldClosed bool // the user's earlier phones are all closed

	Others      []phoneLine  // the collaborator's other phones and invitations
	Owner       *phonePerson // nil if she cannot be invited again
	OfferHealth bool
}

type phoneSlip struct {
	localui.Link
	Rows    int
	Missing bool
	Done    bool
}

func (s *Pages) phoneShow(w http.ResponseWriter, r *http.Request, v *localui.Visit, wrong string) error {
	phone, err := s.phoneOf(r)
	if err != nil {
		return err
	}
	b := phoneBody{Post: phoneHref(phone), Health: phone.Health, App: phone.App, Site: s.Phones.Site(), Open: !phone.Closed, Paired: phone.Number != 0, Wrong: wrong, Reasons: pagekit.CodeOptions(v.Localizer, codelist.PhoneClosed)}
	b.Replaces, b.Retiring = phone.Replaces, phone.Retiring
	b.OldClosed = phone.Post == 0 && allClosed(s.devices(), phone.User)
	b.OfferHealth = s.SupportsHealthData()
	list, err := s.Phones.Post.List(v.Caller())
	if err != nil {
		return err
	}
	err = s.View(r.Context(), func(book *register.View) error {
		b.phoneLine = s.phoneLine(v, book, phone)
		if u := book.User(phone.User); phone.Post == 0 && isActiveCollaborator(u) {
			owner := s.phonePerson(v, book, u, list)
			b.Others = slices.DeleteFunc(slices.Clone(owner.Phones), func(l phoneLine) bool { return l.Href == b.Href })
			if owner.Areas != "" {
				b.Owner = &owner
			}
		}
		b.Areas = areaNames(v.Localizer, phonesync.DeviceAreas(book, phone))
		for _, sl := range slices.Backward(phone.Slips) {
			if a := book.Area(sl.Area); a != nil {
				b.Slips = append(b.Slips, phoneSlip{localui.Link{Href: pagekit.SlipURL(sl.Key()), Label: v.AreaName(a) + " · " + v.Period(sl.Month)}, len(sl.Refs), sl.Known > sl.Last, sl.Done})
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	b.Since = phone.Invited.In(clock.Country).Format("02/01/2006")
	title := v.Text("phone.of", "who", b.Who)
	if b.AtPost = phone.Post != 0; b.AtPost {
		title = b.Who
	}
	if b.Invite, err = s.phoneInvitation(r.Context(), v, phone); err != nil {
		return err
	}
	return s.Show(w, v, http.StatusOK, "phone", title, b)
}

// allClosed reports whether user has paired a phone, and all such phones are closed.
func allClosed(devices []phones.Phone, user uint32) bool {
	var found bool
	for _, d := range devices {
		if d.User != user || d.Post != 0 || d.Number == 0 {
			continue
		}
		if !d.Closed {
			return false
		}
		found = true
	}
	return found
}

// AlteredAppTodos returns a warning if the hub serves an altered phone app, which could read
// the collaborators' input.
func (s *Pages) AlteredAppTodos(v *localui.Visit, _ *register.View) ([]pagekit.Todo, error) {
	if s.Phones == nil || s.Phones.Altered == nil || !s.Phones.Altered() {
		return nil, nil
	}
	return []pagekit.Todo{{Text: v.Text("phones.altered"), Href: pagekit.PhonesPath}}, nil
}
