// Package earlyack reports messages that are acknowledged before their work is durable, or
// after it has failed.
//
// An acknowledgement tells the broker to forget a message. If the work is not done by then, a
// crash or a brief database outage loses it.
//
//	if err := msg.Ack(); err != nil {
//		return err
//	}
//	if err := p.keep(ctx, string(msg.Data())); err != nil {
//		return err
//	}
//
// Instead, acknowledge last. After a failure, nack or return the error:
//
//	err = p.keep(ctx, string(msg.Data())) // keep is safe to repeat
//	if err != nil {
//		log.Print(err)
//		if err := msg.NakWithDelay(retryDelay); err != nil {
//			return err
//		}
//		continue
//	}
//	if err := msg.Ack(); err != nil {
//		return err
//	}
//
// # Categories
//
// before-effect: a message is acknowledged before its write or publish, so a crash in between
// loses it. Work that is only passed to a goroutine or a buffer is not done yet.
//
// auto-ack: the consumer is configured to acknowledge messages before they are handled, so a
// failure or crash loses them. Examples are RabbitMQ's autoAck, kafka-go's ReadMessage with a
// GroupID, and a pop from a Redis list.
//
//	deliveries, err := ch.ConsumeWithContext(ctx, queue, "", true, false, false, false, nil) // autoAck is true
//
// Instead, receive without acknowledging, and acknowledge after the work. Use FetchMessage and
// CommitMessages with kafka-go, and BLMove and LRem with a list. With RabbitMQ:
//
//	deliveries, err := ch.ConsumeWithContext(ctx, queue, "", false, false, false, false, nil) // later: d.Ack
//
// on-failure: a message is acknowledged although its work failed, or was skipped because a
// library's limiter, lock or circuit breaker refused it. The rule does not recognize a limiter, lock
// or breaker that your module implements. Returning nil to a framework counts as
// acknowledging, and so does answering a webhook with a 2xx status. A timeout or a shutdown that
// interrupts the work is a failure too.
//
//	if err := p.keep(ctx, string(data)); err != nil {
//		log.Print(err)
//	}
//	return nil
//
// Instead, return the error, or give the message back to the broker:
//
//	if err := p.keep(ctx, string(data)); err != nil { // keep is safe to repeat
//		return fmt.Errorf("storing the parcel: %w", err) // the caller is set up to retry after a delay
//	}
//	return nil
//
// given-up: a failed AMQP message is rejected without requeueing, and its queue has no
// dead-letter exchange. The broker then discards the message.
//
//	if err := p.keep(ctx, string(d.Body)); err != nil {
//		if err := d.Reject(false); err != nil {
//			return err
//		}
//		continue
//	}
//
// Instead, give the queue a dead-letter exchange. Make that a fanout, since a dead letter keeps
// its routing key:
//
//	if err := declareFailed(ch, "parcels.failed"); err != nil { // a fanout exchange, and a queue bound to it
//		return err
//	}
//	// RabbitMQ refuses new arguments for a queue that exists. Give that one a policy instead.
//	args := amqp091.Table{"x-dead-letter-exchange": "parcels.failed"}
//	if _, err := ch.QueueDeclare(queue, true, false, false, false, args); err != nil {
//		return err
//	}
//
// out-of-order: messages of one partition commit their offsets concurrently. A later message
// that finishes first also commits those still in progress, and a crash then loses them.
//
//	go func() {
//		if err := p.keep(ctx, string(r.Value)); err != nil {
//			log.Print(err)
//			return
//		}
//		if err := client.CommitRecords(ctx, r); err != nil {
//			log.Print(err)
//		}
//	}()
//
// Instead, commit a message only when all earlier ones of its partition are done:
//
//	for _, r := range fetches.Records() {
//		if err := p.keepOrRefuse(ctx, string(r.Value)); err != nil { // waits out an outage, and refuses only invalid data
//			dead := &kgo.Record{Topic: "parcels.dead-letter", Key: r.Key, Value: r.Value, Headers: r.Headers}
//			if err := client.ProduceSync(ctx, dead).FirstErr(); err != nil {
//				return err // do not read on: the next commit would cover this message
//			}
//		}
//		if err := client.CommitRecords(ctx, r); err != nil {
//			return err
//		}
//	}
//
// no-reclaim: a Redis consumer group reads only new entries, so one that was read before a
// crash is never delivered again. This category is off by default.
//
// Instead, also take over the entries that have been idle for too long. Call XAutoClaim with
// the name of the consumer, and handle the entries that it returns like new ones.
//
// # How to fix
//
// A later Kafka commit also covers a failed message. So the consumer must stop, retry that
// message, or publish it to a retry topic before it reads on. A redelivery repeats the work, so
// make that idempotent first; see missinginbox.
//
// Only on-failure has a fix, which needs -fix -unsafe-fixes. It passes the dropped error on to
// the sender, if the retries have a limit and the work is idempotent.
//
// # Settings
//
// Declare the topics whose messages may be lost, or put a //deliverylint:notify comment above
// their handler:
//
//	topics:
//	  positions: {delivery: best-effort, reason: sent every second}
//
// With "delivery: required", the ignored failure of a secondary write is reported too.
//
// # Limits
//
// It is correct to acknowledge a duplicate, an undecodable message, or one that was stored for a
// retry. "deliverylint -sites" gives the reason for each acknowledgement that is not reported.
//
// A handler is not checked if the rule cannot follow a message to its acknowledgement. That happens
// with a shared pool of workers, with another loop that acknowledges, and after a recovered panic.
// The acknowledgement mode is known only if the consumer's options are constants.
//
// A timeout or a shutdown is reported only in plain cases, in which the handler does nothing about
// it but log and acknowledge. Other cases are not checked.
//
// "deliverylint -unknown" lists the code that was not checked. Make sure that a failure there
// leads to a redelivery or a dead letter.
//
// The rule assumes that a row which is inserted before the acknowledgement holds the message for
// later. It also assumes that an HTTP request does not matter if its error is discarded.
package earlyack
