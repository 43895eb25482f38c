package main

import (
	"context"
	"crypto/ed25519"
	"os"
	"path/filepath"
	"time"

	"tramxa/appliance/journal"
	"tramxa/replication/batch"
	"tramxa/replication/health"
	"tramxa/replication/identity"
	"tramxa/replication/link"
	"tramxa/replication/link/linktest"
)

// origin identifies the measured station, with numbers that encode to a typical size.
var origin = journal.Origin{Station: 135, Epoch: 1, Mint: 1}

// province holds the credentials of a hub and its one station, and the station's journal, which
// is the concatenation of the workloads.
type province struct {
	works   []workload
	records []journal.Record
	hashes  []journal.Hash // [n] is the chain hash after n records
	batches [][]byte       // of all workloads

	node   *identity.Node
	key    ed25519.PrivateKey
	secret journal.Secret
	reg    identity.Registration
}

func newProvince(works []workload) (*province, error) {
	dir, err := os.MkdirTemp("", "fieldsim")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	ca, err := identity.CreateCA(filepath.Join(dir, "ca.key"))
	if err != nil {
		return nil, err
	}
	p := &province{works: works, secret: journal.Secret{1}}
	if p.node, err = ca.CreateNode(dir, "a", time.Now()); err != nil {
		return nil, err
	}
	if p.key, err = identity.CreateKey(filepath.Join(dir, "station.key")); err != nil {
		return nil, err
	}
	g := journal.Genesis{Origin: origin, Unit: "23764", Created: time.Now().Unix()}
	g.Sign(p.key)
	if p.reg, err = identity.NewRegistration(g, p.secret); err != nil {
		return nil, err
	}
	return p, p.write(journal.InitialChainHash(g, journal.LaneRegister))
}

// chain builds the journal from the workloads.
func (p *province) chain(base journal.Hash) {
	c := journal.Chain{Secret: p.secret, Lane: journal.LaneRegister, Hash: base}
	p.hashes = []journal.Hash{base}
	for _, w := range p.works {
		for _, r := range w.records {
			p.records = append(p.records, r)
			p.hashes = append(p.hashes, c.Add(r.Head, r.Body))
		}
	}
}

// write builds the journal and its batches from the workloads.
func (p *province) write(base journal.Hash) error {
	p.chain(base)
	for done := 0; done < len(p.records); {
		src := batch.Source{Origin: origin, Secret: p.secret, PreHash: p.hashes[done], Records: p.records[done:p.workEnd(done)]}
		b, n, err := batch.EncodePrefix(src, p.key, batch.Limits{})
		if err != nil {
			return err
		}
		p.batches, done = append(p.batches, b), done+n
	}
	return nil
}

// workEnd returns the last sequence number of the workload that contains record done+1.
func (p *province) workEnd(done int) int {
	end := 0
	for _, w := range p.works {
		if end += len(w.records); end > done {
			break
		}
	}
	return end
}

// openHub starts a hub that already holds the records up to sequence has. It runs until stop is called.
func (p *province) openHub(r network, has journal.Seq) (addr string, stop func(), err error) {
	intake := new(linktest.Intake)
	if err := intake.Register(p.reg); err != nil {
		return "", nil, err
	}
	for _, b := range p.batches {
		if h, err := batch.PeekHeader(b); err != nil || h.Last > has {
			break
		}
		if v, err := intake.Submit(context.Background(), b); err != nil || v.Kind != link.ResultAccepted {
			return "", nil, &verdictError{v}
		}
	}
	hub, err := link.NewHub(link.HubOptions{TLS: identity.ServerTLS(p.node, intake.IsStationKey), Intake: healthIntake{intake}})
	if err != nil {
		return "", nil, err
	}
	ln, err := r.listen()
	if err != nil {
		return "", nil, err
	}
	ctx, cancel := context.WithCancel(context.Background())
	served := make(chan error, 1)
	go func() { served <- hub.Serve(ctx, ln) }()
	return ln.Addr().String(), func() { cancel(); <-served }, nil
}

// healthIntake confirms health records as a hub does, so that their traffic is measured.
type healthIntake struct{ *linktest.Intake }

func (in healthIntake) Hello(ctx context.Context, h link.Hello) (link.Welcome, error) {
	w, err := in.Intake.Hello(ctx, h)
	if len(h.Health) > health.SumSize {
		w.Health = health.Sum(h.Health)
	}
	return w, err
}

func (healthIntake) StoreHealth(context.Context, link.Hello) error { return nil }
func (healthIntake) NoteTwin(context.Context, link.Hello)          {}

type verdictError struct{ v link.Result }

func (e *verdictError) Error() string { return "hub responded " + e.v.Kind.String() }
