package access

import (
	"context"
	"sync"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

// View returns the part of v that c may read; see [register.View.For].
func (c Caller) View(v *register.View) *register.View {
	if c.console {
		return v
	}
	return v.For(c.User, nil)
}

// A Reading follows one request of a user: it limits the views that the request gets, and notices when
// they return persons. It is safe for concurrent use.
type Reading struct {
	user population.User

	mu           sync.Mutex
	read, logged bool
	household    population.ID // of all persons read; 0 if they have several or none
}

type readingKey struct{}

// StartReading returns a context that carries a new Reading for u.
func StartReading(ctx context.Context, u population.User) (context.Context, *Reading) {
	r := &Reading{user: u}
	return context.WithValue(ctx, readingKey{}, r), r
}

// Limit returns the part of v that the user of ctx's Reading may read, or v if ctx has no Reading.
func Limit(ctx context.Context, v *register.View) *register.View {
	if r, ok := ctx.Value(readingKey{}).(*Reading); ok {
		return v.For(r.user, r.add)
	}
	return v
}

func (r *Reading) add(p *population.Person) {
	var household population.ID
	if p != nil && len(p.Stays) > 0 {
		household = p.Stays[len(p.Stays)-1].Household
	}
	r.addHousehold(household)
}

func (r *Reading) addHousehold(household population.ID) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.read && r.household != household {
		household = 0
	}
	r.read, r.household = true, household
}

// MarkRead tells ctx's Reading, if there is one, that the request shows persons whom it does not look up in
// a view, such as those of an uploaded file or a raw entry. household may be 0.
func MarkRead(ctx context.Context, household population.ID) {
	if r, ok := ctx.Value(readingKey{}).(*Reading); ok {
		r.addHousehold(household)
	}
}

// MarkLogged tells ctx's Reading, if there is one, that the request has written to the access log.
func MarkLogged(ctx context.Context) {
	if r, ok := ctx.Value(readingKey{}).(*Reading); ok {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.logged = true
	}
}

// Unlogged reports whether the request has read persons without writing to the access log. If they all
// belong to one household, it returns that too.
func (r *Reading) Unlogged() (household population.ID, yes bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.household, r.read && !r.logged
}
