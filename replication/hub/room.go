package hub

// openRoom is what badger may write while it opens or closes: the memtables it finds,
// and a new one.
const openRoom = 320 << 20

// makeRoom makes sure that the state can be opened or closed without meeting a full
// disk; the ballast is given up for it. diskroom.ErrFull when that is not enough.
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

// Room returns the free bytes of the node's disk, and those below which it writes nothing.
func (h *Hub) Room() (free, reserve uint64, err error) {
	free, err = h.room.FS.Free(h.o.Dir)
	return free, h.o.Reserve, err
}
