package main

import (
	"context"
	"encoding/json"
	"log"
	"log/slog"

	"example.com/warehouse/internal/stock"
	amqp "github.com/rabbitmq/amqp091-go"
)

func subscribe(ctx context.Context, conn *amqp.Connection, name, topic string, handle func(context.Context, amqp.Delivery) error) error {
	ch, err := conn.Channel()
	if err != nil {
		return err
	}
	if err := ch.ExchangeDeclare("warehouse", "topic", true, false, false, false, nil); err != nil {
		return err
	}
	if _, err := ch.QueueDeclare(name, true, false, false, false, nil); err != nil {
		return err
	}
	if err := ch.QueueBind(name, topic, "warehouse", false, nil); err != nil {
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
			if err := handle(ctx, m); err != nil {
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

type listener struct{ app *stock.Manager }

func (l *listener) onItemSold(ctx context.Context, m amqp.Delivery) error {
	var e stock.ItemSold
	if err := json.Unmarshal(m.Body, &e); err != nil {
		slog.Warn("malformed message", "err", err)
		return nil
	}
	return l.app.Deduct(ctx, e)
}

func (l *listener) onGoodsReceived(ctx context.Context, m amqp.Delivery) error {
	var e stock.GoodsReceived
	if err := json.Unmarshal(m.Body, &e); err != nil {
		slog.Warn("malformed message", "err", err)
		return nil
	}
	e.EventID = m.MessageId
	return l.app.Restock(ctx, e)
}

func (l *listener) onPriceChanged(ctx context.Context, m amqp.Delivery) error {
	var e stock.PriceChanged
	if err := json.Unmarshal(m.Body, &e); err != nil {
		slog.Warn("malformed message", "err", err)
		return nil
	}
	return l.app.Reprice(ctx, e)
}
