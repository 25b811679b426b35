// Package publishunconfirmed reports publishes whose failure goes unnoticed.
//
// A publish has succeeded only when the broker confirms that it has stored the message.
// Many clients return earlier, some by default. The program then acknowledges its input
// or marks its outbox row although the message was lost.
//
//	w := &kafka.Writer{Addr: addr} // wrong: waits for no acknowledgement
//
// Instead, make the client wait for the broker, and return its error:
//
//	w := &kafka.Writer{Addr: addr, RequiredAcks: kafka.RequireAll}
//	return w.WriteMessages(ctx, msg)
//
// Only no-acks is on by default. To turn on the others, add
// "publishunconfirmed/*: on" under rules in the settings.
//
// # Categories
//
// dropped-error: the error of a publish, or of a function that only wraps one, is
// discarded. Nobody learns that the message was lost.
//
//	_ = events.Publish(ctx, e)
//
// Instead, return the error:
//
//	return events.Publish(ctx, e)
//
// logged-error: the error of a publish is logged, and the function continues as if it had
// succeeded. Nothing sends the message again.
//
//	if err := events.Publish(ctx, batch...); err != nil {
//		log.Print(err)
//	}
//	batch = batch[:0]
//
// Instead, keep the messages, and return the error:
//
//	if err := events.Publish(ctx, batch...); err != nil {
//		return err
//	}
//	batch = batch[:0]
//
// no-acks: a Kafka producer waits for no acknowledgement, so it reports success for
// messages that the broker never stored. This is the default for a kafka-go Writer literal,
// though not for NewWriter. The setting is reported once, not at each publish.
//
//	w := &kafka.Writer{Addr: addr, Topic: "orders"} // RequiredAcks is RequireNone
//
// no-confirms: an AMQP channel is not in confirm mode, or its confirms are never read. A nil
// error then means only that the message was written to the socket.
//
//	return ch.PublishWithContext(ctx, "orders", "paid", false, false, msg)
//
// Instead, call ch.Confirm(false) once, and wait for each confirmation:
//
//	confirm, err := ch.PublishWithDeferredConfirmWithContext(ctx, "orders", "paid", false, false, msg)
//	if err != nil {
//		return err
//	}
//	if !confirm.Wait() {
//		return errRejected
//	}
//
// unread-results: the delivery results of an asynchronous producer are turned off or never
// read, so a failed publish goes unnoticed.
//
//	return producer.Produce(msg, nil) // and no code reads producer.Events()
//
// Instead, wait for the result:
//
//	done := make(chan kafka.Event, 1)
//	if err := producer.Produce(msg, done); err != nil {
//		return err
//	}
//	return (<-done).(*kafka.Message).TopicPartition.Error
//
// unawaited: the future that a publish returns is discarded, or is awaited only by a goroutine
// after the function has reported success.
//
//	topic.Publish(ctx, &pubsub.Message{Data: data})
//
// Instead, wait for it before you report success:
//
//	_, err := topic.Publish(ctx, &pubsub.Message{Data: data}).Get(ctx)
//
// no-flush: main, or the function that owns a buffering client, returns right after a
// publish without flushing the client. The message may never leave the buffer.
//
//	nc, _ := nats.Connect(url)
//	return nc.Publish("report.ready", data)
//
// Instead, flush before you return:
//
//	if err := nc.Publish("report.ready", data); err != nil {
//		return err
//	}
//	return nc.Flush()
//
// partial-batch: the result of a batch call is not checked. SQS, SNS, Kinesis, Firehose and
// EventBridge return a nil error even if they reject some entries.
//
//	_, err := client.SendMessageBatch(ctx, input)
//
// Instead, check the list of failed entries:
//
//	out, err := client.SendMessageBatch(ctx, input)
//	if err == nil && len(out.Failed) > 0 {
//		err = fmt.Errorf("%d messages were rejected", len(out.Failed))
//	}
//
// buffer-full: a message is dropped whenever the producer cannot take it at once.
//
//	select {
//	case producer.Input() <- msg:
//	default:
//	}
//
// Instead, wait for room, and return an error if you give up:
//
//	select {
//	case producer.Input() <- msg:
//	case <-ctx.Done():
//		return ctx.Err()
//	}
//
// transient: an AMQP message without a DeliveryMode goes to a classic queue that the module declares
// durable. After a restart of the broker, the queue is there but the message is not, even if it was confirmed.
//
//	ch.QueueDeclare("refunds", true, false, false, false, nil)
//	msg := amqp.Publishing{Body: body}
//
// Instead, make the message persistent, or write amqp.Transient if it may be lost:
//
//	msg := amqp.Publishing{Body: body, DeliveryMode: amqp.Persistent}
//
// # Repair
//
// The publishers that "deliverylint scaffold outbox" generates wait for the broker. A client call
// that stores its message in such an outbox is safe.
//
// For no-acks, the fix makes the producer wait for all in-sync replicas. It needs
// -fix -unsafe-fixes, since a publish then takes longer and has new errors.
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
