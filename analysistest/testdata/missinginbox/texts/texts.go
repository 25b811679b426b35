// Package texts has statements whose text or operands are not at the call.
package texts

import (
	"context"
	"database/sql"

	sq "github.com/Masterminds/squirrel"
	"github.com/google/uuid"
	"github.com/hibiken/asynq"
	"github.com/jmoiron/sqlx"
)

type Members struct {
	db            *sqlx.DB
	visit, forget *sql.Stmt
	Add           *sqlx.Stmt `query:"add-points"`
	Reset         *sqlx.Stmt `query:"reset-points"`
}

func (m *Members) Prepare() (err error) {
	for _, s := range []struct {
		stmt **sql.Stmt
		text string
	}{
		{&m.visit, "UPDATE members SET credits = credits + 1 WHERE id = $1"},
		{&m.forget, "UPDATE members SET credits = 0 WHERE id = $1"},
	} {
		if *s.stmt, err = m.db.Prepare(s.text); err != nil {
			return err
		}
	}
	return nil
}

func (m *Members) run(ctx context.Context, b sq.Sqlizer) error {
	text, args, err := b.ToSql()
	if err == nil {
		_, err = m.db.ExecContext(ctx, text, args...)
	}
	return err
}

const Schema = "CREATE TABLE vouchers (id text PRIMARY KEY, member text)"

type voucher struct {
	Code   string `db:"id"`
	Member string
}

func (m *Members) issue(v *voucher) error {
	_, err := m.db.NamedExec("INSERT INTO vouchers (id, member) VALUES (:id, :member)", v) // want no-dedupe "vouchers"
	return err
}

func (m *Members) redeem(v *voucher) error {
	_, err := m.db.NamedExec("INSERT INTO vouchers (id, member) VALUES (:id, :member)", v)
	return err
}

func (m *Members) Listen(mux *asynq.ServeMux) {
	mux.HandleFunc("table", func(_ context.Context, t *asynq.Task) error {
		m.forget.Exec(t.Payload())
		_, err := m.visit.Exec(t.Payload()) // want no-dedupe "credits"
		return err
	})
	mux.HandleFunc("file", func(_ context.Context, t *asynq.Task) error {
		m.Reset.Exec(t.Payload())
		_, err := m.Add.Exec(t.Payload()) // want no-dedupe "points"
		return err
	})
	mux.HandleFunc("builder", func(ctx context.Context, t *asynq.Task) error {
		m.run(ctx, sq.Update("members").Set("rank", 1).Where(sq.Eq{"id": t.Payload()}))
		return m.run(ctx, sq.Update("members").Set("cents", sq.Expr("cents + 1")).Where(sq.Eq{"id": t.Payload()})) // want no-dedupe "cents"
	})
	mux.HandleFunc("fresh", func(_ context.Context, t *asynq.Task) error {
		return m.issue(&voucher{Code: uuid.NewString(), Member: string(t.Payload())})
	})
	mux.HandleFunc("stable", func(_ context.Context, t *asynq.Task) error {
		return m.redeem(&voucher{Code: string(t.Payload()), Member: uuid.NewString()})
	})
}
