package pgfeed

import (
	"context"
	"errors"
	"fmt"

	"tramxa/appliance/codelist"
	"tramxa/appliance/lib/hint"
	"tramxa/replication/fsm"
	"tramxa/replication/province/borders"
)

// This file keeps a hub from feeding a national database as another province. Other databases accept any code.

// ErrProvince means that a target's code is not that of the hub's province, or not that of its URL.
var ErrProvince = errors.New("wrong province")

// connect opens the target as this hub. See open.
func (f Feed) connect(ctx context.Context, t Target, claim bool) (*database, error) {
	var own string
	err := f.Hub.View(func(v *fsm.View) error {
		eras, err := borders.Eras(f.Hub, v)
		if err == nil {
			own = eras[len(eras)-1].Province.Code
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	return open(ctx, t, f.Pin.String(), own, claim)
}

// provinceName returns the name of a current province, or "".
func provinceName(code string) string {
	for _, p := range codelist.Provinces() {
		if p.Code == code && p.To.IsZero() {
			return p.Name
		}
	}
	return ""
}

func describeProvince(code string) string {
	if name := provinceName(code); name != "" {
		return fmt.Sprintf("province %s (%s)", code, name)
	}
	return "province " + code
}

// checkProvince verifies, in a national database or its worker, that the hub and the user both belong to
// db.province. own is the province of the hub's communes; it is ignored unless the code list has it.
func (db *database) checkProvince(ctx context.Context, own string) error {
	rows, err := db.query(ctx, 1, `SELECT right(nspname, 2) FROM pg_catalog.pg_namespace WHERE nspname ~ '^tramxa_[0-9][0-9]$'
		AND has_schema_privilege(oid, 'USAGE') AND EXISTS (SELECT FROM pg_catalog.pg_namespace WHERE nspname = 'tramxa_nation')`)
	code := fmt.Sprintf("%02d", db.province)
	switch {
	case err != nil || len(rows) == 0:
		return err
	case own != code && provinceName(own) != "":
		return hint.Wrap(fmt.Errorf("%w: this hub is %s, so it cannot feed the national database as %s", ErrProvince, describeProvince(own), describeProvince(code)),
			fmt.Sprintf("use --province %s and the file %[1]s.url from the national server", own))
	case len(rows) == 1 && rows[0][0] != code:
		return hint.Wrap(fmt.Errorf("%w: the URL belongs to %s, not to %s", ErrProvince, describeProvince(rows[0][0]), describeProvince(code)),
			fmt.Sprintf("ask the national server's operator for the file %s.url, and tell them that you got another province's", code))
	}
	return nil
}
