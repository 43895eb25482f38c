package checkpages_test

import (
	"net/http"
	"testing"

	"tramxa/appliance/population"
	"tramxa/localui/stationpages/pagetest"
)

func TestQualityPageShowsCompleteness(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	b := w.Login("nam")
	b.Get("/chat-luong").Is(http.StatusOK).MustContain("Chưa đối chiếu")
	for month, onlyList := range []uint32{9, 3} {
		w.MustRecord(2, population.ListCompared{Source: population.SourceBorderGuard, Office: "Đồn <7>", Event: population.ListDeaths, Date: pagetest.Day(2027, 3, 2),
			From: pagetest.Day(2027, month+1, 1), To: pagetest.Day(2027, month+1, 28), Both: 27, OnlyList: onlyList})
	}
	w.MustRecord(2, population.ListCompared{Source: population.SourcePolice, Event: population.ListDeaths, Date: pagetest.Day(2027, 3, 2),
		From: pagetest.Day(2027, 1, 1), To: pagetest.Day(2027, 1, 28), OnlyList: 24})
	page := b.Get("/chat-luong").Is(http.StatusOK).MustContain("Biên phòng (Đồn &lt;7&gt;)", "02/03/2027", "90,0%", "Các kỳ trước", "75,0%", "chép của nhau", "0 trong 24")
	pagetest.CheckPage(t, page, "vi")
}
