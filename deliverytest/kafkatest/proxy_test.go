package kafkatest

import (
	"context"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op/optest"
)

func TestProxy(t *testing.T) {
	for name, acks := range map[string]kgo.Acks{
		"confirmed":   kgo.AllISRAcks(),
		"transient":   kgo.LeaderAck(),
		"unconfirmed": kgo.NoAck(),
	} {
		probe := optest.Probe{
			Write: func(c op.Client, addr string) error {
				if err := c.(*client).createTopics([]string{"t"}); err != nil {
					return err
				}
				producer, err := kgo.NewClient(kgo.SeedBrokers(addr), kgo.RequiredAcks(acks),
					kgo.DisableIdempotentWrite(), kgo.RecordRetries(1), kgo.MetadataMinAge(10*time.Millisecond),
					kgo.RetryBackoffFn(func(int) time.Duration { return time.Millisecond }))
				if err != nil {
					return err
				}
				defer producer.Close()
				return producer.ProduceSync(context.Background(), &kgo.Record{Topic: "t"}).FirstErr()
			},
			Count: func(c op.Client, _ string) (int, error) {
				// The offset of a further record is the number of those before it.
				record, err := c.(*client).admin.ProduceSync(context.Background(), &kgo.Record{Topic: "t"}).First()
				return int(record.Offset), err
			},
			Supports:      []op.Verdict{op.Lose, op.Misroute},
			IsUnconfirmed: acks == kgo.NoAck(),
		}
		if !probe.IsUnconfirmed {
			probe.Errors = map[op.Verdict]string{op.Fail: "UNKNOWN_SERVER_ERROR"}
		}
		t.Run(name, func(t *testing.T) {
			if err := optest.TestProxy(backend, probe); err != nil {
				t.Error(err)
			}
		})
	}
}
