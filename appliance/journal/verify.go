package journal

import "context"

// A VerifyReport is the result of Verify.
type VerifyReport struct {
	Segments int
	Sealed   int
	Records  uint64 // valid records
	Bytes    int64  // bytes read
	Head     Seq    // last record that verified
	Hash     Hash   // chain hash at Head; meaningless if records are damaged
	Torn     bool   // the newest segment ends in an incomplete group, which the next Open truncates
	Damage   []*Damage
}

// Verify checks every byte of a journal without modifying it: checksums, decryption, hash
// chain, seals and links between segments. If progress is not nil, it is called after each
// segment with the bytes done and the total. The error is either the failure that prevented the
// check or the first *Damage; the report lists all damage. While another process appends, the
// newest group may appear torn.
func Verify(ctx context.Context, o Options, progress func(done, total int64)) (VerifyReport, error) {
	o = o.defaults()
	var r VerifyReport
	g, err := o.genesis()
	if err != nil {
		return r, err
	}
	s, err := newSurvey(o, g, true)
	if err != nil {
		return r, err
	}
	sizes := make(map[string]int64, len(s.names))
	var total int64
	for _, name := range s.names {
		if sizes[name], err = o.FS.Stat(o.path(name)); err != nil {
			return r, err
		}
		total += sizes[name]
	}
	err = s.run(ctx, func(name string) {
		r.Bytes += sizes[name]
		if progress != nil {
			progress(r.Bytes, total)
		}
	})
	if err != nil {
		return r, err
	}
	s.report(&r)
	if len(r.Damage) > 0 {
		return r, r.Damage[0]
	}
	return r, nil
}

func (s *survey) report(r *VerifyReport) {
	r.Segments, r.Records, r.Damage = len(s.names), s.records, s.damage
	r.Head, r.Hash = s.next-1, s.hash
	for _, seg := range s.segments {
		if seg.sealed {
			r.Sealed++
		}
	}
	r.Torn = s.last != nil && s.last.ending == endTorn
}
