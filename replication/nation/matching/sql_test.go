package matching

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"tramxa/appliance/population"
)

func TestRowRejectsInvalidValues(t *testing.T) {
	for _, tc := range []struct {
		name    string
		read    func(*row) any
		valid   string
		want    any
		zero    any
		invalid []string
	}{
		{"int", func(r *row) any { return r.int() }, "-7", -7, 0, []string{"", "1.5", "9223372036854775808"}},
		{"bool", func(r *row) any { return r.bool() }, "t", true, false, []string{"", "yes"}},
		{"code", func(r *row) any { return r.code() }, "255", population.Code(255), population.Code(0), []string{"256", "-1"}},
		{"unit", func(r *row) any { return r.unit() }, "00004", 4, 0, []string{"Ia Sao", "4294967296"}},
		{"digest", func(r *row) any { return r.digest() }, "0aff", []byte{10, 255}, []byte(nil), []string{"0af", "zz"}},
		{"date", func(r *row) any { return r.date() }, "1988-07-21", population.Date{Year: 1988, Month: 7, Day: 21}, population.Date{},
			[]string{"infinity", "21/07/1988", "0988-07-21"}},
		{"cause", func(r *row) any { return r.cause() }, "death", population.CauseDeath, population.CauseNone, nil},
	} {
		r := row{values: [][]byte{[]byte(tc.valid), nil}}
		if got, want := fmt.Sprint(tc.read(&r), tc.read(&r)), fmt.Sprint(tc.want, tc.zero); got != want || r.err != nil {
			t.Errorf("%s of %q and NULL: got %s, %v, want %s", tc.name, tc.valid, got, r.err, want)
		}
		for _, value := range tc.invalid {
			r := row{values: [][]byte{[]byte(value), []byte(tc.valid)}}
			tc.read(&r)
			tc.read(&r) // a valid value does not clear the error
			if !errors.Is(r.err, errInvalid) || !strings.Contains(r.err.Error(), "column 1") {
				t.Errorf("%s of %q: got %v, want errInvalid for column 1", tc.name, value, r.err)
			} else if value != "" && strings.Contains(r.err.Error(), value) {
				t.Errorf("%s: got %v, want an error without the value", tc.name, r.err)
			}
		}
	}
}

func TestStatusRejectsInvalidTime(t *testing.T) {
	if s, err := parseStatus([][]string{{"", "soon", "", "f"}}); err == nil {
		t.Errorf("got %+v, want an error", s)
	}
}
