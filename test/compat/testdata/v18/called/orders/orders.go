// Package orders stores orders and announces them, with each kind of argument that a fix can store.
package orders

import (
	"context"
	"database/sql"
	"encoding/json"
	"fmt"
	"time"

	"github.com/redis/go-redis/v9"
)

type Booked struct {
	OrderID string
	At      time.Time
	Seats   []int
}

type Room string

type Bus struct{ Client *redis.Client }

func (b *Bus) Publish(ctx context.Context, topic string, e Booked) error {
	body, err := json.Marshal(e)
	if err != nil {
		return err
	}
	text := fmt.Sprintf("booked %s", body)
	_, err = b.Client.XAdd(ctx, &redis.XAddArgs{Stream: topic, Values: []string{"order", text}}).Result()
	return err
}

func (b *Bus) Uploaded(ctx context.Context, id, name string) error {
	text := fmt.Sprintf("uploaded %q %q", id, name)
	_, err := b.Client.XAdd(ctx, &redis.XAddArgs{Stream: "booked", Values: []string{"order", text}}).Result()
	return err
}

func (b *Bus) Moved(ctx context.Context, room Room, seat int, at time.Time, token []byte) error {
	text := fmt.Sprintf("moved %q %d %s %x", room, seat, at.Format(time.RFC3339), token)
	_, err := b.Client.XAdd(ctx, &redis.XAddArgs{Stream: "booked", Values: []string{"order", text}}).Result()
	return err
}

func (b *Bus) Cancelled(ctx context.Context, id string) error {
	text := fmt.Sprintf("cancelled %q", id)
	_, err := b.Client.XAdd(ctx, &redis.XAddArgs{Stream: "booked", Values: []string{"order", text}}).Result()
	return err
}

func (b *Bus) Counted(ctx context.Context, n int, isLong bool) error {
	text := fmt.Sprintf("counted %d %t", n, isLong)
	_, err := b.Client.XAdd(ctx, &redis.XAddArgs{Stream: "booked", Values: []string{"order", text}}).Result()
	return err
}

func (b *Bus) Send(ctx context.Context, topic, key string, body []byte) error {
	text := fmt.Sprintf("sent %q %q", key, body)
	_, err := b.Client.XAdd(ctx, &redis.XAddArgs{Stream: topic, Values: []string{"order", text}}).Result()
	return err
}

func (b *Bus) Noted(ctx context.Context, id string, note any) error {
	body, err := json.Marshal(note)
	if err != nil {
		return err
	}
	text := fmt.Sprintf("noted %q %s", id, body)
	_, err = b.Client.XAdd(ctx, &redis.XAddArgs{Stream: "booked", Values: []string{"order", text}}).Result()
	return err
}

type Service struct {
	DB  *sql.DB
	Bus *Bus
}

func (s *Service) Book(ctx context.Context, id string, at time.Time) error {
	tx, err := s.DB.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()

	if _, err := tx.ExecContext(ctx, "INSERT INTO orders (id) VALUES ($1)", id); err != nil {
		return err
	}
	if err := enqueueBooked(ctx, tx, "booked", Booked{OrderID: id, At: at, Seats: []int{4, 5}}); err != nil {
		return err
	}
	return tx.Commit()
}

func (s *Service) Upload(ctx context.Context, id string, name string) error {
	tx, err := s.DB.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()

	if _, err := tx.ExecContext(ctx, "INSERT INTO orders (id) VALUES ($1)", id); err != nil {
		return err
	}
	if err := enqueueUploaded(ctx, tx, id, name); err != nil {
		return err
	}
	return tx.Commit()
}

func (s *Service) Move(ctx context.Context, id string, seat int, at time.Time) error {
	tx, err := s.DB.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()

	if _, err := tx.ExecContext(ctx, "INSERT INTO orders (id) VALUES ($1)", id); err != nil {
		return err
	}
	if err := enqueueMoved(ctx, tx, Room(id), seat, at, []byte{0, 255}); err != nil {
		return err
	}
	return tx.Commit()
}

func (s *Service) Cancel(ctx context.Context, id string) error {
	tx, err := s.DB.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()

	if _, err := tx.ExecContext(ctx, "INSERT INTO orders (id) VALUES ($1)", id); err != nil {
		return err
	}
	if err := enqueueCancelled(ctx, tx, id); err != nil {
		return err
	}
	return tx.Commit()
}

func (s *Service) Count(ctx context.Context, id string) error {
	tx, err := s.DB.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()

	if _, err := tx.ExecContext(ctx, "INSERT INTO orders (id) VALUES ($1)", id); err != nil {
		return err
	}
	if err := enqueueCounted(ctx, tx, len(id), len(id) > 1); err != nil {
		return err
	}
	return tx.Commit()
}

func (s *Service) Forward(ctx context.Context, id string) error {
	tx, err := s.DB.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()

	if _, err := tx.ExecContext(ctx, "INSERT INTO orders (id) VALUES ($1)", id); err != nil {
		return err
	}
	if err := enqueueMessage(ctx, tx, "booked", id, []byte("raw "+id)); err != nil {
		return err
	}
	return tx.Commit()
}

func (s *Service) Note(ctx context.Context, id string, note any) error {
	tx, err := s.DB.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()

	if _, err := tx.ExecContext(ctx, "INSERT INTO orders (id) VALUES ($1)", id); err != nil {
		return err
	}
	if err := enqueueNoted(ctx, tx, id, note); err != nil {
		return err
	}
	return tx.Commit()
}
