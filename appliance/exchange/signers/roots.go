package signers

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/smallstep/pkcs7"

	"tramxa/appliance/lib/hint"
	"tramxa/appliance/population"
)

// MaxRoots is the limit on the encoded size of a province's Roots, and on a file of certificates.
// A certificate takes about 1.5 kB.
const MaxRoots = 60_000

// Errors of ReadRoots.
var (
	ErrNoCertificate = hint.New("the file holds no certificate", "use the .cer, .crt, .pem or .p7b file that the certificate authority publishes")
	ErrNotAuthority  = hint.New("this certificate belongs to a signer, not to a certificate authority", "import the certificate of its issuer")
	ErrTooLarge      = hint.Wrap(fmt.Errorf("certificates may take at most %d bytes", MaxRoots), "leave out or remove some")
)

// Roots are the certificate authorities that a province trusts. Intermediate authorities may be
// among them, because many signing programs leave those out of a signature.
type Roots []*x509.Certificate

// ReadRoots reads the certificates of a file in PEM, DER, bare base64 or PKCS #7 format.
func ReadRoots(file []byte) (Roots, error) {
	if len(file) > MaxRoots {
		return nil, ErrTooLarge
	}
	var roots Roots
	for _, der := range derBlocks(bytes.TrimPrefix(file, []byte("\ufeff"))) {
		certs, err := parseCertificates(der)
		if err != nil {
			return nil, fmt.Errorf("%w (%w)", ErrNoCertificate, err)
		}
		for _, c := range certs {
			if !c.IsCA && c.Version >= 3 { // version 1 certificates have no CA flag
				return nil, fmt.Errorf("%s: %w (%s)", Subject(c), ErrNotAuthority, Issuer(c))
			}
		}
		roots = roots.With(certs)
	}
	if len(roots) == 0 {
		return nil, ErrNoCertificate
	}
	return roots, nil
}

// derBlocks removes the text encoding of a file, if it has one.
func derBlocks(file []byte) (blocks [][]byte) {
	for b, rest := pem.Decode(file); b != nil; b, rest = pem.Decode(rest) {
		blocks = append(blocks, b.Bytes)
	}
	if n := bytes.Count(file, []byte("-----BEGIN ")); n > 0 {
		if len(blocks) < n { // pem.Decode skips a damaged block
			return nil
		}
		return blocks
	}
	if der, err := base64.StdEncoding.DecodeString(strings.Join(strings.Fields(string(file)), "")); err == nil {
		return [][]byte{der}
	}
	return [][]byte{file}
}

func parseCertificates(der []byte) ([]*x509.Certificate, error) {
	certs, err := x509.ParseCertificates(der)
	if err == nil {
		return certs, nil
	}
	if bundle, notCMS := pkcs7.Parse(der); notCMS == nil {
		return bundle.Certificates, nil
	}
	return nil, err
}

// With returns r with certs appended, skipping duplicates.
func (r Roots) With(certs []*x509.Certificate) Roots {
	r = slices.Clip(r)
	for _, c := range certs {
		if !slices.ContainsFunc(r, c.Equal) {
			r = append(r, c)
		}
	}
	return r
}

// DER returns the concatenated certificates, which ReadRoots and x509.ParseCertificates read.
func (r Roots) DER() (der []byte) {
	for _, c := range r {
		der = append(der, c.Raw...)
	}
	return der
}

// Authority describes a trusted certificate authority for display.
type Authority struct {
	Name        string          `json:"name"`
	Until       population.Date `json:"until"`
	Fingerprint string          `json:"fingerprint"`
}

// List returns the name, expiry date and fingerprint of each certificate in r.
func (r Roots) List() []Authority {
	list := []Authority{}
	for _, c := range r {
		list = append(list, Authority{Subject(c), population.DateOf(c.NotAfter.In(vietnam)), Fingerprint(c)})
	}
	return list
}

// Trust is the result of checking a signer's certificate against the trusted roots.
type Trust string

// The results of Check.
const (
	Checked       Trust = "checked"        // an authority among the roots issued the certificate
	NoRoots       Trust = "no_roots"       // the province has imported no roots
	UnknownIssuer Trust = "unknown_issuer" // no authority among the roots issued it for signing
	Expired       Trust = "expired"        // it or its issuer was not valid at the time of signing
	SHA1Chain     Trust = "sha1_chain"     // it leads to a root only through a SHA-1 signature, which can be forged
)

// Check verifies the certificate chain[0] against r, using the rest of chain as intermediates.
// The chain must have been valid at some time between the days first and last, when the
// signature was made. The time claimed by the signer is not used.
func (r Roots) Check(chain []*x509.Certificate, first, last population.Date) Trust {
	if len(r) == 0 {
		return NoRoots
	}
	const signing = x509.KeyUsageDigitalSignature | x509.KeyUsageContentCommitment
	if len(chain) == 0 || chain[0].KeyUsage != 0 && chain[0].KeyUsage&signing == 0 {
		return UnknownIssuer
	}
	leaf, from, to := chain[0], midnight(first.First()), midnight(last.Last()).AddDate(0, 0, 1)
	o := x509.VerifyOptions{Roots: pool(r), Intermediates: pool(chain[1:]), KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageAny}}
	// Validity is checked below, so that an unknown issuer is reported before an expiry.
	for _, o.CurrentTime = range []time.Time{to, from, leaf.NotAfter, leaf.NotBefore} {
		chains, _ := leaf.Verify(o)
		if slices.ContainsFunc(chains, func(c []*x509.Certificate) bool { return validDuring(c, from, to) }) {
			return Checked
		}
		if len(chains) > 0 {
			return Expired
		}
	}
	if r.reachedBySHA1(chain) {
		return SHA1Chain
	}
	return UnknownIssuer
}

// reachedBySHA1 reports whether signatures lead from chain[0] to a certificate in r, and one of them uses
// SHA-1. Package x509 reports such a chain as having an unknown authority.
func (r Roots) reachedBySHA1(chain []*x509.Certificate) bool {
	type link struct {
		cert *x509.Certificate
		sha1 bool // on the way from the signer to cert
	}
	const maxChecks = 100 // the chain is untrusted input
	issuers, queue, checks := slices.Concat(r, chain[1:]), []link{{cert: chain[0]}}, 0
	for i := 0; i < len(queue); i++ {
		c := queue[i].cert
		sha1 := queue[i].sha1 || c.SignatureAlgorithm == x509.SHA1WithRSA || c.SignatureAlgorithm == x509.ECDSAWithSHA1
		for j, issuer := range issuers {
			if !bytes.Equal(issuer.RawSubject, c.RawIssuer) || !issuer.IsCA && issuer.Version >= 3 || slices.Contains(queue, link{issuer, sha1}) {
				continue
			}
			if checks++; checks > maxChecks {
				return false
			}
			if issuer.CheckSignature(c.SignatureAlgorithm, c.RawTBSCertificate, c.Signature) != nil {
				continue
			}
			if j < len(r) {
				return sha1
			}
			queue = append(queue, link{issuer, sha1})
		}
	}
	return false
}

var vietnam = time.FixedZone("UTC+7", 7*60*60)

func midnight(d population.Date) time.Time {
	return time.Date(int(d.Year), time.Month(d.Month), int(d.Day), 0, 0, 0, 0, vietnam)
}

// validDuring reports whether all of chain was valid at some time between from and to.
func validDuring(chain []*x509.Certificate, from, to time.Time) bool {
	return !slices.ContainsFunc(chain, func(c *x509.Certificate) bool { return c.NotAfter.Before(from) || c.NotBefore.After(to) })
}

func pool(certs []*x509.Certificate) *x509.CertPool {
	p := x509.NewCertPool()
	for _, c := range certs {
		p.AddCert(c)
	}
	return p
}

// Subject returns the name of the holder of c as one short line.
func Subject(c *x509.Certificate) string {
	return line(cmp.Or(c.Subject.CommonName, c.Subject.String()))
}

// Issuer returns the name of the issuer of c as one short line.
func Issuer(c *x509.Certificate) string { return line(cmp.Or(c.Issuer.CommonName, c.Issuer.String())) }

// AuditLabel returns a short fingerprint and the subject of c, for the audit log.
func AuditLabel(c *x509.Certificate) string { return Fingerprint(c)[:16] + " " + Subject(c) }

// Fingerprint returns the SHA-256 hash of c in upper-case hexadecimal.
func Fingerprint(c *x509.Certificate) string { return fmt.Sprintf("%X", sha256.Sum256(c.Raw)) }

func line(name string) string {
	const maxRunes = 120
	runes := []rune(strings.Join(strings.FieldsFunc(name, func(r rune) bool { return !unicode.IsPrint(r) || r == ' ' }), " "))
	return string(runes[:min(len(runes), maxRunes)])
}
