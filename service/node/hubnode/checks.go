package hubnode

import (
	"cmp"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"tramxa/appliance/clock"
	"tramxa/appliance/exchange/signers"
	"tramxa/appliance/lib/check"
	"tramxa/appliance/lib/i18n"
	"tramxa/localui/hubsetup"
	"tramxa/replication/province/acmecert"
	"tramxa/replication/province/agency"
	"tramxa/replication/province/communelist"
	"tramxa/replication/province/dhis2"
	"tramxa/replication/province/districts"
	"tramxa/replication/province/pgfeed"
	"tramxa/replication/province/servers"
	"tramxa/service/node/process/cliout"
)

// Checks returns the condition of the whole hub, as of the last poll of its nodes. The status command, the
// pages, the alerts and the metrics show this list.
func (n *Node) Checks() check.List {
	list, now := n.components.pages.Staff.Servers.LastPoll().Checks().AsOf(time.Now()), n.Hub.Now()
	if n.practice() { // the demo has nothing to protect
		list = slices.DeleteFunc(list, func(c check.Check) bool { return c.Name == "backup" || c.Name == "volume" })
	}
	var failed error
	for _, read := range []func(time.Time) (check.List, error){n.serviceChecks, n.invitationChecks, n.signerChecks, n.revocationChecks, n.communeChecks, n.sharing().TokenChecks} {
		more, err := read(now)
		list, failed = append(list, more...), cmp.Or(failed, err)
	}
	if failed != nil {
		c := check.Check{Name: "documents", Title: i18n.Text{Vi: "Cài đặt của tỉnh", En: "The province's settings"}, Detail: servers.Detail("%v", failed),
			Remedy: i18n.Text{Vi: "Hãy gọi kỹ thuật viên.", En: "Call the technician."}}
		list = append(list, c.Failed(now, i18n.Text{Vi: "Không đọc được.", En: "They cannot be read."}))
	}
	return append(list, n.AddressChecks()...)
}

// practice reports whether the node belongs to the demo.
func (n *Node) practice() bool {
	p := n.pages.Load()
	return p != nil && p.options.Practice
}

// run returns the remedy of running a command of the hub.
func run(command string) i18n.Text {
	return i18n.Sprintf("Gõ “tramxa hub %s”.", "Run 'tramxa hub %s'.", command)
}

// serviceChecks returns the failures of the exchanges with other systems.
func (n *Node) serviceChecks(now time.Time) (list check.List, _ error) {
	fail := func(c check.Check) {
		list = append(list, c.Failed(now, i18n.Text{Vi: "Lần gần nhất bị lỗi.", En: "The last attempt failed."}))
	}
	feed, err1 := pgfeed.Feed{Hub: n.Hub}.Status()
	switch c := (check.Check{Name: "feed", Title: i18n.Text{Vi: "Chuyển sang PostgreSQL", En: "PostgreSQL feed"}}); feed.State {
	case pgfeed.Failing:
		c.Remedy = run("feed status")
		fail(c)
	case pgfeed.Paused:
		c.Remedy = run("feed start")
		list = append(list, c.Failed(now, i18n.Text{Vi: "Tạm dừng sau khi khôi phục.", En: "It is held after a restore."}))
	}
	if s := n.acme.Status(); s.State == acmecert.Failing {
		fail(check.Check{Name: "acme", Title: i18n.Text{Vi: "Gia hạn chứng thư", En: "Certificate renewal"}, Remedy: run("acme status"), Detail: servers.Detail("ACME: %s", s.Error)})
	}
	// A push is manual, and a province that gives up DHIS2 never repeats it.
	pushed, err2 := dhis2.LastFailure(n.Hub)
	if now.Sub(pushed) < check.MaxNotice {
		fail(check.Check{Name: "dhis2", Title: i18n.Text{Vi: "Gửi sang DHIS2", En: "Push to DHIS2"}, Remedy: i18n.Text{Vi: "Hãy gửi lại.", En: "Push again."}, Link: "/co-quan/dhis2"})
	}
	deliveries, err3 := n.monitor.Deliveries()
	for _, d := range deliveries {
		if d.Error != "" {
			fail(check.Check{Name: "alerts", Subject: d.Channel, Title: i18n.Text{Vi: "Gửi cảnh báo", En: "Sending alerts"}, Remedy: run("alerts test"),
				Detail: servers.Detail("alerts by %s: %s", d.Channel, d.Error)})
		}
	}
	return list, cmp.Or(err1, err2, err3)
}

// communeChecks reports corrections of the built-in list of communes that the hub has not taken.
func (n *Node) communeChecks(now time.Time) (check.List, error) {
	list, err := communelist.Corrections(n.Hub)
	if len(list) == 0 {
		return nil, err
	}
	c := check.Check{Name: "communes", Title: i18n.Text{Vi: "Danh mục xã", En: "List of communes"}, Link: hubsetup.CorrectionsPath,
		Remedy: i18n.Text{Vi: "Xem rồi bấm Cập nhật.", En: "Review them with 'tramxa hub units corrections'."}}
	return check.List{c.Failed(now, i18n.Sprintf("%d xã, phường đã đổi mã, loại hoặc tên.", "Communes with a new code, kind or name: %d.", len(list)))}, err
}

// endsSoon reports whether something that is valid from start to end is due for a warning.
func endsSoon(start, end, now time.Time) bool {
	return !now.Before(check.WarnFrom(start, end)) && now.Before(end)
}

func formatDay(t time.Time) string { return t.In(clock.Country).Format("02/01/2006") }

// invitationChecks warns once for all stations, because a province invites its communes together.
func (n *Node) invitationChecks(now time.Time) (list check.List, _ error) {
	ends := map[string][]time.Time{}
	invited, err1 := n.StationService().PendingInvitations()
	for _, i := range invited {
		if endsSoon(i.Issued(), i.Until, now) {
			ends["stations"] = append(ends["stations"], i.Until)
		}
	}
	relays, err2 := districts.All(n.Hub)
	for _, d := range relays {
		if endsSoon(d.InvitedUntil.Add(-districts.InvitationTTL), d.InvitedUntil, now) {
			ends["districts"] = append(ends["districts"], d.InvitedUntil)
		}
	}
	for _, c := range []check.Check{
		{Subject: "stations", Title: i18n.Text{Vi: "Giấy mời trạm", En: "Stations' invitations"}, Link: "/tram"},
		{Subject: "districts", Title: i18n.Text{Vi: "Giấy mời khu vực", En: "Districts' invitations"}, Link: "/tram/khu-vuc"},
	} {
		if all := ends[c.Subject]; len(all) > 0 {
			c.Name, c.Remedy = "invitation", i18n.Text{Vi: "Nhắc nơi được mời, hoặc cấp lại.", En: "Remind the invited offices, or invite them again."}
			list = append(list, c.Failed(now, i18n.Sprintf("%d giấy chưa dùng sắp hết hạn, sớm nhất ngày %s.", "%d unused, of which the first expires on %s.",
				len(all), formatDay(slices.MinFunc(all, time.Time.Compare)))))
		}
	}
	return list, cmp.Or(err1, err2)
}

// signerChecks warns of roots that end without a successor. An expired one stays, to verify old signatures.
func (n *Node) signerChecks(now time.Time) (list check.List, _ error) {
	roots, err := n.SignerRoots()
	for _, root := range roots {
		succeeds := func(c *x509.Certificate) bool {
			return slices.Equal(c.RawSubject, root.RawSubject) && c.NotAfter.After(root.NotAfter)
		}
		if endsSoon(root.NotBefore, root.NotAfter, now) && !slices.ContainsFunc(roots, succeeds) {
			c := check.Check{Name: "signer-root", Subject: signers.Fingerprint(root)[:8], Title: i18n.Text{Vi: "Gốc ký số", En: "Signers' root"}, Link: "/goc-ky-so",
				Remedy: i18n.Text{Vi: "Nạp chứng thư gốc mới của nơi cấp.", En: "Import the authority's new root."}}
			list = append(list, c.Failed(now, i18n.Sprintf("Chứng thư %s hết hạn ngày %s.", "Certificate %s expires on %s.", c.Subject, formatDay(root.NotAfter))))
		}
	}
	return list, err
}

// showChecks prints list for 'hub status'. Scripts look for lines that start with "problem:".
func showChecks(w io.Writer, list check.List) error {
	var b strings.Builder
	var rest check.List
	for _, c := range list {
		switch verdict := c.Title.En + ": " + c.Text.En; {
		case c.Result == check.Bad && c.Detail.IsZero():
			fmt.Fprintf(&b, "problem: %s\nhint: %s\n", verdict, c.Remedy.En)
		case c.Result == check.Bad:
			fmt.Fprintf(&b, "problem: %s\nhint: %s %s\n", c.Detail.En, verdict, c.Remedy.En)
		case c.Name == agency.TokenCheck:
			fmt.Fprintln(&b, c.Detail.En)
		default:
			rest = append(rest, c)
		}
	}
	_, err := io.WriteString(w, b.String())
	return errors.Join(err, cliout.WriteChecks(w, rest))
}
