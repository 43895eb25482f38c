// Package documenttest reads DOCX files for tests.
package documenttest

import (
	"archive/zip"
	"cmp"
	"encoding/xml"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/go-fonts/liberation/liberationserifbold"
	"github.com/go-fonts/liberation/liberationserifbolditalic"
	"github.com/go-fonts/liberation/liberationserifitalic"
	"github.com/go-fonts/liberation/liberationserifregular"
)

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// Part returns a file within a DOCX file.
func Part(t testing.TB, docx, name string) string {
	t.Helper()
	z, err := zip.NewReader(strings.NewReader(docx), int64(len(docx)))
	must(t, err)
	b, err := fs.ReadFile(z, name)
	must(t, err)
	return string(b)
}

// Text returns the text of a DOCX file, with a line for each paragraph or row. A cell ends with " | ".
func Text(t testing.TB, docx string) string {
	t.Helper()
	var text strings.Builder
	d, inCell := xml.NewDecoder(strings.NewReader(Part(t, docx, "word/document.xml"))), false
	for {
		token, err := d.Token()
		if err == io.EOF {
			return text.String()
		}
		must(t, err)
		switch e := token.(type) {
		case xml.CharData:
			text.Write(e)
		case xml.StartElement:
			inCell = inCell || e.Name.Local == "tc"
		case xml.EndElement:
			switch name := e.Name.Local; {
			case name == "tc":
				text.WriteString("| ")
				inCell = false
			case name == "p" && inCell:
				text.WriteString(" ")
			case name == "p", name == "tr":
				text.WriteString("\n")
			}
		}
	}
}

// Holds checks that text contains each of the parts, or lacks it if it starts with "!".
func Holds(t testing.TB, text string, parts ...string) {
	t.Helper()
	var wrong []string
	for _, part := range parts {
		if s, absent := strings.CutPrefix(part, "!"); strings.Contains(text, s) == absent {
			wrong = append(wrong, part)
		}
	}
	if wrong != nil {
		t.Errorf("got\n%s\nwant %q", text, wrong)
	}
}

// Pages returns the text of each page of a PDF, with single spaces between words. It skips t without pdftotext.
func Pages(t testing.TB, pdf string) (pages []string) {
	t.Helper()
	read := exec.Command("pdftotext", "-raw", "-", "-")
	if read.Err != nil {
		t.Skip("skipped: no pdftotext here")
	}
	read.Stdin = strings.NewReader(pdf)
	out, err := read.Output()
	must(t, err)
	for page := range strings.SplitSeq(strings.TrimSuffix(string(out), "\f"), "\f") {
		pages = append(pages, strings.Join(strings.Fields(page), " "))
	}
	return pages
}

// Open has LibreOffice convert named DOCX files to PDF, and returns their [Pages]. The files are kept in
// TRAMXA_SHOTS if that is set. It skips t without LibreOffice.
func Open(t testing.TB, files map[string]string) map[string][]string {
	t.Helper()
	dir := cmp.Or(os.Getenv("TRAMXA_SHOTS"), t.TempDir())
	convert := exec.CommandContext(t.Context(), "soffice", "-env:UserInstallation=file://"+filepath.ToSlash(t.TempDir()), "--headless", "--convert-to", "pdf", "--outdir", dir)
	if convert.Err != nil {
		t.Skip("skipped: LibreOffice (soffice) is not installed")
	}
	convert.Env = append(os.Environ(), "FONTCONFIG_FILE="+fontConfig(t))
	for name, docx := range files {
		path := filepath.Join(dir, name+".docx")
		must(t, os.WriteFile(path, []byte(docx), 0o644))
		convert.Args = append(convert.Args, path)
	}
	if out, err := convert.CombinedOutput(); err != nil {
		t.Fatalf("soffice: %v: %s", err, out)
	}
	pages := make(map[string][]string)
	for name := range files {
		pdf, err := os.ReadFile(filepath.Join(dir, name+".pdf"))
		must(t, err)
		pages[name] = Pages(t, string(pdf))
	}
	return pages
}

// fontConfig returns a fontconfig file with only the PDF writer's font. Debian's Liberation 1 lacks the
// Vietnamese letters, and the text of a PDF with mixed fonts is out of order.
func fontConfig(t testing.TB) string {
	t.Helper()
	dir := t.TempDir()
	for i, font := range [][]byte{liberationserifregular.TTF, liberationserifbold.TTF, liberationserifitalic.TTF, liberationserifbolditalic.TTF} {
		must(t, os.WriteFile(filepath.Join(dir, fmt.Sprint(i, ".ttf")), font, 0o644))
	}
	file := filepath.Join(dir, "fonts.conf")
	must(t, os.WriteFile(file, fmt.Appendf(nil, "<fontconfig><dir>%s</dir><cachedir>%s</cachedir></fontconfig>", dir, t.TempDir()), 0o644))
	return file
}
