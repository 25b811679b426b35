// Package orm has relays that use GORM.
package orm

import (
	"context"
	"log"
	"time"

	"github.com/nats-io/nats.go/jetstream"
	"gorm.io/gorm"
	"gorm.io/gorm/clause"
)

type Letter struct {
	ID   int64
	Body []byte
}

func wrongPlainFind(ctx context.Context, db *gorm.DB, js jetstream.JetStream) error {
	return db.Transaction(func(tx *gorm.DB) error {
		var rows []Letter
		if err := tx.Limit(100).Find(&rows).Error; err != nil { // want not-locked "no lock or claim"
			return err
		}
		for _, e := range rows {
			if _, err := js.Publish(ctx, "events", e.Body); err != nil {
				return err
			}
			if err := tx.Delete(&e).Error; err != nil {
				return err
			}
		}
		return nil
	})
}

type Postcard struct {
	ID   int64
	Body []byte
}

func rightLock(ctx context.Context, db *gorm.DB, js jetstream.JetStream) error {
	return db.Transaction(func(tx *gorm.DB) error {
		var rows []Postcard
		if err := tx.Clauses(clause.Locking{Strength: "UPDATE", Options: "SKIP LOCKED"}).Limit(100).Find(&rows).Error; err != nil { // verdict relay-locked
			return err
		}
		for _, e := range rows {
			if _, err := js.Publish(ctx, "events", e.Body); err != nil {
				return err
			}
			if err := tx.Delete(&e).Error; err != nil {
				return err
			}
		}
		return nil
	})
}

func Run(ctx context.Context, db *gorm.DB, js jetstream.JetStream) {
	for range time.Tick(time.Second) {
		log.Print(wrongPlainFind(ctx, db, js))
		log.Print(rightLock(ctx, db, js))
	}
}
