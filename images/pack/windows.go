package pack

import (
	"io"
	"time"

	"tramxa/service/licenses"
)

// Windows holds the inputs of the Windows packages.
type Windows struct {
	Version Version
	Program []byte // tramxa.exe, signed if there is a certificate
	License []byte
	SBOM    []byte
	Docs    Tree // the manual, for the archive
}

// Zip writes the archive for technicians.
func (x Windows) Zip(w io.Writer, at time.Time) error {
	v := x.Version.String()
	return Zip(w, "tramxa-"+v, append(Tree{
		{Path: "tramxa.exe", Mode: 0o755, Data: x.Program},
		{Path: "LICENSE.txt", Mode: 0o644, Data: crlf(string(x.License))},
		{Path: licenses.FileName, Mode: 0o644, Data: crlf(licenses.Text)},
		{Path: "README.txt", Mode: 0o644, Data: crlf(text("windows/README.txt", v))},
		{Path: "tramxa.cdx.json", Mode: 0o644, Data: x.SBOM},
	}, x.Docs...), at)
}
