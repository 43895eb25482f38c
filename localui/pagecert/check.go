package pagecert

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/rsa"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"os"
	"runtime"
	"strings"
	"time"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/lib/vfs"
)

// maxFile bounds a PEM file: a chain has about 6 kB.
const maxFile = 256 << 10

// read loads a certificate and its key. On failure it returns nil and the problem.
func read(certFile, keyFile string) (*tls.Certificate, i18n.Text) {
	cert, problem := readPEM(certFile, "CERTIFICATE")
	if problem != (i18n.Text{}) {
		return nil, problem
	}
	key, problem := readPEM(keyFile, "PRIVATE KEY")
	if problem != (i18n.Text{}) {
		return nil, problem
	}
	if bytes.Contains(key, []byte("ENCRYPTED")) {
		return nil, i18n.Sprintf("Khóa trong %s còn đặt mật khẩu. Bỏ mật khẩu: openssl pkey -in %[1]s -out khoa.pem",
			"The key in %s is locked with a password. Remove it: openssl pkey -in %[1]s -out key.pem", keyFile)
	}
	pair, err := match(cert, key)
	if err != nil {
		return nil, i18n.Sprintf("Chứng thư %s và khóa %s không đi với nhau (%v). Lấy cả hai tệp của cùng một lần cấp.",
			"The certificate %s and the key %s do not belong together (%v). Use the two files that were issued together.", certFile, keyFile, err)
	}
	return &pair, i18n.Text{}
}

// match finds the certificate in certs that belongs to key. A file converted from .pfx may list issuers first.
func match(certs, key []byte) (pair tls.Certificate, err error) {
	if pair, err = tls.X509KeyPair(certs, key); err == nil {
		return pair, nil
	}
	for rest := certs; ; {
		var block *pem.Block
		if block, rest = pem.Decode(rest); block == nil {
			return pair, err
		}
		if again, e := tls.X509KeyPair(append(pem.EncodeToMemory(block), certs...), key); e == nil {
			return again, nil
		}
	}
}

// readPEM reads a file and checks that it has a PEM block whose type ends with kind.
func readPEM(name, kind string) ([]byte, i18n.Text) {
	b, err := vfs.ReadFile(vfs.OS, name, maxFile)
	if errors.Is(err, os.ErrPermission) {
		return nil, i18n.Sprintf("tramxa không được quyền đọc %s. Cho người dùng của dịch vụ (tramxa) đọc tệp này.",
			"tramxa may not read %s. Give the service's user (tramxa) read permission.", name)
	}
	if err != nil {
		return nil, i18n.Sprintf("Không đọc được tệp chứng thư: %v", "A certificate file cannot be read: %v", err)
	}
	for rest := b; ; {
		var block *pem.Block
		if block, rest = pem.Decode(rest); block == nil {
			break
		}
		if strings.HasSuffix(block.Type, kind) {
			return b, i18n.Text{}
		}
	}
	return nil, i18n.Sprintf("%s không có phần “%s” dạng PEM. Tệp .pfx thì gõ: openssl pkcs12 -nodes -in TỆP.pfx -out tat-ca.pem, rồi dùng tat-ca.pem cho cả chứng thư và khóa.",
		"%s has no PEM part %q. For a .pfx file run: openssl pkcs12 -nodes -in FILE.pfx -out all.pem, and use all.pem as both certificate and key.", name, kind)
}

func missing(leaf *x509.Certificate, hosts []string) (list []string) {
	for _, h := range hosts {
		if leaf.VerifyHostname(h) != nil {
			list = append(list, h)
		}
	}
	return list
}

// checkPair returns the first problem with a certificate's host names, key type, key file mode or chain.
func (f *Files) checkPair(pair *tls.Certificate) (none i18n.Text) {
	if list := missing(pair.Leaf, f.o.Hosts); len(list) > 0 {
		return i18n.Sprintf("Chứng thư không mang tên %s, trình duyệt sẽ báo lỗi. Nó mang tên: %s.",
			"The certificate does not cover %s, so browsers will warn. It covers: %s.", strings.Join(list, ", "), strings.Join(pair.Leaf.DNSNames, ", "))
	}
	if !supportedKey(pair.Leaf.PublicKey) {
		return i18n.Sprintf("Trình duyệt không nhận loại khóa của chứng thư này. Xin cấp lại với khóa RSA 2048 hoặc ECDSA P-256.",
			"Browsers do not support this key type. Have the certificate issued for an RSA 2048 or ECDSA P-256 key.")
	}
	if info, err := os.Stat(f.o.Key); err == nil && runtime.GOOS != "windows" && info.Mode().Perm()&0o007 != 0 {
		return i18n.Sprintf("Ai dùng máy chủ này cũng đọc được khóa. Gõ: chmod o= %s",
			"All users of this server can read the key. Run: chmod o= %s", f.o.Key)
	}
	return f.checkChain(pair)
}

func supportedKey(key any) bool {
	switch k := key.(type) {
	case *rsa.PublicKey:
		return k.N.BitLen() >= 2048
	case *ecdsa.PublicKey:
		return true
	}
	return false
}

// checkChain returns a problem if the certificate does not chain to a known root. A private CA
// is allowed if the file includes the issuers and Options.Public is not set.
func (f *Files) checkChain(pair *tls.Certificate) (none i18n.Text) {
	roots, err := f.o.Roots()
	if err != nil || roots.Equal(x509.NewCertPool()) { // no system roots to check against
		return none
	}
	intermediates := x509.NewCertPool()
	for _, der := range pair.Certificate[1:] {
		if c, err := x509.ParseCertificate(der); err == nil {
			intermediates.AddCert(c)
		}
	}
	_, err = pair.Leaf.Verify(x509.VerifyOptions{Roots: roots, Intermediates: intermediates, CurrentTime: pair.Leaf.NotBefore.Add(min(21*24*time.Hour, pair.Leaf.NotAfter.Sub(pair.Leaf.NotBefore)/4))})
	var unknownCA x509.UnknownAuthorityError
	switch {
	case !errors.As(err, &unknownCA):
		return none
	case len(pair.Certificate) == 1:
		return i18n.Sprintf("Tệp %s chỉ có một chứng thư, thiếu của nơi cấp. Dùng tệp đầy đủ (thường tên fullchain.pem).",
			"%s lacks the issuers' certificates. Use the full chain (usually named fullchain.pem).", f.o.Cert)
	case f.o.Public:
		return NotPublic
	}
	return none
}

// NotPublic is the problem reported when the phone site's certificate comes from a private CA.
var NotPublic = i18n.Text{
	Vi: "Điện thoại của cộng tác viên không biết nơi cấp chứng thư này. Cần chứng thư của một nơi cấp công khai.",
	En: "The collaborators' phones do not trust this certificate's issuer. Use a certificate from a public authority.",
}
