package outbox

import (
	"context"
	"errors"

	"github.com/nats-io/nats.go"
)

// CoreNATSCall is the result of WrapCoreNATS.
type CoreNATSCall struct{ Publish func(string, []byte) error }

// WrapCoreNATS returns the client's Publish or, if ctx carries a transaction, a
// replacement that stores the message in it.
//
//deliverylint:wired client
func WrapCoreNATS(ctx context.Context, route string, client interface {
	Publish(string, []byte) error
}) CoreNATSCall {
	if r := recorderOf(ctx, route); r != nil {
		return CoreNATSCall{r.storeCoreNATS}
	}
	return CoreNATSCall{client.Publish}
}

type coreNATSProperties struct{ Reply string }

func (r *recorder) storeCoreNATS(subject string, data []byte) error {
	return r.storeCoreNATSMsg(&nats.Msg{Subject: subject, Data: data})
}

func (r *recorder) storeCoreNATSMsg(msg *nats.Msg) error {
	// A connection keeps the order of all subjects, so a route is one sequence.
	m := Message{Topic: msg.Subject, AggregateType: fitColumn(r.route), Payload: msg.Data}
	for key, values := range msg.Header {
		for _, value := range values {
			m.Headers = append(m.Headers, Header{key, []byte(value)})
		}
	}
	return record(r, m, coreNATSProperties{msg.Reply})
}

// UseCoreNATS has the relay send the messages of route through conn. A message counts as
// sent once the server has received it. Core NATS stores nothing, so it is still lost if no
// subscriber is connected at that moment, or if the account may not publish to its subject.
//
//deliverylint:wired route
func UseCoreNATS(route string, conn *nats.Conn) {
	register(route, func(ctx context.Context, m Message, p coreNATSProperties) error {
		if !conn.IsConnected() { // the client would buffer a copy of each attempt
			return errors.New("not connected to NATS")
		}
		msg := &nats.Msg{Subject: m.Topic, Reply: p.Reply, Data: m.Payload, Header: nats.Header{}}
		for _, h := range m.Headers {
			msg.Header.Add(h.Key, string(h.Value))
		}
		switch err := conn.PublishMsg(msg); {
		case errors.Is(err, nats.ErrMaxPayload), errors.Is(err, nats.ErrBadSubject), errors.Is(err, nats.ErrBadHeaderMsg):
			return refusal(err)
		case err != nil:
			return err
		}
		return conn.FlushWithContext(ctx)
	})
}
