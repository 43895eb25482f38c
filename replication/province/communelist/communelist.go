// Package communelist has the built-in list of Vietnam's communes, which the setups of hubs and stations offer.
//
// The codes, kinds and names are those of Quyết định 19/2025/QĐ-TTg and of later resolutions, up to
// 388/NQ-UBTVQH16. They are taken from github.com/thanglequoc/vietnamese-provinces-database v5.2.0
// (MIT license, copyright 2021 Thang Le Quoc), which follows the statistics office. Command mkcommunes
// converts them for each release; see docs/releasing.md.
package communelist

import (
	"bytes"
	_ "embed"
	"encoding/csv"
	"strings"

	"tramxa/appliance/codelist"
	"tramxa/replication/fsm"
)

// The legal source of the list, and the day of its last change, as users see them.
const (
	Source = "Quyết định 19/2025/QĐ-TTg"
	AsOf   = "20/09/2026"
)

// list has a paragraph for each province: a line with its code, and a line "code kind name" for each commune.
//
//go:embed communes.txt
var list string

// Of returns the communes of the province with the given code, ordered by code. The rows have no dates,
// so that the undated rows of a file overwrite them.
func Of(province string) (rows []fsm.UnitRow) {
	for paragraph := range strings.SplitSeq(list, "\n\n") {
		lines, ok := strings.CutPrefix(paragraph, province+"\n")
		if !ok {
			continue
		}
		for line := range strings.Lines(lines) {
			fields := strings.SplitN(strings.TrimSpace(line), " ", 3)
			rows = append(rows, fsm.UnitRow{Code: fields[0], Kind: fields[1], Name: fields[2], Province: province})
		}
	}
	return rows
}

// Country returns the communes of all provinces, in the form of an imported file.
func Country() (*codelist.Units, error) {
	kinds := map[string]string{"xa": "Xã", "phuong": "Phường", "dac-khu": "Đặc khu"}
	records := [][]string{{"province_code", "province", "commune_code", "kind", "name"}}
	for _, p := range codelist.Provinces() {
		for _, u := range Of(p.Code) {
			records = append(records, []string{p.Code, p.Name, u.Code, kinds[u.Kind], u.Name})
		}
	}
	var file bytes.Buffer
	if err := csv.NewWriter(&file).WriteAll(records); err != nil {
		return nil, err
	}
	units, invalid, err := codelist.ReadUnits(&file)
	if len(invalid) > 0 {
		return nil, invalid[0]
	}
	return units, err
}
