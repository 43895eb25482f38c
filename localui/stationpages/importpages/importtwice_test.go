package importpages_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/net/html"

	"tramxa/appliance/match"
	"tramxa/appliance/register"
)

//ci:race
func TestPersonInTwoHouseholdsIsComparedOnce(t *testing.T) {
	const parents = listHeader + "8;Thôn Trà Vi;5;Lê Công Lâm;Chủ hộ;Nam;15/01/1956;Góa;\n8;Thôn Trà Vi;5;Lê Văn An;Con;Nam;22/03/1985;;064085000123\n"
	o := newOfficer(t, firstList)
	o.submit(o.submit(o.preview(parents), "vao"), "tiep")
	page := o.Get("/nhap?nhom=twice").MustContain("Trần Thị Bình · 1988", "Lê Công Lâm · 1956", "Đề xuất: là chủ hộ này.", `name="qd.twice:3" value="" checked`)
	if strings.Contains(page.Body, "064085000123") {
		t.Errorf("got the personal number in\n%s\nwant it masked", page.Text())
	}
	o.submit(page, "quyet-dinh", "qd.twice:3", "reject")
	o.submit(o.submit(o.Get("/nhap"), "vao").MustContain("Đã nhập vào sổ"), "bo")
	if got := o.preview(parents + "8;Thôn Trà Vi;5;Lê Thị Út;Con;Nữ;22/03/1999;;\n").Text(); strings.Contains(got, "ở hai hộ") {
		t.Errorf("got\n%s\nwant no second question", got)
	}
}

func TestUntouchedRowStaysOnTheDuplicatesPage(t *testing.T) {
	t.Parallel()
	for _, touched := range []bool{false, true} {
		o := newOfficer(t, firstList)
		first, page := o.present()["Đỗ Thị Tươi"].ID, o.preview(namesake)
		for range 2 { // the second form shows the stored answer
			answer := regexp.MustCompile(`<select name="hoi.line-3".*?value="(\w+)" selected`).FindStringSubmatch(page.Body)[1]
			page = o.submit(page, "cot", "hoi.line-3", answer)
		}
		if touched {
			page = o.submit(page, "cot", "hoi.line-3", "new").MustContain(`value="new" selected`)
		}
		o.submit(page, "vao").MustContain("Đã nhập vào sổ")
		o.wantPeople(6)
		second := o.present()["Đỗ Thị Tươi"].ID
		o.w.View(func(v *register.View) {
			if got := match.MarkedDistinct(v, first, second) != 0; got != touched {
				t.Errorf("got marked as distinct = %t, want %t", got, touched)
			}
		})
	}
}

// Hoa is listed as a daughter in one file and as a wife in the other.
const (
	brideAtParents = listHeader + "7;Làng Kép;1;Mai Văn Tám;Chủ hộ;Nam;22/03/1965;Góa;\n7;Làng Kép;1;Mai Thị Hoa;Con;Nữ;21/07/1998;Chưa kết hôn;064198000111\n"
	brideAtHusband = listHeader + "8;Thôn Trà Vi;5;Lê Công Lâm;Chủ hộ;Nam;15/01/1996;Có vợ;\n8;Thôn Trà Vi;5;Mai Thị Hoa;Vợ;Nữ;21/07/1998;Có chồng;064198000111\n"
)

func (o *officer) wantTogether(name, head string) {
	o.t.Helper()
	all := o.present()
	if p, h := all[name], all[head]; p.Household() != h.Household() {
		o.t.Errorf("got %s in household %s, want %s, that of %s", name, p.Household(), h.Household(), head)
	}
}

func TestSureProposalsAreAcceptedAndUndoneTogether(t *testing.T) {
	t.Parallel()
	parents := brideAtParents + "7;Làng Kép;2;Vũ Văn Sơn;Chủ hộ;Nam;20/10/1989;;\n7;Làng Kép;2;Vũ Thị Én;Con;Nữ;16/05/2018;;064318000222\n"
	husband := brideAtHusband + "8;Thôn Trà Vi;6;Hà Thị Mận;Chủ hộ;Nữ;15/03/1958;Góa;\n8;Thôn Trà Vi;6;Vũ Thị Én;Cháu;Nữ;16/05/2018;;064318000222\n"
	for first, second := range map[string]string{parents: husband, husband: parents} {
		const both = "twice:3 twice:5"
		o := newOfficer(t, first)
		page := o.preview(second).MustContain(`name="nhan" value="` + both)
		page = o.submit(page, "cot", "nhan", both).MustContain(`name="rut" value="` + both)
		page = o.submit(page, "cot", "rut", both).MustContain("Nhận 2 đề xuất")
		page = o.submit(page, "cot", "nhan", "twice:3").MustContain(`name="nhan" value="twice:5"`)
		o.submit(o.submit(page, "cot", "nhan", "twice:5"), "vao").MustContain("Đã nhập vào sổ")
		o.wantPeople(6)
		o.wantTogether("Mai Thị Hoa", "Lê Công Lâm")
		o.wantTogether("Vũ Thị Én", "Vũ Văn Sơn")
	}
}

func TestDoubtfulProposalsAreNotSure(t *testing.T) {
	t.Parallel()
	o := newOfficer(t, brideAtHusband)
	for name, edit := range map[string][2]string{
		"namesake":                  {"064198000111", ""},
		"namesake with a number":    {"064198000111", "064198000112"},
		"twin with a copied number": {"Hoa", "Hòa"},
		"divorced":                  {"Chưa kết hôn", "Ly hôn"},
		"wife in both":              {"Con;Nữ;21/07/1998;Chưa kết hôn", "Vợ;Nữ;21/07/1998;Có chồng"},
	} {
		page := o.preview(strings.NewReplacer(edit[0], edit[1], "Góa", "Có vợ").Replace(brideAtParents))
		if strings.Contains(page.Body, "chac-chan") {
			t.Errorf("%s: got a sure proposal, want none", name)
		}
	}
}

func TestOneAnswerSaysWhoAndWhere(t *testing.T) {
	t.Parallel()
	for choice, head := range map[string]string{"accept": "Lê Công Lâm", "reject": "Mai Văn Tám"} {
		o := newOfficer(t, brideAtParents)
		answer := o.present()["Mai Thị Hoa"].ID.String() + "@" + choice
		page := o.preview(strings.Replace(brideAtHusband, "064198000111", "", 1)).MustContain(answer)
		page = o.submit(page, "cot", "tung-dong", "1", "hoi.line-3", answer)
		o.wantChoices(o.Get("/nhap?nhom=twice"), "twice:3="+choice)
		o.submit(page, "vao").MustContain("Đã nhập vào sổ")
		o.wantPeople(3)
		o.wantTogether("Mai Thị Hoa", head)
	}
}

func TestOneFormAsksAboutLodgersAndTheFormerCommune(t *testing.T) {
	t.Parallel()
	o := newOfficer(t, firstList)
	page := o.preview(strings.Replace(listHeader, "Số định danh", "Cư trú", 1) +
		"7;Làng Kép;1;Phạm Hữu Giang;Chủ hộ;Nam;17/02/1965;Góa;Thường trú\n7;Làng Kép;2;Bùi Xuân Kiên;Chủ hộ;Nam;23/04/1978;Góa;Tạm trú\n")
	page.MustContain(`name="hoi.temporary"`, `name="hoi.former"`)
	o.Post("/nhap/vao", nil)
	o.wantPeople(4)
	o.submit(o.submit(page, "cot", "dong-y", "1", "hoi.temporary", "long", "hoi.former", "Ia Dêr"), "vao").MustContain("Đã nhập vào sổ")
	o.wantPeople(6)
}

// displayedWords counts the words under n, without those in closed details and unselected options.
func displayedWords(n *html.Node) (words int) {
	has := func(key string) bool {
		return slices.ContainsFunc(n.Attr, func(a html.Attribute) bool { return a.Key == key })
	}
	if n.Type == html.TextNode {
		return len(strings.Fields(n.Data))
	}
	if has("hidden") || n.Data == "dialog" || n.Data == "option" && !has("selected") {
		return 0
	}
	for c := n.FirstChild; c != nil; c = c.NextSibling {
		if n.Data != "details" || has("open") || c.Data == "summary" {
			words += displayedWords(c)
		}
	}
	return words
}

func TestPreviewOfFourBridesIsShort(t *testing.T) {
	t.Parallel()
	const maxWords = 1099 / 2 // half of the preview of 0.5.0
	parents, husbands := listHeader, listHeader
	for i, names := range [][3]string{
		{"Mai Thị Hoa", "Mai Văn Tám", "Lê Công Lâm"},
		{"Vũ Thị Én", "Vũ Văn Sơn", "Hà Minh Khoa"},
		{"Cao Thị Phúc", "Cao Xuân Kiên", "Tô Công Toàn"},
		{"Đỗ Thị Tươi", "Đỗ Hữu Giang", "Lý Văn Bảo"},
	} {
		house := fmt.Sprintf(";%d;", i+1)
		r := strings.NewReplacer(listHeader, "", "Mai Thị Hoa", names[0], "Mai Văn Tám", names[1], "Lê Công Lâm", names[2],
			";1;", house, ";5;", house, "000111", fmt.Sprint("00011", i))
		parents += r.Replace(brideAtParents)
		husbands += r.Replace(brideAtHusband)
	}
	page := newOfficer(t, parents).preview(husbands).MustContain("Nhận 4 đề xuất")
	doc, err := html.Parse(strings.NewReader(regexp.MustCompile(`(?s)<main.*</main>`).FindString(page.Body)))
	if err != nil {
		t.Fatal(err)
	}
	got := displayedWords(doc)
	t.Logf("%d words", got)
	if got == 0 || got > maxWords {
		t.Errorf("got %d words, want 1 to %d", got, maxWords)
	}
}

func TestAcceptingProposalsKeepsOtherChoices(t *testing.T) {
	t.Parallel()
	o := newOfficer(t, brideAtParents+secondBride.Replace(brideAtParents))
	page := o.preview(brideAtHusband + secondBride.Replace(brideAtHusband))
	if form := regexp.MustCompile(`(?s)name="nhan".*?</form>`).FindString(page.Body); !strings.Contains(form, "hoi.line-5") {
		t.Fatalf("got the form %s, want the question about line 5 in it", form)
	}
	page = o.submit(page, "cot", "nhan", "twice:3", "hoi.line-5", o.present()["Vũ Thị Én"].ID.String()+"@accept")
	o.submit(page, "vao").MustContain("Đã nhập vào sổ")
	o.wantPeople(6)
	o.wantTogether("Mai Thị Hoa", "Lê Công Lâm")
	o.wantTogether("Vũ Thị Én", "Hà Minh Khoa")
}

// secondBride turns brideAtParents and brideAtHusband into the rows of another bride, who has no number.
var secondBride = strings.NewReplacer(listHeader, "", "Mai Thị Hoa", "Vũ Thị Én", "Mai Văn Tám", "Vũ Văn Sơn", "Lê Công Lâm", "Hà Minh Khoa",
	";1;", ";2;", ";5;", ";6;", "21/07", "05/09", "064198000111", "")

func TestGroupButtonKeepsUnsavedChoices(t *testing.T) {
	t.Parallel()
	o := newOfficer(t, brideAtParents+secondBride.Replace(brideAtParents))
	page := o.preview(brideAtHusband + secondBride.Replace(brideAtHusband))
	page.MustContain(`id="cac-dong"`, `name="qd.twice" value="accept" form="cac-dong" formaction="/nhap/quyet-dinh"`)
	page = o.submit(page, "quyet-dinh", "qd.twice", "accept", "hoi.line-5", o.present()["Vũ Thị Én"].ID.String()+"@reject")
	o.submit(page, "vao").MustContain("Đã nhập vào sổ")
	o.wantPeople(6)
	o.wantTogether("Mai Thị Hoa", "Lê Công Lâm")
	o.wantTogether("Vũ Thị Én", "Vũ Văn Sơn")
}

func TestPreviewDefersADuplicateOnlyOnRequest(t *testing.T) {
	t.Parallel()
	const consent = `name="xet-sau" required`
	o := newOfficer(t, firstList)
	page := o.preview(namesake).MustContain(consent, "1 người chưa xét trùng")
	o.wantNone(page, "trang Người ghi trùng")
	o.wantNone(o.submit(page, "cot", "tung-dong", "1", "hoi.line-3", "new"), consent)
}
