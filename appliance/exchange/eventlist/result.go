package eventlist

import (
	"slices"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
)

// Group is the outcome of comparing a row with the register. The values are stored in minutes and
// printed as JSON.
type Group string

// The groups of rows.
const (
	Missing  Group = "missing"   // the register lacks the event
	Unclear  Group = "unclear"   // a visit must tell whether, or to whom, the event happened
	Differs  Group = "differs"   // the register has the event with other details
	OnlyBook Group = "only_book" // not a row: an event that the list lacks
	Settled  Group = "settled"   // recorded since the comparison began, or dismissed by the user
	Agrees   Group = "agrees"
	Ignored  Group = "ignored" // no event of this commune, or a repeated row
)

// Groups lists the groups in display order.
var Groups = []Group{Missing, Unclear, Differs, OnlyBook, Settled, Agrees, Ignored}

// Label returns the name of g.
func (g Group) Label() i18n.Text {
	return map[Group]i18n.Text{
		Missing:  {Vi: "Chưa có trong sổ", En: "Missing from the book"},
		Unclear:  {Vi: "Chưa rõ", En: "Unclear"},
		Differs:  {Vi: "Khác thông tin", En: "Differs"},
		OnlyBook: {Vi: "Chỉ có trong sổ", En: "Only in the book"},
		Settled:  {Vi: "Đã xử lý", En: "Settled"},
		Agrees:   {Vi: "Khớp", En: "Agrees"},
		Ignored:  {Vi: "Không tính", En: "Not counted"},
	}[g]
}

// Reason explains a row's group, or why a missing event needs a review. The values are stored in
// minutes and printed as JSON.
type Reason string

// The reasons.
const (
	NotFound        Reason = "not_found"
	SeveralFit      Reason = "several_fit"
	Unsure          Reason = "unsure"
	Elsewhere       Reason = "elsewhere"
	NoDate          Reason = "no_date"
	DateOrder       Reason = "date_order"
	NoKind          Reason = "no_kind"
	NoHousehold     Reason = "no_household"
	Registered      Reason = "registration_date"
	Repeated        Reason = "repeated"
	TwoDates        Reason = "two_dates"
	Struck          Reason = "struck"
	Example         Reason = "example"
	Twin            Reason = "twin"
	OnSlip          Reason = "on_slip"
	NotAsEvent      Reason = "not_as_event"
	NotAsArrival    Reason = "not_as_arrival"
	AsArrival       Reason = "as_arrival"
	BornHere        Reason = "born_here"
	BeforeOpening   Reason = "before_opening"
	NotResident     Reason = "not_resident"
	Resident        Reason = "resident"
	WithinCommune   Reason = "within_commune"
	SameStatus      Reason = "same_status"
	OtherSpouse     Reason = "other_spouse"
	Contradicts     Reason = "contradicts"
	Incomplete      Reason = "incomplete"
	Confirm         Reason = "confirm"
	Added           Reason = "added"
	Copied          Reason = "copied"
	Dismissed       Reason = "dismissed"
	DismissedBefore Reason = "dismissed_before"
	Unconfirmed     Reason = "unconfirmed"
	Unreadable      Reason = "unreadable"
	Remark          Reason = "remark"
	Temporary       Reason = "temporary"
	MaybeWithin     Reason = "maybe_within_commune"
	Inconsistent    Reason = "inconsistent"
	Mismatch        Reason = "mismatch"
	NumberOnly      Reason = "number_only"
)

var reasons = map[Reason]i18n.Text{
	NotFound:        {Vi: "không tìm thấy trong sổ", En: "not found in the book"},
	SeveralFit:      {Vi: "không chắc là ai trong sổ", En: "several persons may be meant"},
	Unsure:          {Vi: "hãy xem có đúng người này không", En: "check that this is the right person"},
	NumberOnly:      {Vi: "dòng chỉ có số định danh; hãy xem có đúng người này không", En: "the row has only a personal number; check that this is the right person"},
	Elsewhere:       {Vi: "địa chỉ ở xã khác", En: "the address is in another commune"},
	NoDate:          {Vi: "ngày thiếu hoặc sai", En: "the date is missing or invalid"},
	DateOrder:       {Vi: "hãy xem ngày và tháng có bị đảo không", En: "check the order of day and month"},
	NoKind:          {Vi: "không rõ loại biến động", En: "the kind of event is unknown"},
	NoHousehold:     {Vi: "chưa rõ thuộc hộ nào", En: "the household is unknown"},
	Registered:      {Vi: "danh sách chỉ có ngày đăng ký; hãy sửa thành ngày chết", En: "the list has only the day of registration; enter the day of death"},
	Repeated:        {Vi: "trùng với một dòng khác", En: "repeats another row"},
	TwoDates:        {Vi: "một dòng khác ghi ngày khác", En: "another row has another date"},
	Struck:          {Vi: "dòng bị gạch", En: "the row is struck through"},
	Example:         {Vi: "có thể là dòng ví dụ của mẫu", En: "may be a template's example"},
	Twin:            {Vi: "mẹ có một con khác sinh gần ngày này: sinh đôi hay ghi trùng?", En: "the mother has another child of about this date: twins, or the same child?"},
	OnSlip:          {Vi: "có trên phiếu thu tin chưa duyệt lúc đối chiếu", En: "on a slip that was not approved at the time of the comparison"},
	NotAsEvent:      {Vi: "đã có tên trong sổ, nhưng chưa được tính là trẻ sinh ra", En: "in the book, but not counted as a birth"},
	NotAsArrival:    {Vi: "có tên trong sổ, chưa tính là chuyển đến: hủy lần thêm tên rồi ghi chuyển đến", En: "in the book, but not counted as an arrival: annul the addition, then record the arrival"},
	AsArrival:       {Vi: "sổ có bé chuyển đến, nhưng mẹ ở trong xã: mở phiếu để đổi thành sinh", En: "the book has a baby's arrival, but the mother lived here: open the form to make it a birth"},
	BornHere:        {Vi: "có thể là bé đã ghi sinh: mở phiếu để xem", En: "may be a baby whose birth is recorded: open the form to check"},
	BeforeOpening:   {Vi: "xảy ra trước ngày mở sổ", En: "happened before the book was opened"},
	NotResident:     {Vi: "ngày đó không ở trong xã", En: "did not live in the commune on that day"},
	Resident:        {Vi: "đã ở trong xã từ trước", En: "already lived in the commune"},
	WithinCommune:   {Vi: "chuyển trong xã", En: "a move within the commune"},
	SameStatus:      {Vi: "sổ đã ghi tình trạng hôn nhân này từ trước", En: "the book already had this marital status"},
	OtherSpouse:     {Vi: "hãy xem lại vợ hoặc chồng", En: "check the spouse"},
	Contradicts:     {Vi: "trái với điều sổ đã ghi", En: "contradicts the book"},
	Incomplete:      {Vi: "phiếu còn thiếu thông tin", En: "the form needs more data"},
	Confirm:         {Vi: "cần xem lại trên phiếu", En: "needs a review on the form"},
	Added:           {Vi: "đã ghi bổ sung", En: "recorded after a comparison"},
	Copied:          {Vi: "ghi theo danh sách trước", En: "recorded from an earlier list"},
	Dismissed:       {Vi: "đã bỏ qua", En: "dismissed"},
	DismissedBefore: {Vi: "lần trước đã bỏ qua", En: "was dismissed before"},
	Unconfirmed:     {Vi: "chưa xác nhận cách đọc danh sách", En: "the reading of the list is not confirmed"},
	Unreadable:      {Vi: "dòng có ô máy không hiểu", En: "a value of the row is not understood"},
	Remark:          {Vi: "hãy đọc ghi chú của dòng này", En: "read the row's remark"},
	Temporary:       {Vi: "có thể chỉ là tạm trú hoặc tạm vắng", En: "the stay or absence may be temporary"},
	MaybeWithin:     {Vi: "có thể chỉ chuyển trong xã", En: "may be a move within the commune"},
	Inconsistent:    {Vi: "các ô trong dòng mâu thuẫn nhau", En: "the values of the row contradict each other"},
	Mismatch:        {Vi: "tuổi, giới tính, quan hệ hoặc số định danh khác với sổ", En: "the age, sex, relation or personal number is not the book's"},
}

// Text returns the reason in a few words.
func (r Reason) Text() i18n.Text { return reasons[r] }

// An Item is a row with the result of its comparison.
type Item struct {
	Row
	Group  Group
	Reason Reason // may be ""

	// Who is the person of the register to whom the event happened. For a missing birth it is the
	// mother, and for a missing arrival a former resident. It may be 0.
	Who        population.ID
	Partner    population.ID   // the spouse of Who, or the father of a missing child
	Household  population.ID   // the household that a missing child or newcomer joins
	Candidates []population.ID // if Who is 0: the persons who may be meant
	Areas      []population.ID // the areas of the row's hamlet

	Event       *Event           // the register's event, or nil
	Listed      population.Facts // what the row says about the person of Event
	Differences []Difference
	ByNumber    bool // the row has only a personal number, which Who holds
	Namesake    bool // the row may be about a namesake of Who, whatever its Reason says

	weak       bool // the row has a Doubt, or does not identify its person for certain
	happened   bool // the event belongs to this commune, although the register may lack it
	notAsEvent bool // the child is in the register without a birth, which was missed even if the row is dismissed
	counts     bool // the date is in the span and not before the register's opening
}

// Clear reports whether the event is missing and can be recorded without a review.
func (it *Item) Clear() bool { return it.Group == Missing && it.Reason == "" }

// A Difference is a value that the register and the list state differently. Personal and insurance
// numbers are masked.
type Difference struct {
	Field string `json:"field"` // date, name, sex, born, number or insurance
	Book  string `json:"book"`
	List  string `json:"list"`
}

// Text returns the difference as "field: old → new".
func (d Difference) Text() i18n.Text {
	return i18n.Sprintf("%s: %s → %s", "%s: %s → %s", map[string]i18n.Text{
		"date": {Vi: "Ngày", En: "Date"}, "name": {Vi: "Họ và tên", En: "Name"}, "sex": {Vi: "Giới tính", En: "Sex"},
		"born": {Vi: "Ngày sinh", En: "Born"}, "number": {Vi: "Số định danh", En: "Personal number"},
		"insurance": {Vi: "Số thẻ BHYT", En: "Insurance number"},
	}[d.Field], d.Book, d.List)
}

// Counts is the overlap of a list and the register for one kind of event, before any missing event was
// added. Unclear rows, and events outside the span or before the register's opening, do not count.
type Counts struct {
	Kind     Kind   `json:"kind"`
	Both     uint32 `json:"both"`
	Differ   uint32 `json:"differ"` // those of Both whose details differ
	OnlyList uint32 `json:"only_list"`
	OnlyBook uint32 `json:"only_book"`
	Unclear  uint32 `json:"unclear"` // the rows of group Unclear

	// Dismissed is the number of missing events that a user dismissed. They are not in OnlyList.
	Dismissed uint32 `json:"dismissed,omitempty"`
	// Doubtful is the number of rows that do not count for lack of evidence, other than those of Unclear.
	Doubtful uint32 `json:"doubtful,omitempty"`
}

// A Comparison is the result of Compare.
type Comparison struct {
	Items    []Item // by row
	OnlyBook []*Event

	unconfirmed bool
}

// A Tally splits the lines of one kind and group by their part in the estimate of completeness.
type Tally struct {
	Kind   Kind   `json:"kind,omitempty"`
	Group  Group  `json:"group"`
	Own    uint32 `json:"own"`    // the commune found the event by itself: Counts.Both or Counts.OnlyBook
	Missed uint32 `json:"missed"` // Counts.OnlyList
	Other  uint32 `json:"other"`  // not in the estimate
}

// Count returns the counts for each kind of the list, and a table of the nonempty groups by kind.
// Each row, and each event that only the register has, is in exactly one cell of the table.
func (c *Comparison) Count() (counts []Counts, table []Tally) {
	for _, k := range append(slices.Clone(Kinds), "") {
		n, first := Counts{Kind: k}, len(table)
		// Omitting only the weak rows that the register lacks would raise the estimate, so while one of them
		// is undecided, those that the register has are omitted too.
		open := slices.ContainsFunc(c.Items, func(it Item) bool {
			return it.Kind == k && it.weak && it.Group == Missing && it.Reason != DismissedBefore
		})
		for _, g := range Groups {
			t := Tally{Kind: k, Group: g}
			for i := range c.Items {
				if it := &c.Items[i]; it.Kind == k && it.Group == g {
					it.count(&n, &t, c.unconfirmed || open && it.weak)
				}
			}
			for _, e := range c.OnlyBook {
				switch {
				case e.Kind != k || g != OnlyBook:
				case e.isOwn() && e.counts && !c.unconfirmed:
					t.Own, n.OnlyBook = t.Own+1, n.OnlyBook+1
				default:
					t.Other++
				}
			}
			if t.Own+t.Missed+t.Other > 0 {
				table = append(table, t)
			}
		}
		if k != "" && len(table) > first {
			counts = append(counts, n)
		}
	}
	return counts, table
}

// count adds the row to n and to one cell of t.
func (it *Item) count(n *Counts, t *Tally, doubtful bool) {
	own := it.Event != nil && it.Event.isOwn()
	dismissed := it.Reason == Dismissed || it.Reason == DismissedBefore
	switch {
	case it.Group == Unclear:
		t.Other++
		n.Unclear++
	case doubtful && it.happened && !dismissed:
		t.Other++
		n.Doubtful++
	case own && it.Event.counts:
		t.Own++
		n.Both++
		n.Differ += uint32(min(1, len(it.Differences)))
	case own || !it.happened || !it.counts:
		t.Other++
	case dismissed && !it.notAsEvent:
		t.Other++
		n.Dismissed++
	default:
		t.Missed++
		n.OnlyList++
	}
}
