package indicator

import (
	"slices"

	"tramxa/appliance/population"
)

// Text is words in both languages.
type Text struct {
	Vi string `json:"vi"`
	En string `json:"en"`
}

// In returns the words of a language.
func (t Text) In(lang string) string {
	if lang == "en" {
		return t.En
	}
	return t.Vi
}

// Indicator is one kind of figure. Its Code never changes: programs ask by it.
type Indicator struct {
	Code     string  `json:"code"`
	Name     Text    `json:"name"`
	Unit     Text    `json:"unit"`
	Formula  Text    `json:"formula"`
	Decimals int     `json:"decimals"`
	Health   bool    `json:"health,omitempty"`    // it counts contraception or checks
	Goal     float64 `json:"goal_2030,omitempty"` // the nation's: NQ 262/2025/QH15, QĐ 1999/QĐ-TTg

	of func(*Sum) Figure
}

// Of returns the figure of some sums.
func (i Indicator) Of(s *Sum) Figure {
	if s.End.Total() == 0 && s.PersonYears(0, UnknownAge) == 0 {
		return Figure{}
	}
	return i.of(s)
}

// Named returns the indicator with a code.
func Named(code string) (Indicator, bool) {
	at := slices.IndexFunc(All, func(i Indicator) bool { return i.Code == code })
	return All[max(at, 0)], at >= 0
}

func (s *Sum) n(e Event) int { return int(s.Events[e]) }

func counted(e Event) func(*Sum) Figure { return func(s *Sum) Figure { return count(s.n(e)) } }

func crude(e Event) func(*Sum) Figure {
	return func(s *Sum) Figure { return rate(s.n(e), s.PersonYears(0, UnknownAge), 1000) }
}

func net(more, fewer Event) func(*Sum) Figure {
	return func(s *Sum) Figure { return balance(s.n(more), s.n(fewer), s.PersonYears(0, UnknownAge)) }
}

func among(part, whole Event) func(*Sum) Figure {
	return func(s *Sum) Figure { return share(s.n(part), s.n(whole)) }
}

func using(lastMethod int) func(*Sum) Figure {
	return func(s *Sum) Figure { return share(total(s.End.Couples[1:lastMethod+1]), total(s.End.Couples[:])) }
}

func percentOf(n, of int) Figure { return quotient(n, float64(of), 100) }

var (
	persons  = Text{"người", "persons"}
	percent  = Text{"%", "%"}
	permille = Text{"‰", "‰"}
)

func yearly(vi, en string) Text {
	return Text{vi + " ÷ dân số trung bình × 1.000, quy ra một năm", en + " ÷ mean population × 1,000, for a year"}
}

// All are the indicators, in the order in which pages show them. Nobody may change them.
var All = []Indicator{
	{Code: "population", Name: Text{"Dân số", "Population"}, Unit: persons,
		Formula: Text{"Số người có trong sổ vào cuối kỳ", "Persons in the book at the end"},
		of:      func(s *Sum) Figure { return count(s.End.Total()) }},
	{Code: "sex_ratio", Name: Text{"Tỷ số giới tính", "Sex ratio"}, Unit: Text{"nam/100 nữ", "men/100 women"}, Decimals: 1,
		Formula: Text{"Số nam ÷ số nữ × 100, cuối kỳ", "Men ÷ women × 100, at the end"},
		of: func(s *Sum) Figure {
			return percentOf(s.End.Of(population.Male, 0, UnknownAge), s.End.Of(population.Female, 0, UnknownAge))
		}},
	{Code: "ageing_index", Name: Text{"Chỉ số già hóa", "Ageing index"}, Unit: percent, Decimals: 1,
		Formula: Text{"Người từ 60 tuổi ÷ trẻ dưới 15 tuổi × 100", "Persons of 60 and over ÷ children under 15 × 100"},
		of:      func(s *Sum) Figure { return percentOf(s.End.Aged(60, OldestAge), s.End.Aged(0, 14)) }},
	{Code: "elderly_share", Name: Text{"Tỷ lệ người cao tuổi", "Share of the elderly"}, Unit: percent, Decimals: 1,
		Formula: Text{"Người từ 60 tuổi ÷ người rõ tuổi × 100", "Persons of 60 and over ÷ persons of known age × 100"},
		of:      func(s *Sum) Figure { return percentOf(s.End.Aged(60, OldestAge), s.End.Aged(0, OldestAge)) }},
	{Code: "dependency", Name: Text{"Tỷ số phụ thuộc chung", "Dependency ratio"}, Unit: percent, Decimals: 1,
		Formula: Text{"(Dưới 15 tuổi + từ 65 tuổi) ÷ người 15–64 tuổi × 100", "(Under 15 + 65 and over) ÷ persons of 15–64 × 100"},
		of:      func(s *Sum) Figure { return percentOf(s.End.Aged(0, 14)+s.End.Aged(65, OldestAge), s.End.Aged(15, 64)) }},

	{Code: "births", Name: Text{"Số trẻ sinh", "Births"}, Unit: Text{"trẻ", "children"},
		Formula: Text{"Số trẻ sinh sống tính vào kỳ", "Live births that count in the period"}, of: counted(Births)},
	{Code: "birth_rate", Name: Text{"Tỷ suất sinh thô", "Crude birth rate"}, Unit: permille, Decimals: 1,
		Formula: yearly("Số trẻ sinh", "Births"), of: crude(Births)},
	{Code: "fertility", Name: Text{"Tổng tỷ suất sinh", "Total fertility rate"}, Unit: Text{"con/phụ nữ", "children/woman"}, Decimals: 2,
		Formula: Text{"5 × tổng của (số sinh ÷ số phụ nữ) ở bảy nhóm tuổi 15–49", "5 × the sum of births ÷ women over the seven groups of 15–49"}, of: fertility},
	{Code: "sex_ratio_at_birth", Name: Text{"Tỷ số giới tính khi sinh", "Sex ratio at birth"}, Unit: Text{"trai/100 gái", "boys/100 girls"}, Decimals: 1, Goal: 109,
		Formula: Text{"Số bé trai ÷ số bé gái × 100", "Boys ÷ girls × 100"},
		of:      func(s *Sum) Figure { return odds(s.n(Boys), s.n(Girls)) }},
	{Code: "third_births", Name: Text{"Tỷ lệ con thứ ba trở lên", "Third and later children"}, Unit: percent, Decimals: 1,
		Formula: Text{"Trẻ là con thứ ba trở lên ÷ số trẻ sinh × 100", "Third and later children ÷ births × 100"}, of: among(ThirdBirths, Births)},
	{Code: "young_mothers", Name: Text{"Tỷ lệ trẻ có mẹ dưới 20 tuổi", "Births to mothers under 20"}, Unit: percent, Decimals: 1,
		Formula: Text{"Trẻ có mẹ dưới 20 tuổi ÷ số trẻ sinh × 100", "Births to mothers under 20 ÷ births × 100"}, of: among(YoungMothers, Births)},
	{Code: "deaths", Name: Text{"Số người chết", "Deaths"}, Unit: persons,
		Formula: Text{"Số người chết tính vào kỳ", "Deaths that count in the period"}, of: counted(Deaths)},
	{Code: "death_rate", Name: Text{"Tỷ suất chết thô", "Crude death rate"}, Unit: permille, Decimals: 1,
		Formula: yearly("Số người chết", "Deaths"), of: crude(Deaths)},
	{Code: "natural_increase", Name: Text{"Tỷ suất tăng tự nhiên", "Natural increase"}, Unit: permille, Decimals: 1,
		Formula: yearly("(Sinh − chết)", "(Births − deaths)"), of: net(Births, Deaths)},

	{Code: "arrivals", Name: Text{"Số người chuyển đến", "Arrivals"}, Unit: persons,
		Formula: Text{"Người đến từ xã khác, kể cả trong tỉnh", "Who came from another commune, also of this province"}, of: counted(Arrivals)},
	{Code: "departures", Name: Text{"Số người chuyển đi", "Departures"}, Unit: persons,
		Formula: Text{"Người đi khỏi xã, kể cả trong tỉnh", "Who left the commune, also inside the province"}, of: counted(Departures)},
	{Code: "net_migration", Name: Text{"Tỷ suất di cư thuần", "Net migration"}, Unit: permille, Decimals: 1,
		Formula: yearly("(Đến − đi)", "(Arrivals − departures)"), of: net(Arrivals, Departures)},
	{Code: "married", Name: Text{"Số người kết hôn", "Persons who married"}, Unit: persons,
		Formula: Text{"Người trong sổ kết hôn, tính vào kỳ", "Persons of the book whose marriage counts in the period"}, of: counted(Married)},
	{Code: "marriage_rate", Name: Text{"Tỷ suất kết hôn", "Marriage rate"}, Unit: permille, Decimals: 1,
		Formula: yearly("Số người kết hôn", "Persons who married"), of: crude(Married)},
	{Code: "early_marriage", Name: Text{"Tỷ lệ tảo hôn", "Marriages under age"}, Unit: percent, Decimals: 1,
		Formula: Text{"Nam dưới 20, nữ dưới 18 tuổi kết hôn ÷ số người kết hôn × 100", "Men under 20 and women under 18 ÷ persons who married × 100"}, of: among(MarriedUnderAge, Married)},
	{Code: "divorced", Name: Text{"Số người ly hôn", "Persons who divorced"}, Unit: persons,
		Formula: Text{"Người trong sổ ly hôn, tính vào kỳ", "Persons of the book whose divorce counts in the period"}, of: counted(Divorced)},

	{Code: "any_method", Name: Text{"Tỷ lệ dùng biện pháp tránh thai", "Contraception, any method"}, Unit: percent, Decimals: 1, Health: true,
		Formula: Text{"Cặp đang dùng ÷ phụ nữ 15–49 tuổi có chồng × 100, cuối kỳ", "Couples using one ÷ married women of 15–49 × 100, at the end"}, of: using(8)},
	{Code: "modern_method", Name: Text{"Tỷ lệ dùng biện pháp hiện đại", "Contraception, modern methods"}, Unit: percent, Decimals: 1, Health: true,
		Formula: Text{"Cặp dùng biện pháp 1–7 ÷ phụ nữ 15–49 tuổi có chồng × 100, cuối kỳ", "Couples using methods 1–7 ÷ married women of 15–49 × 100, at the end"}, of: using(7)},
	{Code: "prenatal_screening", Name: Text{"Tỷ lệ sàng lọc trước sinh", "Prenatal screening"}, Unit: percent, Decimals: 1, Health: true, Goal: 70,
		Formula: Text{"Thai phụ sàng lọc đủ 4 bệnh ÷ số trẻ sinh × 100", "Women tested for all 4 diseases ÷ births × 100"}, of: among(PrenatalComplete, Births)},
	{Code: "newborn_screening", Name: Text{"Tỷ lệ sàng lọc sơ sinh", "Newborn screening"}, Unit: percent, Decimals: 1, Health: true, Goal: 90,
		Formula: Text{"Trẻ sàng lọc đủ 5 bệnh ÷ số trẻ sinh × 100", "Newborns tested for all 5 diseases ÷ births × 100"}, of: among(NewbornComplete, Births)},
	{Code: "premarital_check", Name: Text{"Tỷ lệ khám trước khi kết hôn", "Checks before marriage"}, Unit: percent, Decimals: 1, Health: true, Goal: 90,
		Formula: Text{"Người được tư vấn, khám ÷ số người kết hôn × 100", "Persons advised and checked ÷ persons who married × 100"}, of: among(PremaritalChecked, Married)},
	{Code: "elderly_check", Name: Text{"Tỷ lệ người cao tuổi được khám", "Checks of the elderly"}, Unit: percent, Decimals: 1, Health: true,
		Formula: Text{"Người khám định kỳ lần đầu trong năm ÷ người từ 60 tuổi × 100; kỳ nhiều năm lấy bình quân", "First checks of a calendar year ÷ persons of 60 and over × 100; the mean of several years"},
		of:      func(s *Sum) Figure { return share(s.n(ElderlyChecked), s.End.Aged(60, OldestAge)*max(s.Months, 12)/12) }},
}
