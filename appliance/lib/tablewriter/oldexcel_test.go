package tablewriter

import (
	"archive/zip"
	"bytes"
	"encoding/xml"
	"io/fs"
	"testing"
)

func TestOldExcelCanSortAndPrint(t *testing.T) {
	for rows, want := range map[int]string{1: "", 3: "'Hộ & khẩu'!$A$1:$B$3", 500: "'Hộ & khẩu'!$A$1:$B$500"} {
		check := func(err error) {
			t.Helper()
			if err != nil {
				t.Fatal(err)
			}
		}
		var file bytes.Buffer
		w := &listWriter{w: &file, name: "Hộ & khẩu"}
		for range rows {
			check(w.Row("a", "b"))
		}
		check(w.Close())
		archive, err := zip.NewReader(bytes.NewReader(file.Bytes()), int64(file.Len()))
		check(err)
		part, err := fs.ReadFile(archive, "xl/workbook.xml")
		check(err)
		var got struct {
			Views  []string `xml:"bookViews>workbookView"`
			Filter string   `xml:"definedNames>definedName"`
		}
		check(xml.Unmarshal(part, &got))
		if len(got.Views) != 1 || got.Filter != want {
			t.Errorf("%d rows: got %d views and filter %q, want 1 and %q", rows, len(got.Views), got.Filter, want)
		}
	}
}
