package slippages

import (
	"context"
	"errors"
	"html/template"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/fieldwork/phonemsg"
	"tramxa/appliance/fieldwork/phones"
	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/fieldwork/slipentry"
	"tramxa/appliance/lib/bounded"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui"
	"tramxa/localui/phonesync"
	"tramxa/localui/printout"
)

// offlineInput holds phone messages delivered without a network: a file, pasted text, or the
// texts of QR codes, one per line.
type offlineInput struct{ file, text, codes string }

func readOfflineInput(r *http.Request) (c offlineInput, err error) {
	if !localui.IsUpload(r) {
		return offlineInput{text: r.PostForm.Get("thu"), codes: r.PostForm.Get("ma")}, nil
	}

	for part, err := range localui.UploadParts(r) {
		if err != nil {
			return c, err
		}
		if err := c.add(part); err != nil {
			return c, err
		}
	}
	return c, nil
}

func (c *offlineInput) add(part localui.UploadPart) error {
	b, err := bounded.ReadAll(part, localui.UploadLimit(localui.PhoneMessagesPath), localui.ErrTooLarge)
	if err != nil {
		return localui.BodyError(err)
	}
	switch part.Field {
	case "tep":
		c.file = string(b)
	case "thu":
		c.text = string(b)
	case "ma":
		c.codes = string(b)
	}
	return nil
}

// phoneMessages imports phone messages delivered without a network.
func (s *Pages) phoneMessages(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	c, err := readOfflineInput(r)
	if err != nil {
		return err
	}
	var list [][]byte
	b := phonesBody{}
	if strings.TrimSpace(c.codes) != "" {
		var missing []int
		if list, missing, err = phonemsg.ParseQR(strings.Split(c.codes, "\n")...); missing != nil {
			var parts []string
			for _, n := range missing {
				parts = append(parts, strconv.Itoa(n))
			}
			b.Codes, b.Missing = strings.TrimSpace(c.codes), strings.Join(parts, ", ")
			return s.phonesShow(w, r, v, b)
		}
	} else {
		list, err = phonemsg.ParseText([]byte(c.file + "\n" + c.text))
	}
	if err != nil {
		b.Wrong = v.Text("phone.no_letter")
		return s.phonesShow(w, r, v, b)
	}
	results, err := s.Phones.Post.Import(r.Context(), v.Caller(), list)
	if err != nil {
		s.Log.Error("localui: cannot import a phone message", "error", err)
		b.Wrong, b.status = v.NotSaved(err, "phone.not_taken")
	}
	for _, t := range results {
		said, err := s.describeMessage(r.Context(), v.Localizer, t)
		if err != nil {
			return err
		}
		b.Said = append(b.Said, said)
	}
	return s.phonesShow(w, r, v, b)
}

func (s *Pages) describeMessage(ctx context.Context, w localui.Localizer, t phonesync.Result) (said string, err error) {
	said = w.Text("phone.took." + string(t.Outcome))
	err = s.View(ctx, func(book *register.View) error {
		if u := book.User(t.User); u != nil && t.User != 0 {
			said = u.Name + ": " + said
		}
		if a := book.Area(t.Slip.Area); a != nil && t.Outcome == phonesync.Applied {
			said += " " + w.AreaName(a) + ", " + w.Period(t.Slip.Month)
		}
		return nil
	})
	for _, part := range []struct {
		n   int
		key string
	}{{t.New, "phone.new_rows"}, {t.Removed, "phone.removed_rows"}, {t.Conflicts, "phone.differ_rows"}, {t.Pending, "phone.late_rows"}, {t.Answers, "phone.new_answers"}} {
		if part.n > 0 {
			said += " · " + w.Text(part.key, "n", part.n)
		}
	}
	if t.ClockAhead {
		said += " · " + w.Text("phone.clock_ahead")
	}
	return said, err
}

// phoneFile serves a device's part of the book as a file or, for a post's unpaired browser, its invitation.
func (s *Pages) phoneFile(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	one, err := s.phoneOf(r)
	if err != nil {
		return err
	}
	invitation, err := s.phoneInvitation(r.Context(), v, one)
	if err != nil {
		return err
	}
	if invitation != nil && one.Post != 0 {
		localui.SetAttachment(w, "text/plain; charset=utf-8", "giay-moi.txt")
		_, _ = io.WriteString(w, v.Text("posts.invitation_says")+"\r\n\r\n"+invitation.Link+"\r\n")
		return nil
	}
	b, err := s.Phones.Post.DownloadBook(r.Context(), s.Actions(v), v.Caller(), one.ID())
	if errors.Is(err, phones.ErrNotFound) {
		return localui.ErrNotFound
	}
	if err != nil {
		return err
	}
	localui.SetAttachment(w, "text/plain; charset=utf-8", "so-tramxa-"+s.Today().String()+".txt")
	_, _ = io.WriteString(w, phonemsg.EncodeText(v.Text("phone.file_says"), b...))
	return nil
}

// phoneCodes is the data of a page of QR codes for a phone to scan in order.
type phoneCodes struct {
	phoneLine
	Post  string
	Codes []phoneCode
}

type phoneCode struct {
	Label string
	QR    template.HTML
}

// phoneCodesPage shows the status of a collaborator's slips as QR codes for her phone.
func (s *Pages) phoneCodesPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	one, err := s.phoneOf(r)
	if err != nil {
		return err
	}
	sealed, err := s.Phones.Post.ExportStatus(r.Context(), one.ID())
	if errors.Is(err, phones.ErrNotFound) {
		return localui.ErrNotFound
	}
	var texts []string
	if err == nil {
		texts, err = phonemsg.EncodeQR(sealed)
	}
	if errors.Is(err, phonemsg.ErrTooLarge) {
		return s.phoneShow(w, r, v, v.Text("phone.codes_large"))
	}
	if err != nil {
		return err
	}
	b := phoneCodes{Post: phoneHref(one)}
	err = s.View(r.Context(), func(book *register.View) error { b.phoneLine = s.phoneLine(v, book, one); return nil })
	if err != nil {
		return err
	}
	for i, text := range texts {
		code, err := printout.QRSVG(text)
		if err != nil {
			return err
		}
		b.Codes = append(b.Codes, phoneCode{v.Text("phone.code_n", "n", i+1, "all", len(texts)), code})
	}
	return s.Show(w, v, http.StatusOK, "phonecodes", v.Text("phone.codes_out"), b)
}

// phoneLate describes a phone's row that arrived too late for its slip.
func (s *Pages) phoneLate(w localui.Localizer, book *register.View, one phones.Phone, l phones.PendingRow) phoneLate {
	out := phoneLate{Post: phoneHref(one), Ref: l.Row.Ref, Why: w.Text("phone.why."+string(l.Why), "month", w.Period(l.Month)), Movable: phonesync.CanMoveRow(l), Slip: w.Period(l.Month)}
	if u := book.User(one.User); u != nil {
		out.Who = u.Name
	}
	if a := book.Area(l.Area); a != nil {
		out.Slip = w.AreaName(a) + " · " + out.Slip
	}
	t, ok := slipentry.TableByNumber(l.Row.Table)
	if !ok {
		return out
	}
	row := s.Phones.Post.ResolveRow(book, l)
	out.Table = w.Text(t.Label)
	out.Cells = slipView{Localizer: w, book: s.slipBook(book, slip.Slip{})}.cells(t, row)
	if id, err := population.ParseID(strings.Join(row.Values[slipentry.ColHome], "")); err == nil && book.Household(id) != nil {
		out.Home = "/ho/" + id.String()
	}
	return out
}

// cells returns the nonempty columns of a row as "label: value".
func (sv slipView) cells(t slipentry.Table, r slip.Row) (out []string) {
	shown := sv.book.Display(r)
	for _, c := range t.Columns {
		value := shown[c.Name]
		if value == "" {
			continue
		}
		options := sv.options(c)
		if i := slices.IndexFunc(options, func(o localui.OptionView) bool { return o.Value == value }); i >= 0 {
			_, value, _ = strings.Cut(options[i].Label, " ")
		}
		if c.Kind == slipentry.Persons && value == slipentry.All {
			value = sv.Text("slip.whole")
		}
		out = append(out, sv.label(c)+": "+value)
	}
	return out
}
