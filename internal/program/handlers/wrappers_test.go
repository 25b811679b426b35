package handlers_test

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
)

// listed returns the functions that the handlers command lists.
func listed(t *testing.T, src string) (symbols []string) {
	p := enginetest.Build(t, src+creditFunc)
	for _, symbol := range p.IR.Order {
		if _, ok := p.Handlers.HandlerFor(symbol); ok || p.Handlers.IsDelegate(symbol) {
			symbols = append(symbols, symbol)
		}
	}
	return symbols
}

// consuming returns a function that runs body for each delivery d.
func consuming(params, body string) string {
	return `
func consume(` + params + `) {
	deliveries, _ := ch.Consume("q", "", false, false, false, false, nil)
	for d := range deliveries { ` + body + `; d.Ack(false) }
}`
}

// TestWrappedHandlers checks which functions are listed. The name of a case is the function.
func TestWrappedHandlers(t *testing.T) {
	for name, src := range map[string]string{
		"p.built": `
type handler func(string) error
func built(id string) error { return credit(id) }
func other(id string) error { return nil }
func builder(h handler) func() handler { return func() handler { return h } }
func start() { consume(builder(<<built~other>>)); consume(func() handler { return other }) }` +
			consuming("build func() handler", "build()(d.MessageId)"),
		"p.chained": `
type handler func(string) error
func chained(id string) error { return credit(id) }
func other(id string) error { return nil }
func logged(next handler) handler { return func(id string) error { println(); return next(id) } }
func start(h handler, all ...func(handler) handler) { consume(all[0](h)) }
func main() { start(<<chained~other>>, logged); start(other, logged) }` + consuming("h handler", "h(d.MessageId)"),
		"p.debit": `
func debit(id string) error { return credit(id) }
func refund(id string) error { return credit(id) }
func apply(kind, id string) error {
	switch kind {
	case "paid": return debit(id)
	case "refunded": return <<refund~debit>>(id)
	}
	return nil
}` + consuming("", "apply(string(d.Body), d.MessageId)"),
		"(p.paid).Apply": `
type applier interface{ Apply(id string) error }
type (paid struct{}; refunded struct{})
func (paid) Apply(id string) error { return credit(id) }
func (refunded) Apply(id string) error { return credit(id) }
var all, one = map[string]applier{"a": paid{}, "b": refunded{}}, applier(paid{})` +
			consuming("", "<<all[d.MessageId]~one>>.Apply(d.MessageId)"),
		"p.callback": `
func callback(id string, cause <<any~error>>) error { return credit(id) }
var table = map[string]func(string, <<any~error>>) error{"a": callback}` + consuming("", `table["a"](d.MessageId, nil)`),
		"p.subscribed": `
func subscribed(l housebus.Letter) error { return credit(l.ID) }
func start() { housebus.<<Subscribe~Watch>>(context.Background(), subscribed) }`,
		"p.configured": `
func configured(l housebus.Letter) error { return credit(l.ID) }
func start() { housebus.NewConsumer(housebus.Config{<<Handler~Filter>>: configured}) }`,
		"(p.object).Handle": `
type object struct{}
func (object) Handle(l housebus.Letter) error { return credit(l.ID) }
func start() { <<housebus.Consume(object{})~>> }`,
		"p.fetching": `
func fetching() { for { credit(housebus.<<Fetch~FetchReceipt>>().ID) } }`,
		"p.once": `
type item struct{ id string; done func(bool) error }
var deliveries <-chan amqp.Delivery
func take() item { d := <-deliveries; return item{d.MessageId, d.Ack} }
func once() { it := take(); credit(it.id); <<it.done(false)~>> }`,
		"p.draining": `
func draining(letters chan *housebus.<<Letter~Receipt>>) { for l := range letters { credit(l.ID) } }`,
		"p.boxed": `
type letter interface{ ID() string }
type box struct{ d <<amqp.Delivery~string>> }
func (b box) ID() string { return "" }
var letters = make(chan letter)
func boxed() { for l := range letters { credit(l.ID()) } }` + consuming("", "letters <- box{d<<~.MessageId>>}"),
		"p.forwarding": `
var outgoing = make(chan amqp.Delivery)
func forwarding() { for m := range outgoing { ch.Publish("", "q", false, false, amqp.Publishing{Body: m.Body}) } }
func send(<<m amqp.Delivery~>>) { outgoing <- <<m~amqp.Delivery{}>> }`,
		"p.second": `
var parsed, checked = make(chan string), make(chan string)
func first(id string, out chan string) { out <- id }
func second(id string) { credit(id) }
func check(in, out chan string) { for id := range in { first(id, out) } }
func store(in chan string) { for id := range in { second(id) } }
func start() { go check(parsed, checked); go store(checked) }` + consuming("", `parsed <- <<d.MessageId~"tick">>`),
	} {
		enginetest.NearMiss(t, name, src, listed)
	}
}

// TestSharedHelper checks that a helper runs only the callbacks that a handler gives it.
func TestSharedHelper(t *testing.T) {
	for name, helper := range map[string]string{
		"layers": `
func run(f func() error) error { return f() }
func retry(f func() error) error { return run(func() error { return f() }) }
func inTx(f func() error) error { return retry(f) }
func apply(id string) error { return inTx(func() error { return credit(id) }) }
func signUp() error { return inTx(func() error { return foreign() }) }`,
		"options": `
type options struct{ action func() error }
func run(o *options) error { return o.action() }
func apply(id string) error { return run(&options{action: func() error { return credit(id) }}) }
func signUp() error { return run(&options{action: foreign}) }`,
	} {
		p := enginetest.Build(t, helper+creditFunc+consuming("", "apply(d.MessageId)")+`
func foreign() error { _, err := db.Exec("INSERT INTO users (name) VALUES ('a')"); return err }`)
		if !p.Handlers.Reaches("p.credit") || p.Handlers.Reaches("p.foreign") {
			t.Errorf("%s: reaches credit %v and foreign %v, want only credit", name, p.Handlers.Reaches("p.credit"), p.Handlers.Reaches("p.foreign"))
		}
	}
}

func TestModeBehindMiddleware(t *testing.T) {
	const declarations = `
func job(*asynq.Task) error { return credit("") }
func final(next asynq.Func) asynq.Func {
	return func(t *asynq.Task) error { if next(t) != nil { return asynq.SkipRetry }; return nil }
}
func detached(next asynq.Func) asynq.Func { return func(t *asynq.Task) error { go next(t); return nil } }
func retried(next func(*asynq.Task) error) {
	in, _ := ch.Consume("q", "", true, false, false, false, nil)
	for d := range in { for range 3 { if next(decode(d.Body)) == nil { break } } }
}
func decode(body []byte) (t *asynq.Task) { codec.Unmarshal(body, &t); return t }
`
	for setup, want := range map[string]string{
		`mux.HandleFunc("a", job)`:                                 "return redeliver",
		`mux.Use(final); mux.HandleFunc("a", job)`:                 "return drop",
		`asynq.NewServeMux().Use(final); mux.HandleFunc("a", job)`: "return redeliver",
		`mux.HandleFunc("a", final(job))`:                          "return drop",
		`mux.HandleFunc("a", detached(job))`:                       "auto redeliver",
		`retried(job)`:                                             "auto redeliver",
	} {
		p := enginetest.Build(t, declarations+`func start() { mux := asynq.NewServeMux(); _ = mux; `+setup+` }`+creditFunc)
		if h, _ := p.Handlers.HandlerFor("p.job"); h.Ack+" "+h.OnError != want {
			t.Errorf("%s: the mode is %q, %q; want %s", setup, h.Ack, h.OnError, want)
		}
	}
}

func TestMessageDecodedByReflection(t *testing.T) {
	p := enginetest.Build(t, creditFunc+consuming("", `
		box := reflect.New(nil)
		codec.Unmarshal(d.Body, box.Interface())
		credit(box.Elem().Interface().(string))`))
	call := p.Call("p.consume", "credit")
	if got := valueflow.NewTracer(p.Values).OfArgs(call.Func, call.Node); !got.Has(ir.FromMessage) {
		t.Errorf("the argument comes from %v, want the message", got)
	}
}
