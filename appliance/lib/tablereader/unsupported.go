package tablereader

import "bytes"

// unsupportedFormat identifies an unsupported format by its first bytes. It returns "" if b may
// be a table.
func unsupportedFormat(b []byte) Reason {
	for _, f := range []struct {
		begins string
		why    Reason
	}{
		{"\x09\x04\x06\x00", OldExcel}, {"\x09\x02\x06\x00", OldExcel}, {"\x09\x00\x04\x00", OldExcel}, // BIFF4, 3, 2
		{"%PDF", Document}, {"{\\rtf", Document}, {"\x89PNG", Document}, {"\xFF\xD8\xFF", Document}, {"GIF8", Document},
		{"MIME-Version:", Document},
		{"Rar!", Archive}, {"7z\xBC\xAF", Archive}, {"\x1F\x8B", Archive},
	} {
		if bytes.HasPrefix(b, []byte(f.begins)) {
			return f.why
		}
	}
	return ""
}
