package main

import (
	"context"
	"database/sql"

	"example.org/wired/outbox"
	"github.com/redis/go-redis/v9"
	"github.com/segmentio/kafka-go"
)

func track(ctx context.Context, db *sql.DB, writer *kafka.Writer, id string) error {
	return outbox.Do(ctx, func(ctx context.Context) error {
		if err := save(ctx, db, id); err != nil {
			return err
		}
		return outbox.WrapKafkaGo(ctx, "wired.main.writer", writer).WriteMessages(ctx, kafka.Message{Key: []byte(id)})
	})
}

type Bus struct{ client *redis.Client }

func (b *Bus) Publish(ctx context.Context, topic string, data []byte) error {
	return b.client.RPush(ctx, topic, data).Err()
}

func mail(ctx context.Context, db *sql.DB, bus *Bus, id string) error {
	return outbox.Do(ctx, func(ctx context.Context) error {
		if err := save(ctx, db, id); err != nil {
			return err
		}
		return outbox.WrapBusPublish(ctx, "wired.main.bus", bus).Publish(ctx, "parcels", []byte(id))
	})
}
