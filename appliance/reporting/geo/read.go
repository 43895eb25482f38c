package geo

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/paulmach/orb"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"tramxa/appliance/lib/bounded"
	"tramxa/appliance/lib/hint"
)

// Limits on a map file: its size in bytes, the points joined from its arcs, and its JSON objects.
const (
	MaxFile    = 32 << 20
	maxRead    = 2_000_000
	maxObjects = 100_000
)

// Errors returned by Collection.Add.
var (
	ErrFormat  = errors.New("not GeoJSON or TopoJSON with outlines: save the map as GeoJSON")
	ErrLarge   = errors.New("the map is too large: save this province alone, simplify it, or import it in several parts")
	ErrCodes   = hint.New("no outline has the code of a commune of this province", "add a column with the five digits")
	ErrDegrees = errors.New("the points are not longitude and latitude in Viet Nam: save the map in WGS 84 (EPSG:4326)")
)

var vietnam = orb.Bound{Min: orb.Point{100, 5}, Max: orb.Point{120, 25}}

// object is a GeoJSON or TopoJSON object at any depth.
type object struct {
	Type        string
	ID          any
	Properties  map[string]any
	Features    []*object
	Geometry    *object
	Geometries  []*object
	Objects     map[string]*object
	Coordinates json.RawMessage
	Arcs        json.RawMessage
	Transform   *struct{ Scale, Translate [2]float64 }
}

// readMap returns the boundary polygons of the communes with the given codes in one GeoJSON or TopoJSON
// file. It identifies communes by the property that holds the most of these codes, whatever its name, and
// ignores all other features. A file with a single feature may have the code in its name instead. If the
// file's name is a province's code, such as 52.geojson, all its features also make up that province.
func readMap(name string, file []byte, codes map[string]bool) (map[string][]orb.Ring, error) {
	b, err := bounded.ReadAll(transform.NewReader(bytes.NewReader(file), unicode.BOMOverride(transform.Nop)), MaxFile, ErrLarge)
	if err != nil {
		return nil, err
	}
	if bytes.Count(b, []byte("{")) > maxObjects {
		return nil, ErrLarge
	}
	var root object
	if err := json.Unmarshal(b, &root); err != nil {
		return nil, fmt.Errorf("%w (%w)", ErrFormat, err)
	}
	features, r := root.features(), reader{}
	if len(features) == 0 || r.readArcs(&root) != nil {
		return nil, ErrFormat
	}
	digits := codeDigits(features, codes)
	column, rings := codeColumn(features, codes, digits), make(map[string][]orb.Ring)
	for _, f := range features {
		code := f.code(column, digits)
		if m := codeInName.FindStringSubmatch(path.Base(name)); m != nil && len(features) == 1 && codes[m[1]] && (!codes[code] || !codeName(column)) {
			code = m[1]
		}
		if !codes[code] {
			continue
		}
		list, err := r.rings(f)
		if err != nil {
			return nil, fmt.Errorf("commune %s: %w", code, err)
		}
		if len(list) > 0 {
			rings[code] = append(rings[code], list...)
		}
	}
	if m := provinceFile.FindStringSubmatch(path.Base(name)); m != nil && codes[m[1]] {
		maps.DeleteFunc(rings, func(code string, _ []orb.Ring) bool { return len(code) == provinceDigits })
		for _, f := range features {
			list, err := r.rings(f)
			if err != nil {
				return nil, fmt.Errorf("province %s: %w", m[1], err)
			}
			rings[m[1]] = append(rings[m[1]], list...)
		}
	}
	if len(rings) == 0 {
		return nil, ErrCodes
	}
	return rings, nil
}

var (
	codeInName   = regexp.MustCompile(`(?:^|\D)(\d{5})(?:\D|$)`)
	provinceFile = regexp.MustCompile(`^(\d\d)\.\w+$`)
)

// features returns the polygons below o, each with its properties.
func (o *object) features() (list []*object) {
	if o == nil {
		return nil
	}
	if o.Type == "Polygon" || o.Type == "MultiPolygon" {
		return []*object{o}
	}
	below := slices.Concat(o.Features, o.Geometries, []*object{o.Geometry})
	for _, name := range slices.Sorted(maps.Keys(o.Objects)) {
		below = append(below, o.Objects[name])
	}
	for _, part := range below {
		if part != nil && part.Properties == nil && part.ID == nil {
			part.ID, part.Properties = o.ID, o.Properties
		}
		list = append(list, part.features()...)
	}
	return list
}

// The lengths of unit codes.
const provinceDigits, communeDigits = 2, 5

// codeDigits reports whether the features are provinces or communes, by the codes that they match more of.
// A province's code can equal that of a commune in Hà Nội without its leading zeros.
func codeDigits(features []*object, codes map[string]bool) int {
	matched := func(digits int) (n int, highest string) {
		column, seen := codeColumn(features, codes, digits), make(map[string]bool)
		for _, f := range features {
			if code := f.code(column, digits); codes[code] {
				seen[code], highest = true, max(highest, code)
			}
		}
		return len(seen), highest
	}
	provinces, _ := matched(provinceDigits)
	if provinces == 0 {
		return communeDigits
	}
	if communes, highest := matched(communeDigits); communes > provinces || communes == provinces && highest >= "00100" {
		return communeDigits
	}
	return provinceDigits
}

// code returns a property as a code of the given length, restoring the leading zeros that spreadsheets
// drop. The column "" is the feature id.
func (o *object) code(column string, digits int) string {
	value := o.Properties[column]
	if column == "" {
		value = o.ID
	}
	text := strings.TrimSpace(fmt.Sprint(value))
	n, err := strconv.ParseUint(text, 10, 32)
	if err != nil || text[0] == '0' && len(text) < digits || digits == provinceDigits && len(text) > digits { // "04" is a province
		return ""
	}
	return fmt.Sprintf("%0*d", digits, n)
}

func codeColumn(features []*object, codes map[string]bool, digits int) (best string) {
	found := make(map[string]int)
	for _, f := range features {
		for _, column := range append(slices.Collect(maps.Keys(f.Properties)), "") {
			if codes[f.code(column, digits)] {
				found[column]++
			}
		}
	}
	// In a national map, row numbers also match all the low codes of Hà Nội.
	for _, column := range slices.Sorted(maps.Keys(found)) {
		if found[column] > found[best] || found[column] == found[best] && (rowNumber(best) || codeName(column) && !codeName(best)) {
			best = column
		}
	}
	return best
}

// codeName reports whether a property is named like a commune code.
func codeName(column string) bool {
	column = strings.ToLower(column)
	return strings.Contains(column, "code") || strings.HasPrefix(column, "ma") || strings.HasPrefix(column, "mã")
}

func rowNumber(column string) bool {
	return slices.Contains([]string{"", "id", "fid", "gid", "objectid", "stt"}, strings.ToLower(column))
}

type reader struct {
	arcs   [][]orb.Point // of TopoJSON, in degrees
	points int
}

func (r *reader) readArcs(file *object) error {
	if file.Type != "Topology" {
		return nil
	}
	if err := json.Unmarshal(file.Arcs, &r.arcs); err != nil || file.Transform == nil {
		return err
	}
	t := file.Transform
	for _, arc := range r.arcs {
		var x, y float64
		for i, p := range arc {
			x, y = x+p[0], y+p[1]
			arc[i] = orb.Point{x*t.Scale[0] + t.Translate[0], y*t.Scale[1] + t.Translate[1]}
		}
	}
	return nil
}

// ringsIn decodes the boundaries of a GeoJSON or TopoJSON Polygon or MultiPolygon.
func ringsIn[T any](kind string, raw json.RawMessage) ([]T, error) {
	polygons := make([][]T, 1)
	var into any = &polygons
	if kind == "Polygon" {
		into = &polygons[0]
	}
	if json.Unmarshal(raw, into) != nil {
		return nil, ErrFormat
	}
	return slices.Concat(polygons...), nil
}

func (r *reader) rings(f *object) (rings []orb.Ring, err error) {
	if r.arcs != nil {
		rings, err = r.joined(f)
	} else {
		rings, err = ringsIn[orb.Ring](f.Type, f.Coordinates)
	}
	for _, ring := range rings {
		if slices.ContainsFunc(ring, func(p orb.Point) bool { return !vietnam.Contains(p) || math.IsNaN(p[0]+p[1]) }) {
			return nil, ErrDegrees
		}
	}
	return slices.DeleteFunc(rings, func(r orb.Ring) bool { return len(r) < 4 }), err
}

// joined builds polygon boundaries from TopoJSON arcs. A negative index means a reversed arc.
func (r *reader) joined(f *object) (rings []orb.Ring, err error) {
	lists, err := ringsIn[[]int](f.Type, f.Arcs)
	for _, numbers := range lists {
		var ring orb.Ring
		for _, n := range numbers {
			if max(n, ^n) >= len(r.arcs) {
				return nil, ErrFormat
			}
			arc := slices.Clone(r.arcs[max(n, ^n)])
			if r.points += len(arc); r.points > maxRead {
				return nil, ErrLarge
			}
			if n < 0 {
				slices.Reverse(arc)
			}
			ring = append(ring, arc...)
		}
		rings = append(rings, slices.Compact(ring))
	}
	return rings, err
}
