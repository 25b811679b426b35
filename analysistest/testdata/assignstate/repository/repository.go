// Package repository passes values and conditions through shared helpers.
package repository

import (
	"context"
	"database/sql"
	"encoding/json"

	"github.com/hibiken/asynq"
	"gorm.io/gorm"
)

type Parcel struct {
	ID, Status string
	Version    int
}

type saveParams struct{ ID, Status string }

type Service struct {
	db  *sql.DB
	orm *gorm.DB
}

func (s *Service) Register(m *asynq.ServeMux) {
	m.HandleFunc("copied", s.copied)
	m.HandleFunc("guarded", s.guarded)
}

func (s *Service) save(arg saveParams) error {
	_, err := s.db.Exec("UPDATE parcels SET status = $1 WHERE id = $2", arg.Status, arg.ID)
	return err
}

func (s *Service) store(p Parcel) error { return s.save(saveParams{ID: p.ID, Status: p.Status}) }

func (s *Service) copied(ctx context.Context, t *asynq.Task) error {
	var e, p Parcel
	json.Unmarshal(t.Payload(), &e)
	if err := s.db.QueryRow("SELECT id, status FROM parcels WHERE id = $1", e.ID).Scan(&p.ID, &p.Status); err != nil {
		return err
	}
	p.Status = e.Status // want unguarded
	return s.store(p)
}

func (s *Service) update(values map[string]any, where string, args ...any) error {
	return s.orm.Model(&Parcel{}).Where(where, args...).Updates(values).Error
}

func (s *Service) guarded(ctx context.Context, t *asynq.Task) error {
	var e Parcel
	json.Unmarshal(t.Payload(), &e)
	return s.update(map[string]any{"status": e.Status, "version": e.Version}, "id = ? AND version < ?", e.ID, e.Version)
}
