package formbody

import (
	"bytes"
	"errors"
	"io"
	"net/http/httptest"
	"testing"

	"tramxa/appliance/lib/bounded"
)

func TestVersion1(t *testing.T) {
	const want = "--tramxa.1\r\nContent-Disposition: form-data; name=\"f\"; filename=\"f\"\r\n\r\n1--__AA\r\n--tramxa.1--\r\n"
	body := Encode([]byte{0xfb, 0xef, 0xff, 0})
	if string(body) != want {
		t.Errorf("got %q, want %q", body, want)
	}
	r := httptest.NewRequest("POST", "/", bytes.NewReader(body))
	r.Header.Set("Content-Type", ContentType)
	file, _, err := r.FormFile("f")
	if err != nil {
		t.Fatal(err)
	}
	if got, _ := io.ReadAll(file); string(got) != "1--__AA" {
		t.Errorf("got the file %q, want 1--__AA", got)
	}
	for n := range len(body) {
		if got, err := Read(bytes.NewReader(body[:n]), ContentType, 4); err != ErrFormat {
			t.Errorf("cut at %d: got %q and %v, want ErrFormat", n, got, err)
		}
	}
}

func FuzzRead(f *testing.F) {
	f.Add([]byte("abcd"), uint8(4))
	f.Add([]byte("abcde"), uint8(4))
	f.Add(Encode([]byte("abc")), uint8(2))
	f.Fuzz(func(t *testing.T, data []byte, limit uint8) {
		if got, _ := Read(bytes.NewReader(data), ContentType, int64(limit)); len(got) > int(limit) {
			t.Errorf("got %d bytes, want at most %d", len(got), limit)
		}
		for kind, body := range map[string][]byte{ContentType: Encode(data), "application/octet-stream": data} {
			got, err := Read(bytes.NewReader(body), kind, int64(limit))
			if over := len(data) > int(limit); over != errors.As(err, new(bounded.LimitError)) || !over && !bytes.Equal(got, data) {
				t.Errorf("%s: got %q and %v, want %q if it is within %d bytes", kind, got, err, data, limit)
			}
		}
	})
}
