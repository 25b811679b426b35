// Package gormaddversion updates a column without the version that its model has.
package gormaddversion

import (
	"context"
	"database/sql"
	"encoding/json"
	"log"
	"time"

	"github.com/nats-io/nats.go/jetstream"
	"gorm.io/driver/postgres"
	"gorm.io/gorm"

	"example.com/services/env"
)

type Tour struct {
	ID, Status string
	OccurredAt time.Time
}

func Run(ctx context.Context, db *sql.DB) error {
	_, err := env.Consumer(ctx, "service").Consume(func(m jetstream.Msg) {
		var e env.Payload
		if err := json.Unmarshal(m.Data(), &e); err != nil {
			_ = m.Term()
			return
		}
		if err := apply(ctx, db, e); err != nil {
			log.Print(err)
			_ = m.NakWithDelay(10 * time.Millisecond)
			return
		}
		_ = m.Ack()
	})
	return err
}

func apply(ctx context.Context, db *sql.DB, e env.Payload) error {
	orm := env.Must(gorm.Open(postgres.New(postgres.Config{Conn: db})))
	return orm.Model(&Tour{}).Where("id = ?", e.ID).Update("status", e.Text).Error
}
