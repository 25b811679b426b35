// Package ackkafkago consumes with kafka-go.
package ackkafkago

import (
	"context"
	"database/sql"
	"time"

	"github.com/segmentio/kafka-go"
)

// Parcels stores the parcels that are on their way.
type Parcels struct {
	db *sql.DB
	// deadLetters waits for all in-sync replicas.
	deadLetters *kafka.Writer
}

// Run consumes until ctx is done.
func Run(ctx context.Context, db *sql.DB, broker string) error {
	p := &Parcels{db, &kafka.Writer{Addr: kafka.TCP(broker), RequiredAcks: kafka.RequireAll, BatchSize: 1}}
	return p.consume(ctx, kafka.NewReader(kafka.ReaderConfig{
		Brokers: []string{broker}, GroupID: "service", Topic: "parcels", MaxWait: 100 * time.Millisecond,
		SessionTimeout: time.Second, HeartbeatInterval: 200 * time.Millisecond, JoinGroupBackoff: 100 * time.Millisecond,
	}))
}

func (p *Parcels) keep(ctx context.Context, id string) error {
	_, err := p.db.ExecContext(ctx, `INSERT INTO parcels (id) VALUES ($1) ON CONFLICT (id) DO NOTHING`, id)
	return err
}
