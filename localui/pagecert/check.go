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

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/lib/vfs"
)

// maxFile bounds a PEM file: a chain has about 6 kB.
const maxFile = 256 << 10

// read reads a pair; nil with what is wrong when the files are none.
func read(certFile, keyFile string) (*tls.Certificate, i18n.Text) {
	cert, wrong := readPEM(certFile, "CERTIFICATE")
	if wrong != (i18n.Text{}) {
		return nil, wrong
	}
	key, wrong := readPEM(keyFile, "PRIVATE KEY")
	if wrong != (i18n.Text{}) {
		return nil, wrong
	}
	if bytes.Contains(key, []byte("ENCRYPTED")) {
		return nil, i18n.Sprintf("Khóa trong %s còn đặt mật khẩu. Bỏ mật khẩu: openssl pkey -in %[1]s -out khoa.pem",
			"The key in %s is locked with a password. Take it off: openssl pkey -in %[1]s -out key.pem", keyFile)
	}
	pair, err := match(cert, key)
	if err != nil {
		return nil, i18n.Sprintf("Chứng thư %s và khóa %s không đi với nhau (%v). Lấy cả hai tệp của cùng một lần cấp.",
			"The certificate %s and the key %s do not belong together (%v). Take both files of the same issue.", certFile, keyFile, err)
	}
	return &pair, i18n.Text{}
}

// match finds the certificate of the key among those of a file: what was turned from a
// .pfx file may begin with the issuers.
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

// readPEM reads a file that has a block whose name ends with kind.
func readPEM(name, kind string) ([]byte, i18n.Text) {
	b, err := vfs.ReadFile(vfs.OS, name, maxFile)
	if errors.Is(err, os.ErrPermission) {
		return nil, i18n.Sprintf("tramxa không được quyền đọc %s. Cho người dùng của dịch vụ (tramxa) đọc tệp này.",
			"tramxa may not read %s. Let the user of the service (tramxa) read it.", name)
	}
	if err != nil {
		return nil, i18n.Sprintf("Không đọc được tệp chứng thư: %v", "A file of the certificate cannot be read: %v", err)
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
		"%s has no PEM part %q. For a .pfx file type: openssl pkcs12 -nodes -in FILE.pfx -out all.pem, and take all.pem for both certificate and key.", name, kind)
}

// missing lists the hosts that a certificate does not stand for.
func missing(leaf *x509.Certificate, hosts []string) (list []string) {
	for _, h := range hosts {
		if leaf.VerifyHostname(h) != nil {
			list = append(list, h)
		}
	}
	return list
}

// unsuited says what browsers, or people on this machine, would make of a pair.
func (f *Files) unsuited(pair *tls.Certificate) (none i18n.Text) {
	if list := missing(pair.Leaf, f.o.Hosts); len(list) > 0 {
		return i18n.Sprintf("Chứng thư không mang tên %s, trình duyệt sẽ báo lỗi. Nó mang tên: %s.",
			"The certificate does not stand for %s, so browsers warn. It stands for: %s.", strings.Join(list, ", "), strings.Join(pair.Leaf.DNSNames, ", "))
	}
	if !known(pair.Leaf.PublicKey) {
		return i18n.Sprintf("Trình duyệt không nhận loại khóa của chứng thư này. Xin cấp lại với khóa RSA 2048 hoặc ECDSA P-256.",
			"Browsers do not take this kind of key. Have the certificate issued for an RSA 2048 or ECDSA P-256 key.")
	}
	if info, err := os.Stat(f.o.Key); err == nil && runtime.GOOS != "windows" && info.Mode().Perm()&0o007 != 0 {
		return i18n.Sprintf("Ai dùng máy chủ này cũng đọc được khóa. Gõ: chmod o= %s",
			"Everybody on this server can read the key. Type: chmod o= %s", f.o.Key)
	}
	return f.unknown(pair)
}

func known(key any) bool {
	switch k := key.(type) {
	case *rsa.PublicKey:
		return k.N.BitLen() >= 2048
	case *ecdsa.PublicKey:
		return true
	}
	return false
}

// unknown says when browsers find no way from a certificate to an authority they know.
// An office may have one of its own: then the file must lead up to it.
func (f *Files) unknown(pair *tls.Certificate) (none i18n.Text) {
	roots, err := f.o.Roots()
	if err != nil || roots.Equal(x509.NewCertPool()) { // this system cannot tell
		return none
	}
	between := x509.NewCertPool()
	for _, der := range pair.Certificate[1:] {
		if c, err := x509.ParseCertificate(der); err == nil {
			between.AddCert(c)
		}
	}
	_, err = pair.Leaf.Verify(x509.VerifyOptions{Roots: roots, Intermediates: between, CurrentTime: pair.Leaf.NotBefore.Add(soon(pair.Leaf))})
	var stranger x509.UnknownAuthorityError
	switch {
	case !errors.As(err, &stranger):
		return none
	case len(pair.Certificate) == 1:
		return i18n.Sprintf("Tệp %s chỉ có một chứng thư, thiếu của nơi cấp. Dùng tệp đầy đủ (thường tên fullchain.pem).",
			"%s holds one certificate and not those of its issuers. Take the whole chain (mostly named fullchain.pem).", f.o.Cert)
	case f.o.Public:
		return NotPublic
	}
	return none
}

// NotPublic is what is wrong with a certificate of an office's own authority where
// everybody's phone has to know it.
var NotPublic = i18n.Text{
	Vi: "Điện thoại của cộng tác viên không biết nơi cấp chứng thư này. Cần chứng thư của một nơi cấp công khai.",
	En: "The collaborators' phones do not know who issued this certificate. It takes one of a public authority.",
}
