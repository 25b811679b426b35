// Until version 0.10 of go-rabbitmq, a method of the consumer is given the handler and the queue.
package main

import (
	"database/sql"
	"errors"
	"os"

	rabbitmq "github.com/wagslane/go-rabbitmq"
)

var (
	db         *sql.DB
	errInvalid = errors.New("invalid body")
)

func save(body []byte) error {
	if len(body) == 0 {
		return errInvalid
	}
	_, err := db.Exec("INSERT INTO scans (body) VALUES ($1) ON CONFLICT DO NOTHING", body)
	return err
}

func requeues(d rabbitmq.Delivery) rabbitmq.Action { // earlyack: ack-after-effects
	if err := save(d.Body); err != nil {
		return rabbitmq.NackRequeue
	}
	return rabbitmq.Ack
}

func acks(d rabbitmq.Delivery) rabbitmq.Action {
	if err := save(d.Body); err != nil { // earlyack: on-failure
		return rabbitmq.Ack
	}
	return rabbitmq.Ack
}

func discards(d rabbitmq.Delivery) rabbitmq.Action {
	if err := save(d.Body); err != nil { // earlyack: given-up
		return rabbitmq.NackDiscard
	}
	return rabbitmq.Ack
}

func discardsInvalid(d rabbitmq.Delivery) rabbitmq.Action { // earlyack: ack-after-effects
	switch err := save(d.Body); {
	case errors.Is(err, errInvalid):
		return rabbitmq.NackDiscard
	case err != nil:
		return rabbitmq.NackRequeue
	}
	return rabbitmq.Ack
}

func parks(d rabbitmq.Delivery) rabbitmq.Action { // earlyack: error-unfollowed
	if err := save(d.Body); err != nil {
		if _, err := db.Exec("INSERT INTO parked (body) VALUES ($1)", d.Body); err != nil {
			return rabbitmq.NackRequeue
		}
		return rabbitmq.NackDiscard
	}
	return rabbitmq.Ack
}

// adapt makes a handler of a function that returns an error.
func adapt(work func([]byte) error) rabbitmq.Handler {
	return func(d rabbitmq.Delivery) rabbitmq.Action {
		if err := work(d.Body); err != nil { // earlyack: given-up
			return rabbitmq.NackDiscard
		}
		return rabbitmq.Ack
	}
}

type tally struct{}

func (tally) count(d rabbitmq.Delivery) rabbitmq.Action {
	if _, err := db.Exec("UPDATE depots SET scans = scans + 1 WHERE id = $1", d.Body); err != nil { // missinginbox: no-dedupe
		return rabbitmq.NackRequeue
	}
	return rabbitmq.Ack
}

func ackedOnReceipt(d rabbitmq.Delivery) rabbitmq.Action {
	if save(d.Body) != nil {
		return rabbitmq.NackRequeue
	}
	return rabbitmq.Ack
}

func configured(d rabbitmq.Delivery) rabbitmq.Action { // earlyack: ack-mode-unresolved
	if save(d.Body) != nil {
		return rabbitmq.NackRequeue
	}
	return rabbitmq.Ack
}

func main() {
	c, _ := rabbitmq.NewConsumer(os.Args[1], rabbitmq.Config{})
	c.StartConsuming(requeues, "a", nil, rabbitmq.WithConsumeOptionsQueueDurable)
	c.StartConsuming(acks, "b", nil)
	c.StartConsuming(discards, "c", nil)
	c.StartConsuming(discardsInvalid, "d", nil, rabbitmq.WithConsumeOptionsConcurrency(4))
	c.StartConsuming(parks, "e", nil)
	c.StartConsuming(adapt(save), "f", nil)
	c.StartConsuming(tally{}.count, "g", nil)
	c.StartConsuming(ackedOnReceipt, "h", nil, rabbitmq.WithConsumeOptionsConsumerAutoAck(true)) // earlyack: auto-ack
	c.StartConsuming(configured, "i", nil, rabbitmq.WithConsumeOptionsConsumerAutoAck(len(os.Args) > 2))
}
