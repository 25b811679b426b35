package outbox

import (
	"context"
	"errors"
	"reflect"

	"github.com/nats-io/nats.go"
)

// NATSCall is the result of WrapNATS.
type NATSCall struct {
	Publish func(string, []byte, ...nats.PubOpt) (*nats.PubAck, error)
}

// WrapNATS returns the client's Publish or, if ctx carries a transaction, a
// replacement that stores the message in it.
//
//deliverylint:wired client
func WrapNATS(ctx context.Context, route string, client interface {
	Publish(string, []byte, ...nats.PubOpt) (*nats.PubAck, error)
}) NATSCall {
	if r := recorderOf(ctx, route); r != nil {
		return NATSCall{r.storeNATS}
	}
	return NATSCall{client.Publish}
}

func (r *recorder) storeNATS(subject string, data []byte, opts ...nats.PubOpt) (*nats.PubAck, error) {
	return r.storeNATSMsg(&nats.Msg{Subject: subject, Data: data}, opts...)
}

func (r *recorder) storeNATSMsg(msg *nats.Msg, opts ...nats.PubOpt) (*nats.PubAck, error) {
	return new(nats.PubAck), r.storeNATSMessage(msg, reflect.ValueOf(opts))
}

// UseNATS has the relay send the messages of route through js.
//
//deliverylint:wired route
func UseNATS(route string, js nats.JetStream) {
	register(route, func(ctx context.Context, m Message, p natsProperties) error {
		_, err := js.PublishMsg(p.message(m), nats.Context(ctx))
		// A stream that is electing a leader does not respond either.
		if manager, ok := js.(nats.JetStreamManager); ok && errors.Is(err, nats.ErrNoStreamResponse) {
			if _, lookup := manager.StreamNameBySubject(m.Topic, nats.Context(ctx)); errors.Is(lookup, nats.ErrNoMatchingStream) {
				return refusal(err)
			}
		}
		if api := new(nats.APIError); errors.As(err, &api) && api.Code == 400 {
			return refusal(err)
		}
		return natsError(err)
	})
}
