package setuppages

import "tramxa/appliance/lib/i18n"

// A Drive is a removable drive that is plugged in and gets no backups.
type Drive struct {
	ID, Dir, Name string
	Size          int64
	Problem       i18n.Text // why it cannot be used
}

// driveChoices lists the drives for backups. About has the reason if one cannot be chosen.
func (s *setup) driveChoices(v *setupVisit) (list []choiceView) {
	if s.o.Drives == nil {
		return nil
	}
	for _, d := range s.o.Drives(v.r.Context()) {
		list = append(list, choiceView{Value: d.ID, Label: d.Name + " (" + v.Bytes(d.Size) + ")", About: d.Problem.In(v.Lang)})
	}
	return list
}

// useDrive prepares the chosen drive, if any, and reports whether the setup can go on.
func (s *setup) useDrive(v *setupVisit) bool {
	if id := v.sent("drive"); id != "" && s.o.UseDrive != nil {
		if err := s.o.UseDrive(v.r.Context(), id); err != nil {
			v.fieldErrorText("drive", v.DetailedErrorMessage(err))
			return false
		}
	}
	return true
}
