//go:build ignore

package partitionkey

import (
	"context"
	"net"

	"github.com/segmentio/kafka-go"
)

// Set publishes a regular price.
func Set(ctx context.Context, addr net.Addr, product string, price []byte) error {
	//example:begin publishunkeyed:right
	w := &kafka.Writer{Addr: addr, Topic: "prices", Balancer: &kafka.Hash{}, RequiredAcks: kafka.RequireAll, BatchSize: 1}
	defer w.Close()
	return w.WriteMessages(ctx, kafka.Message{Key: []byte(product), Value: price})
	//example:end
}

// Reduce publishes a special offer.
func Reduce(ctx context.Context, addr net.Addr, product string, price []byte) error {
	w := &kafka.Writer{Addr: addr, Topic: "prices", Balancer: &kafka.Hash{}, RequiredAcks: kafka.RequireAll, BatchSize: 1}
	defer w.Close()
	return w.WriteMessages(ctx, kafka.Message{Key: []byte(product), Value: price})
}

// Import publishes the price of a supplier.
func Import(ctx context.Context, addr net.Addr, product string, price []byte) error {
	w := &kafka.Writer{Addr: addr, Topic: "prices", Balancer: &kafka.Hash{}, RequiredAcks: kafka.RequireAll, BatchSize: 1}
	defer w.Close()
	return w.WriteMessages(ctx, kafka.Message{Key: []byte(product), Value: price})
}
