package hubbackup_test

import (
	"crypto/ed25519"
	"math/rand/v2"
	"path/filepath"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"tramxa/appliance/recovery/backups"
	"tramxa/replication/fsm"
	"tramxa/replication/hubbackup"
	"tramxa/replication/identity"
	"tramxa/replication/replicationtest"
)

// seeded is a deterministic random source.
type seeded struct{ *rand.ChaCha8 }

func newSeeded(n byte) seeded { return seeded{rand.NewChaCha8([32]byte{n})} }

// authority returns the test hub's CA key and pin.
func authority() (ed25519.PrivateKey, identity.Pin) {
	key := ed25519.NewKeyFromSeed([]byte("a hub of a province nobody has.."))
	return key, identity.Pin(key.Public().(ed25519.PublicKey))
}

// testKeys returns keys with a low Argon2 cost, and their recovery code.
func testKeys(t testing.TB, with ed25519.PrivateKey) (hubbackup.Keys, backups.RecoveryCode) {
	t.Helper()
	code, err := backups.NewRecoveryCode(newSeeded(1))
	if err != nil {
		t.Fatal(err)
	}
	_, pin := authority()
	k, err := hubbackup.CheapKeys(pin, code, with, newSeeded(2))
	if err != nil {
		t.Fatal(err)
	}
	return k, code
}

// state returns a state machine with one station and the given number of its records.
func state(t testing.TB, records int) (*fsm.FSM, *replicationtest.Station) {
	t.Helper()
	f, err := fsm.Open(fsm.Options{Dir: filepath.Join(t.TempDir(), "state"), BlockCache: 4 << 20, IndexCache: 4 << 20, ValueLogFile: 16 << 20})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = f.Close() })
	s := replicationtest.NewStation(1, 7)
	if err := s.AppendSynthetic(records); err != nil {
		t.Fatal(err)
	}
	commands := []fsm.Command{fsm.InitCluster{At: 1, Incarnation: [8]byte{1, 2, 3}},
		fsm.RegisterStation{At: 5, Name: "Trạm mẫu", Secret: s.Secret, Genesis: s.Genesis.Marshal()}}
	raw, _, err := s.Batch(0, 1, records)
	if err != nil {
		t.Fatal(err)
	}
	commands = append(commands, fsm.SubmitBatch{At: 9, Batch: raw})
	for i, c := range commands {
		b, err := fsm.EncodeCommand(c)
		if err != nil {
			t.Fatal(err)
		}
		v, ok := f.Apply(&raft.Log{Index: uint64(i + 2), Term: 3, Type: raft.LogCommand, Data: b}).(fsm.Result)
		if !ok || v.Outcome != fsm.Done && v.Outcome != fsm.Accepted {
			t.Fatalf("command %d: %+v", i, v)
		}
	}
	return f, s
}

// options returns options for backing up f to a temporary directory.
func options(t testing.TB, f hubbackup.Source, k hubbackup.Keys) hubbackup.CreateOptions {
	t.Helper()
	return hubbackup.CreateOptions{Hub: f, Keys: k, Dest: filepath.Join(t.TempDir(), "disk"), WorkDir: t.TempDir(), Node: "n1", Program: "1.0.0", Reserve: 1,
		Peers: []hubbackup.Peer{{ID: "n1", Raft: "10.0.0.1:8491", Link: "hub.example:8492"}}, Accounts: []byte(`{"version":1}`), Now: time.Unix(1_790_000_000, 0)}
}

func take(t testing.TB, o hubbackup.CreateOptions) *hubbackup.Backup {
	t.Helper()
	c, err := hubbackup.Create(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	return c
}
