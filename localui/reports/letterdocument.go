package reports

import (
	"strings"

	"tramxa/appliance/reporting/report"
	"tramxa/localui/printout/document"
	"tramxa/localui/printout/dsx"
)

// Letter returns the cover letter of a printed report.
func Letter(form *dsx.Document, sections []Section) *document.Document {
	d := &document.Document{Parent: form.Parent, Office: form.Office, Symbol: "BC-TYT", Town: form.Town, Date: form.Date,
		Kind: "Báo cáo", Subject: Subject(report.Months{From: form.Report.From, To: form.Report.To}),
		Recipients: form.To, SignerTitle: form.Title, Signer: form.Head, Footer: form.Footer}
	if form.Draft {
		d.Remark = Provisional
	}
	if len(form.To) > 1 { // the last is the office's own file
		d.Addressee, d.Recipients = form.To[0], form.To[1:]
	}
	d.Body = append(Blocks(sections), Closing(d))
	return d
}

// Blocks returns the headings and contents of sections. It omits those without text and prompt.
func Blocks(sections []Section) (list []document.Block) {
	part := ""
	for _, s := range sections {
		if strings.TrimSpace(s.Text) == "" && s.Prompt == "" {
			continue
		}
		if s.Part != part {
			part, list = s.Part, append(list, document.Part(s.Part))
		}
		if s.Title != "" {
			list = append(list, document.Section(s.Title))
		}
		for line := range strings.Lines(s.Text) {
			list = append(list, document.Paragraph(line))
		}
		if s.Prompt != "" {
			list = append(list, document.Prompt(s.Prompt))
		}
		if s.Table != nil && len(s.Table.Rows) > 0 {
			list = append(list, s.Table)
		}
	}
	return list
}

// Provisional is the remark below the subject of a document whose figures may still change.
const Provisional = "(số liệu tạm tính)"

// Subject returns the subject of the narrative report on a period.
func Subject(m report.Months) string { return "Kết quả công tác dân số " + PeriodPhrase(m) }

// Closing returns the last sentence of a narrative report.
func Closing(d *document.Document) document.Paragraph {
	text := "Trên đây là báo cáo " + Lower(d.Subject)
	if d.Office != "" {
		text += " của " + d.Office
	}
	return document.Paragraph(text + "./.")
}

// Assessment returns the sections that only the office can write, with their prompts.
func Assessment() []Section {
	return []Section{
		{Name: "duoc", Part: partView, Title: "Ưu điểm", Prompt: "Đơn vị ghi những việc đã làm tốt"},
		{Name: "chua-duoc", Part: partView, Title: "Tồn tại, hạn chế", Prompt: "Đơn vị ghi những việc chưa làm được"},
		{Name: "nguyen-nhan", Part: partView, Title: "Nguyên nhân", Prompt: "Đơn vị ghi nguyên nhân khách quan và chủ quan"},
		{Name: "toi", Part: "Nhiệm vụ kỳ tới", Prompt: "Đơn vị ghi nhiệm vụ trọng tâm và giải pháp"},
		{Name: "kien-nghi", Part: "Kiến nghị, đề xuất", Prompt: "Đơn vị ghi kiến nghị với cấp trên, nếu có"},
	}
}
