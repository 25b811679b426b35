package pay

import "database/sql"

type Bus interface{ Put(event string) error }

func Pay(db *sql.DB, bus Bus, id string) error {
	if _, err := db.Exec("UPDATE payments SET state = 'paid' WHERE id = $1", id); err != nil {
		return err
	}
	return bus.Put("paid " + id)
}
