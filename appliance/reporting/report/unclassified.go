package report

// gaps returns the missing facts of all rows of r.
func (r *Report) gaps() gap {
	var lacks gap
	for _, row := range r.Rows {
		lacks |= parseGap(row.Lacks)
	}
	return lacks
}

const unclassifiedKey = "unclassified"

// unclassifiedNote explains the remark "chưa rõ" by naming the missing facts.
func unclassifiedNote(lacks gap) Note {
	return Note{unclassifiedKey,
		"Chưa rõ: số người chưa phân loại được vì sổ thiếu " + lacks.text("vi") + ".",
		"Unclassified: persons for whom the book lacks " + lacks.text("en") + "."}
}

var methodListNote = Note{"method_list",
	"Ở địa bàn chưa có danh sách KHHGĐ, sổ chưa biết người vợ nào đang dùng biện pháp tránh thai, ai đang mang thai, nên báo cáo ghi họ là “chưa rõ”.",
	"In an area without a family planning list, the book does not know which wives use contraception or who is pregnant, so the report marks them as unknown."}

// LacksMethodList reports whether some of the row's unclassified persons belong to an area without a family planning list.
func (r Row) LacksMethodList() bool { return parseGap(r.Lacks)&gapHealth != 0 }

// LacksMethodList reports whether [Row.LacksMethodList] holds for any row.
func (r *Report) LacksMethodList() bool { return r.gaps()&gapHealth != 0 }

// MissingPersonalFacts is like [Row.MissingFacts], but omits the family planning list, which an area lacks and not a person.
func (r Row) MissingPersonalFacts(lang string) string {
	return (parseGap(r.Lacks) &^ gapHealth).text(lang)
}

// PageCaveats returns [Report.Caveats] as pages word them. Prints and files call a missing family planning list
// "mục II khi mở sổ", and must stay as they were sent. A page explains it in a sentence of its own.
func (r *Report) PageCaveats() []Note {
	if !r.LacksMethodList() {
		return r.Caveats()
	}

	personal := r.gaps() &^ gapHealth
	var notes []Note
	for _, note := range r.Caveats() {
		if note.Key != unclassifiedKey {
			notes = append(notes, note)
			continue
		}

		if personal != 0 {
			notes = append(notes, unclassifiedNote(personal))
		}
		notes = append(notes, methodListNote)
	}
	return notes
}
