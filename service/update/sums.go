package update

import "fmt"

const domainSums = "tramxa checksums v1\n"

// SignSums signs the checksum file that is published with a release for users who install a
// package manually.
func (k *PrivateKey) SignSums(sums []byte) Signature { return k.sign(domainSums, sums) }

// VerifySums checks that the checksum file sums is signed by enough trusted keys. signatures is the
// output of [Signatures.Bytes]. The error wraps ErrFormat, ErrUnsigned or ErrDevelopment.
func (t Trust) VerifySums(sums, signatures []byte) error {
	if t.keys.Number == 0 {
		return ErrDevelopment
	}
	s, err := ParseSignatures(signatures)
	if err != nil {
		return err
	}
	if err := s.Chain.verify(t.keys); err != nil {
		return err
	}
	if err := s.Chain.Last().verify(domainSums, sums, s.Signatures); err != nil {
		return fmt.Errorf("checksums: %w", err)
	}
	return nil
}
