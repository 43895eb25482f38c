package size

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"strings"
	"time"

	"tramxa/appliance/clock"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/report"
)

// months returns the range of completed months in the synthetic books, which includes at least January.
func (o Options) months() report.Months {
	first, now := population.MonthPeriod(2026, 1), population.PeriodOf(population.DateOf(time.Now().In(clock.Country)))
	return report.Months{From: first, To: max(first, min(first+population.Period(o.Books.Months), now)-1)}
}

// rest waits until the nodes have finished their background work: precomputation and compaction.
func (c *cluster) rest(ctx context.Context) error {
	const quiet, busy = 12 * time.Second, 0.08 // idle means below this CPU share for this long
	used := func() (seconds float64) {
		for _, n := range c.nodes {
			seconds += n.CPU() / float64(len(c.nodes))
		}
		return seconds
	}
	return c.measure("rest", func(*Row) error {
		since, then := time.Now(), used()
		return retry(ctx, func() error {
			if now := used(); now-then > busy*quiet.Seconds() {
				since, then = time.Now(), now
			}
			if time.Since(since) < quiet {
				return errors.New("the nodes do not become idle")
			}
			return nil
		})
	})
}

// ask runs an officer's typical queries on one node, each twice.
func (c *cluster) ask(ctx context.Context) error {
	n, all := c.nodes[0], c.months()
	jar, _ := cookiejar.New(nil) // never fails
	b := browser{&http.Client{Jar: jar, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}, "http://" + n.Page}
	if err := b.signIn(ctx); err != nil {
		return err
	}
	for _, question := range []string{
		"hub report --period " + all.To.String(),
		"/thong-ke",
		"/thong-ke?ky=2026-Q1",
		fmt.Sprint("/thong-ke?noi=", unitOf(1)),
		"hub figures --period " + all.String(),
		"/",
		"/tong-hop?ky=" + all.To.String(),
		"hub report --period 2026-01",
		"hub report --period 2026-Q1",
		"hub report --period 2026 --form 03-DSX",
		"hub query persons --rows ethnicity --columns age --when " + all.To.String(),
		"hub query persons --sex female --age 15-49 --daughters 2 --rows commune --columns method --when " + all.From.String(),
		"hub query households --rows commune --when " + all.To.String(),
		"hub query events --event birth --rows commune --columns sex --when 2026-Q1",
	} {
		for _, step := range []string{"first", "again"} {
			err := c.measure(step, func(r *Row) error {
				if r.What = question; question[0] == '/' {
					return b.open(ctx, question)
				}
				_, err := c.command(ctx, append(strings.Fields(question), "--json", "--dir", n.dir)...)
				return err
			})
			if err != nil {
				return err
			}
		}
	}
	return nil
}

type browser struct {
	client *http.Client
	base   string
}

// signIn signs in, creating the first account if necessary.
func (b browser) signIn(ctx context.Context) error {
	const login, password = "dothu", "toàn người bịa ra cả"
	form := url.Values{"name": {"Đo thử"}, "login": {login}, "password": {password}, "again": {password}, "_login": {login}, "_password": {password}}
	for _, path := range []string{"/bat-dau", "/dang-nhap"} {
		if _, err := b.do(ctx, http.MethodPost, path, form); err != nil {
			return err
		}
	}
	return b.open(ctx, "/them")
}

func (b browser) open(ctx context.Context, path string) error {
	status, err := b.do(ctx, http.MethodGet, path, nil)
	if err == nil && status != http.StatusOK {
		err = fmt.Errorf("%s answers %d", path, status)
	}
	return err
}

func (b browser) do(ctx context.Context, method, path string, form url.Values) (status int, err error) {
	req, err := http.NewRequestWithContext(ctx, method, b.base+path, strings.NewReader(form.Encode()))
	if err != nil {
		return 0, err
	}
	req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	resp, err := b.client.Do(req)
	if err != nil {
		return 0, err
	}
	defer resp.Body.Close()
	_, err = io.Copy(io.Discard, resp.Body)
	return resp.StatusCode, err
}
