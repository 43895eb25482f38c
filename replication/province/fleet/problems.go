package fleet

import (
	"fmt"
	"slices"
	"strings"

	"tramxa/appliance/lib/i18n"
	"tramxa/replication/district"
	"tramxa/replication/health"
	"tramxa/replication/province/stations"
)

// A Problem is the code of a finding. Every stations.State but Healthy is one.
type Problem string

// The values of Problem that are no stations.State.
const (
	DiskFailing    Problem = "disk_failing"
	DiskFull       Problem = "disk_full"
	DiskLow        Problem = "disk_low"
	DiskWorn       Problem = "disk_worn"
	Damaged        Problem = "damaged"
	Leftovers      Problem = "leftovers" // see health.WarnLeftovers
	NoBackup       Problem = "no_backup"
	BackupOld      Problem = "backup_old"
	BackupLocal    Problem = "backup_local" // no recent backup is on another drive
	Unsent         Problem = "unsent"
	Clock          Problem = "clock"
	UpdateFailed   Problem = "update_failed"
	PowerCuts      Problem = "power_cuts"
	Crashes        Problem = "crashes"
	Machine        Problem = "machine"        // any other warning about the PC
	Refused        Problem = "refused"        // a district keeps files that the hub has refused
	SameBook       Problem = "same_book"      // another station of the commune has the same persons
	SecondStation  Problem = "second_station" // its book is empty, and another station of the commune has one
	BackupFailed   Problem = "backup_failed"
	JobFailed      Problem = "job_failed"
	RequestFailed  Problem = "request_failed"
	Twin           Problem = "twin"         // two PCs send as one installation
	CheckFailed    Problem = "check_failed" // any other bad check, also of a newer version
	Unchecked      Problem = "unchecked"    // the station does not know a check's result
	DistrictCutOff Problem = "district_cut_off"
	Quiet          Problem = "quiet"      // no contact for QuietAfter
	Unreported     Problem = "unreported" // it has sent no health record, as an old version does
	Stale          Problem = "stale"      // see health.Stored
	Former         Problem = "former"     // it has left the district
)

// warnings maps the codes in health.Record.Warnings and district.Report.Problems. Others mean Machine.
var warnings = map[string]Problem{
	health.WarnWrites: DiskFailing, "disk.failing": DiskFailing, "disk.growing": DiskFailing, "disk.lies": DiskFailing,
	"disk.watch": DiskWorn, "disk.cable": DiskWorn, "disk.slow": DiskWorn,
	"space.full": DiskFull, district.ProblemDiskFull: DiskFull, "space": DiskLow, "space.soon": DiskLow,
	health.WarnClock: Clock, "cmos": Clock, "nortc": Clock, "unclean": PowerCuts, "crash": Crashes, health.WarnLeftovers: Leftovers,
}

// A topic is the name and title of a check that the server makes. The check's subject is the Problem.
type topic struct {
	name  string
	title i18n.Text
}

var (
	contactTopic = topic{"contact", i18n.Text{Vi: "Liên lạc", En: "Contact"}}
	stateTopic   = topic{"state", i18n.Text{Vi: "Tình trạng", En: "State"}}
	bookTopic    = topic{"book", i18n.Text{Vi: "Sổ", En: "Book"}}
	diskTopic    = topic{"disk", i18n.Text{Vi: "Ổ đĩa", En: "Disk"}}
	backupTopic  = topic{"backup", i18n.Text{Vi: "Sao lưu", En: "Backup"}}
	machineTopic = topic{"machine", i18n.Text{Vi: "Máy tính", En: "Computer"}}
)

// A kind describes a Problem that the server finds. A station's own check brings its level and texts.
type kind struct {
	problem       Problem
	level         Level
	topic         topic
	label, advice i18n.Text
}

// kinds lists all problems, the most urgent first.
var kinds = []kind{
	{DiskFailing, Bad, diskTopic, i18n.Text{Vi: "Ổ đĩa sắp hỏng", En: "Disk is failing"}, i18n.Text{
		Vi: "Nhờ sao lưu ra USB ngay hôm nay, rồi mang ổ đĩa mới đến thay.",
		En: "Ask for a backup to a USB drive today, then replace the disk."}},
	{Damaged, Bad, bookTopic, i18n.Text{Vi: "Có tệp hỏng", En: "Damaged files"}, i18n.Text{
		Vi: "Nhờ trưởng trạm mở cảnh báo tệp hỏng ở trang chính và bấm “Lấy lại từ bản sao lưu”.",
		En: "Ask the station's head to open the warning on the home page and restore the files from a backup."}},
	{DiskFull, Bad, diskTopic, i18n.Text{Vi: "Ổ đĩa đầy", En: "Disk is full"}, i18n.Text{
		Vi: "Máy không ghi được nữa. Nhờ xóa phim, ảnh và các tệp không phải của tramxa.",
		En: "The PC cannot write. Ask its users to remove films, pictures and other unrelated files."}},
	{Problem(stations.Revoked), Bad, stateTopic, i18n.Text{Vi: "Khóa đã bị thu hồi", En: "Keys revoked"}, i18n.Text{
		Vi: "Tỉnh từ chối khóa cũ vì máy bị mất cắp, hoặc vì máy chủ tỉnh được khôi phục. Gọi trưởng trạm và cấp giấy mời thay khóa, nếu trạm chưa có.",
		En: "The old keys are refused because the PC was stolen or the hub was restored. Call the head, who needs an invitation for new keys."}},
	{Twin, Bad, stateTopic, i18n.Text{Vi: "Hai máy cùng là một trạm", En: "Two PCs send as one station"}, i18n.Text{}},
	{Problem(stations.OtherMachine), Bad, stateTopic, i18n.Text{Vi: "Máy khác xin thay", En: "Replacement requested"}, i18n.Text{
		Vi: "Một máy khác có khóa của trạm này và đang bị từ chối. Cán bộ tỉnh gọi trưởng trạm: đúng là máy mới của trạm thì cho thay máy; nếu là máy cũ thì tắt hẳn đi; không ai biết máy ấy thì bấm “Máy bị mất cắp”. Vừa cho thay mà máy mới vẫn bị từ chối: tệp của một máy đã mất vào trước, hãy cho thay lần nữa.",
		En: "Another PC has this station's keys and is being refused. Call the head of the station. If it is the station's new PC, let it replace the old one. If it is the old PC, have it switched off. If nobody knows the PC, press “The PC was stolen”. If a new PC is still refused after you allowed it, a lost PC's file came first: allow it again."}},
	{Problem(stations.Rejected), Bad, stateTopic, i18n.Text{Vi: "Dữ liệu bị từ chối", En: "Records rejected"}, i18n.Text{
		Vi: "Tỉnh không nhận được những gì trạm gửi. Kỹ thuật viên cập nhật chương trình ở tỉnh và ở trạm, rồi chạy “tramxa doctor” ở trạm. Sổ ở trạm không mất gì.",
		En: "The province cannot accept the station's records. A technician must update the program at both ends and run “tramxa doctor” at the station. Nothing is lost at the station."}},
	{Problem(stations.Stuck), Bad, stateTopic, i18n.Text{Vi: "Bản ghi kẹt ở khu vực", En: "Records stuck at the district"}, i18n.Text{
		Vi: "Khu vực đang giữ bản ghi của trạm mà tỉnh đã từ chối. Gọi khu vực: trang “Chuyển lên tỉnh” ở đó ghi lý do và việc cần làm.",
		En: "The district holds records of the station that the province has refused. Call the district: its page “Forwarding” shows the reason and the next step."}},
	{Refused, Bad, stateTopic, i18n.Text{Vi: "Có tệp tỉnh không nhận", En: "Files were refused"}, i18n.Text{
		Vi: "Lý do và việc cần làm ở mục “Tệp tỉnh không nhận”, trên trang của khu vực.",
		En: "The district's page gives the reason and the next step."}},
	{Problem(stations.Quarantined), Bad, bookTopic, i18n.Text{Vi: "Có bản ghi chưa vào sổ", En: "Records not in the book"}, i18n.Text{
		Vi: "Tỉnh giữ {n} bản ghi của trạm mà không đưa vào sổ được. Kỹ thuật viên chạy “tramxa doctor” ở trạm và báo nơi cung cấp chương trình.",
		En: "The province holds {n} records of this station that it cannot apply to the book. A technician must run “tramxa doctor” at the station and tell the program's supplier."}},
	{SameBook, Bad, bookTopic, i18n.Text{Vi: "Trùng sổ với trạm khác", En: "Same book as another station"}, i18n.Text{
		Vi: "Trạm số {other} của xã có cùng những người này, nên tỉnh đang đếm họ hai lần. Hỏi xã dùng máy nào. Rồi ở trang của trạm thừa, bấm “Cho kế nhiệm” từ tháng nhập sổ; hoặc nhờ trạm thừa lấy lại lần nhập.",
		En: "Station {other} of the commune has the same persons, so the province counts them twice. Ask the commune which PC it uses. Then, on the other one's page, press “Make it the successor” from the month of the import; or ask it to undo its import."}},
	{Problem(stations.Closed), Bad, stateTopic, i18n.Text{Vi: "Đã đóng hẳn", En: "Permanently closed"}, i18n.Text{
		Vi: "Tỉnh không nhận gì của trạm này nữa; sổ cũ vẫn được tính. Cán bộ tỉnh mời trạm kế nhiệm, và cho kế nhiệm khi trạm ấy đã nhập sổ.",
		En: "The province accepts nothing more from this station, but its book still counts. Invite a successor, and make it the successor once it has imported the book."}},
	{DistrictCutOff, Unknown, contactTopic, i18n.Text{Vi: "Khu vực mất liên lạc", En: "District is cut off"}, i18n.Text{
		Vi: "Gọi cho khu vực: máy có bật, có mạng không? Mất mạng lâu thì nhờ gửi gói bằng USB.",
		En: "Call the district: is its PC on and online? If it stays offline, ask for a bundle on a USB drive."}},
	{Problem(stations.Silent), Unknown, contactTopic, i18n.Text{Vi: "Lâu không liên lạc", En: "Silent"}, i18n.Text{
		Vi: "Hơn một tuần không có tin. Gọi trưởng trạm: máy có bật, có mạng không? Mất mạng lâu thì mang dữ liệu bằng USB; máy hỏng thì cho thay máy.",
		En: "There has been no contact for more than a week. Call the head of the station: is the PC on, and is it online? Without a connection, carry the records on a USB drive. If the PC is broken, allow a replacement."}},
	{Problem(stations.Unbound), Warn, stateTopic, i18n.Text{Vi: "Chờ máy mới", En: "Waiting for the new PC"}, i18n.Text{
		Vi: "Tỉnh đã cho thay máy. Máy đã khôi phục từ USB hoặc từ khu vực sẽ tự nối lại, không cần làm gì. Chỉ khi máy mới còn trống: trưởng trạm chọn “Lấy lại sổ” và gõ mã trên phiếu khôi phục.",
		En: "The replacement is allowed. A PC restored from a USB drive or from the district connects automatically. Only if the new PC is empty, the head chooses “Recover the book” and types the code from the recovery sheet."}},
	{Problem(stations.OldKeys), Warn, stateTopic, i18n.Text{Vi: "Chưa thay khóa", En: "Keys not replaced yet"}, i18n.Text{
		Vi: "Nhờ trưởng trạm mở trang “Thay khóa của trạm” và gõ mã mời. Giấy mời hết hạn thì cấp lại.",
		En: "Ask the head to open “Replace the station's keys” and type the invitation's code. If it has expired, issue another."}},
	{Problem(stations.Behind), Warn, stateTopic, i18n.Text{Vi: "Đang nhận lại sổ", En: "Fetching its book"}, i18n.Text{
		Vi: "Máy trạm thiếu những bản ghi mà tỉnh có và tự nhận lại. Trạm cứ để máy bật và nối mạng. Sau một ngày vẫn thế thì kỹ thuật viên chạy “tramxa doctor --rejoin” ở trạm.",
		En: "The PC lacks records that the province has, and is fetching them automatically. The station must leave it on and connected. If this lasts more than a day, a technician must run “tramxa doctor --rejoin” there."}},
	{Problem(stations.PendingSuccessor), Warn, stateTopic, i18n.Text{Vi: "Chờ kế nhiệm", En: "Waiting to take over"}, i18n.Text{
		Vi: "Trạm này chưa được tính vào số liệu. Viên chức dân số nhập sổ và gửi lên tỉnh; rồi cán bộ tỉnh bấm “Cho kế nhiệm” ở trang của trạm số {old}.",
		En: "This station does not count yet. Its officer must import and send the book. Then press “Make it the successor” on the page of station {old}."}},
	{SecondStation, Warn, bookTopic, i18n.Text{Vi: "Xã đã có sổ ở trạm khác", En: "Another station has the commune's book"}, i18n.Text{
		Vi: "Trạm số {other} đang giữ sổ của xã. Dặn trạm này chỉ nhập những thôn trạm ấy không có. Mời nhầm thì đóng hẳn trạm này.",
		En: "Station {other} keeps the commune's book. Tell this station to import only the villages that are not in it. If it was invited by mistake, close it."}},
	{Leftovers, Warn, bookTopic, i18n.Text{Vi: "Có việc đã ghi nhưng chưa vào sổ", En: "Saved entries are not in the register"}, i18n.Text{
		Vi: "Nhờ viên chức mở trang Đồng bộ và bấm “Xem và ghi lại”.",
		En: "Ask the officer to open the sync page and record the listed entries again."}},
	{NoBackup, Warn, backupTopic, i18n.Text{Vi: "Chưa có bản sao lưu", En: "No backup"}, i18n.Text{
		Vi: "Nhờ trạm cắm USB sao lưu và để máy bật cho đến khi sao xong.",
		En: "Ask the station to plug in its backup drive and leave the PC on until a backup has finished."}},
	{BackupOld, Warn, backupTopic, i18n.Text{Vi: "Bản sao lưu đã cũ", En: "Backup is old"}, i18n.Text{
		Vi: "Máy vẫn chạy mà không sao lưu được. Nhờ trạm mở trang Sao lưu, cập nhật, xem lý do và sao lưu ngay.",
		En: "The PC runs but makes no backup. Ask the station to look for the reason on its maintenance page and back up now."}},
	{BackupFailed, Warn, backupTopic, i18n.Text{Vi: "Sao lưu bị lỗi", En: "A backup has failed"}, i18n.Text{
		Vi: "Nhờ trạm mở trang Sao lưu, cập nhật, xem lý do và sao lưu ngay.",
		En: "Ask the station to read the reason on its Backups page and to back up now."}},
	{RequestFailed, Warn, stateTopic, i18n.Text{Vi: "Yêu cầu không thành", En: "A request has failed"}, i18n.Text{}},
	{JobFailed, Warn, machineTopic, i18n.Text{Vi: "Việc định kỳ bị lỗi", En: "A recurring job has failed"}, i18n.Text{}},
	{DiskLow, Warn, diskTopic, i18n.Text{Vi: "Ổ đĩa sắp đầy", En: "Disk is nearly full"}, i18n.Text{
		Vi: "Nhờ xóa bớt các tệp không phải của tramxa trước khi máy ngừng ghi.",
		En: "Ask its users to remove unrelated files before the PC stops writing."}},
	{Unsent, Warn, bookTopic, i18n.Text{Vi: "Bản ghi gửi chậm", En: "Records are overdue"}, i18n.Text{
		Vi: "Trạm còn {unsent} bản ghi chưa gửi được, đã hơn một ngày. Nhờ trạm kiểm tra mạng, hoặc gửi tệp bằng USB.",
		En: "The station has {unsent} unsent records, some for over a day. Ask it to test its connection or send a courier file."}},
	{Clock, Warn, machineTopic, i18n.Text{Vi: "Đồng hồ sai", En: "Clock is wrong"}, i18n.Text{
		Vi: "Nhờ chỉnh ngày giờ của máy. Tắt máy rồi lại sai thì thay pin CMOS.",
		En: "Ask its users to set the date and time. If the clock is wrong again after a restart, replace the CMOS battery."}},
	{DiskWorn, Warn, diskTopic, i18n.Text{Vi: "Ổ đĩa cần theo dõi", En: "Disk is worn"}, i18n.Text{
		Vi: "Nhờ cắm sẵn USB sao lưu. Lần tới đến, kiểm tra ổ đĩa và dây cáp.",
		En: "Ask for a backup drive to stay plugged in. Check the disk and its cable at the next visit."}},
	{UpdateFailed, Warn, machineTopic, i18n.Text{Vi: "Cập nhật không thành", En: "Update failed"}, i18n.Text{
		Vi: "Trạm vẫn chạy bản cũ. Xem lý do ở trang của trạm trước khi phát hành tiếp.",
		En: "The station runs its previous version. Read the reason on its page before advancing the release."}},
	{Crashes, Warn, machineTopic, i18n.Text{Vi: "Chương trình hay dừng", En: "Program crashes"}, i18n.Text{
		Vi: "Xin gói chẩn đoán của máy và gửi cho nơi cung cấp chương trình.",
		En: "Get the PC's diagnostic bundle and send it to the program's supplier."}},
	{PowerCuts, Warn, machineTopic, i18n.Text{Vi: "Hay tắt đột ngột", En: "Frequent power cuts"}, i18n.Text{
		Vi: "Nhắc tắt máy đúng cách. Nơi hay mất điện cần bộ lưu điện (UPS).",
		En: "Remind its users to shut down properly. Where power often fails, add a UPS."}},
	{CheckFailed, Warn, machineTopic, i18n.Text{Vi: "Kiểm tra thấy lỗi", En: "A check has failed"}, i18n.Text{}},
	{Machine, Warn, machineTopic, i18n.Text{Vi: "Máy có cảnh báo", En: "PC has a warning"}, i18n.Text{
		Vi: "Nhờ mở trang Sao lưu, cập nhật trên máy đó và đọc cảnh báo.",
		En: "Ask its users to read you the warning on its maintenance page."}},
	{BackupLocal, Warn, backupTopic, i18n.Text{Vi: "Chỉ sao lưu trên ổ chính", En: "Backup only on its own disk"}, i18n.Text{
		Vi: "Ổ hỏng thì mất cả bản sao. Nhờ trạm cắm USB sao lưu.",
		En: "A dead disk would take the backup too. Ask the station to plug in its backup drive."}},
	{Problem(stations.NoKeys), Warn, stateTopic, i18n.Text{Vi: "Hoạt động, chưa gửi khóa", En: "Working, keys not sent"}, i18n.Text{
		Vi: "Nếu mất máy lúc này, trạm cần cả phiếu khôi phục và USB sao lưu. Trạm tự gửi khóa khi có mạng và chương trình mới. Trạm chưa có phiếu thì kỹ thuật viên chạy “tramxa backup code”.",
		En: "If its PC were lost now, the station would need both its recovery sheet and a USB backup. It sends its keys automatically once it is online and runs the new version. If it has no sheet, a technician must run “tramxa backup code”."}},
	{Problem(stations.NeverSeen), Unknown, contactTopic, i18n.Text{Vi: "Chưa liên lạc", En: "Never connected"}, i18n.Text{
		Vi: "Trạm đã đăng ký mà chưa gửi gì. Trưởng trạm bật máy, nối mạng và mở trang chính.",
		En: "The station is registered but has sent nothing. The head must switch the PC on, connect it and open the home page."}},
	{Quiet, Unknown, contactTopic, i18n.Text{Vi: "Chưa có tin mới", En: "No recent contact"}, i18n.Text{
		Vi: "Có thể máy đang tắt. Nếu không phải ngày nghỉ, hãy gọi hỏi.",
		En: "The PC may be off. Unless it is a holiday, call and ask."}},
	{Stale, Unknown, contactTopic, i18n.Text{Vi: "Tin sức khỏe đã cũ", En: "Health record is stale"}, i18n.Text{
		Vi: "Chờ lần liên lạc tới. Nếu máy đã quay về bản cũ, hãy cập nhật lại.",
		En: "Wait for the next contact. If the PC has gone back to an old version, update it again."}},
	{Unreported, Unknown, contactTopic, i18n.Text{Vi: "Chưa báo sức khỏe", En: "No health record"}, i18n.Text{
		Vi: "Máy chạy bản cũ nên không báo ổ đĩa và sao lưu. Hãy cập nhật chương trình.",
		En: "An old version reports neither disk nor backups. Update the program."}},
	{Unchecked, Unknown, machineTopic, i18n.Text{Vi: "Chưa kiểm tra", En: "Not checked yet"}, i18n.Text{}},
	{Problem(stations.Succeeded), Retired, stateTopic, i18n.Text{Vi: "Đã có trạm kế nhiệm", En: "Has a successor"}, i18n.Text{
		Vi: "Từ {month} số liệu lấy ở trạm số {new}; các tháng trước vẫn lấy ở sổ này. Không ai phải làm gì.",
		En: "From {month}, figures come from station {new}; earlier months come from this book. No action is needed."}},
	{Former, Retired, stateTopic, i18n.Text{Vi: "Không còn thuộc khu vực", En: "No longer in the district"}, i18n.Text{
		Vi: "Trạm đã đóng hoặc chuyển đi. Máy này vẫn chuyển nốt các tệp của trạm.",
		En: "The station is closed or has moved. This server still forwards its remaining files."}},
}

func indexOf(p Problem) int {
	return slices.IndexFunc(kinds, func(k kind) bool { return k.problem == p })
}

// Problems returns every value of Problem, the most urgent first.
func Problems() (list []Problem) {
	for _, k := range kinds {
		list = append(list, k.problem)
	}
	return list
}

// place returns a number that is lower for a more urgent finding.
func (f Finding) place() int {
	if f.Problem == DistrictCutOff || f.Problem == Problem(stations.Silent) { // anything may have happened, so it precedes the warnings
		return len(kinds) + indexOf(f.Problem)
	}
	return 2*len(kinds)*slices.Index(Levels, f.Level) + indexOf(f.Problem)
}

// Advice says who must do what about a problem of s. It is empty if p is no problem.
func (s *Station) Advice(p Problem) i18n.Text {
	i := indexOf(p)
	if i < 0 {
		return i18n.Text{}
	}
	if s.ReturnLost && p == Problem(stations.Revoked) {
		return i18n.Text{
			Vi: "Tỉnh đã khôi phục về trước lần trả sổ. Gọi trưởng trạm, rồi làm lại “Máy mới” với khóa gốc. Trạm giữ nguyên sổ, gõ mã mời ở “Thay khóa của trạm”.",
			En: "The hub was restored from before it returned this book. Call the head, then repeat “New PC” with the authority key (--no-sheet). " +
				"The station keeps its book, and types the invitation in “Replace the station's keys”."}
	}
	if s.Lock == LockOn && (p == Quiet || p == Problem(stations.Silent)) {
		return i18n.Sprintf("%s Trạm có khóa chống trộm: bật máy xong, trưởng trạm hoặc viên chức phải đăng nhập thì trạm mới gửi.",
			"%s The station has a lock: after power-on it sends nothing until the head or an officer logs in.", kinds[i].advice)
	}
	fill := strings.NewReplacer("{old}", fmt.Sprint(s.Predecessor.Old), "{new}", fmt.Sprint(s.Successor.New), "{month}", s.Successor.From.Vi(),
		"{n}", fmt.Sprint(s.Quarantined), "{unsent}", fmt.Sprint(s.Unsent), "{other}", fmt.Sprint(s.Sibling))
	return i18n.Text{Vi: fill.Replace(kinds[i].advice.Vi), En: fill.Replace(kinds[i].advice.En)}
}
