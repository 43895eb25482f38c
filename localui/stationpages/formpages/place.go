package formpages

import (
	"net/url"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/exchange/communes"
	"tramxa/appliance/fieldwork/forms"
	"tramxa/appliance/population"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

// An arrival or departure names the other commune in a text field. The picker only completes that text,
// and the commune's code is derived from it, so drafts and pages without script need nothing more.
const (
	// knownPlace is a hidden input with a code and the text that it belongs to, for a commune that
	// is known without the list: from the amended entry, a moving slip or the hub.
	knownPlace = "_place"
	pickButton = "_pick" // shows the form again with its value, which has the format of knownPlace
	findButton = "_find" // shows the form again with the communes that match, and asks the hub

	maxPlaces = 12
)

// placeField returns the name of f's field for the other commune, or "".
func placeField(f *forms.Form) string {
	if i := slices.IndexFunc(f.Fields, func(fd forms.Field) bool { return fd.Help == "help.place" }); i >= 0 {
		return f.Fields[i].Path
	}
	return ""
}

func formatPlace(code uint32, text string) string { return strconv.Itoa(int(code)) + " " + text }

// rememberPlace sets knownPlace in a prefilled form that has the other commune's code.
func rememberPlace(f *forms.Form, values url.Values) {
	name := placeField(f)
	if code := communes.ParseCode(values.Get(name + "_unit")); code != 0 && !values.Has(knownPlace) {
		values.Set(knownPlace, formatPlace(code, values.Get(name)))
	}
}

// pickPlace applies pickButton.
func pickPlace(f *forms.Form, values url.Values) {
	if _, text, ok := strings.Cut(values.Get(pickButton), " "); ok && placeField(f) != "" {
		values.Set(placeField(f), text)
		values.Set(knownPlace, values.Get(pickButton))
	}
}

// placeCode returns the code of the commune that a form's text names, or 0.
func (s *Pages) placeCode(values url.Values, text string) uint32 {
	code, known, ok := strings.Cut(values.Get(knownPlace), " ")
	if ok && population.StrictNameKey(known) == population.StrictNameKey(text) {
		return communes.ParseCode(code)
	}
	return s.CommuneList().Code(text)
}

// placeNote says which commune a form's text names. It returns "" if there is nothing to say.
func (s *Pages) placeNote(w localui.Localizer, values url.Values, text string) string {
	list, code := s.CommuneList(), s.placeCode(values, text)
	if m, ok := list.Resolve(text); ok && m.Code == code {
		return w.Text("place.is", "place", pagekit.MatchLabel(w, m))
	}
	if c, ok := list.ByCode(code); ok {
		return w.Text("place.is", "place", c.Title())
	}
	if code != 0 || list.Empty() || strings.TrimSpace(text) == "" {
		return ""
	}
	return w.Text("place.text_only")
}

// placeView is the part of a fieldView that picks a commune.
type placeView struct {
	HasList bool
	Note    string
	Choices []pagekit.AnswerButton
}

func (s *Pages) placeView(w localui.Localizer, values url.Values, text string) *placeView {
	list := s.CommuneList()
	p := &placeView{HasList: !list.Empty(), Note: s.placeNote(w, values, text)}
	var found []communes.Match
	if values.Has(findButton) {
		found = list.Search(text, s.OwnProvince(), maxPlaces)
	} else if s.placeCode(values, text) == 0 {
		found = list.Candidates(text, s.OwnProvince())
	}
	for _, m := range found[:min(len(found), maxPlaces)] {
		p.Choices = append(p.Choices, pagekit.AnswerButton{Name: pickButton, Value: formatPlace(m.Code, m.Title()), Label: pagekit.MatchLabel(w, m)})
	}
	return p
}

// suggestPlaces returns the communes that match text. An empty field offers "abroad" and "unknown".
func (s *Pages) suggestPlaces(w localui.Localizer, text string) []suggestion {
	out := []suggestion{}
	if text == "" {
		for _, name := range []string{w.Text("place.abroad"), w.Text("place.unknown")} {
			out = append(out, suggestion{Value: name, Name: name})
		}
	}
	list := s.CommuneList()
	code := list.Code(text)
	for _, m := range list.Search(text, s.OwnProvince(), maxPlaces) {
		o := suggestion{Value: m.Title(), Name: m.Title(), About: pagekit.FormerName(w, m), Sure: m.Code == code}
		if o.Sure && strings.ContainsAny(text, "0123456789") { // keep a house or hamlet number
			o.Value = text
		}
		out = append(out, o)
	}
	return out
}

// savedPlace returns the note of the saved page on the other commune of e. missing reports that the
// user could still pick one.
func (s *Pages) savedPlace(w localui.Localizer, e population.Entry) (note string, missing bool) {
	list := s.CommuneList()
	code, text, _ := communes.PlaceOf(e)
	if c, ok := list.ByCode(code); ok && c.Title() != text {
		return w.Text("place.is", "place", c.Title()), false
	}
	if code == 0 && len(list.Candidates(text, "")) > 0 {
		return w.Text("place.not_chosen", "text", text), true
	}
	return "", false
}
