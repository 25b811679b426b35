//go:build ignore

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
	//example:begin requirements:right
	if _, err := tx.Exec(`UPDATE orders SET state = 'canceled' WHERE id = $1`, id); err != nil {
		return err
	}
	return tx.Commit()
	//example:end
}
