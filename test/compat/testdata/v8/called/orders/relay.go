package orders

import (
	"context"
	"database/sql"
	"encoding/json"
	"fmt"

	"example.org/wired/outbox"
)

// outboxRoute starts the type of each stored message, so keep it. Only replicas of one program may share it.
const outboxRoute = "outbox-call://example.org/wired/orders.Service.Bus/"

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
	}
	return fmt.Errorf("unknown type of message: %s", m.Type)
}

// enqueueBooked stores a call of Publish in the transaction. The relay makes it after the commit.
func enqueueBooked(ctx context.Context, tx *sql.Tx, topic string, e Booked) error {
	encoded, err := json.Marshal(e)
	if err != nil {
		return err
	}
	return outbox.Enqueue(ctx, tx, outbox.Message{Type: outboxRoute + "Booked", Topic: topic, Payload: encoded})
}
