// Package poolwrite changes two rows that belong together.
package poolwrite

import (
	"database/sql"
)

// Cancel cancels an order and its payment.
func Cancel(db *sql.DB, id string) error {
	tx, err := db.Begin()
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if _, err := tx.Exec(`DELETE FROM payments WHERE id = $1`, id); err != nil {
		return err
	}
	//example:begin requirements:wrong
	if _, err := db.Exec(`UPDATE orders SET state = 'canceled' WHERE id = $1`, id); err != nil { // uses db
		return err
	}
	return tx.Commit()
	//example:end
}
