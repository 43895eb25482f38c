package worklist

// Spoil makes the lists in memory lack a household.
func (k *Keeper) Spoil() {
	wrong := *k.latest.Load()
	wrong.t.Homes = wrong.t.Homes[1:]
	k.latest.Store(&wrong)
}

// Stored returns the lists in the file, or nil if it is unusable.
func (k *Keeper) Stored() *Lists {
	k.load()
	return k.latest.Load()
}
