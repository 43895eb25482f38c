//go:build e2e

package phonesite_test

import (
	"fmt"
	"net/http/httptest"
	"os"
	"strings"
	"testing"

	"tramxa/localui/phonesite"
)

// keypadScript types into the app's fields on 4 January 2027. The key < is Backspace.
const keypadScript = `(async () => {
	const {field} = await import('/fields.js'), {Questions} = await import('/questions.js');
	const work = {today: () => ({d: 4, m: 1, y: 2027}), thisMonth: () => '2027-01'};
	const press = (el, keys, button) => {
		document.body.append(el);
		el.querySelector('input').focus();
		for (const key of keys) document.execCommand(key === '<' ? 'delete' : 'insertText', false, key);
		if (button) [...el.querySelectorAll('button')].find((b) => b.textContent.includes(button)).click();
	};
	window.typeDate = (no, name, keys, button) => {
		const f = field({name, kind: 'date', label: ''}, {work, table: {no}});
		press(f.el, keys, button);
		return f.el.querySelector('input').value + ' = ' + (f.wants() ? 'refused' : f.get());
	};
	window.typeAnswer = (type, keys, button) => {
		const questions = new Questions(work, {items: [{name: 'q', type, label: 'q'}]}, {});
		press(questions.el, keys, button);
		return questions.inputs().q;
	};
	const {tables} = await (await fetch('/forms.json')).json(), {invitationForm} = await import('/start.js');
	window.typeEverywhere = (kind, keys) => {
		const values = tables.flatMap((table) => table.columns.filter((c) => c.kind === kind).map((column) => {
			const f = field(column, {work, table});
			press(f.el, keys);
			return f.wants() ? 'refused in table ' + table.no + ', ' + column.name : f.get();
		}));
		return [...new Set(values)].join('; ');
	};
	window.typeCode = (keys) => new Promise((resolve) => {
		const form = invitationForm({}), alert = form.querySelector('[role=alert]');
		new MutationObserver(() => resolve(alert.textContent)).observe(alert, {childList: true});
		press(form, keys, 'Mở giấy mời');
	});
	return '';
})()`

func TestKeypadOfDigits(t *testing.T) {
	site, err := phonesite.NewSite(nil)
	if err != nil {
		t.Fatal(err)
	}
	srv := httptest.NewServer(site)
	defer srv.Close()
	tab := start(t, "").Open(srv.URL)
	tab.Eval(keypadScript)
	for _, tt := range []struct {
		table                      int
		column, keys, want, button string
	}{
		{3, "date", "2012", "20/12 = 20/12/2026", ""},
		{1, "child.born", "1912", "19/12 = 19/12/2026", ""},
		{3, "date", "20122026", "20/12/2026 = 20/12/2026", ""},
		{3, "date", "20122<<1", "20/11 = 20/11/2026", ""},
		{3, "date", "5/12/2026", "5/12/2026 = 05/12/2026", ""},
		{3, "date", "12/2026", "12/2026 = 12/2026", ""},
		{3, "date", "1012026", "10/12/026 = refused", ""},
		{3, "date", "2005", "2005 = refused", ""},
		{7, "date", "2012", "2012 = refused", ""},
		{7, "date", "2012", "00/00/2012 = 00/00/2012", "Năm 2012"},
		{7, "date", "2012", "20/12/2026 = 20/12/2026", "ngày 20 tháng 12"},
		{9, "due", "2007", "20/07 = 20/07/2027", ""},
		{4, "member.born", "2012", "2012 = 2012", ""},
		{4, "member.born", "031950", "03/1950 = 03/1950", ""},
		{4, "member.born", "19051990", "19/05/1990 = 19/05/1990", ""},
	} {
		call := fmt.Sprintf("typeDate(%d, %q, %q, %q)", tt.table, tt.column, tt.keys, tt.button)
		if got := tab.Eval(call); got != tt.want {
			t.Errorf("%s: got %q, want %q", call, got, tt.want)
		}
	}
	for _, tt := range []struct{ kind, keys, want, button string }{
		{"decimal", "3,5", "3.5", ""},
		{"decimal", "3.5", "-3.5", "±"},
		{"integer", "2", "-2", "±"},
		{"integer", "-2", "2", "±"},
		{"date", "20122026", "2026-12-20", ""},
		{"date", "2012", "2026-12-20", "ngày 20"},
	} {
		call := fmt.Sprintf("typeAnswer(%q, %q, %q)", tt.kind, tt.keys, tt.button)
		if got := tab.Eval(call); got != tt.want {
			t.Errorf("%s: got %q, want %q", call, got, tt.want)
		}
	}
	for _, tt := range []struct{ kind, keys, want string }{
		{"date", "20122026", "20/12/2026"},
		{"date", "122026", "12/2026"},
		{"number", "052184000123", "052184000123"},
	} {
		call := fmt.Sprintf("typeEverywhere(%q, %q)", tt.kind, tt.keys)
		if got := tab.Eval(call); got != tt.want {
			t.Errorf("%s: got %q, want %q", call, got, tt.want)
		}
	}
	vectors, err := os.ReadFile("../../appliance/fieldwork/phonemsg/testdata/unikey.txt")
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(vectors)) {
		call := fmt.Sprintf("typeCode(%q)", strings.Fields(line)[1])
		if got := tab.Eval(call); !strings.Contains(got, "UniKey") {
			t.Errorf("%s: got %q, want advice about UniKey", call, got)
		}
	}
}
