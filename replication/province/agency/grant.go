package agency

import (
	"encoding/hex"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"tramxa/appliance/exchange/agencylist"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/replication/fsm"
	"tramxa/replication/province/borders"
)

// Grant describes the access given to one agency for one purpose.
type Grant struct {
	Agency    string          `json:"agency"`
	Purpose   string          `json:"purpose"`
	Until     population.Date `json:"until"`                    // last valid day; if zero when issued, 90 days later
	Communes  []string        `json:"communes,omitempty"`       // commune codes, resolved with the borders at request time; empty for all
	Lists     []string        `json:"lists,omitempty"`          // names from agencylist.Lists
	Day       population.Date `json:"list_day,omitzero"`        // reference date for ages in the lists; zero for the day of the request
	Persons   bool            `json:"persons"`                  // allows reading the rows of the lists, not only their counts
	Ground    string          `json:"ground,omitempty"`         // the legal basis for Persons
	Ethnicity bool            `json:"ethnicity,omitempty"`      // allows the columns that reveal ethnicity
	Exact     bool            `json:"exact_counts"`             // also gets the counts from 1 to 4
	Rounded   bool            `json:"rounded_counts,omitempty"` // gets counts as the public does
	FHIR      bool            `json:"fhir,omitempty"`           // allows reading all persons of Communes as FHIR patients, and nothing else; implies Persons
}

const (
	maxTextLen  = 200 // characters of a text
	defaultDays = 90
	personsDays = 366 // maximum validity with Persons
	countsDays  = 3 * 366
)

// Covers reports whether the grant includes the commune with the given code.
func (g Grant) Covers(code string) bool {
	return len(g.Communes) == 0 || slices.Contains(g.Communes, code)
}

// bordersStamp returns a hash of the mergers and splits that added households to the grant's
// communes up to day.
func (g Grant) bordersStamp(v *fsm.View, day population.Date) (stamp string, err error) {
	changes, err := borders.Changes(v)
	for _, c := range changes {
		if c.Kind != borders.Rename && c.Day.Days() <= day.Days() && slices.Contains(g.Communes, c.To.Code) {
			stamp = hex.EncodeToString(hash(stamp + c.ID)[:8])
		}
	}
	return stamp, err
}

// normalize returns the grant in its stored form, with defaults applied.
func (g Grant) normalize(today population.Date) Grant {
	for _, s := range []*string{&g.Agency, &g.Purpose, &g.Ground} {
		*s = strings.Join(strings.FieldsFunc(*s, func(r rune) bool { return r == ' ' || !unicode.IsPrint(r) }), " ")
	}
	for _, l := range []*[]string{&g.Communes, &g.Lists} {
		*l = slices.Compact(slices.Sorted(slices.Values(*l)))
	}
	g.Persons, g.Rounded = g.Persons || g.FHIR, g.Rounded && !g.FHIR // a FHIR token gets no counts
	if g.Until.IsZero() {
		g.Until = today.AddDays(defaultDays)
	}
	return g
}

// check validates the grant against the communes and the date of the map land.
func (g Grant) check(land *borders.Map) error {
	last := land.Day.AddDays(countsDays)
	if g.Persons {
		last = land.Day.AddDays(personsDays)
	}
	switch n := utf8.RuneCountInString; {
	case g.Agency == "" || g.Purpose == "":
		return i18n.Errorf("Hãy ghi tên cơ quan và mục đích.", "name the agency and the purpose")
	case max(n(g.Agency), n(g.Purpose), n(g.Ground)) > maxTextLen:
		return i18n.Errorf("Cơ quan, mục đích, căn cứ: mỗi ô nhiều nhất %d ký tự.", "agency, purpose and legal ground must each have at most %d characters", maxTextLen)
	case !g.Until.Exact() || g.Until.Days() < land.Day.Days() || g.Until.Days() > last.Days():
		return i18n.Errorf("Hạn dùng là một ngày từ hôm nay đến %[1]s.", "the last valid day must be between today and %[2]s", last.Vi(), last)
	case !g.Day.IsZero() && !g.Day.Exact():
		return i18n.Errorf("Ngày tính tuổi cần đủ ngày, tháng, năm.", "the reference date for ages needs a day, month and year")
	case g.Exact && g.Rounded:
		return i18n.Errorf("Hãy chọn một trong hai: số làm tròn hoặc số đầy đủ.", "a token has either exact or rounded counts: choose one")
	case g.FHIR && (g.Ground == "" || len(g.Communes) == 0):
		return i18n.Errorf("Mã cho hồ sơ sức khỏe cần chọn xã và ghi căn cứ pháp lý.", "a FHIR token needs its communes and a legal ground")
	case g.FHIR && (len(g.Lists) > 0 || g.Ethnicity || g.Exact):
		return i18n.Errorf("Mã cho hồ sơ sức khỏe không kèm danh sách, dân tộc hay số nhỏ. Hãy bỏ các mục đó.", "a FHIR token cannot include lists, ethnicity or exact counts: omit them")
	case g.Persons && !g.FHIR && (g.Ground == "" || len(g.Lists) == 0):
		return i18n.Errorf("Muốn cho xem họ tên, hãy chọn danh sách và ghi căn cứ pháp lý.", "access to persons needs at least one list and a legal ground")
	case g.Persons && !g.Ethnicity && slices.Contains(g.Lists, "support"):
		return i18n.Errorf("Có tên trong danh sách hỗ trợ sinh con có thể là do dân tộc. Hãy chọn cả cột dân tộc, hoặc bỏ danh sách này.",
			"the list support can reveal a woman's ethnic group: also grant ethnicity, or omit the list")
	case g.Ethnicity && !g.Persons:
		return i18n.Errorf("Cột dân tộc chỉ có khi cho xem họ tên.", "access to ethnicity requires access to persons")
	}
	for _, name := range g.Lists {
		if _, ok := agencylist.Lookup(name); !ok {
			return i18n.Errorf("Không có danh sách %.40q. Có: %s.", "there is no list %.40q; there are %s", name, strings.Join(ListNames(), ", "))
		}
	}
	for _, code := range g.Communes {
		if _, ok := land.Commune(code); !ok {
			return i18n.Errorf("Tỉnh không có xã mã %.20q.", "the province has no commune with the code %.20q", code)
		}
	}
	return nil
}

// ListNames returns the names of all lists of persons that an agency can be granted.
func ListNames() (names []string) {
	for _, l := range agencylist.Lists() {
		names = append(names, l.Name)
	}
	return names
}
