package country

import (
	"crypto/sha256"
	"fmt"
	"math/rand/v2"
	"strings"

	"tramxa/appliance/population"
)

// A role says what happens to a generated person.
type role string

const (
	stays      role = ""
	bySlip     role = "slip"       // moves to another province with a slip, and has no number
	byNumber   role = "number"     // moves to another province; neither entry names the other commune
	byLikeness role = "likeness"   // moves to another province without a number; the arrival names the old commune
	duplicate  role = "double"     // is registered in two provinces
	deadThere  role = "death"      // dies, and is still registered in another province
	onTheWay   role = "departure"  // leaves for a commune that records nothing
	notLetGo   role = "arrival"    // arrives from a commune that records nothing
	namesake   role = "namesake"   // has the name and birth date of a person in another province
	mistyped   role = "mistyped"   // has the number of a stranger in another province
	movesNear  role = "moves near" // moves within the province
	dies       role = "dies"
	isBorn     role = "born"
)

// roles holds the roles of 1,000 consecutive persons in one year.
var roles = func() (list [1000]role) {
	i := 0
	for _, r := range []struct {
		role
		n int
	}{{bySlip, 4}, {byNumber, 4}, {byLikeness, 2}, {duplicate, 1}, {deadThere, 1}, {onTheWay, 1}, {notLetGo, 1}, {namesake, 1}, {mistyped, 1}, {movesNear, 20}, {dies, 6}, {isBorn, 14}} {
		for range r.n {
			list[i*17] = r.role
			i++
		}
	}
	return list
}()

// The lists are short, so that there are more namesakes than in the real population.
var (
	surnames = strings.Fields("Nguyễn Nguyễn Nguyễn Nguyễn Trần Trần Lê Lê Phạm Hoàng Huỳnh Phan Vũ Võ Đặng Bùi Đỗ Hồ Ngô Dương")
	middles  = [2][]string{strings.Fields("Văn Văn Văn Hữu Đức Minh Quang"), strings.Fields("Thị Thị Thị Thị Ngọc Thu Kim")}
	givens   = [2][]string{
		strings.Fields("An Bảo Bình Cường Dũng Đạt Hải Hiếu Hùng Huy Khoa Kiên Lâm Long Nam Nghĩa Phong Phúc Quân Sơn Tài Thắng Thành Toàn Trung Tuấn Việt Vinh"),
		strings.Fields("Anh Chi Cúc Diệp Dung Giang Hà Hạnh Hiền Hoa Hương Lan Liên Linh Loan Mai Nga Nhung Oanh Phương Quỳnh Thảo Thủy Trang Tuyết Vân Xuân Yến"),
	}
)

var (
	opened    = population.Date{Year: 2026, Month: 1, Day: 1}
	firstBorn = population.Date{Year: 1945, Month: 1, Day: 1}
)

// copySerial is added to the serial of a person's id in the second register.
const copySerial = 1 << 24

// A world is a country of equal communes. Each commune's rows are computed without the others'.
type world struct{ provinces, communes, persons int } // communes and persons are those of one province and commune

func (w world) all() int                { return w.provinces * w.communes }
func (w world) station(commune int) int { return commune%w.communes + 1 }
func unit(commune int) string           { return fmt.Sprintf("%05d", commune+1) }

func (w world) id(commune, serial int) int64 { return int64(w.station(commune))<<32 | int64(serial+1) }

// other returns the commune to which person i of a commune goes if sign is 1, or from which one comes if it is -1.
func (w world) other(commune, i, sign int) int {
	if roles[i%1000] == movesNear {
		return commune - commune%w.communes + (commune+w.communes+sign)%w.communes
	}
	step := w.communes + i*7919%(w.all()-2*w.communes+1)
	return (commune + w.all() + sign*step) % w.all()
}

type person struct {
	name, number string
	sex          int64
	born, day    population.Date // day is that of the person's event
}

func (w world) person(commune, i int) person {
	n := commune*w.persons + i
	r := rand.New(rand.NewPCG(1, uint64(n)))
	sex := r.IntN(2)
	pick := func(list []string) string { return list[r.IntN(len(list))] }
	p := person{name: pick(surnames) + " " + pick(middles[sex]) + " " + pick(givens[sex]), sex: int64(sex + 1),
		born: firstBorn.AddDays(r.IntN(80 * 365)), day: opened.AddDays(10 + r.IntN(330))}
	switch roles[i%1000] {
	case isBorn:
		p.born = p.day
	case bySlip, byLikeness:
	default:
		p.number = fmt.Sprintf("%03d%d%02d%06d", 1+n%96, sex+2*int(p.born.Year/2000), p.born.Year%100, n/96*738_461%1_000_000)
	}
	return p
}

// A book adds the rows of one commune.
type book struct {
	world
	commune   int
	add       func(table string, values ...any)
	seq       int64
	residents int
}

func (b *book) fill() {
	b.add("area", b.id(b.commune, 0), int64(1), unit(b.commune), "Thôn 1", false)
	for i := range b.persons {
		if i%4 == 0 {
			b.add("household", b.id(b.commune, i), b.id(b.commune, 0), int64(i/4+1), "", int64(1), b.id(b.commune, i), false)
		}
		b.first(i)
		b.second(i)
	}
}

// first adds person i of this commune.
func (b *book) first(i int) {
	p, id, to := b.person(b.commune, i), b.id(b.commune, i), unit(b.other(b.commune, i, 1))
	switch r := roles[i%1000]; r {
	case bySlip, onTheWay, movesNear:
		b.enter(id, i, p, "registered", "departure", to)
		if r == bySlip {
			b.slip(id, true, b.commune, i, p.day, to)
		}
	case byNumber, byLikeness:
		b.enter(id, i, p, "registered", "departure", "")
	case dies, deadThere:
		b.enter(id, i, p, "registered", "death", "")
	case isBorn:
		b.enter(id, i, p, "birth", "", "")
	default:
		b.enter(id, i, p, "registered", "", "")
	}
}

// second adds the second record of person i of another commune, if the role has one.
func (b *book) second(i int) {
	r := roles[i%1000]
	if r == stays || r == dies || r == isBorn || r == onTheWay {
		return
	}
	from := b.other(b.commune, i, -1)
	p, id := b.person(from, i), b.id(b.commune, copySerial+i)
	p.day = p.day.AddDays(i % 20)
	switch r {
	case bySlip, byLikeness, notLetGo, movesNear:
		b.enter(id, i, p, "arrival", "", unit(from))
		if r == bySlip {
			b.slip(id, false, from, i, p.day, unit(from))
		}
		return
	case byNumber:
		b.enter(id, i, p, "arrival", "", "")
		return
	case namesake:
		p.number = ""
	case mistyped:
		p.name, p.born = "Siu Blơ", p.born.AddDays(-4000)
	}
	b.enter(id, i, p, "registered", "", "")
}

// enter adds a person with a stay in the household of person i, and the events that began and ended it.
func (b *book) enter(id int64, i int, p person, came, went, other string) {
	home, from, until := b.id(b.commune, i-i%4), opened, population.Date{}
	var household, died, left any = home, "", ""
	event := func(kind string) {
		b.seq++
		b.add("event", b.seq, id, kind, p.day, p.day, population.PeriodOf(p.day), "", "", other, false)
	}
	if came != "registered" {
		from = p.day
		event(came)
	}
	if went == "" {
		b.residents++
	} else {
		household, until, left = "", p.day, population.PeriodOf(p.day)
		event(went)
	}
	if went == "death" {
		died = p.day
	}
	b.add("person", id, went == "", p.name, p.sex, p.born, p.born, p.number, household, int64(3), int64(2), int64(2), int64(1), "", "", "", died, "")
	b.add("stay", id, int64(1), home, came, from, population.PeriodOf(from), went, until, left)
}

func (b *book) slip(id int64, given bool, issuer, i int, day population.Date, other string) {
	b.seq++
	b.add("handover", b.seq, id, given, b.id(issuer, i), fmt.Sprintf("%x", sha256.Sum256(fmt.Append(nil, issuer, i))), day, other)
}
