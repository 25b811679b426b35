// Package locks tells a lock, which is released, from a claim, which stays.
package locks

import (
	"context"
	"database/sql"
	"time"

	"github.com/hibiken/asynq"
	"github.com/redis/go-redis/v9"
)

type Worker struct {
	db  *sql.DB
	rdb *redis.Client
}

func (w *Worker) Register(mux *asynq.ServeMux) {
	mux.HandleFunc("locked", w.locked)
	mux.HandleFunc("claimed", w.claimed)
}

func (w *Worker) locked(ctx context.Context, t *asynq.Task) error {
	id := string(t.Payload())
	if ok, err := w.rdb.SetNX(ctx, id, 1, time.Hour).Result(); !ok {
		return err
	}
	defer w.rdb.Del(ctx, id)
	_, err := w.db.Exec(`UPDATE crates SET n = n - 1 WHERE id = $1`, id) // want no-dedupe
	return err
}

func (w *Worker) claimed(ctx context.Context, t *asynq.Task) (err error) {
	id := string(t.Payload())
	if ok, err := w.rdb.SetNX(ctx, id, 1, time.Hour).Result(); !ok {
		return err
	}
	defer func() {
		if err != nil {
			w.rdb.Del(ctx, id)
		}
	}()
	_, err = w.db.Exec(`UPDATE crates SET n = n - 1 WHERE id = $1`, id)
	return err
}
