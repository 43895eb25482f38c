package kin_test

import (
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/population/kin"
)

func TestStepchildHasOneParent(t *testing.T) {
	member := func(serial uint32, relation population.Code, name string, sex population.Sex, year uint16) population.Member {
		return population.Member{ID: population.NewID(1, serial), Relation: relation, Facts: population.Facts{Name: name, Sex: sex, Born: population.Date{Year: year}}}
	}
	members := []population.Member{
		member(1, population.RelHead, "Vũ Văn Sơn", population.Male, 1979),
		member(2, population.RelSpouse, "Đỗ Thị Tươi", population.Female, 1985),
		member(3, population.RelOther, "Hồ Văn Ba", population.Male, 2008),
		member(4, population.RelChild, "Vũ Văn Tư", population.Male, 2009),
	}
	stops := kin.ApplyStated(members, []kin.StatedRelatives{2: {Relation: "Con riêng của vợ"}, 3: {Relation: "Con riêng của chồng"}}, population.Date{Year: 2026, Month: 1, Day: 1})
	if m := members[2]; m.Mother != members[1].ID || m.Father != 0 {
		t.Errorf("the wife's child: got mother %v and father %v, want the wife alone", m.Mother, m.Father)
	}
	if m := members[3]; m.Mother != 0 || m.Father != members[0].ID {
		t.Errorf("the husband's child: got mother %v and father %v, want the husband alone", m.Mother, m.Father)
	}
	if len(stops) != 1 || stops[0].Person != members[3].ID {
		t.Errorf("got %+v, want an entry that keeps the husband's child from being inferred as the wife's", stops)
	}
}
