package stationpages

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"

	"github.com/paulmach/orb"

	"tramxa/appliance/drawer"
	"tramxa/appliance/outline"
	"tramxa/appliance/register"
	"tramxa/localui"
	"tramxa/localui/atlas"
)

const (
	// pointsAt is the page on which hamlets get their place on the map.
	pointsAt = "/ban-do/thon"
	// pointsPaper is a JSON object of [longitude, latitude] by hamlet. It lies with the papers, so every copy has it.
	pointsPaper = "hamlet-points-1"
)

type pointsBody struct{ Hamlets []pointLine }

type pointLine struct {
	Name, Typed string
	Wrong       bool
}

// points returns where the hamlets lie. If that cannot be read, the map shows them in rows.
func (s *station) points() (points map[string]orb.Point) {
	if s.o.Papers == nil {
		return nil
	}
	file, err := s.o.Papers.Get(pointsPaper)
	if err == nil {
		defer file.Close()
		err = json.NewDecoder(file).Decode(&points)
	}
	if err != nil && !errors.Is(err, drawer.ErrNone) {
		s.Log.Warn("the places of the hamlets cannot be read", "error", err)
	}
	return points
}

func (s *station) pointLines(r *http.Request) (lines []pointLine, err error) {
	points := s.points()
	err = s.view(r.Context(), func(book *register.View) error {
		for _, name := range hamletNames(book) {
			l := pointLine{Name: name, Typed: strings.TrimSpace(r.PostForm.Get("thon." + name))}
			if p, ok := points[name]; ok && !r.PostForm.Has("thon."+name) {
				l.Typed = fmt.Sprintf("%.5f, %.5f", p.Lat(), p.Lon())
			}
			lines = append(lines, l)
		}
		return nil
	})
	return lines, err
}

func (s *station) pointsPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	lines, err := s.pointLines(r)
	if err != nil {
		return err
	}
	return s.Show(w, v, http.StatusOK, "points", v.Text("atlas.points"), pointsBody{lines})
}

func (s *station) pointsPost(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	lines, err := s.pointLines(r)
	if err != nil {
		return err
	}
	points, wrong := make(map[string]orb.Point), false
	for i, l := range lines {
		if p, ok := outline.ParsePoint(l.Typed); ok {
			points[l.Name] = p
		} else if l.Typed != "" {
			lines[i].Wrong, wrong = true, true
		}
	}
	if wrong {
		return s.Show(w, v, http.StatusUnprocessableEntity, "points", v.Text("atlas.points"), pointsBody{lines})
	}
	if err := s.keepPoints(points); err != nil {
		return err
	}
	http.Redirect(w, r, atlas.MapAt, http.StatusSeeOther)
	return nil
}

// keepingPoints lets one form write at a time, as the drawer asks.
var keepingPoints sync.Mutex

func (s *station) keepPoints(points map[string]orb.Point) error {
	file, err := json.Marshal(points)
	if err != nil {
		return err
	}
	keepingPoints.Lock()
	defer keepingPoints.Unlock()
	return s.o.Papers.Put(pointsPaper, bytes.NewReader(file), localui.MaxPaper)
}
