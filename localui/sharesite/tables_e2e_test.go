//go:build e2e

package sharesite_test

import (
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"tramxa/localui/browsertest"
	"tramxa/replication/province/agency"
	"tramxa/replication/province/questions"
	"tramxa/replication/province/staff"
)

// officeUser is a user who is logged in to the office's pages.
type officeUser struct {
	t      *testing.T
	client *http.Client
	url    string
}

func logIn(t *testing.T, address, login string) officeUser {
	jar, err := cookiejar.New(nil)
	must(t, err)
	u := officeUser{t, &http.Client{Jar: jar}, address}
	u.post(http.StatusOK, "/dang-nhap", "_login", login, "_password", browsertest.Password, "next", "/tai-khoan")
	return u
}

func (u officeUser) read(status int, r *http.Response, err error) string {
	u.t.Helper()
	must(u.t, err)
	defer r.Body.Close()
	body, err := io.ReadAll(r.Body)
	must(u.t, err)
	if r.StatusCode != status {
		u.t.Fatalf("%s: status %d, want %d", r.Request.URL, r.StatusCode, status)
	}
	return string(body)
}

func (u officeUser) get(status int, path string) string {
	u.t.Helper()
	r, err := u.client.Get(u.url + path)
	return u.read(status, r, err)
}

func (u officeUser) post(status int, path string, pairs ...string) string {
	u.t.Helper()
	form := url.Values{}
	for ; len(pairs) > 0; pairs = pairs[2:] {
		form.Set(pairs[0], pairs[1])
	}
	r, err := u.client.PostForm(u.url+path, form)
	return u.read(status, r, err)
}

// TestQuestionsAtHub follows a question from an analyst to the stations and to an agency.
func TestQuestionsAtHub(t *testing.T) {
	const ok, forbidden, refused = http.StatusOK, http.StatusForbidden, http.StatusUnprocessableEntity
	w := newFixture(t)
	office, public := w.serve(t)
	operator := logIn(t, office.URL, "lan")
	users := make(map[staff.Role]officeUser)
	for _, role := range []staff.Role{staff.Analyst, staff.Auditor, staff.Agency} {
		operator.post(ok, "/nguoi-dung", "login", string(role), "name", string(role), "role", string(role), "password", browsertest.Password)
		users[role] = logIn(t, office.URL, string(role))
	}
	analyst, auditor, outsider := users[staff.Analyst], users[staff.Auditor], users[staff.Agency]

	if page := analyst.get(ok, "/hoi?rows=commune&columns=method"); strings.Contains(page, "/hoi/danh-sach") {
		t.Error("the hub links to persons")
	}
	operator.get(http.StatusNotFound, "/hoi/danh-sach")
	auditor.get(ok, "/hoi?rows=sex")
	auditor.get(forbidden, "/hoi?method=any")
	auditor.get(forbidden, "/hoi?rows=ethnicity")
	outsider.get(forbidden, "/hoi")
	if !strings.Contains(auditor.get(ok, "/nhat-ky?ai=analyst"), "columns=method") {
		t.Error("the audit log does not name the fields")
	}

	const name = "Trẻ em theo xã"
	auditor.post(forbidden, "/hoi/da-luu", "viec", "luu", "ten", name, "cau-hoi", "rows=sex")
	analyst.post(ok, "/hoi/da-luu", "viec", "luu", "ten", "Nháp", "cau-hoi", "age=0-3&rows=commune&columns=age:1")
	analyst.post(ok, "/hoi/da-luu", "viec", "luu", "ten", "Một xã", "cau-hoi", "commune=99001")
	analyst.post(forbidden, "/hoi/gui", "ten", "Nháp")
	operator.post(refused, "/hoi/gui", "ten", "Một xã")
	operator.post(ok, "/hoi/gui", "ten", "Nháp")
	analyst.post(forbidden, "/hoi/da-luu", "viec", "xoa", "ten", "Nháp")
	operator.post(ok, "/hoi/da-luu", "viec", "doi-ten", "ten", "Nháp", "ten-moi", name)
	if sent, err := questions.Sent(w.Hub); err != nil || len(sent) != 1 || sent[0].Name != name || !strings.Contains(sent[0].Query, "rows=hamlet") {
		t.Errorf("the stations get %v, %v", sent, err)
	}

	preview := "/hoi/xem-truoc?ten=" + url.QueryEscape(name)
	analyst.get(forbidden, preview)
	operator.get(refused, preview+"&ky=this-month")
	operator.post(refused, "/hoi/xem-truoc", "ten", name, "da-xem", "another preview")
	_, seen, _ := strings.Cut(operator.get(ok, preview), `name="da-xem" value="`)
	operator.post(ok, "/hoi/xem-truoc", "ten", name, "da-xem", seen[:strings.Index(seen, `"`)])
	tables, err := questions.Tables(w.Hub)
	must(t, err)
	table := "/hoi/cong-bo/" + tables[0].ID
	if !strings.Contains(outsider.get(ok, "/hoi/cong-bo"), name) || !strings.Contains(outsider.get(ok, table), ">x<") {
		t.Error("another office does not see the table with its small counts hidden")
	}
	outsider.get(ok, table+"?tep=pdf")
	if !strings.Contains(outsider.get(ok, table), "làm tròn đến 5") || strings.Contains(operator.get(ok, table), "làm tròn") {
		t.Error("got the same rule for both, want rounded counts only for the other office")
	}
	outsider.post(forbidden, table, "viec", "go")

	h := tab{browsertest.Start(t, browsertest.Options{}).Open(office.URL + "/dang-nhap?next=/hoi"), t}
	h.fill("[name=_login]", "lan")
	h.fill("[name=_password]", browsertest.Password)
	h.Press("Enter")
	h.WaitPage("/hoi", ".answer")
	look := func(name string) {
		for _, size := range [][2]int{{1366, 768}, {360, 740}} {
			h.SetViewport(size[0], size[1])
			if size[0] == 1366 {
				h.CheckAccessibility(name)
			}
			if dir := os.Getenv("TRAMXA_SHOTS"); dir != "" {
				h.Screenshot(filepath.Join(dir, fmt.Sprintf("ask-hub-%s-%d.png", name, size[0])))
			}
		}
	}
	for name, path := range map[string]string{"pyramid": "/hoi?rows=age&columns=sex&xem=bieu-do", "map": "/hoi?rows=commune&columns=sex&ty-le=row&xem=ban-do",
		"saved": "/hoi/da-luu", "preview": preview, "published": "/hoi/cong-bo", "table": table} {
		h.Go(office.URL + path)
		h.WaitLoaded()
		look(name)
	}
	h.Go(public.URL + "/chia-se/bang#" + w.issue(t, agency.Grant{}).Secret)
	h.Until(`document.querySelector("#grid").textContent.includes("x") + " " + document.querySelectorAll("#grid tr").length`, "true 7")
	look("agency")

	operator.post(ok, table, "viec", "go")
	outsider.get(http.StatusNotFound, table)
	operator.post(ok, "/hoi/da-luu", "viec", "xoa", "ten", name)
	if sent, err := questions.Sent(w.Hub); err != nil || len(sent) != 0 {
		t.Errorf("after the deletion the stations get %v, %v", sent, err)
	}
}
