package plain

import (
	"context"
	"database/sql"
)

type txKey struct{}

// A Journal joins the transaction of its context.
type Journal struct{ db *sql.DB }

func (j *Journal) handle(ctx context.Context) execer {
	if tx, ok := ctx.Value(txKey{}).(*sql.Tx); ok {
		return tx
	}
	return j.db
}

func (j *Journal) add(ctx context.Context, event string) error {
	_, err := j.handle(ctx).Exec("INSERT INTO outbox (event) VALUES ($1)", event)
	return err
}

func (s *Store) rightEventInContext(ctx context.Context, j *Journal, id string) error {
	return s.inTx(func(tx *sql.Tx) error {
		if err := pay(tx, id); err != nil {
			return err
		}
		return j.add(context.WithValue(ctx, txKey{}, tx), "paid")
	})
}

type Announcer struct{ journal *Journal }

func (a *Announcer) rightWrapperWithoutCaller(ctx context.Context) error {
	return a.journal.add(ctx, "paid")
}

func (a *Announcer) wrongWrapperWithOwnWork(ctx context.Context, charge func()) error {
	charge()
	return a.journal.add(ctx, "paid") // want not-with-change "no transaction with a change"
}

// An unseen caller may pass a transaction. Each hook is one doubt, however many writes it has.
func unknownHooks(j *Journal) (opened, closed func(context.Context)) {
	opened = func(ctx context.Context) {
		j.add(ctx, "opened") // want cannot-verify "outbox: the transaction comes from a caller"
	}
	closed = func(ctx context.Context) {
		j.add(ctx, "closed") // want cannot-verify "in 2 places: the transaction comes from a caller"
		j.add(ctx, "archived")
	}
	return opened, closed
}
