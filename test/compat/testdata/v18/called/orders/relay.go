package orders

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"example.org/wired/outbox"
)

// outboxRoute starts the type of each stored message, so keep it. Only replicas of one program may share it.
const outboxRoute = "outbox-call://example.org/wired/orders.Service.Bus/"

// outboxStarted keeps a program that has not called StartOutbox from storing messages that nothing would send.
var outboxStarted atomic.Bool

// StartOutbox sends the stored messages in the background. stop sends those that are waiting, and ends it.
func StartOutbox(db *sql.DB, publisher *Bus) (stop func()) {
	relay := outbox.NewRelay(db, outboxSender{publisher})
	relay.TypePrefix = outboxRoute
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() {
		defer close(done)
		_ = relay.RunInOrder(ctx) // it logs its errors
	}()
	outboxStarted.Store(true)
	return func() { cancel(); <-done }
}

type outboxSender struct{ publisher *Bus }

// Publish makes the call that m has stored.
func (sender outboxSender) Publish(ctx context.Context, m outbox.Message) error {
	switch m.Type {
	case outboxRoute + "Booked":
		var e Booked
		if err := json.Unmarshal(m.Payload, &e); err != nil {
			return err
		}
		return sender.publisher.Publish(ctx, m.Topic, e)
	case outboxRoute + "Uploaded/base64":
		var args struct {
			Id, Name []byte
		}
		if err := json.Unmarshal(m.Payload, &args); err != nil {
			return err
		}
		return sender.publisher.Uploaded(ctx, string(args.Id), string(args.Name))
	case outboxRoute + "Moved/base64":
		var args struct {
			Room, Token []byte
			Seat        int
			At          time.Time
		}
		if err := json.Unmarshal(m.Payload, &args); err != nil {
			return err
		}
		return sender.publisher.Moved(ctx, Room(args.Room), args.Seat, args.At, args.Token)
	case outboxRoute + "Cancelled":
		return sender.publisher.Cancelled(ctx, string(m.Payload))
	case outboxRoute + "Counted":
		var args struct {
			N      int
			IsLong bool
		}
		if err := json.Unmarshal(m.Payload, &args); err != nil {
			return err
		}
		return sender.publisher.Counted(ctx, args.N, args.IsLong)
	case outboxRoute + "Message":
		return sender.publisher.Send(ctx, m.Topic, string(m.Key), m.Payload)
	case outboxRoute + "Noted/base64":
		var args struct {
			Id   []byte
			Note json.RawMessage
		}
		if err := json.Unmarshal(m.Payload, &args); err != nil {
			return err
		}
		return sender.publisher.Noted(ctx, string(args.Id), args.Note)
	}
	return fmt.Errorf("unknown type of message: %s", m.Type)
}

// enqueueBooked stores a call of Publish in the transaction. The relay makes it after the commit.
// While it fails, later messages wait. To hold back only related ones, set a Key below, such as an entity's ID.
func enqueueBooked(ctx context.Context, tx *sql.Tx, topic string, e Booked) error {
	if !outboxStarted.Load() {
		return errors.New("orders.StartOutbox has not run, so nothing would send the message")
	}
	encoded, err := json.Marshal(e)
	if err != nil {
		return err
	}
	return outbox.Enqueue(ctx, tx, outbox.Message{Type: outboxRoute + "Booked", Topic: topic, Payload: encoded})
}

// enqueueUploaded stores a call of Uploaded in the transaction. The relay makes it after the commit.
// While it fails, later messages wait. To hold back only related ones, set a Key below, such as an entity's ID.
func enqueueUploaded(ctx context.Context, tx *sql.Tx, id string, name string) error {
	if !outboxStarted.Load() {
		return errors.New("orders.StartOutbox has not run, so nothing would send the message")
	}
	encoded, err := json.Marshal(map[string]interface{}{"Id": []byte(id), "Name": []byte(name)})
	if err != nil {
		return err
	}
	return outbox.Enqueue(ctx, tx, outbox.Message{Type: outboxRoute + "Uploaded/base64", Payload: encoded})
}

// enqueueMoved stores a call of Moved in the transaction. The relay makes it after the commit.
// While it fails, later messages wait. To hold back only related ones, set a Key below, such as an entity's ID.
func enqueueMoved(ctx context.Context, tx *sql.Tx, room Room, seat int, at time.Time, token []byte) error {
	if !outboxStarted.Load() {
		return errors.New("orders.StartOutbox has not run, so nothing would send the message")
	}
	encoded, err := json.Marshal(map[string]interface{}{"Room": []byte(room), "Seat": seat, "At": at, "Token": token})
	if err != nil {
		return err
	}
	return outbox.Enqueue(ctx, tx, outbox.Message{Type: outboxRoute + "Moved/base64", Payload: encoded})
}

// enqueueCancelled stores a call of Cancelled in the transaction. The relay makes it after the commit.
// While it fails, later messages wait. To hold back only related ones, set a Key below, such as an entity's ID.
func enqueueCancelled(ctx context.Context, tx *sql.Tx, id string) error {
	if !outboxStarted.Load() {
		return errors.New("orders.StartOutbox has not run, so nothing would send the message")
	}
	return outbox.Enqueue(ctx, tx, outbox.Message{Type: outboxRoute + "Cancelled", Payload: []byte(id)})
}

// enqueueCounted stores a call of Counted in the transaction. The relay makes it after the commit.
// While it fails, later messages wait. To hold back only related ones, set a Key below, such as an entity's ID.
func enqueueCounted(ctx context.Context, tx *sql.Tx, n int, isLong bool) error {
	if !outboxStarted.Load() {
		return errors.New("orders.StartOutbox has not run, so nothing would send the message")
	}
	encoded, err := json.Marshal(map[string]interface{}{"N": n, "IsLong": isLong})
	if err != nil {
		return err
	}
	return outbox.Enqueue(ctx, tx, outbox.Message{Type: outboxRoute + "Counted", Payload: encoded})
}

// enqueueMessage stores a call of Send in the transaction. The relay makes it after the commit.
// While it fails, later messages with the same Key wait.
func enqueueMessage(ctx context.Context, tx *sql.Tx, topic string, key string, body []byte) error {
	if !outboxStarted.Load() {
		return errors.New("orders.StartOutbox has not run, so nothing would send the message")
	}
	return outbox.Enqueue(ctx, tx, outbox.Message{Type: outboxRoute + "Message", Topic: topic, Key: []byte(key), Payload: body})
}

// enqueueNoted stores a call of Noted in the transaction. The relay makes it after the commit.
// While it fails, later messages wait. To hold back only related ones, set a Key below, such as an entity's ID.
func enqueueNoted(ctx context.Context, tx *sql.Tx, id string, note any) error {
	if !outboxStarted.Load() {
		return errors.New("orders.StartOutbox has not run, so nothing would send the message")
	}
	encoded, err := json.Marshal(map[string]interface{}{"Id": []byte(id), "Note": note})
	if err != nil {
		return err
	}
	return outbox.Enqueue(ctx, tx, outbox.Message{Type: outboxRoute + "Noted/base64", Payload: encoded})
}
