package main

import (
	"context"
	"encoding/json"
	"log"
	"log/slog"

	amqp "github.com/rabbitmq/amqp091-go"
)

func subscribe(ctx context.Context, conn *amqp.Connection, name, topic string, handle func(context.Context, amqp.Delivery)) error {
	ch, err := conn.Channel()
	if err != nil {
		return err
	}
	if err := ch.ExchangeDeclare("hotel", "topic", true, false, false, false, nil); err != nil {
		return err
	}
	if _, err := ch.QueueDeclare(name, true, false, false, false, nil); err != nil {
		return err
	}
	if err := ch.QueueBind(name, topic, "hotel", false, nil); err != nil {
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
			handle(ctx, m)
		}
		if ctx.Err() == nil {
			log.Fatalf("queue %s closed", name)
		}
	}()
	return nil
}

type listener struct{ app *Reception }

func (l *listener) onMinibarUsed(ctx context.Context, m amqp.Delivery) {
	var e MinibarUsed
	if err := json.Unmarshal(m.Body, &e); err != nil {
		slog.Warn("malformed message", "err", err)
		m.Reject(false)
		return
	}
	if err := l.app.ChargeMinibar(ctx, e); err != nil {
		slog.Error("handle message", "topic", m.RoutingKey, "err", err)
		m.Nack(false, true)
		return
	}
	m.Ack(false)
}

func (l *listener) onDepositPaid(ctx context.Context, m amqp.Delivery) {
	var e DepositPaid
	if err := json.Unmarshal(m.Body, &e); err != nil {
		slog.Warn("malformed message", "err", err)
		m.Reject(false)
		return
	}
	if err := l.app.TakeDeposit(ctx, e); err != nil {
		slog.Error("handle message", "topic", m.RoutingKey, "err", err)
		m.Nack(false, true)
		return
	}
	m.Ack(false)
}

func (l *listener) onRoomInspected(ctx context.Context, m amqp.Delivery) {
	var e RoomInspected
	if err := json.Unmarshal(m.Body, &e); err != nil {
		slog.Warn("malformed message", "err", err)
		m.Reject(false)
		return
	}
	if err := l.app.MarkRoom(ctx, e); err != nil {
		slog.Error("handle message", "topic", m.RoutingKey, "err", err)
		m.Nack(false, true)
		return
	}
	m.Ack(false)
}
