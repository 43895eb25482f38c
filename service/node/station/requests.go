package station

import (
	"bytes"
	"context"

	"tramxa/appliance/lib/i18n"
	"tramxa/replication/districtbackup"
	"tramxa/replication/orders"
	"tramxa/service/node/recovery/diagnosis"
)

// execute carries out a request of the province. Its result has no personal data.
func (n *Node) execute(ctx context.Context, kind orders.Kind) (r orders.Result, bundle []byte) {
	ok := true
	var err error
	switch kind {
	case orders.Diagnosis:
		var b bytes.Buffer
		if err = n.writeBundle(ctx, &b, orders.MaxBundle); err == nil {
			bundle = b.Bytes()
		}
	case orders.Connection:
		test := n.Uplink.CheckConnection(ctx)
		ok, r.Detail = test.OK, test.Advice
		if test.Warning.Vi != "" {
			r.Detail = i18n.Text{Vi: r.Detail.Vi + " " + test.Warning.Vi, En: r.Detail.En + " " + test.Warning.En}
		}
	case orders.Backup:
		ok, r.Detail, err = n.backUpOnRequest(ctx)
		if n.Uplink.Metered() && !n.Uplink.BacksUpToDistrict() && n.Uplink.BackupTarget(districtbackup.Settings{}, nil) != nil {
			r.Detail.Vi += " Mạng tính tiền nên trạm không sao lưu lên khu vực."
			r.Detail.En += " The connection is metered, so the district gets no backup."
		}
	case orders.Verify:
		if ok, r.Detail, err = n.verifyOnRequest(ctx); !ok {
			n.RunChecks(ctx) // so that dismissing the request does not hide the damage
		}
	}
	if err != nil {
		cause := n.redactor(ctx).Redact(err.Error())
		r.Detail = i18n.Text{Vi: r.Detail.Vi + " (" + cause + ")", En: r.Detail.En + " (" + cause + ")"}
	}
	r.Outcome = orders.Done
	if !ok || err != nil {
		r.Outcome = orders.Failed
	}
	return r, bundle
}

func (n *Node) backUpOnRequest(ctx context.Context) (done bool, _ i18n.Text, _ error) {
	s, err := n.backups()
	if err != nil {
		return false, i18n.Text{}, err
	}
	st, err := s.RunOnce(ctx)
	switch {
	case err != nil && len(st.Places) == 0:
		return false, i18n.Text{Vi: "Trạm chưa có nơi sao lưu. Hãy cắm USB và chọn ở trang Sao lưu, cập nhật.", En: "There is no backup target. Plug in a USB drive and choose it on the Backups page."}, nil
	case err != nil:
		return false, i18n.Text{Vi: "Có nơi chưa sao lưu được. Hãy xem trang Sao lưu, cập nhật của trạm.", En: "Not every target has the backup. See the station's Backups page."}, err
	case !st.VerifiedOnOtherDrive():
		return true, i18n.Text{Vi: "Đã sao lưu, nhưng chỉ trên ổ của máy. Hãy cắm USB sao lưu.", En: "Backed up, but only to the PC's own disk. Plug in the USB drive."}, nil
	}
	return true, i18n.Text{Vi: "Đã sao lưu và kiểm tra bản sao.", En: "Backed up and verified."}, nil
}

func (n *Node) verifyOnRequest(ctx context.Context) (whole bool, _ i18n.Text, _ error) {
	end, err := n.Tasks.Begin("verify")
	if err != nil {
		return false, i18n.Text{}, err
	}
	defer end()
	d, err := diagnosis.Verify(ctx, n.Store())
	if err != nil {
		return false, i18n.Text{}, err
	} else if d.Whole {
		return true, i18n.Text{Vi: "Sổ nguyên vẹn.", En: "The book is intact."}, nil
	}
	return false, i18n.Sprintf("Dữ liệu có lỗi (đoạn nhật ký: %d, tệp: %d). Kỹ thuật viên chạy “tramxa doctor” tại trạm.",
		"The data is damaged (journal ranges: %d, files: %d). Run 'tramxa doctor' at the station.", len(d.Damage)+len(d.Lost), len(d.Items)+len(d.Bad)), nil
}
