package sharesite

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"encoding/json"
	"io"
	"net/http"
	"strings"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/lib/tablewriter"
	"tramxa/localui"
	"tramxa/replication/province/opendata"
)

// OpenDataPath is the URL path of the catalogue of open data.
const OpenDataPath = Path + "du-lieu-mo"

func (s *site) addOpenData() {
	s.handle(OpenDataPath, s.openData)
	s.handle(OpenDataPath+"/datapackage.json", s.dataPackage)
	s.handle(OpenDataPath+"/{file}", s.openFile)
}

func (s *site) openData(w http.ResponseWriter, _ *http.Request, words localui.Localizer) error {
	editions, err := opendata.Editions(s.store)
	if err != nil {
		return err
	}
	if len(editions) == 0 {
		return opendata.ErrUnpublished
	}
	return s.show(w, "agency-open", page{Lang: words.Lang, Title: words.Text("open.title"), Editions: editions})
}

func (s *site) openFile(w http.ResponseWriter, r *http.Request, _ localui.Localizer) error {
	m, err := opendata.ParsePeriod(strings.TrimSuffix(r.PathValue("file"), ".csv"))
	if err != nil {
		return opendata.ErrUnpublished
	}
	packed, err := opendata.GzippedCSV(s.store, m)
	if err != nil {
		return err
	}
	var body io.Reader = bytes.NewReader(packed)
	if strings.Contains(r.Header.Get("Accept-Encoding")+",", "gzip,") {
		w.Header().Set("Content-Encoding", "gzip")
	} else if body, err = gzip.NewReader(body); err != nil {
		return err
	}
	localui.SetAttachment(w, tablewriter.ContentType("csv"), "dan-so-"+m.String()+".csv")
	w.Header().Set("Access-Control-Allow-Origin", "*")
	_, _ = io.Copy(w, body) // fails only if the client has disconnected
	return nil
}

// columnKeys maps a column of the files to the key of its description. The others identify the period and place.
var columnKeys = map[string]string{"complete": "open.col_complete", "measure": "open.col_measure",
	"sex": "open.col_parts", "age": "open.col_parts", "value": "open.col_value", "status": "open.col_value"}

func (s *site) dataPackage(w http.ResponseWriter, _ *http.Request, _ localui.Localizer) error {
	editions, err := opendata.Editions(s.store)
	if err != nil || len(editions) == 0 {
		return cmp.Or[error](err, opendata.ErrUnpublished)
	}
	vi, en := s.pages.Locales["vi"], s.pages.Locales["en"]
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Access-Control-Allow-Origin", "*")
	return json.NewEncoder(w).Encode(opendata.DataPackage(editions, vi.Text("open.title")+": "+editions[0].Place, func(column string) i18n.Text {
		key := cmp.Or(columnKeys[column], "open.col_unit")
		return i18n.Text{Vi: vi.Text(key), En: en.Text(key)}
	}))
}
