package servers

import (
	"encoding/json"
	"errors"
	"testing"
	"time"

	"tramxa/replication/hub"
	"tramxa/replication/replicationtest"
)

var eight = time.Date(2027, 3, 1, 8, 0, 0, 0, time.UTC)

// answering returns three members with the given applied indexes; 0 means no response.
func answering(applied ...uint64) (list []hub.MemberStatus) {
	for i, id := range []string{"n1", "n2", "n3"} {
		list = append(list, hub.MemberStatus{Peer: hub.Peer{ID: id}, Voter: true, Leader: id == "n3", Applied: applied[i], Silent: applied[i] == 0})
	}
	return list
}

func TestDownSinceLastResponse(t *testing.T) {
	all := mergeStatus("n1", answering(10, 10, 10), nil, eight)
	all = mergeStatus("n1", answering(12, 12, 0), all, eight.Add(pollInterval))
	all = mergeStatus("n1", answering(50, 50, 0), all, eight.Add(time.Hour))
	if s := all[2]; s.State != Down || s.Leader || !s.Since.Equal(eight) || s.AtLeast || s.Behind != 40 || all.FailureTolerance() != 0 {
		t.Errorf("%+v, %d to spare", s, all.FailureTolerance())
	}
	restarted := mergeStatus("n2", answering(0, 50, 0), nil, eight.Add(2*time.Hour))
	if !restarted[2].AtLeast || restarted.FailureTolerance() != -1 {
		t.Errorf("a node that knows nothing says %+v", restarted)
	}
	members := answering(50, 50, 0)
	members[0].About, _ = json.Marshal(nodeReport{Down: all[2:]})
	if s := mergeStatus("n2", members, restarted, eight.Add(3*time.Hour))[2]; s.AtLeast || !s.Since.Equal(eight) {
		t.Errorf("told by another: %+v", s)
	}
}

func TestAServerThatAppliesNothingIsStuck(t *testing.T) {
	var all List
	for i, step := range []struct {
		others, third uint64
		want          State
	}{{10, 10, Up}, {10, 10, Up}, {11, 10, Up}, {90, 10, Stuck}, {90, 10, Stuck}, {90, 11, Up}} {
		if all = mergeStatus("n1", answering(step.others, step.others, step.third), all, eight.Add(time.Duration(i)*time.Hour)); all[2].State != step.want {
			t.Errorf("step %d: %s, want %s", i, all[2].State, step.want)
		}
	}
}

func TestFollowerReportsRefusedChange(t *testing.T) {
	w := replicationtest.New(t, replicationtest.Options{Links: true})
	dead := w.Follower()
	w.Kill(dead)
	here, leader, nobody := w.Follower(), w.Leader(), replicationtest.FreeAddress(t)
	for _, c := range []struct {
		hub.Change
		want hub.ChangeFailure
	}{
		{hub.Change{Add: hub.Peer{ID: "n9", Raft: "no port", Link: nobody}}, hub.ReasonAddress},
		{hub.Change{Add: hub.Peer{ID: "n9", Raft: nobody, Link: nobody}}, hub.ReasonUnreachable},
		{hub.Change{Remove: dead.ID, Add: hub.Peer{ID: "n9", Raft: leader.Peer().Raft, Link: nobody}}, hub.ReasonTaken},
		{hub.Change{Remove: leader.ID, Add: hub.Peer{ID: "n9", Raft: leader.Peer().Raft, Link: nobody}}, hub.ReasonUnreachable},
		{hub.Change{Remove: dead.ID, Add: leader.Peer()}, hub.ReasonTaken},
		{hub.Change{Remove: dead.ID, Add: dead.Peer()}, hub.ReasonNameUsed},
		{hub.Change{Remove: "n9"}, hub.ReasonNoMember},
		{hub.Change{Remove: here.ID}, hub.ReasonMajority},
	} {
		err := hub.ErrNotLeader
		for end := time.Now().Add(replicationtest.Timeout); errors.Is(err, hub.ErrNotLeader) && time.Now().Before(end); {
			err = here.Hub().ChangeMembers(t.Context(), c.Change)
		}
		if hub.ChangeFailureOf(err) != c.want || len(here.Hub().Peers()) != 3 {
			t.Errorf("%s: %v, want %s", c.Change, err, c.want)
		}
	}
}

func FuzzNodeReport(f *testing.F) {
	f.Add([]byte(`{"started":"2027-03-01T08:00:00Z","machine":{"disk_free":1},"down":[{"id":"n3","applied":99}]}`))
	f.Fuzz(func(t *testing.T, about []byte) {
		members := answering(5, 5, 0)
		members[1].About = about
		if all := mergeStatus("n1", members, nil, eight); all[0].State != Up || all[2].State != Down || all[2].Behind > 5 {
			t.Errorf("what a node tells has changed what this one saw: %+v", all)
		}
	})
}
