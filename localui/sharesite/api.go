package sharesite

import (
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"

	"tramxa/appliance/reporting/indicator"
	"tramxa/replication/hub"
	"tramxa/replication/province/agency"
)

const apiPath = Path + "api/v1"

// operation is an API operation as listed on the index page.
type operation struct{ Path, Key string }

func (s *site) addAPI() {
	c := huma.DefaultConfig("tramxa", "1")
	c.OpenAPIPath, c.DocsPath, c.SchemasPath, c.CreateHooks = "", "", "", nil // the library's docs page loads from another host
	c.RejectUnknownQueryParameters = true
	c.Info.Description = s.both("agency.api_rules")
	c.Servers = []*huma.Server{{URL: apiPath}}
	c.Components.SecuritySchemes = map[string]*huma.SecurityScheme{"token": {Type: "http", Scheme: "bearer"}}
	c.Security = []map[string][]string{{"token": {}}}
	s.api = humago.NewWithPrefix(s.mux, apiPath, c)
	s.api.UseMiddleware(s.authenticate)
	get(s, "token", "/token", s.token)
	get(s, "indicators", "/indicators", func(context.Context, *call, *struct{}) ([]indicator.Indicator, error) {
		return agency.Indicators(), nil
	})
	get(s, "figures", "/figures", counts(s, "figures", agency.FiguresOf))
	get(s, "population", "/population", counts(s, "population", agency.AgesOf))
	get(s, "list_everywhere", "/lists/{list}", s.listEverywhere)
	get(s, "list", "/lists/{list}/{commune}", s.list)
	get(s, "persons", "/lists/{list}/{commune}/persons", s.persons)
	s.addTables()
}

func (s *site) both(key string) string {
	return s.pages.Locales["vi"].Text(key) + "\n\n" + s.pages.Locales["en"].Text(key)
}

func get[In, Out any](s *site, id, path string, answer func(context.Context, *call, *In) (Out, error)) {
	s.operations = append(s.operations, operation{path, "agency.op." + id})
	op := huma.Operation{OperationID: id, Method: http.MethodGet, Path: path, Description: s.both("agency.op." + id)}
	huma.Register(s.api, op, func(ctx context.Context, in *In) (*struct{ Body Out }, error) {
		c := ctx.Value(callKey{}).(*call)
		out, err := answer(ctx, c, in)
		if err != nil {
			status, words, header := s.errorResponse(err, c.lang)
			return nil, huma.ErrorWithHeaders(huma.NewError(status, words), header)
		}
		return &struct{ Body Out }{out}, nil
	})
}

// scope describes the data that a token grants access to.
type scope struct {
	ID       string           `json:"id"`
	Grant    agency.Grant     `json:"grant"`
	Communes []agency.Commune `json:"communes"`
}

func (s *site) token(_ context.Context, c *call, _ *struct{}) (scope, error) {
	if _, led := s.office.Hub.Leader(); !led { // this node may have missed a revocation
		return scope{}, hub.ErrNotLeader
	}
	communes, err := s.office.Communes(c.Grant)
	return scope{c.ID, c.Grant, communes}, err
}

type countsQuery struct {
	Period  string `query:"period" maxLength:"16" doc:"2026-03, 2026-Q1, 2026, 2026-01..2026-05; bỏ trống: tháng trước / none: last month"`
	Commune string `query:"commune" pattern:"^[0-9]{5}$" doc:"Bỏ trống: mọi xã của mã truy cập / none: all of the token"`
	After   string `query:"after" pattern:"^[0-9]{5}$" doc:"next của trang trước / next of the page before"`
	Limit   int    `query:"limit" minimum:"1" maximum:"200" default:"50"`
}

func counts[T agency.Figures | agency.Ages](s *site, what string, of func(agency.Selection) T) func(context.Context, *call, *countsQuery) (agency.Counts[T], error) {
	return func(ctx context.Context, c *call, q *countsQuery) (agency.Counts[T], error) {
		return auditedRead(ctx, s, c, what+" "+q.Period+" "+q.Commune, func() (agency.Counts[T], error) {
			return agency.Count(ctx, s.office, c.Grant, agency.Query(*q), of)
		})
	}
}

// listName is a path parameter that names one of the lists of persons made for other agencies.
type listName string

func (listName) Schema(huma.Registry) *huma.Schema {
	s := &huma.Schema{Type: huma.TypeString}
	for _, name := range agency.ListNames() {
		s.Enum = append(s.Enum, name)
	}
	return s
}

type everywhereQuery struct {
	List listName `path:"list"`
}

func (s *site) listEverywhere(ctx context.Context, c *call, q *everywhereQuery) (agency.ListCounts, error) {
	return auditedRead(ctx, s, c, string(q.List), func() (agency.ListCounts, error) {
		return s.office.CountListEverywhere(ctx, c.Grant, string(q.List))
	})
}

type listQuery struct {
	List    listName `path:"list"`
	Commune string   `path:"commune" pattern:"^[0-9]{5}$"`
}

func (s *site) list(ctx context.Context, c *call, q *listQuery) (agency.ListCount, error) {
	return auditedRead(ctx, s, c, string(q.List)+" "+q.Commune, func() (agency.ListCount, error) {
		return s.office.CountList(c.Grant, string(q.List), q.Commune)
	})
}

type personsQuery struct {
	List    listName `path:"list"`
	Commune string   `path:"commune" pattern:"^[0-9]{5}$"`
	After   string   `query:"after" maxLength:"30" doc:"next của trang trước / next of the page before"`
	Limit   int      `query:"limit" minimum:"1" maximum:"1000" default:"200"`
}

func (s *site) persons(ctx context.Context, c *call, q *personsQuery) (agency.ListPage, error) {
	return auditedRead(ctx, s, c, string(q.List)+" "+q.Commune, func() (agency.ListPage, error) {
		p, err := s.office.ReadList(c.Token, string(q.List), q.Commune, q.After, q.Limit)
		if err == nil {
			c.showed(p.Shown)
		}
		return p, err
	})
}
