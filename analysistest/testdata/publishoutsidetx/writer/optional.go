package writer

import (
	"context"
	"database/sql"

	"github.com/segmentio/kafka-go"
)

// Visits runs its statement in a transaction if it is given one.
type Visits struct {
	db     *sql.DB
	insert *sql.Stmt
	out    *kafka.Writer
}

func txStmt(tx *sql.Tx, stmt *sql.Stmt) *sql.Stmt {
	if tx != nil {
		stmt = tx.Stmt(stmt)
	}
	return stmt
}

func (v *Visits) add(ctx context.Context, tx *sql.Tx, id string) error {
	_, err := txStmt(tx, v.insert).ExecContext(ctx, id)
	return err
}

// Beside writes outside the transaction that it has open.
func (v *Visits) Beside(ctx context.Context, id string) error {
	tx, err := v.db.Begin()
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if err := v.add(ctx, nil, id); err != nil {
		return err
	}
	return v.out.WriteMessages(ctx, kafka.Message{Value: []byte(id)}) // want dual-write
}

// Inside writes in it.
func (v *Visits) Inside(ctx context.Context, id string) error {
	tx, err := v.db.Begin()
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if err := v.add(ctx, tx, id); err != nil {
		return err
	}
	if err := v.out.WriteMessages(ctx, kafka.Message{Value: []byte(id)}); err != nil { // want inside-tx
		return err
	}
	return tx.Commit()
}
