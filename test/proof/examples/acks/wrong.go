// Package acks publishes with kafka-go.
package acks

import (
	"context"

	"github.com/segmentio/kafka-go"
)

// Send publishes a parcel.
func Send(ctx context.Context, broker string, parcel []byte) error {
	addr := kafka.TCP(broker)
	//example:begin publishunconfirmed:wrong
	w := &kafka.Writer{Addr: addr, Topic: "parcels", BatchSize: 1} // waits for no acknowledgement
	defer w.Close()
	return w.WriteMessages(ctx, kafka.Message{Value: parcel})
	//example:end
}
