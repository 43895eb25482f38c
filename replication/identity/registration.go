package identity

import (
	"bytes"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/hint"
	"tramxa/appliance/lib/strictjson"
)

const registrationFormat = "tramxa station registration 1"

// Registration holds the data with which the hub registers one epoch of a station. It contains
// the epoch's secret, so it must be protected like a key.
type Registration struct {
	Station     journal.Station
	Epoch       journal.Epoch
	Mint        uint32
	Unit        string // administrative unit code at that time
	PublicKey   ed25519.PublicKey
	Secret      journal.Secret
	GenesisHash journal.Hash // SHA-256 of the encoded genesis
	Genesis     []byte       // encoded and signed
}

// registrationJSON is the JSON encoding of a Registration. Byte fields are base64.
type registrationJSON struct {
	Format      string `json:"format"`
	Station     uint32 `json:"station"`
	Epoch       uint32 `json:"epoch"`
	Mint        uint32 `json:"mint"`
	Unit        string `json:"unit"`
	PublicKey   []byte `json:"public_key"`
	Secret      []byte `json:"secret"`
	GenesisHash []byte `json:"genesis_hash"`
	Genesis     []byte `json:"genesis"`
}

// NewRegistration returns the registration for the epoch that g starts.
func NewRegistration(g journal.Genesis, secret journal.Secret) (Registration, error) {
	enc := g.Marshal()
	r := Registration{
		Station: g.Origin.Station, Epoch: g.Origin.Epoch, Mint: g.Origin.Mint, Unit: g.Unit,
		PublicKey: g.Key, Secret: secret, GenesisHash: sha256.Sum256(enc), Genesis: enc,
	}
	return r, r.Check()
}

// Check verifies that the fields match the genesis and that the genesis is signed by the station's key.
func (r Registration) Check() error {
	g, err := journal.ParseGenesis(r.Genesis)
	switch {
	case err != nil:
		return fmt.Errorf("registration: %w", err)
	case g.Origin != journal.Origin{Station: r.Station, Epoch: r.Epoch, Mint: r.Mint}:
		return errors.New("registration: station, epoch or mint number differ from the genesis")
	case g.Unit != r.Unit:
		return errors.New("registration: unit differs from the genesis")
	case !r.PublicKey.Equal(g.Key):
		return errors.New("registration: public key differs from the genesis")
	case r.GenesisHash != sha256.Sum256(r.Genesis):
		return errors.New("registration: hash of the genesis differs")
	case r.Station == 0 || r.Epoch == 0 || r.Mint == 0:
		return errors.New("registration: station, epoch and mint number start at 1")
	}
	return nil
}

// InitialHash returns the initial chain hash of a lane of the epoch.
func (r Registration) InitialHash(lane journal.Lane) (journal.Hash, error) {
	g, err := journal.ParseGenesis(r.Genesis)
	if err != nil {
		return journal.Hash{}, err
	}
	return journal.InitialChainHash(g, lane), nil
}

// Marshal encodes the registration as one line of JSON.
func (r Registration) Marshal() ([]byte, error) {
	if err := r.Check(); err != nil {
		return nil, err
	}
	b, err := json.Marshal(registrationJSON{
		registrationFormat, uint32(r.Station), uint32(r.Epoch), r.Mint, r.Unit,
		r.PublicKey, r.Secret[:], r.GenesisHash[:], r.Genesis,
	})
	return append(b, '\n'), err
}

// ParseRegistration decodes and checks the output of Marshal. It accepts no other encoding,
// except for whitespace that an editor or mail program may have changed.
func ParseRegistration(b []byte) (Registration, error) {
	if len(b) > maxFile {
		return Registration{}, fmt.Errorf("registration of %d bytes is too long", len(b))
	}
	var j registrationJSON
	if err := strictjson.Unmarshal(b, &j); err != nil {
		return Registration{}, fmt.Errorf("invalid registration: %w", err)
	}
	if j.Format != registrationFormat {
		return Registration{}, fmt.Errorf("registration has format %q, want %q", j.Format, registrationFormat)
	}
	r := Registration{Station: journal.Station(j.Station), Epoch: journal.Epoch(j.Epoch), Mint: j.Mint, Unit: j.Unit,
		PublicKey: j.PublicKey, Genesis: j.Genesis}
	if len(j.Secret) != len(r.Secret) || len(j.GenesisHash) != len(r.GenesisHash) {
		return Registration{}, errors.New("registration: the secret and the genesis hash must have 32 bytes each")
	}
	copy(r.Secret[:], j.Secret)
	copy(r.GenesisHash[:], j.GenesisHash)
	if err := r.Check(); err != nil {
		return Registration{}, err
	}
	return r, r.checkCanonical(b)
}

// checkCanonical checks that b is the output of Marshal for r. Other parsers might read
// duplicate or upper-case names differently.
func (r Registration) checkCanonical(b []byte) error {
	want, err := r.Marshal()
	if err != nil {
		return err
	}
	var got bytes.Buffer
	if err := json.Compact(&got, b); err != nil {
		return fmt.Errorf("invalid registration: %w", err)
	}
	if !bytes.Equal(got.Bytes(), bytes.TrimSpace(want)) {
		return hint.New("registration was modified", "export the file again from the station")
	}
	return nil
}
