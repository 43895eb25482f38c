package formtotals_test

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"slices"
	"testing"

	"tramxa/appliance/reporting/formtotals"
	"tramxa/appliance/reporting/report"
)

func TestPointingIsRemembered(t *testing.T) {
	type columns = map[string]string
	const row = "Số trẻ sinh;"
	for _, tt := range []struct {
		headings, first, second string
		columns                 columns
		want, wantNext          string
	}{
		{"aa;bb;cc", row + "4;9", row + "5;8", columns{"cc": "value"}, "2026-05: 9", "2026-06: 8"},
		{"aa;bb;bb", "1;4;9", "1;5;8", columns{"aa": "code", "C": "value"}, "2026-05: 9", "2026-06: 8"},
		{"aa;bb;cc", "An;4;9", "An;5;8", columns{"A": "commune", "C": "row:births"}, "An 2026-05: 9", "An 2026-06: 8"},
		{"aa;bb;cc;dd", row + "4;9;0", row + "4;9;8", columns{"C": "value"}, "2026-05: 9", "ask"},
		{"aa;bb;cc", row + "4;9", row + "5;8", columns{"B": "value", "C": "value"}, "2026-05: 4, 2026-05: 9", "ask"},
		{"aa;4;5;6", row + "4;9;8", row + "4;9;8", columns{"C": "value"}, "2026-05: 9", "ask"},
		{"aa;Tháng trước;Số lượng", row + "4;9", row + "9;8", columns{"B": "value"}, "2026-05: 4", "2026-06: 8"},
		{"aa;Ia Dêr;Ia Kha;Cộng", row + "4;5;9", row + "1;7;8", columns{"B": "value"}, "2026-05: 4", "2026-06: 8"},
		{"aa;bb;bb", row + "4;9", row + "5;8", columns{"bb": "value"}, "ask", "ask"},
		{"aa;Số lượng", row + "9", row + "8", columns{"B": "valeu"}, "ask", "2026-06: 8"},
	} {
		first := open(t, formtotals.Reader{}, "T5 2026", tt.headings+"\n"+tt.first+"\n", formtotals.Pointing{HeaderRow: 1, Columns: tt.columns})
		stored := map[string]formtotals.Memory{first.Key: first.Memory}
		r := formtotals.Reader{Recall: func(key string) (formtotals.Memory, error) { return stored[key], nil }}
		next := open(t, r, "a", "Tháng 6/2026\n"+tt.headings+"\n"+tt.second+"\n", formtotals.Pointing{})
		if got, gotNext := births(t, first), births(t, next); got != tt.want || gotNext != tt.wantNext {
			t.Errorf("%s, %v: got %q and then %q, want %q and %q", tt.headings, tt.columns, got, gotNext, tt.want, tt.wantNext)
		}
	}
}

// TestStoredMemory guards the format that stations and hubs keep.
func TestStoredMemory(t *testing.T) {
	const key = "4cdfdecbbd6827bef5426247" // begins the SHA-256 of "0 aa\n1 bb\n2 cc\n"
	stored := map[string]formtotals.Memory{key: {"header-1": key, "B": "seen", "C": "value"}}
	r := formtotals.Reader{Recall: func(key string) (formtotals.Memory, error) { return stored[key], nil }}
	f := open(t, r, "T5 2026", "aa;bb;cc\nSố trẻ sinh;4;9\n", formtotals.Pointing{})
	if got, want := births(t, f), "2026-05: 9"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestOnePointingServesTheUpload(t *testing.T) {
	month := func(n int) formtotals.File {
		return formtotals.File{Name: fmt.Sprintf("T%d 2026", n), Data: fmt.Appendf(nil, "aa;bb;cc\nSố trẻ sinh;40;%d\n", 10+n)}
	}
	r := formtotals.Reader{Point: func(f *formtotals.Form) formtotals.Pointing {
		if f.Book.File != 1 {
			return formtotals.Pointing{}
		}
		return formtotals.Pointing{HeaderRow: 1, Columns: map[string]string{"C": "value"}}
	}}

	var got []string
	for _, files := range [][]formtotals.File{{month(1), month(2)}, {month(3)}} {
		books, err := r.Open(files...)
		if err != nil {
			t.Fatal(err)
		}
		for _, w := range books {
			got = append(got, fmt.Sprint(w.ID.File, " ", births(t, w.Forms[0])))
		}
	}
	if want := []string{"0 2026-01: 11", "1 2026-02: 12", "2 2026-03: 13"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestUnreadableMemoryEndsTheUpload(t *testing.T) {
	damaged := errors.New("damaged")
	r := formtotals.Reader{Recall: func(string) (formtotals.Memory, error) { return nil, damaged }}
	if _, err := r.Open(formtotals.File{Name: "a", Data: []byte(smallForm)}); !errors.Is(err, damaged) {
		t.Errorf("got %v, want %v", err, damaged)
	}
}

// archive returns a ZIP file of names and contents, which alternate.
func archive(t testing.TB, files ...string) []byte {
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	for pair := range slices.Chunk(files, 2) {
		w, err := z.CreateHeader(&zip.FileHeader{Name: pair[0]})
		if err != nil {
			t.Fatal(err)
		}
		fmt.Fprint(w, pair[1])
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

const smallForm = "STT;Số lượng\n1;9\n"

func TestArchive(t *testing.T) {
	data := archive(t, "T5/", "", "T5/A\u0302n Thi.csv", smallForm, "__MACOSX/T5/._a.csv", "x", "T5\\\xd0\xf4ng T4.csv", smallForm,
		"anh.pdf", "%PDF-1.4\n", "b.zip", string(archive(t, "c.csv", smallForm)))
	books, err := new(formtotals.Reader).Open(formtotals.File{Name: "2026.zip", Data: data})
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, w := range books {
		if w.Fault.IsZero() {
			got = append(got, w.Name+" "+births(t, w.Forms[0]))
		} else {
			got = append(got, w.Name+" refused")
		}
	}
	if want := []string{"T5/Ân Thi.csv 2026-05: 9", "T5/Đông T4.csv 2026-04: 9", "anh.pdf refused", "b.zip refused"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestArchiveLimits(t *testing.T) {
	var large bytes.Buffer
	z := zip.NewWriter(&large)
	_, err := z.CreateRaw(&zip.FileHeader{Name: "a.csv", UncompressedSize64: 100 << 20})
	if err := errors.Join(err, z.Close()); err != nil {
		t.Fatal(err)
	}
	for name, data := range map[string][]byte{
		"files": archive(t, slices.Repeat([]string{"a.csv", smallForm}, 3001)...),
		"bytes": archive(t, "a.xlsx", large.String(), "b.xlsx", large.String()),
	} {
		if _, err := new(formtotals.Reader).Open(formtotals.File{Name: "a.zip", Data: data}); !errors.Is(err, formtotals.ErrTooMuch) {
			t.Errorf("%s: got %v, want ErrTooMuch", name, err)
		}
	}
}

// FuzzOpen checks that a sheet yields either a question or reports, whose periods have a form.
func FuzzOpen(f *testing.F) {
	f.Add(archive(f, "T5/a.csv", smallForm), 0, "", "")
	f.Add([]byte("Từ tháng 1 đến tháng 5 năm 2026\nTT;Chỉ tiêu;Số lượng;;\n;;T1;T2;Cộng\n1;Sinh;1;-;1\n"), 2, "E", "value")
	f.Add([]byte("Q1 2026\nXã;Sinh;\n;Nam;Nữ\nIa Grai;1;2\n"), -1, "A", "commune")
	forms := layouts(f)
	f.Fuzz(func(t *testing.T, data []byte, row int, column, meaning string) {
		for _, p := range []formtotals.Pointing{{}, {HeaderRow: row, Columns: map[string]string{column: meaning}}} {
			r := formtotals.Reader{IsCommune: isCommune, Point: func(*formtotals.Form) formtotals.Pointing { return p }}
			books, _ := r.Open(formtotals.File{Name: "a", Data: data})
			for _, w := range books {
				for _, form := range w.Forms {
					if form.Question.IsZero() == (len(form.Columns) == 0) {
						t.Errorf("got %v and %q, want columns or a question", form.Columns, form.Question)
					}
					for _, c := range form.Columns {
						form.Values(c, forms[0].Rows, forms)
						if m := form.Period(c, report.Months{}).Months; m.To != 0 && m.Form() == "" {
							t.Errorf("got %v, want a month, quarter or year", m)
						}
					}
				}
			}
		}
	})
}
