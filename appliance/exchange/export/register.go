// Package export writes the register as a spreadsheet that package importer can read back. It
// also defines the allowed purposes of an export.
package export

import (
	"slices"
	"strconv"

	"tramxa/appliance/codelist"
	"tramxa/appliance/lib/memlimit"
	"tramxa/appliance/lib/tablewriter"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/register/timeline"
)

// Headings returns the column headings that WriteRegister writes: the household's location and the
// personal data of mục I of the A0 book. The importer recognizes these headings.
func Headings() []string {
	heads := []string{"Địa bàn", "Thôn", "Hộ số", "Địa chỉ", "Loại hộ", "Số TT"}
	for _, c := range personColumns {
		heads = append(heads, c.heading)
	}
	return heads
}

// personColumns lists a person's fields in the order of the A0 book. See spouses for the spouse.
var personColumns = []struct {
	field   population.Field
	heading string
}{
	{population.FieldName, "Họ và tên"}, {population.FieldRelation, "Quan hệ với chủ hộ"}, {population.FieldSex, "Giới tính"},
	{population.FieldBorn, "Ngày sinh"}, {population.FieldEthnicity, "Dân tộc"}, {population.FieldNumber, "Số định danh"},
	{population.FieldInsurance, "Số thẻ BHYT"}, {population.FieldEducation, "Trình độ học vấn"}, {population.FieldMarital, "Tình trạng hôn nhân"},
	{population.FieldResidence, "Tình trạng cư trú"}, {population.FieldMother, "Họ tên mẹ"}, {population.FieldFather, "Họ tên cha"},
}

// WriteRegister writes one row for each current resident, ordered by area and household, and returns
// the number of persons. Labels are in Vietnamese, personal numbers are not masked, and parents are
// given by name. It omits former residents, past events and health data.
func WriteRegister(v *register.View, out tablewriter.Writer) (persons int, err error) {
	persons, _, err = write(v, out, spouses(v))
	return persons, err
}

// WriteRegisterWithHealth is like WriteRegister but adds the health columns (mục II) as of today, and
// reports whether there was any health data. The caller must check that the user may see health data.
func WriteRegisterWithHealth(v *register.View, out tablewriter.Writer, today population.Date) (persons int, health bool, err error) {
	r := timeline.NewReader(v)
	persons, heads, err := write(v, out, spouses(v), extra{healthHeads(), func(p *population.Person) []string { return healthOf(v, r, p, today) }})
	return persons, slices.Contains(heads, healthHeads()[0]), err
}

// extra is a group of columns that is written only if at least one person has a value in it.
type extra struct {
	heads []string
	cells func(*population.Person) []string
}

// spouses returns a column with the spouse's name, left empty for the head of household's own couple.
func spouses(v *register.View) extra {
	none := []string{""}
	return extra{[]string{"Họ tên vợ/chồng"}, func(p *population.Person) []string {
		if p.Spouse == 0 {
			return none
		}
		s := v.Person(p.Spouse)
		if s == nil || !s.Active() {
			return none
		}
		headAndSpouse := p.Relation+s.Relation == population.RelHead+population.RelSpouse // in either order
		if s.Household() == p.Household() && headAndSpouse {
			return none
		}
		return []string{s.Name}
	}}
}

func write(v *register.View, out tablewriter.Writer, extras ...extra) (persons int, heads []string, err error) {
	defer memlimit.Raise()()
	defer v.EndBulk()
	if err := v.BeginBulkStates(); err != nil {
		return 0, nil, err
	}
	some := make([]bool, len(extras))
	err = v.Persons(func(p *population.Person) bool {
		for i, x := range extras {
			some[i] = some[i] || p.Active() && filled(x.cells(p))
		}
		return slices.Contains(some, false)
	})
	if err != nil {
		return 0, nil, err
	}
	heads = Headings()
	var used []extra
	for i, x := range extras {
		if some[i] {
			heads, used = append(heads, x.heads...), append(used, x)
		}
	}
	var cells []string
	var member population.Member // reused, like cells
	if err := out.Row(heads...); err != nil {
		return 0, nil, err
	}
	for _, a := range v.Areas() {
		for _, h := range v.HouseholdsOf(a.ID) {
			for i, id := range v.Members(h.ID) {
				p := v.Person(id)
				if err := v.Err(); err != nil {
					return persons, nil, err
				}
				member = *p.AsMember()
				member.Residence = v.ResidenceOf(p)
				cells = appendLine(cells[:0], v, a, h, i+1, &member)
				for _, x := range used {
					cells = append(cells, x.cells(p)...)
				}
				if err := out.Row(cells...); err != nil {
					return persons, nil, err
				}
				persons++
			}
		}
	}
	return persons, heads, v.Err()
}

func nameOf(v *register.View, id population.ID) string {
	if id == 0 {
		return ""
	}
	if p := v.Person(id); p != nil {
		return p.Name
	}
	return ""
}

func appendLine(cells []string, v *register.View, a *population.Area, h *population.Household, place int, m *population.Member) []string {
	kind := "Hộ gia đình"
	if h.Type == population.KindCollective {
		kind = "Hộ tập thể"
	}
	cells = append(cells, strconv.FormatUint(uint64(a.Number), 10), a.Hamlet, h.Number.String(), h.Address, kind, strconv.Itoa(place))
	for _, c := range personColumns {
		if c.field.IsKin() {
			cells = append(cells, nameOf(v, m.Get(c.field).(population.ID)))
		} else {
			cells = append(cells, codelist.FieldText(m, c.field, "vi"))
		}
	}
	return cells
}
