package size

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"strconv"
	"time"

	"github.com/jackc/pgx/v5"

	"tramxa/appliance/reporting/indicator"
	"tramxa/replication/postgres/pgtemp"
	"tramxa/replication/province/pgfeed"
	"tramxa/replication/province/pgfeed/feedtest"
)

// Comparison holds one indicator as computed by the hub and by SQL.
type Comparison struct {
	Code string           `json:"code"`
	Hub  float64          `json:"hub"`
	SQL  feedtest.Counted `json:"sql"`
}

// feeding holds the state of the benchmark step in which the hub fills an empty PostgreSQL database.
type feeding struct {
	*cluster
	server *pgtemp.Server
}

// feed benchmarks the export to PostgreSQL. It fails unless the generator, hub and database agree.
func (c *cluster) feed(ctx context.Context) (err error) {
	f := feeding{cluster: c}
	if f.server, err = pgtemp.Start(ctx, pgtemp.Options{}); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, f.server.Stop()) }()
	for _, s := range []struct {
		name string
		do   func(context.Context, *pgx.Conn, *Row) error
	}{{"feed", f.fill}, {"feed again", f.pass}, {"feed check", f.check}, {"sql analyze", analyze}, {"sql count", f.count}, {"sql indicators", f.indicators}} {
		if err := f.measureStep(ctx, s.name, s.do); err != nil {
			return err
		}
	}
	return nil
}

func (f feeding) measureStep(ctx context.Context, name string, step func(context.Context, *pgx.Conn, *Row) error) error {
	before := CPU(f.server.Pid)
	db, err := pgx.Connect(ctx, f.server.URL("postgres"))
	if err != nil {
		return err
	}
	defer db.Close(ctx)
	r, err := f.watch(name, func(r *Row) error { return step(ctx, db, r) })
	if err != nil {
		return err
	}
	r.Database = &Usage{Node: "postgresql"}
	err = db.QueryRow(ctx, "SELECT pg_database_size(current_database()) / 1000000").Scan(&r.Database.Disk)
	if err = errors.Join(err, db.Close(ctx)); err != nil {
		return err
	}
	time.Sleep(300 * time.Millisecond) // a session's CPU time is counted only after its process exits
	r.Database.CPU = round(CPU(f.server.Pid) - before)
	return f.Emit(r)
}

func (f feeding) call(ctx context.Context, answer any, args ...string) error {
	out, err := f.command(ctx, append(append([]string{"hub"}, args...), "--json", "--dir", f.nodeDir(0))...)
	if err != nil {
		return err
	}
	return json.Unmarshal(out, answer)
}

func (f feeding) order(ctx context.Context, answer any, word string) error {
	return f.call(ctx, answer, "feed", word, "--to", f.server.URL("postgres"), "--province", strconv.Itoa(province))
}

func (f feeding) pass(ctx context.Context, _ *pgx.Conn, r *Row) error {
	return f.order(ctx, &r.Fed, "run")
}

// fill copies the hub's data to the empty database. If Kills is set, it kills the leader that many
// times and uses the continuous feed, which resumes.
func (f feeding) fill(ctx context.Context, db *pgx.Conn, r *Row) error {
	if f.Kills == 0 {
		return f.pass(ctx, db, r)
	}
	var s pgfeed.Status
	if err := f.order(ctx, &s, "start"); err != nil {
		return err
	}
	for ; r.Kills < f.Kills; r.Kills++ {
		if err := f.kill(ctx, db); err != nil {
			return fmt.Errorf("after killing the leader %d times: %w", r.Kills, err)
		}
	}
	err := retry(ctx, func() error {
		if err := f.order(ctx, &s, "status"); err != nil || s.State != pgfeed.Running {
			return errors.Join(err, errors.New("the export to PostgreSQL did not finish"))
		}
		return nil
	})
	return errors.Join(err, f.order(ctx, &s, "stop"))
}

// kill kills the leader a few milliseconds after its feed enters a write transaction, and restarts it.
func (f feeding) kill(ctx context.Context, db *pgx.Conn) error {
	leader, _, err := f.settled(ctx)
	for writing, fed := false, 0; err == nil && !writing; time.Sleep(3 * time.Millisecond) {
		err = db.QueryRow(ctx, `SELECT count(*), EXISTS (SELECT FROM pg_stat_activity WHERE application_name = 'tramxa feed' AND backend_xid IS NOT NULL)
			FROM tramxa.cursor`).Scan(&fed, &writing)
		if fed >= f.Stations {
			return errors.New("the feed has already finished: use more stations or fewer kills")
		}
	}
	if err != nil {
		return err
	}
	time.Sleep(rand.N(40 * time.Millisecond))
	return f.restart(leader)
}

func (f feeding) check(ctx context.Context, _ *pgx.Conn, r *Row) error {
	return f.order(ctx, &r.Checked, "check") // the command fails if counts differ
}

func analyze(ctx context.Context, db *pgx.Conn, _ *Row) error {
	_, err := db.Exec(ctx, "VACUUM ANALYZE")
	return err
}

// count runs an SQL count of persons by commune, sex and year of birth, and verifies the total.
func (f feeding) count(ctx context.Context, db *pgx.Conn, r *Row) error {
	err := db.QueryRow(ctx, `SELECT sum(n)::bigint FROM (SELECT count(*) n FROM tramxa.resident GROUP BY unit, sex, date_part('year', born)) cells`).Scan(&r.Persons)
	invented := 0
	for n := 1; n <= f.Stations && err == nil; n++ {
		var b book
		b, err = f.Books.read(n)
		invented += b.Persons
	}
	if err == nil && r.Persons != invented {
		err = fmt.Errorf("the database has %d persons, but the books of the %d stations have %d", r.Persons, f.Stations, invented)
	}
	return err
}

func (f feeding) indicators(ctx context.Context, db *pgx.Conn, r *Row) error {
	var hub struct {
		Indicators []struct {
			Code string
			indicator.Figure
		}
	}
	m := f.months()
	if err := f.call(ctx, &hub, "figures", "--period", m.String()); err != nil {
		return err
	}
	counted, err := feedtest.Indicators(ctx, db, province, "", m.From, m.To)
	if err != nil {
		return err
	}
	for _, i := range hub.Indicators {
		r.Indicators = append(r.Indicators, Comparison{i.Code, i.Value, counted[i.Code]})
		if !counted[i.Code].Is(i.Figure) {
			err = errors.Join(err, fmt.Errorf("indicator %s: the hub computed %v (count %d), but SQL computed %v", i.Code, i.Value, i.Count, counted[i.Code]))
		}
	}
	return err
}
