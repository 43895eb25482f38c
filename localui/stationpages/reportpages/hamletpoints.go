package reportpages

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"strings"
	"sync"

	"github.com/paulmach/orb"

	"tramxa/appliance/lib/cryptfile"
	"tramxa/appliance/population/territory"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/geo"
	"tramxa/appliance/store/inventory"
	"tramxa/localui"
	"tramxa/localui/dashboard"
	"tramxa/localui/stationpages/territorypages"
)

const (
	// pointsFile names a JSON object of [longitude, latitude] by hamlet. A key is "#" and the
	// hamlet's ID or, in older files, its name.
	pointsFile = inventory.PointsName
)

type pointsBody struct {
	Hamlets []pointLine
	Damaged bool
}

type pointLine struct {
	Name, Typed string
	key         string
	Wrong       bool
}

// points returns the hamlets' coordinates. If they cannot be read, the map arranges the hamlets
// in rows.
func (s *Pages) points() (points map[string]orb.Point) {
	if s.Documents == nil {
		return nil
	}
	file, err := s.Documents.Get(pointsFile)
	if err == nil {
		defer file.Close()
		err = json.NewDecoder(file).Decode(&points)
	}
	if err != nil && !errors.Is(err, cryptfile.ErrNotFound) {
		s.Log.Warn("localui: cannot read the hamlet coordinates", "error", err)
	}
	return points
}

func pointKey(h *territory.Hamlet) string { return "#" + territorypages.HamletKey(h) }

// pointOf returns a hamlet's coordinates, else those of a hamlet merged into it, else the zero Point.
func pointOf(m *territory.Map, points map[string]orb.Point, h *territory.Hamlet) orb.Point {
	for _, key := range append([]string{pointKey(h)}, m.HamletNames(h)...) {
		if p, ok := points[key]; ok {
			return p
		}
	}
	for _, old := range m.Predecessors(h) {
		if p := pointOf(m, points, old); p != (orb.Point{}) {
			return p
		}
	}
	return orb.Point{}
}

func pointsByCode(m *territory.Map, points map[string]orb.Point) map[string]orb.Point {
	out := make(map[string]orb.Point)
	for _, h := range m.AllHamlets() {
		out[m.HamletKey(h)] = pointOf(m, points, h)
	}
	return out
}

// HamletPoints returns the locations of the hamlets of m by key.
func (s *Pages) HamletPoints(m *territory.Map) map[string]orb.Point {
	return pointsByCode(m, s.points())
}

func (s *Pages) pointLines(r *http.Request) (lines []pointLine, err error) {
	points := s.points()
	err = s.View(r.Context(), func(book *register.View) error {
		m := book.Territory()
		for _, h := range m.Hamlets(territory.Now) {
			name := h.Name(territory.Now)
			l := pointLine{Name: name, Typed: strings.TrimSpace(r.PostForm.Get("thon." + name)), key: pointKey(h)}
			if p := pointOf(m, points, h); p != (orb.Point{}) && !r.PostForm.Has("thon."+name) {
				l.Typed = fmt.Sprintf("%.5f, %.5f", p.Lat(), p.Lon())
			}
			lines = append(lines, l)
		}
		return nil
	})
	return lines, err
}

func (s *Pages) pointsPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	lines, err := s.pointLines(r)
	if err != nil {
		return err
	}
	return s.Show(w, v, http.StatusOK, "points", v.Text("atlas.points"), pointsBody{lines, s.AdminPages.IsDamaged(inventory.PapersDir + "/" + pointsFile)})
}

func (s *Pages) pointsPost(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	lines, err := s.pointLines(r)
	if err != nil {
		return err
	}
	points, wrong := make(map[string]orb.Point), false
	maps.Copy(points, s.points()) // retain the points of former hamlets
	for i, l := range lines {
		points[l.key] = orb.Point{} // cleared
		if p, ok := geo.ParsePoint(l.Typed); ok {
			points[l.key] = p
		} else if l.Typed != "" {
			lines[i].Wrong, wrong = true, true
		}
	}
	if wrong {
		return s.Show(w, v, http.StatusUnprocessableEntity, "points", v.Text("atlas.points"), pointsBody{Hamlets: lines})
	}
	if err := s.savePoints(points); err != nil {
		return err
	}
	return localui.Redirect(w, r, dashboard.MapPath)
}

// pointsMu serializes writes of the file of hamlet coordinates, as package cryptfile requires.
var pointsMu sync.Mutex

func (s *Pages) savePoints(points map[string]orb.Point) error {
	file, err := json.Marshal(points)
	if err != nil {
		return err
	}
	pointsMu.Lock()
	defer pointsMu.Unlock()
	return s.Documents.Put(pointsFile, bytes.NewReader(file), maxDocument)
}
