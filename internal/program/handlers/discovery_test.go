package handlers_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

const creditFunc = `
func credit(id string) error { _, err := db.Exec("UPDATE accounts SET cents = cents + 1 WHERE id = $1", id); return err }`

// TestDiscovery checks which functions are handlers. The name of a case is the function.
func TestDiscovery(t *testing.T) {
	handlers := func(t *testing.T, src string) (symbols []string) {
		p := enginetest.Build(t, src+creditFunc)
		for _, symbol := range p.IR.Order {
			if _, ok := p.Handlers.HandlerFor(symbol); ok {
				symbols = append(symbols, symbol)
			}
		}
		return symbols
	}
	for name, src := range map[string]string{
		"p.reflected": `
type entry struct{ fn any }
var table = map[string]entry{}
func register(name string, fn any) { table[name] = entry{fn} }
func reflected(id string) error { return credit(id) }
func other() error { return nil }
func start() { register("a", <<reflected~other>>) }
func consume() {
	deliveries, _ := ch.Consume("q", "", false, false, false, false, nil)
	for d := range deliveries { reflect.ValueOf(table[d.MessageId].fn).Call(nil); d.Ack(false) }
}`,
		"p.job": `
func job(j *<<sqljobs~memjobs>>.Job) error { return credit(j.ID) }
func start() { <<sqljobs~memjobs>>.Register("credit", job) }`,
		"p.notMigration": `
func notMigration(<<*sqljobs.Record~*sql.Tx>>) error { return credit("house") }
func start() { sqljobs.RegisterFunc(notMigration) }`,
		"p.notEndpoint": `
func notEndpoint(*sqljobs.<<Record~Call>>) error { return credit("house") }
func start() { sqljobs.RegisterFunc(notEndpoint) }`,
		"p.process": `
func find() (id <<string~int>>, err error) { return id, db.QueryRow("SELECT id FROM accounts").Scan(&id) }
func process(id string) error { return credit(id) }
func start() { (&sqljobs.Loop[<<string~int>>, string]{Find: find, Run: process}).Setup() }`,
		"(p.worker).Process": `
type worker struct{}
func (worker) Claim() (id <<string~int>>, err error) { return id, db.QueryRow("SELECT id FROM accounts").Scan(&id) }
func (worker) Process(id string) error { return credit(id) }
func start() { sqljobs.New[<<string~int>>](worker{}) }`,
		"p.fetching": `
func fetching(r sqljobs.<<Reader~Browser>>) {
	for { records, _ := r.Fetch(); for _, record := range records { credit(record.ID) } }
}`,
		"p.pulling": `
var queues []<-chan amqp.Delivery
func pull() (ids []string) {
	for _, q := range queues {
		if d := <-q; d.MessageId == "" { d.Nack(false, false) } else { ids = append(ids, d.MessageId) }
	}
	return ids
}
func pulling() { for { for _, id := range pull() { <<credit~println>>(id) } } }`,
		"p.pushed": `
func pushed(id string) (consumer.ConsumeResult, error) { return consumer.ConsumeSuccess, credit(id) }
func start() { c, _ := consumer.NewPushConsumer(); c.Subscribe("orders", nil, <<pushed~nil>>) }`,
		"p.subscribe$1": `
func run(id string, handle func(string) error) error { return handle(id) }
func subscribe(id string) error { return <<consume~run>>(id, func(id string) error { return credit(id) }) }
func consume(queue string, handle func(string) error) error {
	deliveries, _ := ch.Consume(queue, "", false, false, false, false, nil)
	for d := range deliveries { if <<handle~subscribe>>(d.MessageId) == nil { d.Ack(false) } }
	return nil
}`,
		"p.batches": `
var deliveries <-chan amqp.Delivery
func fetch() (ids []string) {
	for len(ids) < 10 { d := <-deliveries; ids = append(ids, d.MessageId)<<~; credit(d.MessageId)>> }
	return ids
}
func batches() {
	for { for _, id := range fetch() { credit(id) } }
}`,
		"(p.store).add": `
type store struct{}
func (store) add(id string) error { return credit(id) }
type pool struct{ ids chan string; run func(string) error }
func newPool() *pool { return &pool{make(chan string), store{}.add} }
func (p *pool) work() { for id := range p.ids { p.run(id) } }
func (p *pool) consume() {
	deliveries, _ := ch.Consume("q", "", false, false, false, false, nil)
	for d := range deliveries { p.ids <- <<d.MessageId~"tick">>; d.Ack(false) }
}`,
		"p.runJob": `
type Job struct{ ID, Account string }
func lease() *Job {
	var j Job
	db.QueryRow("UPDATE jobs SET attempts = attempts + 1 WHERE id = (SELECT id FROM jobs FOR UPDATE SKIP LOCKED) RETURNING id, account").Scan(&j.ID, &j.Account)
	return &j
}
func runJob(j *Job) error {
	db.Exec("INSERT INTO <<payouts~job_logs>> (account) VALUES ($1)", j.Account)
	_, err := db.Exec("DELETE FROM jobs WHERE id = $1", j.ID)
	return err
}
func work() {
	for { if runJob(lease()) != nil { return } }
}`,
	} {
		enginetest.NearMiss(t, name, src, handlers)
	}
}

// TestReach checks which functions run during a delivery. The name of a case is the function.
func TestReach(t *testing.T) {
	reached := func(t *testing.T, src string) (symbols []string) {
		p := enginetest.Build(t, src+creditFunc)
		for _, symbol := range p.IR.Order {
			if p.Handlers.Reaches(symbol) {
				symbols = append(symbols, symbol)
			}
		}
		return symbols
	}
	for name, src := range map[string]string{
		"p.seed": `
func seed() { credit("house") }
func consume() {
	<<~seed()>>
	deliveries, _ := ch.Consume("q", "", false, false, false, false, nil)
	for d := range deliveries { credit(d.MessageId); <<seed()~>>; d.Ack(false) }
}`,
		"p.flush": `
var size int
func flush(ids []string) { credit(ids[0]) }
func consume() {
	deliveries, _ := ch.Consume("q", "", false, false, false, false, nil)
	for {
		var ids []string
		<<~flush(ids)>>
		for range size { d := <-deliveries; ids = append(ids, d.MessageId); d.Ack(false) }
		<<flush(ids)~>>
	}
}`,
		"p.work": `
func work(ids chan string) { <<for id := range ids { credit(id) }~credit("house")>> }
func consume() {
	ids := make(chan string)
	go work(ids)
	deliveries, _ := ch.Consume("q", "", false, false, false, false, nil)
	for d := range deliveries { ids <- d.MessageId; d.Ack(false) }
}`,
	} {
		enginetest.NearMiss(t, name, src, reached)
	}
}

func TestOrderOfDeclarations(t *testing.T) {
	const (
		fetch  = `func fetch() amqp.Delivery { return <-queue }`
		handle = `func handle(d amqp.Delivery) { credit(d.MessageId); d.Ack(false) }`
	)
	for name, funcs := range map[string][]string{
		"ack in a handler": {`func once() { handle(fetch()) }`, fetch, handle},
		"ack in a loop": {
			`func skipFirst() { println(fetch().MessageId); rest() }`, fetch,
			`func rest() { for { d := fetch(); credit(d.MessageId); d.Ack(false) } }`,
		},
		"loop that starts workers": {
			`func feed(in <-chan amqp.Delivery) { for range 4 { go work() }; for d := range in { queue <- d } }`,
			`func work() { for d := range queue { credit(d.MessageId); d.Ack(false) } }`,
		},
	} {
		find := func() (found []string) {
			p := enginetest.Build(t, "var queue chan amqp.Delivery\n"+strings.Join(funcs, "\n")+creditFunc)
			for symbol := range p.Handlers.AllRoots() {
				found = append(found, symbol)
			}
			for symbol := range p.Handlers.AllDelegates() {
				found = append(found, "delegate "+symbol)
			}
			return found
		}
		forward := find()
		slices.Reverse(funcs)
		if backward := find(); len(forward) == 0 || !slices.Equal(forward, backward) {
			t.Errorf("%s: the handlers are %q, and in reverse order %q", name, forward, backward)
		}
	}
}
