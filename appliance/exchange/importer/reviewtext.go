package importer

import (
	"cmp"
	"strings"

	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/lib/i18n"
)

// kindTexts holds each kind's title and the labels of its choices Accept and Reject.
var kindTexts = map[Kind]struct{ title, accept, reject i18n.Text }{
	KindTwice:     {bilingual("Người có tên ở hai hộ", "Person listed in two households"), bilingual("Sống ở hộ này", "Lives in this household"), keepText},
	KindBirth:     {bilingual("Trẻ sinh sau ngày mở sổ", "Birth since the book opened"), bilingual("Ghi là sinh", "Record the birth"), omitText},
	KindMove:      {bilingual("Người sang hộ khác", "Move to another household"), bilingual("Ghi chuyển hộ", "Record the move"), keepText},
	KindSplit:     {bilingual("Hộ mới tách ra", "Household split"), bilingual("Ghi tách hộ", "Record the split"), keepText},
	KindHead:      {bilingual("Chủ hộ khác", "Different head of household"), bilingual("Đổi chủ hộ", "Change the head"), keepText},
	KindMarriage:  {bilingual("Người đã kết hôn", "Marriage"), bilingual("Ghi là kết hôn", "Record the marriage"), keepText},
	KindDivorce:   {bilingual("Người đã ly hôn", "Divorce"), bilingual("Ghi là ly hôn", "Record the divorce"), keepText},
	KindReturn:    {bilingual("Người đã đi, nay có tên lại", "Return of a person who had left"), bilingual("Ghi là trở lại", "Record the return"), keepText},
	KindMethod:    {bilingual("Biện pháp tránh thai khác sổ", "Different contraceptive method"), bilingual("Ghi biện pháp mới", "Record the new method"), keepText},
	KindStop:      {bilingual("Thôi dùng biện pháp tránh thai", "Stopped contraceptive method"), bilingual("Ghi là thôi dùng", "Record the stop"), keepText},
	KindPlace:     {bilingual("Địa bàn, hộ số hoặc địa chỉ khác sổ", "Different area, number or address"), takeText, keepText},
	KindOverride:  {bilingual("Khác với điều sổ đã ghi tay, mới hơn hoặc rõ hơn", "Conflict with a typed, newer or more precise value"), takeText, keepText},
	KindCorrect:   {bilingual("Sửa thông tin của lần nhập trước", "Correction of an imported value"), takeText, keepText},
	KindFill:      {bilingual("Điền ô còn trống", "Value that the book lacks"), bilingual("Điền vào sổ", "Fill in"), omitText},
	KindPerson:    {bilingual("Người mới trong hộ đã có", "New member of a known household"), bilingual("Thêm vào hộ", "Add to the household"), omitText},
	KindHousehold: {bilingual("Hộ mới", "New household"), bilingual("Thêm vào sổ", "Add to the book"), omitText},
	KindHealth:    {bilingual("Mục II còn thiếu trong sổ", "Health data that the book lacks"), bilingual("Ghi vào sổ", "Record"), omitText},
}

var (
	takeText = bilingual("Sửa theo tệp", "Use the file's value")
	keepText = bilingual("Giữ như sổ", "Keep the book's value")
	omitText = bilingual("Không ghi", "Do not record")
)

func bilingual(vi, en string) i18n.Text { return i18n.Text{Vi: vi, En: en} }

// Title returns the name of the kind in the given language.
func (k Kind) Title(lang string) string { return kindTexts[k].title.In(lang) }

// Label returns what choice c means for items of kind k, in the given language.
func (k Kind) Label(c Choice, lang string) string {
	switch {
	case c == Accept:
		return kindTexts[k].accept.In(lang)
	case c == Reject:
		return kindTexts[k].reject.In(lang)
	case c == AsArrival:
		return bilingual("Ghi là chuyển đến", "Record an arrival").In(lang)
	case c == AsCorrection && k == KindBirth:
		return bilingual("Chỉ thêm tên, không tính là sinh", "Add without counting a birth").In(lang)
	case c == AsCorrection:
		return bilingual("Sổ ghi sai, chỉ sửa lại", "Correct the book, without an event").In(lang)
	}
	return bilingual("Chưa quyết định", "Undecided").In(lang)
}

// Texts returns each of the item's changes as "column: old → new", or as "column: new" if there was no
// value. It omits a new person's name. mask, if not nil, is applied to personal and insurance numbers.
func (it *Item) Texts(lang string, mask func(string) string) []string {
	var texts []string
	for _, c := range it.Changes {
		if c == (Change{Column: columnmap.ColName, New: it.Name}) {
			continue
		}
		isNumber := c.Column == columnmap.ColID || c.Column == columnmap.ColInsurance || strings.HasSuffix(string(c.Column), "_id")
		if mask != nil && isNumber {
			c.Old, c.New = mask(c.Old), mask(c.New)
		}
		text := cmp.Or(c.New, bilingual("(trống)", "(none)").In(lang))
		if c.Old != "" {
			text = c.Old + " → " + text
		}
		explainsItself := c.Column == columnmap.ColStatus || c.Column == columnmap.ColNumber && strings.HasPrefix(text, "Hộ ")
		if label := c.Column.Label(lang); label != "" && !explainsItself {
			text = label + ": " + text
		}
		texts = append(texts, text)
	}
	return texts
}

// Remedy returns what the user can do so that the rows are imported, in the given language.
func (c *Cause) Remedy(lang string) string {
	switch c.Reason {
	case NoMatch:
		return bilingual("Hãy nhập sổ hộ của những người này trước, hoặc chọn người cho từng dòng.",
			"Import these persons' households first, or choose the person of each row.").In(lang)
	case UnknownArea:
		return bilingual("Hãy tạo các địa bàn này trước, rồi nhập lại tệp.", "Create these areas, then import the file again.").In(lang)
	case NeedsUpdate:
		return bilingual("Hãy hoàn tất cập nhật, rồi nhập lại tệp.", "Finalize the update, then import the file again.").In(lang)
	case NoHead, columnmap.NoRelation:
		return bilingual("Hãy xem cột quan hệ với chủ hộ và cột hộ số có được hiểu đúng không. Mỗi hộ cần một dòng Chủ hộ.",
			"Check how the columns of relations and household numbers are read. Each household needs a head.").In(lang)
	case NoHousehold, WhichHead, HeadNotListed, Contradicts, OutOfOrder:
		return bilingual("Nên sửa tệp trước khi nhập, để các hộ vào sổ đủ người.", "Correct the file before importing it, so that the households are complete.").In(lang)
	case columnmap.NoName, columnmap.BadName:
		return bilingual("Hãy xem cột họ và tên có được hiểu đúng không, hoặc sửa tên trong tệp.",
			"Check which column is read as the name, or correct the names in the file.").In(lang)
	}
	return bilingual("Hãy xem các cột có được hiểu đúng không, hoặc sửa các dòng này trong tệp rồi nhập lại.",
		"Check how the columns are read, or correct these rows and import the file again.").In(lang)
}
