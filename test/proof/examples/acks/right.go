//go:build ignore

package acks

import (
	"context"

	"github.com/segmentio/kafka-go"
)

// Send publishes a parcel.
func Send(ctx context.Context, broker string, parcel []byte) error {
	addr := kafka.TCP(broker)
	//example:begin publishunconfirmed:right
	w := &kafka.Writer{Addr: addr, Topic: "parcels", RequiredAcks: kafka.RequireAll, BatchSize: 1}
	defer w.Close()
	return w.WriteMessages(ctx, kafka.Message{Value: parcel})
	//example:end
}
