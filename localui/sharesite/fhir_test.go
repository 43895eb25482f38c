package sharesite_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui/sharesite"
	"tramxa/replication/derived"
	"tramxa/replication/province/agency"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/staff"
)

var healthRecords = agency.Grant{Communes: []string{"99001"}, FHIR: true}

// resource has the members of FHIR resources that the tests read.
type resource struct {
	ResourceType, ID string
	Active           bool
	Total            int
	Link             []struct{ Relation, URL string }
	Entry            []struct{ Resource resource }
	Issue            []struct{ Code string }
}

func (r resource) ids() (ids []string) {
	for _, e := range r.Entry {
		ids = append(ids, e.Resource.ID)
	}
	return ids
}

// fhir sends a request such as "GET Patient" and checks the status. A POST sends the query as its body.
func (w *fixture) fhir(t *testing.T, status int, request, secret string, prefer ...string) (r resource, body []byte) {
	t.Helper()
	method, path, _ := strings.Cut(request, " ")
	form := ""
	if method == http.MethodPost {
		path, form, _ = strings.Cut(path, "?")
	}
	req, answer := httptest.NewRequest(method, sharesite.FHIRPath+"/"+path, strings.NewReader(form)), httptest.NewRecorder()
	req.Header.Set("Authorization", "Bearer "+secret)
	req.Header["Prefer"] = prefer
	req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	w.site.ServeHTTP(answer, req)
	body = answer.Body.Bytes()
	if kind := answer.Header().Get("Content-Type"); answer.Code != status || !strings.HasPrefix(kind, "application/fhir+json") {
		t.Fatalf("%s: got %d, %s, want %d and FHIR\n%.500s", request, answer.Code, kind, status, body)
	}
	must(t, json.Unmarshal(body, &r))
	if failed := r.ResourceType == "OperationOutcome" && r.Issue[0].Code != ""; failed != (status != http.StatusOK) {
		t.Fatalf("%s: got %s, want an OperationOutcome only for an error", request, body)
	}
	return r, body
}

func TestFHIRLinksFollowForwardedProto(t *testing.T) {
	w := newFixture(t)
	for proto, scheme := range map[string]string{"": "http", "https": "https"} {
		r, answer := httptest.NewRequest(http.MethodGet, sharesite.FHIRPath+"/metadata", nil), httptest.NewRecorder()
		r.Header.Set("X-Forwarded-Proto", proto)
		w.site.ServeHTTP(answer, r)
		if got, want := answer.Body.String(), scheme+"://example.com"+sharesite.FHIRPath; !strings.Contains(got, want) {
			t.Errorf("proto %q: got %s, want %s in it", proto, got, want)
		}
	}
}

// residents returns the usual residents in a station's register.
func (w *fixture) residents(t *testing.T, s journal.Station) (list []*population.Person) {
	must(t, w.Hub.Register(s, func(v *register.View) error {
		return v.Persons(func(p *population.Person) bool {
			if p.Active() && !p.IsVisitor() {
				list = append(list, p)
			}
			return true
		})
	}))
	return list
}

// The persons that addCases registers.
const (
	living = iota
	duplicate
	dead
	departed
	visitor
	annulled
)

// addCases adds a person of each kind to the first commune, and returns their ids.
func (w *fixture) addCases(t *testing.T) (ids [annulled + 1]population.ID) {
	first, day, month := w.residents(t, 1)[0], w.Today, w.Last+1
	for i, f := range []population.Facts{
		living:    {Name: "Rơ Châm H'Blơ̆", Sex: population.Female, Born: population.Date{Year: 1990, Month: 3, Day: 5}, Ethnicity: 10, Number: "064190000001", Insurance: "DT2646420000001"},
		duplicate: {Name: "Rơ Châm Blơ", Sex: population.Female, Born: population.Date{Year: 1990}, Number: "064190000001"},
		dead:      {Name: "Siu Thă", Sex: population.Male, Born: population.Date{Year: 1946, Month: 1}, Number: "230000001"},
		departed:  {Name: "Lê An"},
		visitor:   {Name: "Trần Khách", Residence: population.ResVisitor, Number: "064190000002"},
		annulled:  {Name: "Ghi Nhầm"},
	} {
		ids[i] = population.NewID(first.ID.Mint(), uint32(900_000+i))
		w.Write(1, population.PersonRegistered{Household: first.Household(), Member: population.Member{ID: ids[i], Facts: f}, Date: day, Period: month})
	}
	head, _ := w.Stations[0].Head(journal.LaneRegister)
	w.Write(1, population.Annulment{First: uint64(head), Last: uint64(head)},
		population.SamePerson{Canonical: ids[living], Other: ids[duplicate], Date: day, Period: month},
		population.Death{Person: ids[dead], Date: day, Period: month},
		population.Departure{Persons: []population.ID{ids[departed]}, Household: first.Household(), To: "Hà Nội", Date: day, Period: month})
	return ids
}

func TestFHIR(t *testing.T) {
	w := newFixture(t)
	ids := w.addCases(t)
	t.Run("resources", func(t *testing.T) { w.fhirResources(t, ids[:]) })
	t.Run("search", func(t *testing.T) { w.fhirSearch(t, ids[:]) })
	t.Run("counts", func(t *testing.T) { w.fhirCounts(t, ids[dead]) })
	t.Run("cost", func(t *testing.T) { w.fhirCost(t, ids[dead]) })
	t.Run("lenient", w.fhirLenient)
	t.Run("a corrected number", func(t *testing.T) { w.fhirCorrected(t, ids[dead]) })
	t.Run("tokens", func(t *testing.T) { w.fhirTokens(t, ids[living]) })
	t.Run("paging while the book changes", w.fhirPaging)
	t.Run("a divided book", w.fhirDivided)
}

func (w *fixture) fhirResources(t *testing.T, ids []population.ID) {
	const name = "testdata/patients.json"
	token := w.issue(t, healthRecords)
	var got bytes.Buffer
	for _, id := range ids[:visitor] {
		_, body := w.fhir(t, http.StatusOK, "GET Patient/"+id.String(), token.Secret)
		got.Write(body)
		if lines := w.trail(t, token, id.String()); len(lines) != 1 || !lines[0].Person {
			t.Errorf("got the audit entries %+v, want one that names %s", lines, id)
		}
	}
	if *update {
		must(t, os.WriteFile(name, got.Bytes(), 0o600))
	}
	if want, err := os.ReadFile(name); err != nil || !bytes.Equal(got.Bytes(), want) {
		t.Errorf("got\n%s\nwant %s (%v)", &got, name, err)
	}
	w.fhir(t, http.StatusNotFound, "GET Patient/"+ids[visitor].String(), token.Secret)
	w.fhir(t, http.StatusGone, "GET Patient/"+ids[annulled].String(), token.Secret)
}

func (w *fixture) fhirSearch(t *testing.T, ids []population.ID) {
	const sid, hl7 = "identifier=http://fhir.ehealth.gov.vn/core/sid/", "http://fhir.hl7.org.vn/core/sid/"
	token := w.issue(t, healthRecords)
	for query, kinds := range map[string][]int{
		sid + "national_id|064190000001":                                                      {living, duplicate},
		sid + "national_id|064190000001&active=true":                                          {living},
		sid + "citizen_id|064190000001":                                                       nil,
		sid + "citizen_id|230000001":                                                          {dead},
		sid + "insurance_number|6420000001":                                                   {living},
		"identifier=DT2646420000001":                                                          {living},
		"identifier=230000001":                                                                {dead},
		"identifier=|230000001":                                                               nil,
		"identifier=064190000002":                                                             nil,
		"identifier=Siu":                                                                      nil,
		"_id=" + ids[departed].String():                                                       {departed},
		"identifier=" + hl7 + "cccd|064190000001":                                             {living, duplicate},
		"identifier=" + hl7 + "cmnd|230000001":                                                {dead},
		"identifier=" + hl7 + "bhyt|6420000001":                                               {living},
		"identifier=" + hl7 + "bhyt|064190000001":                                             nil,
		"identifier=230000001," + hl7 + "bhyt|6420000001,064190000001,1":                      {living, duplicate, dead},
		"identifier=230000001%5C,6420000001":                                                  nil,
		"identifier=064190000001&active=true,false&_summary=false":                            {living, duplicate},
		"identifier=064190000001&_id=" + ids[duplicate].String():                              {duplicate},
		"_id=" + ids[dead].String() + ",x," + ids[living].String() + "," + ids[dead].String(): {living, dead},
		"_id=x": nil,
		"_id=":  nil,
	} {
		var want []string
		for _, kind := range kinds {
			want = append(want, ids[kind].String())
		}
		for _, request := range []string{"GET Patient?", "POST Patient/_search?"} {
			if got, _ := w.fhir(t, http.StatusOK, request+query, token.Secret); !slices.Equal(got.ids(), want) || got.Total != len(want) {
				t.Errorf("%s%s: got %v of %d, want %v", request, query, got.ids(), got.Total, want)
			}
		}
	}
	if got := w.trail(t, token, "064190000001"); got != nil {
		t.Errorf("got the audit entries %+v, want none with a personal number", got)
	}
	if got, _ := w.fhir(t, http.StatusOK, "GET Patient?commune=99001&_count=0", token.Secret); got.Total != len(w.residents(t, 1)) || got.Entry != nil || len(got.Link) != 1 {
		t.Errorf("got %+v, want only the total %d", got, len(w.residents(t, 1)))
	}
	former, _ := w.fhir(t, http.StatusOK, "GET Patient?commune=99001&active=false&_cursor="+ids[living].String(), token.Secret)
	if want := []string{ids[duplicate].String(), ids[dead].String(), ids[departed].String()}; !slices.Equal(former.ids(), want) {
		t.Errorf("got the former residents %v, want %v", former.ids(), want)
	}
	for status, requests := range map[int][]string{
		http.StatusBadRequest: {"GET Patient", "GET Patient?active=true", "GET Patient?name=Siu", "GET Patient?commune=99001&family=Siu", "GET Patient?commune=",
			"GET Patient?identifier=", "GET Patient?" + sid + "national_id|", "GET Patient?identifier=1,", "GET Patient?commune=99001&commune=99002",
			"GET Patient?commune=99001&_count=-1", "GET Patient?commune=99001&_cursor=x", "GET Patient?commune=99001&active=1", "GET Patient?commune=%zz",
			"GET Patient?identifier=urn:other|064190000001", "GET Patient?identifier=064190000001," + hl7 + "passport|B1", "GET Patient?commune=99001&_count=1,2",
			"GET Patient?commune=99001&_summary=text", "GET Patient?identifier=1" + strings.Repeat(",1", 200), "POST Patient/_search?_id=" + strings.Repeat("1", 40000),
			"POST Patient/_search?identifier=" + strings.Repeat("1", 5000)},
		http.StatusForbidden:        {"GET Patient?commune=99002", "GET Patient?commune=99001,99002&_summary=count"},
		http.StatusNotFound:         {"GET Observation", "GET Patient/x", "GET Patient/1", "GET Patient/" + w.residents(t, 2)[0].ID.String(), "GET Patient/x/_history"},
		http.StatusMethodNotAllowed: {"POST Patient", "POST ", "PUT Patient/" + ids[living].String(), "DELETE Patient/" + ids[living].String()},
		http.StatusNotAcceptable:    {"GET metadata?_format=xml"},
	} {
		for _, request := range requests {
			w.fhir(t, status, request, token.Secret)
		}
	}
}

func (w *fixture) fhirCounts(t *testing.T, dead population.ID) {
	token := w.issue(t, agency.Grant{Communes: []string{"99001", "99003"}, FHIR: true})
	first, third := len(w.residents(t, 1)), len(w.residents(t, 3))
	other := w.residents(t, 2)[slices.IndexFunc(w.residents(t, 2), func(p *population.Person) bool { return p.Number != "" })]
	counts := map[string]int{"": first + third, "&commune=99003&_count=5": third, "&commune=99003,99001,99003": first + third,
		"&identifier=230000001": 1, "&identifier=" + other.Number: 0, "&_id=" + other.ID.String(): 0}
	for query, want := range counts {
		if got, _ := w.fhir(t, http.StatusOK, "GET Patient?_summary=count"+query, token.Secret); got.Total != want || got.Entry != nil || len(got.Link) != 1 {
			t.Errorf("%s: got %+v, want only the total %d", query, got, want)
		}
	}
	if all, named := w.trail(t, token, " count"), w.trail(t, token, dead.String()); len(all) != len(counts) || len(named) != 1 {
		t.Errorf("got %d audit entries, and %d for the person whom a count confirmed; want %d and 1", len(all), len(named), len(counts))
	}
	if got := w.pageThrough(t, "99001,99003", token.Secret, func() {}); len(got) != first+third {
		t.Errorf("got %d persons on the pages of two communes, want %d", len(got), first+third)
	}
}

// fhirCost counts allocations, which grow with the persons read and do not depend on the machine's load.
func (w *fixture) fhirCost(t *testing.T, id population.ID) {
	token, err := w.office.Authenticate(w.issue(t, healthRecords).Secret, "")
	must(t, err)
	cost := func(q agency.PatientQuery) float64 {
		var runs []float64
		for range 20 { // background jobs allocate too
			runs = append(runs, testing.AllocsPerRun(1, func() {
				if page, err := w.office.FindPatients(token, q); err != nil || page.Total != 1 {
					t.Fatalf("got %d patients, %v; want 1", page.Total, err)
				}
			}))
		}
		return slices.Min(runs)
	}
	byID := cost(agency.PatientQuery{IDs: []population.ID{id}, Limit: 1})
	if got := cost(agency.PatientQuery{Numbers: []derived.Number{{Text: "230000001"}}, Limit: 1}); got > 4*byID {
		t.Errorf("got %.0f allocations for a search by number, want at most 4 times the %.0f of a read by id", got, byID)
	}
}

func (w *fixture) fhirLenient(t *testing.T) {
	const query = "GET Patient?identifier=230000001&name:exact=Siu&_sort=name&_summary=text&commune="
	secret := w.issue(t, healthRecords).Secret
	for _, prefer := range []string{"handling=lenient", `return=minimal, Handling="lenient"`} {
		got, _ := w.fhir(t, http.StatusOK, query, secret, prefer)
		if want := "?_count=200&identifier=230000001"; got.Total != 1 || !strings.HasSuffix(got.Link[0].URL, want) {
			t.Errorf("%s: got %+v, want one person and a self link that ends with %s", prefer, got, want)
		}
	}
	w.fhir(t, http.StatusBadRequest, query, secret, "handling=strict")
	for _, query := range []string{"name=Siu", "commune=99001&identifier:not=230000001", "commune=99001&_query=x", "commune=99001&identifier=urn:other|1"} {
		w.fhir(t, http.StatusBadRequest, "GET Patient?"+query, secret, "handling=lenient")
	}
}

func (w *fixture) fhirCorrected(t *testing.T, id population.ID) {
	secret := w.issue(t, healthRecords).Secret
	check := func(has, lacks string) {
		t.Helper()
		for number, want := range map[string][]string{has: {id.String()}, lacks: nil} {
			if got, _ := w.fhir(t, http.StatusOK, "GET Patient?identifier="+number, secret); !slices.Equal(got.ids(), want) {
				t.Errorf("%s: got %v, want %v", number, got.ids(), want)
			}
		}
	}
	w.Write(1, population.InformationChanged{Person: id, Changed: []population.Field{population.FieldNumber}, To: population.Facts{Number: "052068007741"}, Date: w.Today, Period: w.Last + 1})
	check("http://fhir.hl7.org.vn/core/sid/cccd|052068007741", "230000001")
	head, _ := w.Stations[0].Head(journal.LaneRegister)
	w.Write(1, population.Annulment{First: uint64(head), Last: uint64(head)})
	check("230000001", "052068007741")
}

func (w *fixture) fhirTokens(t *testing.T, id population.ID) {
	read, token := "GET Patient/"+id.String(), w.issue(t, healthRecords)
	w.fhir(t, http.StatusOK, "GET metadata", "")
	w.fhir(t, http.StatusUnauthorized, read, "")
	other := w.issue(t, voters)
	w.fhir(t, http.StatusForbidden, read, other.Secret)
	for _, path := range []string{"token", "figures", "population", "lists/voters/99001/persons"} {
		w.want(t, http.StatusForbidden, path, token.Secret)
	}
	for _, k := range []agency.Issued{token, other} {
		if got := w.trail(t, k, ""); len(got) == 0 || got[0].What != "token.refused" {
			t.Errorf("got the audit entries %+v, want a refusal", got)
		}
	}
	if released := regexp.MustCompile(`^txa1-([A-Z2-7]{8})-[A-Z2-7]{26}$`); released.MatchString(token.Secret) {
		t.Errorf("got %s, want a token that earlier releases refuse", token.Secret)
	}
	w.want(t, http.StatusUnauthorized, "figures", "txa1"+token.Secret[4:])
	w.fhir(t, http.StatusUnauthorized, read, "txf1"+other.Secret[4:])
	for _, change := range []func(*agency.Grant){
		func(g *agency.Grant) { g.Communes = nil },
		func(g *agency.Grant) { g.Ground = "" },
		func(g *agency.Grant) { g.Lists = voters.Lists },
		func(g *agency.Grant) { g.Ethnicity = true },
		func(g *agency.Grant) { g.Until = w.Today.AddDays(400) },
	} {
		g := token.Grant
		change(&g)
		if _, err := w.office.Issue(t.Context(), "lan", agency.NewTokenID(), g); err == nil {
			t.Errorf("got a token for %+v, want a refusal", g)
		}
	}
	_, err := w.office.Revoke(t.Context(), "lan", token.ID)
	must(t, err)
	w.fhir(t, http.StatusUnauthorized, read, token.Secret)
}

// pageThrough counts how often each id is on the pages of a commune. It calls between before each later page.
func (w *fixture) pageThrough(t *testing.T, commune, secret string, between func()) map[string]int {
	seen := make(map[string]int)
	for query := "_count=23&commune=" + commune; ; between() {
		page, _ := w.fhir(t, http.StatusOK, "GET Patient?"+query, secret)
		for _, id := range page.ids() {
			seen[id]++
		}
		last := page.Link[len(page.Link)-1]
		if last.Relation != "next" {
			return seen
		}
		next, err := url.Parse(last.URL)
		must(t, err)
		query = next.RawQuery
	}
}

func (w *fixture) fhirPaging(t *testing.T) {
	r, stayed, day, month := rand.New(rand.NewPCG(1, 5)), w.residents(t, 1), w.Today, w.Last+1
	take := func() *population.Person {
		i := r.IntN(len(stayed))
		p := stayed[i]
		stayed = slices.Delete(stayed, i, i+1)
		return p
	}
	serial := uint32(910_000)
	seen := w.pageThrough(t, "99001", w.issue(t, healthRecords).Secret, func() {
		serial++
		left, child := take(), population.Member{ID: population.NewID(stayed[0].ID.Mint(), serial), Facts: population.Facts{Name: "Gái", Born: day}}
		w.Write(1, population.Death{Person: take().ID, Date: day, Period: month},
			population.Departure{Persons: []population.ID{left.ID}, Household: left.Household(), Date: day, Period: month},
			population.SamePerson{Other: take().ID, Canonical: stayed[r.IntN(len(stayed))].ID, Date: day, Period: month},
			population.Birth{Household: stayed[0].Household(), Child: child, Period: month})
	})
	for _, p := range stayed {
		if seen[p.ID.String()] == 0 {
			t.Errorf("got no %s, want every person who stayed", p.ID)
		}
	}
	for id, n := range seen {
		if n != 1 {
			t.Errorf("got %s %d times, want once", id, n)
		}
	}
	if serial < 910_005 {
		t.Errorf("got %d changes between pages, want at least 5", serial-910_000)
	}
}

func (w *fixture) fhirDivided(t *testing.T) {
	second := agency.Grant{Communes: []string{"99002"}, FHIR: true}
	first, before := w.issue(t, healthRecords), w.issue(t, second)
	_, err := borders.Apply(t.Context(), w.Hub, staff.AtConsole, borders.Request{Kind: borders.Split, Day: "2026-07-01", From: []string{"99001"}, To: "99002", List: "1-1\n1-2\n1-3"})
	must(t, err)
	w.fhir(t, http.StatusForbidden, "GET Patient?commune=99002", before.Secret)
	one, two := w.pageThrough(t, "99001", first.Secret, func() {}), w.pageThrough(t, "99002", w.issue(t, second).Secret, func() {})
	var moved, stayed population.ID
	for _, p := range slices.Concat(w.residents(t, 1), w.residents(t, 2)) {
		id := p.ID.String()
		if one[id]+two[id] != 1 {
			t.Errorf("got %s %d and %d times, want once in all", id, one[id], two[id])
		}
		if two[id] == 1 && p.ID.Mint() == w.residents(t, 1)[0].ID.Mint() {
			moved = p.ID
			w.fhir(t, http.StatusNotFound, fmt.Sprint("GET Patient/", id), first.Secret)
		} else if one[id] == 1 {
			stayed = p.ID
		}
	}
	if moved == 0 {
		t.Fatal("got no person of the first register in the second commune, want some")
	}

	w.Write(1, population.SamePerson{Canonical: stayed, Other: moved, Date: w.Today, Period: w.Last + 1})
	both := w.issue(t, agency.Grant{Communes: []string{"99001", "99002"}, FHIR: true})
	for _, c := range []struct {
		id, other population.ID
		token     agency.Issued
	}{{stayed, moved, first}, {moved, stayed, w.issue(t, second)}, {stayed, moved, both}, {moved, stayed, both}} {
		_, body := w.fhir(t, http.StatusOK, "GET Patient/"+c.id.String(), c.token.Secret)
		if got, want := bytes.Contains(body, []byte("Patient/"+c.other.String())), c.token.ID == both.ID; got != want {
			t.Errorf("%s with a token for %v: got a link to the other commune: %t, want %t", c.id, c.token.Communes, got, want)
		}
	}

	third := w.issue(t, agency.Grant{Communes: []string{"99003"}, FHIR: true})
	_, err = borders.Apply(t.Context(), w.Hub, staff.AtConsole, borders.Request{Kind: borders.Merge, Day: "2026-07-02", From: []string{"99003"}, To: "99004"})
	must(t, err)
	w.fhir(t, http.StatusForbidden, "GET Patient?commune=99003", third.Secret)
}
