package checkpages_test

import (
	"net/url"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/registrar"
	"tramxa/localui/stationpages/pagetest"
)

func TestOverwrittenRecordIsSeparated(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	ids := unlinked(w, 1)
	b, r := w.Login("nam"), w.App.Registrar()
	op, err := r.BeginOperation(t.Context(), 2, population.OperationBegun{What: "import", Source: "<b>.csv"})
	if err != nil {
		t.Fatal(err)
	}
	change := population.InformationChanged{Person: ids[4], Changed: []population.Field{population.FieldName, population.FieldBorn},
		To: population.Facts{Name: "Tô Gia Húy", Born: pagetest.Day(2020, 4, 15)}, Date: pagetest.Day(2027, 1, 1)}
	if a, err := r.Record(t.Context(), 2, registrar.Command{Op: op, Entries: []population.Entry{change}, ConfirmAll: "nhập"}); err != nil || a.Status != registrar.StatusRecorded {
		t.Fatalf("got %+v, %v, want a recorded change", a, err)
	}
	b.Get("/ghi-de").MustContain("Tô Gia Huy", "03/02/2016", "Tô Gia Húy", "15/04/2020", "&lt;b&gt;.csv")
	b.Get("/").MustContain(`href="/ghi-de"`)
	form := url.Values{"nguoi": {ids[4].String()}, "la": {"hai"}}
	b.Post("/ghi-de", form).MustContain("Đã lưu", "Không có ai bị ghi đè")
	b.Get("/ho/"+ids[0].String()).MustContain("Tô Gia Huy", "Tô Gia Húy")
	b.Post("/ghi-de", form).MustContain("không còn trong danh sách")
	if strings.Contains(b.Get("/").Body, "/ghi-de") {
		t.Error("home page: got a line for overwritten records, want none")
	}
}
