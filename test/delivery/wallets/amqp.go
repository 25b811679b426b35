package main

import (
	"log"
	"strings"

	amqp "github.com/rabbitmq/amqp091-go"
)

func consumeAMQP() {
	ch := must(must(amqp.Dial(address)).Channel())
	declare := func(queue string, args amqp.Table) { must(ch.QueueDeclare(queue, true, false, false, false, args)) }
	retries := strings.HasPrefix(variant, "retries")
	switch {
	case retries:
		declare("credits.wait", amqp.Table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "credits", "x-message-ttl": 30000})
		declare("credits", amqp.Table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "credits.wait"})
	case variant == "direct-reply":
		must(ch.Consume("amq.rabbitmq.reply-to", "", true, false, false, false, nil))
	case variant == "quorum":
		declare("credits", nil)
		declare("receipts", amqp.Table{"x-queue-type": "quorum"})
	default:
		declare("credits", nil)
		declare("receipts", nil)
	}
	check(ch.Confirm(false))
	for d := range must(ch.Consume("credits", "", false, false, false, false, nil)) {
		_, err := credit(string(d.Body))
		if err == nil && (retries || sendReceipt(ch, string(d.Body))) || variant == "retries-twice" && expiries(d) >= 2 {
			check(d.Ack(false))
		} else {
			check(d.Reject(!retries))
		}
	}
	log.Fatal("the channel is closed")
}

func sendReceipt(ch *amqp.Channel, key string) (isConfirmed bool) {
	m := amqp.Publishing{Headers: amqp.Table{"outbox-id": receiptID(key)}, Body: []byte(key)}
	if variant != "quorum" && variant != "classic" {
		m.DeliveryMode = amqp.Persistent
	}
	return must(ch.PublishWithDeferredConfirm("", "receipts", true, false, m)).Wait()
}

// expiries returns how often d has waited in the queue for retries.
func expiries(d amqp.Delivery) int64 {
	deaths, _ := d.Headers["x-death"].([]any)
	for _, death := range deaths {
		if t := death.(amqp.Table); t["reason"] == "expired" {
			return t["count"].(int64)
		}
	}
	return 0
}
