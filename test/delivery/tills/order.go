package main

import (
	"context"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/segmentio/kafka-go"
	"github.com/twmb/franz-go/pkg/kgo"
)

// This file has the roles whose flaws are about order and concurrency.

// untilDone repeats a statement until it succeeds.
func untilDone(statement string, args ...any) {
	for {
		if _, err := db.Exec(statement, args...); err == nil {
			return
		}
		time.Sleep(100 * time.Millisecond)
	}
}

// serveBodies passes the body of each request to handle.
func serveBodies(handle func(ctx context.Context, body []byte) error) {
	log.Fatal(http.ListenAndServe(os.Getenv("LISTEN"), http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if handle(r.Context(), must(io.ReadAll(r.Body))) != nil {
			w.WriteHeader(http.StatusInternalServerError)
		}
	})))
}

// followLatest remembers the latest sale that core NATS delivers.
func followLatest() {
	remember := func(m *nats.Msg) {
		untilDone(`INSERT INTO cursors VALUES (1, $1::json->>'ID') ON CONFLICT (id) DO UPDATE SET last = excluded.last`, string(m.Data))
	}
	must(must(nats.Connect(address, nats.Timeout(time.Minute))).Subscribe("sales", func(m *nats.Msg) {
		if variant == "goroutines" {
			go remember(m)
		} else {
			remember(m)
		}
	}))
	<-running.Done()
}

// project publishes each sale, and stores the sales that it reads back. The sale s2 is stored only if
// s1 is there.
func project() {
	admin := &kafka.Client{Addr: kafka.TCP(address)}
	if variant == "one-partition" {
		must(admin.CreateTopics(running, &kafka.CreateTopicsRequest{Topics: []kafka.TopicConfig{{Topic: "sold", NumPartitions: 1, ReplicationFactor: 1}}}))
	}
	client := must(kgo.NewClient(kgo.SeedBrokers(address), kgo.DefaultProduceTopic("sold"), kgo.ProducerLinger(0),
		kgo.ConsumerGroup("tills"), kgo.ConsumeTopics("sold"), kgo.DisableAutoCommit()))
	go serveBodies(func(ctx context.Context, body []byte) error {
		record := kgo.KeySliceRecord(body, body)
		if variant == "one-key" {
			record.Key = []byte("till")
		}
		return client.ProduceSync(ctx, record).FirstErr()
	})
	for running.Err() == nil {
		client.PollFetches(running).EachRecord(func(r *kgo.Record) {
			untilDone(`INSERT INTO sales SELECT id FROM (SELECT $1::json->>'ID' AS id) new
				WHERE id = 's1' OR EXISTS (SELECT FROM sales) ON CONFLICT DO NOTHING`, string(r.Value))
			check(client.CommitRecords(running, r))
		})
	}
}

// seek stores each sale with its offset, and commits nothing to Kafka. The flaw never reads that offset.
func seek() {
	resume := func(_ context.Context, offsets map[string]map[int32]kgo.Offset) (map[string]map[int32]kgo.Offset, error) {
		var next int64
		err := db.QueryRow(`SELECT coalesce(max(last::int), 0) FROM cursors`).Scan(&next)
		if variant != "at-end" {
			offsets["sales"][0] = kgo.NewOffset().At(next)
		}
		return offsets, err
	}
	client := must(kgo.NewClient(kgo.SeedBrokers(address), kgo.ConsumerGroup("tills"), kgo.ConsumeTopics("sales"),
		kgo.DisableAutoCommit(), kgo.ConsumeResetOffset(kgo.NewOffset().AtEnd()), kgo.AdjustFetchOffsetsFn(resume)))
	for running.Err() == nil {
		client.PollFetches(running).EachRecord(func(r *kgo.Record) {
			untilDone(`WITH new AS (INSERT INTO sales VALUES ($1::json->>'ID') ON CONFLICT DO NOTHING RETURNING id)
				INSERT INTO cursors SELECT 1, $2 FROM new ON CONFLICT (id) DO UPDATE SET last = excluded.last`, string(r.Value), fmt.Sprint(r.Offset+1))
		})
	}
}

// notify stores a sale, and then publishes it. The flaw does so with the context of the request.
func notify() {
	writer := &kafka.Writer{Addr: kafka.TCP(address), Topic: "sold", BatchSize: 1, RequiredAcks: kafka.RequireAll}
	serveBodies(func(ctx context.Context, body []byte) error {
		if variant != "attached" {
			ctx = context.WithoutCancel(ctx)
		}
		if _, err := db.ExecContext(ctx, `INSERT INTO sales VALUES ($1::json->>'ID')`, string(body)); err != nil {
			return err
		}
		return writer.WriteMessages(ctx, kafka.Message{Value: body})
	})
}

// remind publishes a sale twice a second, which its own consumer would store.
func remind(js jetstream.JetStream) {
	for now := range time.Tick(500 * time.Millisecond) {
		js.Publish(running, "sales", fmt.Appendf(nil, `{"ID": "reminder %d"}`, now.UnixMilli()))
	}
}
