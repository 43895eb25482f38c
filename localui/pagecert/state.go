package pagecert

import (
	"crypto/x509"
	"time"

	"tramxa/appliance/lib/i18n"
)

// State is how a certificate stands now.
type State struct {
	Until time.Time // when it ends; zero: there is none, and nobody is served
	Own   bool      // of the hub's own authority, which renews it
	Fault i18n.Text // what is wrong and what to do; none: nothing
}

// soon is how long before its end somebody has to see to a certificate that nobody
// has renewed: three weeks, less where its whole life is short.
func soon(leaf *x509.Certificate) time.Duration {
	return min(21*24*time.Hour, leaf.NotAfter.Sub(leaf.NotBefore)/4)
}

// dates says what is wrong with the dates of a certificate.
func dates(leaf *x509.Certificate, now time.Time) (f i18n.Text) {
	day := leaf.NotAfter.Local().Format("02/01/2006")
	switch {
	case now.After(leaf.NotAfter):
		return i18n.Sprintf("Chứng thư đã hết hạn ngày %s, trình duyệt không cho vào. Gia hạn rồi ghi đè tệp cũ; không cần khởi động lại.",
			"The certificate ended on %s and browsers let nobody in. Renew it and replace the files; no restart is needed.", day)
	case now.Before(leaf.NotBefore):
		return i18n.Sprintf("Chứng thư chỉ có hiệu lực từ %s. Đồng hồ máy chủ có đúng không?",
			"The certificate begins on %s only. Is the clock of this server right?", leaf.NotBefore.Local().Format("15:04 02/01/2006"))
	case leaf.NotAfter.Sub(now) < soon(leaf):
		return i18n.Sprintf("Chứng thư sẽ hết hạn ngày %s. Gia hạn rồi ghi đè tệp cũ; không cần khởi động lại.",
			"The certificate ends on %s. Renew it and replace the files; no restart is needed.", day)
	}
	return f
}
