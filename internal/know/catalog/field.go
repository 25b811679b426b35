package catalog

import (
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
)

// field is a key of a mapping in a file: what its value may be, and where it goes.
// The strict reader and the JSON Schema for editors are both made from such tables.
type field[T any] struct {
	key, about string
	shape      schema
	put        func(p *problems, t *T, v pair)
}

// find is the field of a key.
func find[T any](table []field[T], key string) (field[T], bool) {
	for _, f := range table {
		if f.key == key {
			return f, true
		}
	}
	return field[T]{}, false
}

// readField reads one key by a table. prefix starts the message for an unknown key.
func readField[T any](p *problems, prefix string, v pair, t *T, table []field[T]) {
	if f, ok := find(table, v.key); ok {
		f.put(p, t, v)
		return
	}
	if strings.Contains(v.key, " ") { // no key has a space, so this is the rest of a value
		p.add(v.line, "%sunknown key %s; put a value that has a comma in quotes", prefix, v.key)
		return
	}
	keys := slicex.Map(table, func(f field[T]) string { return f.key })
	p.add(v.line, "%sunknown key %s (known: %s)", prefix, v.key, strings.Join(keys, ", "))
}

// readFields reads a mapping by a table.
func readFields[T any](p *problems, v pair, t *T, table []field[T]) {
	for _, one := range p.mapping(v.value, v.key) {
		readField(p, v.key+": ", one, t, table)
	}
}

// readScoped is like readFields, but also takes the keys only and except. It returns the
// packages that those leave.
func readScoped[T any](p *problems, what string, props []pair, t *T, table []field[T], packages []string) []string {
	for _, v := range props {
		if v.key == "only" || v.key == "except" {
			packages = p.restrict(v, packages)
		} else {
			readField(p, what+": ", v, t, table)
		}
	}
	return packages
}

func indexField[T any](key, about string, at func(*T) *int) field[T] {
	return field[T]{key, about, indexShape, func(p *problems, t *T, v pair) { *at(t) = p.index(v) }}
}

func truthField[T any](key, about string, at func(*T) *bool) field[T] {
	return field[T]{key, about, truthShape, func(p *problems, t *T, v pair) { *at(t) = p.truth(v) }}
}

func textField[T any](key, about string, at func(*T) *string) field[T] {
	return field[T]{key, about, textShape, func(p *problems, t *T, v pair) { *at(t) = p.text(v) }}
}

func wordField[T any, S ~string](key, about string, words []string, at func(*T) *S) field[T] {
	return field[T]{key, about, enum(words...), func(p *problems, t *T, v pair) { *at(t) = S(p.oneOf(v, words...)) }}
}

// entryFields are the keys of a function beside kind, only and except.
var entryFields = []field[Entry]{
	{"handle", "The value that the effect goes through: an argument, recv (a method's default) or none.", anyOf(indexShape, enum("recv", "none")),
		func(*problems, *Entry, pair) {}}, // set before, since others are compared with it
	{"result", "Which result carries the transaction, channel or bound value; none where the handle itself becomes it.", anyOf(indexShape, schema{"const": "none"}),
		func(p *problems, e *Entry, v pair) { e.Result = p.result(v) }},
	indexField("sql", "Which argument is the statement.", func(e *Entry) *int { return &e.SQL }),
	indexField("entity", "Which argument is the model, table or entity.", func(e *Entry) *int { return &e.Entity }),
	indexField("func", "Which argument is the function that is called or registered.", func(e *Entry) *int { return &e.Func }),
	indexField("topic", "Which argument is the topic, queue, subject or exchange.", func(e *Entry) *int { return &e.Topic }),
	indexField("key", "Which argument is the key.", func(e *Entry) *int { return &e.Key }),
	indexField("payload", "Which argument is the message.", func(e *Entry) *int { return &e.Payload }),
	indexField("text", "Which argument holds the text of the clause.", func(e *Entry) *int { return &e.Text }),
	indexField("expires", "Which argument is the topic on which the function sets an expiry, which marks it as a buffer.", func(e *Entry) *int { return &e.Expires }),
	indexField("requeue", "Which argument requests redelivery.", func(e *Entry) *int { return &e.Requeue }),
	indexField("tx-param", "Which parameter of the function is the transaction.", func(e *Entry) *int { return &e.TxParam }),
	indexField("ctx-param", "Which parameter of the function is the context that carries the transaction.", func(e *Entry) *int { return &e.CtxParam }),
	wordField("op", "How the write changes state.", ops(), func(e *Entry) *Op { return &e.Op }),
	wordField("action", "What a side effect does, which decides whether it needs an idempotency key.", actions(), func(e *Entry) *Action { return &e.Action }),
	truthField("autocommit", "The write is durable on return, even if a transaction is open.", func(e *Entry) *bool { return &e.Autocommit }),
	truthField("methods", "The handler may be a struct; each exported method is then a handler.", func(e *Entry) *bool { return &e.Methods }),
	truthField("retries", "The function may run more than once.", func(e *Entry) *bool { return &e.Retries }),
	wordField("confirm", "How the broker confirms a publish: sync (through the returned error), async or none.", confirms(), func(e *Entry) *string { return &e.Confirm }),
	truthField("transient", "The broker discards the message if no subscriber is connected.", func(e *Entry) *bool { return &e.Transient }),
	textField("recipient", "The payload field that addresses the message to a person.", func(e *Entry) *string { return &e.Recipient }),
	textField("broker", "kafka, amqp, nats and so on.", func(e *Entry) *string { return &e.Broker }),
	wordField("clause", "Which clause of the statement the text argument supplies.", clauses(), func(e *Entry) *string { return &e.Clause }),
	wordField("ack", "How a message is acknowledged: return (of a nil error), explicit (a call), auto (before the handler is done), offset, none.", acks(), func(e *Entry) *string { return &e.Ack }),
	wordField("on-error", "What happens to a message if its handler fails.", onErrors(), func(e *Entry) *string { return &e.OnError }),
}

// typeFields are the keys of a type beside only and except.
var typeFields = []field[TypeEntry]{
	wordField("class", "The role of the type: a pool, a tx, either, a message or a producer.", classes(), func(t *TypeEntry) *Class { return &t.Class }),
	textField("broker", "kafka, amqp, nats and so on.", func(t *TypeEntry) *string { return &t.Broker }),
}

// handlerFields are the keys of a handler type beside only and except.
var handlerFields = []field[HandlerType]{
	textField("interface", "The interface whose method is called with deliveries, as import/path.Interface.", func(h *HandlerType) *string { return &h.Interface }),
	textField("method", "The method.", func(h *HandlerType) *string { return &h.Method }),
	textField("param", "A type of parameter that marks the method, as import/path.Type.", func(h *HandlerType) *string { return &h.Param }),
	textField("broker", "kafka, amqp, nats and so on.", func(h *HandlerType) *string { return &h.Broker }),
	wordField("ack", "How a message is acknowledged.", acks(), func(h *HandlerType) *string { return &h.Ack }),
	wordField("on-error", "What happens to a message if its handler fails.", onErrors(), func(h *HandlerType) *string { return &h.OnError }),
}
