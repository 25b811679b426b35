package stubs

import (
	"fmt"
)

type Payment struct{ ID, Status string }
type DB struct{}
type Tx struct{}

func (*DB) Transaction(f func(*Tx) error) error { return f(&Tx{}) }
func (*Tx) Save(p *Payment) error               { return nil }
func (*Tx) InsertOutbox(t, id string) error     { return nil }

type Queue struct{}

func (*Queue) Publish(topic, id string) error { fmt.Println(topic, id); return nil }
func Pay(db *DB, q *Queue, p *Payment) error {
	err := db.Transaction(func(tx *Tx) error {
		if err := tx.Save(p); err != nil {
			return err
		}
		return nil
	})
	if err != nil {
		return err
	}
	return q.Publish("p", p.ID) // BUG publishoutsidetx
}
