// Package earlyack reports messages that are acknowledged before their work is durable, or
// after it has failed.
//
// An acknowledgement tells the broker to forget a message. If the work is not done by then, a
// crash or a brief database outage loses it.
//
//	msg.Ack()
//	return repo.Save(ctx, order) // wrong: if this fails, the message is gone
//
// Instead, acknowledge last, and return a failed message to the broker. If a framework
// acknowledges for you, return the error.
//
//	if err := repo.Save(ctx, order); err != nil {
//		return msg.NakWithDelay(time.Second)
//	}
//	return msg.Ack()
//
// # Categories
//
// before-effect: a message is acknowledged before its write or publish, so a crash in between
// loses it. Work that is only passed to a goroutine or a buffer is not done yet.
//
// auto-ack: the consumer is configured to acknowledge messages before they are handled, so a
// failure or crash loses them.
//
//	ch.Consume(queue, "", true, false, false, false, nil) // RabbitMQ: autoAck
//	reader.ReadMessage(ctx)                               // kafka-go, with a GroupID
//
// Instead, receive without acknowledging, and acknowledge after the work:
//
//	ch.Consume(queue, "", false, false, false, false, nil) // later: d.Ack
//	reader.FetchMessage(ctx)                               // later: reader.CommitMessages
//
// on-failure: a message is acknowledged although its work failed, or was skipped because a
// limiter, lock or circuit breaker refused it. Returning nil to a framework counts as
// acknowledging, and so does answering a webhook with a 2xx status.
//
//	if err := repo.Save(ctx, order); err != nil {
//		log.Print(err)
//	}
//	msg.Ack()
//
// given-up: a failed AMQP message is rejected without requeueing, and its queue has no
// dead-letter exchange. The broker then discards the message.
//
//	if err != nil {
//		d.Reject(false)
//	}
//
// Instead, declare the queue with a dead-letter exchange, and bind a queue to that exchange:
//
//	ch.QueueDeclare("orders", true, false, false, false, amqp.Table{"x-dead-letter-exchange": "failed"})
//
// out-of-order: messages of one partition commit their offsets concurrently. A later message
// that finishes first also commits those still in progress, and a crash then loses them.
//
//	go handleAndMark(session, msg)
//
// Instead, commit a message only when all earlier ones of its partition are done:
//
//	if err := handleAndMark(session, msg); err != nil {
//		return err
//	}
//
// no-reclaim: a Redis consumer group reads only new entries, so one that was read before a
// crash is never delivered again. This category is off by default.
//
//	rdb.XReadGroup(ctx, &redis.XReadGroupArgs{Group: group, Streams: []string{stream, ">"}})
//
// Instead, also take over the entries that have been idle for too long:
//
//	rdb.XAutoClaim(ctx, &redis.XAutoClaimArgs{Stream: stream, Group: group, MinIdle: time.Minute, Start: "0"})
//
// # Repair
//
// A later Kafka commit also covers a failed message. So the consumer must stop, retry that
// message, or publish it to a retry topic before it reads on. A redelivery repeats the work, so
// make that idempotent first; see missinginbox.
//
// Only on-failure has a fix, which needs -fix -unsafe-fixes. It passes the dropped error on to
// the sender, if the retries have a limit and the work is safe to repeat.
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
//   - It is correct to acknowledge a duplicate, an undecodable message, or one that was stored
//     for a retry. "deliverylint -sites" gives the reason for each acknowledgement that is not
//     reported.
//   - The acknowledgement mode is known only if the consumer's options are constants.
//   - A handler is not checked if it waits for a shared pool of workers, recovers from a panic,
//     or leaves the acknowledgement to another loop.
//   - A row inserted before the acknowledgement is assumed to hold the message for later.
package earlyack
