package pagekit

import (
	"context"
	"errors"
	"net/http"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/localui"
)

// NewFormKey returns a new idempotency key for a form, so that submitting it twice records once.
func (s *Station) NewFormKey(v *localui.Visit) (string, error) {
	device, seq, err := s.Auth.NextCommandKey(v.Token)
	return registrar.Key{Device: device, Seq: seq}.String(), err
}

// SeqForKey returns the sequence number of the last record written under an idempotency key, or 0 if none.
func (s *Station) SeqForKey(ctx context.Context, key registrar.Key) (seq uint64, err error) {
	err = s.View(ctx, func(book *register.View) error {
		if seqs, used := book.LookupKey(key.Device, key.Seq); used && len(seqs) > 0 {
			seq = seqs[len(seqs)-1]
		}
		return nil
	})
	return seq, err
}

// Record records entries as one command under the idempotency key of the posted form.
func (s *Station) Record(r *http.Request, v *localui.Visit, es ...population.Entry) (registrar.Result, error) {
	key, err := registrar.ParseKey(r.PostForm.Get("key"))
	if err != nil {
		return registrar.Result{}, localui.ErrBadInput
	}
	for i, e := range es {
		es[i] = population.Normalize(e)
	}
	a, err := s.Registrar.Record(r.Context(), v.User.Number, registrar.Command{Key: key, Entries: es})
	switch {
	case errors.Is(err, registrar.ErrForbidden):
		return a, localui.ErrForbidden
	case errors.Is(err, registrar.ErrBadCommand):
		return a, localui.ErrBadInput
	}
	return a, err
}

// RecordConfirmed records entries under a new idempotency key, and confirms all soft findings with reason.
func (s *Station) RecordConfirmed(ctx context.Context, v *localui.Visit, reason string, entries ...population.Entry) (registrar.Result, error) {
	device, seq, err := s.Auth.NextCommandKey(v.Token)
	if err != nil {
		return registrar.Result{}, err
	}
	return s.Registrar.Record(ctx, v.User.Number, registrar.Command{Key: registrar.Key{Device: device, Seq: seq}, Entries: entries, ConfirmAll: reason})
}
