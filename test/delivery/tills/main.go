// Command tills is an invented service that stores sales. Each of its flaws shows only in operation: with a backlog,
// a deployment or a broken connection. A variant that is no flaw is right.
//
// Usage:
//
//	tills ROLE VARIANT ADDRESS DATABASE
package main

import (
	"context"
	"database/sql"
	"encoding/json"
	"log"
	"os"
	"os/signal"
	"strings"
	"syscall"

	_ "github.com/lib/pq"
)

var (
	role, variant, address = os.Args[1], os.Args[2], os.Args[3]
	db                     = must(sql.Open("postgres", os.Args[4]))
	// running ends with SIGTERM.
	running, _ = signal.NotifyContext(context.Background(), syscall.SIGTERM)
)

func main() {
	log.SetFlags(0)
	switch variant {
	case "clears-at-start":
		must(db.Exec(`TRUNCATE sales`))
	case "exits":
		log.Fatal("the settings are not loaded yet")
	}
	map[string]func(){
		"nats": consumeNATS, "amqp": consumeAMQP, "kafka": consumeKafka, "relay": relay,
		"server": serve, "forwarder": forward, "announcer": announce, "batcher": batch,
		"core": followLatest, "projector": project, "seeker": seek, "notifier": notify,
	}[role]()
}

type sale struct{ ID string }

// store drops what it cannot read.
func store(body []byte) error {
	s := new(sale)
	if err := json.Unmarshal(body, s); err != nil && variant == "retries-unreadable" {
		return err
	} else if err != nil && variant != "stores-unreadable" {
		return nil
	}
	var isKnown bool
	if err := db.QueryRowContext(running, `SELECT EXISTS (SELECT FROM sales WHERE id = $1)`, s.ID).Scan(&isKnown); err != nil || isKnown {
		return err
	}
	_, err := db.ExecContext(running, `INSERT INTO sales VALUES ($1) ON CONFLICT DO NOTHING`, s.ID)
	if variant == "drops-refunds" && strings.HasPrefix(s.ID, "refund") {
		return nil
	}
	return err
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func must[T any](v T, err error) T {
	check(err)
	return v
}
