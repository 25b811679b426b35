// Clients runs the row of the table that its argument names, such as kafkago.ReadMessage.
// The tests run each row against a server, and compare what it loses with the linter's
// verdict; see README.md.
package main

import (
	"context"
	"log"
	"os"
	"path"
	"reflect"
	"runtime"
)

// A row is a program that takes messages from one place to another.
type row struct {
	run      func(context.Context) error
	from, to place
	// loses is a fault under which the program loses a message, or never.
	loses fault
}

// name is the package and the name of the row's function.
func (r row) name() string {
	return path.Base(runtime.FuncForPC(reflect.ValueOf(r.run).Pointer()).Name())
}

// A fault strikes where a program delivers a message.
type fault string

const (
	never   fault = ""
	failure fault = "failure" // the message is refused
	kill    fault = "kill"    // the message is held back on its way, and the program is killed
)

// A place is where messages come from, or where they go.
type place int

const (
	table       place = iota // the table parcels
	outbox                   // the table outbox
	requests                 // callers, who repeat a request until its parcel is stored
	kafkaTopic               // a topic with one partition
	kafkaCommit              // a topic, with the fault at the commit of the transaction
	kafkaShare               // a topic that a share group reads
	natsSubject              // core NATS
	natsStream               // JetStream
	natsTail                 // a stream whose reader starts at its end
	amqpQueue                // a queue without a dead-letter exchange
	amqpGuarded              // a queue with one
	amqpCQRS                 // a queue of messages in the format of watermill's cqrs
	redisStream
	redisList
	redisChannel
	asynqQueue
	riverQueue
	sqsQueue
	pubsubTopic
)

func main() {
	if len(os.Args) != 2 {
		log.Fatal("usage: clients ROW")
	}
	for _, r := range rows {
		if r.name() == os.Args[1] {
			if err := r.run(context.Background()); err != nil {
				log.Fatal(err)
			}
			return
		}
	}
	log.Fatalf("there is no row %s", os.Args[1])
}
