// Package results has jobs that store a count as their own result.
package results

import (
	"context"
	"database/sql"
	"encoding/json"

	"github.com/hibiken/asynq"
)

type job struct{ SurveyID string }

func Start(ctx context.Context, c *asynq.Client, id string, deep bool) error {
	body, _ := json.Marshal(job{id})
	kind := "survey:quick"
	if deep {
		kind = "survey:deep"
	}
	_, err := c.EnqueueContext(ctx, asynq.NewTask(kind, body))
	return err
}

func record(ctx context.Context, db *sql.DB, id string, defects int) error {
	_, err := db.ExecContext(ctx, `UPDATE surveys SET defects_count = $2 WHERE id = $1`, id, defects)
	return err
}

func Register(mux *asynq.ServeMux, db *sql.DB, inspect func(string) []string) {
	mux.HandleFunc("survey:quick", func(ctx context.Context, t *asynq.Task) error {
		var j job
		if err := json.Unmarshal(t.Payload(), &j); err != nil {
			return err
		}
		return record(ctx, db, j.SurveyID, 0)
	})
	mux.HandleFunc("survey:deep", func(ctx context.Context, t *asynq.Task) error {
		var j job
		if err := json.Unmarshal(t.Payload(), &j); err != nil {
			return err
		}
		found := 0
		for range inspect(j.SurveyID) {
			found++
		}
		return record(ctx, db, j.SurveyID, found)
	})
}
