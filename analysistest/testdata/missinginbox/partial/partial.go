// Package partial has writes that only look idempotent.
package partial

import (
	"context"

	"github.com/hibiken/asynq"
	"github.com/uptrace/bun"
	"gorm.io/gorm"
)

const Schema = `
CREATE TABLE movements (id bigserial PRIMARY KEY, reference text, kind text, deleted_at timestamptz);
CREATE UNIQUE INDEX ON movements (reference) WHERE kind IN ('deposit', 'fee') AND deleted_at IS NULL;
CREATE TABLE stamps (id bigserial PRIMARY KEY, card text);
CREATE TABLE cards (number text PRIMARY KEY);`

type Stamp struct {
	ID   int64 `bun:",pk,autoincrement"`
	Card string
}

type Card struct {
	Number string `bun:",pk" gorm:"primaryKey"`
}

type Wallet struct {
	ID     int64
	Stamps []Stamp
	Cards  []Card
}

type Money struct{ Cents int64 }

func (m Money) Add(other Money) Money { return Money{m.Cents + other.Cents} }

func Listen(mux *asynq.ServeMux, db *bun.DB, orm *gorm.DB) {
	mux.HandleFunc("deposit", func(_ context.Context, t *asynq.Task) error {
		_, err := db.DB.Exec("INSERT INTO movements (reference, kind) VALUES ($1, 'deposit')", t.Payload())
		return err
	})
	mux.HandleFunc("refund", func(_ context.Context, t *asynq.Task) error {
		_, err := db.DB.Exec("INSERT INTO movements (reference, kind) VALUES ($1, 'refund')", t.Payload()) // want no-dedupe "movements"
		return err
	})
	mux.HandleFunc("stamp", func(ctx context.Context, t *asynq.Task) error {
		_, err := db.NewInsert().Model(&Stamp{Card: t.Type()}).Exec(ctx) // want no-dedupe "Stamp"
		return err
	})
	mux.HandleFunc("card", func(ctx context.Context, t *asynq.Task) error {
		_, err := db.NewInsert().Model(&Card{Number: t.Type()}).Exec(ctx)
		return err
	})
	mux.HandleFunc("append-stamp", func(_ context.Context, t *asynq.Task) error {
		return orm.Model(&Wallet{ID: 1}).Association("Stamps").Append(&Stamp{Card: t.Type()}) // want no-dedupe "Stamp"
	})
	mux.HandleFunc("append-card", func(_ context.Context, t *asynq.Task) error {
		return orm.Model(&Wallet{ID: 1}).Association("Cards").Append(&Card{Number: t.Type()})
	})
}

type Purse struct {
	ID      string
	Balance Money
}

func Purses(mux *asynq.ServeMux, db *bun.DB) {
	mux.HandleFunc("top-up", func(_ context.Context, t *asynq.Task) error {
		var p Purse
		db.DB.QueryRow("SELECT balance FROM purses WHERE id = $1", t.Type()).Scan(&p.Balance)
		sum := p.Balance.Add(Money{int64(len(t.Payload()))})
		_, err := db.DB.Exec("UPDATE purses SET balance = $1 WHERE id = $2", sum.Cents, t.Type()) // want no-dedupe "balance"
		return err
	})
}

// Fees takes only old rows out of the index, so a new one still stops a duplicate.
func Fees(mux *asynq.ServeMux, db *bun.DB) {
	mux.HandleFunc("fee", func(_ context.Context, t *asynq.Task) error {
		reference := string(t.Payload())
		tx, err := db.DB.Begin()
		if err != nil {
			return err
		}
		defer tx.Rollback()
		if _, err := tx.Exec("INSERT INTO movements (reference, kind) VALUES ($1, 'fee')", reference); err != nil {
			return err
		}
		if _, err := tx.Exec("UPDATE movements SET deleted_at = now() WHERE reference = $1 AND id < 1000", reference); err != nil {
			return err
		}
		if _, err := tx.Exec("UPDATE purses SET balance = balance - 5 WHERE id = $1", reference); err != nil {
			return err
		}
		return tx.Commit()
	})
}
