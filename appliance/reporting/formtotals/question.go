package formtotals

import "tramxa/appliance/lib/i18n"

// A Question is something about a report's values that the file cannot settle.
type Question struct {
	Kind    QuestionKind
	Row     string // the code of the row that it is about, or ""
	Text    i18n.Text
	Refuses bool // no answer helps: the user must correct the file, or first enter another report
}

// A QuestionKind says what a Question is about.
type QuestionKind int

// The kinds of question. Form.ReadColumn asks the first five, and Subtract the others.
const (
	Unfilled    QuestionKind = iota + 1 // the only values are the zeros of a template's sums
	RowByCode                           // a line "2. Sảy thai" was read as row 2, which has another name
	OtherForm                           // the sheet is numbered like the monthly form, but its period is a quarter
	ForeignRow                          // a monthly report has deaths, which only other forms ask for
	RepeatedRow                         // one line gives 9 births, and another 12

	MissingPeriod      // the sheet covers January to March, and February has no report
	NegativeDifference // it has 30 births, and January and February had 33
	PartExceedsWhole   // the subtraction leaves 5 boys among 4 births
	MaybeNotRunning    // the title says "lũy kế", but the headings name single months
)

var unfilledQuestion = Question{Kind: Unfilled, Text: i18n.Text{
	Vi: "Biểu có vẻ chưa điền: chỉ có số 0 ở các ô tổng. Có đúng là báo cáo không?",
	En: "The form looks unfilled: it has only zeros, in the cells of sums. Is it a report?",
}}

var runningQuestion = Question{Kind: MaybeNotRunning, Text: i18n.Text{
	Vi: "Tệp có chỗ ghi một kỳ, có chỗ ghi nhiều tháng. Có đúng là số lũy kế không?",
	En: "The sheet names both one period and several months. Are these running totals?",
}}
