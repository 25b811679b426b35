// Package offset uses what the broker fills in.
package offset

import (
	"context"
	"database/sql"

	"github.com/twmb/franz-go/pkg/kgo"
)

type Service struct {
	DB    *sql.DB
	Kafka *kgo.Client
}

func (s *Service) Place(ctx context.Context, id string) error {
	if _, err := s.DB.ExecContext(ctx, "INSERT INTO orders (id) VALUES ($1)", id); err != nil {
		return err
	}
	record := &kgo.Record{Topic: "orders", Value: []byte(id)}
	if err := s.Kafka.ProduceSync(ctx, record).FirstErr(); err != nil {
		return err
	}
	Last = record.Offset
	return nil
}

var Last int64

func New(db *sql.DB, client *kgo.Client) *Service {
	return &Service{db, client}
}
