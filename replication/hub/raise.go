package hub

import (
	"context"

	"tramxa/replication/fsm"
)

// raise raises the fold version, one step at a time, to the highest that every node permits. It
// does nothing while a node is unreachable or runs an older version, because such a node would
// stop at the command. The command itself folds the pending records.
func (h *Hub) raise(ctx context.Context) error {
	var fold uint32
	err := h.fsm.View(func(v *fsm.View) (err error) {
		fold, err = v.FoldVersion()
		return err
	})
	if err != nil || uint32(h.AllowedLevel()) <= fold {
		return err
	}
	answers, _ := h.queryNodes(ctx, h.others())
	for ; fold < uint32(h.AllowedLevel()); fold++ {
		for _, p := range h.others() {
			if n, ok := answers[p.ID]; !ok || uint32(n.Level) <= fold {
				h.o.Log.Debug("fold version waits for a node", "version", fold+1, "node", p.ID)
				return nil
			}
		}
		h.o.Log.Info("fold version is raised", "version", fold+1)
		if err := h.proposeAdmin(ctx, fsm.RaiseFoldVersion{To: fold + 1}); err != nil {
			return err
		}
	}
	return nil
}
