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

// A key that mixes the message with the clock proves nothing.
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
		return purses{tx}.credit(e) // verdict possible-guard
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
		return purses{tx}.credit(e) // verdict claimed
	})
}
