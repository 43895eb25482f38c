package families

import (
	"fmt"
	"strings"
	"time"
)

const jarai = "Gia Rai"

// Words for generating names. A word that is listed several times is chosen more often.
var (
	surnames = strings.Fields(`Nguyễn Nguyễn Nguyễn Nguyễn Nguyễn Nguyễn Nguyễn Nguyễn Nguyễn Nguyễn Nguyễn Trần Trần Trần Lê Lê Lê Phạm Phạm
		Hoàng Huỳnh Phan Vũ Võ Đặng Bùi Đỗ Hồ Ngô Dương Lý Trương Đinh Tòng Mai`)
	hisMiddle = strings.Fields("Văn Văn Văn Văn Đức Hữu Minh Quang Xuân Công Thanh Ngọc Quốc Đình Gia Tiến")
	herMiddle = strings.Fields("Thị Thị Thị Thị Thị Thị Thị_Kim Thị_Thu Thị_Ngọc Thị_Thanh Thị_Hồng Thị_Mỹ Ngọc Phương Khánh Bảo")
	hisGiven  = strings.Fields(`An Bảo Bình Chiến Cường Dũng Dũng Duy Dương Đạt Đông Đức Giang Hải Hải Hiếu Hòa Hoàng Huy Hùng Hùng Hưng Khang Khoa
		Kiên Lâm Lộc Long Lợi Mạnh Minh Nam Nam Nghĩa Nhân Phong Phú Phúc Quang Quân Quý Sang Sơn Sơn Tài Tâm Tân Thành Thắng Thiện Thịnh
		Tiến Toàn Trí Trung Trường Tú Tuấn Tuấn Tùng Việt Vinh Vũ`)
	herGiven = strings.Fields(`Anh Ánh Bích Châu Chi Cúc Diễm Diệu Dung Duyên Đào Giang Hà Hà Hạnh Hằng Hậu Hiền Hiền Hoa Hoa Hồng Huệ Huyền Hương
		Hương Hường Lan Lan Lệ Liên Linh Loan Ly Mai My Nga Ngân Ngọc Nhi Nhung Oanh Phương Phượng Quyên Quỳnh Tâm Thảo Thắm Thu Thúy Thủy Thư
		Trang Trâm Trinh Tuyết Uyên Vân Xuân Yến`)
	clans      = strings.Fields("Ksor Ksor Siu Siu Rơ_Mah Rơ_Châm Rơ_Châm Rơ_Lan Rah_Lan Puih Kpă Kpuih Nay")
	clanStarts = strings.Fields("B Bl Br Ch D Dj Gl Hl Hy J Kh Kr L M Ng Nh Ph Pl S T Th Y")
	clanEnds   = strings.Fields("an ao em en et ich ih in inh iu oan oi on uch uih um un ung uyn ơn ưm ưng")
)

func hamletName(n int) string {
	names := []string{"Làng Kép", "Làng Tung", "Làng Ó", "Thôn Tân Lập", "Thôn Hợp Thành"}
	if n < len(names) {
		return names[n]
	}
	return fmt.Sprint("Thôn ", n/2)
}

func (c *Commune) familyName(a *Area) string {
	if a.Ethnicity == jarai {
		return pick(c, clans...)
	}
	return pick(c, surnames...)
}

// person returns a new person who belongs to no household yet.
func (c *Commune) person(a *Area, family string, male bool, born time.Time) *Person {
	p := &Person{Facts: Facts{Born: born}, Male: male, Marital: Single, family: family}
	switch {
	case a.Ethnicity == jarai && male:
		p.Name = family + " " + pick(c, clanStarts...) + pick(c, clanEnds...)
	case a.Ethnicity == jarai:
		p.Name = family + " H'" + pick(c, clanStarts...) + pick(c, clanEnds...)
	case male:
		p.Name = family + " " + pick(c, hisMiddle...) + " " + pick(c, hisGiven...)
	default:
		p.Name = family + " " + pick(c, herMiddle...) + " " + pick(c, herGiven...)
	}
	p.Name = strings.ReplaceAll(p.Name, "_", " ")
	c.serial++
	p.id = c.serial
	if age := p.Age(c.today()); age >= 14 && c.chance(0.7) {
		// Province, century and sex, year of birth, serial.
		digit := 2 * (born.Year()/100 - 19)
		if !male {
			digit++
		}
		p.Number = fmt.Sprintf("064%d%02d%06d", digit, born.Year()%100, c.serial*7919%1_000_000)
	}
	if p.Age(c.today()) >= 50 && c.chance(0.85) {
		p.Insurance = fmt.Sprintf("64%08d", c.serial*104729%100_000_000)
	}
	return p
}

// adult returns a new person of the given age from an unrelated family.
func (c *Commune) adult(a *Area, male bool, age int) *Person {
	return c.person(a, c.familyName(a), male, c.today().AddDate(-age, 0, -c.r.IntN(364)))
}
