package main

import (
	"context"
	"database/sql"

	"github.com/ThreeDotsLabs/watermill"
	wsql "github.com/ThreeDotsLabs/watermill-sql/v4/pkg/sql"
	"github.com/ThreeDotsLabs/watermill/components/forwarder"
	"github.com/ThreeDotsLabs/watermill/message"
)

var (
	db     *sql.DB
	broker message.Publisher
	logger watermill.LoggerAdapter
)

// wsql is github.com/ThreeDotsLabs/watermill-sql/v4/pkg/sql.
func placeOrder(ctx context.Context, id string, payload []byte) error {
	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if _, err := tx.ExecContext(ctx, "INSERT INTO orders (id) VALUES ($1)", id); err != nil {
		return err
	}
	stored, err := wsql.NewPublisher(wsql.TxFromStdSQL(tx), wsql.PublisherConfig{SchemaAdapter: wsql.DefaultPostgreSQLSchema{}}, logger)
	if err != nil {
		return err
	}
	if err := forwarder.NewPublisher(stored, forwarder.PublisherConfig{}).Publish("orders", message.NewMessage(watermill.NewUUID(), payload)); err != nil {
		return err
	}
	return tx.Commit()
}

// main runs relay in a goroutine. It creates the table, so it must have started before the first order.
func relay(ctx context.Context) error {
	stored, err := wsql.NewSubscriber(wsql.BeginnerFromStdSQL(db), wsql.SubscriberConfig{
		SchemaAdapter: wsql.DefaultPostgreSQLSchema{}, OffsetsAdapter: wsql.DefaultPostgreSQLOffsetsAdapter{}, InitializeSchema: true,
	}, logger)
	if err != nil {
		return err
	}
	f, err := forwarder.NewForwarder(stored, broker, logger, forwarder.Config{})
	if err != nil {
		return err
	}
	return f.Run(ctx)
}
