// Package orders has a finding in each kind of function that a fingerprint
// names. Its folder is named after the rule, as package analysistest requires.
package orders

import (
	"database/sql"

	amqp "github.com/rabbitmq/amqp091-go"
)

type Service struct {
	DB *sql.DB
	Ch *amqp.Channel
}

func (s *Service) Place(id string) error {
	tx, err := s.DB.Begin()
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if _, err := tx.Exec("INSERT INTO orders (id) VALUES ($1)", id); err != nil {
		return err
	}
	if err := tx.Commit(); err != nil {
		return err
	}
	return s.Ch.Publish("shop", "placed", false, false, amqp.Publishing{Body: []byte(id)}) // want after-commit "Publish"
}

func (s Service) Close(id string, keep bool) error {
	if keep {
		if _, err := s.DB.Exec("UPDATE orders SET closed = true WHERE id = $1", id); err != nil {
			return err
		}
		return Send(s.Ch, id) // want dual-write "Send"
	}
	if _, err := s.DB.Exec("DELETE FROM orders WHERE id = $1", id); err != nil {
		return err
	}
	return Send(s.Ch, id) // want dual-write "Send"
}

func Canceler(s *Service) func(string) error {
	return func(id string) error {
		if _, err := s.DB.Exec("DELETE FROM orders WHERE id = $1", id); err != nil {
			return err
		}
		return Send(s.Ch, id) // want dual-write "Send"
	}
}

type Typed[ID ~string] struct{ Service }

func (t *Typed[ID]) Add(id ID) error {
	if _, err := t.DB.Exec("INSERT INTO orders (id) VALUES ($1)", id); err != nil {
		return err
	}
	return Send(t.Ch, string(id)) // want dual-write "Send"
}

func Send(ch *amqp.Channel, id string) error {
	return ch.Publish("shop", "changed", false, false, amqp.Publishing{Body: []byte(id)})
}
