package matching

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/movers"
)

// A household identifies a household by its book's key in movers.Country.
type household struct {
	book journal.Station
	id   population.ID
}

// isResident is the condition of the view tramxa.resident.
const isResident = "present AND (residence IS NULL OR residence NOT IN (3, 5))"

// readProvinces finds the provinces that can take part, and reads their books and communes.
func (p *pass) readProvinces(ctx context.Context) error {
	p.country = movers.Country{Books: make(map[journal.Station]*movers.CountryBook), Communes: make(map[string]*movers.CountryCommune)}
	p.households = make(map[household]string)
	var before Status
	if rows, err := p.conn.Query(ctx, statusColumns, statusQuery); err != nil {
		return err
	} else if before, err = parseStatus(rows); err != nil {
		return err
	}
	for i := range p.result.Provinces {
		r := &p.result.Provinces[i]
		if r.State == Silent { // misplaced
			continue
		}
		was := before.Province(r.Code)
		if err := p.invalid[r.number()]; err != nil {
			r.Invalid, r.Error = true, err.Error()
		} else if err := p.probe(ctx, r); err != nil {
			return err
		}
		switch {
		case r.Error == "" && !r.FedAt.IsZero():
			r.State, r.CountedAt, p.read = Matched, p.result.At, append(p.read, r)
			if err := p.readProvince(ctx, r); err != nil {
				if errors.Is(err, errInvalid) {
					p.invalid[r.number()] = err
				}
				return fmt.Errorf("province %s: %w", r.Code, err)
			}
		case r.Error == "" && was.CountedAt.IsZero():
			r.State = Silent
		default:
			r.State, r.Error = Unavailable, cmp.Or(r.Error, "its tables are empty; its hub must send everything again")
			r.Communes, r.Residents, r.CountedAt, r.FedAt = was.Communes, was.Residents, was.CountedAt, was.FedAt
		}
	}
	return nil
}

// probe sets r.FedAt, or r.Error if the province's tables cannot be read.
func (p *pass) probe(ctx context.Context, r *ProvinceResult) error {
	if err := p.exec(ctx, "SAVEPOINT probe; SET LOCAL statement_timeout = '1min'"); err != nil {
		return err
	}
	n := r.number()
	failed := p.each(ctx, func(v *row) { r.FedAt = time.Unix(v.int64(), 0).UTC() }, fmt.Sprintf(
		"SELECT extract(epoch FROM fed_at)::bigint, (SELECT true FROM %s LIMIT 1) FROM %s WHERE fed_at IS NOT NULL", table(n, "inbox"), table(n, "source")))
	if failed != nil {
		r.Error = fmt.Sprintf("%.500s", failed)
	}
	if err := p.exec(ctx, "ROLLBACK TO probe; RELEASE probe"); err != nil {
		return errors.Join(failed, err)
	}
	return nil
}

// readProvince adds a province's current books and their communes to p.country, and counts its residents.
// A hub that sends no borders has one commune for each station.
func (p *pass) readProvince(ctx context.Context, r *ProvinceResult) error {
	const current = "daterange(valid_from, valid_to, '[]') @> $1::date"
	n, keys, titles := r.number(), make(map[journal.Station]journal.Station), make(map[string]string)
	read := func(fn func(*row), sql, name string, args ...any) func(context.Context) error {
		return func(ctx context.Context) error { return p.each(ctx, fn, fmt.Sprintf(sql, table(n, name)), args...) }
	}
	title := func(v *row) {
		u := borders.Unit{Code: v.text(), Kind: v.text(), Name: v.text()}
		titles[u.Code] = u.Title()
	}
	inhabited := make(map[string]bool)
	var changes [][2]string
	err := runSteps(ctx,
		read(func(v *row) {
			b, key := &movers.CountryBook{Province: n, Station: v.book(), Communes: []string{v.text()}, Opened: v.date(), From: periodOf(v.date())}, journal.Station(len(p.country.Books)+1)
			p.country.Books[key], keys[b.Station] = b, key
			if opened := periodOf(b.Opened); opened != 0 {
				r.Opened = min(cmp.Or(r.Opened, opened), opened)
			}
		}, "SELECT station, unit, observed_from, counts_from FROM %s WHERE counts_to IS NULL ORDER BY station", "station"),
		read(func(v *row) {
			h, code := household{keys[v.book()], v.id()}, v.text()
			switch b := p.country.Books[h.book]; {
			case b == nil:
			case h.id == 0:
				b.Communes[0] = code
			default:
				if p.households[h] = code; !slices.Contains(b.Communes, code) {
					b.Communes = append(b.Communes, code)
				}
			}
		}, "SELECT station, household, commune FROM %s WHERE commune IS NOT NULL AND until_month IS NULL AND "+current+" ORDER BY household NULLS FIRST", "placement", p.today),
		read(title, "SELECT code, kind, name FROM %s ORDER BY valid_to NULLS LAST", "unit"),
		read(title, "SELECT code, kind, name FROM %s WHERE "+current, "commune", p.today),
		read(func(v *row) { changes = append(changes, [2]string{v.text(), v.text()}) },
			"SELECT from_unit, to_unit FROM %s WHERE kind <> 'split' AND day <= $1 ORDER BY day DESC", "border_change", p.today),
		read(func(v *row) {
			if b := p.country.Books[keys[v.book()]]; b != nil {
				if b.Answers == nil {
					b.Answers = make(map[uint64]population.Code)
				}
				item := uint64(v.int64())
				b.Answers[item] = v.code()
			}
		}, "SELECT station, item, answer FROM %s ORDER BY seq", "answer"),
		read(func(v *row) {
			if b := p.country.Books[keys[v.book()]]; b != nil {
				for _, code := range b.Communes {
					inhabited[code] = true
				}
				r.Communes, r.Residents = len(inhabited), r.Residents+v.int()
			}
		}, "SELECT station, count(*) FROM %s WHERE "+isResident+" GROUP BY station", "person"))
	for key := journal.Station(len(p.country.Books) - len(keys) + 1); int(key) <= len(p.country.Books); key++ {
		b := p.country.Books[key]
		b.Place = r.Title()
		for _, code := range b.Communes {
			if p.country.Communes[code] == nil {
				p.country.Communes[code] = &movers.CountryCommune{Code: code, Province: n, Place: fmt.Sprintf("%.80s, %s", cmp.Or(titles[code], borders.Unit{Code: code}.Title()), r.Title())}
			}
			if c := p.country.Communes[code]; c.Province == n { // otherwise two hubs claim the commune
				c.Books = append(c.Books, key)
			}
		}
	}
	for _, c := range changes {
		if now := p.country.Communes[c[1]]; now != nil && p.country.Communes[c[0]] == nil {
			p.country.Communes[c[0]] = now
		}
	}
	return err
}
