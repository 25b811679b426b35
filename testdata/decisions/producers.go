package main

import (
	"context"

	"github.com/nats-io/nats.go/jetstream"
)

type Service struct {
	bus  *Bus
	feed *Feed
}

// A Bus has several topics, and each is a decision.
type Bus struct{ js jetstream.JetStream }

func (b *Bus) Publish(ctx context.Context, topic, id string) error {
	_, err := b.js.Publish(ctx, topic, []byte(id))
	return err
}

func (s *Service) Rename(ctx context.Context, id string) error {
	if _, err := db.ExecContext(ctx, "UPDATE files SET name = 'new' WHERE id = $1", id); err != nil {
		return err
	}
	return s.bus.Publish(ctx, "file.changed", id)
}

func (s *Service) Delete(ctx context.Context, id string) error {
	if _, err := db.ExecContext(ctx, "DELETE FROM files WHERE id = $1", id); err != nil {
		return err
	}
	return s.bus.Publish(ctx, "file.changed", id)
}

func (s *Service) Place(ctx context.Context, id string) error {
	if _, err := db.ExecContext(ctx, "INSERT INTO orders (id, status) VALUES ($1, 'placed')", id); err != nil {
		return err
	}
	return s.bus.Publish(ctx, "order.placed", id)
}

func (s *Service) Cancel(ctx context.Context, id string) error {
	if _, err := db.ExecContext(ctx, "UPDATE orders SET status = 'cancelled' WHERE id = $1", id); err != nil {
		return err
	}
	return s.bus.Publish(ctx, "order:"+id+":cancelled", id)
}

// The topic of a Feed is not known, so only it can be declared.
type Feed struct {
	js      jetstream.JetStream
	subject string
}

func (f *Feed) Send(ctx context.Context, id string) error {
	_, err := f.js.Publish(ctx, f.subject, []byte(id))
	return err
}

func (s *Service) Pin(ctx context.Context, id string) error {
	if _, err := db.ExecContext(ctx, "INSERT INTO pins (id) VALUES ($1)", id); err != nil {
		return err
	}
	return s.feed.Send(ctx, id)
}

func (s *Service) Unpin(ctx context.Context, id string) error {
	if _, err := db.ExecContext(ctx, "DELETE FROM pins WHERE id = $1", id); err != nil {
		return err
	}
	return s.feed.Send(ctx, id)
}
