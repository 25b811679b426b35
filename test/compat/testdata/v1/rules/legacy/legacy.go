// Package legacy is excluded in the settings file.
package legacy

import (
	"database/sql"

	"example.org/service/custom"
)

func Excluded(db *sql.DB, id string) error {
	if _, err := db.Exec("DELETE FROM coupons WHERE id = $1", id); err != nil {
		return err
	}
	return custom.Post(id)
}
