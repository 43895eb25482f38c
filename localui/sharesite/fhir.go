package sharesite

import (
	"cmp"
	"encoding/json"
	"maps"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/replication/province/agency"
)

// FHIRPath is the base path of the FHIR R4 server.
const FHIRPath = Path + "fhir"

const (
	defaultPatients, maxPatients = 200, 1000 // per page
	maxSearchBody                = 4 << 10
)

var (
	errNoPatient = i18n.Errorf("Các xã của mã truy cập không có người này.", "the token's communes have no such person")
	errAnnulled  = i18n.Errorf("Người này đã được xóa khỏi sổ vì ghi nhầm.", "this person was entered in error and has been removed")
	errNoRoute   = i18n.Errorf("Chỉ có metadata và Patient.", "only metadata and Patient are served")
	errReadOnly  = i18n.Errorf("Chỉ đọc được, không ghi được.", "this server is read-only")
	errFormat    = i18n.Errorf("Chỉ có dạng JSON.", "only JSON is served: accept application/fhir+json")
)

// fhirStatus has the statuses of the errors that errorResponse does not know.
var fhirStatus = map[error]int{errNoPatient: http.StatusNotFound, errAnnulled: http.StatusGone, errNoRoute: http.StatusNotFound,
	errReadOnly: http.StatusMethodNotAllowed, errFormat: http.StatusNotAcceptable}

// issueCodes maps a status to the code of an OperationOutcome's issue.
var issueCodes = map[int]string{400: "invalid", 401: "login", 403: "forbidden", 404: "not-found", 405: "not-supported", 406: "not-supported",
	410: "deleted", 429: "throttled", 503: "transient"}

func (s *site) addFHIR() {
	s.handleFHIR("GET "+FHIRPath+"/metadata", func(r *http.Request) (object, error) { return s.capabilities(fhirBase(r)), nil })
	s.handleFHIR("GET "+FHIRPath+"/Patient/{id}", s.readPatient)
	s.handleFHIR("GET "+FHIRPath+"/Patient", s.searchPatients)
	s.handleFHIR("POST "+FHIRPath+"/Patient/_search", s.searchPatients)
	other := func(r *http.Request) (object, error) {
		if r.Method != http.MethodGet {
			return nil, errReadOnly
		}
		return nil, errNoRoute
	}
	for _, method := range []string{"GET ", "POST ", "PUT ", "PATCH ", "DELETE "} {
		s.handleFHIR(method+FHIRPath, other)
		s.handleFHIR(method+FHIRPath+"/", other)
	}
}

// handleFHIR registers a handler whose errors become OperationOutcome resources.
func (s *site) handleFHIR(pattern string, serve func(*http.Request) (object, error)) {
	s.mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
		r.Body = http.MaxBytesReader(w, r.Body, maxSearchBody)
		var resource object
		var err error = errFormat
		if format := cmp.Or(r.URL.Query().Get("_format"), r.Header.Get("Accept"), "json"); strings.Contains(format, "json") || strings.Contains(format, "/*") {
			resource, err = serve(r)
		}
		status := http.StatusOK
		if err != nil {
			var text string
			var header http.Header
			if status, text, header = s.errorResponse(err, languageOf(r.Header.Get)); status == http.StatusUnprocessableEntity {
				status = cmp.Or(fhirStatus[err], http.StatusBadRequest)
			}
			if maps.Copy(w.Header(), header); status == http.StatusMethodNotAllowed {
				w.Header().Set("Allow", "GET")
			}
			resource = object{"resourceType": "OperationOutcome", "issue": []object{{"severity": "error", "code": issueCodes[status], "details": object{"text": text}}}}
		}
		w.Header().Set("Content-Type", "application/fhir+json; charset=utf-8")
		w.WriteHeader(status)
		_ = json.NewEncoder(w).Encode(resource) // fails only if the client has disconnected
	})
}

// fhirBase returns the base URL as the client sees it.
func fhirBase(r *http.Request) string {
	if r.TLS != nil {
		return "https://" + r.Host + FHIRPath
	}
	return "http://" + r.Host + FHIRPath
}

// findPatients runs a query and writes it to the audit log, with the persons returned. A number that was searched for
// is not logged.
func (s *site) findPatients(r *http.Request, c *call, q agency.PatientQuery) (agency.PatientPage, error) {
	about := "fhir " + cmp.Or(q.Commune, "search")
	return auditedRead(r.Context(), s, c, about, func() (agency.PatientPage, error) {
		page, err := s.office.FindPatients(c.Token, q)
		var shown []population.ID
		for _, p := range page.Patients {
			shown = append(shown, p.ID)
		}
		if err == nil {
			c.showed(shown)
		}
		return page, err
	})
}

// noPerson is an ID that no person has. It replaces one that is malformed.
const noPerson = ^population.ID(0)

func patientID(text string) population.ID {
	if id, err := population.ParseID(text); err == nil && id != 0 && id.String() == text {
		return id
	}
	return noPerson
}

func (s *site) readPatient(r *http.Request) (object, error) {
	c, err := s.admit(r.Header.Get, r.RemoteAddr)
	if err != nil {
		return nil, err
	}
	page, err := s.findPatients(r, c, agency.PatientQuery{ID: patientID(r.PathValue("id")), Limit: 1})
	switch {
	case err != nil:
		return nil, err
	case page.Annulled:
		return nil, errAnnulled
	case page.Total == 0:
		return nil, errNoPatient
	}
	return patientResource(page.Patients[0]), nil
}

func (s *site) searchPatients(r *http.Request) (object, error) {
	c, err := s.admit(r.Header.Get, r.RemoteAddr)
	if err != nil {
		return nil, err
	}
	if r.ParseForm() != nil {
		return nil, i18n.Errorf("Không đọc được các tham số.", "the parameters are malformed or too long")
	}
	params := r.Form
	if params.Has("commune") && !params.Has("active") {
		params.Set("active", "true")
	}
	q, err := parseSearch(params)
	if err != nil {
		return nil, err
	}
	page, err := s.findPatients(r, c, q)
	if err != nil {
		return nil, err
	}
	base, bundle := fhirBase(r)+"/Patient", object{"resourceType": "Bundle", "type": "searchset", "total": page.Total}
	params.Set("_count", strconv.Itoa(q.Limit))
	bundle.add("link", object{"relation": "self", "url": base + "?" + params.Encode()})
	for _, p := range page.Patients {
		bundle.add("entry", object{"fullUrl": base + "/" + p.ID.String(), "resource": patientResource(p), "search": object{"mode": "match"}})
		params.Set("_cursor", p.ID.String())
	}
	if page.More {
		bundle.add("link", object{"relation": "next", "url": base + "?" + params.Encode()})
	}
	return bundle, nil
}

// parseSearch refuses the parameters that it does not know. FHIR also allows ignoring them, but a search by name
// would then return a whole commune.
func parseSearch(params url.Values) (q agency.PatientQuery, err error) {
	q.Limit = defaultPatients
	for name, values := range params {
		value, ok := values[0], true
		switch name {
		case "_id":
			q.ID = patientID(value)
		case "identifier":
			ok = parseIdentifier(&q, value)
		case "commune":
			q.Commune, ok = value, len(value) == 5 && strings.Trim(value, "0123456789") == ""
		case "active":
			q.Active, ok = new(value == "true"), value == "true" || value == "false"
		case "_count":
			n, err := strconv.Atoi(value)
			q.Limit, ok = min(n, maxPatients), err == nil && n >= 0
		case "_cursor":
			q.After = patientID(value)
			ok = q.After != noPerson
		case "_format", "_pretty", "_total":
		default:
			return q, i18n.Errorf("Không tìm được theo %.40q. Hãy tìm theo identifier, _id hoặc commune.", "the parameter %.40q is not supported: search by identifier, _id or commune", name)
		}
		if !ok || len(values) > 1 || strings.Contains(value, ",") {
			return q, i18n.Errorf("Tham số %s cần đúng một giá trị hợp lệ; xem metadata.", "the parameter %s needs exactly one valid value; see metadata", name)
		}
	}
	return q, nil
}

// parseIdentifier sets q's numbers from "value" or "system|value", and reports whether there is a value.
func parseIdentifier(q *agency.PatientQuery, token string) bool {
	system, value, hasSystem := strings.Cut(token, "|")
	if !hasSystem {
		value = token
	}
	if number, ok := population.NormalizePersonalNumber(value); ok && (!hasSystem || system == systemOf(number)) {
		q.Number = number
	}
	if number, ok := population.NormalizeInsurance(value); ok && (!hasSystem || system == insuranceIDs) {
		q.Insurance = population.InsuranceCore(number)
	}
	if q.Number+q.Insurance == "" {
		q.Number = "none" // a valid search, which matches no person
	}
	return value != ""
}
