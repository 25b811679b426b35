package outbox

import (
	"context"
	"errors"
	"fmt"
	"reflect"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// JetStreamCall is the result of WrapJetStream.
type JetStreamCall struct {
	Publish func(context.Context, string, []byte, ...jetstream.PublishOpt) (*jetstream.PubAck, error)
}

// WrapJetStream returns the client's Publish or, if ctx carries a transaction, a
// replacement that stores the message in it.
//
//deliverylint:wired client
func WrapJetStream(ctx context.Context, route string, client interface {
	Publish(context.Context, string, []byte, ...jetstream.PublishOpt) (*jetstream.PubAck, error)
}) JetStreamCall {
	if r := recorderOf(ctx, route); r != nil {
		return JetStreamCall{r.storeJetStream}
	}
	return JetStreamCall{client.Publish}
}

// JetStreamMsgCall is the result of WrapJetStreamMsg.
type JetStreamMsgCall struct {
	PublishMsg func(context.Context, *nats.Msg, ...jetstream.PublishOpt) (*jetstream.PubAck, error)
}

// WrapJetStreamMsg returns the client's PublishMsg or, if ctx carries a transaction, a
// replacement that stores the message in it.
//
//deliverylint:wired client
func WrapJetStreamMsg(ctx context.Context, route string, client interface {
	PublishMsg(context.Context, *nats.Msg, ...jetstream.PublishOpt) (*jetstream.PubAck, error)
}) JetStreamMsgCall {
	if r := recorderOf(ctx, route); r != nil {
		return JetStreamMsgCall{r.storeJetStreamMsg}
	}
	return JetStreamMsgCall{client.PublishMsg}
}

func (r *recorder) storeJetStream(ctx context.Context, subject string, data []byte, opts ...jetstream.PublishOpt) (*jetstream.PubAck, error) {
	return r.storeJetStreamMsg(ctx, &nats.Msg{Subject: subject, Data: data}, opts...)
}

func (r *recorder) storeJetStreamMsg(_ context.Context, msg *nats.Msg, opts ...jetstream.PublishOpt) (*jetstream.PubAck, error) {
	return new(jetstream.PubAck), r.storeNATSMessage(msg, reflect.ValueOf(opts))
}

// UseJetStream has the relay send the messages of route through js.
//
//deliverylint:wired route
func UseJetStream(route string, js jetstream.JetStream) {
	register(route, func(ctx context.Context, m Message, p natsProperties) error {
		_, err := js.PublishMsg(ctx, p.message(m))
		return natsError(err)
	})
}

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

// NATSMsgCall is the result of WrapNATSMsg.
type NATSMsgCall struct {
	PublishMsg func(*nats.Msg, ...nats.PubOpt) (*nats.PubAck, error)
}

// WrapNATSMsg returns the client's PublishMsg or, if ctx carries a transaction, a
// replacement that stores the message in it.
//
//deliverylint:wired client
func WrapNATSMsg(ctx context.Context, route string, client interface {
	PublishMsg(*nats.Msg, ...nats.PubOpt) (*nats.PubAck, error)
}) NATSMsgCall {
	if r := recorderOf(ctx, route); r != nil {
		return NATSMsgCall{r.storeNATSMsg}
	}
	return NATSMsgCall{client.PublishMsg}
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
		return natsError(err)
	})
}

func (r *recorder) storeNATSMessage(msg *nats.Msg, opts reflect.Value) error {
	header := nats.Header{}
	for key, values := range msg.Header {
		header[key] = values
	}
	for i := range opts.Len() {
		if err := applyNATSOption(header, reflect.ValueOf(opts.Index(i).Interface())); err != nil {
			return r.fail(err)
		}
	}
	// A stream may hold several subjects, so a route is one sequence.
	m := Message{Topic: msg.Subject, AggregateType: fitColumn(r.route), Payload: msg.Data}
	for key, values := range header {
		for _, value := range values {
			m.Headers = append(m.Headers, Header{key, []byte(value)})
		}
	}
	return record(r, m, natsProperties{Wrapped: true})
}

// applyNATSOption sets the header that a publish option stands for. An option is a
// function of an unexported struct, so only reflection can read it.
func applyNATSOption(header nats.Header, option reflect.Value) error {
	if option.Kind() != reflect.Func { // a context or a timeout
		return nil
	}
	settings := reflect.New(option.Type().In(0).Elem())
	if err, _ := option.Call([]reflect.Value{settings})[0].Interface().(error); err != nil {
		return err
	}
	for _, field := range reflect.VisibleFields(settings.Type().Elem()) {
		value := settings.Elem().FieldByIndex(field.Index)
		if value.IsZero() {
			continue
		}
		switch field.Name {
		case "id":
			header.Set(nats.MsgIdHdr, value.String())
		case "stream", "str":
			header.Set(nats.ExpectedStreamHdr, value.String())
		case "retryWait", "retryAttempts", "rwait", "rnum": // the relay retries
		default:
			return fmt.Errorf("the publish option %s cannot be stored", field.Name)
		}
	}
	return nil
}

type natsProperties struct {
	// Wrapped is false for a message from Enqueue, which is sent with its ID.
	Wrapped bool
}

func (p natsProperties) message(m Message) *nats.Msg {
	msg := nats.NewMsg(m.Topic)
	msg.Data = m.Payload
	for _, h := range m.Headers {
		msg.Header.Add(h.Key, string(h.Value))
	}
	if !p.Wrapped && msg.Header.Get(nats.MsgIdHdr) == "" {
		msg.Header.Set(nats.MsgIdHdr, m.ID)
	}
	return msg
}

func natsError(err error) error {
	if errors.Is(err, nats.ErrMaxPayload) || errors.Is(err, nats.ErrBadSubject) {
		return refusal(err)
	}
	return err
}
