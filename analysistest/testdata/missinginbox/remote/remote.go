// Package remote has a handler that calls a gRPC server of the same module.
package remote

import (
	"context"
	"database/sql"

	"github.com/hibiken/asynq"

	"example.org/testdata/missinginbox/remote/pb"
)

type Ledger struct{ db *sql.DB }

func (l *Ledger) Credit(ctx context.Context, e *pb.Entry) (*pb.Entry, error) {
	_, err := l.db.ExecContext(ctx, "UPDATE accounts SET cents = cents + 1 WHERE id = $1", e.Account)
	return e, err
}

// Debit is called by no handler.
func (l *Ledger) Debit(ctx context.Context, e *pb.Entry) (*pb.Entry, error) {
	_, err := l.db.ExecContext(ctx, "UPDATE accounts SET cents = cents - 1 WHERE id = $1", e.Account)
	return e, err
}

func Listen(mux *asynq.ServeMux, ledger pb.LedgerClient) {
	mux.HandleFunc("credit", func(ctx context.Context, t *asynq.Task) error {
		_, err := ledger.Credit(ctx, &pb.Entry{Account: string(t.Payload())}) // want no-dedupe "cents"
		return err
	})
}
