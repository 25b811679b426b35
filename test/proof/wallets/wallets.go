// Package wallets is the service that the examples of "deliverylint help test" are about.
// With the build tag wrong, it has one bug for each of them.
package wallets

import (
	"context"
	"crypto/rand"
	_ "embed"
	"errors"
	"log"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/riverqueue/river"
	"github.com/riverqueue/river/riverdriver/riverpgxv5"
	"github.com/riverqueue/river/rivermigrate"
	"github.com/segmentio/kafka-go"
)

//go:embed schema.sql
var schema string

// Migrate creates the tables of the service.
func Migrate(url string) error {
	ctx := context.Background()
	pool, err := pgxpool.New(ctx, url)
	if err != nil {
		return err
	}
	defer pool.Close()
	_, err = pool.Exec(ctx, schema+laterSchema)
	return err
}

// MigrateJobs creates those of its job queue.
func MigrateJobs(url string) error {
	ctx := context.Background()
	pool, err := pgxpool.New(ctx, url)
	if err != nil {
		return err
	}
	defer pool.Close()
	migrator, err := rivermigrate.New(riverpgxv5.New(pool), nil)
	if err != nil {
		return err
	}
	_, err = migrator.Migrate(ctx, rivermigrate.DirectionUp, nil)
	return err
}

// Wallets holds the clients of the service. Each operation needs only some of them.
type Wallets struct {
	Pool   *pgxpool.Pool
	Jobs   *river.Client[pgx.Tx]
	Writer *kafka.Writer
}

// NewJobs returns a client that only inserts jobs.
func NewJobs(pool *pgxpool.Pool) (*river.Client[pgx.Tx], error) {
	return river.NewClient(riverpgxv5.New(pool), &river.Config{})
}

// A Credit adds money to a wallet.
type Credit struct {
	ID, Wallet string
	Cents      int
}

// A Limit is the new daily limit of a wallet.
type Limit struct {
	Wallet         string
	Cents, Version int
}

// A Card has been issued for a wallet.
type Card struct{ ID, Wallet string }

// A Refund is the job that pays out a closed wallet.
type Refund struct{ Wallet string }

// Kind names the job.
func (Refund) Kind() string { return "refund" }

// Remind asks for a reminder to be sent to the owner of a wallet.
func (w Wallets) Remind(ctx context.Context, wallet string) error {
	id := kafka.Header{Key: "message-id", Value: []byte(rand.Text())} // the writer repeats a message whose answer is lost
	return w.Writer.WriteMessages(ctx, kafka.Message{Topic: "reminders", Key: []byte(wallet), Value: []byte(wallet), Headers: []kafka.Header{id}})
}

func (w Wallets) addCard(ctx context.Context, c Card) error {
	_, err := w.Pool.Exec(ctx, `INSERT INTO cards (id, wallet) VALUES ($1, $2) ON CONFLICT (id) DO NOTHING`, c.ID, c.Wallet)
	return err
}

// poll calls a round of a relay for ever.
func poll(round func(context.Context) error) {
	for range time.Tick(100 * time.Millisecond) {
		if err := round(context.Background()); err != nil && !errors.Is(err, pgx.ErrNoRows) {
			log.Print(err)
		}
	}
}
