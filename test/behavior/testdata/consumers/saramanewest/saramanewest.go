// Package saramanewest marks failed messages, in a group that starts at the newest offset.
package saramanewest

import (
	"context"
	"database/sql"
	"log"

	"github.com/IBM/sarama"

	"example.com/services/env"
)

func Run(ctx context.Context, db *sql.DB) error {
	g := env.Must(sarama.NewConsumerGroup([]string{env.Address}, "service", sarama.NewConfig()))
	for {
		if err := g.Consume(ctx, []string{env.Queue}, handler{db}); err != nil {
			return err
		}
	}
}

type handler struct{ db *sql.DB }

func (handler) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (handler) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (h handler) ConsumeClaim(s sarama.ConsumerGroupSession, c sarama.ConsumerGroupClaim) error {
	for m := range c.Messages() {
		if err := env.Store(s.Context(), h.db, m.Value); err != nil {
			log.Print(err)
		}
		s.MarkMessage(m, "")
	}
	return nil
}
