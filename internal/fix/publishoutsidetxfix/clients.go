package publishoutsidetxfix

import (
	"errors"
	"go/types"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
)

// A client is a library whose publish a relay cannot simply repeat. The template of a route adapts it.
type client string

const (
	otherClient client = ""
	// An AMQP channel does not wait for the broker, and one bad message closes it for all its users.
	amqpChannel client = "amqp"
	// A writer of kafka-go waits a second for more messages, and by default not for the broker.
	kafkaWriter client = "kafka"
	// Core NATS only buffers a message, even while it is disconnected.
	natsConn client = "nats"
)

const amqpPath, natsPath = "github.com/rabbitmq/amqp091-go", "github.com/nats-io/nats.go"

func clientOf(job *edit.Site) client {
	fn, sel := job.Method(job.Call)
	switch {
	case fn == nil, !types.Identical(job.Info.TypeOf(sel.X), fn.Signature().Recv().Type()): // it is embedded
	case job.Is(job.Call, amqpPath, "Channel", "Publish", "PublishWithContext"):
		return amqpChannel
	case job.Is(job.Call, "github.com/segmentio/kafka-go", "Writer", "WriteMessages"):
		return kafkaWriter
	case job.Is(job.Call, natsPath, "Conn", "Publish", "PublishMsg"):
		return natsConn
	}
	return otherClient
}

// checkChannel fails if the module expects the answer to an AMQP publish on its own channel.
func (rt *route) checkChannel() error {
	if rt.client != amqpChannel {
		return nil
	}
	if edit.Mentions(rt.Body(), "ReplyTo") {
		return errors.New("the message has a ReplyTo, which may be valid only on the channel of its sender")
	}
	for _, name := range []string{"NotifyPublish", "NotifyConfirm", "NotifyReturn", "Tx"} {
		if method, _, _ := types.LookupFieldOrMethod(rt.Info.TypeOf(rt.publisher), true, nil, name); facts.Uses(rt.Module, method) > 0 {
			return errors.New("the module calls " + name + " on an AMQP channel, which would not cover the channel of a relay")
		}
	}
	return nil
}

// dialer returns a function literal that opens a connection like that of the AMQP channel.
func (rt *route) dialer(e *edit.Edits, m meeting) (string, error) {
	unknown := errors.New("a relay needs its own AMQP connection, and the call of Dial cannot be repeated where it would start")
	channel := facts.OriginOf(rt.Module, rt.Package, rt.publisher)
	if m.publisher != nil {
		channel = facts.OriginOf(rt.Module, m.Package, m.publisher)
	}
	open, _ := channel.Call()
	if open == nil {
		return "", unknown
	}
	dial, fn := facts.OriginOf(rt.Module, channel.Pkg, edit.ReceiverOf(open)).Call()
	if fn == nil || fn.Pkg().Path() != amqpPath || !strings.HasPrefix(fn.Name(), "Dial") || !edit.Encloses(m.Syntax, dial) {
		return "", unknown
	}
	mayDiffer := func(v *types.Var) bool {
		return !v.IsField() && v.Pkg() == m.Types && (m.Object(v.Name(), m.stmt.Pos()) != v || isAssignedAfter(m.Site, v, dial.Pos()))
	}
	if m.UsesVar(dial, mayDiffer) {
		return "", unknown
	}
	return "func() (*" + e.Import(amqpPath) + ".Connection, error) { return " + m.Source(dial) + " }", nil
}

// withID adds the ID of the row to the arguments of the relay's call, so that a second copy can be recognized.
func (rt *route) withID(e *edit.Edits, args string) string {
	fn, _ := rt.Method(rt.Call)
	switch {
	case rt.client == amqpChannel && !strings.Contains(args, "MessageId:"):
		return strings.Replace(args, ".Publishing{", ".Publishing{MessageId: m.ID, ", 1)
	case fn == nil, fn.Name() != "Publish", len(rt.Call.Args) >= fn.Signature().Params().Len(): // it may set an ID itself
	case fn.Pkg().Path() == natsPath+"/jetstream":
		return args + ", " + e.Import(fn.Pkg().Path()) + ".WithMsgID(m.ID)"
	case fn.Pkg().Path() == natsPath:
		return args + ", " + e.Import(natsPath) + ".MsgId(m.ID)"
	}
	return args
}
