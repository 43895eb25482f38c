package export

import (
	"context"

	"tramxa/appliance/access"
	"tramxa/appliance/lib/tablewriter"
	"tramxa/appliance/register"
)

// A Request says why the register is exported.
type Request struct {
	Purpose  string // one of access.Purposes
	NoHealth bool
}

// A Result describes an exported register.
type Result struct {
	Persons int
	Health  bool // the table has health data
}

// Register writes the register to out and logs the access. It includes health data (mục II) only for
// the station's own work or a move to another machine. After an error the caller must discard out.
func Register(ctx context.Context, st access.Station, by access.Caller, q Request, out tablewriter.Writer) (r Result, err error) {
	err = st.Read(ctx, by, access.Write, func(v *register.View) (err error) {
		if q.NoHealth || q.Purpose != access.PurposeWork && q.Purpose != "move" {
			r.Persons, err = WriteRegister(v, out)
		} else {
			r.Persons, r.Health, err = WriteRegisterWithHealth(v, out, st.Today)
		}
		return err
	})
	if err == nil && r.Health {
		err = st.Log(ctx, by.Number, access.KindHealth, 0)
	}
	if err != nil {
		return Result{}, err
	}
	return r, st.LogExport(ctx, by, "register", q.Purpose)
}
