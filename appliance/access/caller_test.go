package access

import (
	"errors"
	"testing"

	"tramxa/appliance/population"
)

func TestRequire(t *testing.T) {
	for _, c := range []struct {
		name string
		by   Caller
		want error
	}{
		{"console", Console, nil},
		{"head", As(population.User{Number: 1, Role: population.RoleHead}), nil},
		{"disabled head", As(population.User{Number: 1, Role: population.RoleHead, Disabled: true}), ErrForbidden},
		{"auditor", As(population.User{Number: 2, Role: population.RoleAuditor}), ErrForbidden},
		{"zero caller", Caller{}, ErrForbidden},
	} {
		if got := c.by.Require(Write); !errors.Is(got, c.want) {
			t.Errorf("%s: got %v, want %v", c.name, got, c.want)
		}
	}
}
