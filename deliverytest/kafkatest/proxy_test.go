package kafkatest

import (
	"context"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op/optest"
)

func TestProxy(t *testing.T) {
	err := optest.TestProxy(backend, optest.Probe{
		Write: func(c op.Client, addr string) error {
			if err := c.(*client).createTopics([]string{"t"}); err != nil {
				return err
			}
			producer, err := kgo.NewClient(kgo.SeedBrokers(addr), kgo.DisableIdempotentWrite(), kgo.RecordRetries(1))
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
	})
	if err != nil {
		t.Error(err)
	}
}
