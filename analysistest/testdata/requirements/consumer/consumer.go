package consumer

import (
	"database/sql"

	amqp "github.com/rabbitmq/amqp091-go"
)

const Schema = "CREATE TABLE processed (id text PRIMARY KEY)"

type Consumer struct{ db *sql.DB }

func (c *Consumer) rightClaim(d amqp.Delivery) error {
	tx, err := c.db.Begin()
	if err != nil {
		return err
	}
	defer tx.Rollback()
	res, err := tx.Exec("INSERT INTO processed (id) VALUES ($1) ON CONFLICT (id) DO NOTHING", d.MessageId)
	if err != nil {
		return err
	}
	if n, _ := res.RowsAffected(); n == 0 {
		return d.Ack(false)
	}
	if _, err := tx.Exec("UPDATE wallets SET cents = cents + 1 WHERE id = $1", d.Body); err != nil {
		return err
	}
	if err := tx.Commit(); err != nil {
		return err
	}
	return d.Ack(false)
}

func (c *Consumer) wrongSum(d amqp.Delivery) {
	c.db.Exec("UPDATE wallets SET cents = cents + 1 WHERE id = $1", d.Body) // want not-idempotent "cents"
	d.Ack(false)
}

func (c *Consumer) unknownLogs(d amqp.Delivery) {
	c.db.Exec("INSERT INTO audit_log (what) VALUES ($1)", d.Body) // want cannot-verify "in 2 places"
	c.db.Exec("INSERT INTO audit_log (what) VALUES ($1)", d.Type)
	c.db.Exec("INSERT INTO access_log (what) VALUES ($1)", d.Body) // want cannot-verify "idempotent-handlers:"
	d.Ack(false)
}

//deliverylint:idempotent a trigger drops repeated rows
func (c *Consumer) rightDeclared(d amqp.Delivery) {
	c.db.Exec("INSERT INTO receipts (what) VALUES ($1)", d.Body)
	d.Ack(false)
}
