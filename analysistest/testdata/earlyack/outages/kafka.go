package outages

import (
	"context"
	"encoding/json"
	"errors"
	"log"
	"time"

	"github.com/segmentio/kafka-go"
)

func newReader() *kafka.Reader {
	return kafka.NewReader(kafka.ReaderConfig{GroupID: "hotel", Topic: "bookings"})
}

// Deadline gives each message five seconds.
func (h *Hotel) Deadline(ctx context.Context, r *kafka.Reader) {
	for {
		m, err := r.FetchMessage(ctx)
		if err != nil {
			return
		}
		msgCtx, cancel := context.WithTimeout(ctx, 5*time.Second)
		err = h.book(msgCtx, string(m.Value)) // want on-failure
		cancel()
		if err != nil {
			log.Print(err)
		}
		_ = r.CommitMessages(ctx, m)
	}
}

// SharedDeadline commits within the same five seconds.
func (h *Hotel) SharedDeadline(ctx context.Context, r *kafka.Reader) {
	for {
		m, err := r.FetchMessage(ctx)
		if err != nil {
			return
		}
		msgCtx, cancel := context.WithTimeout(ctx, 5*time.Second)
		if err := h.book(msgCtx, string(m.Value)); err != nil { // want on-failure
			log.Print(err)
		}
		_ = r.CommitMessages(msgCtx, m)
		cancel()
	}
}

// Expected tests for one error first.
func (h *Hotel) Expected(ctx context.Context, r *kafka.Reader) {
	for {
		m, err := r.FetchMessage(ctx)
		if err != nil {
			return
		}
		err = h.book(ctx, string(m.Value)) // want on-failure
		if errors.Is(err, errUnknownRoom) {
			log.Print("unknown room")
		} else if err != nil {
			log.Print(err)
		}
		_ = r.CommitMessages(ctx, m)
	}
}

// Stopped ends through a channel.
func (h *Hotel) Stopped(r *kafka.Reader) {
	for {
		select {
		case <-h.done:
			log.Print("stopped")
			return
		default:
			m, err := r.FetchMessage(context.Background())
			if err != nil {
				continue
			}
			if err := h.book(context.Background(), string(m.Value)); err != nil { // want on-failure
				log.Print(err)
			}
			_ = r.CommitMessages(context.Background(), m)
		}
	}
}

// Strict stops at a message that it cannot decode, and goes on behind it after a restart.
func (h *Hotel) Strict(ctx context.Context) error {
	r := newReader()
	for {
		m, err := r.ReadMessage(ctx) // want auto-ack
		if err != nil {
			return err
		}
		var id string
		if err := json.Unmarshal(m.Value, &id); err != nil {
			return err
		}
		if err := h.book(ctx, id); err != nil {
			log.Print(err)
		}
	}
}

// Polled limits the wait for a message, which must not limit the commit.
func (h *Hotel) Polled(ctx context.Context) {
	r := newReader()
	for {
		pollCtx, cancel := context.WithTimeout(ctx, time.Second)
		m, err := r.ReadMessage(pollCtx) // want auto-ack
		cancel()
		if err != nil {
			continue
		}
		if err := h.book(ctx, string(m.Value)); err != nil {
			log.Print(err)
		}
	}
}

// Counted would take a room twice after a crash.
func (h *Hotel) Counted(ctx context.Context) {
	r := newReader()
	for {
		m, err := r.ReadMessage(ctx) // want auto-ack
		if err != nil {
			return
		}
		if err := h.take(ctx, string(m.Value)); err != nil {
			log.Print(err)
		}
	}
}

// Released would release one twice.
func (h *Hotel) Released(ctx context.Context) {
	r := newReader()
	for {
		m, err := r.ReadMessage(ctx) // want auto-ack
		if err != nil {
			return
		}
		if err := h.release(ctx, string(m.Value)); err != nil {
			log.Print(err)
		}
	}
}

// CountedOnce would not.
func (h *Hotel) CountedOnce(ctx context.Context) {
	r := newReader()
	for {
		m, err := r.ReadMessage(ctx) // want auto-ack
		if err != nil {
			return
		}
		if err := h.takeOnce(ctx, string(m.Value)); err != nil {
			log.Print(err)
		}
	}
}

func consume(ctx context.Context, handle func(context.Context, string) error) {
	r := newReader()
	for {
		m, err := r.ReadMessage(ctx) // want auto-ack
		if err != nil {
			return
		}
		if err := handle(ctx, string(m.Value)); err != nil {
			log.Print(err)
		}
	}
}

// Generic passes its handler to a loop.
func (h *Hotel) Generic(ctx context.Context) { consume(ctx, h.billOnce) }

type feed struct{ reader *kafka.Reader }

func (f *feed) next(ctx context.Context) (kafka.Message, error) { return f.reader.ReadMessage(ctx) }

// Wrapped reads through a method of its own.
func (h *Hotel) Wrapped(ctx context.Context) {
	f := &feed{newReader()}
	for {
		m, err := f.next(ctx) // want auto-ack
		if err != nil {
			return
		}
		if err := h.book(ctx, string(m.Value)); err != nil {
			log.Print(err)
		}
	}
}

type idFeed struct{ reader *kafka.Reader }

func (f *idFeed) nextID(ctx context.Context) (string, error) {
	m, err := f.reader.ReadMessage(ctx)
	if err != nil {
		return "", err
	}
	var id string
	err = json.Unmarshal(m.Value, &id)
	return id, err
}

// Decoded never sees the message.
func (h *Hotel) Decoded(ctx context.Context) {
	f := &idFeed{newReader()}
	for ctx.Err() == nil {
		id, err := f.nextID(ctx) // want auto-ack
		if err != nil {
			log.Printf("read: %v", err)
			continue
		}
		if err := h.book(ctx, id); err != nil {
			log.Print(err)
		}
	}
}

type sharedFeed struct{ reader *kafka.Reader }

func (f *sharedFeed) next(ctx context.Context) (kafka.Message, error) {
	return f.reader.ReadMessage(ctx)
}

// SharedWrapper also calls the method where nothing would commit.
func (h *Hotel) SharedWrapper(ctx context.Context) {
	f := &sharedFeed{newReader()}
	for {
		m, err := f.next(ctx) // want auto-ack
		if err != nil {
			return
		}
		if err := h.book(ctx, string(m.Value)); err != nil {
			log.Print(err)
		}
	}
}

// Tail prints a message.
func Tail(ctx context.Context) { log.Print((&sharedFeed{newReader()}).next(ctx)) }
