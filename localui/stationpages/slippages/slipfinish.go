package slippages

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/fieldwork/slipentry"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

// approvedParam is the query parameter with the area whose slip the user has just approved.
const approvedParam = "da-duyet"

// reportedField names the answer to the question of slipentry.Approver.AsksIfReported.
const reportedField = "la-phieu"

// A flaggedRow is a link, beside the button that approves a slip, to a row that shows an error or a warning.
type flaggedRow struct {
	localui.Link
	Hard bool
}

// HasWarnings reports whether the user has something to read before she approves the slip.
func (b slipBody) HasWarnings() bool { return len(b.Flagged)+len(b.Warnings) > 0 }

// addWarnings flags the rows of b.Tables, those with errors first, and adds the warnings that belong to no row.
func (b *slipBody) addWarnings(w localui.Localizer, held int) {
	var hard, soft []flaggedRow
	for _, t := range b.Tables {
		for _, row := range t.Rows {
			doubts := 0
			for _, note := range row.Doubts {
				if note.Class == "soft" {
					doubts++
				}
			}
			b.Doubts += doubts
			link := localui.Link{Href: "#" + row.ID, Label: w.Text("slip.wrong_row", "table", t.No, "row", row.No)}
			if row.hasError() {
				hard = append(hard, flaggedRow{link, true})
			} else if doubts > 0 || row.Changed {
				soft = append(soft, flaggedRow{link, false})
			}
		}
		if t.Off {
			b.Warnings = append(b.Warnings, w.Text("slip.off", "table", t.No, "paper", t.Paper, "ours", len(t.Rows)))
		}
	}
	b.Wrong, b.Flagged = len(hard), slices.Concat(hard, soft)
	if held > 0 {
		b.Warnings = append(b.Warnings, w.Text("slip.held", "n", held))
	}
	if open := slices.DeleteFunc(slices.Clone(b.Reports), func(r reportView) bool { return r.State != slipentry.ReportOpen }); len(open) > 0 && b.Approve {
		b.Warnings = append(b.Warnings, w.Text("slip.report.left", "n", len(open)))
	}
}

// digest identifies a slip's version and its warnings, which also depend on the register.
// It contains the digest of each row.
func (p slipPreview) digest(now slip.Slip) string {
	parts := []string{strconv.Itoa(now.Lines)}
	for _, r := range now.Rows {
		parts = append(parts, p.rows[versionOf(now, r)].Digest)
	}
	return strings.Join(parts, ".")
}

// rowDigest identifies a row's version and its notes.
func rowDigest(version rowVersion, notes []rowNote) string {
	h := sha256.New()
	fmt.Fprintln(h, version)
	for _, note := range notes {
		fmt.Fprintln(h, note.Class, note.Rule, note.Text)
		for _, who := range note.About {
			fmt.Fprintln(h, who.Href)
		}
	}
	return fmt.Sprintf("%x", h.Sum(nil)[:6])
}

// slipFinish submits and approves a slip, unless the posted digest shows that the user has seen
// other rows or warnings. It returns the URL of the next page.
func (s *Pages) slipFinish(r *http.Request, v *localui.Visit, k slip.Key, reason string) (next string, err error) {
	now, err := s.Slips.Get(k)
	if err != nil {
		return "", err
	}
	reading := now.State() == slip.HandedIn
	// The form may be sent twice. A refusal would then lead the user to the button that declares a draft complete.
	lines, _, _ := strings.Cut(r.PostForm.Get("da-xem"), ".")
	if done := now.State() == slip.Approved || isRecordedDraft(now) && lines != strconv.Itoa(now.Lines); !done {
		preview, err := s.slips.preview(r.Context(), v.User.Number, s.slipView(v, now))
		if err != nil {
			return "", err
		}
		if preview.digest(now) != r.PostForm.Get("da-xem") {
			return "", slipentry.ErrNotSeen
		}
		seen := now
		approver := s.approver(pagekit.OwnYear(r.PostForm))
		approver.Reported = r.PostForm.Get(reportedField) == "phai"
		now, err = approver.ApproveSeen(r.Context(), v.User.Number, seen, reason, func(row slip.Row) (rules []string) {
			for _, note := range preview.rows[versionOf(seen, row)].Doubts {
				if note.Class == "soft" && note.Rule != "" {
					rules = append(rules, note.Rule)
				}
			}
			return rules
		})
		if err != nil || now.State() != slip.Approved && !isRecordedDraft(now) {
			return pagekit.SlipURL(k) + "?xong=1", err
		}
	}
	next = pagekit.SlipPath + "?ky=" + k.Month.String() + "&"
	err = s.View(r.Context(), func(book *register.View) error {
		lines := s.slipLines(v.Localizer, book, k.Month)
		lines = lines[1+slices.IndexFunc(lines, func(l slipLine) bool { return l.Href == pagekit.SlipURL(k) }):]
		i := slices.IndexFunc(lines, slipLine.toRead)
		if i < 0 || !reading { // the user types paper slips in order
			i = slices.IndexFunc(lines, func(l slipLine) bool { return l.unfinished() && !l.empty })
		}
		if i >= 0 {
			next = lines[i].Href + "?"
		}
		return nil
	})
	return next + approvedParam + "=" + k.Area.String(), err
}

// approver returns the Approver that writes slips to the register.
func (s *Pages) approver(ownYear bool) slipentry.Approver {
	approver := s.slips.Approver
	approver.CommuneCode, approver.OwnYear = s.CommuneList().Code, ownYear
	return approver
}

// justApproved returns a link to the month's slip that the request names in approvedParam, if its rows are recorded.
func (s *Pages) justApproved(r *http.Request, w localui.Localizer, book *register.View, month population.Period) localui.Link {
	area, err := population.ParseID(r.URL.Query().Get(approvedParam))
	if err != nil || book.Area(area) == nil {
		return localui.Link{}
	}
	now, err := s.Slips.Get(slip.Key{Area: area, Month: month})
	if err != nil || now.State() != slip.Approved && !isRecordedDraft(now) {
		return localui.Link{}
	}
	return localui.Link{Href: pagekit.SlipURL(now.Key), Label: pagekit.AreaNameOn(w, book, area, month.Last()) + ": " + stateOf(w, now).Text}
}
