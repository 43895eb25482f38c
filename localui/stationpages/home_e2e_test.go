//go:build e2e

package stationpages_test

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/localui/stationpages/pagetest"
)

// BenchmarkHome measures the home page of a large commune that has signed no month yet.
func BenchmarkHome(b *testing.B) {
	w := pagetest.New(b, pagetest.WithLists, pagetest.WithSlips).WithUsers()
	user := w.Login("nam")
	var file strings.Builder
	file.WriteString("Thôn;Hộ số;Họ và tên;Quan hệ;Giới tính;Ngày sinh\n")
	family := strings.Fields("Nguyễn Trần Lê Phạm Hoàng Phan Vũ Đặng Bùi Đỗ Hồ Ngô Dương")
	given := strings.Fields("An Bình Chi Dũng Giang Hà Hải Hòa Khánh Lâm Linh Minh Nga Phúc Quý Sơn Tâm Thanh Uyên Vân Xuân Yến Đức")
	random := rand.New(rand.NewPCG(1, 2))
	for i := range 27000 {
		member := []string{"Chủ hộ;Nam", "Vợ;Nữ", "Con;Nam", "Con;Nữ"}[i%4]
		year := 1965 + i%4/2*38 + random.IntN(18)
		fmt.Fprintf(&file, "Thôn %d;%d;%s %s %s;%s;%d/%d/%d\n", 1+i/540, 1+i%540/4, family[random.IntN(len(family))],
			given[random.IntN(len(given))], given[random.IntN(len(given))], member, 1+random.IntN(28), 1+random.IntN(12), year)
	}
	user.UploadList("/nhap", "sổ.csv", file.String()).Is(http.StatusOK)
	user.WaitForTask(user.Post("/nhap/vao", nil)).MustContain("Đã nhập vào sổ")
	user.Get("/nguoi-trung")
	user.Get("/").MustContain("buoc-sheets")
	b.Run("unchanged", func(b *testing.B) {
		for b.Loop() {
			user.Get("/").Is(http.StatusOK)
		}
	})
	b.Run("after an entry", func(b *testing.B) {
		for value := uint64(1); b.Loop(); value++ {
			w.RecordConfirmed(population.FiguresGiven{Period: population.MonthPeriod(2027, 3), Figures: []population.Figure{{What: 1, Value: value}}})
			user.Get("/").Is(http.StatusOK)
		}
	})
}
