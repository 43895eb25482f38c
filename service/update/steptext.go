package update

import "tramxa/appliance/lib/i18n"

func errTrying(s State) *Refusal {
	p := s.In(s.Trial.Slot)
	return refuse(ReasonTrying, i18n.Sprintf(
		"Phiên bản %s đang được thử. Hãy đợi vài phút cho thử xong rồi làm lại.",
		"version %s is on trial; try again in a few minutes, after it is confirmed or rolled back", p.Version))
}

func lostText(p InstalledBinary) i18n.Text {
	return i18n.Sprintf(
		"Tệp chương trình %s bị mất hoặc bị sửa (có thể do phần mềm diệt vi-rút).",
		"the program file of %s was removed or altered, perhaps by an antivirus", p.Version)
}

func insteadText(p, q InstalledBinary) i18n.Text {
	return i18n.Sprintf(
		"Tệp chương trình %s bị mất hoặc bị sửa (có thể do phần mềm diệt vi-rút); đang chạy %s.",
		"the program file of %s was removed or altered, perhaps by an antivirus; %s runs instead", p.Version, q.Version)
}

func stuckText(p InstalledBinary) i18n.Text {
	return i18n.Sprintf(
		"Không còn tệp chương trình nào nguyên vẹn đọc được dữ liệu. Dữ liệu vẫn nguyên. Hãy cắm USB cập nhật có phiên bản %s trở lên, hoặc cài lại gói.",
		"no intact binary can read the data; the data is untouched; apply a bundle of version %s or later, or reinstall the package", p.Version)
}

func unprovenText(t *Trial) i18n.Text {
	if !t.Last.IsZero() {
		return t.Last
	}
	return i18n.Sprintf(
		"Đã khởi động %d lần nhưng lần nào cũng bị ngắt trước khi thử xong (mất điện hoặc máy bị treo).",
		"it was started %d times and interrupted each time before it was confirmed: the power failed or the machine froze", t.Tries)
}

func userRollbackText() i18n.Text {
	return i18n.Sprintf("Người dùng yêu cầu quay lại phiên bản trước.", "a user rolled it back")
}
