package importer_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"

	"tramxa/appliance/access"
	"tramxa/appliance/exchange/importer"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
)

// clerk returns the clerk of user 2 with the given role. It appends the kinds that it logs to *logged.
func clerk(s *station, role population.Role, logged *[]string) importer.Clerk {
	return importer.Clerk{By: access.As(population.User{Number: 2, Role: role}), Options: s.options(), Station: access.Station{View: s.App.View,
		Log: func(_ context.Context, user uint32, kind string, _ population.ID) error {
			*logged = append(*logged, fmt.Sprint(user, " ", kind))
			return nil
		}}}
}

func TestClerkChecksRoleAndLogs(t *testing.T) {
	s := newStation(t)
	var logged []string
	for _, role := range []population.Role{population.RoleCollaborator, population.RoleAuditor, population.RoleTechnician} {
		c := clerk(s, role, &logged)
		_, err1 := c.Preview(t.Context(), read(t, small))
		_, err2 := c.Import(t.Context(), read(t, small))
		_, err3 := c.Undo(t.Context(), 1, nil)
		for _, err := range []error{err1, err2, err3} {
			if !errors.Is(err, registrar.ErrForbidden) {
				t.Errorf("role %v: got %v, want %v", role, err, registrar.ErrForbidden)
			}
		}
	}
	c := clerk(s, population.RoleOfficer, &logged)
	log, full := c.Station.Log, errors.New("the disk is full")
	c.Station.Log = func(context.Context, uint32, string, population.ID) error { return full }
	if res, err := c.Import(t.Context(), read(t, small)); res != nil || !errors.Is(err, full) {
		t.Errorf("import without an access log: got %v, %v, want nil, %v", res, err, full)
	}
	c.Station.Log = log
	_, err1 := c.Preview(t.Context(), read(t, small))
	_, err2 := c.Import(t.Context(), read(t, small)) // fails if an earlier call has written the file
	if want := []string{"2 list:import", "2 list:import"}; errors.Join(err1, err2) != nil || !slices.Equal(logged, want) {
		t.Errorf("got entries %q and errors %v, %v, want %q and none", logged, err1, err2, want)
	}
}

// TestUndoUnfinishedImport undoes an import while it runs, which must fail, and after it was interrupted.
//
//ci:race
func TestUndoUnfinishedImport(t *testing.T) {
	s := newStation(t)
	c := clerk(s, population.RoleOfficer, new([]string))
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	var op uint64
	run := c
	run.Options.Progress = func(string, int, int) {
		s.View(func(v *register.View) {
			if ops := v.Operations(); len(ops) > 0 {
				op = ops[0].ID
			}
		})
		if op == 0 {
			return
		}
		if _, err := c.Undo(t.Context(), op, nil); !errors.Is(err, importer.ErrRunning) {
			t.Errorf("undo of a running import: got %v, want %v", err, importer.ErrRunning)
		}
		interrupt()
	}
	if _, err := run.Import(ctx, read(t, small)); !errors.Is(err, context.Canceled) {
		t.Fatalf("interrupted import: got %v, want %v", err, context.Canceled)
	}
	if u, err := c.Undo(t.Context(), op, nil); err != nil || len(u.Findings) > 0 {
		t.Fatalf("undo of an interrupted import: got %+v, %v, want success", u, err)
	}
	s.View(func(v *register.View) {
		if !v.IsOperationUndone(op) {
			t.Error("got an import in force, want it undone")
		}
	})
}
