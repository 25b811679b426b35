package outbox

import (
	"errors"
	"fmt"
	"reflect"

	"github.com/nats-io/nats.go"
)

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

// natsProperties tells a wrapped call from a message that was stored otherwise.
type natsProperties struct{ Wrapped bool }

func (p natsProperties) message(m Message) *nats.Msg {
	msg := nats.NewMsg(m.Topic)
	msg.Data = m.Payload
	for _, h := range m.Headers {
		msg.Header.Add(h.Key, string(h.Value))
	}
	return msg
}

func natsError(err error) error {
	if errors.Is(err, nats.ErrMaxPayload) || errors.Is(err, nats.ErrBadSubject) || errors.Is(err, nats.ErrBadHeaderMsg) {
		return refusal(err)
	}
	return err
}
