package downlink

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"tramxa/replication/enrolment"
	"tramxa/replication/identity"
)

// MaxPublicAddresses leaves room in a station's list of addresses for as many former ones.
const MaxPublicAddresses = 4

// PublicAddresses lists where stations and district servers reach the hub. It is the content of
// link.AddressesDocument.
type PublicAddresses struct {
	List      []string `json:"list,omitempty"` // host:port, the preferred one first
	Serial    int64    `json:"serial"`         // grows with each change, also after a restore: at least the Unix time
	Signature []byte   `json:"signature"`      // identity.Node.Sign of signedText
}

func (a PublicAddresses) signedText() []byte {
	return fmt.Appendf(nil, "tramxa public addresses v1\x00%d\x00%s", a.Serial, strings.Join(a.List, ","))
}

// Sign sets a.Signature.
func (a *PublicAddresses) Sign(node *identity.Node) (err error) {
	a.Signature, err = node.Sign(a.signedText())
	return err
}

// SignedBy reports whether a node of the hub with the given pin has signed a.
func (a PublicAddresses) SignedBy(pin identity.Pin) bool {
	return pin.VerifySignature(a.signedText(), a.Signature)
}

// Check checks the number and syntax of the addresses.
func (a PublicAddresses) Check() error {
	list, err := enrolment.ParseAddresses(strings.Join(a.List, ","))
	if err != nil || len(list) > MaxPublicAddresses || !slices.Equal(list, a.List) {
		return errors.New("invalid list of public addresses")
	}
	return nil
}
