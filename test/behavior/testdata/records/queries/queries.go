// Package queries uses sqlc. It claims a message before its transaction, and stores names in any order.
package queries

import (
	"context"
	"database/sql"
	"time"

	"example.com/services/event"
	"example.com/services/queries/db"
)

type Service struct {
	pool    *sql.DB
	queries *db.Queries
}

func New(pool *sql.DB) *Service { return &Service{pool: pool, queries: db.New(pool)} }

//deliverylint:handler ack=return on-error=redeliver message=1
func (s *Service) Handle(ctx context.Context, e event.Envelope) error {
	n, err := s.queries.Claim(ctx, e.EventID)
	if err != nil {
		return err
	}
	if n == 0 {
		return nil
	}
	tx, err := s.pool.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if err := s.queries.WithTx(tx).Credit(ctx, db.CreditParams{Amount: int32(e.Amount), ID: e.ID}); err != nil {
		return err
	}
	return tx.Commit()
}

type ProfileUpdated struct {
	ProfileID, Name string
	OccurredAt      time.Time
}

//deliverylint:handler ack=return on-error=redeliver message=1
func (s *Service) Rename(ctx context.Context, e ProfileUpdated) error {
	return s.queries.Rename(ctx, db.RenameParams{Name: e.Name, OccurredAt: e.OccurredAt, ID: e.ProfileID})
}
