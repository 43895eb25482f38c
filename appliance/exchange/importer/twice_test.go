package importer_test

import (
	"tramxa/appliance/exchange/importer"
)

const (
	brideHeader  = "Thôn;Địa bàn;Hộ số;Họ và tên;Quan hệ;Giới tính;Ngày sinh;Số CCCD\n"
	brideParents = "Làng Kép;1;1;Lê Văn Sơn;Chủ hộ;Nam;22/03/1970\nLàng Kép;1;1;Hồ Thị Bình;Vợ;Nữ;13/08/1973\nLàng Kép;1;1;Lê Thị Mai;Con;Nữ;25/06/2000;#\n"
	brideHusband = "Làng Ốp;2;1;Vũ Văn Bảo;Chủ hộ;Nam;14/02/1998\nLàng Ốp;2;1;Lê Thị Mai;Vợ;Nữ;25/06/2000;#\n"
)

func (s *station) previewOf(file string, answers ...string) *importer.Result {
	s.T.Helper()
	res, err := importer.Preview(s.T.Context(), s.assemble(file, answers...), s.options())
	if err != nil {
		s.T.Fatal(err)
	}
	return res
}

func (s *station) mustUndo(res *importer.Result) {
	s.T.Helper()
	if u, err := s.App.Registrar().UndoOperation(s.T.Context(), 2, res.Op, nil); err != nil || len(u.Findings) > 0 {
		s.T.Fatalf("undo: got %v and %+v, want neither", err, u.Findings)
	}
}
