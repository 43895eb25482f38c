package stationpages

import (
	"bytes"
	"errors"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/exchange/export"
	"tramxa/appliance/lib/tablewriter"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
)

// exportRoutes are the downloads. They are posted: what somebody searched for
// stands in no address, and a page fetched ahead writes nothing into the access log.
func (s *station) exportRoutes() {
	s.Handle("POST /tai-ve/so", rolesWrite, s.download("register", "export.register", s.writeRegister))
	s.Handle("POST /tai-ve/thang", rolesAll, s.download("month", "export.month", s.writeMonth))
	s.Handle("POST /tai-ve/tim", rolesRead, s.download("search", "export.search", s.writeSearch))
}

// downloadView is the button that saves a list as a file; see the template
// "download".
type downloadView struct {
	Action   string
	Hidden   []localui.KeptField
	Purposes []localui.OptionView
	Tap      bool // of the practice commune
}

func (s *station) downloadView(w localui.Words, list string, of url.Values) *downloadView {
	d := &downloadView{Action: "/tai-ve/" + list, Tap: s.Entered}
	for _, name := range slices.Sorted(maps.Keys(of)) {
		d.Hidden = append(d.Hidden, localui.KeptField{Name: name, Value: of.Get(name)})
	}
	for i, p := range export.Purposes() {
		d.Purposes = append(d.Purposes, localui.OptionView{Value: p, Label: w.Text("purpose." + p), On: i == 0})
	}
	return d
}

// listWriter writes a list that was asked for and names the file, without ending.
type listWriter func(r *http.Request, v *localui.Visit, out tablewriter.Writer) (name string, err error)

// download answers a list as a file.
func (s *station) download(list, title string, write listWriter) localui.Handler {
	return func(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
		return s.handOut(w, r, v, list, v.Text(title), write)
	}
}

// handOut answers a list as a file. It is made whole before the first byte goes out,
// and kept in the access log with its purpose before that.
func (s *station) handOut(w http.ResponseWriter, r *http.Request, v *localui.Visit, list, title string, write listWriter) error {
	format, purpose := r.PostForm.Get("kieu"), r.PostForm.Get("muc-dich")
	if !slices.Contains(export.Purposes(), purpose) {
		return localui.ErrBadInput
	}
	var b bytes.Buffer
	out, err := tablewriter.New(format, &b, title)
	if err != nil {
		return localui.ErrBadInput
	}
	name, err := write(r, v, out)
	if err != nil {
		return err
	}
	if err := out.Close(); err != nil {
		return err
	}
	if err := s.looked(r.Context(), v, LookExport+":"+list+":"+purpose, 0); err != nil {
		return err
	}
	sendFile(w, name+"."+format, tablewriter.Type(format), b.Bytes())
	return nil
}

// sendFile answers a file to be saved; its name is ours and has no quotes.
func sendFile(w http.ResponseWriter, name, kind string, b []byte) {
	w.Header().Set("Content-Type", kind)
	w.Header().Set("Content-Disposition", `attachment; filename="`+name+`"`)
	w.Header().Set("Content-Length", strconv.Itoa(len(b)))
	_, _ = w.Write(b)
}

// writeRegister writes the whole book. Mục II goes with it only for the station's own work and
// for a move to another machine, and is then logged as a reading of health data.
func (s *station) writeRegister(r *http.Request, v *localui.Visit, out tablewriter.Writer) (string, error) {
	health := slices.Contains([]string{"work", "move"}, r.PostForm.Get("muc-dich"))
	err := s.view(r.Context(), func(book *register.View) (err error) {
		if health {
			_, health, err = export.WithHealth(book, out, s.today())
		} else {
			_, err = export.Register(book, out)
		}
		return err
	})
	if err == nil && health {
		err = s.looked(r.Context(), v, LookHealth, 0)
	}
	return "so-a0-" + s.o.Status().Today.String(), err
}

// writeMonth writes who stands behind a number of the month.
func (s *station) writeMonth(r *http.Request, v *localui.Visit, out tablewriter.Writer) (string, error) {
	o, err := s.monthOptions(r.PostForm)
	if err != nil {
		return "", err
	}
	code := r.PostForm.Get("so")
	err = s.view(r.Context(), func(book *register.View) error {
		rep, err := report.Compute(book, o)
		if err != nil {
			return err
		}
		if ofHealth(rep, code) {
			return localui.ErrForbidden
		}
		ids, err := report.People(book, o, code)
		if err != nil {
			return localui.ErrNotFound
		}
		list := s.newPeople(book, v, out)
		for _, id := range ids {
			list.add(book.Person(id))
		}
		return list.err
	})
	return "danh-sach-" + report.Months{From: o.From, To: o.To}.String() + "-" + strings.ReplaceAll(code, ".", "-"), err
}

// writeSearch writes all that a search finds, not only the page that is shown.
func (s *station) writeSearch(r *http.Request, v *localui.Visit, out tablewriter.Writer) (string, error) {
	text := strings.TrimSpace(r.PostForm.Get("q"))
	areas := []population.ID{0}
	if v.User.Role == population.RoleCollaborator {
		areas = v.User.Areas
	}
	err := s.view(r.Context(), func(book *register.View) error {
		list, cut := s.newPeople(book, v, out), false
		for _, area := range areas {
			hits, more, err := book.Search(register.Query{Text: text, Area: area, Active: r.PostForm.Get("tat-ca") == "", Limit: maxExport})
			if err != nil {
				return err
			}
			cut = cut || more
			for _, h := range hits {
				list.add(h.Person)
			}
		}
		if cut && list.err == nil {
			list.err = out.Row(v.Text("export.cut"))
		}
		return list.err
	})
	return "tim-kiem-" + s.o.Status().Today.String(), err
}

// maxExport bounds the persons of one search.
const maxExport = 100_000

// people writes persons with the columns that lists have on the pages, numbers
// masked as they are there.
type people struct {
	localui.Words
	book  *register.View
	today population.Date
	out   tablewriter.Writer
	err   error
}

func (s *station) newPeople(book *register.View, v *localui.Visit, out tablewriter.Writer) *people {
	l := &people{Words: v.Words, book: book, today: s.o.Status().Today, out: out}
	var heads []string
	for _, key := range []string{"f.name", "f.born", "col.age", "f.sex", "f.relation", "f.area", "f.hamlet", "f.household_number", "f.address", "f.number", "col.state"} {
		heads = append(heads, v.Text(key))
	}
	l.err = out.Row(heads...)
	return l
}

func (l *people) add(p *population.Person) {
	if l.err != nil || p == nil {
		return
	}
	line := l.InHousehold(l.book, p, l.today)
	var area, hamlet, number, address string
	if h := l.book.Household(p.Household()); h != nil && p.Active() {
		number, address = h.Number.String(), h.Address
		if a := l.book.Area(h.Area); a != nil {
			area, hamlet = strconv.FormatUint(uint64(a.Number), 10), a.Hamlet
		}
	}
	state := line.State
	if state == "" {
		state = l.Text("state.here")
	}
	l.err = errors.Join(l.out.Row(p.Name, p.Born.Vi(), line.Age, line.Sex, line.Relation, area, hamlet, number, address, line.Number, state), l.book.Err())
}
