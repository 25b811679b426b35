// Package locking redeems a voucher with and without excluding a second delivery.
package locking

import (
	"context"
	"errors"
	"time"

	"github.com/hibiken/asynq"
	"github.com/redis/go-redis/v9"
	"gorm.io/gorm"
	"gorm.io/gorm/clause"
)

type Voucher struct{ ID, Owner, Use string }

type Shop struct {
	db  *gorm.DB
	rdb *redis.Client
}

func (s *Shop) Register(mux *asynq.ServeMux) {
	mux.HandleFunc("unlocked", s.wrongUnlocked)
	mux.HandleFunc("locked", s.rightLocked)
	mux.HandleFunc("mode", s.wrongSetMode)
}

func pay(db *gorm.DB, owner string) error {
	return db.Exec("UPDATE purses SET coins = coins + 5 WHERE owner = ?", owner).Error
}

func redeem(tx *gorm.DB, v *Voucher) error {
	if err := tx.Model(v).Update("use", "spent").Error; err != nil {
		return err
	}
	return pay(tx, v.Owner)
}

func (s *Shop) wrongUnlocked(_ context.Context, t *asynq.Task) error {
	return s.db.Transaction(func(tx *gorm.DB) error {
		var v Voucher
		err := tx.First(&v, "id = ?", string(t.Payload())).Error // want check-outside-tx "does not lock the row"
		if err != nil || v.Use == "spent" {
			return err
		}
		return redeem(tx, &v)
	})
}

func (s *Shop) rightLocked(_ context.Context, t *asynq.Task) error {
	return s.db.Transaction(func(tx *gorm.DB) error {
		var v Voucher
		err := tx.Clauses(clause.Locking{Strength: "UPDATE"}).First(&v, "id = ?", string(t.Payload())).Error
		if err != nil || v.Use == "spent" {
			return err
		}
		return redeem(tx, &v)
	})
}

func (s *Shop) wrongSetMode(ctx context.Context, t *asynq.Task) error {
	owner := string(t.Payload())
	err := s.rdb.SetArgs(ctx, owner, 1, redis.SetArgs{Mode: "NX", TTL: 48 * time.Hour}).Err() // want mark-before-effect "marks the message before pay"
	if errors.Is(err, redis.Nil) {
		return nil
	} else if err != nil {
		return err
	}
	return pay(s.db, owner)
}
