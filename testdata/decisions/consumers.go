package main

import (
	"encoding/json"
	"log"

	"github.com/nats-io/nats.go"
)

// onBoard loses two writes, and one statement accepts both.
func onBoard(m *nats.Msg) {
	defer m.Ack()
	id := string(m.Data)
	if _, err := db.Exec("UPDATE pins SET place = NULL WHERE place = $1", id); err != nil {
		log.Print(err)
		return
	}
	if _, err := db.Exec("DELETE FROM boards WHERE id = $1", id); err != nil {
		log.Print(err)
	}
}

type Event struct {
	ID, Name, Status string
	Amount, Version  int
}

// onPayment has an error, for which there is only the comment.
func onPayment(m *nats.Msg) {
	var e Event
	if json.Unmarshal(m.Data, &e) != nil {
		m.Term()
		return
	}
	_, err := db.Exec("UPDATE wallets SET balance = balance + $2 WHERE id = $1", e.ID, e.Amount)
	settle(m, err)
}

// Nothing updates visits, so that table may be a log.
func onPage(m *nats.Msg) {
	_, err := db.Exec("INSERT INTO visits (page) VALUES ($1)", string(m.Data))
	settle(m, err)
}

// RenameMember shows that members is no log.
func onSignup(m *nats.Msg) {
	_, err := db.Exec("INSERT INTO members (name) VALUES ($1)", string(m.Data))
	settle(m, err)
}

func RenameMember(id int, name string) error {
	_, err := db.Exec("UPDATE members SET name = $2 WHERE id = $1", id, name)
	return err
}

func onBeat(m *nats.Msg) {
	var e Event
	if json.Unmarshal(m.Data, &e) != nil {
		m.Term()
		return
	}
	_, err := db.Exec("UPDATE devices SET status = $2 WHERE id = $1", e.ID, e.Status)
	settle(m, err)
}

func settle(m *nats.Msg, err error) {
	if err != nil {
		m.Nak()
		return
	}
	m.Ack()
}
