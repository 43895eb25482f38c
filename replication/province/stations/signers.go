package stations

import (
	"context"
	"io"

	"tramxa/appliance/exchange/signers"
	"tramxa/replication/hub"
	"tramxa/replication/province/staff"
)

// AddSignerRoots imports the certificate authorities in a PEM, DER or PKCS #7 file. Stations trust
// them for signed files.
func AddSignerRoots(ctx context.Context, h *hub.Hub, by staff.Actor, file io.Reader) error {
	if err := by.MayManage(); err != nil {
		return err
	}
	b, _ := io.ReadAll(io.LimitReader(file, signers.MaxRoots+1)) // a truncated file does not parse
	roots, err := signers.ReadRoots(b)
	if err == nil {
		err = h.AddSignerRoots(ctx, roots)
	}
	for i := 0; i < len(roots) && err == nil; i++ {
		err = by.Record(ctx, h, "signers.add", signers.AuditLabel(roots[i]))
	}
	return err
}

// RemoveSignerRoot removes the authority whose fingerprint begins with prefix.
func RemoveSignerRoot(ctx context.Context, h *hub.Hub, by staff.Actor, prefix string) error {
	if err := by.MayManage(); err != nil {
		return err
	}
	removed, err := h.RemoveSignerRoot(ctx, prefix)
	if err != nil {
		return err
	}
	return by.Record(ctx, h, "signers.remove", signers.AuditLabel(removed))
}
