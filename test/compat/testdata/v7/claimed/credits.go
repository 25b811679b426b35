package claimed

import (
	"context"
	"database/sql"
	"example.org/claimed/dbtx"
	"example.org/claimed/inbox"
)

type Credited struct {
	EventID, Account string
	Amount           int
}

type Service struct{ DB *sql.DB }

//deliverylint:handler broker=amqp ack=return on-error=redeliver message=1
func (s *Service) Credit(ctx context.Context, e Credited) error {
	err := inbox.Do(inbox.On(ctx, s.DB), "example.org/claimed.Service.Credit/ExecContext", e.EventID, func(ctx context.Context) error {
		_, err := dbtx.SQL(ctx, s.DB).ExecContext(ctx, "UPDATE accounts SET balance = balance + $2 WHERE id = $1", e.Account, e.Amount)
		return err
	})
	return err
}
