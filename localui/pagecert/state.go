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

// maxAutomatedLife is the longest life of a certificate in files that is taken to be renewed by a program, such as certbot.
const maxAutomatedLife = 100 * 24 * time.Hour

// warnFrom returns when to start warning that leaf expires. An automated renewal only becomes due at
// [check.WarnFrom], so it gets three tenths of the remaining time before it counts as late.
func warnFrom(leaf *x509.Certificate, automated bool) time.Time {
	notice := leaf.NotAfter.Sub(check.WarnFrom(leaf.NotBefore, leaf.NotAfter))
	if automated {
		notice = notice / 10 * 7
	}
	return leaf.NotAfter.Add(-notice)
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
	case now.After(warnFrom(leaf, leaf.NotAfter.Sub(leaf.NotBefore) <= maxAutomatedLife)):
		return i18n.Sprintf("Chứng thư sẽ hết hạn ngày %s. Gia hạn rồi ghi đè tệp cũ; không cần khởi động lại.",
			"The certificate expires on %s. Renew it and replace the files; no restart is needed.", day)
	}
	return f
}
