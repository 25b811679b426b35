package wallets

import "database/sql"

// Migrate creates the tables.
func Migrate(url string) error {
	db, err := sql.Open("postgres", url)
	if err != nil {
		return err
	}
	defer db.Close()
	_, err = db.Exec(`
		CREATE TABLE wallets (id text PRIMARY KEY, cents bigint NOT NULL);
		CREATE TABLE inbox (id text PRIMARY KEY)`)
	return err
}
