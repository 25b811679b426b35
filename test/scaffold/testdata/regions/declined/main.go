package main

import (
	"context"
	"database/sql"
	"errors"
	"log"
	"os"

	_ "github.com/jackc/pgx/v5/stdlib"
	amqp "github.com/rabbitmq/amqp091-go"
)

var (
	db         *sql.DB
	ch         *amqp.Channel
	errMissing = errors.New("no such book")
)

func restock(ctx context.Context, tx *sql.Tx, id string) (n int, err error) {
	err = tx.QueryRowContext(ctx, "UPDATE books SET n = n + 1 WHERE id = $1 RETURNING n", id).Scan(&n)
	if errors.Is(err, sql.ErrNoRows) {
		return 0, errMissing
	}
	return n, err
}

func commitIfMissing(ctx context.Context, id string) error {
	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	_, err = restock(ctx, tx, id)
	if errors.Is(err, errMissing) {
		return tx.Commit()
	}
	if err != nil {
		return err
	}
	if err := tx.Commit(); err != nil {
		return err
	}
	return ch.PublishWithContext(ctx, "", "books.restocked", false, false, amqp.Publishing{Body: []byte(id)})
}

func skipIfSlow(ctx context.Context, id string) error {
	if _, err := db.ExecContext(ctx, "INSERT INTO orders (id) VALUES ($1)", id); err != nil {
		return err
	}
	err := db.QueryRowContext(ctx, "SELECT title FROM books WHERE id = $1", id).Scan(&id)
	if errors.Is(err, context.DeadlineExceeded) {
		return skip(id)
	}
	if err != nil {
		return err
	}
	return ch.PublishWithContext(ctx, "", "orders.placed", false, false, amqp.Publishing{Body: []byte(id)})
}

func skip(id string) error {
	log.Print("skipping ", id)
	return nil
}

func reconnect(ctx context.Context, id string) error {
	if _, err := db.ExecContext(ctx, "INSERT INTO orders (id) VALUES ($1)", id); err != nil {
		return err
	}
	if ch.IsClosed() {
		if err := connect(); err != nil {
			return err
		}
	}
	return ch.PublishWithContext(ctx, "", "orders.placed", false, false, amqp.Publishing{Body: []byte(id)})
}

func connect() error {
	conn, err := amqp.Dial(os.Getenv("AMQP"))
	if err != nil {
		return err
	}
	ch, err = conn.Channel()
	return err
}

func main() {
	var err error
	if db, err = sql.Open("pgx", os.Getenv("DB")); err != nil {
		log.Fatal(err)
	}
	if err := connect(); err != nil {
		log.Fatal(err)
	}
	ctx, id := context.Background(), os.Args[1]
	log.Print(commitIfMissing(ctx, id), skipIfSlow(ctx, id), reconnect(ctx, id))
}
