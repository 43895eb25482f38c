package submissions

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/replication/docstore"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
)

// Contact is the person whom the province calls about a commune's reports.
type Contact struct {
	Name  string `json:"name,omitempty"`
	Phone string `json:"phone,omitempty"` // digits, possibly after a plus sign
}

// contacts holds the contacts that the province's staff have entered, by commune code.
const contacts docstore.Collection[Contact] = "contact"

// Errors of NewContact.
var (
	ErrPhone       = errors.New("a phone number must have 10 or 11 digits and start with 0 or +84")
	ErrContactName = errors.New("a name must be one line of at most 80 characters")
)

var (
	phoneSeparators = strings.NewReplacer(" ", "", "\u00a0", "", ".", "", "-", "", "(", "", ")", "")
	phoneNumber     = regexp.MustCompile(`^(0|\+84)[1-9][0-9]{8,9}$`)
	withoutZero     = regexp.MustCompile(`^[1-9][0-9]{8}$`)
)

// NewContact validates a name and a phone number as typed. Either may be empty.
func NewContact(name, phone string) (Contact, error) {
	c := Contact{strings.TrimSpace(name), phoneSeparators.Replace(strings.TrimSpace(phone))}
	if withoutZero.MatchString(c.Phone) { // a spreadsheet drops the leading zero
		c.Phone = "0" + c.Phone
	}
	switch {
	case !utf8.ValidString(c.Name) || utf8.RuneCountInString(c.Name) > 80 || strings.ContainsFunc(c.Name, unicode.IsControl):
		return c, ErrContactName
	case c.Phone != "" && !phoneNumber.MatchString(c.Phone):
		return c, ErrPhone
	}
	return c, nil
}

// SetContacts stores contacts by commune code. A zero Contact deletes the stored one.
func SetContacts(ctx context.Context, h *hub.Hub, byCode map[string]Contact) error {
	codes := slices.Sorted(maps.Keys(byCode))
	for chunk := range slices.Chunk(codes, fsm.MaxEdits) {
		err := docstore.Change(ctx, h, func(v *fsm.View) (edits []docstore.Edit, _ error) {
			for _, code := range chunk {
				d, err := contacts.Get(v, code)
				switch c := byCode[code]; {
				case err != nil:
					return nil, err
				case c == d.Value:
				case c == Contact{}:
					edits = append(edits, contacts.Remove(d))
				default:
					d.Value = c
					edits = append(edits, contacts.Put(d))
				}
			}
			return edits, nil
		})
		if err != nil {
			return fmt.Errorf("saving contacts: %w", err)
		}
	}
	return nil
}

// Phone returns the stored phone number of a commune's contact, or "".
func Phone(v *fsm.View, code string) (string, error) {
	d, err := contacts.Get(v, code)
	return d.Value.Phone, err
}

// StationContact returns the person to call about a station in the commune with the given code.
func StationContact(h *hub.Hub, v *fsm.View, s journal.Station, code string) (Contact, error) {
	row, _, err1 := v.Station(s)
	d, err2 := contacts.Get(v, code)
	if err := cmp.Or(err1, err2); err != nil || d.Value.Name != "" {
		return d.Value, err
	}
	d.Value.Name, _ = hub.CachedResult(h, v, row, officerKey{}, officerName) // an unreadable register must not hide the station
	return d.Value, nil
}

type officerKey struct{}

// contact returns the stored contact of a commune. If it has no name, it takes that of the
// population officer, or else the head, of the first of the commune's registers that has one.
func (r *hubReader) contact(code string, books []source) (Contact, error) {
	d, err := contacts.Get(r.v, code)
	c := d.Value
	for _, k := range books {
		if c.Name == "" && err == nil {
			c.Name, err = hub.CachedResult(r.h, r.v, r.rows[k.Station], officerKey{}, officerName)
		}
	}
	return c, err
}

func officerName(book *register.View) (string, error) {
	users := book.Users()
	for _, role := range []population.Role{population.RoleOfficer, population.RoleHead} {
		if i := slices.IndexFunc(users, func(u *population.User) bool { return u.Role == role && !u.Disabled }); i >= 0 {
			return users[i].Name, nil
		}
	}
	return "", book.Err()
}
