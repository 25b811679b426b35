package catalog

import (
	_ "embed"
	"go/token"
	"strconv"
	"strings"
	"sync"
	"time"
)

// This file reads redelivery.yaml, which describes what happens to a message that
// keeps failing, and the options by which a program changes or observes that.

//go:embed redelivery.yaml
var redeliveryFile []byte

// An Action is what a side effect does. The zero value means that it is not known.
type Action string

// The actions.
const (
	ActionPayment    Action = "payment"    // moves money or creates a billing object
	ActionMessage    Action = "message"    // sends mail, an SMS, or a push or chat message
	ActionCreate     Action = "create"     // has some other new effect on every call
	ActionRequest    Action = "request"    // sends an HTTP request, whose method decides
	ActionIdempotent Action = "idempotent" // has no further effect when repeated
)

func actions() []string {
	return []string{string(ActionPayment), string(ActionMessage), string(ActionCreate), string(ActionRequest), string(ActionIdempotent)}
}

// A RetryDefault is what a broker does with a failing message if no option is set.
// The zero value means that the broker is usually configured outside the program.
type RetryDefault string

// The values of RetryDefault.
const (
	RetryUnlimited      RetryDefault = "unlimited"
	RetryThenDeadLetter RetryDefault = "dead-letter"
	RetryThenDiscard    RetryDefault = "discard"
)

// A Delay says when a broker delivers a failed message again. The zero value is unknown.
type Delay string

// The delays.
const (
	NoDelay Delay = "immediate"
	Backoff Delay = "backoff"
)

// Redelivery describes how a broker retries.
type Redelivery struct {
	Default RetryDefault
	// AfterNack applies to a plain nack, and AfterError to an error that a handler returns.
	AfterNack, AfterError Delay
	// AssumeDefault reports whether library code, which has no subscription, must expect Default.
	AssumeDefault bool
	// Counted lists the only methods whose requeues count toward a delivery limit. If it is
	// empty, all do.
	Counted []string
	// Keywords indicate a delivery limit in a file that is not analyzed.
	Keywords []string
}

// A Purpose is the meaning of a RetryOption.
type Purpose string

// The purposes.
const (
	DeclaresQueue  Purpose = "declare"         // creates a queue or consumer with its settings
	AttachesQueue  Purpose = "attach"          // makes such a call use existing settings instead
	DeliveryLimit  Purpose = "limit"           // limits the deliveries of a message
	DeadLetter     Purpose = "dead-letter"     // names the destination of failed messages
	DeadLetterKey  Purpose = "dead-letter-key" // replaces their routing key
	MessageExpiry  Purpose = "expiry"          // limits how long a message is kept
	AttemptCount   Purpose = "attempts"        // tells a handler how often a message was delivered
	RequeueResult  Purpose = "requeue"         // requests a redelivery when a handler returns it
	IdempotencyKey Purpose = "idempotency-key" // lets a service recognize a repeated request
	MessageKey     Purpose = "message-key"     // lets the broker recognize a repeated publish
)

// A RetryOption is a field, function, type or string key that bears on redelivery.
type RetryOption struct {
	// Symbol has only a name if the option is a map key or a header.
	Symbol  Symbol
	Purpose Purpose
	Broker  string
	// Value, if set, is the only value with which the option has its purpose.
	Value string
	// Queue is the argument that names the declared queue, or NoArg.
	Queue int
	// Unit is the unit of an expiry.
	Unit time.Duration
}

type redeliveryTable struct {
	brokers map[string]Redelivery
	options []RetryOption
	byName  map[string][]RetryOption // string keys are in lower case
	err     error
}

var redelivery = sync.OnceValue(func() *redeliveryTable {
	t := &redeliveryTable{brokers: map[string]Redelivery{}, byName: map[string][]RetryOption{}}
	p := &problems{file: "redelivery.yaml"}
	for _, broker := range p.mapping(p.parseDocument(redeliveryFile), "the file") {
		var r Redelivery
		for _, v := range p.mapping(broker.value, broker.key) {
			switch purpose := Purpose(v.key); purpose {
			case "default":
				r.Default = RetryDefault(p.oneOf(v, string(RetryUnlimited), string(RetryThenDeadLetter), string(RetryThenDiscard)))
			case "assume-default":
				r.AssumeDefault = p.truth(v)
			case "after-nack":
				r.AfterNack = Delay(p.oneOf(v, string(NoDelay), string(Backoff)))
			case "after-error":
				r.AfterError = Delay(p.oneOf(v, string(NoDelay), string(Backoff)))
			case "counted":
				r.Counted = p.texts(v)
			case "keywords":
				r.Keywords = p.texts(v)
			case DeclaresQueue, AttachesQueue, DeliveryLimit, DeadLetter, DeadLetterKey, MessageExpiry, AttemptCount, RequeueResult, IdempotencyKey, MessageKey:
				for _, text := range p.texts(v) {
					o, err := parseRetryOption(text)
					if err != nil {
						p.add(v.line, "%s: %v", text, err)
					}
					o.Purpose, o.Broker = purpose, broker.key
					t.options, t.byName[o.Symbol.Name] = append(t.options, o), append(t.byName[o.Symbol.Name], o)
				}
			default:
				p.add(v.line, "unknown key %s", v.key)
			}
		}
		t.brokers[broker.key] = r
	}
	t.err = p.err()
	return t
})

// parseRetryOption parses a name, optionally followed by =value, #argument or *unit.
func parseRetryOption(text string) (o RetryOption, err error) {
	o.Queue = NoArg
	if i := strings.IndexAny(text, "=#*"); i >= 0 {
		switch suffix := text[i+1:]; text[i] {
		case '=':
			o.Value = suffix
		case '#':
			o.Queue, err = strconv.Atoi(suffix)
		case '*':
			o.Unit, err = time.ParseDuration(suffix)
		}
		text = text[:i]
	}
	if !strings.Contains(text, "/") {
		o.Symbol.Name = strings.ToLower(text)
		return o, err
	}
	// The names are exported, unlike the last element of a path such as nats.go.
	parts := strings.Split(text, ".")
	o.Symbol.Name, parts = parts[len(parts)-1], parts[:len(parts)-1]
	if last := len(parts) - 1; token.IsIdentifier(parts[last]) && token.IsExported(parts[last]) {
		o.Symbol.Type, parts = parts[last], parts[:last]
	}
	o.Symbol.Package = strings.Join(parts, ".")
	return o, err
}

// RedeliveryOf returns the description of a broker, or the zero value if there is none.
func RedeliveryOf(broker string) Redelivery { return redelivery().brokers[broker] }

// RetryOptions returns all options, and any error in their file.
func RetryOptions() ([]RetryOption, error) { return redelivery().options, redelivery().err }

// FindRetryOption returns the option with the given name in any major version of a
// package. If pkg is empty, name is a string key.
func FindRetryOption(pkg, name string) (RetryOption, bool) {
	if pkg == "" {
		name = strings.ToLower(name)
	}
	for _, o := range redelivery().byName[name] {
		want, _ := splitMajor(o.Symbol.Package)
		if got, _ := splitMajor(pkg); got == want {
			return o, true
		}
	}
	return RetryOption{}, false
}
