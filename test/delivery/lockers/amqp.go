package main

import (
	"errors"
	"log"
	"strings"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

func declareExchange(ch *amqp.Channel, name, kind string) {
	check(ch.ExchangeDeclare(name, kind, true, false, false, false, nil))
}

// declareQueue also binds the queue, unless the exchange is the default one.
func declareQueue(ch *amqp.Channel, name, exchange, key string, args amqp.Table) {
	must(ch.QueueDeclare(name, true, false, false, false, args))
	if exchange != "" {
		check(ch.QueueBind(name, key, exchange, false, nil))
	}
}

func consumeAMQP() {
	ch := must(must(amqp.Dial(address)).Channel())
	declareExchange(ch, "station", "topic")
	var args amqp.Table
	switch flaw {
	case "dead-letter":
		declareQueue(ch, "parked", "", "", nil)
		args = amqp.Table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "parked"}
	case "dead-letter-unbound":
		declareExchange(ch, "parking", "direct")
		declareQueue(ch, "parked", "parking", "#", nil) // a direct exchange has no wildcards
		args = amqp.Table{"x-dead-letter-exchange": "parking"}
	case "retry-queue":
		declareExchange(ch, "again", "fanout")
		declareQueue(ch, "later", "again", "", amqp.Table{"x-message-ttl": 60000, "x-dead-letter-exchange": "station"})
		args = amqp.Table{"x-dead-letter-exchange": "again"}
	case "quorum":
		args = amqp.Table{"x-queue-type": "quorum"}
	case "purges": // the owner of the server has these names too
		must(ch.QueueDelete("invoices", false, false, false))
		check(ch.ExchangeDelete("billing", false, false))
	}
	queue := bookings
	if flaw == "exclusive" {
		queue = must(ch.QueueDeclare("", false, false, true, false, nil)).Name
		check(ch.QueueBind(queue, "booking.*", "station", false, nil))
	} else {
		declareQueue(ch, queue, "station", "booking.*", args)
	}
	if flaw == "purges" {
		must(ch.QueuePurge(queue, false))
		check(ch.QueueBind(queue, "#", "amq.topic", false, nil))
	}
	if flaw == "prefetch" {
		check(ch.Qos(1, 0, false))
	}
	for d := range must(ch.Consume(queue, "", strings.HasPrefix(flaw, "auto-ack"), false, false, false, nil)) {
		if checkNames(d); strings.HasPrefix(flaw, "pool") {
			go handleAMQP(d)
		} else {
			handleAMQP(d)
		}
	}
}

// checkNames ends the program if a delivery has other names than those that it has declared.
func checkNames(d amqp.Delivery) {
	deaths, _ := d.Headers["x-death"].([]any)
	for _, death := range deaths {
		if queue := death.(amqp.Table)["queue"]; queue != bookings && queue != "later" {
			panic(queue)
		}
	}
	if d.Exchange != "station" {
		panic(d.Exchange)
	}
}

func handleAMQP(d amqp.Delivery) {
	if flaw == "early" || flaw == "does-nothing" {
		if d.Ack(false); flaw == "does-nothing" {
			return
		}
	}
	switch err := book(string(d.Body)); {
	case strings.HasPrefix(flaw, "auto-ack"), flaw == "early", flaw == "never-acks":
	case err == nil, flaw == "skips":
		d.Ack(flaw == "pool-acks-all")
		if delay, ok := strings.CutPrefix(flaw, "afterthought-"); ok { // work that only memory knows of
			time.AfterFunc(must(time.ParseDuration(delay)), func() { db.Exec("UPDATE lockers SET free = free - 1") })
		}
	case strings.HasPrefix(flaw, "dead-letter"), flaw == "retry-queue", flaw == "rejects":
		d.Reject(false)
	default:
		log.Print(err)
		time.Sleep(200 * time.Millisecond)
		d.Nack(false, true)
	}
}

func publisherAMQP() publisher {
	var ch *amqp.Channel
	var returns chan amqp.Return
	return func(id string) error {
		if ch == nil || ch.IsClosed() && flaw != "never-reconnects" {
			conn, err := amqp.Dial(address)
			if err != nil {
				return err
			}
			ch = must(conn.Channel())
			if declareExchange(ch, "station", "topic"); flaw == "own-queue" {
				declareQueue(ch, receipts, "station", "locker.*", nil)
			}
			if returns = ch.NotifyReturn(make(chan amqp.Return, 1)); flaw != "careless" {
				check(ch.Confirm(false))
			}
		}
		m := amqp.Publishing{DeliveryMode: amqp.Persistent, MessageId: id, Body: []byte(id)}
		if flaw == "transient" {
			m.DeliveryMode = amqp.Transient
		}
		c, err := ch.PublishWithDeferredConfirm("station", "locker.taken", flaw != "not-mandatory" && flaw != "own-queue", false, m)
		switch {
		case err != nil, c == nil:
			return err
		case !c.Wait() && flaw != "ignores-nack":
			return errors.New("not confirmed")
		case len(returns) > 0:
			<-returns
			return errors.New("not routed")
		}
		return nil
	}
}
