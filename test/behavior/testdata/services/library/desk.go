package main

import (
	"context"
	"database/sql"
	"errors"
	"log"
)

var ErrNotFound = errors.New("not found")

type Desk struct {
	db *sql.DB
	mq *Broker
}

func NewDesk(db *sql.DB, mq *Broker) *Desk { return &Desk{db, mq} }

func (d *Desk) CheckIn(ctx context.Context, id string) error {
	tx, err := d.db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	res, err := tx.ExecContext(ctx, "update loans set state='returned', returned_at=now() where id=$1 and state='out'", id)
	if err != nil {
		return err
	}
	if n, _ := res.RowsAffected(); n == 0 {
		return ErrNotFound
	}
	if err := tx.Commit(); err != nil {
		return err
	}
	if err := d.mq.Announce(ctx, TopicLoanReturned, map[string]string{"loan_id": id}); err != nil {
		log.Printf("announce %s: %v", id, err)
	}
	return nil
}

func (d *Desk) Fine(ctx context.Context, e LoanOverdue) error {
	const centsPerDay = 20
	_, err := d.db.ExecContext(ctx, "insert into fines(patron_id, cents) values($1, $2)", e.PatronID, e.Days*centsPerDay)
	return err
}

func (d *Desk) Shelve(ctx context.Context, e CopiesAcquired) error {
	var one int
	err := d.db.QueryRowContext(ctx, "select 1 from handled_messages where id=$1", e.EventID).Scan(&one)
	if err != sql.ErrNoRows {
		return err
	}
	tx, err := d.db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if _, err := tx.ExecContext(ctx, "update titles set copies=copies+$2 where isbn=$1", e.Isbn, e.Copies); err != nil {
		return err
	}
	if err := tx.Commit(); err != nil {
		return err
	}
	_, err = d.db.ExecContext(ctx, "insert into handled_messages(id) values($1) on conflict do nothing", e.EventID)
	return err
}

func (d *Desk) UpdateContact(ctx context.Context, e ContactChanged) error {
	_, err := d.db.ExecContext(ctx, "update patrons set email=$2, changed_at=$3 where id=$1", e.PatronID, e.Email, e.ChangedAt)
	return err
}
