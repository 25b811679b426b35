// Package wire connects package payments to a database and a broker.
package wire

import (
	"database/sql"
	"encoding/json"

	amqp "github.com/rabbitmq/amqp091-go"

	"example.org/service/payments"
)

type ports struct {
	db *sql.DB
	ch *amqp.Channel
}

func New(db *sql.DB, ch *amqp.Channel) *payments.Service {
	return &payments.Service{Ports: &ports{db, ch}}
}

func (p *ports) Within(do func(*sql.Tx) error) error {
	tx, err := p.db.Begin()
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if err := do(tx); err != nil {
		return err
	}
	return tx.Commit()
}

func (p *ports) Open(tx *sql.Tx, id string) error {
	_, err := tx.Exec("INSERT INTO payments (id) VALUES ($1)", id)
	return err
}

func (p *ports) Move(id, status string) error {
	_, err := p.db.Exec("UPDATE payments SET status = $2 WHERE id = $1", id, status)
	return err
}

func (p *ports) Credit(e payments.Event) error {
	_, err := p.db.Exec("UPDATE accounts SET balance = balance + $1 WHERE id = $2", e.Cents, e.Account)
	return err
}

func (p *ports) Tell(id string) error {
	return p.ch.Publish("shop", "started", false, false, amqp.Publishing{Body: []byte(id)})
}

func Consume(ch *amqp.Channel, s *payments.Service) error {
	deliveries, err := ch.Consume("payments", "", false, false, false, false, nil)
	if err != nil {
		return err
	}
	for d := range deliveries {
		var e payments.Event
		if err := json.Unmarshal(d.Body, &e); err != nil {
			return err
		}
		if err := s.Apply(e); err != nil {
			return err
		}
		if err := d.Ack(false); err != nil {
			return err
		}
	}
	return nil
}
