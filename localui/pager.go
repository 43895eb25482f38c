package localui

// A Pager is the data of the template "pager": the links between the pages of a list.
type Pager struct {
	Prev, Next string
	Span       string // which rows are shown; "" if their number is unknown
	From, To   int    // the bounds of the page's rows
	Focus      bool   // Next has the focus
}

// Pager returns the pager for a page of a list of total rows. Pages count from 0, and a page outside the list
// means the nearest. href returns the URL of a page.
func (w Localizer) Pager(total, perPage, page int, href func(page int) string) Pager {
	page = min(max(page, 0), max(0, total-1)/perPage)
	p := Pager{From: page * perPage, To: min((page+1)*perPage, total)}
	if page > 0 {
		p.Prev = href(page - 1)
	}
	if p.To < total {
		p.Next = href(page + 1)
	}
	if total > perPage {
		p.Span = w.Text("list.span", "from", w.Num(p.From+1), "to", w.Num(p.To), "of", w.Num(total))
	}
	return p
}
