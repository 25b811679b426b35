package modes

import (
	"context"
	"time"

	"github.com/dapr/go-sdk/service/common"
	"go-micro.dev/v4/events"
)

func DaprRetries(s common.Service) error {
	return s.AddTopicEventHandler(&common.Subscription{Topic: "a"}, func(_ context.Context, e *common.TopicEvent) (bool, error) { // earlyack: ack-after-effects
		err := save(e.RawData)
		return err != nil, err
	})
}

func DaprDrops(s common.Service) error {
	return s.AddTopicEventHandler(&common.Subscription{Topic: "b"}, func(_ context.Context, e *common.TopicEvent) (bool, error) { // earlyack: at-most-once
		return false, save(e.RawData)
	})
}

func MicroAutomatic() {
	stream, _ := events.Consume("orders") // earlyack: auto-ack
	for e := range stream {
		if err := save(e.Payload); err != nil {
			e.Nack()
			continue
		}
		e.Ack()
	}
}

func MicroManual() {
	stream, _ := events.Consume("orders", events.WithAutoAck(false, time.Minute))
	for e := range stream {
		if err := save(e.Payload); err != nil {
			e.Nack()
			continue
		}
		e.Ack() // earlyack: ack-after-effects
	}
}
