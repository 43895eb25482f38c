package signers

import (
	"bytes"
	"crypto/rsa"
	"crypto/sha1"
	"crypto/x509"
	"encoding/hex"
	"errors"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/smallstep/pkcs7"
)

// State is the result of verifying one signature.
type State string

// The states of a PDFSignature.
const (
	Intact      State = "intact"      // the signed bytes are unchanged
	Altered     State = "altered"     // the signature does not match the bytes
	OutOfDate   State = "out_of_date" // the signature is dated outside its certificate's validity
	Unsupported State = "unsupported" // the signature is damaged, or its format or algorithm is unknown
)

// Limits on the number and size of the signatures that are verified in one PDF.
const (
	maxSignatures = 8
	maxSignature  = 128 << 10 // bytes, without padding
)

// PDFSignature is one signature of a PDF file.
type PDFSignature struct {
	State State
	Chain []*x509.Certificate // the signer first; nil unless Intact
}

// PDF is the result of VerifyPDF.
type PDF struct {
	Signatures []PDFSignature // in file order, without document timestamps
	// Extended reports that bytes follow the last intact signature. A PDF can be changed by
	// appending to it, so a viewer may show something that nobody signed.
	Extended bool
}

var byteRange = regexp.MustCompile(`/ByteRange\s*\[\s*(\d{1,10})\s+(\d{1,10})\s+(\d{1,10})\s+(\d{1,10})\s*\]`)

// oidTSTInfo is the encoded content type of an RFC 3161 timestamp.
var oidTSTInfo = []byte("\x06\x0b\x2a\x86\x48\x86\xf7\x0d\x01\x09\x10\x01\x04")

// VerifyPDF verifies the signatures of a PDF file. It does not check who the signers are.
func VerifyPDF(file []byte) PDF {
	var result PDF
	var seen [][4]int
	signedUpTo := 0
	for _, match := range byteRange.FindAllSubmatch(file, 4*maxSignatures) {
		var r [4]int // offset and length of the bytes before and after the signature
		for i := range r {
			r[i], _ = strconv.Atoi(string(match[i+1])) // ten digits fit
		}
		if slices.Contains(seen, r) { // a later revision may repeat a signature's dictionary
			continue
		}
		if seen = append(seen, r); len(seen) > maxSignatures {
			break // the rest of the file is reported as Extended
		}
		s, timestamp := verifyRange(file, r)
		if timestamp {
			continue
		}
		result.Signatures = append(result.Signatures, s)
		if s.State == Intact {
			signedUpTo = max(signedUpTo, r[2]+r[3])
		}
	}
	if len(seen) == 0 && bytes.Contains(file, []byte("/ByteRange")) {
		result.Signatures = []PDFSignature{{State: Unsupported}}
	}
	result.Extended = signedUpTo > 0 && len(bytes.Trim(file[signedUpTo:], " \t\r\n\x00")) > 0
	return result
}

// verifyRange verifies the signature stored between the two byte ranges in r, a PDF /ByteRange. The
// first range must start at offset 0, and the gap must hold only the signature.
func verifyRange(file []byte, r [4]int) (s PDFSignature, timestamp bool) {
	if r[0] != 0 || r[1] >= r[2] || r[2]+r[3] > len(file) {
		return PDFSignature{State: Altered}, false
	}
	digits, opened := bytes.CutPrefix(file[r[1]:r[2]], []byte("<"))
	digits, closed := bytes.CutSuffix(digits, []byte(">"))
	if !opened || !closed { // the file was saved again, so the offsets are wrong
		return PDFSignature{State: Altered}, false
	}
	der, err := hex.AppendDecode(nil, bytes.Join(bytes.Fields(digits), nil))
	if err != nil || len(bytes.TrimRight(der, "\x00")) > maxSignature {
		return PDFSignature{State: Unsupported}, false
	}
	cms, err := pkcs7.Parse(der[:min(len(der), maxSignature)])
	if err != nil || cms.GetOnlySigner() == nil {
		return PDFSignature{State: Unsupported}, false
	}
	const header = 96 // bytes that hold the content type
	if bytes.Contains(der[:min(len(der), header)], oidTSTInfo) {
		return PDFSignature{}, true
	}
	signed := slices.Concat(file[:r[1]], file[r[2]:r[2]+r[3]])
	if len(cms.Content) == 0 {
		cms.Content = signed
	} else if digest := sha1.Sum(signed); !bytes.Equal(cms.Content, digest[:]) { // adbe.pkcs7.sha1
		return PDFSignature{State: Altered}, false
	}
	if s.State = stateOf(cms.Verify()); s.State == Intact {
		s.Chain = append([]*x509.Certificate{cms.GetOnlySigner()}, cms.Certificates...)
	}
	return s, false
}

func stateOf(err error) State {
	if err == nil {
		return Intact
	}
	if _, ok := errors.AsType[*pkcs7.SigningTimeNotValidError](err); ok {
		return OutOfDate
	}
	_, mismatch := errors.AsType[*pkcs7.MessageDigestMismatchError](err)
	// Package x509 has no error value for a wrong ECDSA signature.
	if mismatch || errors.Is(err, rsa.ErrVerification) || strings.HasSuffix(err.Error(), "verification failure") {
		return Altered
	}
	return Unsupported
}
