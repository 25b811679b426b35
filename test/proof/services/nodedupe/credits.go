// Package nodedupe loads an account, adds to its balance and saves it, for every delivery.
package nodedupe

import (
	"context"
	"database/sql"
	"encoding/json"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/deliverylint/deliverylint/test/proof/services/consume"
)

type creditedEvent struct {
	ID      string `json:"id"`
	Account string `json:"account"`
	Cents   int    `json:"cents"`
}

// Credits are what is paid into accounts.
type Credits struct {
	accounts repository
}

// New makes the service.
func New(db *sql.DB) *Credits { return &Credits{&postgres{db}} }

// Run consumes until ctx is done.
func (c *Credits) Run(ctx context.Context, consumer jetstream.Consumer) error {
	return consume.Run(ctx, consumer, c.handle)
}

func (c *Credits) handle(ctx context.Context, data []byte) error {
	var e creditedEvent
	if err := json.Unmarshal(data, &e); err != nil {
		return err
	}
	a, err := c.accounts.Get(ctx, e.Account)
	if err != nil {
		return err
	}
	//example:begin missinginbox:wrong
	a.cents += e.Cents
	return c.accounts.Save(ctx, a)
	//example:end
}

type account struct {
	id    string
	cents int
}

type repository interface {
	Get(ctx context.Context, id string) (*account, error)
	Save(ctx context.Context, a *account) error
}

type postgres struct{ db *sql.DB }

func (p *postgres) Get(ctx context.Context, id string) (*account, error) {
	a := account{id: id}
	err := p.db.QueryRowContext(ctx, `SELECT cents FROM accounts WHERE id = $1`, id).Scan(&a.cents)
	return &a, err
}

func (p *postgres) Save(ctx context.Context, a *account) error {
	_, err := p.db.ExecContext(ctx, `UPDATE accounts SET cents = $2 WHERE id = $1`, a.id, a.cents)
	return err
}
