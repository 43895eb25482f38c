package dhis2

import (
	"slices"
	"strings"

	"tramxa/appliance/lib/i18n"
)

// A Cause is a class of errors that have the same remedy.
type Cause string

// The values of Cause.
const (
	CauseUnit       Cause = "unknown_unit"
	CauseElement    Cause = "unknown_element"
	CauseDataSet    Cause = "data_set"
	CauseUnassigned Cause = "not_assigned"
	CauseAccess     Cause = "no_access"
	CauseLocked     Cause = "period_locked"
	CauseApproved   Cause = "approved"
	CausePeriod     Cause = "period_type"
	CauseValue      Cause = "value_type"
	CauseCompulsory Cause = "compulsory"
	CauseLogin      Cause = "login"
	CauseServer     Cause = "server_error"
	CauseNoResponse Cause = "no_response"
	CauseOther      Cause = "other"
)

// A Problem lists the communes that failed for one cause.
type Problem struct {
	Cause    Cause     `json:"cause"`
	Advice   i18n.Text `json:"advice"` // what is wrong and what to do
	Communes []string  `json:"communes"`
	Rows     []string  `json:"rows,omitempty"` // codes of the report rows that DHIS2 named
	Messages []string  `json:"messages"`       // the first messages from the server
}

// causeRules maps conflicts to causes. The codes are those of org.hisp.dhis.feedback.ErrorCode:
// DHIS2 2.43 replaced most of E76xx with E8xxx. The phrases, tried in order, cover other conflicts.
var causeRules = []struct {
	cause   Cause
	codes   string
	phrases []string
}{
	{CauseApproved, "E7642 E8033", []string{"approved"}},
	{CauseLocked, "E7640 E7641 E7643 E7644 E8030 E8031", []string{"locked", "expiry", "not open", "open period", "open future period", "untimely"}},
	{CauseCompulsory, "E7605", []string{"compulsory"}},
	{CauseAccess, "E7601 E7614 E7615 E7616 E7617 E7622 E8010 E8011 E8012", []string{"hierarchy", "write access"}},
	{CauseUnassigned, "E7636 E8022", []string{"assigned"}},
	{CausePeriod, "E7611 E7632 E8021", []string{"period type", "period not valid"}},
	{CauseUnit, "E7603 E7612 E8106 E8107", []string{"unit not found"}},
	{CauseDataSet, "E7600 E7602 E7604 E7631 E7635 E7638 E7639 E8002 E8004 E8005 E8023 E8025 E8032 E8110 E8111", []string{"data set not found", "attribute option combo"}},
	{CauseElement, "E7610 E7613 E7630 E7633 E7634 E8003 E8020 E8024 E8103 E8104 E8108 E8109 E8128", []string{"data element not found", "category option combo", "not part of data"}},
	{CauseValue, "E7618 E7619 E7621 E8120 E8121 E8122 E8123 E8124", []string{"must match data element", "value_not_", "is no valid"}},
}

func (c conflict) cause() Cause {
	for _, r := range causeRules {
		if slices.Contains(strings.Fields(r.codes), c.ErrorCode) {
			return r.cause
		}
	}
	text := strings.ToLower(c.Value)
	for _, r := range causeRules {
		if slices.ContainsFunc(r.phrases, func(phrase string) bool { return strings.Contains(text, phrase) }) {
			return r.cause
		}
	}
	return CauseOther
}

// concerns reports whether the conflict is about the report row of v, the request's value number i.
func (c conflict) concerns(i int, v Value) bool {
	ids := []string{c.Object}
	if cause := c.cause(); cause == CauseElement || cause == CauseValue {
		// An error E80xx lists the indexes of all values, and only its message has the ids at fault.
		if !strings.HasPrefix(c.ErrorCode, "E80") && len(c.Indexes) > 0 && c.Indexes[0] >= 0 {
			return slices.Contains(c.Indexes, i)
		}
		ids = append(ids, strings.FieldsFunc(c.Value, func(r rune) bool { return strings.ContainsRune(" ,`[]", r) })...)
	}
	return slices.Contains(ids, v.Element) || v.Combo != "" && c.ErrorCode != "E8024" && slices.Contains(ids, v.Combo)
}

var advice = map[Cause]i18n.Text{
	CauseUnit: {Vi: "DHIS2 không có mã xã này. Hãy sửa dòng unit của xã trong bảng mã.",
		En: "DHIS2 does not know the commune's id. Correct its unit line in the mapping."},
	CauseElement: {Vi: "Mã chỉ tiêu không đúng hoặc không thuộc biểu trên DHIS2. Hãy sửa hoặc để trống dòng row đó trong bảng mã.",
		En: "A row's id is wrong or not in the data set. Correct or clear its row line in the mapping."},
	CauseDataSet: {Vi: "Mã biểu còn trống hoặc không dùng được. Hãy nhờ người quản trị DHIS2 xem lại dòng dataset trong bảng mã.",
		En: "The data set's id is missing or unusable. Ask the DHIS2 administrator to check the dataset line in the mapping."},
	CauseUnassigned: {Vi: "Trên DHIS2, biểu chưa được giao cho xã có mã này. Hãy xem lại mã xã, hoặc nhờ người quản trị DHIS2 giao biểu.",
		En: "The data set is not assigned to the commune with this id. Check the id, or ask the DHIS2 administrator to assign it."},
	CauseAccess: {Vi: "Tài khoản DHIS2 không có quyền nhập số cho xã hoặc biểu này. Hãy nhờ người quản trị DHIS2 cấp quyền.",
		En: "The DHIS2 account may not enter data for this commune or data set. Ask the DHIS2 administrator for access."},
	CauseLocked: {Vi: "Kỳ này đã khóa hoặc chưa mở trên DHIS2. Hãy nhờ người quản trị DHIS2 mở kỳ cho xã.",
		En: "The period is locked or not yet open in DHIS2. Ask its administrator to open it for the commune."},
	CauseApproved: {Vi: "Số của kỳ này đã được duyệt trên DHIS2. Nếu cần sửa, hãy nhờ người duyệt bỏ duyệt.",
		En: "The period's data is already approved in DHIS2. To change it, ask the approver to withdraw the approval."},
	CausePeriod: {Vi: "Biểu trên DHIS2 không nhận loại kỳ này (tháng, quý, năm). Hãy chọn đúng loại kỳ, hoặc sửa bảng mã.",
		En: "The data set does not take this type of period (month, quarter, year). Choose another period, or correct the mapping."},
	CauseValue: {Vi: "Chỉ tiêu trên DHIS2 không nhận số này. Hãy nhờ người quản trị DHIS2 đặt kiểu “số nguyên dương hoặc 0”.",
		En: "A data element does not take this value. Ask the DHIS2 administrator to set its type to “positive or zero integer”."},
	CauseCompulsory: {Vi: "Biểu trên DHIS2 còn ô bắt buộc chưa có số. Hãy điền mã của chỉ tiêu đó vào bảng mã, hoặc nhập số trên DHIS2.",
		En: "A compulsory field of the data set is empty. Add that row's id to the mapping, or enter the value in DHIS2."},
	CauseLogin: {Vi: "DHIS2 không còn nhận mã truy cập này. Hãy xin mã mới.",
		En: "DHIS2 no longer accepts this token or password. Get a new one."},
	CauseServer: {Vi: "Máy chủ DHIS2 đang bận hoặc bị lỗi. Hãy gửi lại sau; nếu vẫn lỗi, hãy báo người quản trị DHIS2.",
		En: "The DHIS2 server is busy or has failed. Retry later; if it fails again, tell its administrator."},
	CauseNoResponse: {Vi: "DHIS2 ngừng trả lời. Hãy xem lại mạng rồi gửi lại.",
		En: "DHIS2 stopped responding. Check the connection and retry."},
	CauseOther: {Vi: "DHIS2 báo lỗi khác. Hãy gửi nguyên văn thông báo cho người quản trị DHIS2.",
		En: "DHIS2 reports another error. Send its message to the DHIS2 administrator."},
}
