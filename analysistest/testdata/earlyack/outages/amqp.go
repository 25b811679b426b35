package outages

import (
	"context"
	"log"

	amqp "github.com/rabbitmq/amqp091-go"
)

// Declare makes a queue without a dead-letter exchange.
func Declare(ch *amqp.Channel) error {
	_, err := ch.QueueDeclare("bookings", true, false, false, false, nil)
	return err
}

// RejectOrAck logs after it rejects, and acks in the other branch.
func (h *Hotel) RejectOrAck(ctx context.Context, msgs <-chan amqp.Delivery) {
	for d := range msgs {
		if err := h.addGuest(ctx, string(d.Body)); err != nil { // want given-up
			_ = d.Nack(false, false)
			log.Print(err)
		} else {
			_ = d.Ack(false)
		}
	}
}

// RejectAndReturn tells its caller too.
func (h *Hotel) RejectAndReturn(ctx context.Context, d amqp.Delivery) error {
	if err := h.book(ctx, string(d.Body)); err != nil { // want given-up
		_ = d.Reject(false)
		return err
	}
	return d.Ack(false)
}

// RejectCharged would charge again after a requeue.
func (h *Hotel) RejectCharged(ctx context.Context, msgs <-chan amqp.Delivery) {
	for d := range msgs {
		if err := h.charge(ctx, string(d.Body)); err != nil { // want given-up
			_ = d.Reject(false)
			continue
		}
		_ = d.Ack(false)
	}
}

// Selected receives in a select, which a break leaves.
func (h *Hotel) Selected(ctx context.Context, ch *amqp.Channel) {
	msgs, _ := ch.Consume("bookings", "", true, false, false, false, nil) // want auto-ack
	for {
		select {
		case <-ctx.Done():
			return
		case d, ok := <-msgs:
			if !ok {
				return
			}
			if len(d.Body) == 0 {
				break
			}
			if err := h.book(ctx, string(d.Body)); err != nil {
				log.Print(err)
			}
		}
	}
}

func subscribe(ch *amqp.Channel, queue string) (<-chan amqp.Delivery, error) {
	return ch.Consume(queue, "", true, false, false, false, nil) // want auto-ack
}

// Subscribed gets its channel from one helper and passes it to another.
func (h *Hotel) Subscribed(ctx context.Context, ch *amqp.Channel) error {
	msgs, err := subscribe(ch, "bookings")
	if err != nil {
		return err
	}
	go h.drain(ctx, msgs)
	return nil
}

func (h *Hotel) drain(ctx context.Context, msgs <-chan amqp.Delivery) {
	for d := range msgs {
		if err := h.book(ctx, string(d.Body)); err != nil {
			log.Print(err)
		}
	}
}

// Desk keeps its channel in a field.
type Desk struct {
	hotel    *Hotel
	arrivals <-chan amqp.Delivery
}

// NewDesk subscribes.
func NewDesk(ch *amqp.Channel, h *Hotel) *Desk {
	msgs, _ := ch.Consume("bookings", "", true, false, false, false, nil) // want auto-ack
	return &Desk{hotel: h, arrivals: msgs}
}

// Run receives.
func (k *Desk) Run(ctx context.Context) {
	for d := range k.arrivals {
		if err := k.hotel.book(ctx, string(d.Body)); err != nil {
			log.Print(err)
		}
	}
}

// Peeked takes one delivery that nothing would ack.
func (h *Hotel) Peeked(ctx context.Context, ch *amqp.Channel) {
	msgs, _ := ch.Consume("bookings", "", true, false, false, false, nil) // want auto-ack
	<-msgs
	for d := range msgs {
		if err := h.book(ctx, string(d.Body)); err != nil {
			log.Print(err)
		}
	}
}

// Fatal would exit at the same message after each restart.
func (h *Hotel) Fatal(ctx context.Context, ch *amqp.Channel) {
	msgs, _ := ch.Consume("bookings", "", true, false, false, false, nil) // want auto-ack
	for d := range msgs {
		if len(d.Body) == 0 {
			log.Fatal("empty message")
		}
		if err := h.book(ctx, string(d.Body)); err != nil {
			log.Print(err)
		}
	}
}

// RejectInserted would insert a second stay if the connection broke after the commit.
func (h *Hotel) RejectInserted(ctx context.Context, msgs <-chan amqp.Delivery) {
	for d := range msgs {
		if err := h.checkIn(ctx, string(d.Body)); err != nil { // want given-up
			_ = d.Reject(false)
			continue
		}
		_ = d.Ack(false)
	}
}
