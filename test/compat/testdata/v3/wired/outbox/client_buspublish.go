package outbox

import (
	"context"
	"fmt"
)

// BusPublishCall is the result of WrapBusPublish.
type BusPublishCall struct {
	Publish func(context.Context, string, string, []byte) error
}

// WrapBusPublish returns the client's Publish or, if ctx carries a transaction, a
// replacement that stores the message in it.
//
//deliverylint:wired client
func WrapBusPublish(ctx context.Context, route string, client interface {
	Publish(context.Context, string, string, []byte) error
}) BusPublishCall {
	if r := recorderOf(ctx, route); r != nil {
		return BusPublishCall{r.storeBusPublish}
	}
	return BusPublishCall{client.Publish}
}

type busPublishProperties struct {
	Arg2 []byte
}

func (r *recorder) storeBusPublish(_ context.Context, topic string, arg2 string, payload []byte) error {
	m := Message{Topic: topic, Payload: payload}
	return record(r, m, busPublishProperties{[]byte(arg2)})
}

// UseBusPublish has the relay send the messages of route through publisher. Its Publish
// is called concurrently, and must return nil only after the broker has stored the message.
// Every error is retried. To park a message that cannot succeed, return refusal(err) below.
//
//deliverylint:wired route
func UseBusPublish(route string, publisher interface {
	Publish(context.Context, string, string, []byte) error
}) {
	register(route, func(ctx context.Context, m Message, p busPublishProperties) (err error) {
		defer func() { // the program may not have connected the publisher yet
			if cause := recover(); cause != nil {
				err = fmt.Errorf("Publish panicked: %v", cause)
			}
		}()
		return publisher.Publish(ctx, m.Topic, string(p.Arg2), m.Payload)
	})
}
