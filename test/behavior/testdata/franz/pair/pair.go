// Package pair sends two records, whose keys one row cannot keep in order.
package pair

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
	return s.Kafka.ProduceSync(ctx, kgo.KeyStringRecord(id, "placed"), kgo.KeyStringRecord("all", id)).FirstErr()
}
