// Package phonecheck answers what the app on a collaborator's phone asks about her slip: what is
// wrong with its rows. It is the station's own reading and the station's own rules, beside
// the part of the book that she has with her.
//
// It refuses to keep the slip, which is the app's, and to decide: at the station the rows
// are judged again beside the whole book.
package phonecheck

import (
	"encoding/json"
	"errors"
	"strconv"

	"tramxa/appliance/fieldwork/offlinebook"
	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/fieldwork/slipentry"
	"tramxa/appliance/population"
	"tramxa/appliance/rules"
)

// Phone is one phone with its book. One goroutine uses it.
type Phone struct {
	book   *offlinebook.Book
	says   map[string]string
	found  slipentry.Found // of the slip last judged
	key    slip.Key
	day    population.Date
	drafts int
}

// Open takes the entries that came with her book (pocket.Cut), and the app's forms.json,
// which has the words.
func Open(entries, formsFile []byte) (*Phone, error) {
	var f struct {
		Says map[string]string `json:"says"`
	}
	if err := json.Unmarshal(formsFile, &f); err != nil {
		return nil, errors.New("forms.json: " + err.Error())
	}
	book, err := offlinebook.Read(entries)
	if err != nil {
		return nil, err
	}
	return &Phone{book: book, says: f.Says}, nil
}

// asked is a slip as the app has it.
type asked struct {
	Today population.Date   `json:"today"` // by the clock of the phone
	Area  population.ID     `json:"area"`
	Month population.Period `json:"month"`
	Rows  []askedRow        `json:"rows"`
	Taken []string          `json:"taken"` // rows in the book, by ref: they are not judged
}

type askedRow struct {
	Ref    string              `json:"ref"`
	N      int                 `json:"n"` // of the change; 0 not saved yet
	Table  int                 `json:"table"`
	Values map[string][]string `json:"values"`
}

func (p *Phone) read(in []byte) (a asked, now slip.Slip, b slipentry.Book, err error) {
	if err = json.Unmarshal(in, &a); err != nil {
		return a, now, b, err
	}
	now = slip.Slip{Key: slip.Key{Area: a.Area, Month: a.Month}, Taken: make(map[string]bool)}
	for _, ref := range a.Taken {
		now.Taken[ref] = true
	}
	b = slipentry.Book{V: p.book, Today: a.Today}
	if b.Today.Before(p.book.Made()) == population.Yes {
		b.Today = p.book.Made()
	}
	for i, r := range a.Rows {
		if r.N <= 0 {
			p.drafts--
			r.N = p.drafts
		}
		now.Rows = append(now.Rows, slip.Row{Ref: r.Ref, Table: r.Table, Values: r.Values, No: i + 1, Seen: r.N})
	}
	b.Rows = now.Rows
	for i, r := range now.Rows {
		now.Rows[i] = b.Settle(now.Key, r)
	}
	return a, now, b, nil
}

// said is something about a row, for the app to show.
type said struct {
	Column string   `json:"column,omitempty"` // beside which it stands; none: the row as a whole
	Hard   bool     `json:"hard,omitempty"`   // the station will not take the row so
	Waits  bool     `json:"waits,omitempty"`  // nothing is wrong: another row goes first
	Text   string   `json:"text"`
	About  []string `json:"about,omitempty"` // persons it speaks of
}

// Judge takes a slip as JSON and answers what is to be said of each row, by ref; a row of
// which there is nothing to say has an empty list.
func (p *Phone) Judge(in []byte) ([]byte, error) {
	a, now, b, err := p.read(in)
	if err != nil {
		return nil, err
	}
	if now.Key != p.key || a.Today != p.day {
		p.key, p.day, p.found = now.Key, a.Today, slipentry.Found{}
	}
	rows, is := b.ReadAll(now)
	slipentry.Judge(now, rows, is, p.found, func(es []population.Entry) ([]rules.Finding, error) {
		return p.book.Check(a.Today, es), nil
	})
	p.found = is
	out := make(map[string][]said)
	for _, r := range now.Rows {
		if j, judged := rows[r.Seen]; judged {
			out[r.Ref] = p.words(j)
		}
	}
	return json.Marshal(map[string]any{"rows": out})
}

func (p *Phone) words(j slipentry.Judged) []said {
	list := []said{}
	for _, f := range j.Faults {
		text := p.says[f.Key]
		if f.Label != "" {
			text = p.says[f.Label] + ": " + text
		}
		s := said{Column: f.Column, Hard: !f.Waits && f.Asks == "", Waits: f.Waits, Text: text} // the officer can answer a question
		for _, id := range f.Choices {
			if one := p.book.Person(id); one != nil {
				s.About = append(s.About, called(one))
			}
		}
		list = append(list, s)
	}
	for _, f := range j.Findings {
		s := said{Column: j.ColumnOf(f.Field), Hard: f.Hard, Text: rules.Text(rules.ViDates(f), "vi")}
		if who := p.book.Person(f.Who); who != nil {
			s.Text = who.Name + ": " + s.Text
		}
		for _, id := range f.About {
			if one := p.book.Person(id); one != nil && id != f.Who {
				s.About = append(s.About, called(one))
			}
		}
		list = append(list, s)
	}
	return list
}

func called(p *population.Person) string {
	if p.Born.Year == 0 {
		return p.Name
	}
	return p.Name + " · " + strconv.Itoa(int(p.Born.Year))
}

// Examine takes {today, entry} as JSON and answers the findings of the rules, without form
// and words. The tables of the rules ask a phone this way.
func (p *Phone) Examine(in []byte) ([]byte, error) {
	var a struct {
		Today population.Date `json:"today"`
		Entry json.RawMessage `json:"entry"`
	}
	if err := json.Unmarshal(in, &a); err != nil {
		return nil, err
	}
	e, err := population.UnmarshalEntry(a.Entry)
	if err != nil {
		return nil, err
	}
	return json.Marshal(p.book.Check(a.Today, []population.Entry{e}))
}
