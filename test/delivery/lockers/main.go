// Command lockers is an invented service for each client library, with flaws that can be switched on.
//
// CLIENT names the library and FLAW the flaw, if any. ROLE is one of:
//
//	consumer   takes a locker for each booking
//	relay      publishes the outbox, which it polls every TICK
//	server     also takes bookings over HTTP at LISTEN
//	forwarder  is a consumer that also has an outbox
package main

import (
	"database/sql"
	"log"
	"os"
	"time"

	_ "github.com/jackc/pgx/v5/stdlib"
)

var (
	role, flaw, address = os.Getenv("ROLE"), os.Getenv("FLAW"), os.Getenv("BROKER")
	db                  = must(sql.Open("pgx", os.Getenv("DATABASE")))
)

// A client is one library.
type client struct {
	// consume does not return.
	consume   func()
	publisher func() publisher
}

// A publisher sends the event for a booking.
type publisher func(id string) error

var clients = map[string]client{
	"sarama": {consumeSarama, publisherSarama}, "kafka-go": {consumeKafkaGo, publisherKafkaGo},
	"franz-go": {consumeFranz, publisherFranz}, "confluent": {consumeConfluent, publisherConfluent},
	"amqp": {consumeAMQP, publisherAMQP}, "nats": {consumeNATS, publisherNATS},
}

func main() {
	log.SetFlags(0)
	if flaw == "inspects" {
		inspect()
	}
	if flaw == "gauge" {
		go repeat(time.Second, "SELECT id FROM bookings")
	}
	startBeside()
	c := clients[os.Getenv("CLIENT")]
	switch role {
	case "consumer":
		c.consume()
	case "relay":
		relay(c.publisher())
	case "forwarder":
		go relay(c.publisher())
		c.consume()
	case "janitor": // it starts late, and then only polls
		time.Sleep(must(time.ParseDuration(os.Getenv("DELAY"))))
		repeat(time.Second, "UPDATE bookings SET id = '' WHERE id IS NULL")
	case "talker":
		log.Printf("connects to %s", os.Getenv("DATABASE"))
	case "server":
		serve(c.publisher())
	}
	log.Fatalf("there is no role %q", role)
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

func retry(f func() error) {
	for err := f(); err != nil; err = f() {
		log.Print(err)
		time.Sleep(200 * time.Millisecond)
	}
}
