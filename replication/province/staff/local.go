package staff

import (
	"bytes"
	"cmp"
	"context"
	"slices"

	"tramxa/appliance/auth"
	"tramxa/replication/docstore"
)

// roster returns the nodes whose own accounts may be migrated: the stored list, or else the current nodes.
func (o *Service) roster(v docstore.Reader) (docstore.Doc[roster], error) {
	r, err := rosters.Get(v, rosterKey)
	if !r.Found() && o.hub != nil {
		for _, p := range o.hub.Peers() {
			r.Value.Nodes = append(r.Value.Nodes, p.ID)
		}
	}
	return r, err
}

// read returns an account as it will be after own, its copy in this node's account file, is migrated.
func (o *Service) read(v docstore.Reader, login string, own auth.Account) (docstore.Doc[Account], error) {
	d, err := accounts.Get(v, login)
	if err != nil || own.Login == "" {
		return d, err
	}
	r, err := o.roster(v)
	if slices.Contains(r.Value.Nodes, o.node) {
		d.Value = o.merge(d.Value, own)
	}
	return d, err
}

// merge adds the password of own, an account from this node's file, to the replicated account a. It
// ignores own if a was created or changed in the document store.
func (o *Service) merge(a Account, own auth.Account) Account {
	if own.Login == "" || a.Stamp != 0 {
		return a
	}
	if a.Login == "" {
		o.namesMu.Lock()
		name, ok := o.names[own.Login]
		o.namesMu.Unlock()
		if !ok {
			name = own.Login
		}
		a = Account{Profile: Profile{Login: own.Login, Name: name, Role: Operator}, Local: true, Suspended: own.Suspended}
	}
	switch { // if two nodes restored their local accounts, the confirmed one wins
	case own.Suspended && !a.Suspended:
		return a
	case a.Suspended && !own.Suspended:
		a.Secrets, a.Suspended = nil, false
	}
	if !slices.ContainsFunc(a.Secrets, func(s auth.Secret) bool { return bytes.Equal(s.Hash, own.Secret.Hash) }) {
		a.Secrets = append(a.Secrets, own.Secret)
	}
	return a
}

// migrateLocal moves the accounts in this node's file to the document store. It can safely be interrupted.
func (o *Service) migrateLocal(ctx context.Context) error {
	o.moving.Lock()
	defer o.moving.Unlock()
	for login := range o.auth.Logins() {
		own, _ := o.auth.Account(login)
		if err := docstore.Update(ctx, o.store, func(v docstore.Reader) ([]docstore.Edit, error) { return o.move(v, own) }); err != nil {
			return err
		}
		if err := o.auth.RemoveAccount(login); err != nil {
			return err
		}
	}
	return nil
}

func (o *Service) move(v docstore.Reader, own auth.Account) ([]docstore.Edit, error) {
	r, err := o.roster(v)
	if err != nil || !slices.Contains(r.Value.Nodes, o.node) {
		o.auth.EndSessions(numberOf(own.Login))
		return nil, err
	}
	d, err := o.read(v, own.Login, own)
	line := Entry{At: o.now(), Who: Console, What: "operator.move", About: own.Login, From: o.node}
	return []docstore.Edit{rosters.Put(r), accounts.Put(d), line.Edit()}, err
}

// setLocal sets the password of an account in this node's file, creating the account if needed.
func (o *Service) setLocal(ctx context.Context, p Profile, password string) error {
	o.moving.Lock()
	defer o.moving.Unlock()
	number := uint32(1)
	for _, n := range o.auth.Logins() {
		number = max(number, n+1)
	}
	o.namesMu.Lock()
	o.names[p.Login] = p.Name
	o.namesMu.Unlock()
	return o.auth.SetPassword(ctx, number, p.Login, password)
}

// CreateFirstOperator creates the first operator account. It needs no quorum, so the operator
// can log in to diagnose missing nodes.
func (o *Service) CreateFirstOperator(ctx context.Context, login, name, password string) error {
	p := Profile{Login: auth.NormalizeLogin(login), Name: oneLine(name), Role: Operator}
	if !plainLogin(p.Login) {
		return ErrLogin
	}
	if err := cmp.Or(p.check(), auth.CheckNewPassword(password, p.Login, p.Name)); err != nil {
		return err
	}
	if o.store != nil && o.hub == nil {
		return o.Add(ctx, Actor{Login: Console}, p, password)
	}
	if err := o.setLocal(ctx, p, password); err != nil {
		return err
	}
	_ = o.tryWrite(ctx, o.migrateLocal) // Maintain retries on failure
	return nil
}
