package machine

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"tramxa/appliance/lib/check"
)

// Sheet is a machine's health report, which a technician prints and leaves with the PC. It
// holds locale keys; [Sheet.Write] and [Sheet.Lines] translate them.
type Sheet struct {
	Sections []Section `json:"sections"`
}

// A Section is a titled group of rows in the machine's health report.
type Section struct {
	Key  string `json:"key"` // "sheet.disk"
	Rows []Row  `json:"rows"`
}

// A Row is one labeled line of the health report: a literal value, or a locale key with placeholder values.
type Row struct {
	Key    string            `json:"key"`             // locale key of the label; "" continues the previous row
	Value  string            `json:"value,omitempty"` // names, whole numbers
	Text   string            `json:"text,omitempty"`  // locale key
	Values map[string]string `json:"values,omitempty"`
	Level  Severity          `json:"level,omitempty"` // "": no problem
}

// NewSheet builds the complete health sheet of a machine. result is nil if the disk was never tested.
func NewSheet(f Facts, p Profile, result *DiskResult, s Smart, warnings []Warning) Sheet {
	return Sheet{Sections: []Section{
		warningSection(warnings), machineSection(f), diskSection(f, result), smartSection(s), clockSection(f), profileSection(p), unknownSection(f),
	}}.tidy()
}

// FactsSheet builds a health report with only the machine's hardware facts and tuning settings.
func FactsSheet(f Facts, p Profile) Sheet {
	disk := diskSection(f, nil)
	return Sheet{[]Section{machineSection(f), disk, clockSection(f), profileSection(p), unknownSection(f)}}.tidy()
}

// DiskSheet builds a health report with only the result of a disk test.
func DiskSheet(f Facts, r DiskResult) Sheet { return Sheet{[]Section{diskSection(f, &r)}} }

// SmartSheet builds a health report with only the SMART data, and smartctl's error text if it failed.
func SmartSheet(s Smart) Sheet {
	sec := smartSection(s)
	for _, why := range s.Reasons {
		sec.value("row.cause", why.Values["cause"])
	}
	return Sheet{[]Section{sec}}
}

func (s Sheet) tidy() Sheet {
	var kept []Section
	for _, sec := range s.Sections {
		if len(sec.Rows) > 0 {
			kept = append(kept, sec)
		}
	}
	return Sheet{kept}
}

func (s *Section) value(key, value string) {
	if value != "" {
		s.Rows = append(s.Rows, Row{Key: key, Value: value})
	}
}

// measured adds a row with one measurement, whose decimal mark is localized.
func (s *Section) measured(key, measure string) {
	s.text(key, "sheet.measure", map[string]string{"value": measure}, "")
}

func (s *Section) text(key, text string, values map[string]string, level Severity) {
	s.Rows = append(s.Rows, Row{Key: key, Text: text, Values: values, Level: level})
}

func warningSection(ws []Warning) Section {
	s := Section{Key: "sheet.warnings"}
	for _, w := range ws {
		s.text("", w.Key, w.Values, w.Level)
	}
	if len(ws) == 0 {
		s.text("", "sheet.nowarning", nil, "")
	}
	return s
}

// ChecksSection lists checks in the given language, the problems first and with their remedies.
func ChecksSection(list check.List, lang string) Section {
	s := Section{Key: "sheet.checks"}
	for _, c := range list.Problems() {
		words := []string{c.Title.In(lang) + ":", c.Text.In(lang), c.Remedy.In(lang)}
		if !c.Detail.IsZero() {
			words = append(words, "("+c.Detail.In(lang)+")")
		}
		s.Rows = append(s.Rows, Row{Value: strings.Join(words, " "), Level: Warn})
	}
	for _, c := range list {
		if c.Result == check.Good {
			s.value("", c.Title.In(lang)+": "+c.Text.In(lang))
		}
	}
	return s
}

func machineSection(f Facts) Section {
	s := Section{Key: "sheet.machine"}
	s.value("row.product", strings.TrimSpace(f.Board.Vendor+" "+f.Board.Product))
	s.value("row.board", f.Board.Name)
	s.value("row.bios", f.Board.BIOS)
	s.value("row.system", strings.TrimSpace(f.System.Name+" "+f.System.Version))
	level := ""
	if f.CPU.Level > 0 {
		level = fmt.Sprintf(" (x86-64-v%d)", f.CPU.Level)
	}
	s.value("row.cpu", fmt.Sprintf("%s ×%d%s", f.CPU.Model, f.CPU.Cores, level))
	if f.Memory.Total > 0 {
		s.measured("row.memory", FormatSize(f.Memory.Total))
	}
	if f.Virtual != "" {
		s.text("row.virtual", "sheet.virtual", map[string]string{"kind": f.Virtual}, Note)
	}
	if f.Heat > 0 {
		s.value("row.heat", strconv.Itoa(int(f.Heat))+" °C")
	}
	if f.Power.Battery {
		s.value("row.battery", strconv.Itoa(f.Power.Percent)+" %")
	}
	s.value("row.print", FingerprintOf(f).String())
	return s
}

func diskSection(f Facts, r *DiskResult) Section {
	s := Section{Key: "sheet.disk"}
	d := f.Disk
	s.value("row.disk", strings.TrimSpace(d.Model+" "+d.Device))
	if d.Size > 0 {
		s.measured("row.size", FormatSize(d.Size))
	}
	if d.Kind != KindUnknown {
		s.text("row.kind", "kind."+string(d.Kind), nil, "")
	}
	if d.Bus != "" {
		s.text("row.bus", "bus."+string(d.Bus), nil, "")
	}
	s.value("row.fs", d.FileSystem)
	if d.Total > 0 {
		s.text("row.free", "sheet.of", map[string]string{"value": FormatSize(d.Free), "of": FormatSize(d.Total)}, "")
	}
	if r == nil {
		s.text("row.verdict", "verdict.never", nil, Note)
		if f.Flush.Writes > 0 {
			s.measured("row.flush", FormatMillis(f.Flush.Median))
		}
		return s
	}
	s.text("row.verdict", "verdict."+string(r.Verdict), nil, map[Verdict]Severity{LosesWrites: Alarm, Unproven: Note}[r.Verdict])
	for _, why := range r.Reasons {
		s.text("", why.Key, why.Values, "")
	}
	if r.Flush.Count > 0 {
		s.text("row.flush", "sheet.spread", map[string]string{"median": FormatMillis(r.Flush.Median), "p99": FormatMillis(r.Flush.P99)}, "")
	}
	if r.Write > 0 {
		s.measured("row.write", FormatSize(r.Write)+"/s")
	}
	if r.Read > 0 {
		s.measured("row.read", FormatSize(r.Read)+"/s")
	}
	return s
}

func smartSection(m Smart) Section {
	s := Section{Key: "sheet.smart"}
	s.text("row.smart", "smart."+string(m.Verdict), nil, map[Health]Severity{Failing: Alarm, Watched: Warn, HealthUnknown: Note}[m.Verdict])
	for _, why := range m.Reasons {
		s.text("", why.Key, why.Values, "")
	}
	for _, c := range []struct {
		key string
		n   int64
	}{
		{"row.hours", m.Counts.Hours}, {"row.reallocated", m.Counts.Reallocated}, {"row.pending", m.Counts.Pending},
		{"row.crc", m.Counts.CRC}, {"row.worn", m.Counts.Worn}, {"row.diskheat", m.Counts.Heat},
	} {
		if c.n >= 0 && m.Verdict != HealthUnknown {
			s.value(c.key, strconv.FormatInt(c.n, 10))
		}
	}
	return s
}

func clockSection(f Facts) Section {
	s := Section{Key: "sheet.clock"}
	s.value("row.now", f.Clock.Now.In(vietnam).Format(timeLayout))
	switch {
	case f.Clock.Missing:
		s.text("row.rtc", "clock.missing", nil, Note)
	case !f.Clock.RTC.IsZero():
		s.value("row.rtc", f.Clock.RTC.In(vietnam).Format(timeLayout))
	}
	switch d := f.Clock.Drift; {
	case d.Abs() > 48*time.Hour:
		s.text("row.drift", "clock.days", map[string]string{"days": strconv.Itoa(int(d.Hours() / 24))}, Warn)
	case d.Abs() > time.Minute:
		s.value("row.drift", d.Round(time.Second).String())
	}
	return s
}

// timeLayout is the time format that all pages use.
const timeLayout = "15:04 02/01/2006"

// vietnam is a fixed zone, because old machines may have no time zone database.
var vietnam = time.FixedZone("", 7*60*60)

func profileSection(p Profile) Section {
	s := Section{Key: "sheet.profile"}
	for _, c := range p.Choices {
		s.text(c.Key, c.Why, c.Values, "")
	}
	return s
}

func unknownSection(f Facts) Section {
	s := Section{Key: "sheet.unknown"}
	for _, u := range f.Unknown {
		s.text("", "sheet.unread", map[string]string{"what": "what." + u.What, "why": u.Key, "cause": u.Why}, Note)
	}
	return s
}

// FormatSize formats a size in decimal units, as disk vendors do. It always uses a decimal point,
// which [Localize] converts.
func FormatSize(n uint64) string {
	switch {
	case n >= 1e12:
		return strconv.FormatFloat(float64(n)/1e12, 'f', 1, 64) + " TB"
	case n >= 1e9:
		return strconv.FormatFloat(float64(n)/1e9, 'f', 1, 64) + " GB"
	}
	return strconv.FormatUint(n/1e6, 10) + " MB"
}

// FormatMillis formats a duration in milliseconds. It always uses a decimal point.
func FormatMillis(d time.Duration) string {
	return strconv.FormatFloat(float64(d)/1e6, 'f', 1, 64) + " ms"
}
