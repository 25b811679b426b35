package main

import (
	"context"
	"errors"

	"gorm.io/gorm"
	"gorm.io/gorm/clause"
)

var ErrNotFound = errors.New("not found")

type Reception struct {
	db *gorm.DB
	mq *Broker
}

func NewReception(db *gorm.DB, mq *Broker) *Reception { return &Reception{db: db, mq: mq} }

func (r *Reception) CheckIn(ctx context.Context, id string) error {
	var b Booking
	err := r.db.WithContext(ctx).Transaction(func(tx *gorm.DB) error {
		if err := tx.Clauses(clause.Locking{Strength: "UPDATE"}).First(&b, "id = ? AND status = ?", id, "reserved").Error; err != nil {
			return err
		}
		b.Status = "checked_in"
		return tx.Save(&b).Error
	})
	if errors.Is(err, gorm.ErrRecordNotFound) {
		return ErrNotFound
	}
	if err != nil {
		return err
	}
	return r.mq.Push(ctx, TopicGuestArrived, b)
}

func (r *Reception) ChargeMinibar(ctx context.Context, e MinibarUsed) error {
	return r.db.WithContext(ctx).Model(&Booking{}).Where("id = ?", e.BookingID).Update("folio_cents", gorm.Expr("folio_cents + ?", e.Cents)).Error
}

func (r *Reception) TakeDeposit(ctx context.Context, e DepositPaid) error {
	db := r.db.WithContext(ctx)
	var n int64
	if err := db.Model(&HandledEvent{}).Where("id = ?", e.EventID).Count(&n).Error; err != nil {
		return err
	}
	if n > 0 {
		return nil
	}
	if err := db.Create(&Deposit{BookingID: e.BookingID, Cents: e.Cents}).Error; err != nil {
		return err
	}
	return db.Create(&HandledEvent{ID: e.EventID}).Error
}

func (r *Reception) MarkRoom(ctx context.Context, e RoomInspected) error {
	return r.db.WithContext(ctx).Model(&Room{}).Where("id = ?", e.RoomID).Update("condition", e.Condition).Error
}
