package app

import (
	"context"

	"example.org/wired/outbox"
)

// Refund stores its entry without a client call.
func (s *Service) Refund(ctx context.Context, id string) error {
	tx, err := s.db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if err := outbox.Enqueue(ctx, tx, outbox.Message{Route: "app.New@", Topic: "refunds", Payload: []byte(id)}); err != nil {
		return err
	}
	return tx.Commit()
}
