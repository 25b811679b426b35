// Package acksarama consumes with a consumer group of sarama.
package acksarama

import (
	"context"
	"database/sql"
	"time"

	"github.com/IBM/sarama"
)

// Parcels stores the parcels that are on their way.
type Parcels struct {
	db          *sql.DB
	deadLetters sarama.SyncProducer
}

// Run consumes until ctx is done.
func Run(ctx context.Context, db *sql.DB, broker string) error {
	config := sarama.NewConfig()
	config.Producer.RequiredAcks, config.Producer.Return.Successes = sarama.WaitForAll, true
	config.Consumer.Offsets.Initial, config.Consumer.Offsets.AutoCommit.Interval = sarama.OffsetOldest, 20*time.Millisecond
	config.Consumer.Group.Session.Timeout, config.Consumer.Group.Heartbeat.Interval = time.Second, 200*time.Millisecond
	config.Consumer.MaxWaitTime = 20 * time.Millisecond // heartbeats and commits wait behind a fetch on the same connection
	producer, err := sarama.NewSyncProducer([]string{broker}, config)
	if err != nil {
		return err
	}
	group, err := sarama.NewConsumerGroup([]string{broker}, "service", config)
	for err == nil {
		err = group.Consume(ctx, []string{"parcels"}, &Parcels{db, producer})
	}
	return err
}

// Setup has nothing to prepare.
func (*Parcels) Setup(sarama.ConsumerGroupSession) error { return nil }

// Cleanup has nothing to release.
func (*Parcels) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (p *Parcels) keep(ctx context.Context, id string) error {
	_, err := p.db.ExecContext(ctx, `INSERT INTO parcels (id) VALUES ($1) ON CONFLICT (id) DO NOTHING`, id)
	return err
}
