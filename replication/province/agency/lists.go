package agency

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/exchange/agencylist"
	"tramxa/appliance/journal"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/disclosure"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/figures"
	"tramxa/replication/province/submissions"
)

// A ListCount is the number of persons in one commune who are on a list for agencies.
type ListCount struct {
	List     string          `json:"list"`
	Commune  Commune         `json:"commune"`
	Day      population.Date `json:"day" doc:"Ngày tính tuổi / the day on which ages count"`
	Complete bool            `json:"complete" doc:"Xã đã khóa sổ tháng trước / the commune has closed last month"`
	Total    int             `json:"total"`
	Unsure   int             `json:"unsure" doc:"Có thể thuộc danh sách, sổ còn thiếu thông tin / may belong too, but the book lacks a fact"`
	Hidden   bool            `json:"hidden,omitempty" doc:"total hoặc unsure bị ẩn, ghi là -1: số từ 1 đến 4, hoặc số giúp suy ra một ô dân số đã ẩn / total or unsure is hidden and given as -1: it is from 1 to 4, or could reveal a hidden population count"`
}

// A ListPage is one page of a list of persons for an agency, in register order.
type ListPage struct {
	ListCount
	Columns []string        `json:"columns"`
	Rows    [][]string      `json:"rows"`
	Next    string          `json:"next,omitempty"`
	Shown   []population.ID `json:"-"` // for the audit log
}

// ErrListChanged means that the list changed during paging, so the next page would skip or
// repeat a person.
var ErrListChanged = i18n.Errorf("Danh sách vừa thay đổi. Hãy xem lại từ trang đầu.", "the list has changed: restart from the first page, without the after parameter")

// ErrBordersChanged means that a token's communes gained households after it was issued, so it
// may no longer read persons.
var ErrBordersChanged = i18n.Errorf("Địa giới xã đã đổi từ khi cấp mã. Hãy xin tỉnh cấp mã mới.", "borders have changed since the token was issued: ask the province for a new one")

type member struct {
	station journal.Station
	id      population.ID
}

// CountList counts the persons on a list in one commune. It returns ErrScope if g does not
// cover the list or the commune. Unless g gives exact counts or the persons, a count is hidden if it is
// small or may reveal population counts that the filter from newFilter hides.
func (o Service) CountList(ctx context.Context, g Grant, name, commune string, newFilter FilterFunc) (c ListCount, err error) {
	err = o.Hub.View(func(v *fsm.View) error {
		c, _, err = o.find(v, g, name, commune)
		return err
	})
	if err != nil || g.Exact || g.Persons {
		return c, err
	}
	today := o.Today()
	region, err := figures.ProvinceTotals(ctx, submissions.FromHub(o.Hub), today, today)
	if err != nil {
		return ListCount{}, err
	}
	filter := newFilter(ctx, o, region, today)
	total, unsure := revealing(filter, region, c)
	if err := filter.Err(); err != nil {
		return ListCount{}, err
	}
	if total || disclosure.Small(c.Total) {
		c.Total, c.Hidden = HiddenCount, true
	}
	if unsure || disclosure.Small(c.Unsure) {
		c.Unsure, c.Hidden = HiddenCount, true
	}
	return c, nil
}

// ReadList returns up to limit rows following the cursor after, which is "" or the Next of the
// previous page. The caller must call RecordAccess before disclosing the rows.
func (o Service) ReadList(t Token, name, commune, after string, limit int) (p ListPage, err error) {
	if !t.Persons {
		return p, ErrScope
	}
	list, _ := agencylist.Lookup(name)
	if !t.Ethnicity {
		list = list.WithoutEthnicity()
	}
	err = o.Hub.View(func(v *fsm.View) error {
		if now, err := t.bordersStamp(v, o.Today()); err != nil || now != t.Borders {
			return cmp.Or[error](err, ErrBordersChanged)
		}
		count, all, err := o.find(v, t.Grant, name, commune)
		if err != nil {
			return err
		}
		from, err := parseCursor(after, all)
		if err != nil {
			return err
		}
		p = ListPage{ListCount: count, Columns: list.Headings(), Rows: [][]string{}}
		to := min(len(all), from+limit)
		if to < len(all) {
			p.Next = cursor(all[:to])
		}
		for i, m := range all[from:to] {
			row, err := list.Row(v.Register(m.station), count.Day, m.id, from+i+1)
			if err != nil {
				return err
			}
			p.Rows, p.Shown = append(p.Rows, row), append(p.Shown, m.id)
		}
		return nil
	})
	return p, err
}

// cursor returns a paging token: the count and hash of the persons already returned. It stays valid
// while the list starts with exactly those persons.
func cursor(done []member) string {
	sum := sha256.New()
	for _, m := range done {
		fmt.Fprintln(sum, uint64(m.station), uint64(m.id))
	}
	return fmt.Sprintf("%d-%x", len(done), sum.Sum(nil)[:8])
}

func parseCursor(after string, all []member) (int, error) {
	if after == "" {
		return 0, nil
	}
	number, _, two := strings.Cut(after, "-")
	n, err := strconv.Atoi(number)
	switch {
	case err != nil || !two:
		return 0, i18n.Errorf("after là giá trị next của trang trước.", "after must be the value of next from the previous page")
	case n > len(all) || cursor(all[:n]) != after:
		return 0, ErrListChanged
	}
	return n, nil
}

func (o Service) find(v *fsm.View, g Grant, name, code string) (c ListCount, all []member, err error) {
	land, err := borders.MapOn(o.Hub, v, o.Today())
	if err != nil {
		return c, nil, err
	}
	commune, there := land.Commune(code)
	list, known := agencylist.Lookup(name)
	if !there || !known || !g.Covers(code) || !slices.Contains(g.Lists, name) {
		return c, nil, ErrScope
	}
	c = ListCount{List: name, Commune: Commune{Code: code, Name: commune.Title()}, Day: cmp.Or(g.Day, land.Day)}
	for _, s := range commune.Stations {
		found, err := o.findIn(v, s, land.Of(s), list, c)
		if err != nil {
			return c, nil, err
		}
		for _, id := range found.Persons {
			all = append(all, member{s, id})
		}
		c.Unsure += len(found.Unsure)
	}
	last, _ := o.ParsePeriod("")
	cover, err := submissions.Coverage(submissions.HubView(o.Hub, v), land, last, code)
	c.Total, c.Complete = len(all), cover.Complete == 1
	return c, all, err
}

type listKey struct {
	list, commune, share string
	day                  population.Date
}

// findIn returns the persons on a list in one station's register who live in the commune.
func (o Service) findIn(v *fsm.View, s journal.Station, share borders.Assignment, list agencylist.List, c ListCount) (agencylist.Selection, error) {
	row, _, err := v.Station(s)
	if err != nil {
		return agencylist.Selection{}, err
	}
	return hub.CachedResult(o.Hub, v, row, listKey{c.List, c.Commune.Code, share.Stamp, c.Day}, func(book *register.View) (agencylist.Selection, error) {
		found, err := agencylist.Find(book, c.Day, list)
		if err != nil {
			return agencylist.Selection{}, err
		}
		f := found[0]
		if share.Commune == "" {
			outside := func(id population.ID) bool {
				p := book.Person(id)
				return p == nil || share.Household(p.Household()) != c.Commune.Code
			}
			f.Persons = slices.DeleteFunc(f.Persons, outside)
			f.Unsure = slices.DeleteFunc(f.Unsure, func(u agencylist.Undecided) bool { return outside(u.Person) })
		}
		return f, nil
	})
}
