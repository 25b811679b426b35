package entities

import (
	"context"
	"encoding/json"
	"time"

	"github.com/hibiken/asynq"
	"gorm.io/gorm"
	"gorm.io/gorm/clause"
)

// A Payout has a unique key only if a partner has given it a reference.
type Payout struct {
	ID        uint
	Reference *string `gorm:"uniqueIndex"`
	Cents     int64
}

type Profile struct {
	User  string `gorm:"primaryKey"`
	Seen  bool
	Score int64
}

type Plan struct {
	ID         uint
	Ends       time.Time
	Price, Due int64
}

type planChange struct {
	Plan            uint
	User, Reference string
	Cents           int64
	Days            int
}

type Keys struct{ db *gorm.DB }

func decodeChange(t *asynq.Task) (c planChange) {
	_ = json.Unmarshal(t.Payload(), &c)
	return c
}

func (k *Keys) NullKey(ctx context.Context, t *asynq.Task) error {
	return k.db.Create(&Payout{Cents: decodeChange(t).Cents}).Error // want no-dedupe "Payout"
}

func (k *Keys) GivenKey(ctx context.Context, t *asynq.Task) error {
	c := decodeChange(t)
	return k.db.Create(&Payout{Reference: &c.Reference, Cents: c.Cents}).Error
}

// GORM takes the column id for the primary key, however its field is spelled.
type (
	Article struct {
		Id    uint
		Title string
	}
	Quote struct {
		Id    uint `gorm:"column:article"`
		Title string
	}
)

func (k *Keys) Migrate() error { return k.db.AutoMigrate(&Article{}, &Quote{}) }

func (k *Keys) KeyNamedId(ctx context.Context, t *asynq.Task) error {
	c := decodeChange(t)
	return k.db.Clauses(clause.OnConflict{UpdateAll: true}).Create(&Article{Id: c.Plan, Title: c.User}).Error
}

func (k *Keys) IdInOtherColumn(ctx context.Context, t *asynq.Task) error {
	c := decodeChange(t)
	return k.db.Clauses(clause.OnConflict{UpdateAll: true}).Create(&Quote{Id: c.Plan, Title: c.User}).Error // want no-dedupe "Quote"
}

// AfterUpsert gets past its first write again, although that has a key from the message.
func (k *Keys) AfterUpsert(ctx context.Context, t *asynq.Task) error {
	c := decodeChange(t)
	if err := k.db.Clauses(clause.OnConflict{UpdateAll: true}).Create(&Profile{User: c.User, Seen: true}).Error; err != nil {
		return err
	}
	return k.db.Exec("UPDATE wallets SET cents = cents + ? WHERE owner = ?", c.Cents, c.User).Error // want no-dedupe "wallets.cents"
}

func (k *Keys) Extend(ctx context.Context, t *asynq.Task) error {
	c := decodeChange(t)
	var p Plan
	if err := k.db.First(&p, c.Plan).Error; err != nil {
		return err
	}
	p.Ends = p.Ends.AddDate(0, 0, c.Days)
	return k.db.Save(&p).Error // want no-dedupe "Plan.Ends"
}

// Bill stores a sum in another field than its operand.
func (k *Keys) Bill(ctx context.Context, t *asynq.Task) error {
	c := decodeChange(t)
	var p Plan
	if err := k.db.First(&p, c.Plan).Error; err != nil {
		return err
	}
	p.Due = p.Price + c.Cents
	return k.db.Save(&p).Error
}

func KeysMux(k *Keys) *asynq.ServeMux {
	m := asynq.NewServeMux()
	m.HandleFunc("null", k.NullKey)
	m.HandleFunc("given", k.GivenKey)
	m.HandleFunc("upsert", k.AfterUpsert)
	m.HandleFunc("extend", k.Extend)
	m.HandleFunc("bill", k.Bill)
	return m
}
