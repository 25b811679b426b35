package orders

import (
	"context"
	"database/sql"
	"encoding/json"
	"fmt"
	"log"

	"example.org/wired/outbox"
)

// outboxRoute starts the type of the messages that RunOutbox sends. Stored messages have it too, so keep it.
const outboxRoute = "outbox-call:example.org/wired/orders.Service.Bus/"

// RunOutbox sends the stored messages until ctx is done.
func RunOutbox(ctx context.Context, db *sql.DB, publisher *Bus) error {
	relay := outbox.NewRelay(db, outboxSender{publisher})
	relay.TypePrefix = outboxRoute
	return relay.Run(ctx)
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
	}
	return fmt.Errorf("unknown type of message: %s", m.Type)
}

// StartOutbox calls RunOutbox in the background. stop sends what is waiting, and ends it.
func StartOutbox(db *sql.DB, publisher *Bus) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() {
		defer close(done)
		if err := RunOutbox(ctx, db, publisher); err != nil {
			log.Print("outbox relay: ", err)
		}
	}()
	return func() {
		cancel()
		<-done
	}
}

// enqueueBooked stores a call of Publish in the transaction. RunOutbox makes it after the commit.
func enqueueBooked(ctx context.Context, tx *sql.Tx, topic string, e Booked) error {
	encoded, err := json.Marshal(e)
	if err != nil {
		return err
	}
	return outbox.Enqueue(ctx, tx, outbox.Message{Type: outboxRoute + "Booked", Topic: topic, Key: []byte(fmt.Sprint(e.OrderID)), Payload: encoded})
}
