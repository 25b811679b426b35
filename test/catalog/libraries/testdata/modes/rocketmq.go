package modes

import (
	"context"

	rocketmq "github.com/apache/rocketmq-client-go/v2"
	"github.com/apache/rocketmq-client-go/v2/consumer"
	"github.com/apache/rocketmq-client-go/v2/primitive"
)

func Concurrent() error {
	c, _ := rocketmq.NewPushConsumer(consumer.WithGroupName("g"))
	return c.Subscribe("t", consumer.MessageSelector{}, func(_ context.Context, ms ...*primitive.MessageExt) (consumer.ConsumeResult, error) { // earlyack: ack-after-effects
		if err := save(ms[0].Body); err != nil {
			return consumer.ConsumeRetryLater, err
		}
		return consumer.ConsumeSuccess, nil
	})
}

func OrderlySuspends() error {
	c, _ := rocketmq.NewPushConsumer(consumer.WithGroupName("g"), consumer.WithConsumerOrder(true))
	return c.Subscribe("t", consumer.MessageSelector{}, func(_ context.Context, ms ...*primitive.MessageExt) (consumer.ConsumeResult, error) { // earlyack: ack-after-effects
		if err := save(ms[0].Body); err != nil {
			return consumer.SuspendCurrentQueueAMoment, err
		}
		return consumer.ConsumeSuccess, nil
	})
}

func OrderlyRetriesLater() error {
	c, _ := rocketmq.NewPushConsumer(consumer.WithGroupName("g"), consumer.WithConsumerOrder(true))
	return c.Subscribe("t", consumer.MessageSelector{}, func(_ context.Context, ms ...*primitive.MessageExt) (consumer.ConsumeResult, error) {
		if err := save(ms[0].Body); err != nil { // earlyack: on-failure
			return consumer.ConsumeRetryLater, err
		}
		return consumer.ConsumeSuccess, nil
	})
}

func Broadcasting() error {
	c, _ := rocketmq.NewPushConsumer(consumer.WithGroupName("g"), consumer.WithConsumerModel(consumer.BroadCasting))
	return c.Subscribe("t", consumer.MessageSelector{}, func(_ context.Context, ms ...*primitive.MessageExt) (consumer.ConsumeResult, error) {
		if err := save(ms[0].Body); err != nil { // earlyack: on-failure
			return consumer.SuspendCurrentQueueAMoment, err
		}
		return consumer.ConsumeSuccess, nil
	})
}

func MaybeOrderly(orderly bool) error {
	c, _ := rocketmq.NewPushConsumer(consumer.WithGroupName("g"), consumer.WithConsumerOrder(orderly))
	return c.Subscribe("t", consumer.MessageSelector{}, func(_ context.Context, ms ...*primitive.MessageExt) (consumer.ConsumeResult, error) { // earlyack: ack-mode-unresolved
		if err := save(ms[0].Body); err != nil {
			return consumer.ConsumeRetryLater, err
		}
		return consumer.ConsumeSuccess, nil
	})
}

func OrderlyHelper() error {
	c, _ := rocketmq.NewPushConsumer(consumer.WithConsumerOrder(true))
	return c.Subscribe("t", consumer.MessageSelector{}, func(_ context.Context, ms ...*primitive.MessageExt) (consumer.ConsumeResult, error) {
		return resultFor(ms[0].Body), nil
	})
}

func resultFor(body []byte) consumer.ConsumeResult {
	if err := save(body); err != nil { // earlyack: on-failure
		return consumer.ConsumeRetryLater
	}
	return consumer.ConsumeSuccess
}

func StatusUnread(ctx context.Context, p rocketmq.Producer, m *primitive.Message) error {
	_, err := p.SendSync(ctx, m) // publishunconfirmed: broker-settings
	return err
}

func StatusRead(ctx context.Context, p rocketmq.Producer, m *primitive.Message) error {
	result, err := p.SendSync(ctx, m) // publishunconfirmed: confirmed
	if err == nil && result.Status != primitive.SendOK {
		return context.DeadlineExceeded
	}
	return err
}
