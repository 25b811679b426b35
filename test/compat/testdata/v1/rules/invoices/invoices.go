// Package invoices has a finding whose fix needs no assumption.
package invoices

import "database/sql"

func Issue(db *sql.DB, id string) error {
	tx, err := db.Begin()
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if _, err := tx.Exec("INSERT INTO invoices (id) VALUES ($1)", id); err != nil {
		return err
	}
	if _, err := db.Exec("INSERT INTO outbox (topic, payload) VALUES ('issued', $1)", id); err != nil {
		return err
	}
	return tx.Commit()
}
