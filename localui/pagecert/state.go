package pagecert

import (
	"crypto/x509"
	"time"

	"tramxa/appliance/lib/check"
	"tramxa/appliance/lib/i18n"
)

// State is the current status of a certificate.
type State struct {
	Until time.Time // expiry; zero if there is no certificate
	Own   bool      // issued and renewed by the hub's own CA
	Fault i18n.Text // problem and remedy; zero if there is none
}

func checkDates(leaf *x509.Certificate, now time.Time) (f i18n.Text) {
	day := leaf.NotAfter.Local().Format("02/01/2006")
	switch {
	case now.After(leaf.NotAfter):
		return i18n.Sprintf("Chứng thư đã hết hạn ngày %s, trình duyệt không cho vào. Gia hạn rồi ghi đè tệp cũ; không cần khởi động lại.",
			"The certificate expired on %s, so browsers reject it. Renew it and replace the files; no restart is needed.", day)
	case now.Before(leaf.NotBefore):
		return i18n.Sprintf("Chứng thư chỉ có hiệu lực từ %s. Đồng hồ máy chủ có đúng không?",
			"The certificate is not valid until %s. Check this server's clock.", leaf.NotBefore.Local().Format("15:04 02/01/2006"))
	case now.After(check.WarnFrom(leaf.NotBefore, leaf.NotAfter)):
		return i18n.Sprintf("Chứng thư sẽ hết hạn ngày %s. Gia hạn rồi ghi đè tệp cũ; không cần khởi động lại.",
			"The certificate expires on %s. Renew it and replace the files; no restart is needed.", day)
	}
	return f
}
