//go:build e2e

package slippages_test

import (
	"net/http/httptest"
	"testing"

	"tramxa/appliance/population"
	"tramxa/localui/browsertest"
	"tramxa/localui/stationpages/pagetest"
)

func TestProposalsFollowTheMother(t *testing.T) {
	h := browsertest.Start(t, browsertest.Options{}).Open("")
	w := pagetest.New(t, pagetest.WithSlips).WithUsers()
	ids := w.AddFamily() // the daughter is 14, so the forms do not propose her
	w.RecordConfirmed(population.ChildrenReported{Person: ids[2], Date: pagetest.Day(2027, 1, 1), Total: 2, Sons: 1, Daughters: 1})
	token, _, err := w.Auth.Login(t.Context(), "huong", pagetest.Password, "127.0.0.1")
	if err != nil {
		t.Fatal(err)
	}
	srv := httptest.NewServer(pagetest.WithSession(w.Pages, token, nil))
	defer srv.Close()
	retype := func(selector, text string) {
		h.Eval(`{ const el = document.querySelector("` + selector + `"); el.focus(); el.select(); document.execCommand("delete"); } ""`)
		if text != "" {
			h.Write(text)
		}
	}

	h.Go(srv.URL + w.SlipURL())
	h.WaitFocus("[form=f1][name=ho]")
	h.Write("12")
	h.Press("Tab")
	const order = `"[" + document.querySelector("[form=f1][name=order]").value + "]"`
	h.Until(order, "[3]")
	for _, c := range []struct{ mother, want string }{{"3", "[1]"}, {"2", "[3]"}, {"Lê Thị Xa", "[]"}, {"2", "[3]"}, {"", "[]"}} {
		retype("[form=f1][name=nguoi]", c.mother)
		h.Press("Tab")
		h.Until(order, c.want)
	}
	retype("[form=f1][name=order]", "5")
	retype("[form=f1][name=nguoi]", "2")
	h.Press("Tab")
	h.Until(`document.querySelector("[form=f1][name=nguoi]").value`, "Trần Thị Bình")
	h.Until(order, "[5]")

	h.Go(srv.URL + "/ghi/sinh?ho=" + ids[0].String())
	h.WaitPage("/ghi/sinh", "[role=combobox]")
	h.WaitLoaded()
	const (
		mother = "[data-field='child.mother'] [role=combobox]"
		values = `JSON.stringify(["order", "child.father", "child.relation"].map((n) => document.querySelector("#form").elements[n].value).join())`
	)
	proposed := `"3,` + ids[1].String() + `,3"`
	h.Until(values, proposed)
	retype(mother, "Binh")
	h.Until(values, `",,"`)
	h.Until(`document.querySelector("[data-field='child.mother'] [aria-selected=true]")?.innerText ?? ""`, "Trần Thị Bình")
	h.Press("Enter")
	h.Until(values, proposed)
	h.Until(`document.querySelector("[data-field='child.father'] [role=combobox]").value`, "Nguyễn Văn An")
	retype("[name=order]", "5")
	retype(mother, "Chi")
	h.Until(values, `"5,,"`)
}
