package indicator

import (
	"slices"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
)

// Indicator defines one statistic. Its Code never changes, because API clients query by it.
type Indicator struct {
	Code     string    `json:"code"`
	Name     i18n.Text `json:"name"`
	Unit     i18n.Text `json:"unit"`
	Formula  i18n.Text `json:"formula"`
	Decimals int       `json:"decimals"`
	Health   bool      `json:"health,omitempty"`    // counts contraception or health checks
	Goal     float64   `json:"goal_2030,omitempty"` // national target: NQ 262/2025/QH15, QĐ 1999/QĐ-TTg
	PerYear  bool      `json:"-"`                   // a rate of events per person-year, from closed months only

	of func(reading) Figure
}

// Of computes the indicator from the totals in s.
func (i Indicator) Of(s *Sum) Figure { return i.OfRounded(s, nil) }

// A Rounding returns the count that a figure uses in place of n. If n is the value of an indicator, such as
// births, measure is its code; otherwise it is empty.
type Rounding func(measure string, n int) int

// A reading is a Sum as a figure uses it. Its rounding may be nil.
type reading struct {
	*Sum
	rounding Rounding
}

// OfRounded is like Of, but passes each count that enters the value through round.
func (i Indicator) OfRounded(s *Sum, round Rounding) Figure {
	if s.End.Persons == emptyMonth.Persons && s.PersonYears(0, UnknownAge) == 0 && s.n(Births)+s.n(Deaths)+s.n(Arrivals)+s.n(Departures) == 0 {
		return Figure{}
	}
	f := i.of(reading{s, round})
	f.Open, f.Partial = s.Extent.Open, f.Partial || s.Extent.Partial()
	if i.PerYear {
		f.Open, f.Partial = false, f.Partial || s.Unclosed > 0
	}
	return f
}

// Comparable reports whether f, a value of i, can be ranked with other places. A number of events
// cannot if it covers only a part of the period.
func (i Indicator) Comparable(f Figure) bool {
	return f.Known && (!f.Partial || f.Of > 0 || i.Code == "population")
}

// ByCode returns the indicator with the given code.
func ByCode(code string) (Indicator, bool) {
	at := slices.IndexFunc(All, func(i Indicator) bool { return i.Code == code })
	return All[max(at, 0)], at >= 0
}

func (s *Sum) n(e Event) int { return int(s.Events[e]) }

func (s reading) round(measure string, n int) int {
	if s.rounding == nil {
		return n
	}
	return s.rounding(measure, n)
}

var eventMeasures = map[Event]string{Births: "births", Deaths: "deaths", Arrivals: "arrivals", Departures: "departures", Married: "married", Divorced: "divorced"}

func (s reading) events(e Event) int { return s.round(eventMeasures[e], s.n(e)) }

// closedEvents returns the numerator of a rate. If it is only a part of the events, it is rounded like
// any part, because its difference from the total may be one commune's few events.
func (s reading) closedEvents(e Event) int {
	if n := int(s.Closed.Events[e]); n != s.n(e) {
		return s.round("", n)
	}
	return s.events(e)
}

// roundYears scales person-years by the rounding of the persons at the end, whose number they would otherwise give.
func (s reading) roundYears(measure string, persons int, years float64) float64 {
	if persons == 0 {
		return years
	}
	return years * (float64(s.round(measure, persons)) / float64(persons))
}

// allYears returns the denominator of a crude rate.
func (s reading) allYears() float64 {
	return s.roundYears("population", s.End.Total(), s.PersonYears(0, UnknownAge))
}

func (s reading) share(n, of int) Figure { return Share(s.round("", n), s.round("", of)) }

func (s reading) odds(n, others int) Figure { return odds(s.round("", n), s.round("", others)) }

// counted returns the number of events, which is unknown if no book has reported any of the months.
func counted(e Event) func(reading) Figure {
	return func(s reading) Figure {
		if s.Extent.Reporting == 0 {
			return Figure{}
		}
		return count(s.events(e))
	}
}

func crude(e Event) func(reading) Figure {
	return func(s reading) Figure { return Rate(s.closedEvents(e), s.allYears(), 1000) }
}

func net(more, fewer Event) func(reading) Figure {
	return func(s reading) Figure { return NetRate(s.closedEvents(more), s.closedEvents(fewer), s.allYears()) }
}

// among returns the share of part in the events of whole that are not unknown.
func among(part, whole, unknown Event) func(reading) Figure {
	return func(s reading) Figure { return s.share(s.n(part), s.n(whole)-s.n(unknown)).without(s.n(unknown)) }
}

func (f fraction) figure(s reading) Figure {
	figure := s.share(f.count, f.of).without(f.unknown)
	figure.Unrecorded = f.unrecorded
	return figure
}

func checked(t topic) func(reading) Figure {
	return func(s reading) Figure { return s.health[t].figure(s) }
}

// elderlyChecked leaves out the books that have closed none of the months, because one event would bring all
// their elderly into the denominator. If there are no others, they give a provisional share.
func elderlyChecked(s reading) Figure {
	f, open := s.health[elderly], s.openElderly
	if open.of == 0 || open.of == f.of {
		return f.figure(s)
	}
	f.add(-open.count, -open.of, 0)
	figure := f.figure(s)
	figure.Partial = true
	return figure
}

func using(lastMethod int) func(reading) Figure {
	return func(s reading) Figure {
		f := s.health[contraception]
		f.count = total(s.Couples[1 : lastMethod+1])
		return f.figure(s)
	}
}

func (s reading) percentOf(n, of int) Figure {
	return quotient(s.round("", n), float64(s.round("", of)), 100)
}

// byAge is percentOf for two counts of persons of known age.
func (s reading) byAge(n, of int) Figure {
	return s.percentOf(n, of).without(s.End.CountByAge(UnknownAge, UnknownAge))
}

var (
	persons  = i18n.Text{Vi: "người", En: "persons"}
	percent  = i18n.Text{Vi: "%", En: "%"}
	permille = i18n.Text{Vi: "‰", En: "‰"}
)

func yearly(vi, en string) i18n.Text {
	return i18n.Text{Vi: vi + " ÷ dân số trung bình × 1.000, quy ra một năm", En: en + " ÷ mean population × 1,000, for a year"}
}

// All lists the indicators in display order. Callers must not modify it.
var All = []Indicator{
	{Code: "population", Name: i18n.Text{Vi: "Dân số", En: "Population"}, Unit: persons,
		Formula: i18n.Text{Vi: "Số người có trong sổ vào cuối kỳ", En: "Persons in the book at the end"},
		of:      func(s reading) Figure { return count(s.round("population", s.End.Total())) }},
	{Code: "sex_ratio", Name: i18n.Text{Vi: "Tỷ số giới tính", En: "Sex ratio"}, Unit: i18n.Text{Vi: "nam/100 nữ", En: "men/100 women"}, Decimals: 1,
		Formula: i18n.Text{Vi: "Số nam ÷ số nữ × 100, cuối kỳ", En: "Men ÷ women × 100, at the end"},
		of: func(s reading) Figure {
			return s.percentOf(s.End.Of(population.Male, 0, UnknownAge), s.End.Of(population.Female, 0, UnknownAge)).without(s.End.Of(population.SexUnknown, 0, UnknownAge))
		}},
	{Code: "ageing_index", Name: i18n.Text{Vi: "Chỉ số già hóa", En: "Ageing index"}, Unit: percent, Decimals: 1,
		Formula: i18n.Text{Vi: "Người từ 60 tuổi ÷ trẻ dưới 15 tuổi × 100", En: "Persons of 60 and over ÷ children under 15 × 100"},
		of:      func(s reading) Figure { return s.byAge(s.End.CountByAge(60, OldestAge), s.End.CountByAge(0, 14)) }},
	{Code: "elderly_share", Name: i18n.Text{Vi: "Tỷ lệ người cao tuổi", En: "Share of the elderly"}, Unit: percent, Decimals: 1,
		Formula: i18n.Text{Vi: "Người từ 60 tuổi ÷ người rõ tuổi × 100", En: "Persons of 60 and over ÷ persons of known age × 100"},
		of: func(s reading) Figure {
			return s.byAge(s.End.CountByAge(60, OldestAge), s.End.CountByAge(0, OldestAge))
		}},
	{Code: "dependency", Name: i18n.Text{Vi: "Tỷ số phụ thuộc chung", En: "Dependency ratio"}, Unit: percent, Decimals: 1,
		Formula: i18n.Text{Vi: "(Dưới 15 tuổi + từ 65 tuổi) ÷ người 15–64 tuổi × 100", En: "(Under 15 + 65 and over) ÷ persons of 15–64 × 100"},
		of: func(s reading) Figure {
			return s.byAge(s.End.CountByAge(0, 14)+s.End.CountByAge(65, OldestAge), s.End.CountByAge(15, 64))
		}},

	{Code: "births", Name: i18n.Text{Vi: "Số trẻ sinh", En: "Births"}, Unit: i18n.Text{Vi: "trẻ", En: "children"},
		Formula: i18n.Text{Vi: "Số trẻ sinh sống tính vào kỳ", En: "Live births that count in the period"}, of: counted(Births)},
	{Code: "birth_rate", Name: i18n.Text{Vi: "Tỷ suất sinh thô", En: "Crude birth rate"}, Unit: permille, Decimals: 1,
		Formula: yearly("Số trẻ sinh", "Births"), PerYear: true, of: crude(Births)},
	{Code: "fertility", Name: i18n.Text{Vi: "Tổng tỷ suất sinh", En: "Total fertility rate"}, Unit: i18n.Text{Vi: "con/phụ nữ", En: "children/woman"}, Decimals: 2,
		Formula: i18n.Text{Vi: "5 × tổng của (số sinh ÷ số phụ nữ) ở bảy nhóm tuổi 15–49", En: "5 × the sum of births ÷ women over the seven groups of 15–49"}, PerYear: true, of: fertility},
	{Code: "sex_ratio_at_birth", Name: i18n.Text{Vi: "Tỷ số giới tính khi sinh", En: "Sex ratio at birth"}, Unit: i18n.Text{Vi: "trai/100 gái", En: "boys/100 girls"}, Decimals: 1, Goal: 109,
		Formula: i18n.Text{Vi: "Số bé trai ÷ số bé gái × 100", En: "Boys ÷ girls × 100"},
		of: func(s reading) Figure {
			return s.odds(s.n(Boys), s.n(Girls)).without(s.n(Births) - s.n(Boys) - s.n(Girls))
		}},
	{Code: "sex_ratio_at_birth_fall", Name: i18n.Text{Vi: "Mức giảm tỷ số giới tính khi sinh", En: "Fall in the sex ratio at birth"}, Unit: i18n.Text{Vi: "điểm", En: "points"}, Decimals: 1,
		Formula: i18n.Text{Vi: "Tỷ số cùng kỳ năm trước − tỷ số kỳ này; số âm là tăng", En: "The ratio of a year earlier − that of the period; negative if it rose"},
		of: func(s reading) Figure {
			f := Fall(s.odds(s.baseBoys, s.baseGirls), s.odds(s.n(Boys), s.n(Girls)))
			f.Partial = f.Known && s.base.Partial()
			return f
		}},
	{Code: "second_births", Name: i18n.Text{Vi: "Tỷ lệ sinh con thứ hai", En: "Second births"}, Unit: percent, Decimals: 1,
		Formula: i18n.Text{Vi: "Phụ nữ sinh con thứ hai ÷ phụ nữ sinh con rõ con thứ mấy × 100", En: "Women who had a second child ÷ women who had a child of known order × 100"},
		of: func(s reading) Figure {
			return s.share(s.n(SecondDeliveries), s.n(Deliveries)).without(s.n(Births) - s.n(LaterTwins) - s.n(Deliveries))
		}},
	{Code: "third_births", Name: i18n.Text{Vi: "Tỷ lệ con thứ ba trở lên", En: "Third and later children"}, Unit: percent, Decimals: 1,
		Formula: i18n.Text{Vi: "Trẻ là con thứ ba trở lên ÷ số trẻ sinh rõ con thứ mấy × 100", En: "Third and later children ÷ births of known order × 100"}, of: among(ThirdBirths, Births, OrderUnknown)},
	{Code: "young_mothers", Name: i18n.Text{Vi: "Tỷ lệ trẻ có mẹ dưới 20 tuổi", En: "Births to mothers under 20"}, Unit: percent, Decimals: 1,
		Formula: i18n.Text{Vi: "Trẻ có mẹ dưới 20 tuổi ÷ số trẻ sinh rõ tuổi mẹ × 100", En: "Births to mothers under 20 ÷ births to mothers of known age × 100"}, of: among(YoungMothers, Births, MotherAgeUnknown)},
	{Code: "deaths", Name: i18n.Text{Vi: "Số người chết", En: "Deaths"}, Unit: persons,
		Formula: i18n.Text{Vi: "Số người chết tính vào kỳ", En: "Deaths that count in the period"}, of: counted(Deaths)},
	{Code: "death_rate", Name: i18n.Text{Vi: "Tỷ suất chết thô", En: "Crude death rate"}, Unit: permille, Decimals: 1,
		Formula: yearly("Số người chết", "Deaths"), PerYear: true, of: crude(Deaths)},
	{Code: "natural_increase", Name: i18n.Text{Vi: "Tỷ suất tăng tự nhiên", En: "Natural increase"}, Unit: permille, Decimals: 1,
		Formula: yearly("(Sinh − chết)", "(Births − deaths)"), PerYear: true, of: net(Births, Deaths)},

	{Code: "arrivals", Name: i18n.Text{Vi: "Số người chuyển đến", En: "Arrivals"}, Unit: persons,
		Formula: i18n.Text{Vi: "Người đến từ xã khác, kể cả trong tỉnh", En: "Who came from another commune, also of this province"}, of: counted(Arrivals)},
	{Code: "departures", Name: i18n.Text{Vi: "Số người chuyển đi", En: "Departures"}, Unit: persons,
		Formula: i18n.Text{Vi: "Người đi khỏi xã, kể cả trong tỉnh", En: "Who left the commune, also inside the province"}, of: counted(Departures)},
	{Code: "net_migration", Name: i18n.Text{Vi: "Tỷ suất di cư thuần", En: "Net migration"}, Unit: permille, Decimals: 1,
		Formula: yearly("(Đến − đi)", "(Arrivals − departures)"), PerYear: true, of: net(Arrivals, Departures)},
	{Code: "married", Name: i18n.Text{Vi: "Số người kết hôn", En: "Persons who married"}, Unit: persons,
		Formula: i18n.Text{Vi: "Người trong sổ kết hôn, tính vào kỳ", En: "Persons of the book whose marriage counts in the period"}, of: counted(Married)},
	{Code: "marriage_rate", Name: i18n.Text{Vi: "Tỷ suất kết hôn", En: "Marriage rate"}, Unit: permille, Decimals: 1,
		Formula: yearly("Số người kết hôn", "Persons who married"), PerYear: true, of: crude(Married)},
	{Code: "early_marriage", Name: i18n.Text{Vi: "Tỷ lệ tảo hôn", En: "Marriages under age"}, Unit: percent, Decimals: 1,
		Formula: i18n.Text{Vi: "Nam dưới 20, nữ dưới 18 tuổi kết hôn ÷ số người kết hôn rõ tuổi × 100", En: "Men under 20 and women under 18 ÷ persons of known age who married × 100"}, of: among(MarriedUnderAge, Married, MarriageAgeUnknown)},
	{Code: "divorced", Name: i18n.Text{Vi: "Số người ly hôn", En: "Persons who divorced"}, Unit: persons,
		Formula: i18n.Text{Vi: "Người trong sổ ly hôn, tính vào kỳ", En: "Persons of the book whose divorce counts in the period"}, of: counted(Divorced)},

	{Code: "any_method", Name: i18n.Text{Vi: "Tỷ lệ dùng biện pháp tránh thai", En: "Contraception, any method"}, Unit: percent, Decimals: 1, Health: true,
		Formula: i18n.Text{Vi: "Cặp đang dùng ÷ phụ nữ 15–49 tuổi có chồng × 100, cuối kỳ", En: "Couples using one ÷ married women of 15–49 × 100, at the end"}, of: using(8)},
	{Code: "modern_method", Name: i18n.Text{Vi: "Tỷ lệ dùng biện pháp hiện đại", En: "Contraception, modern methods"}, Unit: percent, Decimals: 1, Health: true,
		Formula: i18n.Text{Vi: "Cặp dùng biện pháp 1–7 ÷ phụ nữ 15–49 tuổi có chồng × 100, cuối kỳ", En: "Couples using methods 1–7 ÷ married women of 15–49 × 100, at the end"}, of: using(7)},
	{Code: "prenatal_screening", Name: i18n.Text{Vi: "Tỷ lệ sàng lọc trước sinh", En: "Prenatal screening"}, Unit: percent, Decimals: 1, Health: true, Goal: 70,
		Formula: i18n.Text{Vi: "Trẻ có mẹ đã sàng lọc đủ 4 bệnh ÷ số trẻ sinh có mẹ trong sổ × 100", En: "Births whose mother was tested for all 4 diseases ÷ births whose mother is in the book × 100"}, of: checked(prenatal)},
	{Code: "newborn_screening", Name: i18n.Text{Vi: "Tỷ lệ sàng lọc sơ sinh", En: "Newborn screening"}, Unit: percent, Decimals: 1, Health: true, Goal: 90,
		Formula: i18n.Text{Vi: "Trẻ sinh trong kỳ đã sàng lọc đủ 5 bệnh ÷ số trẻ sinh × 100", En: "Births of the period tested for all 5 diseases ÷ births × 100"}, of: checked(newborn)},
	{Code: "premarital_check", Name: i18n.Text{Vi: "Tỷ lệ khám trước khi kết hôn", En: "Checks before marriage"}, Unit: percent, Decimals: 1, Health: true, Goal: 90,
		Formula: i18n.Text{Vi: "Người kết hôn đã được tư vấn, khám trước đó ÷ số người kết hôn × 100", En: "Persons advised and checked before their wedding ÷ persons who married × 100"}, of: checked(premarital)},
	{Code: "premarital_couples", Name: i18n.Text{Vi: "Tỷ lệ cặp khám trước kết hôn", En: "Couples checked before marriage"}, Unit: percent, Decimals: 1, Health: true,
		Formula: i18n.Text{Vi: "Cặp đã được tư vấn, khám sức khỏe ÷ số cặp kết hôn × 100; cặp ở hai xã tính ở mỗi xã", En: "Couples counseled and examined ÷ couples who married × 100; a couple from two communes counts in each"},
		of: func(s reading) Figure {
			return s.share(s.n(CounselledWeddings), s.n(Weddings)).without(s.n(Married) - s.n(SecondPartners) - s.n(Weddings))
		}},
	{Code: "elderly_check", Name: i18n.Text{Vi: "Tỷ lệ người cao tuổi được khám", En: "Checks of the elderly"}, Unit: percent, Decimals: 1, Health: true,
		Formula: i18n.Text{Vi: "Người đã khám định kỳ trong kỳ (nhiều nhất 12 tháng cuối) ÷ người từ 60 tuổi × 100, cuối kỳ", En: "Persons checked in the period (its last 12 months at most) ÷ persons of 60 and over × 100, at the end"},
		of:      elderlyChecked},
}
