package hub

// openSpace is how much badger may write while it opens or closes: the existing memtables and a
// new one.
const openRoom = 320 << 20

// ensureSpace checks that there is enough disk space to open or close the state, and deletes
// the ballast file if necessary. It returns diskspace.ErrFull if that is not enough.
func (h *Hub) makeRoom() error {
	need := min(openRoom, h.o.Reserve)
	if h.room.Need(need) == nil {
		return nil
	}
	if err := h.room.Drop(); err != nil {
		return err
	}
	return h.room.Need(need)
}

// DiskSpace returns the free bytes on the node's disk, and the reserve below which the node
// stops writing.
func (h *Hub) Room() (free, reserve uint64, err error) {
	free, err = h.room.FS.Free(h.o.Dir)
	return free, h.o.Reserve, err
}
