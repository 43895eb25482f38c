package reportpages

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/population"
	"tramxa/appliance/population/territory"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/facts"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

// A listArea is an area on the page of family planning lists.
type listArea struct {
	territory.Area
	Value string // for the form; unlike the ID's text, it is not empty for the households without an area
	Wives int    // whose method is unknown
}

func newListArea(land *territory.Map, id population.ID, wives int) listArea {
	return listArea{land.Area(id, territory.Now), strconv.FormatUint(uint64(id), 10), wives}
}

func byNumber(a, b listArea) int { return cmp.Compare(a.Number, b.Number) }

// unlistedAreas returns the areas that have wives with an unknown method at the end of a month, by number.
func unlistedAreas(book *register.View, month population.Period) ([]listArea, error) {
	f, err := facts.Of(book)
	if err != nil {
		return nil, err
	}

	var areas []listArea
	for _, a := range f.UnlistedAreas(month) {
		areas = append(areas, newListArea(f.Places(book).Territory, a.ID, a.Wives))
	}
	slices.SortStableFunc(areas, byNumber)
	return areas, nil
}

// MethodListTodos returns the home page's line about the areas that lack a family planning list. It returns
// none while the book is still being counted.
func (s *Pages) MethodListTodos(v *localui.Visit, book *register.View) ([]pagekit.Todo, error) {
	if !facts.Ready(book) {
		return nil, nil
	}
	return methodListTodos(v.Localizer, book, s.ThisMonth())
}

// methodListTodos returns one line that names the areas whose wives are unknown at the end of a month, or none.
func methodListTodos(w localui.Localizer, book *register.View, month population.Period) ([]pagekit.Todo, error) {
	areas, err := unlistedAreas(book, month)
	if err != nil || len(areas) == 0 {
		return nil, err
	}

	wives := 0
	for _, a := range areas {
		wives += a.Wives
	}
	text := w.Text("methodlists.todo", "areas", nameAreas(w, areas), "n", w.Num(wives))
	return []pagekit.Todo{{Text: text, Href: pagekit.MethodListsPath, Warn: true}}, nil
}

// methodListDoubts returns the signing page's line about the areas that lack a list at the end of a month, or none.
// If the month ends a quarter, the line adds that a later list comes too late: one that is imported after December
// is closed counts from January, and leaves the wives of the fourth quarter unknown.
func methodListDoubts(w localui.Localizer, book *register.View, month population.Period) ([]pagekit.Todo, error) {
	lines, err := methodListTodos(w, book, month)
	if err != nil {
		return nil, err
	}

	quarter := report.QuarterOf(month)
	if len(lines) > 0 && month == quarter.To {
		lines[0].Text += ". " + w.Text("methodlists.too_late", "month", w.Period(month), "quarter", w.PeriodName(quarter))
	}
	return lines, nil
}

// nameAreas names areas, which are sorted by number, within a line: "địa bàn 2, 19–21 (Thôn Đoài, Thôn Hạ)".
func nameAreas(w localui.Localizer, areas []listArea) string {
	const mostRanges = 6

	var numbers []uint32
	var hamlets []string
	for _, a := range areas {
		if a.Number != 0 {
			numbers = append(numbers, a.Number)
		}
		if a.HamletName != "" && !slices.Contains(hamlets, a.HamletName) {
			hamlets = append(hamlets, a.HamletName)
		}
	}
	if len(numbers) == 0 {
		return w.Text("methodlists.no_area")
	}

	text := w.Text("methodlists.areas", "numbers", joinFirst(numberRanges(numbers), mostRanges))
	if len(hamlets) > 0 {
		text += " (" + nameHamlets(w, hamlets) + ")"
	}
	return text
}

// nameHamlets names up to five hamlets in full. Of more, it names three and counts the rest:
// "Thôn Đoài, Thôn Hạ, Thôn Trung và 10 thôn khác".
func nameHamlets(w localui.Localizer, names []string) string {
	const mostInFull, namedOfMany = 5, 3
	if len(names) <= mostInFull {
		return strings.Join(names, ", ")
	}

	named := strings.Join(names[:namedOfMany], ", ")
	return w.Text("methodlists.more_hamlets", "names", named, "n", len(names)-namedOfMany)
}

// numberRanges joins consecutive numbers of a sorted list: 2, 4, 5, 6 gives "2" and "4–6".
func numberRanges(numbers []uint32) (ranges []string) {
	for len(numbers) > 0 {
		n := 1
		for n < len(numbers) && numbers[n] <= numbers[n-1]+1 {
			n++
		}

		first, last := numbers[0], numbers[n-1]
		if first == last {
			ranges = append(ranges, fmt.Sprint(first))
		} else {
			ranges = append(ranges, fmt.Sprintf("%d–%d", first, last))
		}
		numbers = numbers[n:]
	}
	return ranges
}

// joinFirst joins the first items with commas, and ends with an ellipsis if there are more.
func joinFirst(items []string, most int) string {
	if len(items) <= most {
		return strings.Join(items, ", ")
	}
	return strings.Join(items[:most], ", ") + "…"
}

type methodListsBody struct {
	Unlisted, Confirmed []listArea
	Import              string // URL of the import page; "" if imports are disabled
	Wait                string // why nothing can be confirmed yet
	Error               string
	Saved               bool
}

func (s *Pages) methodListsPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	return s.showMethodLists(w, r, v, http.StatusOK, methodListsBody{Saved: r.URL.Query().Has("da-luu")})
}

func (s *Pages) showMethodLists(w http.ResponseWriter, r *http.Request, v *localui.Visit, status int, b methodListsBody) error {
	err := s.View(r.Context(), func(book *register.View) (err error) {
		for _, id := range coverage.ConfirmedAreas(book) {
			b.Confirmed = append(b.Confirmed, newListArea(book.Territory(), id, 0))
		}
		slices.SortStableFunc(b.Confirmed, byNumber)

		b.Unlisted, err = unlistedAreas(book, s.ThisMonth())
		return err
	})
	if err != nil {
		return err
	}

	if s.ImportPages.Enabled() {
		b.Import = localui.ImportPath
	}
	if !s.CanRecord(population.KindSettingChanged) {
		b.Wait = s.DataLevelMessage(v.Localizer)
	}
	return s.Show(w, v, status, "methodlists", v.Text("methodlists.title"), b)
}

// methodListsPost confirms that the book has every contraceptive user of the chosen areas, or withdraws that.
func (s *Pages) methodListsPost(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	if err := s.RequireDataLevel(population.KindSettingChanged); err != nil {
		return err
	}
	value, ok := map[string]string{"xac-nhan": "yes", "rut-lai": ""}[r.PostForm.Get("viec")]
	if !ok {
		return localui.ErrBadInput
	}
	chosen := r.PostForm["dia-ban"]
	if len(chosen) == 0 {
		return s.showMethodLists(w, r, v, http.StatusUnprocessableEntity, methodListsBody{Error: v.Text("methodlists.choose")})
	}

	var changes []population.Entry
	err := s.View(r.Context(), func(book *register.View) error {
		settings := book.Settings(0)
		for _, text := range chosen {
			id, err := strconv.ParseUint(text, 10, 64)
			if err != nil || id != 0 && book.Area(population.ID(id)) == nil {
				return localui.ErrBadInput
			}
			if name := coverage.MethodsSetting(population.ID(id)); settings[name] != value {
				changes = append(changes, population.Normalize(population.SettingChanged{Name: name, Value: value}))
			}
		}
		return nil
	})
	if err != nil {
		return err
	}

	for batch := range slices.Chunk(changes, registrar.MaxEntries) {
		result, err := s.Registrar.Record(r.Context(), v.User.Number, registrar.Command{Entries: batch})
		if err != nil {
			return err
		}
		if result.Status != registrar.StatusRecorded {
			return localui.ErrBadInput
		}
	}
	return localui.Redirect(w, r, pagekit.MethodListsPath+"?da-luu=1")
}
