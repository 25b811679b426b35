// Package publishunconfirmed reports publishes whose failure goes unnoticed.
//
// A publish has succeeded only when the broker confirms that it has stored the message.
// Many clients return earlier, some by default. The program then acknowledges its input
// or marks its outbox row although the message was lost.
//
//	w := &kafka.Writer{Addr: addr, Topic: "parcels", BatchSize: 1} // waits for no acknowledgement
//	defer w.Close()
//	return w.WriteMessages(ctx, kafka.Message{Value: parcel})
//
// Instead, make the client wait for the broker, and return its error:
//
//	w := &kafka.Writer{Addr: addr, Topic: "parcels", RequiredAcks: kafka.RequireAll, BatchSize: 1}
//	defer w.Close()
//	return w.WriteMessages(ctx, kafka.Message{Value: parcel})
//
// Only no-acks is on by default. To turn on the others, add
// "publishunconfirmed/*: on" under rules in the settings.
//
// # Categories
//
// dropped-error: the error of a publish, or of a function that only wraps one, is
// discarded. Nobody learns that the message was lost.
//
// Instead, return the error.
//
// logged-error: the error of a publish is logged, and the function continues as if it had
// succeeded. Nothing sends the message again.
//
// Instead, keep the messages, and return the error.
//
// no-acks: a Kafka producer waits for no acknowledgement, so it reports success for
// messages that the broker never stored. This is the default for a kafka-go Writer literal,
// though not for NewWriter. The setting is reported once, not at each publish.
//
// no-confirms: an AMQP channel is not in confirm mode, or its confirms are never read. A nil
// error then means only that the message was written to the socket.
//
//	return ch.Publish("", queue, false, false, amqp091.Publishing{Body: order})
//
// Instead, call ch.Confirm(false) once, and wait for each confirmation:
//
//	if err := ch.Confirm(false); err != nil {
//		return err
//	}
//	confirm, err := ch.PublishWithDeferredConfirm("", queue, false, false, amqp091.Publishing{Body: order})
//	if err == nil && !confirm.Wait() {
//		return errors.New("the broker rejected the order")
//	}
//	return err
//
// unread-results: the delivery results of an asynchronous producer are turned off or never
// read, so a failed publish goes unnoticed.
//
// Instead, wait for each result. With Confluent's client, pass a channel to Produce, and test
// TopicPartition.Error of the message that arrives there.
//
// unawaited: the future that a publish returns is discarded, or is awaited only by a goroutine
// after the function has reported success.
//
// Instead, wait for it before you report success, as with the Get method of a Pub/Sub result.
//
// no-flush: main, or the function that owns a buffering client, returns right after a
// publish without flushing the client. The message may never leave the buffer.
//
// Instead, flush before you return.
//
// partial-batch: the result of a batch call is not checked. SQS, SNS, Kinesis, Firehose and
// EventBridge return a nil error even if they reject some entries.
//
// Instead, check the failed entries, such as Failed in the result of SendMessageBatch.
//
// buffer-full: a message is dropped whenever the producer cannot take it at once.
//
// Instead, wait for room, and return an error if you give up.
//
// transient: an AMQP message without a DeliveryMode goes to a classic queue that the module declares
// durable. After a restart of the broker, the queue is there but the message is not, even if it was confirmed.
//
// Instead, set DeliveryMode to amqp.Persistent, or to amqp.Transient if the message may be
// lost.
//
// # How to fix
//
// The publishers that "deliverylint scaffold outbox" generates wait for the broker. A client call
// that stores its message in such an outbox is safe.
//
// For no-acks, the fix makes the producer wait for all in-sync replicas. It needs
// -fix -unsafe-fixes, since a publish then takes longer and has new errors. It declines for a
// kafka-go writer with Async, whose callers would still get no error: turn that option off too.
// For transient, a safe fix sets DeliveryMode, so the broker writes each message to disk.
// The other categories need a decision about the failed message, so they have no fix.
//
// # Settings
//
//	topics:
//	  presence.*: {delivery: best-effort, reason: clients poll every minute}
//
// A publish is not reported if its topic's delivery is declared "best-effort" or
// "repaired". A producer's configuration is not reported if that holds for all of its
// topics. With "delivery: required", a publish is reported even in the cases that the
// next section lists.
//
// # Limits
//
// These publishes are not checked, and -unknown lists them:
//
//   - Core NATS, Redis Pub/Sub, MQTT with QoS 0 and other sends that cannot be confirmed.
//   - Messages whose names suggest logs or telemetry, or that a relay or a timer sends again.
//   - A publish after a database write whose error is logged, which publishoutsidetx checks.
//
// A publish is not checked if the results go to a callback or a shared channel, or if the
// client's options are not constants. The rule does not check the broker's own durability,
// such as replica counts or queues that are not durable. A transient message is not reported
// if its exchange or queue has a name that is computed from run-time data.
package publishunconfirmed
