package earlyackfix

import (
	"fmt"
	"go/ast"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file knows how each client has a message delivered again.

// maxDeliveries is how often a fix lets JetStream deliver a message that fails.
const maxDeliveries = 60

// A client is a family of libraries that redeliver in the same way.
type client int

const (
	// otherClient has no known way to have a failed message handled again.
	otherClient client = iota
	amqpClient
	kafkaClient
	natsClient
	pubsubClient
	pulsarClient
	redisClient
	sqsClient
)

// A delivery describes how generated code settles a message.
type delivery struct {
	client client
	// recv is the receiver of the ack, and arg its first argument.
	recv, arg string
	// skip settles an unwanted message, and drop a failed one that will not be retried. Both are
	// empty if the ack of a later message does that.
	skip, drop string
}

func amqpDelivery(d string) delivery {
	return delivery{client: amqpClient, recv: d, skip: "_ = " + d + ".Ack(false)", drop: "_ = " + d + ".Nack(false, false)"}
}

func amqpPackages() []string {
	return []string{"github.com/rabbitmq/amqp091-go", "github.com/streadway/amqp"}
}

func ackMethods() []string {
	return []string{"Ack", "AckSync", "DoubleAck", "CommitMessages", "CommitMessage", "CommitRecords", "MarkMessage"}
}

// clientOf returns the client whose ack a call is.
func clientOf(ack *edit.Site) client {
	fn, _ := ack.Method(ack.Call)
	if fn == nil || fn.Pkg() == nil {
		return otherClient
	}
	switch path, info := fn.Pkg().Path(), facts.Describe(ack.Package, ack.Call); {
	case catalog.OffsetBrokers.Has(info.Broker):
		return kafkaClient
	case strings.HasPrefix(path, "github.com/aws/aws-sdk-go") && strings.HasPrefix(fn.Name(), "DeleteMessage"):
		return sqsClient
	case fn.Name() == "XAck":
		return redisClient
	case !slices.Contains(ackMethods(), fn.Name()):
	case slices.Contains(amqpPackages(), path) && ack.Is(ack.Call, path, "Delivery", "Ack"):
		return amqpClient
	case strings.HasPrefix(path, "github.com/nats-io/nats.go"):
		return natsClient
	case path == "cloud.google.com/go/pubsub", path == "cloud.google.com/go/internal/pubsub":
		return pubsubClient
	case strings.HasPrefix(path, "github.com/apache/pulsar-client-go/") && len(ack.Call.Args) == 1:
		return pulsarClient
	}
	return otherClient
}

// deliveryOf returns the delivery that a call acks, itself or through helpers.
func deliveryOf(ack *edit.Site) delivery {
	d := delivery{skip: ack.Discarded(ack.Call), drop: ack.Discarded(ack.Call)}
	inner := libraryAck(ack)
	if inner == nil {
		return d
	}
	_, sel := inner.Method(inner.Call)
	switch d.client = clientOf(inner); d.client {
	case otherClient, redisClient, sqsClient: // a failed message is left as it is
		return d
	case kafkaClient:
		return delivery{client: kafkaClient}
	case pulsarClient:
		d.arg = operand(ack, inner, inner.Call.Args[0])
	}
	switch d.recv = operand(ack, inner, sel.X); {
	case d.recv == "", d.client == pulsarClient && d.arg == "":
		d.client = otherClient
	case d.client == amqpClient && inner.Call == ack.Call:
		return amqpDelivery(d.recv)
	}
	return d
}

// libraryAck returns the library call through which the call at s acks a message. It returns nil
// if there is none, or if the call may also settle the message in another way.
func libraryAck(s *edit.Site) (ack *edit.Site) {
	for _, fn := range facts.Below(s.File, s.Call) {
		for call := range edit.All[*ast.CallExpr](fn.Node) {
			switch info := facts.Describe(fn.Package, call); {
			case info.Kind == catalog.Ack:
				ack = fn.Enclosing(call)
			case info.Effects.Any(facts.Settles):
				return nil
			}
		}
	}
	return ack
}

// operand returns how the function of outer names the operand x of inner, or "". If inner is in a
// helper, that is the argument of the same type.
func operand(outer, inner *edit.Site, x ast.Expr) string {
	candidates := outer.Call.Args
	if edit.Encloses(outer.Call, inner.Call) {
		candidates = []ast.Expr{x}
	}
	for _, c := range candidates {
		if edit.Plain(c) && types.Identical(outer.Info.TypeOf(c), inner.Info.TypeOf(x)) {
			return outer.Source(c)
		}
	}
	return ""
}

// retries says how often a message that keeps failing is handled.
type retries int

const (
	// limited retries end after a number of attempts, or in a dead-letter queue.
	limited retries = iota
	// endless retries must not apply to an error that would occur again.
	endless
)

// retriesAt returns how the failure of s would be retried, or declines if it would not be.
func (d delivery) retriesAt(s *edit.Site) (retries, []finding.Fix) {
	lacksDeadLetters := facts.Of(s.Package).LacksDeadLetters(s.Fset.Position(s.Call.Pos()), s.Fset.Position(s.Call.End()))
	switch {
	case d.client == otherClient:
		return 0, fix.Decline("no way to have this one message delivered again was found", "")
	case d.client == redisClient && !claimsPending(s.Module):
		return 0, fix.Decline("the module never claims pending entries, so an entry without an ack would not be delivered again", "read them with XAutoClaim, and then skip the ack")
	case d.client == kafkaClient, d.client != natsClient && lacksDeadLetters:
		return endless, nil
	}
	return limited, nil
}

// claimsPending reports whether a module reads the entries of a Redis stream that lack an ack.
func claimsPending(m *edit.Module) bool {
	claims := func(file *ast.File) bool { return edit.Mentions(file, "XAutoClaim") || edit.Mentions(file, "XClaim") }
	return slices.ContainsFunc(m.Packages, func(p *edit.Package) bool { return slices.ContainsFunc(p.Files, claims) })
}

// redeliver returns the statements that have the message delivered again after a delay.
func (r *patch) redeliver(e *edit.Edits, d delivery, how retries) string {
	sleep := func() string { return e.Import("time") + ".Sleep(" + e.Import("time") + ".Second)\n" }
	switch {
	case d.client == amqpClient && how == endless:
		return sleep() + "_ = " + d.recv + ".Nack(false, true)"
	case d.client == amqpClient:
		r.assume("the queue has a dead-letter exchange, which gets a message whose redelivery fails too")
		return sleep() + fmt.Sprintf("_ = %s.Nack(false, !%[1]s.Redelivered)", d.recv)
	case d.client == natsClient:
		r.assume(fmt.Sprintf("a message may be dropped after %d deliveries a second apart, and may be overtaken meanwhile", maxDeliveries))
		return fmt.Sprintf("if meta, _ := %s.Metadata(); meta != nil && meta.NumDelivered >= %d %s else %s", d.recv, maxDeliveries,
			edit.Braced("_ = "+d.recv+".Term()"), edit.Braced("_ = "+d.recv+".NakWithDelay("+e.Import("time")+".Second)"))
	case how == limited:
		r.assume("the broker has a dead-letter policy for messages that always fail")
	}
	switch d.client {
	case pubsubClient:
		return sleep() + d.recv + ".Nack()" // Without a retry policy, Pub/Sub redelivers at once.
	case pulsarClient:
		return d.recv + ".Nack(" + d.arg + ")"
	}
	return "" // SQS redelivers after the visibility timeout, and Redis when the entry is claimed.
}
