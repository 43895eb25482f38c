package pagetest

import (
	"bytes"
	"errors"
	"io"
	"mime/multipart"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"net/url"
	"strings"
	"time"

	"tramxa/appliance/fieldwork/phonemsg"
	"tramxa/appliance/lib/evidence"
	"tramxa/localui"
)

// Browser is an HTTP client with cookies: a browser without JavaScript.
type Browser struct {
	Station *Station
	Client  *http.Client
	Sweeps  bool // its requests do not count as tests of their routes
}

// NewBrowser returns a browser that is not logged in.
func (w *Station) NewBrowser() *Browser {
	jar, err := cookiejar.New(nil)
	w.check(err)
	return &Browser{Station: w, Client: &http.Client{Jar: jar}}
}

// Login returns a browser that is logged in as a user of WithUsers.
func (w *Station) Login(login string) *Browser {
	w.T.Helper()
	w.AddAccount(login)
	b := w.NewBrowser()
	if res := b.Post("/dang-nhap", url.Values{"_login": {login}, "_password": {Password}}); res.Status != http.StatusOK {
		w.T.Fatalf("login of %s: status %d", login, res.Status)
	}
	return b
}

// Do sends a request and follows redirects.
func (b *Browser) Do(req *http.Request) Response {
	b.Station.T.Helper()
	if b.Sweeps {
		evidence.Ignore(req)
	}
	res, err := b.Client.Do(req)
	b.Station.check(err)
	defer res.Body.Close()
	body, err := io.ReadAll(res.Body)
	b.Station.check(err)
	page := Response{b.Station.T, res.StatusCode, res.Request.URL.RequestURI(), res.Header, string(body)}
	page.checkRefusal()
	return page
}

// Get requests a path.
func (b *Browser) Get(path string) Response {
	b.Station.T.Helper()
	return b.send(http.MethodGet, path, "", nil)
}

// Post submits a form.
func (b *Browser) Post(path string, form url.Values) Response {
	b.Station.T.Helper()
	return b.send(http.MethodPost, path, "application/x-www-form-urlencoded", strings.NewReader(form.Encode()))
}

func (b *Browser) send(method, path, contentType string, body io.Reader) Response {
	b.Station.T.Helper()
	req, err := http.NewRequest(method, b.Station.Server.URL+path, body)
	b.Station.check(err)
	if contentType != "" {
		req.Header.Set("Content-Type", contentType)
	}
	return b.Do(req)
}

// PostPhoneMessage submits an encrypted phone message as pasted text. It fails the test if err
// is not nil.
func (b *Browser) PostPhoneMessage(sealed []byte, err error) Response {
	b.Station.T.Helper()
	b.Station.check(err)
	return b.Post("/dien-thoai/thu", url.Values{"thu": {phonemsg.EncodeText("Phiếu của chị Blin", sealed)}}).Is(200)
}

// PostBody posts a body that the test has built.
func (b *Browser) PostBody(path, contentType string, body io.Reader) Response {
	b.Station.T.Helper()
	return b.send(http.MethodPost, path, contentType, body)
}

// Upload posts a file in the multipart field "tep".
func (b *Browser) Upload(path string, file []byte) Response {
	b.Station.T.Helper()
	return b.PostFile(path, "tram.tramxa-thu", string(file))
}

// PostFile is like Upload with a file name. An empty name means that no file was chosen.
func (b *Browser) PostFile(at, name, text string) Response {
	b.Station.T.Helper()
	var body bytes.Buffer
	form := multipart.NewWriter(&body)
	part, err := form.CreateFormFile("tep", name)
	if err == nil {
		_, err = part.Write([]byte(text))
	}
	b.Station.check(errors.Join(err, form.Close()))
	return b.send(http.MethodPost, at, form.FormDataContentType(), &body)
}

// UploadList uploads a list of persons and waits until the station has processed it.
func (b *Browser) UploadList(at, name, text string) Response {
	b.Station.T.Helper()
	return b.WaitForTask(b.PostFile(at+"/tep", name, text))
}

// WaitForTask reloads a page until it has no Refresh header, that is, until its background task
// has ended.
func (b *Browser) WaitForTask(a Response) Response {
	b.Station.T.Helper()
	for end := time.Now().Add(Timeout); a.Header.Get("Refresh") != ""; a = b.Get(a.Path) {
		if time.Now().After(end) {
			b.Station.T.Fatalf("%s: timed out waiting for the task:\n%s", a.Path, a.Text())
		}
		time.Sleep(20 * time.Millisecond)
	}
	return a
}

// SignReport signs the report of the given period through the signing page.
func (b *Browser) SignReport(ky string) Response {
	b.Station.T.Helper()
	f := b.Get("/thang/khoa?ky=" + ky).Is(http.StatusOK).HiddenFields()
	f.Set("nguoi-lap", "Trần Văn Nam")
	f.Set("truong-tram", "Nguyễn Thị Hương")
	return b.Post("/thang/khoa", f)
}

// ApproveSlip approves the slip at the path as its page does, and returns that page afterwards.
func (b *Browser) ApproveSlip(at string) Response {
	b.Station.T.Helper()
	b.Post(at, url.Values{"viec": {"xong"}, "da-xem": b.Get(at).HiddenFields()["da-xem"]}).Is(200)
	return b.Get(at).Is(200)
}

// WithSession wraps pages so that every request has the session token. If form is not nil, a
// request for /shot is replaced by a POST of the form that it returns.
func WithSession(pages http.Handler, token string, form func() (string, url.Values)) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/shot" && form != nil {
			action, values := form()
			r = httptest.NewRequest(http.MethodPost, action, strings.NewReader(values.Encode()))
			r.Host, r.RemoteAddr = "127.0.0.1", "127.0.0.1:1"
			r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		}
		for _, practice := range []bool{false, true} {
			r.AddCookie(&http.Cookie{Name: localui.CookieName(r, practice), Value: token})
		}
		pages.ServeHTTP(w, r)
	})
}
