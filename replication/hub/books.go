package hub

import "tramxa/replication/fsm"

// Books returns the stations whose registers count for the province, by number. One that
// has sent nothing yet is among them.
func Books(v *fsm.View) (list []fsm.StationRow, err error) {
	err = v.Stations(func(s fsm.StationRow) error {
		list = append(list, s)
		return nil
	})
	return list, err
}
