// Package wallets is the service that docs/testing/writing-a-test.md tests.
package wallets

import (
	"context"
	"database/sql"

	_ "github.com/lib/pq"
)

// A Credit is a message that adds money to a wallet.
type Credit struct {
	ID, Wallet string
	Cents      int64
}

// Wallets handles the messages about wallets.
type Wallets struct{ DB *sql.DB }

// OnCredit records the message and applies it, but not in one transaction.
func (w Wallets) OnCredit(ctx context.Context, c Credit) error {
	return apply(ctx, w.DB, c)
}

type execer interface {
	ExecContext(ctx context.Context, query string, args ...any) (sql.Result, error)
}

func apply(ctx context.Context, db execer, c Credit) error {
	result, err := db.ExecContext(ctx, `INSERT INTO inbox (id) VALUES ($1) ON CONFLICT DO NOTHING`, c.ID)
	if err != nil {
		return err
	}
	if n, err := result.RowsAffected(); err != nil || n == 0 {
		return err
	}
	_, err = db.ExecContext(ctx, `UPDATE wallets SET cents = cents + $2 WHERE id = $1`, c.Wallet, c.Cents)
	return err
}
