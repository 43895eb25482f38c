package main

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
)

// parallelContacts is the number of contacts measured concurrently on bad links. Each has its
// own network and mostly waits.
const parallelContacts = 12

const packets = "IP packets between two network namespaces"

// A kind identifies one measurement: a workload, a protocol and a connection state.
type kind struct {
	at    int // index of the workload
	peer  string
	state string
}

// kinds returns the measurements that o selects; with --processes, only those of the HTTPS baseline.
func (p *province) kinds(o wireOptions) (all []kind) {
	for _, state := range []string{"fresh", "resumed", "open"} {
		for _, peer := range o.peers {
			for at, w := range p.works {
				if o.wants(w.name) && !(o.processes && peer == "tramxa") {
					all = append(all, kind{at, peer, state})
				}
			}
		}
	}
	return all
}

// measure runs the given measurements on one simulated link and emits their results in order.
func (p *province) measure(ctx context.Context, l condition, kinds []kind, runs int, emit func(row) error) error {
	width := parallelContacts
	if l.name == "none" {
		runs, width = 1, 1 // runs are identical, and concurrent ones would compete for CPU
	}
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	rows, failed := make([][]row, len(kinds)), make([]error, len(kinds))
	done := make([]sync.WaitGroup, len(kinds))
	free := make(chan struct{}, width)
	for i := range kinds {
		done[i].Add(runs)
		rows[i] = make([]row, runs)
	}
	var all sync.WaitGroup
	defer all.Wait()
	all.Go(func() {
		var mu sync.Mutex
		for i, k := range kinds {
			for run := range runs {
				free <- struct{}{}
				all.Go(func() {
					defer func() { <-free; done[i].Done() }()
					r, err := p.once(ctx, l, k, run, runs)
					mu.Lock()
					defer mu.Unlock()
					rows[i][run] = r
					failed[i] = cmp.Or(failed[i], err)
				})
			}
		}
	})
	for i, k := range kinds {
		done[i].Wait()
		if err := failed[i]; err != nil {
			return fmt.Errorf("work %s, %s, %s: %w", p.works[k.at].name, k.peer, k.state, err)
		}
		if err := emit(median(rows[i])); err != nil {
			return err
		}
	}
	return nil
}

func median(runs []row) row {
	slices.SortFunc(runs, func(a, b row) int { return cmp.Compare(a.Seconds, b.Seconds) })
	r := runs[(len(runs)-1)/2]
	if len(runs) > 1 {
		r.Runs, r.Slowest = len(runs), runs[len(runs)-1].Seconds
	}
	return r
}

func (p *province) once(ctx context.Context, l condition, k kind, run, runs int) (row, error) {
	r, err := l.open(run, runs)
	if err != nil {
		return row{}, err
	}
	defer r.close()
	limited, stop := context.WithTimeout(ctx, contactTimeout)
	defer stop()
	var out row
	if k.peer == "tramxa" {
		out, err = p.contact(limited, r, k.at, k.state)
	} else {
		out, err = post(limited, r, p.works[k.at], k.state)
	}
	out.Link, out.Silent, out.Method = l.name, l.Silent, method
	if l.name != "none" {
		out.Method = packets
	}
	return out, cmp.Or(ctx.Err(), err)
}
