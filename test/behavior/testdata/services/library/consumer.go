package main

import (
	"context"
	"encoding/json"
	"log"
	"log/slog"

	amqp "github.com/rabbitmq/amqp091-go"
)

func consume(ctx context.Context, conn *amqp.Connection, name, topic string, app *Desk) error {
	ch, err := conn.Channel()
	if err != nil {
		return err
	}
	if err := ch.ExchangeDeclare("library", "topic", true, false, false, false, nil); err != nil {
		return err
	}
	if _, err := ch.QueueDeclare(name, true, false, false, false, nil); err != nil {
		return err
	}
	if err := ch.QueueBind(name, topic, "library", false, nil); err != nil {
		return err
	}
	if err := ch.Qos(8, 0, false); err != nil {
		return err
	}
	deliveries, err := ch.Consume(name, "", false, false, false, false, nil)
	if err != nil {
		return err
	}
	go func() {
		for m := range deliveries {
			if err := dispatch(ctx, app, m); err != nil {
				slog.Error("handle message", "topic", m.RoutingKey, "err", err)
				m.Nack(false, true)
				continue
			}
			m.Ack(false)
		}
		if ctx.Err() == nil {
			log.Fatalf("queue %s closed", name)
		}
	}()
	return nil
}

func dispatch(ctx context.Context, app *Desk, m amqp.Delivery) error {
	switch m.RoutingKey {
	case "library.in.loan_overdue":
		var e LoanOverdue
		if err := json.Unmarshal(m.Body, &e); err != nil {
			slog.Warn("malformed message", "err", err)
			return nil
		}
		return app.Fine(ctx, e)
	case "library.in.copies_acquired":
		var e CopiesAcquired
		if err := json.Unmarshal(m.Body, &e); err != nil {
			slog.Warn("malformed message", "err", err)
			return nil
		}
		e.EventID = m.MessageId
		return app.Shelve(ctx, e)
	case "library.in.contact_changed":
		var e ContactChanged
		if err := json.Unmarshal(m.Body, &e); err != nil {
			slog.Warn("malformed message", "err", err)
			return nil
		}
		return app.UpdateContact(ctx, e)
	}
	return nil
}
