package adminpages_test

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"tramxa/localui/stationpages/pagetest"
)

func TestOwnPasswordNeedsTheOldOne(t *testing.T) {
	const next = "mưa rơi ba bến"
	for login, path := range map[string]string{"huong": "/nguoi-dung/1/mat-khau", "nam": "/tai-khoan"} {
		w := pagetest.New(t).WithUsers()
		b, other := w.Login(login), w.Login(login)
		b.Get("/tai-khoan").Is(http.StatusOK).MustContain("Mật khẩu đang dùng")
		change := func(old, password string) url.Values {
			return url.Values{"old": {old}, "password": {password}, "again": {password}}
		}
		b.Post(path, change("", next)).Is(http.StatusUnprocessableEntity).MustContain("đang dùng không đúng")
		b.Post(path, change("nhầm rồi", next)).Is(http.StatusUnprocessableEntity).MustContain("đang dùng không đúng")
		b.Post(path, change(pagetest.Password, "matkhau123")).Is(http.StatusUnprocessableEntity).MustContain("ai cũng đoán được")
		b.Post(path, change(pagetest.Password, login+"15081990")).Is(http.StatusUnprocessableEntity).MustContain("ai cũng đoán được")
		b.Post(path, change(pagetest.Password, next)).Is(http.StatusOK)
		if page := other.Get("/trang-thai"); !strings.HasPrefix(page.Path, "/dang-nhap") {
			t.Errorf("another session of %s is still open at %s", login, page.Path)
		}
		b.Post("/dang-nhap", url.Values{"_login": {login}, "_password": {pagetest.Password}}).Is(http.StatusUnauthorized)
		b.Post("/dang-nhap", url.Values{"_login": {login}, "_password": {next}}).Is(http.StatusOK)

		// Guessing the old password at an open session is locked out like guessing at the login.
		for range 5 {
			b.Post(path, change("nhầm rồi", pagetest.Password)).Is(http.StatusUnprocessableEntity)
		}
		b.Post(path, change(next, pagetest.Password)).Is(http.StatusTooManyRequests)
	}
}

func TestHeadCannotGiveACommonPassword(t *testing.T) {
	head := pagetest.New(t).WithUsers().Login("huong")
	key := head.Get("/nguoi-dung").HiddenFields().Get("key")
	head.Post("/nguoi-dung", url.Values{"key": {key}, "name": {"Võ Thị Mới"}, "login": {"moi"}, "role": {"2"}, "password": {"VoThiMoi1990"}}).
		Is(http.StatusUnprocessableEntity).MustContain("ai cũng đoán được")
	head.Post("/nguoi-dung/2/mat-khau", url.Values{"password": {"12345678"}}).Is(http.StatusUnprocessableEntity).MustContain("ai cũng đoán được")
}
