// Package gormcolumns updates named columns through gorm.
package gormcolumns

import (
	"context"
	"encoding/json"

	"github.com/hibiken/asynq"
	"gorm.io/gorm"
)

type Changed struct {
	ID, Status, Title string
	Revision          int64
}

type Worker struct{ db *gorm.DB }

func parse(t *asynq.Task) (e Changed, err error) {
	err = json.Unmarshal(t.Payload(), &e)
	return e, err
}

func (w *Worker) Register(mux *asynq.ServeMux) {
	mux.HandleFunc("status", w.Status)
	mux.HandleFunc("versioned", w.Versioned)
	mux.HandleFunc("keyed", w.ByModelKey)
}

func (w *Worker) Status(ctx context.Context, t *asynq.Task) error {
	e, err := parse(t)
	if err != nil {
		return err
	}
	return w.db.Table("permits").Where("id = ?", e.ID).UpdateColumn("status", e.Status).Error // want unguarded
}

func (w *Worker) Versioned(ctx context.Context, t *asynq.Task) error {
	e, err := parse(t)
	if err != nil {
		return err
	}
	return w.db.Table("signs").Where("id = ?", e.ID).UpdateColumns(map[string]any{"status": e.Status, "revision": e.Revision}).Error // want unguarded
}

type Permit struct{ ID, Status string }

// ByModelKey has no fix: with a guard, an empty ID would update all rows.
func (w *Worker) ByModelKey(ctx context.Context, t *asynq.Task) error {
	e, err := parse(t)
	if err != nil {
		return err
	}
	return w.db.Table("permits").Model(&Permit{ID: e.ID}).UpdateColumn("status", e.Status).Error // want unguarded
}
