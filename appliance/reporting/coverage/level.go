package coverage

import (
	"fmt"
	"strings"

	"tramxa/appliance/lib/i18n"
)

// A Level is the kind of territory that a total covers. It selects the words for the whole and its parts.
type Level string

// The values of Level.
const (
	Province Level = ""         // its parts are communes
	District Level = "district" // khu vực; its parts are communes
	Region   Level = "region"   // vùng; its parts are provinces
	Nation   Level = "nation"   // its parts are provinces
	Regions  Level = "regions"  // the nation, with regions as its parts
)

// OfProvinces reports whether the parts of l are provinces or groups of them.
func (l Level) OfProvinces() bool { return l == Region || l == Nation || l == Regions }

// Parts returns the plural noun for the parts of l.
func (l Level) Parts() i18n.Text {
	if l == Regions {
		return i18n.Text{Vi: "vùng", En: "regions"}
	}
	if l.OfProvinces() {
		return i18n.Text{Vi: "tỉnh, thành phố", En: "provinces"}
	}
	return i18n.Text{Vi: "xã, phường", En: "communes"}
}

// Label returns the name of a part's state, in lower case. A province without figures may have joined
// and then fallen silent.
func (l Level) Label(s State) i18n.Text {
	if s == NotJoined && l != Province {
		return i18n.Text{Vi: "chưa có số liệu", En: "no figures"}
	}
	return s.Label()
}

// Name returns the name of a territory of level l for use within a sentence, such as "khu vực Ia Grai".
// The given name may include the noun.
func (l Level) Name(name string) i18n.Text {
	noun := i18n.Text{Vi: "khu vực", En: "district"}
	switch l {
	case Province:
		return i18n.Text{Vi: name, En: name}
	case Nation, Regions:
		return i18n.Text{Vi: "cả nước", En: "the country"}
	case Region:
		noun = i18n.Text{Vi: "vùng", En: "region"}
	}
	if n := len(noun.Vi); len(name) > n && strings.EqualFold(name[:n+1], noun.Vi+" ") {
		name = name[n+1:]
	} else if strings.Contains(strings.ToLower(name), " "+noun.Vi) { // the name of an office
		return i18n.Text{Vi: "địa bàn " + name, En: "the territory of " + name}
	}
	return i18n.Text{Vi: strings.TrimSpace(noun.Vi + " " + name), En: strings.TrimSpace(noun.En + " " + name)}
}

// IsWhole reports whether every commune of the named territory has figures, so that [Counts.Title] says "the whole".
func (c Counts) IsWhole(name string) bool {
	return c.Level.Name(name).Vi != "" && c.WithFigures() >= c.Total() && c.CommunesJoined+c.CommunesPaperOnly >= c.Communes
}

// Title returns the name for a total over all parts of the named territory. It says "the whole" only if
// every commune has figures. A province's name is "" if the hub has no list of communes, and so cannot
// know how many are missing.
func (c Counts) Title(name string) i18n.Text {
	whole := c.Level.Name(name)
	some := func(n, of int, parts i18n.Text) i18n.Text {
		return i18n.Text{Vi: fmt.Sprintf("%d/%d %s của %s", n, of, parts.Vi, whole.Vi), En: fmt.Sprintf("%d of %d %s of %s", n, of, parts.En, whole.En)}
	}
	switch {
	case whole.Vi == "" && c.PaperOnly > 0:
		return i18n.Text{Vi: fmt.Sprintf("%d xã, phường có số liệu", c.WithFigures()), En: fmt.Sprintf("Communes with figures: %d", c.WithFigures())}
	case whole.Vi == "":
		return i18n.Text{Vi: fmt.Sprintf("%d xã, phường có sổ", c.Joined()), En: fmt.Sprintf("Communes with a book: %d", c.Joined())}
	case c.WithFigures() < c.Total():
		return some(c.WithFigures(), c.Total(), c.Level.Parts())
	case c.CommunesJoined+c.CommunesPaperOnly < c.Communes:
		return some(c.CommunesJoined+c.CommunesPaperOnly, c.Communes, Province.Parts())
	case c.Level == Province:
		return i18n.Text{Vi: "Toàn tỉnh " + name, En: "All of " + name}
	case c.Level == Nation, c.Level == Regions:
		return i18n.Text{Vi: "Cả nước", En: "The whole country"}
	}
	return i18n.Text{Vi: "Toàn " + whole.Vi, En: "All of " + whole.En}
}

// InnerMoves returns the note that the arrivals and departures of a total include the moves between its communes.
func (l Level) InnerMoves() i18n.Text {
	within := i18n.Text{Vi: "tỉnh", En: "province"}
	switch l {
	case District:
		within = i18n.Text{Vi: "khu vực", En: "district"}
	case Region:
		within = i18n.Text{Vi: "vùng", En: "region"}
	case Nation, Regions:
		within = i18n.Text{Vi: "nước", En: "country"}
	}
	return i18n.Text{Vi: "Số chuyển đến, chuyển đi là tổng của các xã, kể cả người chuyển giữa các xã trong " + within.Vi + ".",
		En: "Arrivals and departures are sums over communes, and include moves between communes of the " + within.En + "."}
}
