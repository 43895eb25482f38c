package query

import (
	"slices"
	"strconv"

	"tramxa/appliance/codelist"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/facts"
)

const (
	unknownEthnicity = 99 // the official list's code for "not determined"
	maxAge           = 130
	maxChildren      = 30
	maxMembers       = 500
	maxWeight        = 9999 // grams
)

// eventKinds lists the kinds of event that questions count: the values of the field "event".
var eventKinds = []struct {
	kind          facts.Kind
	key           string
	label, phrase i18n.Text
}{
	{facts.Birth, "birth", text("Sinh", "Birth"), text("trẻ sinh ra", "births")},
	{facts.Death, "death", text("Chết", "Death"), text("người chết", "deaths")},
	{facts.Arrival, "arrival", text("Chuyển đến", "Arrival"), text("người chuyển đến", "arrivals")},
	{facts.Departure, "departure", text("Chuyển đi", "Departure"), text("người chuyển đi", "departures")},
	{facts.Marriage, "marriage", text("Kết hôn", "Marriage"), text("người kết hôn", "persons who married")},
	{facts.Divorce, "divorce", text("Ly hôn", "Divorce"), text("người ly hôn", "persons who divorced")},
	{facts.MethodStarted, "method-start", text("Bắt đầu biện pháp tránh thai", "Method started"), text("lượt bắt đầu hoặc thay biện pháp tránh thai", "starts of a method")},
	{facts.MethodStopped, "method-stop", text("Thôi biện pháp tránh thai", "Method stopped"), text("lượt thôi biện pháp tránh thai", "stops of a method")},
	{facts.Pregnancy, "pregnancy", text("Mang thai", "Pregnancy"), text("lượt mang thai", "pregnancies")},
	{facts.PregnancyEnded, "pregnancy-end", text("Kết thúc thai kỳ", "Pregnancy ended"), text("lượt kết thúc thai kỳ", "ended pregnancies")},
	{facts.Check, "screening", text("Sàng lọc, khám", "Screening"), text("lượt sàng lọc, khám", "screenings")},
}

// eventChoices holds the values of the field "event", eventCodes their codes by facts.Kind, and healthEvents
// the keys of those that are health data.
var eventChoices, eventCodes, healthEvents = func() (choices []choice, codes [256]uint8, health []string) {
	for i, e := range eventKinds {
		choices, codes[e.kind] = append(choices, choice{key: e.key, label: e.label, phrase: e.phrase, codes: []int{i + 1}}), uint8(i+1)
		if e.kind >= facts.MethodStarted {
			health = append(health, e.key)
		}
	}
	return choices, codes, health
}()

// The codes of a yes-or-no field.
const (
	codeYes = 1
	codeNo  = 2
)

// The codes of the field "urban".
const (
	codeUrban = iota + 1
	codeRural
	codeSpecialZone
)

// option returns a choice whose phrase is its label in lower case.
func option(key string, code int, vi, en string) choice {
	return choice{key: key, label: text(vi, en), phrase: lower(text(vi, en)), codes: []int{code}}
}

func (c choice) saying(vi, en string) choice {
	c.phrase = text(vi, en)
	return c
}

// codeSet returns a named set of the codes in [from, to].
func codeSet(key string, from, to int, vi, en string) choice {
	c := option(key, from, vi, en)
	for c.set = true; from < to; from++ {
		c.codes = append(c.codes, from+1)
	}
	return c
}

// usualResidents is the key of the persons whom reports count as the population (thực tế thường trú).
const usualResidents = "usual"

// usualResidence returns the choice for usualResidents. Like reports, it also takes a person whose residence is
// unknown, such as everybody from a list without that column; see Field.verdicts.
func usualResidence() choice {
	c := option(usualResidents, int(population.ResPresent), "Thực tế thường trú", "Usual residents")
	c.codes = append(c.codes, int(population.ResAway), int(population.ResLongTerm))
	c.set = true
	return c.saying("thực tế thường trú (như báo cáo)", "who are usual residents (as in reports)")
}

func oneOf(code string, label i18n.Text, choices ...choice) Field {
	return Field{Code: code, Label: label, Kind: Choice, choices: choices}
}

func yesNo(code string, label, yes, no i18n.Text) Field {
	return oneOf(code, label, option("yes", codeYes, yes.Vi, yes.En), option("no", codeNo, no.Vi, no.En))
}

func coded(code string, list codelist.List, label, phrase i18n.Text, choices ...choice) Field {
	return Field{Code: code, Label: label, Kind: Choice, list: list, phrase: phrase, choices: choices}
}

func count(code string, label, phrase, unit i18n.Text, least, most int) Field {
	return Field{Code: code, Label: label, Kind: Number, phrase: phrase, unit: unit, min: least, max: most, width: 1}
}

// boundedCount returns a field for a small number of which only bounds may be known.
func boundedCount(code string, label, unit i18n.Text) Field {
	f := count(code, label, text("có %s", "with %s"), unit, 0, maxChildren)
	f.bounded = true
	f.Groupings = []Value{{Key: code, Label: text("Từng số", "Each number")}, {Key: code + ":0/1/2/3", Label: text("0, 1, 2, 3 trở lên", "0, 1, 2, 3+")}}
	return f
}

func ageField(code string, label, phrase i18n.Text) Field {
	f := count(code, label, phrase, text("tuổi", "years"), 0, maxAge)
	f.width, f.open = 5, 85
	f.Groupings = []Value{{Key: code, Label: text("Nhóm 5 tuổi", "Five-year groups")}, {Key: code + ":1", Label: text("Từng tuổi", "Single years")}}
	return f
}

func (f Field) health() Field {
	f.Health, f.Sensitive = true, true
	return f
}

// of restricts f to some kinds of event.
func (f Field) of(events ...string) Field {
	f.Events = events
	return f
}

// local returns copies of fields that a hub does not have.
func local(fields ...Field) []Field {
	fields = slices.Clone(fields)
	for i := range fields {
		fields[i].Local = true
	}
	return fields
}

// personDetails returns the fields that describe a person in more detail than a hub may ask for.
func personDetails() []Field {
	month := oneOf("birth-month", text("Tháng sinh", "Birth month"))
	month.phrase = text("sinh vào %s", "born in %s")
	for m := 1; m <= 12; m++ {
		n := strconv.Itoa(m)
		month.choices = append(month.choices, choice{key: n, label: text("Tháng "+n, "Month "+n), codes: []int{m}})
	}
	return local(
		yesNo("numbered", text("Có số định danh", "Personal number recorded"),
			text("Có số định danh", "With a personal number"), text("Chưa ghi số định danh", "With no personal number recorded")),
		month,
		coded("relation", codelist.Relation, text("Quan hệ với chủ hộ", "Relation to the head"), text("có quan hệ với chủ hộ là %s", "related to the head as “%s”")),
		count("wedding-year", text("Năm kết hôn", "Wedding year"), text("kết hôn năm %s", "married in %s"), i18n.Text{}, population.MinYear, population.MaxYear))
}

// eventDetails is like personDetails, but for an event. ethnicity is the field of a person.
func eventDetails(ethnicity Field) []Field {
	ethnicity.Code, ethnicity.Label = "mother-ethnicity", text("Dân tộc của mẹ", "Mother's ethnicity")
	ethnicity.phrase = text("có mẹ dân tộc %s", "to mothers of %s ethnicity")
	ethnicity.choices = []choice{ethnicity.choices[0].saying("có mẹ dân tộc thiểu số", "to mothers of an ethnic minority")}
	weight := count("birth-weight", text("Cân nặng lúc sinh (gam)", "Birth weight (grams)"), text("nặng %s", "weighing %s"), text("gam", "grams"), 0, maxWeight)
	weight.width, weight.open = 500, 4500
	kin := yesNo("kin-marriage", text("Cận huyết thống", "Consanguineous"), text("Cận huyết thống", "Consanguineous"), text("Không ghi cận huyết thống", "Not recorded as consanguineous"))
	kin.Sensitive = true
	result := oneOf("screening-result", text("Kết quả sàng lọc", "Gravest result"),
		option("not-done", int(population.FoundNotDone), "Không làm", "Not done"),
		option("normal", int(population.FoundNormal), "Bình thường, nguy cơ thấp", "Normal or low risk"),
		option("awaited", int(population.FoundAwaited), "Đang chờ kết quả", "Awaiting a result"),
		option("suspected", int(population.FoundSuspected), "Nghi ngờ, nguy cơ cao", "Suspected or high risk"),
		option("confirmed", int(population.FoundConfirmed), "Xác định mắc bệnh", "Confirmed"))
	return local(
		weight.health().of("birth"), ethnicity.of("birth"),
		coded("mother-schooling", codelist.Education, text("Học vấn của mẹ", "Mother's schooling"), text("có mẹ học vấn %s", "to mothers with schooling “%s”")).of("birth"),
		yesNo("first-marriage", text("Kết hôn lần đầu", "First marriage"), text("Lần đầu", "For the first time"), text("Từ lần thứ hai", "Again")).of("marriage"),
		kin.of("marriage"),
		yesNo("counselled", text("Tư vấn trước khi kết hôn", "Premarital counseling"),
			text("Đã được tư vấn, khám trước", "Counseled beforehand"), text("Chưa ghi tư vấn, khám trước", "With no counseling recorded")).health().of("marriage"),
		count("pregnancy-order", text("Mang thai lần thứ", "Pregnancy order"), text("lần thứ %s", "of order %s"), i18n.Text{}, 1, maxChildren).health().of("pregnancy", "pregnancy-end"),
		coded("service-place", codelist.ServicePlace, text("Nơi thực hiện", "Place of service"), text("có nơi thực hiện là %s", "with place of service “%s”")).health().of("method-start", "method-stop", "screening"),
		result.health().of("screening"),
		yesNo("follow-up", text("Cần theo dõi", "Follow-up"), text("Cần theo dõi tại cộng đồng", "Needing follow-up"), text("Không ghi cần theo dõi", "With no follow-up recorded")).health().of("screening"))
}

var catalog = newCatalog()

func newCatalog() map[Subject][]*Field {
	places := []Field{
		{Code: "commune", Label: text("Xã, phường", "Commune"), Kind: Place, phrase: text("ở %s", "in %s")},
		{Code: "hamlet", Label: text("Thôn, tổ dân phố", "Hamlet"), Kind: Place, phrase: text("ở %s", "in %s")},
		{Code: "area", Label: text("Địa bàn", "Area"), Kind: Place, phrase: text("ở %s", "in %s")},
		{Code: "former-commune", Label: text("Xã cũ", "Former commune"), Kind: Place, phrase: text("thuộc %s cũ", "in former %s")},
		oneOf("urban", text("Thành thị, nông thôn", "Urban or rural"),
			option("urban", codeUrban, "Thành thị", "Urban").saying("ở thành thị", "in urban wards"),
			option("rural", codeRural, "Nông thôn", "Rural").saying("ở nông thôn", "in rural communes"),
			option("special-zone", codeSpecialZone, "Đặc khu", "Special zone").saying("ở đặc khu", "in special zones")),
	}

	age := ageField("age", text("Tuổi", "Age"), text("%s", "aged %s"))
	age.Groupings = append(age.Groupings, Value{Key: "age:0/15/60", Label: text("0–14, 15–59, 60 trở lên", "0–14, 15–59, 60+")},
		Value{Key: "age:0/15/65", Label: text("0–14, 15–64, 65 trở lên", "0–14, 15–64, 65+")})
	born := count("birth-year", text("Năm sinh", "Birth year"), text("sinh năm %s", "born in %s"), i18n.Text{}, population.MinYear, population.MaxYear)
	born.Groupings = []Value{{Key: "birth-year", Label: text("Từng năm", "Single years")}, {Key: "birth-year:5", Label: text("Nhóm 5 năm", "Five-year groups")}}
	ethnicity := coded("ethnicity", codelist.Ethnicity, text("Dân tộc", "Ethnicity"), text("dân tộc %s", "of %s ethnicity"),
		codeSet("minority", 2, 54, "Dân tộc thiểu số", "Ethnic minorities").saying("dân tộc thiểu số", "of an ethnic minority"))
	ethnicity.Sensitive = true
	person := []Field{
		oneOf("sex", text("Giới tính", "Sex"), option("male", int(population.Male), "Nam", "Male").saying("là nam", "male"),
			option("female", int(population.Female), "Nữ", "Female").saying("là nữ", "female")),
		age, born, ethnicity,
		coded("schooling", codelist.Education, text("Học vấn", "Schooling"), text("học vấn %s", "with schooling “%s”")),
		coded("marital", codelist.Marital, text("Hôn nhân", "Marital status"), text("%s", "%s")),
		coded("residence", codelist.Residence, text("Cư trú", "Residence"), text("%s", "with residence “%s”")),
	}
	head := slices.Clone(person)
	for i, f := range head {
		head[i].Label = i18n.Sprintf("%s của chủ hộ", "%s of the head", f.Label)
	}
	children := []Field{
		boundedCount("children", text("Số con", "Children"), text("con", "children")),
		boundedCount("sons", text("Số con trai", "Sons"), text("con trai", "sons")),
		boundedCount("daughters", text("Số con gái", "Daughters"), text("con gái", "daughters")),
	}
	methodLabel, modern := text("Biện pháp tránh thai", "Method"), codeSet("modern", 1, 7, "Biện pháp hiện đại", "Modern method")
	householdType := oneOf("household-type", text("Loại hộ", "Household type"),
		option("family", int(population.KindFamily), "Hộ gia đình", "Family").saying("thuộc loại hộ gia đình", "of household type “family”"),
		option("collective", int(population.KindCollective), "Hộ tập thể", "Collective").saying("thuộc loại hộ tập thể", "of household type “collective”"))
	insured := yesNo("insured", text("Bảo hiểm y tế", "Health insurance"),
		text("Có số thẻ bảo hiểm y tế", "With an insurance number"), text("Chưa ghi số thẻ bảo hiểm y tế", "With no insurance number recorded"))
	size := func(phrase i18n.Text) Field {
		f := count("household-size", text("Số người trong hộ", "Household size"), phrase, text("người", "members"), 1, maxMembers)
		f.open = 10
		return f
	}

	all := map[Subject][]Field{
		Persons: slices.Concat(person, children, []Field{
			coded("method", codelist.Contraception, methodLabel, text("đang dùng %s", "using the method “%s”"),
				option("none", 0, "Không dùng", "None").saying("không dùng biện pháp tránh thai", "using no method"),
				codeSet("any", 1, 255, "Có dùng (mọi biện pháp)", "Any method").saying("đang dùng biện pháp tránh thai", "using any method"),
				modern.saying("đang dùng biện pháp tránh thai hiện đại", "using a modern method")).health(),
			yesNo("pregnant", text("Mang thai", "Pregnant"), text("Đang mang thai", "Pregnant"), text("Không mang thai", "Not pregnant")).health(),
			yesNo("prenatal-screening", text("Sàng lọc trước sinh", "Prenatal screening"),
				text("Đã sàng lọc trước sinh trong 10 tháng qua", "Screened prenatally in the last 10 months"),
				text("Chưa sàng lọc trước sinh trong 10 tháng qua", "Not screened prenatally in the last 10 months")).health(),
			yesNo("newborn-screening", text("Sàng lọc sơ sinh", "Newborn screening"),
				text("Đã sàng lọc sơ sinh", "Screened as a newborn"), text("Chưa ghi sàng lọc sơ sinh", "With no newborn screening recorded")).health(),
			yesNo("premarital-check", text("Khám trước khi kết hôn", "Premarital check"),
				text("Đã khám trước khi kết hôn", "Checked before marriage"), text("Chưa ghi khám trước khi kết hôn", "With no premarital check recorded")).health(),
			yesNo("elderly-check", text("Khám sức khỏe người cao tuổi", "Check of older people"),
				text("Đã khám sức khỏe định kỳ trong năm", "Checked in the year"), text("Chưa khám sức khỏe định kỳ trong năm", "Not checked in the year")).health(),
			insured,
			yesNo("head", text("Chủ hộ", "Head of household"), text("Là chủ hộ", "Heading a household"), text("Không là chủ hộ", "Not heading a household")),
			householdType, size(text("sống trong hộ có %s", "in a household of %s")),
		}, dayAgeFields(), personDetails(), places),
		Households: slices.Concat([]Field{
			householdType, size(text("có %s", "with %s")),
			boundedCount("young-members", text("Số trẻ em dưới 16 tuổi", "Members under 16"), text("trẻ em dưới 16 tuổi", "members under 16")),
			boundedCount("older-members", text("Số người cao tuổi", "Members aged 60 or over"), text("người cao tuổi", "members aged 60 or over")),
		}, head, places),
		Events: slices.Concat([]Field{
			oneOf("event", text("Loại biến động", "Event"), eventChoices...),
		}, person, []Field{
			count("birth-order", text("Con thứ", "Birth order"), text("là con thứ %s", "of birth order %s"), i18n.Text{}, 1, maxChildren).of("birth"),
			ageField("mother-age", text("Tuổi của mẹ", "Mother's age"), text("có mẹ %s", "to mothers aged %s")).of("birth"),
			coded("birth-place", codelist.BirthPlace, text("Nơi sinh", "Place of birth"), text("sinh tại %s", "with place of birth “%s”")).of("birth"),
			coded("death-place", codelist.DeathPlace, text("Nơi chết", "Place of death"), text("nơi chết là %s", "with place of death “%s”")).of("death"),
			coded("move-reason", codelist.MoveReason, text("Lý do chuyển", "Reason for moving"), text("với lý do %s", "for the reason “%s”")).of("arrival", "departure"),
			coded("method", codelist.Contraception, methodLabel, text("với biện pháp %s", "of the method “%s”"),
				modern.saying("với biện pháp hiện đại", "of a modern method")).health().of("method-start", "method-stop"),
			coded("start-type", codelist.ContraceptionStart, text("Mới dùng hay thay", "Type of start"), text("%s", "of type “%s”")).health().of("method-start"),
			coded("stop-reason", codelist.ContraceptionStop, text("Lý do thôi", "Reason for stopping"), text("với lý do %s", "for the reason “%s”")).health().of("method-stop"),
			coded("outcome", codelist.PregnancyEnd, text("Kết quả thai kỳ", "Outcome"), text("do %s", "with outcome “%s”")).health().of("pregnancy-end"),
			coded("screening", codelist.HealthCheck, text("Loại sàng lọc, khám", "Screening"), text("thuộc loại %s", "of type “%s”")).health().of("screening"),
			{Code: "month", Label: text("Tháng", "Month"), Kind: Time},
			{Code: "quarter", Label: text("Quý", "Quarter"), Kind: Time},
			{Code: "year", Label: text("Năm", "Year"), Kind: Time},
		}, local(insured), local(children...), personDetails(), eventDetails(ethnicity), places),
	}
	residence := slices.IndexFunc(all[Persons], func(f Field) bool { return f.Code == "residence" })
	all[Persons][residence].choices = []choice{usualResidence()}

	fields := make(map[Subject][]*Field)
	for s, list := range all {
		list = append(list, textFields(s)...)
		for i := range list {
			fields[s] = append(fields[s], &list[i])
		}
	}
	return fields
}
