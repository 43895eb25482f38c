package bookpages

import (
	"net/http"
	"slices"
	"strings"

	"tramxa/appliance/access"
	"tramxa/appliance/exchange/export"
	"tramxa/appliance/lib/tablewriter"
	"tramxa/appliance/register"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

// exportRoutes registers the downloads. They use POST so that search text never appears in a
// URL and prefetching adds nothing to the access log.
func (s *Pages) exportRoutes() {
	s.Handle("POST /tai-ve/so", access.Write, s.DownloadHandler("register", "export.register", s.writeRegister))
	s.Handle("POST /tai-ve/tim", access.Read, s.DownloadHandler("search", "export.search", s.writeSearch))
}

// writeRegister exports the whole book. It includes part II (health) only if the purpose is the
// station's own work or a move to another machine, and then logs an access to health data.
func (s *Pages) writeRegister(r *http.Request, v *localui.Visit, out tablewriter.Writer) (string, error) {
	health := slices.Contains([]string{"work", "move"}, r.PostForm.Get("muc-dich"))
	err := s.View(r.Context(), func(book *register.View) (err error) {
		if health {
			_, health, err = export.WriteRegisterWithHealth(book, out, s.Today())
		} else {
			_, err = export.WriteRegister(book, out)
		}
		return err
	})
	if err == nil && health {
		err = s.LogAccess(r.Context(), v, access.KindHealth, 0)
	}
	return "so-a0-" + s.Status().Today.String(), err
}

// writeSearch exports all results of a search, not only the displayed page.
func (s *Pages) writeSearch(r *http.Request, v *localui.Visit, out tablewriter.Writer) (string, error) {
	text := strings.TrimSpace(r.PostForm.Get("q"))
	err := s.View(r.Context(), func(book *register.View) error {
		hits, cut, err := book.Search(register.Query{Text: text, Active: r.PostForm.Get("tat-ca") == "", Limit: pagekit.MaxExport})
		if err != nil {
			return err
		}
		list := s.NewPersonWriter(book, v, out)
		for _, h := range hits {
			list.Add(h.Person)
		}
		if cut && list.Err == nil {
			list.Err = out.Row(v.Text("export.cut"))
		}
		return list.Err
	})
	return "tim-kiem-" + s.Status().Today.String(), err
}
