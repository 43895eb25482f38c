package sharesite

import (
	"context"
	"errors"
	"math"
	"net"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"golang.org/x/time/rate"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/replication/province/agency"
	"tramxa/replication/province/questions"
	"tramxa/replication/province/staff"
)

// Rate limits per API token on each node. Data reads are limited because each adds an audit entry. The
// limit on all requests is high enough for the periodic token checks of a whole agency's open pages.
const (
	burst        = 200
	readEvery    = 2 * time.Second
	requestEvery = 20 * time.Millisecond
)

// tokenLimits holds a token's rate limiters. They are created only for valid tokens.
type tokenLimits struct {
	requests, reads *rate.Limiter
	turn            chan struct{} // allows one read at a time
}

func (s *site) limitsOf(id string) *tokenLimits {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.limits[id] == nil {
		s.limits[id] = &tokenLimits{rate.NewLimiter(rate.Every(requestEvery), 2*burst),
			rate.NewLimiter(rate.Every(readEvery), burst), make(chan struct{}, 1)}
	}
	return s.limits[id]
}

// rateLimitError holds the time that the client must wait.
type rateLimitError time.Duration

func (t rateLimitError) Error() string { return "too many requests" }

func (s *site) allow(l *rate.Limiter) error {
	now := s.office.Now()
	r := l.ReserveN(now, 1)
	if wait := r.DelayFrom(now); wait > 0 {
		r.CancelAt(now)
		return rateLimitError(wait)
	}
	return nil
}

// call is a request with a valid token.
type call struct {
	agency.Token
	*tokenLimits
	lang  string
	line  staff.Entry // for the audit log
	shown int         // number of persons returned
}

type callKey struct{}

// showed notes in the audit entry that the request returns these persons.
func (c *call) showed(persons []population.ID) {
	about := []string{c.line.About}
	for _, id := range persons {
		about = append(about, id.String())
	}
	c.line.What, c.line.Person, c.line.About = "token.persons", true, strings.Join(about, " ")
	c.shown = len(persons)
}

func languageOf(header func(string) string) string {
	if strings.HasPrefix(header("Accept-Language"), "en") {
		return "en"
	}
	return "vi"
}

// admit checks a request's token and its rate limit. The call is never nil.
func (s *site) admit(header func(string) string, remoteAddr string) (c *call, err error) {
	c = &call{lang: languageOf(header)}
	scheme, secret, _ := strings.Cut(header("Authorization"), " ")
	if !strings.EqualFold(scheme, "Bearer") {
		secret = ""
	}
	c.line.From, _, _ = net.SplitHostPort(remoteAddr)
	if c.Token, err = s.office.Authenticate(secret, c.line.From); err != nil {
		return c, err
	}
	c.tokenLimits = s.limitsOf(c.ID)
	return c, s.allow(c.requests)
}

// authenticate rejects requests without a valid token for the API, before any parameter is parsed.
func (s *site) authenticate(ctx huma.Context, next func(huma.Context)) {
	c, err := s.admit(ctx.Header, ctx.RemoteAddr())
	if err == nil && c.FHIR {
		_, err = auditedRead(ctx.Context(), s, c, ctx.Operation().OperationID, func() (any, error) { return nil, agency.ErrScope })
	}
	if err != nil {
		status, words, header := s.errorResponse(err, c.lang)
		for name := range header {
			ctx.SetHeader(name, header.Get(name))
		}
		_ = huma.WriteErr(s.api, ctx, status, words)
		return
	}
	next(huma.WithValue(ctx, callKey{}, c))
}

// auditedRead calls read, one call at a time per token, and writes the read or its denial to
// the audit log.
func auditedRead[T any](ctx context.Context, s *site, c *call, about string, read func() (T, error)) (none T, err error) {
	if err := s.allow(c.reads); err != nil {
		return none, err
	}
	select {
	case c.turn <- struct{}{}:
		defer func() { <-c.turn }()
	case <-ctx.Done():
		return none, ctx.Err()
	}
	c.line.What, c.line.About = "token.counts", about
	answer, err := read()
	if errors.Is(err, agency.ErrScope) || errors.Is(err, agency.ErrBordersChanged) {
		c.line.What = "token.refused"
	} else if err != nil {
		return none, err
	}
	if err := s.office.RecordAccess(ctx, c.Token, c.line, c.shown); err != nil {
		return none, err
	}
	return answer, err
}

// errorResponse converts an error to an HTTP response. Internal errors are logged and not
// revealed to the client.
func (s *site) errorResponse(err error, lang string) (status int, words string, header http.Header) {
	text := s.pages.Locales[lang].Text
	if wait, ok := errors.AsType[rateLimitError](err); ok {
		seconds := strconv.Itoa(int(math.Ceil(time.Duration(wait).Seconds())))
		return http.StatusTooManyRequests, text("agency.too_soon", "n", seconds), http.Header{"Retry-After": {seconds}}
	}
	f, _ := errors.AsType[*i18n.Error](err)
	switch f {
	case nil:
		if !errors.Is(err, context.Canceled) {
			s.log.Warn("an agency's request failed", "error", err)
		}
		return http.StatusServiceUnavailable, text("agency.busy"), http.Header{"Retry-After": {"30"}}
	case agency.ErrToken, agency.ErrSuspended:
		return http.StatusUnauthorized, f.In(lang), http.Header{"Www-Authenticate": {"Bearer"}}
	case agency.ErrDailyLimit:
		return http.StatusTooManyRequests, f.In(lang), http.Header{"Retry-After": {"3600"}}
	case agency.ErrScope, agency.ErrBordersChanged:
		return http.StatusForbidden, f.In(lang), nil
	case questions.ErrUnpublished:
		return http.StatusNotFound, f.In(lang), nil
	case agency.ErrListChanged:
		return http.StatusConflict, f.In(lang), nil
	}
	return http.StatusUnprocessableEntity, f.In(lang), nil
}
