package main

import (
	"context"
	"time"

	"github.com/segmentio/kafka-go"
)

// consumeKafka exits after any error, and so is often started again.
func consumeKafka() {
	if variant == "two-readers" {
		go read()
	}
	read()
}

func read() {
	ctx := context.Background()
	r := kafka.NewReader(kafka.ReaderConfig{Brokers: []string{address}, GroupID: "wallets", Topic: "credits", MaxWait: 100 * time.Millisecond})
	w := &kafka.Writer{Addr: kafka.TCP(address), Topic: "receipts", RequiredAcks: kafka.RequireAll, BatchSize: 1}
	for {
		m := must(r.FetchMessage(ctx))
		if must(credit(string(m.Value))); variant != "two-readers" {
			id := kafka.Header{Key: "_watermill_message_uuid", Value: []byte(receiptID(string(m.Value)))}
			check(w.WriteMessages(ctx, kafka.Message{Headers: []kafka.Header{id}, Value: m.Value}))
		}
		check(r.CommitMessages(ctx, m))
	}
}
