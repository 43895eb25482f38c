package bookpages

import (
	"net/http"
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
	s.Handle("POST /tai-ve/so", access.Write, s.downloadRegister)
	s.Handle("POST /tai-ve/tim", access.Read, s.DownloadHandler("search", "export.search", s.writeSearch))
}

func (s *Pages) downloadRegister(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	return pagekit.SendTable(w, r, v.Text("export.register"), func(purpose string, out tablewriter.Writer) (string, error) {
		_, err := export.Register(r.Context(), s.Actions(v), v.Caller(), export.Request{Purpose: purpose}, out)
		return "so-a0-" + s.Today().String(), err
	})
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
