package repair

import (
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
)

// A redelivery says how a handler gets a failed message again.
type redelivery struct {
	// gist is an imperative clause. detail and limit are sentences that follow it, or "";
	// limit says what ends the redeliveries of a message that always fails.
	gist, detail, limit string
}

func (r redelivery) words() string { return r.gist + "." + r.detail + r.limit }

const (
	nextMessage = " Skip the rest of the work on this message and its acknowledgement, and keep receiving."
	retryHere   = "retry it in place, and publish the message to a dead-letter topic before acknowledging it"
	stopAtLast  = " Limit the attempts, and wait between them. If the dead letter fails too, stop the consumer so that it is restarted: a bare return could end it unnoticed."
)

// redeliveries holds the advice for handlers that settle messages themselves, by broker.
var redeliveries = map[string]redelivery{
	"amqp": {"wait briefly, and requeue the message with Reject instead of acknowledging it", nextMessage,
		" Use a quorum queue with x-delivery-limit and x-dead-letter-exchange. Since RabbitMQ 4.3, Reject counts toward that limit and Nack does not."},
	"nats": {"call NakWithDelay instead of acknowledging the message", nextMessage,
		" Set MaxDeliver on the consumer, and store or republish the message at its last delivery."},
	"pubsub": {"call Nack instead of acknowledging the message", nextMessage,
		" Give the subscription a retry policy with backoff and a dead-letter topic."},
	"pulsar":     {"call Nack instead of acknowledging the message", nextMessage, " Give the consumer a dead-letter policy."},
	"servicebus": {"call AbandonMessage instead of completing the message", nextMessage, ""},
	"sqs":        {"do not delete the message, so that it returns after the visibility timeout", nextMessage, " Give the queue a redrive policy."},
	"watermill":  {"call Nack instead of acknowledging the message", nextMessage, " Add the Retry and PoisonQueue middleware, or wait and count the attempts yourself."},
	"redis": {"do not acknowledge the message", nextMessage + " Make sure that something reads it again: XAUTOCLAIM for a stream, or a sweep of the processing list.",
		" Count the attempts, and move the message to a list of failures at a limit."},
	"gocloud": {"call Nack if Nackable reports true, and otherwise retry in place",
		" Nack panics with a driver that does not support it, such as Kafka's. There, publish the message to a dead-letter topic before acknowledging it." + stopAtLast, ""},
}

// redelivery returns how the handler of the finding has a message redelivered when at fails.
func (p *planner) redelivery(at call) redelivery {
	switch h := p.handler(); {
	case h.Broker == "github":
		return redelivery{"store the delivery in a table before answering, and process it from there with retries",
			" GitHub does not send a failed delivery again. If storing it fails, answer with status 500, and run a job that requests redeliveries through GitHub's API.", ""}
	case p.answersRequest(at):
		return redelivery{"answer with status 500 and return, so that the sender tries again", " Check that this sender does retry. If not, store the request in a table before answering, and process it from there.", ""}
	case h.Cumulative || h.Ack == ir.AckOffset || h.Broker == "kafka":
		return redelivery{retryHere, " Do not read on before that, since a later commit would cover this message too." + stopAtLast, ""}
	case p.acksOnReturn():
		return redelivery{"return the failure to the library, so that it delivers the message again", "",
			" Check that the library waits between attempts, limits them, and keeps a message that always fails."}
	}
	if r, ok := redeliveries[p.handler().Broker]; ok {
		return r
	}
	return redelivery{"do not acknowledge the message, and tell the library that it failed", nextMessage + " If the library does not deliver it again, retry in place.",
		" Limit the attempts, and keep a message that always fails in a dead-letter queue."}
}

// acksOnReturn reports whether the library settles a message by the result of the handler.
func (p *planner) acksOnReturn() bool { return p.handler().Ack == ir.AckReturn }

// answersRequest reports whether the message of at is an HTTP request.
func (p *planner) answersRequest(at call) bool {
	h := p.handler()
	return h.Ack == ir.AckResponse || h.Broker == "" && slices.ContainsFunc(at.variables(), isResponse)
}

func isResponse(v *types.Var) bool {
	t := v.Type().String()
	return t == "net/http.ResponseWriter" || strings.HasSuffix(t, "/gin.Context") || strings.Contains(t, "/gofiber/") || strings.Contains(t, "/labstack/echo")
}
