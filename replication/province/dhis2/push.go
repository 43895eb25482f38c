package dhis2

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"
	"unicode"

	"tramxa/appliance/lib/i18n"
)

const (
	requestTimeout = 2 * time.Minute
	maxResponse    = 8 << 20
	maxConflicts   = 50 // reported in an Outcome
)

// Server holds the address and credentials of a DHIS2 instance.
type Server struct {
	Address string `json:"address"` // base URL, as used in a browser
	Secret  string `json:"secret"`  // a personal access token, or user:password
}

// Outcome is the response of DHIS2 to an import. Ignored also counts unchanged values and zeros
// that DHIS2 does not store, so only Refused indicates a problem.
type Outcome struct {
	DryRun    bool     `json:"dry_run"` // DHIS2 saved nothing
	Refused   bool     `json:"refused"` // DHIS2 rejected some or all values
	Imported  int      `json:"imported"`
	Updated   int      `json:"updated"`
	Ignored   int      `json:"ignored"`
	Deleted   int      `json:"deleted"`
	Conflicts []string `json:"conflicts,omitempty"` // messages from the server
}

func (s Server) endpoint() (*url.URL, error) {
	u, err := url.Parse(strings.TrimSpace(s.Address))
	if err != nil || len(s.Address) > 200 || u.Hostname() == "" || u.User != nil || u.RawQuery != "" || u.Fragment != "" ||
		u.Scheme != "https" && (u.Scheme != "http" || !net.ParseIP(u.Hostname()).IsLoopback()) {
		return nil, i18n.Errorf("Địa chỉ DHIS2 phải bắt đầu bằng https://, không kèm mật khẩu, dấu ? hay dấu #.",
			"the DHIS2 address must start with https:// and contain no password, ? or #")
	}
	if s.Secret == "" || strings.ContainsFunc(s.Secret, unicode.IsControl) {
		return nil, i18n.Errorf("Hãy nhập mã truy cập cá nhân của DHIS2, hoặc tên:mật khẩu.", "give a personal access token of DHIS2, or user:password, on one line")
	}
	u.Path = strings.TrimSuffix(strings.TrimRight(u.Path, "/"), "/api") + "/api/dataValueSets"
	return u, nil
}

func (s Server) send(ctx context.Context, set Set, dryRun bool) (Outcome, error) {
	body, err := json.Marshal(set)
	if err != nil {
		return Outcome{}, err
	}
	o, err := s.post(ctx, body, true)
	if err != nil || o.Refused || dryRun {
		return o, err
	}
	return s.post(ctx, body, false)
}

func (s Server) post(ctx context.Context, body []byte, dryRun bool) (Outcome, error) {
	u, err := s.endpoint()
	if err != nil {
		return Outcome{}, err
	}
	u.RawQuery = "importStrategy=CREATE_AND_UPDATE&dryRun=" + strconv.FormatBool(dryRun)
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, u.String(), bytes.NewReader(body))
	if err != nil {
		return Outcome{}, err
	}
	req.Header = http.Header{"Content-Type": {"application/json"}, "Accept": {"application/json"}, "Authorization": {"ApiToken " + s.Secret}}
	if user, password, ok := strings.Cut(s.Secret, ":"); ok {
		req.SetBasicAuth(user, password)
	}
	client := http.Client{Timeout: requestTimeout, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	resp, err := client.Do(req)
	if err != nil {
		return Outcome{}, UnreachableError{i18n.Errorf("DHIS2 không trả lời. Hãy xem lại địa chỉ và mạng rồi gửi lại; gửi hai lần không sao. (%v)",
			"DHIS2 does not answer; check the address and the connection, then retry, which is safe: %v", err)}
	}
	defer resp.Body.Close()
	o, err := readOutcome(resp.StatusCode, resp.Body)
	o.DryRun = dryRun
	return o, err
}

// UnreachableError means that the DHIS2 server did not respond.
type UnreachableError struct{ Err *i18n.Error }

func (u UnreachableError) Error() string { return u.Err.Error() }
func (u UnreachableError) Unwrap() error { return u.Err }

// summary is DHIS2's ImportSummary. Since DHIS2 2.38 it is nested in the field Response.
type summary struct {
	Status, Description, Message string
	ImportCount                  *struct{ Imported, Updated, Ignored, Deleted int }
	Conflicts                    []struct{ Object, Value string }
	Response                     *summary
}

func readOutcome(status int, body io.Reader) (Outcome, error) {
	if status == http.StatusUnauthorized || status == http.StatusForbidden {
		return Outcome{}, i18n.Errorf("DHIS2 không nhận mã truy cập này (HTTP %d). Hãy hỏi người quản trị DHIS2.",
			"DHIS2 does not accept this token or password (HTTP %d): ask its administrator", status)
	}
	var s summary
	err := json.NewDecoder(io.LimitReader(body, maxResponse)).Decode(&s)
	if s.Response != nil {
		s = *s.Response
	}
	if err != nil || status != http.StatusConflict && (status != http.StatusOK || s.ImportCount == nil) {
		return Outcome{}, i18n.Errorf("Địa chỉ này không trả lời như DHIS2 (HTTP %d). Hãy xem lại địa chỉ và mã truy cập.",
			"this address does not answer as DHIS2 does (HTTP %d): check address and token", status)
	}
	o := Outcome{Refused: status != http.StatusOK || s.Status != "SUCCESS" || len(s.Conflicts) > 0}
	if c := s.ImportCount; c != nil {
		o.Imported, o.Updated, o.Ignored, o.Deleted = c.Imported, c.Updated, c.Ignored, c.Deleted
	}
	for _, c := range s.Conflicts[:min(len(s.Conflicts), maxConflicts)] {
		o.Conflicts = append(o.Conflicts, sanitize(c.Object+": "+c.Value))
	}
	if o.Refused && len(o.Conflicts) == 0 {
		o.Conflicts = []string{sanitize(s.Status + ": " + s.Message + s.Description)}
	}
	return o, nil
}

func sanitize(s string) string {
	r := []rune(strings.Join(strings.FieldsFunc(s, unicode.IsControl), " "))
	return string(r[:min(len(r), 300)])
}
