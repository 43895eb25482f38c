package pagetest

import (
	"net/http"
	"sync/atomic"

	"tramxa/appliance/exchange/communes"
	"tramxa/localui"
	"tramxa/localui/stationpages"
)

// A small national list with synthetic communes, and the table of their former names.
const (
	CommunesCSV = `province_code,province,commune_code,kind,name
52,Gia Lai,23764,Xã,Ia Grai
52,Gia Lai,90001,Xã,Ia Mây
52,Gia Lai,90002,Xã,Tân Sương
66,Đắk Lắk,90005,Xã,Tân Sương
15,Lào Cai,90006,Phường,Lào Mây
`
	FormerCSV = `old_province,old_district,old_commune,new_province_code,new_commune_code,new_commune
Tỉnh Gia Lai,Huyện Sông Mây,Xã Ia Gió,52,90001,Xã Ia Mây
Tỉnh Gia Lai,Huyện Sông Mây,Xã Ia Gió,52,90002,Xã Tân Sương
Tỉnh Phú Yên,Huyện Cát Vàng,Xã Đồi Thông,66,90005,Xã Tân Sương
`
)

type memoryCommunes struct{ list atomic.Pointer[communes.List] }

func (m *memoryCommunes) Lists() (merged, local *communes.List) { return m.list.Load(), m.list.Load() }

func (m *memoryCommunes) SetLocal(l *communes.List) error {
	m.list.Store(l)
	return nil
}

// WithCommunes lets the station import a list of communes.
func WithCommunes(_ *Station, o *stationpages.Options) { o.Communes = new(memoryCommunes) }

// ImportCommunes uploads CommunesCSV and FormerCSV.
func (b *Browser) ImportCommunes() *Browser {
	b.Station.T.Helper()
	for _, file := range []string{CommunesCSV, FormerCSV} {
		b.PostFile(localui.CommunesPath, "xa.csv", file).Is(http.StatusOK)
	}
	return b
}
