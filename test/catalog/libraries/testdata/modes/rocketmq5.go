package modes

import (
	"context"
	"time"

	rmq "github.com/apache/rocketmq-clients/golang/v5"
)

func ListenerFails() rmq.PushConsumerOption {
	return rmq.WithPushMessageListener(&rmq.FuncMessageListener{Consume: func(m *rmq.MessageView) rmq.ConsumerResult { // earlyack: ack-after-effects
		if err := save(m.GetBody()); err != nil {
			return rmq.FAILURE
		}
		return rmq.SUCCESS
	}})
}

func ListenerSucceeds() rmq.PushConsumerOption {
	return rmq.WithPushMessageListener(&rmq.FuncMessageListener{Consume: func(m *rmq.MessageView) rmq.ConsumerResult {
		if err := save(m.GetBody()); err != nil { // earlyack: on-failure
			println(err)
		}
		return rmq.SUCCESS
	}})
}

func SimpleAcksLast(ctx context.Context, c rmq.SimpleConsumer) {
	for {
		batch, _ := c.Receive(ctx, 16, time.Minute)
		for _, m := range batch {
			if err := save(m.GetBody()); err != nil {
				continue
			}
			c.Ack(ctx, m) // earlyack: ack-after-effects
		}
	}
}

func SimpleAcksFirst(ctx context.Context, c rmq.SimpleConsumer) {
	for {
		batch, _ := c.Receive(ctx, 16, time.Minute)
		for _, m := range batch {
			c.Ack(ctx, m) // earlyack: before-effect
			save(m.GetBody())
		}
	}
}

func SimplePostpones(ctx context.Context, c rmq.SimpleConsumer) {
	for {
		batch, _ := c.Receive(ctx, 16, time.Minute)
		for _, m := range batch {
			if err := save(m.GetBody()); err != nil {
				c.ChangeInvisibleDuration(m, time.Second)
				continue
			}
			c.Ack(ctx, m) // earlyack: ack-after-effects
		}
	}
}

func SimplePostponesAndAcks(ctx context.Context, c rmq.SimpleConsumer) {
	for {
		batch, _ := c.Receive(ctx, 16, time.Minute)
		for _, m := range batch {
			if err := save(m.GetBody()); err != nil { // earlyack: on-failure
				c.ChangeInvisibleDuration(m, time.Second)
			}
			c.Ack(ctx, m)
		}
	}
}

func SendsAfterWrite(ctx context.Context, p rmq.Producer, body []byte) error {
	if err := save(body); err != nil {
		return err
	}
	_, err := p.Send(ctx, &rmq.Message{Topic: "saved", Body: body}) // publishoutsidetx: dual-write
	return err
}

func SendsHalfMessage(ctx context.Context, p rmq.Producer, body []byte) error {
	tx := p.BeginTransaction()
	if _, err := p.SendWithTransaction(ctx, &rmq.Message{Topic: "saved", Body: body}, tx); err != nil { // publishoutsidetx: unread-publish
		return err
	}
	if err := save(body); err != nil {
		return tx.RollBack()
	}
	return tx.Commit()
}

func SendsAndForgets(ctx context.Context, p rmq.Producer, body []byte) {
	p.SendAsync(ctx, &rmq.Message{Topic: "seen", Body: body}, func(context.Context, []*rmq.SendReceipt, error) {})
}
