package claimed

import (
	"context"
	"database/sql"

	"example.org/claimed/inbox"
)

type Credited struct {
	EventID, Account string
	Amount           int
}

type Service struct{ DB *sql.DB }

//deliverylint:handler broker=amqp ack=return on-error=redeliver message=1
func (s *Service) Credit(ctx context.Context, e Credited) error {
	tx, err := s.DB.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if e.EventID != "" {
		if first, err := inbox.Once(ctx, tx, "example.org/claimed.Service.Credit", e.EventID); err != nil {
			return err
		} else if !first {
			return nil
		}
	}
	_, err = tx.ExecContext(ctx, "UPDATE accounts SET balance = balance + $2 WHERE id = $1", e.Account, e.Amount)
	if err != nil {
		return err
	}
	return tx.Commit()
}
