// Command kafka runs the service parcels on Kafka.
package main

import (
	"context"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/deliverylint/deliverylint/test/delivery/parcels"
)

func main() {
	client := parcels.Must(kgo.NewClient(kgo.SeedBrokers(parcels.Address), kgo.ConsumerGroup("parcels"),
		kgo.ConsumeTopics("scans"), kgo.DisableAutoCommit()))
	defer client.Close()
	handle := parcels.Handler(func(_ string, body []byte) error {
		return client.ProduceSync(context.Background(), &kgo.Record{Topic: "notices", Key: []byte("p1"), Value: body}).FirstErr()
	})
	for parcels.Running.Err() == nil {
		for _, record := range client.PollFetches(parcels.Running).Records() {
			for handle(record.Value) != nil {
				time.Sleep(100 * time.Millisecond)
				if parcels.Running.Err() != nil {
					return
				}
			}
			client.CommitRecords(context.Background(), record) // if this fails, the scan comes again
		}
	}
}
