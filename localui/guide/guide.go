// Package guide serves the guides of a station, hub, district and nation, which it renders from the Markdown in package docs.
// A guide contains no personal data and needs no login, script or network.
package guide

import (
	"bytes"
	"embed"
	"html/template"
	"io/fs"
	"net/http"
	"path"
	"strings"

	"tramxa/appliance/lib/mediatype"
	"tramxa/docs"
)

// Prefix is the URL path of the guide. The document docs/vi/NAME.md is at Prefix + NAME.
const Prefix = "/tro-giup/"

const index = "vien-chuc"

//go:embed page.html guide.css
var files embed.FS

var layout = template.Must(template.ParseFS(files, "page.html"))

type link struct{ Href, Text string }

// A Book is the guide of one kind of site. Every Book serves all documents, because they link to each other.
type Book struct {
	parts  []link           // the menu, beginning with the first page
	topics map[string]topic // by the URL path of a page, in which * stands for a number
}

// Station is the officer's guide.
var Station = &Book{parts, topics}

// parts are the pages in the menu of the officer's guide.
var parts = []link{
	{Prefix + index, "Một tháng, hai trang"},
	{Prefix + index + "/muc-luc", "Mục lục"},
	{Prefix + index + "/ngay-dau", "Ngày đầu tiên"},
	{Prefix + index + "/doc-tep", "Đọc tệp"},
	{Prefix + index + "/nhap-them", "Nhập thêm tệp"},
	{Prefix + index + "/hang-ngay", "Hằng ngày"},
	{Prefix + index + "/hang-thang", "Hằng tháng"},
	{Prefix + index + "/cuoi-nam", "Cuối quý, cuối năm"},
	{Prefix + index + "/dot-ra-soat", "Đợt rà soát"},
	{Prefix + index + "/hoi-so-lieu", "Hỏi số liệu"},
	{Prefix + index + "/viec-khac", "Việc khác"},
	{Prefix + index + "/su-co", "Khi có trục trặc"},
	{Prefix + index + "/tra-cuu", "Tra cứu"},
}

// Handler serves the paths below Prefix. asset returns the URL of one of the site's static files.
func (b *Book) Handler(asset func(name string) string) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		name := strings.TrimPrefix(r.URL.Path, Prefix)
		switch {
		case name == "":
			http.Redirect(w, r, b.parts[0].Href, http.StatusSeeOther)
		case name == "guide.css":
			mediatype.ServeFile(w, r, files, name)
		case path.Ext(name) == ".png":
			mediatype.ServeFile(w, r, docs.Guide, name)
		default:
			b.servePage(w, name, asset)
		}
	})
}

func (b *Book) servePage(w http.ResponseWriter, name string, asset func(string) string) {
	status := http.StatusOK
	source, err := fs.ReadFile(docs.Guide, name+".md")
	if err != nil {
		status, source = http.StatusNotFound, []byte("# Không có trang này\n\nHãy về [trang đầu]("+b.parts[0].Href+").\n")
	}
	var page bytes.Buffer
	doc, err := render(source, path.Dir(name))
	if err == nil {
		err = layout.Execute(&page, map[string]any{"Doc": doc, "Parts": b.parts, "Path": Prefix + name, "Prefix": Prefix, "Style": asset("style.css"), "Icon": asset("icon.svg")})
	}
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.WriteHeader(status)
	_, _ = page.WriteTo(w)
}
