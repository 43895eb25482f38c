package phonesync

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"tramxa/appliance/fieldwork/phonemsg"
	"tramxa/appliance/fieldwork/phones"
	"tramxa/appliance/fieldwork/visits"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/register/timeline"
	"tramxa/localui"
)

// extractBook returns the extract of the register that is sent to a phone.
func (p *Syncer) extractBook(ctx context.Context, phone phones.Phone) (*phonemsg.Book, error) {
	today := p.o.Today()
	b := &phonemsg.Book{Made: today.String(), Month: population.PeriodOf(today), Commune: p.o.Commune, Health: phone.Health && p.o.Health()}
	b.Level = p.o.Registrar.Level()
	b.Areas = []phonemsg.Area{} // the app needs a list even if there are no areas
	err := p.view(ctx, func(v *register.View) error {
		if u := v.User(phone.User); u != nil {
			b.Who = u.Name
		}
		b.Post = v.Post(phone.Post).Name
		var ids []population.ID
		timelines := timeline.NewReader(v)
		for _, a := range DeviceAreas(v, phone) {
			ids = append(ids, a.ID)
			area := phonemsg.Area{ID: a.ID, Number: a.Number, Name: p.o.Words.AreaName(a), Households: []phonemsg.Household{}}
			for _, h := range v.HouseholdsOf(a.ID) {
				area.Households = append(area.Households, household(v, timelines, h, b.Health, today))
			}
			b.Areas = append(b.Areas, area)
			asks, err := visits.Questions(v, a.ID, b.Month, b.Health)
			if err != nil {
				return err
			}
			for _, ask := range asks {
				if ask.Household != nil { // the app lists questions by household
					b.Visits = append(b.Visits, p.visit(b.Month, ask))
				}
			}
		}
		if p.o.Entries == nil {
			return nil
		}
		entries, err := p.o.Entries(v, ids, b.Health)
		b.Entries = entries
		return err
	})
	return b, err
}

func household(v *register.View, timelines *timeline.Reader, h *population.Household, health bool, today population.Date) phonemsg.Household {
	out := phonemsg.Household{ID: h.ID, No: h.Number.String(), Address: h.Address, Kind: population.Code(h.Type), Head: h.Head, Members: []phonemsg.Member{}}
	for i, id := range v.SheetLines(h.ID) {
		p := v.WithKin(v.Person(id))
		if p == nil || p.Household() != h.ID {
			continue
		}
		m := phonemsg.Member{ID: id, Order: i + 1, Name: p.Name, Sex: p.Sex, Born: p.Born.Vi(), Relation: p.Relation, Marital: p.Marital, Ethnicity: p.Ethnicity,
			Education: p.Education, Number: localui.Mask(p.Number), Mother: p.Mother, Father: p.Father, Spouse: p.Spouse}
		if health {
			status := timelines.StatusOn(p, today)
			if status.Method != nil {
				m.Method = status.Method.Method
			}
			m.Pregnant = status.Pregnancy != nil
		}
		if least, most := p.Born.AgeOn(today); p.Sex == population.Female && most >= 13 && least <= 50 {
			m.NextOrder, _ = timeline.NextBirthOrder(v, id, today)
		}
		out.Members = append(out.Members, m)
	}
	return out
}

// Outgoing is a message to a phone, before encryption.
type Outgoing struct {
	phonemsg.ToPhone
	sum, told, areas string
}

func sumOf(v any) string {
	b, err := json.Marshal(v)
	if err != nil {
		return ""
	}
	h := sha256.Sum256(b)
	return hex.EncodeToString(h[:8])
}

// bookInterval is the minimum time, within a month, between two register extracts routinely sent to a phone.
const bookInterval = 7 * 24 * time.Hour

// pending returns the next message to send to a phone, or nil.
func (p *Syncer) pending(ctx context.Context, phone phones.Phone) (*Outgoing, error) {
	if phone.Number == 0 || phone.Closed {
		return nil, nil
	}
	if gone, err := p.isFormerCollaborator(ctx, phone.User); err != nil || gone {
		return nil, err
	}
	fates, err := p.slipStatuses(ctx, phone)
	if err != nil {
		return nil, err
	}
	out := &Outgoing{ToPhone: fates, told: sumOf(fates.Slips) + p.o.CopyID}
	var reassigned bool // sent at once, even on a metered connection
	err = p.view(ctx, func(v *register.View) error {
		var ids []population.ID
		for _, a := range DeviceAreas(v, phone) {
			ids = append(ids, a.ID)
		}
		out.areas = sumOf(ids)
		reassigned = out.areas != phone.Book.Areas || slices.ContainsFunc(phone.Book.Homes, func(id population.ID) bool {
			h := v.Household(id)
			return h != nil && !slices.Contains(ids, h.Area)
		})
		return nil
	})
	if err != nil {
		return nil, err
	}
	since := p.o.Now().Sub(phone.Book.At)
	if month := population.PeriodOf(p.o.Today()); phone.Wants || reassigned || month != phone.Book.Month || !p.o.Metered() && (since > bookInterval || since < -bookInterval) {
		b, err := p.extractBook(ctx, phone)
		if err != nil {
			return nil, err
		}
		stamped := *b
		stamped.Made = "" // a new date alone is not a change
		if out.sum = sumOf(stamped); phone.Wants || out.sum != phone.Book.Sum {
			out.Kind, out.Book = phonemsg.KindBook, b
			return out, nil
		}
		if err := p.markBookCurrent(phone.ID(), out.areas); err != nil {
			return nil, err
		}
	}
	if out.told == phone.Told || len(fates.Slips) == 0 && phone.Told == "" {
		return nil, nil
	}
	return out, nil
}

// markBookCurrent records that the phone's register extract is up to date, so that it is not rebuilt
// until the next interval.
func (p *Syncer) markBookCurrent(id phonemsg.MailboxID, areas string) error {
	_, err := p.o.Phones.Update(id, func(f *phones.Phone) error {
		f.Book.At, f.Book.Areas = p.o.Now().UTC().Truncate(time.Second), areas
		return nil
	})
	return err
}

// isFormerCollaborator reports whether user is no longer a collaborator. Such a user's phone
// gets no messages.
func (p *Syncer) isFormerCollaborator(ctx context.Context, user uint32) (gone bool, err error) {
	err = p.view(ctx, func(v *register.View) error {
		gone = !collaborates(v.User(user))
		return nil
	})
	return gone, err
}

// seal encrypts a message for a phone and assigns its message number. The number is at least the Unix
// time, so that a station restored from a backup does not reuse one.
func (p *Syncer) seal(ctx context.Context, phone phones.Phone, out *Outgoing, above uint64) (sealed []byte, number uint64, err error) {
	f, keys, err := p.paired(ctx, phone.ID())
	if err != nil || f.Number == 0 || f.Closed {
		return nil, 0, err
	}
	if out.Book != nil && p.o.LogAccess != nil {
		for _, a := range out.Book.Areas {
			if err := p.o.LogAccess(ctx, phone.User, a.ID); err != nil {
				return nil, 0, err
			}
		}
	}
	number = max(phone.Down+1, above+1, uint64(max(p.o.Now().Unix(), 0)))
	for {
		sealed, err = p.o.Keys.Seal(keys, number, out.ToPhone, phone.Got == 0)
		if err == nil || out.Book == nil || !shrink(out.Book) {
			break
		}
	}
	if err != nil {
		err = fmt.Errorf("message to phone %d: %w", phone.Number, err)
	}
	return sealed, number, err
}

// shrink drops one optional part of a register extract that is too large, and reports whether it found one.
func shrink(b *phonemsg.Book) bool {
	switch {
	case b.Entries != nil:
		b.Entries = nil
	case b.Visits != nil:
		b.Visits = nil
	default:
		return false
	}
	return true
}

func (p *Syncer) markSent(id phonemsg.MailboxID, out *Outgoing, number uint64) error {
	_, err := p.o.Phones.Update(id, func(f *phones.Phone) error {
		f.Down, f.Told = max(f.Down, number), out.told
		if out.Book != nil {
			f.Wants = false
			f.Book = phones.SentBook{At: p.o.Now().UTC().Truncate(time.Second), Month: out.Book.Month, Sum: out.sum, Areas: out.areas}
			for _, a := range out.Book.Areas {
				for _, h := range a.Households {
					f.Book.Homes = append(f.Book.Homes, h.ID)
				}
			}
		}
		return nil
	})
	return err
}
