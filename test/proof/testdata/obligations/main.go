// The command places two orders, one of whose events cannot be encoded. It prints how
// many orders it has accepted, and how many events it has stored.
package main

import (
	"database/sql"
	"encoding/json"
	"fmt"
	"log"
	"math"
	"os"

	_ "github.com/jackc/pgx/v5/stdlib"
)

func main() {
	db, err := sql.Open("pgx", os.Args[1])
	if err != nil {
		log.Fatal(err)
	}
	db.SetMaxOpenConns(1) // temporary tables belong to one connection
	if _, err := db.Exec("CREATE TEMP TABLE orders (total float8); CREATE TEMP TABLE outbox (payload bytea)"); err != nil {
		log.Fatal(err)
	}
	var accepted, events int
	for _, total := range []float64{1, math.NaN()} {
		if place(db, total) == nil {
			accepted++
		}
	}
	if err := db.QueryRow("SELECT count(*) FROM outbox").Scan(&events); err != nil {
		log.Fatal(err)
	}
	fmt.Printf("%d accepted, %d stored", accepted, events)
}

func place(db *sql.DB, total float64) error {
	tx, err := db.Begin()
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if _, err := tx.Exec("INSERT INTO orders (total) VALUES ($1)", total); err != nil {
		return err
	}
	if err := store(tx, total); err != nil {
		return fmt.Errorf("storing the event: %w", err)
	}
	return tx.Commit()
}

func store(tx *sql.Tx, total float64) error {
	payload, err := json.Marshal(total)
	if err != nil {
		return err
	}
	_, err = tx.Exec("INSERT INTO outbox (payload) VALUES ($1)", payload)
	return err
}
