package update

// Status is the update status that the web pages and 'tramxa update status' show.
type Status struct {
	Development bool                `json:"development,omitempty"` // a development build, which accepts no updates
	Channel     string              `json:"channel"`
	Level       int                 `json:"level"`
	Current     InstalledBinary     `json:"current"`
	Slot        Slot                `json:"slot"`
	Previous    *InstalledBinary    `json:"previous,omitempty"`
	CanRollBack bool                `json:"can_go_back"`
	Trial       *InstalledBinary    `json:"trial,omitempty"`
	Tries       int                 `json:"tries,omitempty"`
	Left        []RolledBackVersion `json:"left,omitempty"`    // versions that were rolled back
	Unacked     []Report            `json:"reports,omitempty"` // not yet acknowledged by the hub
}

// Status returns a summary of the slot state.
func (s *Store) Status() (Status, error) {
	st, err := s.State()
	if err != nil {
		return Status{}, err
	}
	_, untrusted := s.trust()
	out := Status{
		Development: untrusted != nil, Channel: s.o.Channel, Level: st.Level,
		Current: *st.In(st.Current), Slot: st.Current, Left: st.Marks, Unacked: st.Reports,
	}
	if p := st.In(st.Previous); p != nil {
		out.Previous, out.CanRollBack = p, p.Formats.CanRead(st.Level)
	}
	if st.Trial != nil {
		out.Trial, out.Tries = st.In(st.Trial.Slot), st.Trial.Tries
	}
	return out, nil
}
