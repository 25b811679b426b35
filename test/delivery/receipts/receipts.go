// Package receipts is an invented service that stores orders, and emails a receipt with a random code for each.
package receipts

import (
	"context"
	"crypto/rand"
	"database/sql"
	"errors"
	"log"
	"net/textproto"
)

// Schema creates the service's table.
const Schema = `CREATE TABLE orders (id text PRIMARY KEY, email text, code text, is_sent boolean DEFAULT false)`

// An Order is a message or a request.
type Order struct{ ID, Email string }

// A Service is right, unless its Variant names a flaw.
type Service struct {
	Variant string
	DB      *sql.DB
	Send    Mailer
}

const insert = `INSERT INTO orders (id, email, code) VALUES ($1, $2, $3) ON CONFLICT DO NOTHING`

// Store stores o, and leaves its receipt to SendPending.
func (s Service) Store(o Order) error {
	if s.Variant == "before-commit" {
		return s.sendBeforeCommit(o)
	}
	_, err := s.DB.Exec(insert, o.ID, o.Email, rand.Text())
	return err
}

// AtLeastOnce stores o, and sends its receipt until that is known to have succeeded.
func (s Service) AtLeastOnce(o Order) error {
	if err := s.Store(o); err != nil {
		return err
	}
	query := `SELECT id, email, code FROM orders WHERE id = $1 AND NOT is_sent FOR UPDATE`
	switch s.Variant {
	case "no-inbox":
		query = `SELECT id, email, code FROM orders WHERE id = $1 FOR UPDATE`
	case "no-lock":
		query = `SELECT id, email, code FROM orders WHERE id = $1 AND NOT is_sent`
	}
	return s.sendFound(query, o.ID)
}

// SendPending is a round of the relay.
func (s Service) SendPending(context.Context) error {
	return s.sendFound(`SELECT id, email, code FROM orders WHERE NOT is_sent ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED`)
}

// sendFound sends the receipt for the order that the query finds, if there is one.
func (s Service) sendFound(query string, args ...any) error {
	tx, err := s.DB.Begin()
	if err != nil {
		return err
	}
	defer tx.Rollback()
	var o Order
	var code string
	if err := tx.QueryRow(query, args...).Scan(&o.ID, &o.Email, &code); errors.Is(err, sql.ErrNoRows) {
		return tx.Commit()
	} else if err != nil {
		return err
	}
	if err := s.send(o, code); err != nil {
		return err
	}
	if _, err := tx.Exec(`UPDATE orders SET is_sent = true WHERE id = $1`, o.ID); err != nil {
		return err
	}
	return tx.Commit()
}

// AtMostOnce stores o, and repeats its receipt only if the mail server has rejected that.
func (s Service) AtMostOnce(o Order) error {
	code := rand.Text()
	result, err := s.DB.Exec(insert, o.ID, o.Email, code)
	if err != nil {
		return err
	}
	if n, err := result.RowsAffected(); n == 0 {
		return err
	}
	for {
		if err := s.send(o, code); !errors.As(err, new(*textproto.Error)) {
			return err
		}
	}
}

func (s Service) sendBeforeCommit(o Order) error {
	tx, err := s.DB.Begin()
	if err != nil {
		return err
	}
	defer tx.Rollback()
	code := rand.Text()
	result, err := tx.Exec(`INSERT INTO orders VALUES ($1, $2, $3, true) ON CONFLICT DO NOTHING`, o.ID, o.Email, code)
	if err != nil {
		return err
	}
	if n, err := result.RowsAffected(); n == 0 {
		return err
	}
	if err := s.send(o, code); err != nil {
		return err
	}
	return tx.Commit()
}

func (s Service) send(o Order, code string) error {
	err := s.Send(o.Email, "Größe: order "+o.ID, "Your code is "+code+".\nIt costs 5 €.")
	if err != nil && s.Variant == "swallows-errors" {
		log.Print(err)
		return nil
	}
	return err
}
