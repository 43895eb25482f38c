package dashboard

// distinct returns the population at the end of the period without known duplicates. ok is false if the
// page has no such figure: only the whole of a province or of the nation has one, and paper names no persons to match.
func (v *view) distinct() (c cell, ok bool) {
	if v.land.Surplus == nil || v.place.Code != "" || v.booksArePart() && (v.noPersons() || v.fewBooks(v.place)) {
		return c, false
	}
	i := named("population")
	f := v.current(i)
	if !f.Known {
		return v.figure(i, f), true
	}
	surplus, known := v.land.Surplus(v.end())
	if !known {
		return cell{Text: dash}, true
	}
	if !v.booksArePart() { // the duplicates are those of today's books, which a signed report may lack
		f = i.Of(v.sum(v.place, v.months))
	}
	return v.disclosed(i.Code, f.Count-surplus), true
}

// distinctText returns the text of a locale key with that population as "n", or "" if there is none.
func (v *view) distinctText(key string) string {
	c, ok := v.distinct()
	if !ok {
		return ""
	}
	if c.Text == dash {
		c.Text = v.Text("atlas.distinct_unknown")
	}
	return v.Text(key, "n", c.Text)
}
