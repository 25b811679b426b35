// Package parcels is an invented service that tracks parcels. It is the same on each broker: each
// folder below holds a command that connects the service to one broker.
//
// The service consumes the topic "scans", and publishes each scan to the topic "notices".
//
// Usage of each command:
//
//	COMMAND VARIANT ADDRESS DATABASE
package parcels

import (
	"context"
	"database/sql"
	"encoding/json"
	"log"
	"os"
	"os/signal"
	"syscall"
	"time"

	_ "github.com/lib/pq"
)

var (
	// Variant names a flaw of the service or of a command. A variant that is no flaw is right.
	Variant = os.Args[1]
	// Address is the address of the broker.
	Address = os.Args[2]
	// Running ends with SIGTERM.
	Running, _ = signal.NotifyContext(context.Background(), syscall.SIGTERM)

	db = Must(sql.Open("postgres", os.Args[3]))
)

// A Publisher sends a notice with the given ID, and waits until the broker has stored it.
type Publisher func(id string, body []byte) error

// Handler returns the function that handles a scan. The command acknowledges the scan if that
// function returns nil, and otherwise has the broker deliver the scan again.
func Handler(publish Publisher) func(body []byte) error {
	return func(body []byte) error {
		switch Variant {
		case "swallows-errors":
			log.Print(handle(body, publish))
			return nil
		case "acknowledges-early":
			time.AfterFunc(20*time.Millisecond, func() { log.Print(handle(body, publish)) })
			return nil
		}
		return handle(body, publish)
	}
}

type scan struct {
	ID, Parcel, Place string
	Number            int
}

// handle drops a scan that it cannot read.
func handle(body []byte, publish Publisher) error {
	var s scan
	if json.Unmarshal(body, &s) != nil {
		return nil
	}
	isNew, err := store(s)
	if err != nil || !isNew && Variant == "publishes-once" {
		return err
	}
	return publish(s.ID, body)
}

func store(s scan) (isNew bool, err error) {
	tx, err := db.Begin()
	if err != nil {
		return false, err
	}
	defer tx.Rollback()
	if Variant != "no-inbox" {
		claim, err := tx.Exec(`INSERT INTO inbox VALUES ($1) ON CONFLICT DO NOTHING`, s.ID)
		if err != nil || Must(claim.RowsAffected()) == 0 {
			return false, err
		}
	}
	_, err = tx.Exec(`UPDATE parcels SET scans = scans + 1, number = greatest(number, $2),
		place = CASE WHEN number < $2 OR $4 THEN $3 ELSE place END WHERE id = $1`, s.Parcel, s.Number, s.Place, Variant == "no-guard")
	if err != nil {
		return false, err
	}
	return true, tx.Commit()
}

// Must ends the program if err is not nil.
func Must[T any](v T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return v
}
