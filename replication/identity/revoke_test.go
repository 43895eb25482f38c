package identity

import (
	"bytes"
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"testing"
	"time"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/vfs"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func publicKey(n byte) ed25519.PublicKey { return seedKey(n).Public().(ed25519.PublicKey) }

func TestRevokedNodeFails(t *testing.T) {
	ca, lost := newNode(t)
	_, namesake := newNode(t)
	member := must(ca.CreateNode(t.TempDir(), "b", time.Now()))
	server := ServerTLS(lost, func(journal.Station, ed25519.PublicKey) bool { return true })
	client := must(ClientTLS(ClientOptions{Station: 7, Key: seedKey(7), Pin: ca.Pin()}))
	client.ServerName = "same" // sessions are otherwise cached by address
	must(shake(t, server, client))

	renamed := must(ca.Revoke("c", nil))
	renamed.Node = lost.ID
	Revocations{renamed}.Enforce()
	session, err := shake(t, server, client)
	if err != nil || !session.DidResume {
		t.Fatalf("after an invalid revocation: got %v and resumed %t, want a resumed session", err, session.DidResume)
	}

	Revocations{must(ca.Revoke(lost.ID, []ed25519.PublicKey{publicKey(1)}))}.Enforce()
	for _, kind := range []string{"resumed", "full"} {
		if _, err := shake(t, server, client); !errors.Is(err, ErrRevoked) {
			t.Errorf("a %s handshake: got %v, want %v", kind, err, ErrRevoked)
		}
	}
	if err := PeerTLS(member, Clock{}, nil).VerifyConnection(session); !errors.Is(err, ErrRevoked) {
		t.Errorf("at another node: got %v, want %v", err, ErrRevoked)
	}
	if ca.Pin().HasSignedPeer(session) {
		t.Error("enrollment: got a trusted peer, want a refusal")
	}
	for node, want := range map[*Node]bool{lost: false, member: true, namesake: true} {
		if got := node.Pin.VerifySignature(nil, must(node.Sign(nil))); got != want {
			t.Errorf("node %s: got a valid signature %t, want %t", node.ID, got, want)
		}
	}
	for key, want := range map[byte]error{1: nil, 2: ErrUntrustedDistrict} {
		chain := must(lost.CertifyDistrict(1, publicKey(key), time.Now()))
		if _, _, got := ca.Pin().DistrictCertificate(chain, seedKey(key)); !errors.Is(got, want) {
			t.Errorf("the district with key %d: got %v, want %v", key, got, want)
		}
	}
}

func sampleRevocations() (Pin, Revocations) {
	ca := NewCA(seedKey(9))
	return ca.Pin(), Revocations{must(ca.Revoke("n1", nil)), must(ca.Revoke("n3", []ed25519.PublicKey{publicKey(1)}))}
}

func TestRevocationsGolden(t *testing.T) {
	pin, want := sampleRevocations()
	golden, name := filepath.Join("testdata", RevokedFile), filepath.Join(t.TempDir(), RevokedFile)
	if *update {
		name = golden
	}
	must(0, want[1:].Union(want).Write(vfs.OS, name))
	if got, want := must(os.ReadFile(name)), must(os.ReadFile(golden)); !bytes.Equal(got, want) {
		t.Errorf("got %s, want %s", got, want)
	}
	if got := must(pin.ReadRevocations(vfs.OS, golden)); !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	if got := must(NewCA(seedKey(8)).Pin().ReadRevocations(vfs.OS, golden)); len(got) > 0 {
		t.Errorf("another hub: got %v, want none", got)
	}
}

func FuzzRevocations(f *testing.F) {
	pin, signed := sampleRevocations()
	f.Add(must(json.Marshal(signed)))
	f.Fuzz(func(t *testing.T, b []byte) {
		var list Revocations
		_ = json.Unmarshal(b, &list)
		list.HasSigner(b)
		if got := list.Of(pin).Without(signed); len(got) > 0 {
			t.Errorf("got %v, want only what the CA has signed", got)
		}
	})
}

func TestPageKeyGenerations(t *testing.T) {
	file, dir := filepath.Join(t.TempDir(), "ca.key"), t.TempDir()
	ca := must(CreateCA(file))
	must(ca.CreateNode(dir, "a", time.Now()))
	var revoked Revocations
	for _, id := range []string{"c", "b"} {
		lost := t.TempDir()
		must(ca.CreateNode(lost, id, time.Now()))
		if !must(LoadPageKey(lost)).Equal(must(LoadPageKey(dir))) {
			t.Errorf("new node %s: got its own page key, want that of the others", id)
		}
		revoked = append(revoked, must(ca.Revoke(id, nil)))
		must(0, revoked.Write(vfs.OS, file+RevokedSuffix))
		ca = must(LoadCA(file))
		for _, want := range []bool{false, true, true} {
			current, replaced := IsPageKeyCurrent(dir, revoked), !must(LoadPageKey(lost)).Equal(must(LoadPageKey(dir)))
			if current != want || replaced != want {
				t.Errorf("%s: got current %t and replaced %t, want %t", id, current, replaced, want)
			}
			must(0, ca.SavePageKey(dir))
		}
	}
}
