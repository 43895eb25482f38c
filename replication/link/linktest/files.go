package linktest

import (
	"context"
	"errors"

	"tramxa/appliance/journal"
	"tramxa/replication/link"
	"tramxa/replication/stationfiles"
)

func (in *Intake) FileDigest(s journal.Station) (digest uint32, ok bool, err error) {
	in.mu.Lock()
	defer in.mu.Unlock()
	st := in.stations[s]
	if st == nil {
		return 0, false, nil
	}
	for _, e := range st.files {
		digest ^= e.Digest()
	}
	return digest, true, nil
}

// FileRequest implements link.Files for traffic measurements. It confirms file writes that fit in one
// request and discards their data.
func (in *Intake) FileRequest(_ context.Context, h link.Hello, q stationfiles.Request) (a stationfiles.Reply, err error) {
	in.mu.Lock()
	defer in.mu.Unlock()
	if q.Op != stationfiles.OpPut {
		return a, errors.New("linktest: files cannot be read")
	}
	st := in.stations[h.Station]
	if st.files == nil {
		st.files = make(map[stationfiles.ID]stationfiles.Entry)
	}
	for _, p := range q.Puts {
		st.files[p.ID] = stationfiles.Entry{ID: p.ID, Version: p.Version, Tag: p.Tag, Size: uint32(len(p.Data))}
		a.Results = append(a.Results, stationfiles.Result{Status: stationfiles.Stored})
	}
	return a, nil
}
