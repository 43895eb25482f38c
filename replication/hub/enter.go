package hub

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/raft"

	"tramxa/appliance/lib/vfs"
)

// A node without a state may be new, or one whose disk was emptied. The latter has
// forgotten what it promised: if it voted, what was acknowledged with its help could
// be lost. So it asks before it takes part, and its raft port stays closed until then.
//
// One node that has heard it before is enough to know. To know that it is new, so
// many must say so that one of them would have been there whenever it took part: all
// but a majority, itself counted in, and one more. Where the hub has begun, the word
// of a node with an empty disk is none: that one may have forgotten too.

// freshNode reports whether raft has nothing on this node's disk.
func (h *Hub) freshNode() (bool, error) {
	term, err := h.logs.GetUint64([]byte("CurrentTerm"))
	if err != nil && err.Error() != "not found" {
		return false, err
	}
	last, err := h.logs.LastIndex()
	if err != nil {
		return false, err
	}
	list, err := h.snaps.List()
	if err != nil {
		return false, err
	}
	if term == 0 && last == 0 && len(list) > 0 {
		return false, fmt.Errorf("%w: there are snapshots and no log", ErrLogLost)
	}
	return term == 0 && last == 0, nil
}

// witnesses is how many other nodes must know nothing of a node before it is new.
func witnesses(nodes int) int {
	majority := nodes/2 + 1
	return min(nodes-majority+1, nodes-1)
}

// Waits returns why this node takes no part in the hub yet; "" when it does.
func (h *Hub) Waits() string {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.waits
}

func (h *Hub) setWaits(why string) {
	h.mu.Lock()
	changed := why != h.waits
	h.waits = why
	h.mu.Unlock()
	if changed && why != "" {
		h.o.Log.Warn("this node takes no part in the hub", "because", why)
	}
}

// enter asks the others until this node may take part, or may never.
func (h *Hub) enter() {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	for wait := 100 * time.Millisecond; ; wait = min(2*wait, 5*time.Second) {
		done, err := h.tryEnter(ctx)
		if err != nil {
			h.fail(err)
		}
		if done || err != nil {
			return
		}
		select {
		case <-h.stop:
			return
		case <-h.down:
			return
		case <-time.After(wait):
		}
	}
}

// tryEnter asks once. done: there is nothing more to ask.
func (h *Hub) tryEnter(ctx context.Context) (done bool, err error) {
	if h.notes.knows(h.o.Node.ID) {
		h.setWaits(h.forgotten("its own notes"))
		return true, nil
	}
	others := h.others()
	answers, silent := h.survey(ctx, others)
	var begun []neighbour
	for _, n := range answers {
		if n.Heard {
			h.setWaits(h.forgotten("node " + n.ID))
			return true, nil
		}
		if n.Begun {
			begun = append(begun, n)
		}
	}
	for id, n := range answers {
		if len(begun) > 0 && !n.Begun {
			silent[id] = errEmptyToo
		}
	}
	need := witnesses(len(others) + 1)
	if len(begun) > 0 && len(begun) < need || len(answers) < need {
		h.setWaits(waitsFor(silent))
		return false, nil
	}
	if len(begun) > 0 {
		return true, h.join(begun)
	}
	if !h.o.Bootstrap {
		h.setWaits("no other node has begun, and this one must not")
		return false, nil
	}
	return true, h.foundCluster()
}

func (h *Hub) forgotten(who string) string {
	return fmt.Sprintf("the disk of node %s is empty, and by %s it was a member of this hub: it has forgotten what it promised and must not vote. "+
		"Make a new node under a new name ('tramxa hub init --id NEW …'), start it, and on the node that leads run 'tramxa hub member replace %s NEW=RAFT,LINK'",
		h.o.Node.ID, who, h.o.Node.ID)
}

var errEmptyToo = errors.New("has an empty disk too; where most disks are lost, the hub comes back from a copy ('tramxa hub restore')")

func waitsFor(silent map[string]error) string {
	var all []string
	for id, err := range silent {
		why := "does not answer"
		switch {
		case errors.Is(err, errOldNode):
			why = errOldNode.Error() + "; update it first"
		case errors.Is(err, errEmptyToo):
			why = err.Error()
		}
		all = append(all, fmt.Sprintf("node %s %s", id, why))
	}
	slices.Sort(all)
	return "this node has an empty disk and asks the others whether it is new: " + strings.Join(all, "; ")
}

// foundCluster is the first start of a hub: every node writes the same first entry.
func (h *Hub) foundCluster() error {
	err := h.await(context.Background(), h.raft.BootstrapCluster(h.o.servers()))
	if err != nil && !errors.Is(err, raft.ErrCantBootstrap) {
		return fmt.Errorf("begin the hub: %w", err)
	}
	return h.admit()
}

// join lets a new node in whose hub has begun without it: the leader sends it
// everything, once it is a member.
func (h *Hub) join(begun []neighbour) error {
	kin := begun[0].Lineage
	if kin != (Lineage{}) {
		if err := vfs.WriteFileAtomic(vfs.OS, filepath.Join(h.o.Dir, lineageFile), kin[:], 0o600); err != nil {
			return err
		}
		h.stream.setKin(kin)
	}
	// From here on this node answers raft, and is not new any more after a restart.
	if err := h.logs.SetUint64([]byte("CurrentTerm"), 1); err != nil {
		return err
	}
	return h.admit()
}

// admit opens the raft port. Raft has something on the disk by now: if that is
// gone one day and the notes are not, they tell.
func (h *Hub) admit() error {
	if err := h.notes.add(h.o.Node.ID); err != nil {
		return err
	}
	h.setWaits("")
	h.stream.admits.Store(true)
	return h.campaignIfAlone()
}
