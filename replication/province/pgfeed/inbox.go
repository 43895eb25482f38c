package pgfeed

import (
	"context"
	"errors"
	"fmt"

	"tramxa/replication/docstore"
	"tramxa/replication/province/movers"
)

// InboxMark is the key of a row that the nation keeps in every inbox that it writes. A hub ignores an
// inbox without it, so a sync to another database does not withdraw the nation's questions.
const InboxMark = "nation"

// fetchInbox copies the province's inbox to the hub, if it has changed.
func (p *pass) fetchInbox(ctx context.Context) error {
	if !p.Hub.HasDocuments() {
		return nil
	}
	have, err := movers.InboxDigest(p.Hub)
	if err != nil {
		return err
	}
	var rows [][]string
	err = p.db.transact(ctx, func(ctx context.Context) error {
		readable, err := p.db.query(ctx, 1, "SELECT 1 WHERE has_table_privilege(to_regclass('inbox'), 'SELECT')")
		if len(readable) == 0 {
			return err
		}
		// One statement reads the digest and the rows, so that they agree.
		rows, err = p.db.query(ctx, 3, `SELECT digest, key, body FROM inbox,
			(SELECT md5(string_agg(md5(key || body), '' ORDER BY key)) AS digest, bool_or(key = $1) AS marked FROM inbox) d
			WHERE marked AND digest <> $2`, InboxMark, have)
		return err
	})
	if err != nil || len(rows) == 0 {
		return err
	}
	findings := make(map[string]string, len(rows))
	for _, row := range rows {
		findings[row[1]] = row[2]
	}
	delete(findings, InboxMark)
	skipped, err := movers.StoreInbox(ctx, p.Hub, rows[0][0], findings)
	switch {
	case errors.Is(err, docstore.ErrStale): // a concurrent sync is storing it
		return nil
	case err == nil && skipped > 0:
		return fmt.Errorf("%d rows of the table inbox are invalid and were skipped; the nation's next matching replaces them", skipped)
	}
	return err
}
