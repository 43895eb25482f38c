package rules_test

import (
	"bytes"
	"slices"
	"strings"

	"tramxa/appliance/population"
)

// The verbs of level 2.

func readMethod(n *names, l line) (population.Entry, error) {
	d, err := date(l.words[3])
	return population.ContraceptionStarted{Person: n.id(l.words[1]), Method: code(l.words[2]), How: code(l.keys["how"]), Date: d, Period: population.PeriodOf(d)}, err
}

func readStop(n *names, l line) (population.Entry, error) {
	d, err := date(l.words[3])
	return population.ContraceptionStopped{Person: n.id(l.words[1]), Method: code(l.words[2]), Date: d, Period: population.PeriodOf(d)}, err
}

func readPregnant(n *names, l line) (population.Entry, error) {
	d, err := date(l.words[2])
	if err != nil {
		return nil, err
	}
	due, err := date(l.keys["due"])
	return population.PregnancyNoticed{Person: n.id(l.words[1]), Date: d, Due: due, Period: population.PeriodOf(d)}, err
}

func readLost(n *names, l line) (population.Entry, error) {
	d, err := date(l.words[3])
	return population.PregnancyEnded{Person: n.id(l.words[1]), Outcome: code(l.words[2]), Date: d, Period: population.PeriodOf(d)}, err
}

func readChildren(n *names, l line) (population.Entry, error) {
	d, err := date(l.words[3])
	return population.ChildrenReported{Person: n.id(l.words[1]), Total: uint8(code(l.words[2])), Sons: uint8(code(l.keys["sons"])), Date: d, Period: population.PeriodOf(d)}, err
}

func readCheck(n *names, l line) (population.Entry, error) {
	d, err := date(l.words[3])
	e := population.HealthChecked{Person: n.id(l.words[1]), What: code(l.words[2]), Date: d, Period: population.PeriodOf(d)}
	for _, it := range l.items {
		e.Results = append(e.Results, population.ScreeningResult{Disease: code(it), Found: population.FoundNormal})
	}
	return e, err
}

func readBegin(_ *names, l line) (population.Entry, error) {
	return population.OperationBegun{What: l.words[1]}, nil
}

func readVerify(n *names, l line) (population.Entry, error) {
	d, err := date(l.words[3])
	if err != nil {
		return nil, err
	}
	round, err := n.seq(l.words[2])
	return population.HouseholdVerified{Household: n.id(l.words[1]), Round: round, Date: d, Found: 1}, err
}

func readUnit(n *names, l line) (population.Entry, error) {
	d, err := date(l.words[2])
	e := population.UnitChanged{Unit: uintOf(l.words[1]), Date: d}
	for _, it := range l.items {
		e.Households = append(e.Households, n.id(it))
	}
	return e, err
}

func readFigures(_ *names, l line) (population.Entry, error) {
	p, err := population.ParsePeriod(strings.TrimSuffix(l.words[1], "-"))
	e := population.FiguresGiven{Period: p, Target: slices.Contains(l.words, "target")}
	for _, it := range l.items {
		what, value, _ := strings.Cut(it, " ")
		e.Figures = append(e.Figures, population.Figure{What: code(what), Value: uint64(uintOf(value))})
	}
	return e, err
}

func readSign(_ *names, l line) (population.Entry, error) {
	p, err := population.ParsePeriod(l.words[2])
	if err != nil {
		return nil, err
	}
	d, err := date(l.words[4])
	return population.ReportSigned{
		Form: l.words[1], From: p, To: p, Issue: uint8(uintOf(l.words[3])), Date: d,
		Rows: []population.SignedRow{{Code: "1", Values: []int64{3}}}, Signers: []population.Signer{{Name: "Nguyễn Thị Lan"}},
	}, err
}

func readPair(_ *names, l line) (population.Entry, error) {
	d, err := date(l.words[3])
	return population.PhonePaired{Number: uintOf(l.words[1]), User: uintOf(l.words[2]), Keys: []byte{4}, Date: d}, err
}

func readPost(n *names, l line) (population.Entry, error) {
	e := population.PostDefined{Number: uintOf(l.words[1]), Name: "Trà Vi", User: uintOf(l.words[2])}
	if a := l.keys["area"]; a != "" {
		e.Areas = []population.ID{n.id(a)}
	}
	if d := l.keys["device"]; d != "" {
		e.Device = uintOf(d)
	}
	return e, nil
}

func readUnpair(_ *names, l line) (population.Entry, error) {
	d, err := date(l.words[2])
	return population.PhoneClosed{Number: uintOf(l.words[1]), Date: d}, err
}

func readGive(n *names, l line) (population.Entry, error) {
	d, err := date(l.words[3])
	e := population.HandoverGiven{ID: n.id(l.words[1]), Household: n.id(l.words[2]), Date: d}
	for _, it := range l.items {
		e.Persons = append(e.Persons, n.id(it))
	}
	return e, err
}

func readTake(n *names, l line) (population.Entry, error) {
	d, err := date(l.words[3])
	return population.HandoverTaken{Handover: n.id(l.words[1]), Household: n.id(l.words[2]), Date: d}, err
}

func readNotice(_ *names, l line) (population.Entry, error) {
	d, err := date(l.words[2])
	return population.NoticeAnswered{Notice: uint64(uintOf(l.words[1])), Answer: 1, Date: d}, err
}

func readCase(n *names, l line) (population.Entry, error) {
	d, err := date(l.words[2])
	return population.CaseNoted{Number: uintOf(l.words[1]), What: 1, Step: 1, Person: n.id(l.keys["of"]), Date: d}, err
}

func readAdopt(_ *names, l line) (population.Entry, error) {
	d, err := date(l.words[2])
	return population.LayoutAdopted{Name: l.words[1], File: []byte(l.keys["file"]), Date: d}, err
}

func readKeep(n *names, l line) (population.Entry, error) {
	of, err := n.seq(l.words[1])
	if err != nil {
		return nil, err
	}
	d, err := date(l.words[2])
	return population.DocumentKept{Of: of, Digest: bytes.Repeat([]byte{1}, 32), Date: d}, err
}
