package stationpages

import (
	"net/http"
	"slices"

	"tramxa/appliance/lib/check"
	"tramxa/localui"
	"tramxa/localui/stationpages/adminpages"
	"tramxa/localui/stationpages/pagekit"
)

type indexSection struct {
	Heading string
	Pages   []indexLine
}

type indexLine struct {
	Href, Label, About string
	State              localui.Pill
}

// showIndex lists the children of p, each with the state that stateOf returns for its path.
func (s *station) showIndex(w http.ResponseWriter, v *localui.Visit, p page, stateOf func(path string) localui.Pill) error {
	var sections []indexSection
	for _, c := range s.openable(v, p.children) {
		if n := len(sections); n == 0 || sections[n-1].Heading != c.heading {
			sections = append(sections, indexSection{Heading: c.heading})
		}
		last := &sections[len(sections)-1]
		last.Pages = append(last.Pages, indexLine{c.href, v.Text(c.label), v.Locale["index.about."+c.label], stateOf(c.href)})
	}
	return s.Show(w, v, http.StatusOK, "index", v.Text(p.label), sections)
}

// checksPage lists the queues with their counts. It reloads itself until they are all known.
func (s *station) checksPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	counts, err := s.counter.countAll(r.Context(), v)
	if err != nil {
		return err
	}
	return s.showIndex(w, v, page{label: "menu.checks", children: queuePages()}, func(path string) localui.Pill {
		switch n, known := counts[path]; {
		case !known:
			w.Header().Set("Refresh", "3")
			return localui.Pill{Class: "off", Text: v.Text("index.counting")}
		case path == pagekit.UnmatchedPath && !s.o.Unmatched.Received(): // only the hub can find them
			return localui.Pill{Class: "off", Text: v.Text("index.no_hub")}
		case n == 0:
			return localui.Pill{Class: "good", Sign: "✓", Text: v.Text("index.none")}
		default:
			return localui.Pill{Class: "info", Text: v.Num(n)}
		}
	})
}

// settingsPage lists the settings, with the state of the lock, the sync and the backups.
func (s *station) settingsPage(w http.ResponseWriter, _ *http.Request, v *localui.Visit) error {
	return s.showIndex(w, v, s.settings(v), func(path string) localui.Pill {
		switch path {
		case adminpages.LockPath:
			return lockState(v, s.o.Lock.LockStatus())
		case syncPath:
			return adminpages.SyncBadge(v.Localizer, s.Status(), nil)
		case carePath:
			return s.backupState(v)
		}
		return localui.Pill{}
	})
}

func lockState(v *localui.Visit, lock adminpages.LockStatus) localui.Pill {
	switch {
	case lock.On:
		return localui.Pill{Class: "good", Sign: "✓", Text: v.Text("index.lock_on")}
	case lock.Asked:
		return localui.Pill{Class: "warn", Sign: "⚠", Text: v.Text("index.lock_off")}
	}
	return localui.Pill{Class: "off", Text: v.Text("index.lock_off")}
}

// backupState returns the worse verdict of two checks: that backups are made, and that a copy is off this PC.
func (s *station) backupState(v *localui.Visit) localui.Pill {
	list := slices.DeleteFunc(slices.Clone(s.admin.Checks()), func(c check.Check) bool { return c.Name != "backup" && c.Name != "copy" })
	if problems := list.Problems(); len(problems) > 0 {
		list = problems
	} else if _, made := list.Find("backup"); !made { // the hub's copy is not a backup
		return localui.Pill{Class: "off", Sign: "?", Text: v.Text("index.no_backup")}
	}
	line := s.admin.CheckLines(v, list)[0]
	return localui.Pill{Class: line.Class, Sign: line.Sign, Text: line.Text}
}
