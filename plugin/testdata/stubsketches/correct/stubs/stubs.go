package stubs

import (
	"fmt"
	"io"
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
		return tx.InsertOutbox("p", p.ID)
	})
	if err != nil {
		return err
	}
	return nil
}

type Date struct{ Of string }

// PublishDate is a constructor, and no stub of a publisher.
func PublishDate(of string) Date { return Date{Of: of} }

func Schedule(db *DB, p *Payment) (Date, error) {
	if err := db.Transaction(func(tx *Tx) error { return tx.Save(p) }); err != nil {
		return Date{}, err
	}
	return PublishDate(p.ID), nil
}

type MailArgs struct{ To string }

// InsertOpts returns the options of a library, and is no stub of a write.
func (MailArgs) InsertOpts() io.LimitedReader { return io.LimitedReader{N: 5} }

func Mail(q *Queue, to string) error {
	args := MailArgs{To: to}
	opts := args.InsertOpts()
	return q.Publish("mail", fmt.Sprint(args, opts))
}
