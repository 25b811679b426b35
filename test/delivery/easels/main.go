// Command easels is an invented service that publishes a task for each order, and also consumes its tasks.
// It rejects them until a painter connects, which none ever does. A variant that is no flaw is right.
//
// Usage:
//
//	easels sarama|franz|kafka-go|pull|push|core|amqp VARIANT ADDRESS DATABASE
package main

import (
	"database/sql"
	"encoding/json"
	"errors"
	"log"
	"os"
	"time"

	_ "github.com/lib/pq"
)

var (
	role, variant, address = os.Args[1], os.Args[2], os.Args[3]
	db                     = must(sql.Open("postgres", os.Args[4]))
	// orders and tasks are its topics.
	orders, tasks = "orders", "tasks.paint"
	// publish returns when the broker has a task.
	publish func(id string, body []byte) error
)

const pause = 200 * time.Millisecond

func main() {
	log.SetFlags(0)
	if variant == "one-topic" {
		orders = tasks
	}
	map[string]func(){"sarama": useSarama, "franz": useFranz, "kafka-go": useKafkaGo, "pull": useNATS, "push": useNATS, "core": useNATS, "amqp": useAMQP}[role]()
}

// topics returns those that it reads.
func topics() []string {
	if orders == tasks {
		return []string{tasks}
	}
	return []string{orders, tasks}
}

// A message has one of these IDs.
type message struct {
	Order string `json:",omitempty"`
	Task  string `json:",omitempty"`
}

// handle drops what it cannot read.
func handle(body []byte) error {
	var m message
	if json.Unmarshal(body, &m) != nil {
		return nil
	}
	if m.Task != "" {
		return errors.New("no painter is connected")
	}
	var isKnown bool
	if err := db.QueryRow(`SELECT EXISTS (SELECT FROM orders WHERE id = $1)`, m.Order).Scan(&isKnown); err != nil || isKnown {
		return err
	}
	first := func() error { return publish(m.Order, must(json.Marshal(message{Task: m.Order}))) }
	second := func() error {
		_, err := db.Exec(`INSERT INTO orders VALUES ($1) ON CONFLICT DO NOTHING`, m.Order)
		return err
	}
	if variant == "stores-first" {
		first, second = second, first
	}
	if err := first(); err != nil {
		return err
	}
	return second()
}

// insist returns when a message is handled.
func insist(body []byte) {
	for handle(body) != nil {
		time.Sleep(pause)
	}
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
