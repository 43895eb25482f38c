// Package feedtest computes the indicators in SQL, for tests and benchmarks of package pgfeed.
package feedtest

import (
	"context"
	_ "embed"
	"fmt"
	"math"

	"github.com/jackc/pgx/v5"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/indicator"
)

//go:embed indicators.sql
var indicatorsSQL string

// Counted is the value of a population indicator as computed in SQL.
type Counted struct {
	Count int      `json:"count"` // the numerator
	Value *float64 `json:"value"` // nil: the denominator is 0
}

func (c Counted) String() string {
	if c.Value == nil {
		return fmt.Sprintf("no value (%d)", c.Count)
	}
	return fmt.Sprintf("%v (%d)", *c.Value, c.Count)
}

// Is reports whether the hub's figure f has the same numerator as c, and the same value to nine digits.
func (c Counted) Is(f indicator.Figure) bool {
	return c.Count == f.Count && f.Known == (c.Value != nil) && (!f.Known || math.Abs(*c.Value-f.Value) <= 1e-9*math.Abs(f.Value))
}

// Indicators computes all indicators in SQL for a range of complete months, keyed by code. An
// empty commune means the whole province.
func Indicators(ctx context.Context, db *pgx.Conn, province int, commune string, from, to population.Period) (map[string]Counted, error) {
	all := make(map[string]Counted)
	var code string
	var c Counted
	rows, _ := db.Query(ctx, indicatorsSQL, province, commune, from.First().String(), to.First().String()) // the rows carry the error
	_, err := pgx.ForEachRow(rows, []any{&code, &c.Count, &c.Value}, func() error {
		all[code], c = c, Counted{}
		return nil
	})
	return all, err
}
