package pagekit

import (
	"cmp"
	"errors"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"

	"tramxa/appliance/access"
	"tramxa/appliance/lib/tablewriter"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui"
)

// DownloadButton returns a button that downloads the named list, posting the given values as hidden fields.
func (s *Station) DownloadButton(w localui.Localizer, list string, of url.Values) *localui.Download {
	d := &localui.Download{Action: "/tai-ve/" + list, Tap: s.InPractice, Files: []localui.DownloadFile{{Format: "xlsx"}, {Format: "csv"}}}
	for _, name := range slices.Sorted(maps.Keys(of)) {
		d.Hidden = append(d.Hidden, localui.HiddenField{Name: name, Value: of.Get(name)})
	}
	for i, p := range access.Purposes {
		d.Purposes = append(d.Purposes, localui.OptionView{Value: p, Label: w.Text("purpose." + p), On: i == 0})
	}
	return d
}

// ListWriter writes the requested list and returns the file's name without extension.
type ListWriter func(r *http.Request, v *localui.Visit, out tablewriter.Writer) (name string, err error)

// DownloadHandler returns a handler that sends a list as a file, and logs the access with its purpose.
// title is a locale key.
func (s *Station) DownloadHandler(list, title string, write ListWriter) localui.Handler {
	return func(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
		return SendTable(w, r, v.Text(title), func(purpose string, out tablewriter.Writer) (string, error) {
			name, err := write(r, v, out)
			if err != nil {
				return "", err
			}
			return name, s.Actions(v).LogExport(r.Context(), v.Caller(), list, purpose)
		})
	}
}

// SendTable answers a DownloadButton. It builds the whole file before it sends the first byte. write
// must log the access, and returns the file's name without extension.
func SendTable(w http.ResponseWriter, r *http.Request, title string, write func(purpose string, out tablewriter.Writer) (string, error)) error {
	var b tablewriter.Buffer
	format := r.PostForm.Get("kieu")
	out, err := tablewriter.New(format, &b, title)
	if err != nil {
		return localui.ErrBadInput
	}
	name, err := write(r.PostForm.Get("muc-dich"), out)
	if err != nil {
		return err
	}
	if err := out.Close(); err != nil {
		return err
	}
	localui.SetAttachment(w, tablewriter.ContentType(format), name+"."+format)
	w.Header().Set("Content-Length", strconv.Itoa(b.Len()))
	_, _ = b.WriteTo(w)
	return nil
}

// MaxExport is the maximum number of persons that one search exports.
const MaxExport = 100_000

// PersonWriter writes persons to a table file, with numbers masked as on the pages.
type PersonWriter struct {
	localui.Localizer
	book  *register.View
	today population.Date
	out   tablewriter.Writer
	Err   error
}

// NewPersonWriter writes the header row to out and returns a writer for the other rows.
func (s *Station) NewPersonWriter(book *register.View, v *localui.Visit, out tablewriter.Writer) *PersonWriter {
	l := &PersonWriter{Localizer: v.Localizer, book: book, today: s.Status().Today, out: out}
	var heads []string
	for _, key := range []string{"f.name", "f.born", "col.age", "f.sex", "f.relation", "f.area", "f.hamlet", "f.household_number", "f.address", "f.number", "col.state"} {
		heads = append(heads, v.Text(key))
	}
	l.Err = out.Row(heads...)
	return l
}

// Add writes p's row to the table file. It does nothing if p is nil or an earlier write failed.
func (l *PersonWriter) Add(p *population.Person) {
	if l.Err != nil || p == nil {
		return
	}
	line := l.PersonLineWithHousehold(l.book, p, l.today)
	var area, hamlet, number, address string
	if h := l.book.Household(p.Household()); h != nil && p.Active() {
		number, address = h.Number.String(), h.Address
		if a := l.book.Area(h.Area); a != nil {
			area, hamlet = strconv.FormatUint(uint64(a.Number), 10), a.Hamlet
		}
	}
	state := cmp.Or(line.State, l.Text("state.here"))
	l.Err = errors.Join(l.out.Row(p.Name, p.Born.Vi(), line.Age, line.Sex, line.Relation, area, hamlet, number, address, line.Number, state), l.book.Err())
}
