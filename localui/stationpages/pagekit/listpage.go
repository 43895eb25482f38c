package pagekit

import (
	"net/http"
	"path"

	"tramxa/appliance/access"
	"tramxa/appliance/lib/tablewriter"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui"
)

// ListPage describes a page that is a single List, and its download. Its texts are locale keys.
type ListPage struct {
	Path  string // path; the download is at /tai-ve/ plus its last element
	Title string
	About string
	Empty string // shown if the list has no rows
	Sheet string // title in the file
	File  string // file name, before the date
	Log   string // name of the list in the access log
	List  func(book *register.View, w localui.Localizer) (*localui.List, error)
}

// ListBody is the data of the page template "list".
type ListBody struct {
	Up                  localui.Link // the page above, if the site map lacks it
	Title, About, Empty string
	List                *localui.ListView
	Save                *localui.Download
}

// HandleList registers a list page and its download for the roles. Both are recorded in the access log.
func (s *Station) HandleList(p ListPage, roles []population.Role) {
	file := path.Base(p.Path)
	s.Handle("GET "+p.Path, roles, func(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
		q := r.URL.Query()
		b := ListBody{Title: v.Text(p.Title), About: v.Text(p.About), Empty: v.Text(p.Empty)}
		err := s.View(r.Context(), func(book *register.View) error {
			l, err := p.List(book, v.Localizer)
			if err != nil || l.Count == 0 {
				return err
			}
			b.List = l.View(v.Localizer, p.Path, nil, q, "")
			b.Save = s.DownloadButton(v.Localizer, file, l.Params(q))
			return nil
		})
		if err != nil {
			return err
		}
		if err := s.LogAccess(r.Context(), v, access.List(p.Log), 0); err != nil {
			return err
		}
		return s.Show(w, v, http.StatusOK, "list", b.Title, b)
	})
	s.Handle("POST /tai-ve/"+file, roles, s.DownloadHandler(p.Log, p.Sheet, func(r *http.Request, v *localui.Visit, out tablewriter.Writer) (string, error) {
		err := s.View(r.Context(), func(book *register.View) error {
			l, err := p.List(book, v.Localizer)
			if err != nil {
				return err
			}
			return l.Write(v.Localizer, r.PostForm, out)
		})
		return p.File + "-" + s.Today().String(), err
	}))
}
