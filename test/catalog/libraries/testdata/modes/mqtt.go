package modes

import (
	"context"
	"time"

	"github.com/eclipse/paho.golang/paho"
	mqtt "github.com/eclipse/paho.mqtt.golang"
)

func Waits(c mqtt.Client, b []byte) error {
	t := c.Publish("orders", 1, false, b) // publishunconfirmed: confirmed
	t.Wait()
	return t.Error()
}

func NeverWaits(c mqtt.Client, b []byte) error {
	t := c.Publish("orders", 1, false, b) // publishunconfirmed: unawaited
	return t.Error()
}

func DiscardsTimeout(c mqtt.Client, b []byte) error {
	t := c.Publish("orders", 1, false, b) // publishunconfirmed: unawaited
	t.WaitTimeout(time.Second)
	return t.Error()
}

func PassesOnTimeout(c mqtt.Client, b []byte) error {
	t := c.Publish("orders", 1, false, b) // publishunconfirmed: unawaited
	if t.WaitTimeout(time.Second) && t.Error() != nil {
		return t.Error()
	}
	return nil
}

func FailsOnTimeout(c mqtt.Client, b []byte) error {
	t := c.Publish("orders", 1, false, b) // publishunconfirmed: confirmed
	if !t.WaitTimeout(time.Second) {
		return context.DeadlineExceeded
	}
	return t.Error()
}

func WaitsAgain(c mqtt.Client, b []byte) error {
	t := c.Publish("orders", 1, false, b) // publishunconfirmed: confirmed
	for !t.WaitTimeout(time.Second) {
		println("waiting")
	}
	return t.Error()
}

func AtMostOnce(ctx context.Context, c *paho.Client) error {
	_, err := c.Publish(ctx, &paho.Publish{Topic: "orders"}) // publishunconfirmed: no-confirmation
	return err
}

func AtLeastOnce(ctx context.Context, c *paho.Client) error {
	_, err := c.Publish(ctx, &paho.Publish{Topic: "orders", QoS: 1}) // publishunconfirmed: confirmed
	return err
}

func AnyQoS(ctx context.Context, c *paho.Client, qos byte) error {
	_, err := c.Publish(ctx, &paho.Publish{Topic: "orders", QoS: qos}) // publishunconfirmed: producer-unresolved
	return err
}

func Blocking(ctx context.Context, c *paho.Client) error {
	_, err := c.PublishWithOptions(ctx, &paho.Publish{Topic: "orders", QoS: 2}, paho.PublishOptions{}) // publishunconfirmed: confirmed
	return err
}

func AsyncSend(ctx context.Context, c *paho.Client) error {
	_, err := c.PublishWithOptions(ctx, &paho.Publish{Topic: "orders", QoS: 1}, paho.PublishOptions{Method: paho.PublishMethod_AsyncSend}) // publishunconfirmed: no-confirmation
	return err
}

func AcksByItself() {
	c := mqtt.NewClient(mqtt.NewClientOptions().SetCleanSession(false).SetAutoAckDisabled(true))
	c.Subscribe("orders", 1, func(_ mqtt.Client, m mqtt.Message) {
		if save(m.Payload()) == nil {
			m.Ack() // earlyack: ack-after-effects
		}
	})
}
