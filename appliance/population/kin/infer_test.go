package kin

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"tramxa/appliance/population"
)

// members parses lines of "name, relation, sex, year, marital status". Ids count from 1.
func members(t *testing.T, lines string) (list []population.Member) {
	t.Helper()
	relations := []string{"", "head", "spouse", "child", "in-law", "parent", "grandchild", "sibling", "other"}
	for line := range strings.Lines(strings.TrimSpace(lines)) {
		f := strings.Split(strings.TrimSpace(line), ", ")
		year, err := strconv.Atoi(f[3])
		if err != nil {
			t.Fatal(err)
		}
		list = append(list, population.Member{
			ID: population.ID(len(list) + 1), Relation: population.Code(slices.Index(relations, f[1])),
			Facts: population.Facts{
				Name: f[0], Sex: population.Sex(slices.Index([]string{"?", "m", "f"}, f[2])), Born: population.Date{Year: uint16(year)},
				Marital: population.Code(slices.Index([]string{"?", "single", "married", "divorced", "widowed"}, f[4])),
			},
		})
	}
	return list
}

// describe prints mothers as "3<2", couples as "1+2" and doubts as "3<[2 4]".
func describe(links []Link) string {
	var words []string
	for _, l := range links {
		sign := map[population.Field]string{population.FieldMother: "<", population.FieldSpouse: "+"}[l.Field]
		switch {
		case l.Other == 0:
			words = append(words, fmt.Sprint(l.Person, sign, slices.Sorted(slices.Values(l.Candidates))))
		case l.Field == population.FieldMother || l.Person < l.Other:
			words = append(words, fmt.Sprint(l.Person, sign, l.Other))
		}
	}
	return strings.Join(words, " ")
}

func TestInfer(t *testing.T) {
	for _, c := range []struct{ name, lines, want string }{
		{"three generations", `
			Lê Văn An, head, m, 1962, married
			Trần Thị Bình, spouse, f, 1965, married
			Lê Văn Cảnh, child, m, 1990, married
			Lê Thị Dung, child, f, 1996, single
			Cao Thị Én, in-law, f, 1993, married
			Lê Gia Huy, grandchild, m, 2018, single`, "1+2 3+5 3<2 4<2 6<5"},
		{"a second wife is not the mother of the older children", `
			Lê Văn An, head, m, 1970, married
			Trần Thị Bình, spouse, f, 1988, married
			Lê Văn Cảnh, child, m, 1998, single
			Lê Thị Dung, child, f, 2016, single`, "1+2 4<2"},
		{"a daughter-in-law listed as a child", `
			Trần Thị Bình, head, f, 1960, widowed
			Lê Văn Út, child, m, 1999, single
			Lê Văn Cảnh, child, m, 1990, married
			Cao Thị Én, child, f, 1993, married`, "3+4 2<1 3<1"},
		{"brother and sister are no couple", `
			Lê Văn An, head, m, 1962, widowed
			Lê Văn Cảnh, child, m, 1990, married
			Lê Thị Dung, child, f, 1993, married`, ""},
		{"the family name tells a son's child from a daughter's", `
			Lê Văn An, head, m, 1955, widowed
			Lê Văn Cảnh, child, m, 1988, married
			Lê Thị Dung, child, f, 1991, married
			Cao Thị Én, in-law, f, 1990, married
			Vũ Văn Giang, in-law, m, 1989, married
			Lê Gia Huy, grandchild, m, 2016, single
			Vũ Bảo Khang, grandchild, m, 2017, single`, "2+4 3+5 6<4 7<3"},
		{"Jarai children bear the mother's clan", `
			Rơ Mah Hyuk, head, m, 1960, married
			Ksor H'Lan, spouse, f, 1963, married
			Ksor H'Mai, child, f, 1990, married
			Siu Bin, in-law, m, 1988, married
			Ksor Tuân, grandchild, m, 2015, single`, "1+2 3+4 3<2 5<3"},
		{"two sisters-in-law of one age leave doubts", `
			Lê Văn An, head, m, 1955, widowed
			Lê Văn Cảnh, child, m, 1988, married
			Lê Văn Dũng, child, m, 1989, married
			Cao Thị Én, in-law, f, 1991, married
			Vũ Thị Gấm, in-law, f, 1991, married
			Lê Gia Huy, grandchild, m, 2016, single`, "2+[4 5] 3+[4 5] 4+[2 3] 5+[2 3] 6<[4 5]"},
		{"lines grouped by couple settle them", `
			Lê Văn An, head, m, 1955, widowed
			Lê Văn Cảnh, child, m, 1988, married
			Cao Thị Én, in-law, f, 1991, married
			Lê Gia Huy, grandchild, m, 2016, single
			Lê Văn Dũng, child, m, 1989, married
			Vũ Thị Gấm, in-law, f, 1991, married`, "2+3 5+6 4<3"},
		{"a list without marital status", `
			Lê Văn An, head, m, 1962, ?
			Trần Thị Bình, spouse, ?, 1965, ?
			Lê Văn Cảnh, child, m, 1990, ?
			Cao Thị Én, in-law, f, 1993, ?`, "1+2 3+4 3<2"},
	} {
		if got := describe(Infer(members(t, c.lines))); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func TestApplyStated(t *testing.T) {
	list := members(t, `
		Lê Văn An, head, m, 1980, married
		Trần Thị Bình, spouse, f, 1984, married
		Lê Văn Cảnh, child, m, 2006, single
		Lê Thị Dung, child, f, 2016, single
		Phạm Thị Ê, parent, f, 1958, widowed`)
	stops := ApplyStated(list, []StatedRelatives{
		{Spouse: Relative{Name: "Bình"}}, {}, {Mother: Relative{Name: "Ngô Thị Xa"}},
		{Mother: Relative{Name: "Tran T. Binh"}, Parent: Relative{Name: "Lê Văn An"}}, {Relation: "Mẹ vợ"},
	}, population.Date{Year: 2026})
	var got []string
	for _, m := range list {
		got = append(got, fmt.Sprintf("%d/%d/%d", m.Mother, m.Father, m.Spouse))
	}
	if want := "0/0/2 5/0/1 0/0/0 2/1/0 0/0/0"; strings.Join(got, " ") != want {
		t.Errorf("mother/father/spouse: got %v, want %s", got, want)
	}
	if len(stops) != 1 || stops[0].Person != 3 || stops[0].Changed[0] != population.FieldMother {
		t.Errorf("only the son whose mother lives elsewhere must stop the inference, got %+v", stops)
	}
}
