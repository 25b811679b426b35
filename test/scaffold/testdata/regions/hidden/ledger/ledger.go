package ledger

import (
	"context"
	"database/sql"
	"fmt"
)

type Ledger struct{ db *sql.DB }

func New(db *sql.DB) *Ledger { return &Ledger{db} }

func (l *Ledger) Add(ctx context.Context, id string) error {
	fmt.Print("work ")
	_, err := l.db.ExecContext(ctx, "UPDATE totals SET n = n + 1 WHERE id = $1", id)
	return err
}
