// Package franz holds the rows for twmb/franz-go.
package franz

import (
	"context"
	"log"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/deliverylint/deliverylint/test/clients/programs/env"
	"github.com/deliverylint/deliverylint/test/clients/programs/store"
)

// AutoCommit shows that by default a poll is committed only after the next one has begun.
func AutoCommit(ctx context.Context) error {
	const topic = "franz-AutoCommit"
	client, err := kgo.NewClient(kgo.SeedBrokers(env.Broker), kgo.ConsumerGroup(topic), kgo.ConsumeTopics(topic),
		kgo.AutoCommitInterval(100*time.Millisecond))
	if err != nil {
		return err
	}
	for {
		for _, r := range client.PollFetches(ctx).Records() {
			if err := store.Save(ctx, string(r.Value)); err != nil {
				return err
			}
		}
	}
}

// AutoCommitLogged shows that the default commits a record whose failure was only logged.
func AutoCommitLogged(ctx context.Context) error {
	const topic = "franz-AutoCommitLogged"
	client, err := kgo.NewClient(kgo.SeedBrokers(env.Broker), kgo.ConsumerGroup(topic), kgo.ConsumeTopics(topic),
		kgo.AutoCommitInterval(100*time.Millisecond))
	if err != nil {
		return err
	}
	for {
		for _, r := range client.PollFetches(ctx).Records() {
			if err := store.Save(ctx, string(r.Value)); err != nil {
				log.Print(err)
			}
		}
	}
}

// AutoCommitRecordsAll logs a failure in a loop over RecordsAll.
func AutoCommitRecordsAll(ctx context.Context) error {
	const topic = "franz-AutoCommitRecordsAll"
	client, err := kgo.NewClient(kgo.SeedBrokers(env.Broker), kgo.ConsumerGroup(topic), kgo.ConsumeTopics(topic),
		kgo.AutoCommitInterval(100*time.Millisecond))
	if err != nil {
		return err
	}
	for {
		for r := range client.PollFetches(ctx).RecordsAll() {
			if err := store.Save(ctx, string(r.Value)); err != nil {
				log.Print(err)
			}
		}
	}
}

// AutoCommitEachRecord logs a failure in the callback of EachRecord.
func AutoCommitEachRecord(ctx context.Context) error {
	const topic = "franz-AutoCommitEachRecord"
	client, err := kgo.NewClient(kgo.SeedBrokers(env.Broker), kgo.ConsumerGroup(topic), kgo.ConsumeTopics(topic),
		kgo.AutoCommitInterval(100*time.Millisecond))
	if err != nil {
		return err
	}
	for {
		client.PollFetches(ctx).EachRecord(func(r *kgo.Record) {
			if err := store.Save(ctx, string(r.Value)); err != nil {
				log.Print(err)
			}
		})
	}
}

// AutoCommitEachPartition logs a failure in the callback of EachPartition.
func AutoCommitEachPartition(ctx context.Context) error {
	const topic = "franz-AutoCommitEachPartition"
	client, err := kgo.NewClient(kgo.SeedBrokers(env.Broker), kgo.ConsumerGroup(topic), kgo.ConsumeTopics(topic),
		kgo.AutoCommitInterval(100*time.Millisecond))
	if err != nil {
		return err
	}
	for {
		client.PollFetches(ctx).EachPartition(func(p kgo.FetchTopicPartition) {
			for _, r := range p.Records {
				if err := store.Save(ctx, string(r.Value)); err != nil {
					log.Print(err)
				}
			}
		})
	}
}

// AutoCommitGoroutines polls again while goroutines still work on the last poll.
func AutoCommitGoroutines(ctx context.Context) error {
	const topic = "franz-AutoCommitGoroutines"
	client, err := kgo.NewClient(kgo.SeedBrokers(env.Broker), kgo.ConsumerGroup(topic), kgo.ConsumeTopics(topic),
		kgo.AutoCommitInterval(100*time.Millisecond))
	if err != nil {
		return err
	}
	for {
		for _, r := range client.PollFetches(ctx).Records() {
			go func() {
				if err := store.Save(ctx, string(r.Value)); err != nil {
					log.Fatal(err)
				}
			}()
		}
	}
}

// AutoCommitChannel polls again while the last poll waits in a channel.
func AutoCommitChannel(ctx context.Context) error {
	const topic = "franz-AutoCommitChannel"
	client, err := kgo.NewClient(kgo.SeedBrokers(env.Broker), kgo.ConsumerGroup(topic), kgo.ConsumeTopics(topic),
		kgo.AutoCommitInterval(100*time.Millisecond))
	if err != nil {
		return err
	}
	queue := make(chan *kgo.Record, 100)
	go func() {
		for r := range queue {
			if err := store.Save(ctx, string(r.Value)); err != nil {
				log.Fatal(err)
			}
		}
	}()
	for {
		for _, r := range client.PollFetches(ctx).Records() {
			queue <- r
		}
	}
}

// Greedy shows that GreedyAutoCommit commits the current poll.
func Greedy(ctx context.Context) error {
	const topic = "franz-Greedy"
	client, err := kgo.NewClient(kgo.SeedBrokers(env.Broker), kgo.ConsumerGroup(topic), kgo.ConsumeTopics(topic),
		kgo.AutoCommitInterval(100*time.Millisecond), kgo.GreedyAutoCommit())
	if err != nil {
		return err
	}
	for {
		for _, r := range client.PollFetches(ctx).Records() {
			if err := store.Save(ctx, string(r.Value)); err != nil {
				return err
			}
		}
	}
}

// MarkAfter marks each record after its work, with AutoCommitMarks.
func MarkAfter(ctx context.Context) error {
	const topic = "franz-MarkAfter"
	client, err := kgo.NewClient(kgo.SeedBrokers(env.Broker), kgo.ConsumerGroup(topic), kgo.ConsumeTopics(topic),
		kgo.AutoCommitInterval(100*time.Millisecond), kgo.AutoCommitMarks())
	if err != nil {
		return err
	}
	for {
		for _, r := range client.PollFetches(ctx).Records() {
			if err := store.Save(ctx, string(r.Value)); err != nil {
				return err
			}
			client.MarkCommitRecords(r)
		}
	}
}

// MarkBefore marks each record before its work.
func MarkBefore(ctx context.Context) error {
	const topic = "franz-MarkBefore"
	client, err := kgo.NewClient(kgo.SeedBrokers(env.Broker), kgo.ConsumerGroup(topic), kgo.ConsumeTopics(topic),
		kgo.AutoCommitInterval(100*time.Millisecond), kgo.AutoCommitMarks())
	if err != nil {
		return err
	}
	for {
		for _, r := range client.PollFetches(ctx).Records() {
			client.MarkCommitRecords(r)
			if err := store.Save(ctx, string(r.Value)); err != nil {
				return err
			}
		}
	}
}

// CommitMarked shows that CommitMarkedOffsets inside a poll covers only the marked records.
func CommitMarked(ctx context.Context) error {
	const topic = "franz-CommitMarked"
	client, err := kgo.NewClient(kgo.SeedBrokers(env.Broker), kgo.ConsumerGroup(topic), kgo.ConsumeTopics(topic),
		kgo.AutoCommitMarks())
	if err != nil {
		return err
	}
	for {
		for _, r := range client.PollFetches(ctx).Records() {
			if err := store.Save(ctx, string(r.Value)); err != nil {
				return err
			}
			client.MarkCommitRecords(r)
			if err := client.CommitMarkedOffsets(ctx); err != nil {
				return err
			}
		}
	}
}

// CommitRecordsAfter commits each record after its work.
func CommitRecordsAfter(ctx context.Context) error {
	const topic = "franz-CommitRecordsAfter"
	client, err := kgo.NewClient(kgo.SeedBrokers(env.Broker), kgo.ConsumerGroup(topic), kgo.ConsumeTopics(topic),
		kgo.DisableAutoCommit())
	if err != nil {
		return err
	}
	for {
		for records := client.PollFetches(ctx).RecordIter(); !records.Done(); {
			r := records.Next()
			if err := store.Save(ctx, string(r.Value)); err != nil {
				return err
			}
			if err := client.CommitRecords(ctx, r); err != nil {
				return err
			}
		}
	}
}

// CommitRecordsBefore commits each record before its work.
func CommitRecordsBefore(ctx context.Context) error {
	const topic = "franz-CommitRecordsBefore"
	client, err := kgo.NewClient(kgo.SeedBrokers(env.Broker), kgo.ConsumerGroup(topic), kgo.ConsumeTopics(topic),
		kgo.DisableAutoCommit())
	if err != nil {
		return err
	}
	for {
		for _, r := range client.PollFetches(ctx).Records() {
			if err := client.CommitRecords(ctx, r); err != nil {
				return err
			}
			if err := store.Save(ctx, string(r.Value)); err != nil {
				return err
			}
		}
	}
}

// CommitRecordsAll commits each record of RecordsAll after its work.
func CommitRecordsAll(ctx context.Context) error {
	const topic = "franz-CommitRecordsAll"
	client, err := kgo.NewClient(kgo.SeedBrokers(env.Broker), kgo.ConsumerGroup(topic), kgo.ConsumeTopics(topic),
		kgo.DisableAutoCommit())
	if err != nil {
		return err
	}
	for {
		for r := range client.PollFetches(ctx).RecordsAll() {
			if err := store.Save(ctx, string(r.Value)); err != nil {
				return err
			}
			if err := client.CommitRecords(ctx, r); err != nil {
				return err
			}
		}
	}
}

// CommitAfterPoll commits a poll after the work on all its records.
func CommitAfterPoll(ctx context.Context) error {
	const topic = "franz-CommitAfterPoll"
	client, err := kgo.NewClient(kgo.SeedBrokers(env.Broker), kgo.ConsumerGroup(topic), kgo.ConsumeTopics(topic),
		kgo.DisableAutoCommit())
	if err != nil {
		return err
	}
	for {
		for _, r := range client.PollFetches(ctx).Records() {
			if err := store.Save(ctx, string(r.Value)); err != nil {
				return err
			}
		}
		if err := client.CommitUncommittedOffsets(ctx); err != nil {
			return err
		}
	}
}

// CommitInsidePoll shows that CommitUncommittedOffsets covers the rest of the poll.
func CommitInsidePoll(ctx context.Context) error {
	const topic = "franz-CommitInsidePoll"
	client, err := kgo.NewClient(kgo.SeedBrokers(env.Broker), kgo.ConsumerGroup(topic), kgo.ConsumeTopics(topic),
		kgo.DisableAutoCommit())
	if err != nil {
		return err
	}
	for {
		for _, r := range client.PollFetches(ctx).Records() {
			if err := store.Save(ctx, string(r.Value)); err != nil {
				return err
			}
			if err := client.CommitUncommittedOffsets(ctx); err != nil {
				return err
			}
		}
	}
}

// CommitPollOfOne shows that it is harmless if PollRecords returns one record at a time.
func CommitPollOfOne(ctx context.Context) error {
	const topic = "franz-CommitPollOfOne"
	client, err := kgo.NewClient(kgo.SeedBrokers(env.Broker), kgo.ConsumerGroup(topic), kgo.ConsumeTopics(topic),
		kgo.DisableAutoCommit())
	if err != nil {
		return err
	}
	for {
		for _, r := range client.PollRecords(ctx, 1).Records() {
			if err := store.Save(ctx, string(r.Value)); err != nil {
				return err
			}
			if err := client.CommitUncommittedOffsets(ctx); err != nil {
				return err
			}
		}
	}
}

// CommitAfterHandoff commits a poll whose records are with goroutines.
func CommitAfterHandoff(ctx context.Context) error {
	const topic = "franz-CommitAfterHandoff"
	client, err := kgo.NewClient(kgo.SeedBrokers(env.Broker), kgo.ConsumerGroup(topic), kgo.ConsumeTopics(topic),
		kgo.DisableAutoCommit())
	if err != nil {
		return err
	}
	for {
		for _, r := range client.PollFetches(ctx).Records() {
			go func() {
				if err := store.Save(ctx, string(r.Value)); err != nil {
					log.Fatal(err)
				}
			}()
		}
		if err := client.CommitUncommittedOffsets(ctx); err != nil {
			return err
		}
	}
}

// CommitAfterWait waits for those goroutines before it commits.
func CommitAfterWait(ctx context.Context) error {
	const topic = "franz-CommitAfterWait"
	client, err := kgo.NewClient(kgo.SeedBrokers(env.Broker), kgo.ConsumerGroup(topic), kgo.ConsumeTopics(topic),
		kgo.DisableAutoCommit())
	if err != nil {
		return err
	}
	for {
		var workers sync.WaitGroup
		for _, r := range client.PollFetches(ctx).Records() {
			workers.Go(func() {
				if err := store.Save(ctx, string(r.Value)); err != nil {
					log.Fatal(err)
				}
			})
		}
		workers.Wait()
		if err := client.CommitUncommittedOffsets(ctx); err != nil {
			return err
		}
	}
}

// CommitDeferred shows that a final commit covers the record that has failed.
func CommitDeferred(ctx context.Context) error {
	const topic = "franz-CommitDeferred"
	client, err := kgo.NewClient(kgo.SeedBrokers(env.Broker), kgo.ConsumerGroup(topic), kgo.ConsumeTopics(topic),
		kgo.DisableAutoCommit())
	if err != nil {
		return err
	}
	defer client.CommitUncommittedOffsets(ctx)
	for {
		for _, r := range client.PollFetches(ctx).Records() {
			if err := store.Save(ctx, string(r.Value)); err != nil {
				return err
			}
		}
	}
}

// ShareAcceptAfter accepts a record of a share group after its work, and releases it after a failure.
func ShareAcceptAfter(ctx context.Context) error {
	const topic = "franz-ShareAcceptAfter"
	client, err := kgo.NewClient(kgo.SeedBrokers(env.Broker), kgo.ShareGroup(topic), kgo.ConsumeTopics(topic))
	if err != nil {
		return err
	}
	for {
		for _, r := range client.PollFetches(ctx).Records() {
			if err := store.Save(ctx, string(r.Value)); err != nil {
				r.Ack(kgo.AckRelease)
				continue
			}
			r.Ack(kgo.AckAccept)
		}
	}
}

// ShareAcceptBefore accepts a record before its work.
func ShareAcceptBefore(ctx context.Context) error {
	const topic = "franz-ShareAcceptBefore"
	client, err := kgo.NewClient(kgo.SeedBrokers(env.Broker), kgo.ShareGroup(topic), kgo.ConsumeTopics(topic))
	if err != nil {
		return err
	}
	for {
		for _, r := range client.PollFetches(ctx).Records() {
			r.Ack(kgo.AckAccept)
			if err := client.FlushAcks(ctx); err != nil {
				return err
			}
			if err := store.Save(ctx, string(r.Value)); err != nil {
				return err
			}
		}
	}
}

// ShareLogged shows that the next poll accepts a record that has no status.
func ShareLogged(ctx context.Context) error {
	const topic = "franz-ShareLogged"
	client, err := kgo.NewClient(kgo.SeedBrokers(env.Broker), kgo.ShareGroup(topic), kgo.ConsumeTopics(topic))
	if err != nil {
		return err
	}
	for {
		for _, r := range client.PollFetches(ctx).Records() {
			if err := store.Save(ctx, string(r.Value)); err != nil {
				log.Print(err)
			}
		}
	}
}

// ShareMarkAll shows that MarkAcks without records accepts the whole poll.
func ShareMarkAll(ctx context.Context) error {
	const topic = "franz-ShareMarkAll"
	client, err := kgo.NewClient(kgo.SeedBrokers(env.Broker), kgo.ShareGroup(topic), kgo.ConsumeTopics(topic))
	if err != nil {
		return err
	}
	for {
		for _, r := range client.PollFetches(ctx).Records() {
			if err := store.Save(ctx, string(r.Value)); err != nil {
				return err
			}
			client.MarkAcks(kgo.AckAccept)
			if err := client.FlushAcks(ctx); err != nil {
				return err
			}
		}
	}
}

// SessionAbort shows that End with TryAbort rewinds a GroupTransactSession.
func SessionAbort(ctx context.Context) error {
	const topic = "franz-SessionAbort"
	session, err := kgo.NewGroupTransactSession(kgo.SeedBrokers(env.Broker), kgo.ConsumerGroup(topic), kgo.ConsumeTopics(topic),
		kgo.TransactionalID(topic))
	if err != nil {
		return err
	}
	for {
		for _, r := range session.PollRecords(ctx, 1).Records() {
			if err := session.Begin(); err != nil {
				return err
			}
			if err := store.Save(ctx, string(r.Value)); err != nil {
				if _, err := session.End(ctx, kgo.TryAbort); err != nil {
					return err
				}
				continue
			}
			if _, err := session.End(ctx, kgo.TryCommit); err != nil {
				return err
			}
		}
	}
}

// SessionCommitBefore shows that End with TryCommit commits the poll.
func SessionCommitBefore(ctx context.Context) error {
	const topic = "franz-SessionCommitBefore"
	session, err := kgo.NewGroupTransactSession(kgo.SeedBrokers(env.Broker), kgo.ConsumerGroup(topic), kgo.ConsumeTopics(topic),
		kgo.TransactionalID(topic))
	if err != nil {
		return err
	}
	for {
		records := session.PollFetches(ctx).Records()
		if err := session.Begin(); err != nil {
			return err
		}
		if _, err := session.End(ctx, kgo.TryCommit); err != nil {
			return err
		}
		for _, r := range records {
			if err := store.Save(ctx, string(r.Value)); err != nil {
				return err
			}
		}
	}
}

// SessionForward commits the outputs and the offsets of a poll in one transaction.
func SessionForward(ctx context.Context) error {
	const topic, output = "franz-SessionForward", "franz-SessionForward-out"
	session, err := kgo.NewGroupTransactSession(kgo.SeedBrokers(env.Broker), kgo.ConsumerGroup(topic), kgo.ConsumeTopics(topic),
		kgo.TransactionalID(topic))
	if err != nil {
		return err
	}
	for {
		records := session.PollFetches(ctx).Records()
		if err := session.Begin(); err != nil {
			return err
		}
		promise := kgo.AbortingFirstErrPromise(session.Client())
		for _, r := range records {
			session.Produce(ctx, &kgo.Record{Topic: output, Value: r.Value}, promise.Promise())
		}
		if _, err := session.End(ctx, promise.Err() == nil); err != nil {
			return err
		}
	}
}

// ForwardSync commits after ProduceSync.
func ForwardSync(ctx context.Context) error {
	const topic, output = "franz-ForwardSync", "franz-ForwardSync-out"
	client, err := kgo.NewClient(kgo.SeedBrokers(env.Broker), kgo.ConsumerGroup(topic), kgo.ConsumeTopics(topic),
		kgo.DisableAutoCommit())
	if err != nil {
		return err
	}
	for {
		for _, r := range client.PollFetches(ctx).Records() {
			if err := client.ProduceSync(ctx, &kgo.Record{Topic: output, Value: r.Value}).FirstErr(); err != nil {
				return err
			}
			if err := client.CommitRecords(ctx, r); err != nil {
				return err
			}
		}
	}
}

// ForwardProduce shows that Produce only buffers.
func ForwardProduce(ctx context.Context) error {
	const topic, output = "franz-ForwardProduce", "franz-ForwardProduce-out"
	client, err := kgo.NewClient(kgo.SeedBrokers(env.Broker), kgo.ConsumerGroup(topic), kgo.ConsumeTopics(topic),
		kgo.DisableAutoCommit())
	if err != nil {
		return err
	}
	for {
		for _, r := range client.PollFetches(ctx).Records() {
			client.Produce(ctx, &kgo.Record{Topic: output, Value: r.Value}, nil)
			if err := client.CommitRecords(ctx, r); err != nil {
				return err
			}
		}
	}
}

// ForwardTryProduce shows that TryProduce only buffers, even if its promise treats a failure as fatal.
func ForwardTryProduce(ctx context.Context) error {
	const topic, output = "franz-ForwardTryProduce", "franz-ForwardTryProduce-out"
	client, err := kgo.NewClient(kgo.SeedBrokers(env.Broker), kgo.ConsumerGroup(topic), kgo.ConsumeTopics(topic),
		kgo.DisableAutoCommit())
	if err != nil {
		return err
	}
	for {
		for _, r := range client.PollFetches(ctx).Records() {
			client.TryProduce(ctx, &kgo.Record{Topic: output, Value: r.Value}, func(_ *kgo.Record, err error) {
				if err != nil {
					log.Fatal(err)
				}
			})
			if err := client.CommitRecords(ctx, r); err != nil {
				return err
			}
		}
	}
}

// ForwardFlush shows that Flush waits, but reports no refusal.
func ForwardFlush(ctx context.Context) error {
	const topic, output = "franz-ForwardFlush", "franz-ForwardFlush-out"
	client, err := kgo.NewClient(kgo.SeedBrokers(env.Broker), kgo.ConsumerGroup(topic), kgo.ConsumeTopics(topic),
		kgo.DisableAutoCommit())
	if err != nil {
		return err
	}
	for {
		for _, r := range client.PollFetches(ctx).Records() {
			client.Produce(ctx, &kgo.Record{Topic: output, Value: r.Value}, nil)
			if err := client.Flush(ctx); err != nil {
				return err
			}
			if err := client.CommitRecords(ctx, r); err != nil {
				return err
			}
		}
	}
}

// ForwardPromise tests a FirstErrPromise before it commits the poll.
func ForwardPromise(ctx context.Context) error {
	const topic, output = "franz-ForwardPromise", "franz-ForwardPromise-out"
	client, err := kgo.NewClient(kgo.SeedBrokers(env.Broker), kgo.ConsumerGroup(topic), kgo.ConsumeTopics(topic),
		kgo.DisableAutoCommit())
	if err != nil {
		return err
	}
	for {
		promise := kgo.AbortingFirstErrPromise(client)
		for _, r := range client.PollFetches(ctx).Records() {
			client.Produce(ctx, &kgo.Record{Topic: output, Value: r.Value}, promise.Promise())
		}
		if err := promise.Err(); err != nil {
			return err
		}
		if err := client.CommitUncommittedOffsets(ctx); err != nil {
			return err
		}
	}
}

// RelayNoAck shows that with NoAck, ProduceSync succeeds for a record that is refused.
func RelayNoAck(ctx context.Context) error {
	const output = "franz-RelayNoAck-out"
	client, err := kgo.NewClient(kgo.SeedBrokers(env.Broker), kgo.RequiredAcks(kgo.NoAck()), kgo.DisableIdempotentWrite())
	if err != nil {
		return err
	}
	for range time.Tick(100 * time.Millisecond) {
		events, err := store.Unsent(ctx)
		if err != nil {
			return err
		}
		for _, e := range events {
			if err := client.ProduceSync(ctx, &kgo.Record{Topic: output, Value: []byte(e.Payload)}).FirstErr(); err != nil {
				return err
			}
			if err := store.MarkSent(ctx, e.ID); err != nil {
				return err
			}
		}
	}
	return nil
}

// RelayTransaction marks a row after EndTransaction.
func RelayTransaction(ctx context.Context) error {
	const topic, output = "franz-RelayTransaction", "franz-RelayTransaction-out"
	client, err := kgo.NewClient(kgo.SeedBrokers(env.Broker), kgo.TransactionalID(topic))
	if err != nil {
		return err
	}
	for range time.Tick(100 * time.Millisecond) {
		events, err := store.Unsent(ctx)
		if err != nil {
			return err
		}
		for _, e := range events {
			if err := client.BeginTransaction(); err != nil {
				return err
			}
			if err := client.ProduceSync(ctx, &kgo.Record{Topic: output, Value: []byte(e.Payload)}).FirstErr(); err != nil {
				return err
			}
			if err := client.EndTransaction(ctx, kgo.TryCommit); err != nil {
				return err
			}
			if err := store.MarkSent(ctx, e.ID); err != nil {
				return err
			}
		}
	}
	return nil
}

// RelayInsideTransaction marks a row before EndTransaction.
func RelayInsideTransaction(ctx context.Context) error {
	const topic, output = "franz-RelayInsideTransaction", "franz-RelayInsideTransaction-out"
	client, err := kgo.NewClient(kgo.SeedBrokers(env.Broker), kgo.TransactionalID(topic))
	if err != nil {
		return err
	}
	for range time.Tick(100 * time.Millisecond) {
		events, err := store.Unsent(ctx)
		if err != nil {
			return err
		}
		for _, e := range events {
			if err := client.BeginTransaction(); err != nil {
				return err
			}
			if err := client.ProduceSync(ctx, &kgo.Record{Topic: output, Value: []byte(e.Payload)}).FirstErr(); err != nil {
				return err
			}
			if err := store.MarkSent(ctx, e.ID); err != nil {
				return err
			}
			if err := client.EndTransaction(ctx, kgo.TryCommit); err != nil {
				return err
			}
		}
	}
	return nil
}
