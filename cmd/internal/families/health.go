package families

import "time"

// advancePregnancy may produce a birth, a miscarriage or a screening.
func (c *Commune) advancePregnancy(mother *Person) {
	g := mother.pregnancy
	switch left := int(g.due.Sub(c.today()).Hours() / 24); {
	case left <= 0 && c.skipped != 0 && g.due.Month() == c.skipped:
		c.deliver(mother, c.date(c.month, 1))
	case left <= 0:
		c.deliver(mother, g.due)
	case left > 150 && c.chance(0.08):
		_, day := c.day()
		c.write(9, mother.Home, mother, "date", day, "outcome", "1")
		mother.pregnancy = nil
	case left > 60 && !g.screened && c.chance(0.6):
		g.screened = true
		c.screen(mother, 10, "prenatal", 1, 3, 4)
	}
}

func (c *Commune) deliver(mother *Person, day time.Time) {
	h, spouse := mother.Home, mother.Spouse
	if spouse == nil { // widowed since
		mother.Spouse = mother
	}
	p := c.child(h.Area, mother, day)
	mother.Spouse, mother.pregnancy = spouse, nil
	h.add(p, "Cháu")
	order := len(mother.children)
	row := c.write(1, h, mother, "child.name", p.Name, "child.sex", sexOf(p), "child.born", c.written(day), "order", itoa(order))
	if c.detail != nil {
		p.details = &details{ethnicity: h.Area.Ethnicity, residence: mother.resident().Residence}
		row.Values["child.ethnicity"] = itoa(ethnicityCodes[h.Area.Ethnicity])
	}
	c.count(p, day, "birth", "birth order "+itoa(min(order, 3)))
	if mother.Age(day) < 20 {
		c.count(p, day, "young mother")
	}
	if c.month >= c.opening && c.month%3 != 0 && c.wrong == nil && c.chance(0.3) {
		c.wrong = p // corrected after the month is signed
	}
}

// screen adds a slip row for a health screening. The basic screening covers the disease codes from
// first to basic, and the full one those from first to all.
func (c *Commune) screen(p *Person, table int, tag string, first, basic, all int) {
	day, written := c.day()
	row := c.write(table, p.Home, p, "date", written)
	tags := []string{tag + " basic"}
	last := basic
	if c.chance(0.6) {
		last, tags = all, append(tags, tag+" full")
	}
	for disease := first; disease <= last; disease++ {
		row.Values["results."+itoa(disease)] = "normal"
	}
	if c.chance(0.3) {
		row.Values["results."+itoa(first)], row.Values["follow_up"] = "suspected", "1"
		for _, t := range tags {
			tags = append(tags, t+" follow")
		}
	}
	c.count(p, day, tags...)
}

// planFamily lets a wife conceive, or start, change, renew or stop a method.
func (c *Commune) planFamily(p *Person) {
	if !c.fertileWife(p) || p.Using() == Vasectomy || p.method == Ligation {
		return
	}
	day, written := c.day()
	current := p.method
	conceptionRate := 0.1
	if current != None {
		conceptionRate = 0.006
	} else if p.Age(day) < 19 {
		conceptionRate = 0.7
	}
	switch {
	case p.Age(day) < 42 && !p.conceived && c.rested(p) && c.chance(conceptionRate):
		p.pregnancy = &pregnancy{due: day.AddDate(0, 0, 190+c.r.IntN(50))}
		p.conceived = true
		p.method = None
		c.write(9, p.Home, p, "date", written, "outcome", "mang-thai", "due", p.pregnancy.due.Format("2/1/06"))
		c.count(p, day, "pregnant", "stop "+itoa(current))
	case current == None && c.chance(0.1), current != None && c.chance(0.02):
		method := pick(c, Coil, Coil, Coil, Pill, Condom, Injection, Implant, Implant, Ligation, Vasectomy, OtherMethod)
		if method == current || method == Vasectomy && p.Spouse.Home != p.Home {
			return
		}
		c.write(7, p.Home, p, "date", written, "method", itoa(method))
		c.use(p, method, day)
		c.count(p, day, "start "+itoa(method), "stop "+itoa(current))
	case (current == Coil || current == Implant) && c.chance(0.025):
		c.write(7, p.Home, p, "date", written, "method", itoa(current), "how", "2")
		c.use(p, current, day)
		c.count(p, day, "start "+itoa(current), "replace "+itoa(current))
	case current != None && c.chance(0.015):
		c.write(8, p.Home, p, "date", written, "method", itoa(current))
		p.method = None
		c.count(p, day, "stop "+itoa(current))
	}
}

// examine screens a newborn, or checks an older or an unmarried person.
func (c *Commune) examine(p *Person) {
	age := p.Age(c.date(c.month, 1))
	bornLastMonth := p.Born.Month() == c.month-1 && p.Born.Year() == c.year
	youngSingle := age >= 18 && age < 35 && p.Marital == Single
	switch {
	case bornLastMonth && !p.screened && c.chance(0.7):
		p.screened = true
		c.screen(p, 2, "newborn", 5, 7, 9)
	case age >= 60 && p.checkedIn == 0 && c.chance(0.08):
		p.checkedIn = c.month
		day, written := c.day()
		c.write(11, p.Home, p, "date", written)
		c.count(p, day, "elder checked")
	case youngSingle && !p.screened && c.chance(0.03):
		p.screened = true
		day, written := c.day()
		row := c.write(12, p.Home, p, "date", written)
		p.examined = day
		c.count(p, day, "premarital")
		if c.chance(0.3) {
			row.Values["follow_up"] = "1"
			c.count(p, day, "premarital follow")
		}
	}
}
