package importer_test

import (
	"bytes"
	"testing"

	"tramxa/appliance/exchange/importer"
)

func FuzzRead(f *testing.F) {
	f.Add([]byte(small))
	f.Add([]byte("\ufeffThôn\tHộ số\tHọ tên\tQuan hệ\nA\t1.2\t\"Lê \"\"Văn\"\" An\"\tChủ hộ\n"))
	f.Add([]byte("Địa bàn,Hộ số,Họ tên,Quan hệ\n1,1,An,Con\n0,x,,\n1,1,An\n"))
	f.Fuzz(func(t *testing.T, b []byte) {
		book, err := importer.Read(bytes.NewReader(b), importer.ReadOptions{Today: today})
		if err != nil {
			return // tablereader and columnmap test their own errors
		}
		lines := make(map[int]bool)
		for _, r := range book.Refused {
			lines[r.Line] = true
		}
		if book.NumPersons()+len(lines) < book.Count {
			t.Fatalf("%d lines, %d read, %d refused: some are lost", book.Count, book.NumPersons(), len(lines))
		}
		for _, h := range book.Households {
			if len(h.Members) == 0 || len(h.Members) != len(h.Lines) || h.Area >= len(book.Areas) {
				t.Fatalf("a household that cannot be: %+v", h)
			}
			for _, n := range h.Lines {
				if lines[n] {
					t.Fatalf("line %d is both taken and refused", n)
				}
				lines[n] = true
			}
		}
	})
}
