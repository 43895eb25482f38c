package spoke

import (
	"context"
	"crypto/sha256"

	"tramxa/replication/link"
)

// SignerRoots returns the province's root certificates for signed documents, as concatenated DER. It
// returns the caller's list, have, if they are unchanged or the hub is too old to store any.
func (u *UpdateClient) SignerRoots(ctx context.Context, have []byte) (der []byte, err error) {
	return u.getOptional(ctx, link.SignersPath+"?have="+link.Hash(sha256.Sum256(have)).String(), link.MaxSigners, have)
}
