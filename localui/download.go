package localui

import "fmt"

// A Download is the data of the template "download": the buttons "In" and "Tải về".
type Download struct {
	Print string // the URL that "In" opens; "" if there is no such button
	Files []DownloadFile

	// If Button is set, "In" and the files are buttons of the enclosing form, and a file's has this name.
	Button string

	// A list of persons is requested by a form that asks for the purpose.
	Action   string
	Hidden   []HiddenField
	Purposes []OptionView
	Tap      bool // set in the practice commune
}

// A DownloadFile is one choice of a Download.
type DownloadFile struct {
	Format string // xlsx, pdf, docx or csv
	Note   string // tells apart two files of one format
	Href   string // of a link
	Value  string // of a form's field "kieu", or Download.Button; "" for Format
}

// downloadLinks is the template function "files". Its arguments alternate a format, or "print", and a URL.
// It skips empty URLs.
func downloadLinks(args ...any) (*Download, error) {
	if len(args)%2 != 0 {
		return nil, fmt.Errorf("files: no URL for %v", args[len(args)-1])
	}
	d := &Download{}
	for i := 0; i < len(args); i += 2 {
		format, href := fmt.Sprint(args[i]), fmt.Sprint(args[i+1])
		switch {
		case href == "":
		case format == "print":
			d.Print = href
		default:
			d.Files = append(d.Files, DownloadFile{Format: format, Href: href})
		}
	}
	return d, nil
}
