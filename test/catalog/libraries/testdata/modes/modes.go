// Package modes uses the options that change how a library delivers or confirms.
// A comment "// RULE: X" gives the category or reason code of that rule's site on its line.
package modes

import "database/sql"

var db *sql.DB

func save(id []byte) error {
	_, err := db.Exec("INSERT INTO orders (id) VALUES ($1) ON CONFLICT DO NOTHING", id)
	return err
}
