// Package sarama holds the rows for IBM/sarama.
package sarama

import (
	"context"
	"log"
	"time"

	"github.com/IBM/sarama"

	"github.com/deliverylint/deliverylint/test/clients/programs/env"
	"github.com/deliverylint/deliverylint/test/clients/programs/store"
)

type noSetup struct{}

func (noSetup) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (noSetup) Cleanup(sarama.ConsumerGroupSession) error { return nil }

// MarkAfter stores and then marks, and ends the session on a failure.
func MarkAfter(ctx context.Context) error {
	const topic = "sarama-MarkAfter"
	config := sarama.NewConfig()
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	config.Consumer.Offsets.AutoCommit.Interval = 100 * time.Millisecond
	group, err := sarama.NewConsumerGroup([]string{env.Broker}, topic, config)
	if err != nil {
		return err
	}
	for {
		if err := group.Consume(ctx, []string{topic}, markAfter{}); err != nil {
			return err
		}
	}
}

type markAfter struct{ noSetup }

func (markAfter) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for m := range claim.Messages() {
		if err := store.Save(session.Context(), string(m.Value)); err != nil {
			return err
		}
		session.MarkMessage(m, "")
	}
	return nil
}

// MarkBefore marks and then stores.
func MarkBefore(ctx context.Context) error {
	const topic = "sarama-MarkBefore"
	config := sarama.NewConfig()
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	config.Consumer.Offsets.AutoCommit.Interval = 100 * time.Millisecond
	group, err := sarama.NewConsumerGroup([]string{env.Broker}, topic, config)
	if err != nil {
		return err
	}
	for {
		if err := group.Consume(ctx, []string{topic}, markBefore{}); err != nil {
			return err
		}
	}
}

type markBefore struct{ noSetup }

func (markBefore) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for m := range claim.Messages() {
		session.MarkMessage(m, "")
		if err := store.Save(session.Context(), string(m.Value)); err != nil {
			return err
		}
	}
	return nil
}

// SkipFailed shows that the next mark covers a message that was skipped.
func SkipFailed(ctx context.Context) error {
	const topic = "sarama-SkipFailed"
	config := sarama.NewConfig()
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	config.Consumer.Offsets.AutoCommit.Interval = 100 * time.Millisecond
	group, err := sarama.NewConsumerGroup([]string{env.Broker}, topic, config)
	if err != nil {
		return err
	}
	for {
		if err := group.Consume(ctx, []string{topic}, skipFailed{}); err != nil {
			return err
		}
	}
}

type skipFailed struct{ noSetup }

func (skipFailed) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for m := range claim.Messages() {
		if err := store.Save(session.Context(), string(m.Value)); err != nil {
			log.Print(err)
			continue
		}
		session.MarkMessage(m, "")
	}
	return nil
}

// ReturnNil shows that returning nil also ends the session, and acknowledges nothing.
func ReturnNil(ctx context.Context) error {
	const topic = "sarama-ReturnNil"
	config := sarama.NewConfig()
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	config.Consumer.Offsets.AutoCommit.Interval = 100 * time.Millisecond
	group, err := sarama.NewConsumerGroup([]string{env.Broker}, topic, config)
	if err != nil {
		return err
	}
	for {
		if err := group.Consume(ctx, []string{topic}, returnNil{}); err != nil {
			return err
		}
	}
}

type returnNil struct{ noSetup }

func (returnNil) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for m := range claim.Messages() {
		if err := store.Save(session.Context(), string(m.Value)); err != nil {
			log.Print(err)
			return nil
		}
		session.MarkMessage(m, "")
	}
	return nil
}

// ResetOffset shows that ResetOffset does not rewind the claim.
func ResetOffset(ctx context.Context) error {
	const topic = "sarama-ResetOffset"
	config := sarama.NewConfig()
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	config.Consumer.Offsets.AutoCommit.Interval = 100 * time.Millisecond
	group, err := sarama.NewConsumerGroup([]string{env.Broker}, topic, config)
	if err != nil {
		return err
	}
	for {
		if err := group.Consume(ctx, []string{topic}, resetOffset{}); err != nil {
			return err
		}
	}
}

type resetOffset struct{ noSetup }

func (resetOffset) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for m := range claim.Messages() {
		if err := store.Save(session.Context(), string(m.Value)); err != nil {
			session.ResetOffset(m.Topic, m.Partition, m.Offset, "")
			continue
		}
		session.MarkMessage(m, "")
	}
	return nil
}

// MarkConcurrently shows that a later message's mark covers one that is still in progress.
func MarkConcurrently(ctx context.Context) error {
	const topic = "sarama-MarkConcurrently"
	config := sarama.NewConfig()
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	config.Consumer.Offsets.AutoCommit.Interval = 100 * time.Millisecond
	group, err := sarama.NewConsumerGroup([]string{env.Broker}, topic, config)
	if err != nil {
		return err
	}
	for {
		if err := group.Consume(ctx, []string{topic}, markConcurrently{}); err != nil {
			return err
		}
	}
}

type markConcurrently struct{ noSetup }

func (markConcurrently) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for m := range claim.Messages() {
		go func() {
			if err := store.Save(session.Context(), string(m.Value)); err != nil {
				log.Fatal(err)
			}
			session.MarkMessage(m, "")
		}()
	}
	return nil
}

// MarkOwnOffset shows that MarkOffset takes the next offset to read.
func MarkOwnOffset(ctx context.Context) error {
	const topic = "sarama-MarkOwnOffset"
	config := sarama.NewConfig()
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	config.Consumer.Offsets.AutoCommit.Interval = 100 * time.Millisecond
	group, err := sarama.NewConsumerGroup([]string{env.Broker}, topic, config)
	if err != nil {
		return err
	}
	for {
		if err := group.Consume(ctx, []string{topic}, markOwnOffset{}); err != nil {
			return err
		}
	}
}

type markOwnOffset struct{ noSetup }

func (markOwnOffset) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for m := range claim.Messages() {
		session.MarkOffset(m.Topic, m.Partition, m.Offset, "")
		if err := store.Save(session.Context(), string(m.Value)); err != nil {
			return err
		}
	}
	return nil
}

// MarkNextOffset marks the offset after the message before the work.
func MarkNextOffset(ctx context.Context) error {
	const topic = "sarama-MarkNextOffset"
	config := sarama.NewConfig()
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	config.Consumer.Offsets.AutoCommit.Interval = 100 * time.Millisecond
	group, err := sarama.NewConsumerGroup([]string{env.Broker}, topic, config)
	if err != nil {
		return err
	}
	for {
		if err := group.Consume(ctx, []string{topic}, markNextOffset{}); err != nil {
			return err
		}
	}
}

type markNextOffset struct{ noSetup }

func (markNextOffset) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for m := range claim.Messages() {
		session.MarkOffset(m.Topic, m.Partition, m.Offset+1, "")
		if err := store.Save(session.Context(), string(m.Value)); err != nil {
			return err
		}
	}
	return nil
}

// CommitAfter stores, marks and commits, with AutoCommit off.
func CommitAfter(ctx context.Context) error {
	const topic = "sarama-CommitAfter"
	config := sarama.NewConfig()
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	config.Consumer.Offsets.AutoCommit.Enable = false
	group, err := sarama.NewConsumerGroup([]string{env.Broker}, topic, config)
	if err != nil {
		return err
	}
	for {
		if err := group.Consume(ctx, []string{topic}, commitAfter{}); err != nil {
			return err
		}
	}
}

type commitAfter struct{ noSetup }

func (commitAfter) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for m := range claim.Messages() {
		if err := store.Save(session.Context(), string(m.Value)); err != nil {
			return err
		}
		session.MarkMessage(m, "")
		session.Commit()
	}
	return nil
}

// CommitBefore marks, commits and stores, with AutoCommit off.
func CommitBefore(ctx context.Context) error {
	const topic = "sarama-CommitBefore"
	config := sarama.NewConfig()
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	config.Consumer.Offsets.AutoCommit.Enable = false
	group, err := sarama.NewConsumerGroup([]string{env.Broker}, topic, config)
	if err != nil {
		return err
	}
	for {
		if err := group.Consume(ctx, []string{topic}, commitBefore{}); err != nil {
			return err
		}
	}
}

type commitBefore struct{ noSetup }

func (commitBefore) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for m := range claim.Messages() {
		session.MarkMessage(m, "")
		session.Commit()
		if err := store.Save(session.Context(), string(m.Value)); err != nil {
			return err
		}
	}
	return nil
}

// MarkStoreCommit shows that with AutoCommit off, a mark stays in memory until Commit.
func MarkStoreCommit(ctx context.Context) error {
	const topic = "sarama-MarkStoreCommit"
	config := sarama.NewConfig()
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	config.Consumer.Offsets.AutoCommit.Enable = false
	group, err := sarama.NewConsumerGroup([]string{env.Broker}, topic, config)
	if err != nil {
		return err
	}
	for {
		if err := group.Consume(ctx, []string{topic}, markStoreCommit{}); err != nil {
			return err
		}
	}
}

type markStoreCommit struct{ noSetup }

func (markStoreCommit) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for m := range claim.Messages() {
		session.MarkMessage(m, "")
		if err := store.Save(session.Context(), string(m.Value)); err != nil {
			return err
		}
		session.Commit()
	}
	return nil
}

// OffsetManagerAfter reads a partition, and marks it through an OffsetManager after the work.
func OffsetManagerAfter(ctx context.Context) error {
	const topic = "sarama-OffsetManagerAfter"
	config := sarama.NewConfig()
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	config.Consumer.Offsets.AutoCommit.Interval = 100 * time.Millisecond
	client, err := sarama.NewClient([]string{env.Broker}, config)
	if err != nil {
		return err
	}
	manager, err := sarama.NewOffsetManagerFromClient(topic, client)
	if err != nil {
		return err
	}
	offsets, err := manager.ManagePartition(topic, 0)
	if err != nil {
		return err
	}
	consumer, err := sarama.NewConsumerFromClient(client)
	if err != nil {
		return err
	}
	next, _ := offsets.NextOffset()
	partition, err := consumer.ConsumePartition(topic, 0, next)
	if err != nil {
		return err
	}
	for m := range partition.Messages() {
		if err := store.Save(ctx, string(m.Value)); err != nil {
			return err
		}
		offsets.MarkOffset(m.Offset+1, "")
	}
	return nil
}

// OffsetManagerBefore marks it before the work.
func OffsetManagerBefore(ctx context.Context) error {
	const topic = "sarama-OffsetManagerBefore"
	config := sarama.NewConfig()
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	config.Consumer.Offsets.AutoCommit.Interval = 100 * time.Millisecond
	client, err := sarama.NewClient([]string{env.Broker}, config)
	if err != nil {
		return err
	}
	manager, err := sarama.NewOffsetManagerFromClient(topic, client)
	if err != nil {
		return err
	}
	offsets, err := manager.ManagePartition(topic, 0)
	if err != nil {
		return err
	}
	consumer, err := sarama.NewConsumerFromClient(client)
	if err != nil {
		return err
	}
	next, _ := offsets.NextOffset()
	partition, err := consumer.ConsumePartition(topic, 0, next)
	if err != nil {
		return err
	}
	for m := range partition.Messages() {
		offsets.MarkOffset(m.Offset+1, "")
		if err := store.Save(ctx, string(m.Value)); err != nil {
			return err
		}
	}
	return nil
}

// ForwardSync sends with a SyncProducer and then marks.
func ForwardSync(ctx context.Context) error {
	const topic = "sarama-ForwardSync"
	config := sarama.NewConfig()
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	config.Consumer.Offsets.AutoCommit.Interval = 100 * time.Millisecond
	config.Producer.Return.Successes = true
	producer, err := sarama.NewSyncProducer([]string{env.Broker}, config)
	if err != nil {
		return err
	}
	group, err := sarama.NewConsumerGroup([]string{env.Broker}, topic, config)
	if err != nil {
		return err
	}
	for {
		if err := group.Consume(ctx, []string{topic}, forwardSync{producer: producer}); err != nil {
			return err
		}
	}
}

type forwardSync struct {
	noSetup
	producer sarama.SyncProducer
}

func (h forwardSync) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for m := range claim.Messages() {
		if _, _, err := h.producer.SendMessage(&sarama.ProducerMessage{Topic: "sarama-ForwardSync-out", Value: sarama.ByteEncoder(m.Value)}); err != nil {
			return err
		}
		session.MarkMessage(m, "")
	}
	return nil
}

// ForwardInput marks a message whose output is only in the channel of an AsyncProducer.
func ForwardInput(ctx context.Context) error {
	const topic = "sarama-ForwardInput"
	config := sarama.NewConfig()
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	config.Consumer.Offsets.AutoCommit.Interval = 100 * time.Millisecond
	producer, err := sarama.NewAsyncProducer([]string{env.Broker}, config)
	if err != nil {
		return err
	}
	go func() {
		for err := range producer.Errors() {
			log.Print(err)
		}
	}()
	group, err := sarama.NewConsumerGroup([]string{env.Broker}, topic, config)
	if err != nil {
		return err
	}
	for {
		if err := group.Consume(ctx, []string{topic}, forwardInput{producer: producer}); err != nil {
			return err
		}
	}
}

type forwardInput struct {
	noSetup
	producer sarama.AsyncProducer
}

func (h forwardInput) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for m := range claim.Messages() {
		h.producer.Input() <- &sarama.ProducerMessage{Topic: "sarama-ForwardInput-out", Value: sarama.ByteEncoder(m.Value)}
		session.MarkMessage(m, "")
	}
	return nil
}

// ForwardAwaited waits for the result of an AsyncProducer and then marks.
func ForwardAwaited(ctx context.Context) error {
	const topic = "sarama-ForwardAwaited"
	config := sarama.NewConfig()
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	config.Consumer.Offsets.AutoCommit.Interval = 100 * time.Millisecond
	config.Producer.Return.Successes = true
	producer, err := sarama.NewAsyncProducer([]string{env.Broker}, config)
	if err != nil {
		return err
	}
	group, err := sarama.NewConsumerGroup([]string{env.Broker}, topic, config)
	if err != nil {
		return err
	}
	for {
		if err := group.Consume(ctx, []string{topic}, forwardAwaited{producer: producer}); err != nil {
			return err
		}
	}
}

type forwardAwaited struct {
	noSetup
	producer sarama.AsyncProducer
}

func (h forwardAwaited) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for m := range claim.Messages() {
		h.producer.Input() <- &sarama.ProducerMessage{Topic: "sarama-ForwardAwaited-out", Value: sarama.ByteEncoder(m.Value)}
		select {
		case <-h.producer.Successes():
		case err := <-h.producer.Errors():
			return err
		}
		session.MarkMessage(m, "")
	}
	return nil
}

// ForwardInTransaction commits the output and the offset in one transaction.
func ForwardInTransaction(ctx context.Context) error {
	const topic = "sarama-ForwardInTransaction"
	config := sarama.NewConfig()
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	config.Consumer.Offsets.AutoCommit.Enable = false
	config.Producer.Transaction.ID, config.Producer.Idempotent = topic, true
	config.Producer.RequiredAcks, config.Net.MaxOpenRequests = sarama.WaitForAll, 1
	config.Producer.Return.Successes = true
	producer, err := sarama.NewSyncProducer([]string{env.Broker}, config)
	if err != nil {
		return err
	}
	group, err := sarama.NewConsumerGroup([]string{env.Broker}, topic, config)
	if err != nil {
		return err
	}
	for {
		if err := group.Consume(ctx, []string{topic}, forwardInTransaction{producer: producer}); err != nil {
			return err
		}
	}
}

type forwardInTransaction struct {
	noSetup
	producer sarama.SyncProducer
}

func (h forwardInTransaction) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for m := range claim.Messages() {
		if err := h.producer.BeginTxn(); err != nil {
			return err
		}
		if _, _, err := h.producer.SendMessage(&sarama.ProducerMessage{Topic: "sarama-ForwardInTransaction-out", Value: sarama.ByteEncoder(m.Value)}); err != nil {
			return err
		}
		if err := h.producer.AddMessageToTxn(m, m.Topic, nil); err != nil {
			return err
		}
		if err := h.producer.CommitTxn(); err != nil {
			return err
		}
	}
	return nil
}

// MarkInsideTransaction marks a message while the transaction of its output is open.
func MarkInsideTransaction(ctx context.Context) error {
	const topic = "sarama-MarkInsideTransaction"
	config := sarama.NewConfig()
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	config.Consumer.Offsets.AutoCommit.Interval = 100 * time.Millisecond
	config.Producer.Transaction.ID, config.Producer.Idempotent = topic, true
	config.Producer.RequiredAcks, config.Net.MaxOpenRequests = sarama.WaitForAll, 1
	config.Producer.Return.Successes = true
	producer, err := sarama.NewSyncProducer([]string{env.Broker}, config)
	if err != nil {
		return err
	}
	group, err := sarama.NewConsumerGroup([]string{env.Broker}, topic, config)
	if err != nil {
		return err
	}
	for {
		if err := group.Consume(ctx, []string{topic}, markInsideTransaction{producer: producer}); err != nil {
			return err
		}
	}
}

type markInsideTransaction struct {
	noSetup
	producer sarama.SyncProducer
}

func (h markInsideTransaction) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for m := range claim.Messages() {
		if err := h.producer.BeginTxn(); err != nil {
			return err
		}
		if _, _, err := h.producer.SendMessage(&sarama.ProducerMessage{Topic: "sarama-MarkInsideTransaction-out", Value: sarama.ByteEncoder(m.Value)}); err != nil {
			return err
		}
		session.MarkMessage(m, "")
		if err := h.producer.CommitTxn(); err != nil {
			return err
		}
	}
	return nil
}

// RelayBatch sends a batch with SendMessages and then marks its rows.
func RelayBatch(ctx context.Context) error {
	const output = "sarama-RelayBatch-out"
	config := sarama.NewConfig()
	config.Producer.Return.Successes = true
	producer, err := sarama.NewSyncProducer([]string{env.Broker}, config)
	if err != nil {
		return err
	}
	for range time.Tick(100 * time.Millisecond) {
		events, err := store.Unsent(ctx)
		if err != nil {
			return err
		}
		var batch []*sarama.ProducerMessage
		for _, e := range events {
			batch = append(batch, &sarama.ProducerMessage{Topic: output, Value: sarama.StringEncoder(e.Payload)})
		}
		if err := producer.SendMessages(batch); err != nil {
			return err
		}
		for _, e := range events {
			if err := store.MarkSent(ctx, e.ID); err != nil {
				return err
			}
		}
	}
	return nil
}

// RelayNoResponse shows that with NoResponse, SendMessage succeeds for a message that is refused.
func RelayNoResponse(ctx context.Context) error {
	const output = "sarama-RelayNoResponse-out"
	config := sarama.NewConfig()
	config.Producer.RequiredAcks = sarama.NoResponse
	config.Producer.Return.Successes = true
	producer, err := sarama.NewSyncProducer([]string{env.Broker}, config)
	if err != nil {
		return err
	}
	for range time.Tick(100 * time.Millisecond) {
		events, err := store.Unsent(ctx)
		if err != nil {
			return err
		}
		for _, e := range events {
			if _, _, err := producer.SendMessage(&sarama.ProducerMessage{Topic: output, Value: sarama.StringEncoder(e.Payload)}); err != nil {
				return err
			}
			if err := store.MarkSent(ctx, e.ID); err != nil {
				return err
			}
		}
	}
	return nil
}

// RelayTransaction marks a row after CommitTxn.
func RelayTransaction(ctx context.Context) error {
	const topic, output = "sarama-RelayTransaction", "sarama-RelayTransaction-out"
	config := sarama.NewConfig()
	config.Producer.Transaction.ID, config.Producer.Idempotent = topic, true
	config.Producer.RequiredAcks, config.Net.MaxOpenRequests = sarama.WaitForAll, 1
	config.Producer.Return.Successes = true
	producer, err := sarama.NewSyncProducer([]string{env.Broker}, config)
	if err != nil {
		return err
	}
	for range time.Tick(100 * time.Millisecond) {
		events, err := store.Unsent(ctx)
		if err != nil {
			return err
		}
		for _, e := range events {
			if err := producer.BeginTxn(); err != nil {
				return err
			}
			if _, _, err := producer.SendMessage(&sarama.ProducerMessage{Topic: output, Value: sarama.StringEncoder(e.Payload)}); err != nil {
				return err
			}
			if err := producer.CommitTxn(); err != nil {
				return err
			}
			if err := store.MarkSent(ctx, e.ID); err != nil {
				return err
			}
		}
	}
	return nil
}

// RelayInsideTransaction marks a row before CommitTxn.
func RelayInsideTransaction(ctx context.Context) error {
	const topic, output = "sarama-RelayInsideTransaction", "sarama-RelayInsideTransaction-out"
	config := sarama.NewConfig()
	config.Producer.Transaction.ID, config.Producer.Idempotent = topic, true
	config.Producer.RequiredAcks, config.Net.MaxOpenRequests = sarama.WaitForAll, 1
	config.Producer.Return.Successes = true
	producer, err := sarama.NewSyncProducer([]string{env.Broker}, config)
	if err != nil {
		return err
	}
	for range time.Tick(100 * time.Millisecond) {
		events, err := store.Unsent(ctx)
		if err != nil {
			return err
		}
		for _, e := range events {
			if err := producer.BeginTxn(); err != nil {
				return err
			}
			if _, _, err := producer.SendMessage(&sarama.ProducerMessage{Topic: output, Value: sarama.StringEncoder(e.Payload)}); err != nil {
				return err
			}
			if err := store.MarkSent(ctx, e.ID); err != nil {
				return err
			}
			if err := producer.CommitTxn(); err != nil {
				return err
			}
		}
	}
	return nil
}

// WriteInsideTransaction shows that a Kafka transaction does not include a database write.
func WriteInsideTransaction(ctx context.Context) error {
	const topic, output = "sarama-WriteInsideTransaction", "sarama-WriteInsideTransaction-out"
	config := sarama.NewConfig()
	config.Producer.Transaction.ID, config.Producer.Idempotent = topic, true
	config.Producer.RequiredAcks, config.Net.MaxOpenRequests = sarama.WaitForAll, 1
	config.Producer.Return.Successes = true
	producer, err := sarama.NewSyncProducer([]string{env.Broker}, config)
	if err != nil {
		return err
	}
	for _, id := range env.Requests() {
		if err := producer.BeginTxn(); err != nil {
			return err
		}
		if _, _, err := producer.SendMessage(&sarama.ProducerMessage{Topic: output, Value: sarama.StringEncoder(id)}); err != nil {
			return err
		}
		if err := store.Save(ctx, id); err != nil {
			return err
		}
		if err := producer.CommitTxn(); err != nil {
			return err
		}
	}
	return nil
}
