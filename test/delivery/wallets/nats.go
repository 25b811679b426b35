package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/nats-io/nats.go"
)

func consumeNATS() {
	options := []nats.Option{nats.Timeout(time.Minute)}
	if variant == "inbox-prefix" {
		options = append(options, nats.CustomInboxPrefix("_wallets"))
	}
	js := must(must(nats.Connect(address, options...)).JetStream(nats.MaxWait(time.Minute)))
	must(js.AddStream(&nats.StreamConfig{Name: "IN", Subjects: []string{"credits"}}))
	then := afterCredit(js)
	must(js.QueueSubscribe("credits", "wallets", func(m *nats.Msg) {
		key := string(m.Data)
		switch sequence := must(m.Metadata()).Sequence; variant {
		case "stream-sequence":
			key = fmt.Sprint("number-", sequence.Stream)
		case "consumer-sequence": // it changes with each delivery
			key = fmt.Sprint("number-", sequence.Consumer)
		}
		if isNew, err := credit(key); err != nil || then(key, isNew) != nil {
			m.NakWithDelay(time.Second)
		} else {
			m.Ack()
		}
	}, nats.ManualAck(), nats.AckWait(5*time.Minute)))
	select {}
}

// afterCredit prepares what the variant does after a credit.
func afterCredit(js nats.JetStreamContext) func(key string, isNew bool) error {
	out := nats.StreamConfig{Name: "OUT", Subjects: []string{"receipts"}, Duplicates: 24 * time.Hour}
	switch variant {
	case "bucket", "bucket-if-new":
		paid := must(js.CreateKeyValue(&nats.KeyValueConfig{Bucket: "paid"}))
		return func(key string, isNew bool) (err error) {
			if isNew || variant == "bucket" {
				_, err = paid.PutString(key, "yes")
			}
			return err
		}
	case "set", "set-by-revision":
		paid := must(js.CreateKeyValue(&nats.KeyValueConfig{Bucket: "paid"}))
		return func(key string, _ bool) error { return addToSet(paid, key) }
	case "long-window":
	case "short-window": // the default of two minutes ends before AckWait
		out.Duplicates = 0
	case "interest", "no-interest":
		out.Retention = nats.InterestPolicy
	case "memory":
		out.Storage = nats.MemoryStorage
	case "memory-replicas":
		out.Storage, out.Replicas = nats.MemoryStorage, 3
	default:
		return func(string, bool) error { return nil }
	}
	if must(js.AddStream(&out)); variant == "interest" {
		must(js.AddConsumer("OUT", &nats.ConsumerConfig{Durable: "mailer", AckPolicy: nats.AckExplicitPolicy}))
	}
	return func(key string, _ bool) error {
		_, err := js.Publish("receipts", []byte(key), nats.MsgId(key))
		return err
	}
}

// addToSet reads and writes one value, which all replicas share.
func addToSet(bucket nats.KeyValue, key string) error {
	set, revision := map[string]bool{key: true}, uint64(0)
	entry, err := bucket.Get("all")
	if err == nil {
		revision, err = entry.Revision(), json.Unmarshal(entry.Value(), &set)
	}
	switch {
	case err != nil && !errors.Is(err, nats.ErrKeyNotFound):
	case variant == "set":
		_, err = bucket.Put("all", must(json.Marshal(set)))
	default:
		_, err = bucket.Update("all", must(json.Marshal(set)), revision)
	}
	return err
}
