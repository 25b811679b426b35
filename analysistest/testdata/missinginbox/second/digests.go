package second

import (
	"context"
	"crypto/sha256"
	"database/sql"
	"fmt"
	"time"

	"github.com/hibiken/asynq"
)

// A key that is computed from the message must be the same in each attempt.

func stamp(e event) string {
	return fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "%s@%d", e.ID, time.Now().UnixMilli())))
}

func DigestOfClock(_ context.Context, t *asynq.Task) error {
	e := decode(t)
	return inTx(func(tx *sql.Tx) error {
		r, err := tx.Exec(`INSERT INTO tickets_held (id) VALUES ($1) ON CONFLICT DO NOTHING`, stamp(e))
		if err != nil {
			return err
		}
		if n, err := r.RowsAffected(); err != nil || n == 0 {
			return err
		}
		return purses{tx}.credit(e) // want no-dedupe
	})
}

func DigestOfMessage(_ context.Context, t *asynq.Task) error {
	e := decode(t)
	key := fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "%s@%d", e.ID, e.Coins)))
	return inTx(func(tx *sql.Tx) error {
		r, err := tx.Exec(`INSERT INTO stubs (ref, note) VALUES ($1, $2) ON CONFLICT DO NOTHING`, key, e.Kind+time.Now().String())
		if err != nil {
			return err
		}
		if n, err := r.RowsAffected(); err != nil || n == 0 {
			return err
		}
		return purses{tx}.credit(e) // verdict stored-state-check
	})
}

// A date changes too rarely to defeat the claim, but nothing shows that the key is stable.
func DigestOfDate(_ context.Context, t *asynq.Task) error {
	e := decode(t)
	key := fmt.Sprintf("%x", sha256.Sum256([]byte(e.ID+time.Now().Format(time.DateOnly))))
	return inTx(func(tx *sql.Tx) error {
		r, err := tx.Exec(`INSERT INTO tickets_held (id) VALUES ($1) ON CONFLICT DO NOTHING`, key)
		if err != nil {
			return err
		}
		if n, err := r.RowsAffected(); err != nil || n == 0 {
			return err
		}
		return purses{tx}.credit(e) // verdict possible-guard
	})
}
