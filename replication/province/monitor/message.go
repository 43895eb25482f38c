package monitor

import (
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode/utf16"

	"tramxa/appliance/clock"
	"tramxa/appliance/lib/smallsort"
)

// A message is one email, or the JSON body of one webhook request.
type message struct {
	Version int       `json:"version"`
	Subject string    `json:"subject"`
	Text    string    `json:"text"` // chat services show this field
	Node    string    `json:"node"`
	Time    time.Time `json:"time"`
	Alerts  []Alert   `json:"alerts"`
}

var (
	statusOrder = []Status{Firing, Reminder, Resolved}
	headings    = map[Status]string{Firing: "CẢNH BÁO", Reminder: "NHẮC LẠI", Resolved: "ĐÃ HẾT"}
)

func newMessage(node string, now time.Time, alerts []Alert) message {
	smallsort.StableFunc(alerts, func(a, b Alert) int { return slices.Index(statusOrder, a.Status) - slices.Index(statusOrder, b.Status) })
	subject := fmt.Sprintf("[tramxa] %s: %.120s", headings[alerts[0].Status], alerts[0].Summary.Vi)
	if len(alerts) > 1 {
		subject += fmt.Sprintf(" (và %d tin khác)", len(alerts)-1)
	}
	var b strings.Builder
	for i, a := range alerts {
		fmt.Fprintf(&b, "%s: %s\n", headings[a.Status], a.Summary.Vi)
		if i+1 < len(alerts) && alerts[i+1].Name == a.Name && alerts[i+1].Status == a.Status {
			continue // one advice for all series of a rule
		}
		if a.Action.Vi != "" {
			fmt.Fprintf(&b, "Cần làm: %s\n", a.Action.Vi)
		}
		b.WriteString("\n")
	}
	fmt.Fprintf(&b, "Máy chủ %s gửi lúc %s. Xem thêm ở trang Cụm máy chủ.\n", node, now.In(clock.Country).Format("15:04 02/01/2006"))
	return message{Version: 1, Subject: oneLine(subject), Text: b.String(), Node: node, Time: now, Alerts: alerts}
}

const (
	// maxText is the limit on a chat message, in UTF-16 code units. Zalo takes 2,000 characters and
	// Telegram 4,096. A webhook may forward to either, so the lower limit applies to all.
	maxText  = 2000
	maxParts = 10 // more would flood the chat

	shortened = "…\n(Tin quá dài nên bị cắt. Xem đủ ở trang Cụm máy chủ.)\n"
)

func textLength(s string) int { return len(utf16.Encode([]rune(s))) }

// split divides m's alerts among numbered messages whose texts fit maxText. A text that is still too long
// is shortened and says so.
func (m message) split() (parts []message) {
	if textLength(m.Text) <= maxText {
		return []message{m}
	}
	const limit = maxText - len("(10/10) ")
	for rest := m.Alerts; len(rest) > 0; {
		n := 1
		for n < len(rest) && (len(parts) == maxParts-1 || textLength(newMessage(m.Node, m.Time, rest[:n+1]).Text) <= limit) {
			n++
		}
		parts, rest = append(parts, newMessage(m.Node, m.Time, rest[:n])), rest[n:]
	}
	for i := range parts {
		p := &parts[i]
		if units := utf16.Encode([]rune(p.Text)); len(units) > limit {
			p.Text = strings.TrimSuffix(string(utf16.Decode(units[:limit-textLength(shortened)])), "\ufffd") + shortened
		}
		if len(parts) > 1 {
			p.Text = fmt.Sprintf("(%d/%d) %s", i+1, len(parts), p.Text)
		}
	}
	return parts
}
