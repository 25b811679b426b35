// Polls uses the commits of franz-go that cover all the records of a poll.
package main

import (
	"context"
	"database/sql"
	"log"
	"sync"

	"github.com/twmb/franz-go/pkg/kgo"
)

var db *sql.DB

func save(id []byte) error {
	_, err := db.Exec("INSERT INTO orders (id) VALUES ($1) ON CONFLICT DO NOTHING", id)
	return err
}

func mustSave(r *kgo.Record) {
	if err := save(r.Value); err != nil {
		log.Fatal(err)
	}
}

func manual() *kgo.Client {
	c, _ := kgo.NewClient(kgo.ConsumerGroup("g"), kgo.DisableAutoCommit())
	return c
}

func session() *kgo.GroupTransactSession {
	s, _ := kgo.NewGroupTransactSession(kgo.ConsumerGroup("g"), kgo.TransactionalID("t"))
	return s
}

func main() {
	for _, run := range []func(context.Context){
		afterLoop, inLoop, inCallback, inIterator, inHelper, atLastRecord, iteratorLogs,
		goroutines, goroutinesAwaited, channel, aborts, abortsByFlag, alwaysCommits, acceptsAll,
	} {
		go run(context.Background())
	}
	select {}
}

func afterLoop(ctx context.Context) {
	for c := manual(); ; {
		for _, r := range c.PollFetches(ctx).Records() {
			mustSave(r)
		}
		c.CommitUncommittedOffsets(ctx) // earlyack: ack-after-effects
	}
}

func inLoop(ctx context.Context) {
	for c := manual(); ; {
		for it := c.PollFetches(ctx).RecordIter(); !it.Done(); {
			mustSave(it.Next())
			c.CommitUncommittedOffsets(ctx) // earlyack: before-effect
		}
	}
}

func inCallback(ctx context.Context) {
	for c := manual(); ; {
		c.PollFetches(ctx).EachRecord(func(r *kgo.Record) {
			mustSave(r)
			c.CommitUncommittedOffsets(ctx) // earlyack: before-effect
		})
	}
}

func inIterator(ctx context.Context) {
	for c := manual(); ; {
		for r := range c.PollFetches(ctx).RecordsAll() {
			mustSave(r)
			c.CommitUncommittedOffsets(ctx) // earlyack: before-effect
		}
	}
}

func inHelper(ctx context.Context) {
	for c := manual(); ; {
		for _, r := range c.PollFetches(ctx).Records() {
			handle(ctx, c, r) // earlyack: before-effect
		}
	}
}

func handle(ctx context.Context, c *kgo.Client, r *kgo.Record) {
	mustSave(r)
	c.CommitUncommittedOffsets(ctx)
}

func atLastRecord(ctx context.Context) {
	for c := manual(); ; {
		records := c.PollFetches(ctx).Records()
		for i, r := range records {
			mustSave(r)
			if i == len(records)-1 {
				c.CommitUncommittedOffsets(ctx) // earlyack: optional-step
			}
		}
	}
}

func iteratorLogs(ctx context.Context) {
	for c := manual(); ; {
		for r := range c.PollFetches(ctx).RecordsAll() {
			if err := save(r.Value); err != nil { // earlyack: on-failure
				log.Print(err)
			}
		}
		c.CommitUncommittedOffsets(ctx)
	}
}

func goroutines(ctx context.Context) {
	for c := manual(); ; {
		records := c.PollFetches(ctx).Records()
		for _, r := range records {
			go mustSave(r) // earlyack: before-effect
		}
		c.CommitRecords(ctx, records...)
	}
}

func goroutinesAwaited(ctx context.Context) {
	for c := manual(); ; {
		var running sync.WaitGroup
		for _, r := range c.PollFetches(ctx).Records() {
			running.Go(func() { mustSave(r) })
		}
		running.Wait()
		c.CommitUncommittedOffsets(ctx) // earlyack: ack-after-effects
	}
}

func channel(ctx context.Context) {
	c, _ := kgo.NewClient(kgo.ConsumerGroup("g"))
	waiting := make(chan []byte, 64)
	go func() {
		for id := range waiting {
			log.Print(save(id))
		}
	}()
	for {
		c.PollFetches(ctx).EachRecord(func(r *kgo.Record) { // earlyack: before-effect
			select {
			case waiting <- r.Value:
			case <-ctx.Done():
			}
		})
	}
}

func saveAll(fetches kgo.Fetches) error {
	for _, r := range fetches.Records() {
		if err := save(r.Value); err != nil {
			return err
		}
	}
	return nil
}

func aborts(ctx context.Context) {
	for s := session(); ; {
		fetches := s.PollFetches(ctx)
		s.Begin()
		if saveAll(fetches) != nil {
			s.End(ctx, kgo.TryAbort)
			continue
		}
		s.End(ctx, kgo.TryCommit) // earlyack: ack-after-effects
	}
}

func abortsByFlag(ctx context.Context) {
	for s := session(); ; {
		fetches := s.PollFetches(ctx)
		s.Begin()
		err := saveAll(fetches)
		s.End(ctx, kgo.TransactionEndTry(err == nil)) // earlyack: ack-after-effects
	}
}

func alwaysCommits(ctx context.Context) {
	for s := session(); ; {
		fetches := s.PollFetches(ctx)
		s.Begin()
		if err := saveAll(fetches); err != nil { // earlyack: on-failure
			log.Print(err)
		}
		s.End(ctx, kgo.TryCommit)
	}
}

func acceptsAll(ctx context.Context) {
	c, _ := kgo.NewClient(kgo.ShareGroup("g"))
	for {
		for _, r := range c.PollFetches(ctx).Records() {
			mustSave(r)
			c.MarkAcks(kgo.AckAccept) // earlyack: before-effect
		}
	}
}
