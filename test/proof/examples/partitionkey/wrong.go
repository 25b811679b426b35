// Package partitionkey publishes the prices of products, which must stay in order.
package partitionkey

import (
	"context"
	"net"

	"github.com/google/uuid"
	"github.com/segmentio/kafka-go"
)

// Set publishes a regular price.
func Set(ctx context.Context, addr net.Addr, product string, price []byte) error {
	w := &kafka.Writer{Addr: addr, Topic: "prices", Balancer: &kafka.Hash{}, RequiredAcks: kafka.RequireAll, BatchSize: 1}
	defer w.Close()
	//example:begin publishunkeyed:wrong
	return w.WriteMessages(ctx, kafka.Message{Value: price}) // no key
	//example:end
}

// Reduce publishes a special offer.
func Reduce(ctx context.Context, addr net.Addr, product string, price []byte) error {
	w := &kafka.Writer{Addr: addr, Topic: "prices", Balancer: &kafka.Hash{}, RequiredAcks: kafka.RequireAll, BatchSize: 1}
	defer w.Close()
	//example:begin publishunkeyed/per-message-key:wrong
	return w.WriteMessages(ctx, kafka.Message{Key: []byte(uuid.NewString()), Value: price})
	//example:end
}

// Import publishes the price of a supplier.
func Import(ctx context.Context, addr net.Addr, product string, price []byte) error {
	//example:begin publishunkeyed/key-ignored:wrong
	w := &kafka.Writer{Addr: addr, Topic: "prices", Balancer: &kafka.LeastBytes{}, RequiredAcks: kafka.RequireAll, BatchSize: 1}
	//example:end
	defer w.Close()
	return w.WriteMessages(ctx, kafka.Message{Key: []byte(product), Value: price})
}
