package round

import (
	"embed"
	"strconv"
	"strings"

	"tramxa/appliance/fieldwork/questionnaire"
	"tramxa/appliance/lib/strictjson"
	"tramxa/appliance/population"
)

//go:embed data/*.json
var templateFiles embed.FS

// The names of the rounds that come with the program.
const (
	HealthCheck  = "kham"
	BirthSupport = "ho-tro-sinh"
	OlderNeeds   = "nhu-cau"
)

// Templates lists the rounds that come with the program.
var Templates = []string{HealthCheck, BirthSupport, OlderNeeds}

// olderAge is the age from which the law on older people applies. As in reports, only the year of birth counts.
const olderAge = 60

// Template returns one of [Templates] for a year, or nil for another name. It closes at the end of the year,
// and its ID is the name and the year.
func Template(name string, year int) *Definition {
	data, err := templateFiles.ReadFile("data/" + name + ".json")
	if err != nil {
		return nil
	}
	var t struct {
		Definition
		Survey, Choices []map[string]string // the sheets of an XLSForm
	}
	fill := strings.NewReplacer("YEAR", strconv.Itoa(year), "OLDER", strconv.Itoa(year-olderAge))
	if err := strictjson.Unmarshal([]byte(fill.Replace(string(data))), &t); err != nil {
		panic(err)
	}
	rows := func(sheet []map[string]string) (list []questionnaire.Row) {
		for i, cells := range sheet {
			list = append(list, questionnaire.Row{Line: i + 2, Cells: cells})
		}
		return list
	}
	if t.Form, err = questionnaire.Compile(rows(t.Survey), rows(t.Choices)); err != nil {
		panic(err)
	}
	t.Version, t.ID, t.Closes = Version, name+"-"+strconv.Itoa(year), population.Date{Year: uint16(year), Month: 12, Day: 31}
	return &t.Definition
}
