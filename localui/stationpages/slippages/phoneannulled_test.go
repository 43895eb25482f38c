package slippages_test

import (
	"encoding/hex"
	"net/url"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui/stationpages/pagetest"
)

// A phone reports the death of member 3, which the officer approves. The collaborator's edit names member 2,
// so no rule would notice that both versions are in the book. Today is in March.
func TestCorrectionOfAnnulledRowCountsOnce(t *testing.T) {
	for name, c := range map[string]struct {
		month int
		steps string
		dead  []int
	}{
		"corrected":                {2, "annul edit offered move move resend settled approve-march resend settled", []int{2}},
		"edited first":             {2, "edit amend annul offered move approve-march", []int{2}},
		"edited after the move":    {2, "annul edit move edit settled approve-march", []int{2}},
		"dropped":                  {2, "annul edit drop resend settled", nil},
		"deleted":                  {2, "annul edit delete settled", nil},
		"restored before the move": {2, "annul edit restore amend move approve-march", []int{3}},
		"restored after the move":  {2, "annul edit move restore refused approve-march", []int{3}},
		"restored after approval":  {2, "annul edit move approve-march no-restore", []int{2}},
		"old slip approved again":  {2, "annul edit move approve-march undo approve", []int{2}},
		"slip of this month":       {3, "annul edit waits move undo offered move approve no-restore", []int{2}},
	} {
		t.Run(name, func(t *testing.T) {
			w := withCollaborator(pagetest.New(t, pagetest.WithPhones).WithUsers())
			ids, b, month := w.AddFamily(), w.Login("nam"), population.MonthPeriod(2027, c.month)
			p := paired(b)
			at, march := strings.Replace(w.SlipURL(), "2027-02", month.String(), 1), strings.Replace(w.SlipURL(), "2027-02", "2027-03", 1)
			phone := "/dien-thoai/" + hex.EncodeToString(p.Invitation.Token.Box[:])
			var area population.ID
			w.View(func(v *register.View) { area = v.AreaByNumber(1) })
			s := p.Slip(area, month)
			send := func() {
				message, err := p.Send(s)
				b.PostPhoneMessage(message, err)
				b.PostPhoneMessage(message, err)
			}
			report := func(line string) {
				p.Put(s, "k", 3, map[string][]string{"ho": {"12"}, "nguoi": {line}, "date": {"6"}})
				send()
			}
			approve := func(at string) { b.Post(at, approval(b.Get(at))).Is(200) }
			annul := func(seq uint64) pagetest.Response {
				return w.SubmitForm(b, "/huy/"+pagetest.FormatSeq(seq), url.Values{"reason": {"ghi nhầm"}})
			}
			report("3")
			approve(at)
			death, annulment := uint64(w.LastSeq())-1, uint64(0)
			steps := map[string]func(){
				"edit":          func() { report("2") },
				"resend":        send,
				"delete":        func() { p.Remove(s, "k"); send() },
				"annul":         func() { annul(death).Is(200); annulment = uint64(w.LastSeq()) },
				"restore":       func() { annul(annulment).Is(200) },
				"no-restore":    func() { annul(annulment).Is(422).MustContain("hủy bản sửa trước") },
				"move":          func() { b.Post(phone, url.Values{"viec": {"chuyen"}, "ten": {"k"}}).Is(200) },
				"drop":          func() { b.Post(phone, url.Values{"viec": {"xong"}, "ten": {"k"}}).Is(200) },
				"undo":          func() { b.Post(at, url.Values{"viec": {"go"}}).Is(200) },
				"approve":       func() { approve(at) },
				"approve-march": func() { approve(march) },
				"offered":       func() { b.Get("/dien-thoai").MustContain("phiếu tháng 03/2027 rồi duyệt", `value="chuyen"`) },
				"amend":         func() { b.Get("/dien-thoai").MustContain("hãy đính chính") },
				"waits":         func() { b.Get("/dien-thoai").MustContain("Sang tháng sau") },
				"settled":       func() { count(t, b.Get("/dien-thoai"), "dòng tới muộn", 0) },
				"refused":       func() { b.Get(march).MustContain("đã vào sổ ở phiếu tháng khác") },
			}
			for step := range strings.FieldsSeq(c.steps) {
				steps[step]()
			}
			var dead []int
			w.View(func(v *register.View) {
				for i, id := range ids[1:] {
					for _, l := range v.LiveEntries(population.Ref{Type: population.TypePerson, ID: id}) {
						if l.Entry.Kind() != population.KindDeath || population.Subjects(l.Entry)[0] != id {
							continue
						}
						if dead = append(dead, i+1); l.Entry.Counted() != month {
							t.Errorf("got a death that counts in %v, want %v", l.Entry.Counted(), month)
						}
					}
				}
			})
			if !slices.Equal(dead, c.dead) {
				t.Errorf("got deaths of the members %v, want %v", dead, c.dead)
			}
		})
	}
}
