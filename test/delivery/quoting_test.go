package delivery

import (
	"context"
	"database/sql"
	"errors"
	"regexp"
)

// quotedClaimSQL records a message in the inbox. Before the name of its table, it has strings that
// hold a FROM clause, a semicolon, apostrophes and the start of a comment.
const quotedClaimSQL = `WITH note AS (SELECT $$from here; it's$$, E'it\'s', 'a--b') ` +
	`INSERT INTO inbox (id) SELECT $1::text FROM note`

// quotingCases check that the strings in a PostgreSQL statement change neither the name of its
// scenarios nor its text in the trace. The first handler is the right twin of the second.
func quotingCases() []testCase {
	creditAndClaim := func(ctx context.Context, db execer, e event) error {
		return errors.Join(run(ctx, db, creditSQL, e.Account, e.Cents), run(ctx, db, quotedClaimSQL, e.ID))
	}
	inTransaction := func(ctx context.Context, a *app, e event) error {
		if isSeen, err := a.isInInbox(e); err != nil || isSeen {
			return err
		}
		return a.inTx(ctx, func(tx *sql.Tx) error { return creditAndClaim(ctx, tx, e) })
	}
	withoutTransaction := func(ctx context.Context, a *app, e event) error {
		if isSeen, err := a.isInInbox(e); err != nil || isSeen {
			return err
		}
		return creditAndClaim(ctx, a.db, e)
	}
	return []testCase{
		{name: "quotedClaim", only: "message_1/crash", test: messages(newService("", inTransaction))},
		{
			name: "quotedClaimOutside", only: "message_1/crash", test: messages(newService("", withoutTransaction)),
			fails: `crashes before WITH inbox, accounts.cents[^:]*: got 200, want 100.*` +
				regexp.QuoteMeta(`$$from here; it's$$, E'it\'s', 'a--b') INSERT`),
		},
	}
}
