// Package crates has findings of each kind of evidence.
package crates

import (
	"database/sql"

	amqp "github.com/rabbitmq/amqp091-go"
)

// Bus and CrateRepository are implemented elsewhere.
type (
	Bus             interface{ Publish(topic, id string) error }
	CrateRepository interface{ SaveCrate(id string) error }
)

// An Announcer may or may not reach the broker.
type Announcer interface{ Announce(id string) error }

// Loud and Quiet are the announcers.
type (
	Loud  struct{ Ch *amqp.Channel }
	Quiet struct{}
)

func (l Loud) Announce(id string) error { return send(l.Ch, id) }
func (Quiet) Announce(string) error     { return nil }

// Announcers lists them.
var Announcers = []Announcer{Loud{}, Quiet{}}

func send(ch *amqp.Channel, id string) error {
	return ch.Publish("", "crates", false, false, amqp.Publishing{Body: []byte(id)})
}

// Pack rests on the name of its publisher.
func Pack(db *sql.DB, bus Bus, id string) error {
	if _, err := db.Exec(`INSERT INTO crates (id, label) VALUES ($1, '')`, id); err != nil {
		return err
	}
	return bus.Publish("packed", id)
}

// Open rests on a possible callee.
func Open(db *sql.DB, to Announcer, id string) error {
	if _, err := db.Exec(`UPDATE crates SET label = 'open' WHERE id = $1`, id); err != nil {
		return err
	}
	return to.Announce(id)
}

// Move has two like findings, of which only the second is proven.
func Move(db *sql.DB, crates CrateRepository, ch *amqp.Channel, id string, isNew bool) error {
	if isNew {
		if err := crates.SaveCrate(id); err != nil {
			return err
		}
		return send(ch, id)
	}
	if _, err := db.Exec(`UPDATE crates SET label = 'moved' WHERE id = $1`, id); err != nil {
		return err
	}
	return send(ch, id)
}
