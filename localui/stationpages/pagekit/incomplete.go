package pagekit

import (
	"tramxa/appliance/register"
	"tramxa/localui"
)

// IncompleteTodos returns the to-do lines of a book that may lack records: those that only the province
// has, and leftover commands.
func (s *Station) IncompleteTodos(v *localui.Visit, _ *register.View) (todos []Todo, _ error) {
	st := s.Status()
	if key := incompleteKey(st); key != "" {
		todos = append(todos, Todo{Text: v.Text(key), Href: "/trang-thai", Warn: true})
	}
	if st.Left > 0 {
		todos = append(todos, Todo{Text: v.Text("incomplete.left", "n", v.Num(st.Left)), Href: LeftoverPath, Warn: true})
	}
	return todos, nil
}

// incompleteKey returns the locale key that says why the province may have records that the station lacks,
// or "" if nothing suggests that it does.
func incompleteKey(st Status) string {
	switch {
	case st.Stopped == StoppedReplaced:
		return "incomplete.replaced"
	case st.Stopped == StoppedForgotten, st.Stopped == StoppedUnknown:
		return "" // the province has no records of the station
	case st.Stopped == StoppedCopy, st.Rebuilt.Vi != "":
		return "incomplete.copy"
	case st.Behind, st.Stopped == StoppedBehind, st.District.Behind, st.District.Problem == DistrictBehind, st.District.Problem == DistrictOld:
		return "incomplete.behind"
	case st.Line == LineStopped:
		return "incomplete.refused"
	}
	return ""
}
