package districtnode

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"tramxa/appliance/clock"
	"tramxa/appliance/lib/diskspace"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/lib/vfs"
	"tramxa/localui/districtpages"
	"tramxa/localui/hubpages"
	"tramxa/replication/district"
	"tramxa/replication/health"
	"tramxa/replication/netcheck"
	"tramxa/replication/province/fleet"
	"tramxa/replication/tunnel"
	"tramxa/service/machine"
	"tramxa/service/node/cliout"
	"tramxa/service/node/pc"
)

// Status returns the server's condition, as its page and 'district status' show it.
func (n *Node) Status() districtpages.Status {
	s, roster := n.Server.Status(), n.Roster()
	if errors.As(s.Failure, new(*tunnel.Error)) {
		s.Error.Vi = netcheck.Explain(s.Failure).Advice.Vi
	}
	free, _ := n.diskSpace()
	st := districtpages.Status{
		District: roster.District, Name: n.place(), Province: roster.Province, Version: cliout.ReadVersion().Version,
		Address: cmp.Or(n.StationsAddr, n.Config.Stations), Roster: roster.Issued, Status: s, FreeMB: free >> 20,
		Problems: n.problems(), Stations: []districtpages.Station{},
	}
	if s.DiskFull {
		st.Problems = append(st.Problems, districtpages.Problem{Code: district.ProblemDiskFull, Text: i18n.Text{
			Vi: "Ổ đĩa đã đầy: máy không nhận thêm tệp, các trạm vẫn giữ dữ liệu của mình. Hãy xóa bớt tệp không phải của tramxa, hoặc chuyển các tệp đang chờ lên tỉnh bằng USB.",
			En: "The disk is full. No more files are accepted, and the stations keep their records. Remove files that are not tramxa's, or take the waiting files to the province by USB."}})
	}
	st.Fleet = fleet.AtDistrict(roster, s.Stations, n.backups.Status().Stations, n.o.Now())
	if err := hubpages.AddAdvice(st.Fleet); err != nil {
		n.o.Log.Warn("cannot load the advice on stations", "error", err)
	}
	for i, m := range s.Stations {
		_, listed := roster.Member(m.Station)
		one := districtpages.Station{StationStatus: m, Assessment: st.Fleet[i].Assessment, Commune: communeOf(roster, m.Unit).Title(),
			Summary: n.summaries.newest(m.Station), Former: !listed, Unconfirmed: listed && n.summaries.ahead(m.Station, m.Confirmed.Seq)}
		st.Waiting, st.Stations = st.Waiting+one.Waiting, append(st.Stations, one)
	}
	return st
}

// place returns the server's name on its pages.
func (n *Node) place() string {
	return cmp.Or(n.Roster().Name, n.Identity().Name, fmt.Sprintf("Khu vực %d", n.Identity().District))
}

// diskSpace returns the free bytes of the disk, and how many of them must stay free.
func (n *Node) diskSpace() (free, reserve uint64) {
	free, _ = vfs.OS.Free(n.Dir) // 0 if unknown
	return free, cmp.Or(n.Config.Reserve<<20, diskspace.Reserve(n.Dir))
}

// healthRecord returns the condition of the PC, for the hub.
func (n *Node) healthRecord() health.Record {
	var history machine.History
	if n.o.PC != nil {
		history = n.o.PC.Watch.History()
	}
	free, reserve := n.diskSpace()
	r := pc.HealthRecord(history, free, reserve)
	if route, _ := n.Tunnel.LastRoute(); route != (tunnel.Route{}) {
		r.Way = route.String()
	}
	return r
}

// maxClockSkew is how far the clock may differ from the hub's without a warning.
const maxClockSkew = 15 * time.Minute

// clockIsBehind reports whether the clock is more than a day before a time that is known to have passed.
func (n *Node) clockIsBehind() bool {
	now := n.o.Now().Add(24 * time.Hour)
	return now.Before(n.Roster().Issued) || now.Before(clock.Earliest)
}

// problems returns the PC's problems, except for a full disk, which package district detects.
func (n *Node) problems() []districtpages.Problem {
	list := []districtpages.Problem{}
	if n.clockIsBehind() {
		list = append(list, districtpages.Problem{Code: "clock", Text: i18n.Text{
			Vi: "Đồng hồ của máy bị chậm, nên ngày giờ và hạn báo cáo trên các trang bị sai. Hãy chỉnh đồng hồ; nếu lại sai sau khi tắt máy thì thay pin CMOS.",
			En: "The PC's clock is behind, so the pages show wrong dates and deadlines. Set the clock; if it is wrong again after a power cut, replace the CMOS battery."}})
	} else if skew := n.ClockSkew(); skew.Abs() > maxClockSkew {
		theirs := n.o.Now().Add(-skew).In(clock.Country).Format("15:04 02/01/2006")
		list = append(list, districtpages.Problem{Code: "clock", Text: i18n.Text{
			Vi: "Đồng hồ của máy lệch với tỉnh: ở tỉnh đang là " + theirs + ". Hãy chỉnh đồng hồ, rồi gửi lên tỉnh để kiểm tra lại.",
			En: "The PC's clock differs from the province's, which shows " + theirs + ". Set the clock, then send to the province to check again."}})
	}
	if n.lostAccounts() {
		list = append(list, districtpages.Problem{Code: "accounts", Text: i18n.Text{
			Vi: "Tệp tài khoản bị hỏng và đã được thay bằng tệp trống. Hãy lập lại các tài khoản, rồi xóa tệp " + documentsFile + damagedSuffix + ".",
			En: "The accounts file was damaged and has been replaced with an empty one. Create the accounts again, then delete " + documentsFile + damagedSuffix + "."}})
	}
	list = append(list, n.backupProblems()...)
	if n.o.PC != nil {
		for _, w := range n.o.PC.Warnings(n.diskSpace()) {
			if w.Bad {
				list = append(list, districtpages.Problem{Code: "machine", Text: w.Text})
			}
		}
	}
	return list
}

func (n *Node) problemCodes() (codes []string) {
	for _, p := range n.problems() {
		if len(codes) == 0 || codes[len(codes)-1] != p.Code {
			codes = append(codes, p.Code)
		}
	}
	return codes
}
