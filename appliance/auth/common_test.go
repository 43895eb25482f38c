package auth

import (
	"crypto/rand"
	"errors"
	"testing"
)

func TestCheckNewPassword(t *testing.T) {
	known := []string{"huong", "Trương Thị Lan", "Trạm y tế xã Ia Grai"}
	for want, passwords := range map[error][]string{
		ErrPasswordLength: {"", "ngắn", "1234567"},
		ErrCommonPassword: {
			"password", "Password1", "P@ssw0rd", "P@ssw0rd123!", "iloveyou", "football", "trustno1", "sunshine2027", "admin123", "Admin@123", "passwordpassword",
			"matkhau123", "MatKhau123", "Mật khẩu 123", "mật khẩu", "123matkhau", "anhyeuem", "Anh yêu em 1990", "Đăng nhập 1", "vietnam@2026", "tramyte123",
			"12345678", "87654321", "1234567890", "11111111", "abcdefgh", "12341234", "abcabcab", "aaaa1111", "abcd1234", "Abc@12345", "123456aA@", "a1234567", "qwertyuiop",
			"1qaz2wsx", "1q2w3e4r5t", "asdfghjkl", "qwe123asd456", "!@#$%^&*", "        ", "ăăăăăăăă", "12345678901234567890", "0912345678", "15/08/1990", "064190001234",
			"truongthilan", "Trương Thị Lan", "Lan Trương 1990", "huong1234567", "huong!!!", "huonghuong", "Hương@15081990", "Xã Ia Grai 2027", "iagrai2027",
		},
		nil: {
			"gạo trắng nước trong", "con mèo ăn khế", "mưa rơi ba bến", "tram cua huong o day", "tram-xa-thu-nghiem", "mat khau moi", "mot-mat-khau", "một hai ba bốn",
			"đủ tám ký tự", "a new password", "correct horse battery staple", "Kh0ng-ai-biet", "aab1c2d3", "x7#Qm2!vLp", "8391 0274 6650 1938", rand.Text(),
		},
	} {
		for _, p := range passwords {
			if err := CheckNewPassword(p, known...); !errors.Is(err, want) {
				t.Errorf("CheckNewPassword(%q) = %v, want %v", p, err, want)
			}
		}
	}
}

func FuzzCheckNewPassword(f *testing.F) {
	f.Add("Mật khẩu 123", "Trần Thị Lan")
	f.Fuzz(func(t *testing.T, password, name string) {
		if CheckNewPassword(password, name) == nil && CheckPasswordLength(password) != nil {
			t.Errorf("%q is accepted despite its length", password)
		}
	})
}
