package main

import (
	"context"

	"github.com/segmentio/kafka-go"
)

var (
	reader      *kafka.Reader
	deadLetters *kafka.Writer
)

// With any Kafka client, a commit covers all earlier offsets, so never read past a message that is
// neither handled nor kept. After an error, the caller starts again with a new reader.
func consume(ctx context.Context) error {
	for {
		m, err := reader.FetchMessage(ctx) // ReadMessage would commit
		if err != nil {
			return err
		}
		if err := handle(ctx, m.Value); err != nil {
			// The writer has RequiredAcks: kafka.RequireAll, and its topic exists.
			if err := deadLetters.WriteMessages(ctx, kafka.Message{Key: m.Key, Value: m.Value}); err != nil {
				return err
			}
			if err := reader.CommitMessages(ctx, m); err != nil {
				return err
			}
			continue
		}
		if err := reader.CommitMessages(ctx, m); err != nil {
			return err
		}
	}
}
