// Package join redeems invitations at the hub's enrollment endpoint: for a new station, or
// for a station's new keys. The setup pages and the commands both use it.
// [ExplainError] converts errors that a user can fix to an *i18n.Error with instructions.
package join

import (
	"errors"
	"fmt"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/lib/typedcode"
	"tramxa/appliance/recovery/backups"
	"tramxa/replication/district"
	"tramxa/replication/enrolment"
	"tramxa/replication/netcheck"
	"tramxa/replication/spoke"
	"tramxa/replication/tunnel"
	"tramxa/service/node/process/cliout"
)

var messages = map[enrolment.Error]i18n.Text{
	enrolment.ErrCode: typedcode.WithAdvice("Mã mời gồm số trạm và ba nhóm bốn ký tự, ví dụ 7-K3QD-9XMA-T2WF. Xem lại trên giấy mời.",
		"An invitation's code is the station's number and three groups of four characters, such as 7-K3QD-9XMA-T2WF. Look at the invitation again."),
	enrolment.ErrAddress: {Vi: "Cần địa chỉ máy chủ tỉnh kèm cổng, ví dụ 10.0.0.1:8492. Trên giấy không có thì hỏi tỉnh.",
		En: "The address of the province's server is needed, with its port, such as 10.0.0.1:8492. If the printout has none, ask the province."},
	enrolment.ErrUnreachable: {Vi: "Không gọi được máy chủ tỉnh. Xem lại địa chỉ và đường mạng, rồi thử lại.",
		En: "The province's server cannot be reached. Check the address and the network, then try again."},
	enrolment.ErrProof: typedcode.WithAdvice("Mã không khớp với máy chủ ở địa chỉ này. Xem lại từng ký tự và địa chỉ; nếu tỉnh đã cấp mã mới thì dùng mã mới.",
		"The code does not fit the server at this address. Check each character and the address; if the province has made a newer code, use that."),
	enrolment.ErrNotInvited: typedcode.WithAdvice("Tỉnh không có giấy mời cho số trạm này, hoặc đã thu hồi. Xem lại số ở đầu mã, hoặc xin tỉnh giấy mời mới.",
		"The province has no invitation for this station number, or has withdrawn it. Check the number that the code begins with, or ask for a new one."),
	enrolment.ErrUsed: {Vi: "Một máy khác đã dùng giấy mời này. Hãy báo tỉnh ngay và xin giấy mời mới.",
		En: "Another PC has used this invitation. Tell the province at once and ask for a new one."},
	enrolment.ErrExpired: {Vi: "Giấy mời đã hết hạn. Đề nghị tỉnh bấm “Cấp lại” ở trang Trạm và đọc mã mới.",
		En: "The invitation has expired. Ask the province to press “Renew” on its page of stations and to read you the new code."},
	enrolment.ErrSuspended: {Vi: "Giấy mời không còn dùng được vì máy chủ tỉnh vừa được khôi phục. Đề nghị tỉnh bấm “Cấp lại” ở trang Trạm và đọc mã mới.",
		En: "The invitation is suspended because the hub was restored. Ask the province to press “Renew” on its page of stations and to read you the new code."},
	enrolment.ErrMismatch: {Vi: "Giấy mời này dành cho số trạm hoặc xã khác. Đọc cho tỉnh số trạm và mã xã của máy này để xin đúng giấy mời.",
		En: "This invitation is for another station number or commune. Tell the province this PC's number and commune, and ask for one that fits."},
	enrolment.ErrUnknown: {Vi: "Tỉnh không có trạm mang số này. Xem lại dòng “Số trạm” trên phiếu.",
		En: "The province has no station of this number. Look at the number on the sheet again."},
	enrolment.ErrClosed: {Vi: "Tỉnh đã đóng hẳn trạm này. Hãy xin tỉnh giấy mời cho trạm kế nhiệm.",
		En: "The province has closed this station for good. Ask for an invitation for a successor."},
	enrolment.ErrBound: {Vi: "Tỉnh chưa cho thay máy. Trưởng trạm gọi tỉnh, đề nghị bấm “Không mất cắp” ở mục “Máy mới” (nếu máy cũ chỉ hỏng); xong thì thử lại ở đây.",
		En: "The province has not let a new PC in yet. If the old one is only broken, the head asks the province to press “Not stolen” under “New PC” " +
			"('tramxa hub station new-pc N'); then try again here."},
	enrolment.ErrRevoked: {Vi: "Tỉnh đã thu hồi khóa của trạm. Xin tỉnh giấy mời thay khóa, rồi chọn “Máy cũ bị mất cắp”.",
		En: "The station's keys are revoked. Ask the province for an invitation for new keys, then choose “The old PC was stolen” (--invitation)."},
	enrolment.ErrForNewKeys: {Vi: "Trạm này đã có sổ; giấy mời dùng để thay khóa. Máy mới: chọn “Máy cũ bị mất cắp”. Máy đã có sổ: mở “Thay khóa của trạm”.",
		En: "This station exists, and its invitation is for new keys. On a new PC, choose “The old PC was stolen” ('tramxa station return --invitation'); " +
			"on one that has the book, “Replace the station's keys” ('tramxa station rekey')."},
	enrolment.ErrNoKeys: {Vi: "Máy cũ chưa kịp gửi khóa lên tỉnh. Hãy khôi phục từ USB sao lưu; không có USB thì xin tỉnh trả sổ không cần phiếu.",
		En: "The old PC never stored its keys with the province. Restore from a USB backup; without one, ask the province to return the book without the sheet."},
	enrolment.ErrBusy: {Vi: "Máy chủ tỉnh chưa trả lời được lúc này. Vài phút nữa thử lại; vẫn thế thì gọi tỉnh.",
		En: "The province's servers cannot respond now. Try again in a few minutes; if the problem persists, call the province."},
	enrolment.ErrOtherDistrict: {Vi: "Tỉnh đã xếp trạm này vào khu vực khác. Dùng địa chỉ của khu vực ấy, hoặc đề nghị tỉnh xếp lại.",
		En: "The province has assigned this station to another district. Use that district's address, or ask the province to assign it here."},
	enrolment.ErrUnsupported: {Vi: "Máy ở địa chỉ này không nhận giấy mời hay phiếu khôi phục. Xem lại cổng; nếu đúng thì tỉnh cần cập nhật chương trình.",
		En: "The server at this address does not accept invitations or recovery sheets. Check the port; if it is right, the province must update its software."},
}

// ExplainError converts an error that the user can fix to a bilingual message with an exit code. It
// returns other errors unchanged.
func ExplainError(err error) error {
	var typo *backups.CodeError
	var why enrolment.Error
	var text i18n.Text
	switch {
	case errors.As(err, &typo) && typo.Group == 0:
		text = i18n.Text{Vi: "Mã khôi phục gồm năm nhóm, mỗi nhóm năm ký tự. Xem lại trên phiếu. " + typedcode.AdviceVi, En: typo.Error()}
	case typo != nil:
		text = i18n.Text{Vi: fmt.Sprintf("Mã khôi phục chưa đúng (nhóm %d). Xem lại trên phiếu. %s", typo.Group, typedcode.AdviceVi), En: typo.Error()}
	case errors.Is(err, backups.ErrWrongCode):
		text = i18n.Text{Vi: "Mã này không mở được khóa của trạm: đây là phiếu của trạm khác, hoặc phiếu cũ. Xem lại số trạm, hoặc tìm phiếu mới nhất. " + typedcode.AdviceVi,
			En: backups.ErrWrongCode.Error()}
	case errors.Is(err, spoke.ErrRevoked):
		text = messages[enrolment.ErrRevoked]
	case errors.Is(err, spoke.ErrFenced):
		text = messages[enrolment.ErrBound]
	case errors.As(err, &why) && messages[why].Vi != "":
		text = messages[why]
		if errors.As(err, new(*tunnel.Error)) {
			return cliout.UnreachableError(&i18n.Error{Text: netcheck.Explain(err).Advice, Err: err}, err.Error())
		}
	case district.RelayErrors[why] != nil:
		text = district.RelayErrors[why].Text
	default:
		return err
	}
	said := &i18n.Error{Text: text}
	switch {
	case IsTemporary(err):
		return cliout.UnreachableError(said, err.Error())
	case why == enrolment.ErrCode || why == enrolment.ErrAddress:
		return &cliout.ExitError{Err: said, Code: cliout.ExitUsage}
	}
	return &cliout.ExitError{Err: said, Code: cliout.ExitRefused}
}

// IsTemporary reports whether an enrollment error may disappear on a retry.
func IsTemporary(err error) bool {
	return errors.Is(err, enrolment.ErrUnreachable) || errors.Is(err, enrolment.ErrBusy) || errors.Is(err, enrolment.ErrCutOff) ||
		errors.Is(err, enrolment.ErrRelayLimit)
}
