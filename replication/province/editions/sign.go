package editions

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/formtotals"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/reporting/summary"
	"tramxa/replication/docstore"
	"tramxa/replication/hub"
	"tramxa/replication/province/staff"
	"tramxa/replication/province/submissions"
)

// The longest texts of a Request, in characters.
const (
	MaxName   = 60
	MaxReason = 200
)

// A Request asks to sign a period's current sum.
type Request struct {
	Months      report.Months
	Maker, Head string // the names that the report prints
	Reason      string // required for a reissue
	Incomplete  bool   // sign although some parts are not complete

	// If Number is set, it is the edition that the user means to sign, and Seen is the [Digest] of the figures that she has read.
	Number int
	Seen   string
}

// Errors of [Office.Sign].
var (
	ErrPeriod = i18n.Errorf("Chỉ ký được báo cáo tháng, quý, 6 tháng, 9 tháng hoặc cả năm.",
		"only a month, a quarter, the first six or nine months, or a year can be signed")
	ErrChanged = i18n.Errorf("Chưa ký. Số liệu đã đổi sau khi mở trang này. Xem số mới dưới đây; nếu đúng, ký lại.",
		"Nothing is signed. The figures have changed since this page was opened. If the new ones below are right, sign again.")
	ErrSignedMeanwhile = i18n.Errorf("Kỳ này vừa được ký ở nơi khác. Xem bản ấy trước khi phát hành lại.",
		"The period was just signed elsewhere. Read that edition before you reissue it.")
	ErrNoReason = i18n.Errorf("Kỳ này đã ký. Hãy ghi lý do phát hành lại.", "The period is signed already. Give the reason for the new edition.")
)

// Bar returns the reason why m cannot be signed today, or nil.
func (o Office) Bar(m report.Months) error {
	switch {
	case m.From == 0 || m.TotalsForm() == "":
		return ErrPeriod
	case m.To > submissions.DueMonth(o.Now()):
		return i18n.Errorf("Chưa hết %s, nên chưa chốt được.", "%s is not over yet and cannot be closed.", formtotals.PeriodName(m))
	}
	return nil
}

// Sign stores the current sum of a period as its next edition, together with an audit log entry.
func (o Office) Sign(ctx context.Context, by staff.Actor, q Request) (Edition, error) {
	if by.Login != staff.Console && !by.Role.May(staff.SignReports) {
		return Edition{}, staff.ErrNotAllowed
	}
	if err := cmp.Or(o.Bar(q.Months), q.clean()); err != nil {
		return Edition{}, err
	}
	if h, ok := o.Store.(*hub.Hub); ok { // a follower may lack a report that another node has saved
		if err := h.SyncWithLeader(ctx); err != nil {
			return Edition{}, err
		}
	}
	earlier, err1 := o.Of(q.Months)
	sum, err2 := o.Current(ctx, q.Months)
	if err := cmp.Or(err1, err2); err != nil {
		return Edition{}, err
	}
	head := headOf(sum, len(earlier)+1, submissions.VietnamDate(o.Now()))
	if err := q.check(sum, head.Number); err != nil {
		return Edition{}, err
	}
	if head.Number > 1 {
		head.Reason = q.Reason
	}
	r := record{Maker: q.Maker, Head: q.Head, By: by.Login, At: o.Now().UTC()}
	if err := writeBody(ctx, o.Store, sum, &r); err != nil {
		return Edition{}, err
	}
	key := submissions.IssuedKey(q.Months, head.Number)
	by.Why = head.Reason
	entry := by.Entry(o.Now(), "report.sign", fmt.Sprintf("%s (%d)", q.Months, head.Number))
	err := docstore.Write(ctx, o.Store, submissions.IssuedReports.Put(docstore.Doc[summary.Issued]{Key: key, Value: head}),
		records.Put(docstore.Doc[record]{Key: key, Value: r}), entry.Edit())
	if errors.Is(err, docstore.ErrStale) {
		err = ErrSignedMeanwhile
	}
	return newEdition(&head, r), err
}

// clean normalizes the texts of q and checks their lengths.
func (q *Request) clean() error {
	for _, text := range []*string{&q.Maker, &q.Head, &q.Reason} {
		isBlank := func(r rune) bool { return unicode.IsSpace(r) || !unicode.IsGraphic(r) }
		*text = norm.NFC.String(strings.Join(strings.FieldsFunc(strings.ToValidUTF8(*text, ""), isBlank), " "))
	}
	switch {
	case q.Maker == "" || q.Head == "":
		return i18n.Errorf("Hãy ghi họ tên người lập biểu và thủ trưởng đơn vị.", "Give the names of the preparer and of the head of the office.")
	case utf8.RuneCountInString(q.Maker) > MaxName || utf8.RuneCountInString(q.Head) > MaxName:
		return i18n.Errorf("Họ tên dài tối đa %d ký tự.", "A name has at most %d characters.", MaxName)
	case utf8.RuneCountInString(q.Reason) > MaxReason:
		return i18n.Errorf("Lý do dài tối đa %d ký tự.", "The reason has at most %d characters.", MaxReason)
	}
	return nil
}

// check returns an error unless q asks for sum as the edition with the given number.
func (q *Request) check(sum *submissions.Sum, number int) error {
	c := sum.Cover
	switch {
	case q.Number != 0 && q.Number != number:
		return ErrSignedMeanwhile
	case q.Number != 0 && q.Seen != Digest(sum):
		return ErrChanged
	case number > 1 && q.Reason == "":
		return ErrNoReason
	case !HasFigures(sum):
		return i18n.Errorf("Chưa có số liệu nào của %s, nên chưa ký được.", "%s has no figures and cannot be signed.", formtotals.PeriodName(q.Months))
	case c.Reported() < c.Communes && !q.Incomplete:
		return i18n.Errorf("Mới có %d trong %d nơi đủ số liệu. Hãy chờ, hoặc ký dù chưa đủ.",
			"only %d of %d places are complete: wait, or sign it as incomplete", c.Reported(), c.Communes)
	}
	return nil
}

// HasFigures reports whether any row of sum is known.
func HasFigures(sum *submissions.Sum) bool {
	for _, row := range sum.Rows {
		if row.Cell() != "" {
			return true
		}
	}
	return false
}

func headOf(sum *submissions.Sum, number int, today population.Date) summary.Issued {
	head := summary.Issued{Number: number, Date: today, Total: report.Pack(sum.Report), Basis: sum.Cover.Basis, States: sum.Cover.States, Closed: true}
	for _, l := range sum.Lines {
		if l.First != 0 {
			head.First = min(cmp.Or(head.First, l.First), l.First)
			head.Closed = head.Closed && l.Closed
		}
	}
	head.Closed = head.Closed && head.First != 0
	return head
}
