package reportpages

import (
	"slices"

	"tramxa/appliance/exchange/signers"
	"tramxa/appliance/population"
	"tramxa/localui"
)

// signatureLabel is one statement about the signatures of a stored PDF.
type signatureLabel struct {
	Level string // good, warn or bad
	Text  string
}

// signatureLabels verifies the signatures of a PDF that was signed between two dates. The result is not
// stored, so root certificates that the province imports or removes later apply to old files too.
func signatureLabels(w localui.Localizer, roots signers.Roots, file []byte, from, to population.Date) (labels []signatureLabel) {
	pdf := signers.VerifyPDF(file)
	for _, sig := range pdf.Signatures {
		switch sig.State {
		case signers.Intact:
			trust, level := roots.Check(sig.Chain, from, to), "warn"
			if trust == signers.Checked {
				level = "good"
			}
			text := w.Text("signers.intact", "signer", signers.Subject(sig.Chain[0]), "issuer", signers.Issuer(sig.Chain[0]))
			labels = append(labels, signatureLabel{level, text + " " + w.Text("signers.trust."+string(trust))})
		case signers.Unsupported:
			labels = append(labels, signatureLabel{"warn", w.Text("signers.unsupported")})
		default:
			labels = append(labels, signatureLabel{"bad", w.Text("signers.state." + string(sig.State))})
		}
	}
	if len(labels) == 0 { // only a timestamp
		labels = append(labels, signatureLabel{"warn", w.Text("signers.unsupported")})
	}
	if pdf.Extended {
		labels = append(labels, signatureLabel{"warn", w.Text("signers.extended")})
	}
	return slices.Compact(labels)
}
