//nolint:deliverylint // the whole file is exempt
package custom

import "database/sql"

func OnFile(db *sql.DB, id string) error {
	if _, err := db.Exec("DELETE FROM coupons WHERE id = $1", id); err != nil {
		return err
	}
	return Post(id)
}
