package localui

import (
	"errors"
	"mime"
	"net/http"
	"strings"
	"time"

	"tramxa/appliance/lib/bounded"
	"tramxa/appliance/lib/tablereader"
	"tramxa/appliance/store/inventory"
)

// An upload describes the files that one URL path accepts.
type upload struct {
	file    int64  // bytes of one file: the smallest limit on its way
	total   int64  // bytes of all files, if that exceeds file
	several bool   // the form takes several files
	accept  string // the extensions that the file dialog offers; "" for all
	advice  string // locale key of the next step after a refusal; "" for "file.check"
}

// tableFiles lists the extensions of the files that package tablereader reads.
const tableFiles = ".xlsx,.xlsm,.xls,.ods,.docx,.csv,.tsv,.txt,.html,.htm,.xml"

var tableUpload = upload{file: tablereader.MaxFile, accept: tableFiles, advice: "file.split"}

// uploads lists every URL path that accepts a file. A number repeats the limit of a package that
// localui does not import; TestUploadLimits compares the two.
var uploads = map[string]upload{
	"/dia-gioi":             tableUpload,
	"/nhap/tep":             tableUpload,
	"/so-lieu-truoc/tep":    {file: tablereader.MaxFile, several: true, accept: tableFiles + ",.zip", advice: "file.split"},
	"/so-danh-sach/tep":     tableUpload,
	"/dot/mau":              {file: tablereader.MaxFile, accept: ".xlsx,.xls,.ods", advice: "file.split"},
	"/dot/nhap":             {file: tablereader.MaxFile, advice: "file.split"},
	"/dot/nhap/tep":         {file: tablereader.MaxFile, advice: "file.split"},
	StaffListPath:           tableUpload,
	CommunesPath:            {file: 16 << 20, accept: tableFiles, advice: "file.split"},
	SignedReportPath:        {file: inventory.MaxSignedPDF, accept: ".pdf", advice: "file.rescan"},
	VitalPath:               {file: 16 << 20, total: 64 << 20, several: true, accept: ".xml,.zip", advice: "file.batches"},
	OutlinesPath:            {file: 32 << 20, total: 64 << 20, several: true, accept: ".json,.geojson,.topojson,.zip", advice: "file.batches"},
	"/bao-cao-giay/tep":     {file: 32 << 20, total: 32 << 20, several: true, accept: tableFiles + ",.zip", advice: "file.batches"},
	CourierReplyPath:        {file: 64 << 20, accept: ".tramxa-thu"},
	CourierUploadPath:       {file: 64 << 20, accept: ".tramxa-thu,.tramxa-goi"},
	PhoneMessagesPath:       {file: 2 << 20, accept: ".txt"},
	ScanQRPath:              {file: 4 << 20},
	DHIS2MappingPath:        {file: 1 << 20},
	SignersPath:             {file: 60_000, accept: ".cer,.crt,.pem,.der,.p7b"},
	"/mau-moi":              {file: 60_000, accept: ".tramxa-tt"},
	InvitationPath:          {file: 64 << 20, accept: ".png,.jpg,.jpeg"},
	"/cai-dat/khu-vuc":      {file: MaxBody},
	"/cai-dat/noi-tinh/tep": {file: MaxBody},
}

// uploadTimeout bounds an upload, which can take minutes on a slow network.
const uploadTimeout = 15 * time.Minute

// UploadLimit returns the size in bytes of the largest file that a URL path accepts, or 0.
func UploadLimit(path string) int64 { return uploads[path].file }

// IsUpload reports whether r has a form with files, at a path that accepts them.
func IsUpload(r *http.Request) bool {
	kind, _, err := mime.ParseMediaType(r.Header.Get("Content-Type"))
	return err == nil && kind == "multipart/form-data" && UploadLimit(r.URL.Path) > 0
}

func bodyLimit(r *http.Request) int64 {
	switch u := uploads[r.URL.Path]; {
	case IsUpload(r):
		return max(u.file, u.total) + MaxBody // for the other fields
	case r.URL.Path == "/ghi/chuyen-di" || r.URL.Path == "/kiem-tra": // the form lists every member of a dormitory
		return 8 * MaxBody
	case strings.HasPrefix(r.URL.Path, "/dot/") && strings.HasSuffix(r.URL.Path, "/sua"): // the form has every text of a questionnaire
		return 8 * MaxBody
	case r.URL.Path == "/bao-cao-giay/luu": // the form may have answers for a year of every commune
		return 4 * MaxBody
	}
	return MaxBody
}

// BodyError converts an error from reading a request's body to ErrTooLarge or ErrBadInput.
func BodyError(err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, ErrTooLarge), errors.As(err, new(*http.MaxBytesError)):
		return ErrTooLarge
	}
	return ErrBadInput
}

// TooLarge returns the page that refuses r for its size.
func (w Localizer) TooLarge(r *http.Request) ErrorPageData {
	if IsUpload(r) {
		return ErrorPageData{Title: w.Text("problem.file_too_large"), Hint: w.uploadRefusal(r.URL.Path)}
	}
	return ErrorPageData{Title: w.Text("problem.too_large"), Hint: w.Text("problem.too_large.hint", "size", w.Size(bodyLimit(r)))}
}

// uploadRefusal names the limits of an upload path and the next step.
func (w Localizer) uploadRefusal(path string) string {
	u := uploads[path]
	advice := w.Text("file.check")
	if u.advice != "" {
		advice = w.Text(u.advice, "total", w.Size(u.total))
	}
	return w.Text("file.too_large", "size", w.Size(u.file), "advice", advice)
}

// Size formats a limit of n bytes without rounding.
func (w Localizer) Size(n int64) string {
	if n%(1<<10) != 0 {
		return w.Text("size.bytes", "n", w.Num(n))
	}
	return bounded.Size(n)
}
