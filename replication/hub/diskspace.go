package hub

// openSpace is the disk space that badger may need to open or close: its memtables and a new one.
const openSpace = 320 << 20

// ensureSpace checks that there is enough disk space to open or close the state, and deletes
// the ballast file if necessary. It returns diskspace.ErrFull if that is not enough.
func (h *Hub) ensureSpace() error {
	need := min(openSpace, h.o.Reserve)
	if h.disk.CheckFree(need) == nil {
		return nil
	}
	if err := h.disk.RemoveBallast(); err != nil {
		return err
	}
	return h.disk.CheckFree(need)
}

// DiskSpace returns the free bytes on the node's disk, and the reserve below which the node
// stops writing.
func (h *Hub) DiskSpace() (free, reserve uint64, err error) {
	free, err = h.disk.FS.Free(h.o.Dir)
	return free, h.o.Reserve, err
}
