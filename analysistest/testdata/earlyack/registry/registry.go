// Package registry dispatches deliveries to handlers that are registered at run time.
package registry

import (
	"database/sql"

	amqp "github.com/rabbitmq/amqp091-go"
)

type Router struct{ routes map[string]func([]byte) error }

func (r *Router) Add(kind string, h func([]byte) error) { r.routes[kind] = h }

func Wire(r *Router, db *sql.DB) {
	r.Add("closed", func(id []byte) error {
		_, err := db.Exec("DELETE FROM lockers WHERE id = $1", id)
		return err
	})
}

func (r *Router) AckFirst(deliveries <-chan amqp.Delivery) error {
	for d := range deliveries {
		d.Ack(false) // want before-effect "handle"
		handle := r.routes[d.Type]
		if err := handle(d.Body); err != nil {
			return err
		}
	}
	return nil
}

func (r *Router) AckLast(deliveries <-chan amqp.Delivery) error {
	for d := range deliveries {
		handle := r.routes[d.Type]
		if err := handle(d.Body); err != nil {
			return err
		}
		d.Ack(false)
	}
	return nil
}
