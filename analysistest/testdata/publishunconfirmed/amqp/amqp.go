package amqp

import (
	"errors"

	amqp "github.com/rabbitmq/amqp091-go"
)

var errRejected = errors.New("rejected")

type Plain struct{ ch *amqp.Channel }

func NewPlain(conn *amqp.Connection) (*Plain, error) {
	ch, err := conn.Channel()
	return &Plain{ch}, err
}

func (p *Plain) wrongPlain(key string) error {
	return p.ch.Publish("orders", key, false, false, amqp.Publishing{}) // want no-confirms "without publisher confirms"
}

func (p *Plain) Paid() error    { return p.wrongPlain("paid") }
func (p *Plain) Shipped() error { return p.wrongPlain("shipped") }

func (p *Plain) rightRequest(queue string) error {
	return p.ch.Publish("", "rpc", false, false, amqp.Publishing{ReplyTo: queue}) // verdict confirmed-later
}

func wrongUnread(conn *amqp.Connection, m amqp.Publishing) error {
	ch, _ := conn.Channel()
	ch.Confirm(false)
	if _, err := ch.PublishWithDeferredConfirm("", "q", false, false, m); err != nil { // want unawaited "never checked"
		return err
	}
	return ch.Publish("", "q", false, false, m) // want no-confirms "never read"
}

func rightNotify(conn *amqp.Connection, m amqp.Publishing) error {
	ch, _ := conn.Channel()
	ch.Confirm(false)
	confirms := ch.NotifyPublish(make(chan amqp.Confirmation, 1))
	if err := ch.Publish("", "q", false, false, m); err != nil { // verdict confirmed
		return err
	}
	if !(<-confirms).Ack {
		return errRejected
	}
	return nil
}

func rightDeferred(conn *amqp.Connection, m amqp.Publishing) error {
	ch, _ := conn.Channel()
	ch.Confirm(false)
	confirm, err := ch.PublishWithDeferredConfirm("", "q", false, false, m) // verdict confirmed
	if err == nil && !confirm.Wait() {
		return errRejected
	}
	return err
}

func wrongAnswerIgnored(conn *amqp.Connection, m amqp.Publishing) error {
	ch, _ := conn.Channel()
	ch.Confirm(false)
	confirm, err := ch.PublishWithDeferredConfirm("", "q", false, false, m) // want unawaited "never checked"
	if err == nil {
		confirm.Wait()
	}
	return err
}

func rightTransaction(conn *amqp.Connection, m amqp.Publishing) error {
	ch, _ := conn.Channel()
	ch.Tx()
	if err := ch.Publish("", "q", false, false, m); err != nil {
		return err
	}
	return ch.TxCommit()
}
