package pgfeed

import (
	"fmt"

	"github.com/jackc/pgx/v5/pgconn"

	"tramxa/replication/postgres"
)

// ErrTarget is wrapped by errors about an invalid Target.
var ErrTarget = postgres.ErrURL

// A Target identifies a PostgreSQL database and the province whose data is written to it.
type Target struct {
	// URL is postgres://user:password@host/database?sslmode=verify-full, or
	// postgres://user@/database?host=/folder/of/the/socket.
	URL      string `json:"url"`
	Province int    `json:"province"` // its code, 1 to 99
}

// String returns the user, host and database, without the password.
func (t Target) String() string {
	user, location := postgres.Describe(t.URL)
	return user + "@" + location
}

// Validate checks the target without connecting.
func (t Target) Validate() error {
	_, err := t.config()
	return err
}

func validProvince(code int) error {
	if code < 1 || code > 99 {
		return fmt.Errorf("%w: give the code of the province, 1 to 99", ErrTarget)
	}
	return nil
}

func (t Target) config() (*pgconn.Config, error) {
	if err := validProvince(t.Province); err != nil {
		return nil, err
	}
	return postgres.Config(t.URL, "tramxa feed")
}
