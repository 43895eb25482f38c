package apinames

import "testing"

func TestRead(t *testing.T) {
	const want = `json program.common
	.at string
json program.output
	.key base64
	.seconds number
json program.status
	.at string
	.next object
	.rows []object
	.rows[].Count integer
	.trusted bool optional
routes program
	/live
	GET /ho.csv
	GET /ho.pdf
	POST /ho/{}
`
	if got, err := Read("testdata/program"); err != nil || got.String() != want {
		t.Errorf("got error %v and\n%swant\n%s", err, got, want)
	}
}

func TestMissing(t *testing.T) {
	const field, other = "json a.T\n\t.ok bool\n", "json a.U\n\t.ok bool\n"
	for _, test := range []struct{ name, released, current, want string }{
		{"added field", field, field + "\t.n integer", ""},
		{"renamed field", field, "json a.T\n\t.good bool\n" + other, field},
		{"other type", field, "json a.T\n\t.ok string", field},
		{"newly optional", field, "json a.T\n\t.ok bool optional", field},
		{"no longer optional", "json a.T\n\t.ok bool optional", field, ""},
		{"renamed owner", field, other, ""},
		{"removed owner", field + other, other, field},
	} {
		if got := Parse(test.current).Missing(Parse(test.released)).String(); got != test.want {
			t.Errorf("%s: got %q, want %q", test.name, got, test.want)
		}
	}
}
