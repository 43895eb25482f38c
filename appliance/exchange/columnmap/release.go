package columnmap

import "tramxa/appliance/lib/tablereader"

// Release frees the file's rows, which take as much memory as the file. The plan still describes the
// file, but People must not be called afterwards.
func (p *Plan) Release() {
	t := &tablereader.Table{Digest: p.table.Digest}
	for _, s := range p.table.Sheets {
		t.Sheets = append(t.Sheets, &tablereader.Sheet{Name: s.Name})
	}
	for i, s := range p.sheets {
		p.sheets[i] = &sheet{list: s.list}
	}
	p.table = t
}
