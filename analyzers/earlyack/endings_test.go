package earlyack_test

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/analyzers/earlyack"
	"github.com/deliverylint/deliverylint/analyzers/publishoutsidetx"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/query/settlement"
)

// A client is a consumer whose handler runs WORK for the message id. retry is its right answer to a failure.
type client struct{ imports, code, retry string }

const (
	amqpLoop = `func (s *S) Run(ctx context.Context, ch *amqp.Channel) {
		in, _ := ch.Consume("orders", "", false, false, false, false, nil)
		for d := range in { id := string(d.Body); WORK; d.Ack(%t) } }`
	listFailure = `res.BatchItemFailures = append(res.BatchItemFailures, events.SQSBatchItemFailure{ItemIdentifier: m.MessageId}); continue`
)

var clients = map[string]client{
	"amqp":       {`amqp "github.com/rabbitmq/amqp091-go"`, fmt.Sprintf(amqpLoop, false), `d.Nack(false, true); continue`},
	"amqp/multi": {`amqp "github.com/rabbitmq/amqp091-go"`, fmt.Sprintf(amqpLoop, true), `d.Nack(false, true); continue`},
	"jetstream": {`"github.com/nats-io/nats.go/jetstream"`, `func (s *S) Run(ctx context.Context, js jetstream.JetStream) {
		c, _ := js.CreateOrUpdateConsumer(ctx, "ORDERS", jetstream.ConsumerConfig{Durable: "saver", AckPolicy: jetstream.AckExplicitPolicy})
		c.Consume(func(m jetstream.Msg) { id := string(m.Data()); WORK; m.Ack() }) }`, `m.Nak(); return`},
	"asynq": {`"github.com/hibiken/asynq"`, `func (s *S) Run(mux *asynq.ServeMux) { mux.HandleFunc("order", s.handle) }
		func (s *S) handle(ctx context.Context, t *asynq.Task) error { id := string(t.Payload()); WORK; return nil }`, `return err`},
	"gin": {`"io"; "github.com/gin-gonic/gin"; "github.com/stripe/stripe-go/v82/webhook"`,
		`func (s *S) Run() { r := gin.New(); r.POST("/webhooks/stripe", s.handle); r.Run() }
		func (s *S) handle(c *gin.Context) {
			ctx := c.Request.Context()
			body, _ := io.ReadAll(c.Request.Body)
			e, err := webhook.ConstructEvent(body, c.GetHeader("Stripe-Signature"), "secret")
			if err != nil { c.Status(400); return }
			id := e.ID; WORK; c.JSON(200, "ok") }`, `c.JSON(500, "no"); return`},
	"kafka": {``, `func (s *S) Run(ctx context.Context, r *kafka.Reader) {
		for { m, err := r.FetchMessage(ctx); if err != nil { return }; id := string(m.Key); WORK; r.CommitMessages(ctx, m) } }`, `return`},
	"lambda": {`"github.com/aws/aws-lambda-go/events"; "github.com/aws/aws-lambda-go/lambda"`, `func (s *S) Run() { lambda.Start(s.handle) }
		func (s *S) handle(ctx context.Context, e events.SQSEvent) (events.SQSEventResponse, error) {
			var res events.SQSEventResponse
			for _, m := range e.Records { id := m.Body; WORK }
			return res, nil }`, listFailure},
}

// endings holds what a handler may do after a call has failed, and what becomes of the message.
var endings = []struct {
	client, code string
	fate         settlement.Fate
}{
	{"amqp", `d.Nack(false, true); continue`, settlement.Redelivered},
	{"amqp", `d.Nack(false, !d.Redelivered); continue`, settlement.Redelivered},
	{"amqp", `d.Nack(false, s.requeue); continue`, settlement.Redelivered},
	{"amqp", `continue`, settlement.Redelivered},
	{"amqp", `d.Nack(false, temporary(err)); continue`, settlement.Unknown},
	{"amqp", `d.Nack(false, false); continue`, settlement.Discarded},
	{"amqp", `d.Ack(false); continue`, settlement.Acknowledged},
	{"amqp/multi", `continue`, settlement.Acknowledged},

	{"jetstream", `m.Nak(); return`, settlement.Redelivered},
	{"jetstream", `return`, settlement.Redelivered},
	{"jetstream", `if temporary(err) { m.Nak() } else { m.Term() }; return`, settlement.Unknown},
	{"jetstream", `m.Term(); return`, settlement.Discarded},
	{"jetstream", ``, settlement.Acknowledged},

	{"asynq", `return err`, settlement.Redelivered},
	{"asynq", `return fmt.Errorf("%v: %w", err, asynq.SkipRetry)`, settlement.Discarded},
	{"asynq", `return asynq.RevokeTask`, settlement.Acknowledged},
	{"asynq", `return nil`, settlement.Acknowledged},

	{"gin", `c.JSON(500, "no"); return`, settlement.Redelivered},
	{"gin", `c.JSON(400, "no"); return`, settlement.Redelivered},
	{"gin", `c.JSON(200, "no"); return`, settlement.Acknowledged},
	{"gin", `c.Status(500)`, settlement.Acknowledged},
	{"gin", `c.Error(err); return`, settlement.Acknowledged},
	{"gin", `return`, settlement.Acknowledged},

	{"kafka", `return`, settlement.Redelivered},
	{"kafka", `continue`, settlement.Acknowledged},

	{"lambda", listFailure, settlement.Redelivered},
	{"lambda", `return res, err`, settlement.Redelivered},
	{"lambda", `continue`, settlement.Acknowledged},
	{"lambda", `break`, settlement.Acknowledged},
}

// program returns a package in which the given calls follow each other, and the last one fails with ending.
func (c client) program(ending string, calls ...string) string {
	var work []string
	for i, call := range calls {
		onError := c.retry
		if i == len(calls)-1 {
			onError = ending
		}
		work = append(work, fmt.Sprintf("if err := s.%s(ctx, id); err != nil { log.Print(err); %s }", call, onError))
	}
	return `package p
		import ("context"; "database/sql"; "errors"; "fmt"; "log"; "github.com/segmentio/kafka-go"; ` + c.imports + `)
		var _ = fmt.Errorf
		type S struct { db *sql.DB; w *kafka.Writer; requeue bool }
		func (s *S) save(ctx context.Context, id string) error {
			_, err := s.db.ExecContext(ctx, "INSERT INTO orders (id) VALUES ($1) ON CONFLICT (id) DO NOTHING", id); return err }
		func (s *S) announce(ctx context.Context, id string) error {
			return s.w.WriteMessages(ctx, kafka.Message{Topic: "orders.saved", Key: []byte(id)}) }
		func temporary(err error) bool { return errors.Is(err, context.DeadlineExceeded) }
		` + strings.Replace(c.code, "WORK", strings.Join(work, "\n"), 1)
}

// TestEndings checks that the rules agree on whether a message comes again. Each ending follows a
// failed write in one program, which earlyack judges, and a failed publish after that write in another,
// which publishoutsidetx judges.
func TestEndings(t *testing.T) {
	programs := map[string]string{}
	for i, e := range endings {
		programs[fmt.Sprint("write", i)] = clients[e.client].program(e.code, "save")
		programs[fmt.Sprint("publish", i)] = clients[e.client].program(e.code, "save", "announce")
	}
	prog := enginetest.BuildModule(t, "", programs)
	acks, publishes := worstVerdicts(prog, earlyack.Name, earlyack.Run), worstVerdicts(prog, publishoutsidetx.Name, publishoutsidetx.Run)

	fates, messages := map[string]settlement.Fate{}, settlement.NewEvaluator(prog.Program, prog.Recovery)
	for f, n := range prog.IR.Calls() {
		if strings.HasSuffix(n.Text, "ExecContext") {
			fates[filepath.Base(f.Package)] = messages.AfterFailure([]ir.Call{{Func: f, Node: n}})
		}
	}

	// To give a message up may be the intent of its handler, but still loses the event of a write.
	verdicts := map[settlement.Fate]struct{ ack, publish verdict.Verdict }{
		settlement.Redelivered:  {verdict.Safe, verdict.Safe},
		settlement.Unknown:      {verdict.Unknown, verdict.Unknown},
		settlement.Discarded:    {verdict.Unknown, verdict.Unsafe},
		settlement.Acknowledged: {verdict.Unsafe, verdict.Unsafe},
	}
	for i, e := range endings {
		write, publish, want := fmt.Sprint("write", i), fmt.Sprint("publish", i), verdicts[e.fate]
		if fates[write] != e.fate {
			t.Errorf("%s, %s: got the fate %d, want %d", e.client, e.code, fates[write], e.fate)
		}
		if got, ok := acks[write]; !ok || got != want.ack {
			t.Errorf("%s, %s: earlyack says %v, want %v", e.client, e.code, got, want.ack)
		}
		if got, ok := publishes[publish]; !ok || got != want.publish {
			t.Errorf("%s, %s: publishoutsidetx says %v, want %v", e.client, e.code, got, want.publish)
		}
	}
}

// worstVerdicts runs a rule, and returns the worst verdict in each directory.
func worstVerdicts(prog *engine.Result, rule string, run func(*check.Pass)) map[string]verdict.Verdict {
	pass := check.NewPass(rule, prog)
	run(pass)
	order := []verdict.Verdict{verdict.Safe, verdict.Unknown, verdict.Unsafe}
	worst := map[string]verdict.Verdict{}
	for _, r := range pass.Results() {
		dir := filepath.Base(filepath.Dir(r.Site.Filename))
		if old, ok := worst[dir]; !ok || slices.Index(order, r.Verdict) > slices.Index(order, old) {
			worst[dir] = r.Verdict
		}
	}
	return worst
}

// A handler's work need not be in a database, and its loop need not be in the function that acknowledges.
func TestUncommonConsumers(t *testing.T) {
	spool := func(body string) string {
		return `package p
			import ("os"; amqp "github.com/rabbitmq/amqp091-go")
			func spool(d amqp.Delivery) error { return os.WriteFile(d.MessageId, d.Body, 0o600) }
			func Run(ch *amqp.Channel) { in, _ := ch.Consume("in", "", false, false, false, false, nil); for d := range in { ` + body + ` } }`
	}
	partition := func(onError string) string {
		return `package p
			import ("database/sql"; "github.com/IBM/sarama")
			type Reader struct { db *sql.DB; part sarama.PartitionConsumer; offsets sarama.PartitionOffsetManager }
			func (r *Reader) store(m *sarama.ConsumerMessage) error {
				if _, err := r.db.Exec("DELETE FROM carts WHERE id = $1", m.Key); err != nil { return err }
				r.offsets.MarkOffset(m.Offset+1, "")
				return nil
			}
			func (r *Reader) Run() { for m := range r.part.Messages() { if err := r.store(m); err != nil { ` + onError + ` } } }`
	}
	const pipeline = `package p
		import ("context"; "database/sql"; "errors"; amqp "github.com/rabbitmq/amqp091-go")
		type item struct { id string; tag uint64 }
		func decode(ch *amqp.Channel) <-chan item {
			out := make(chan item)
			go func() {
				in, _ := ch.Consume("in", "", false, false, false, false, nil)
				for d := range in { out <- item{d.MessageId, d.DeliveryTag} }
			}()
			return out
		}
		func Run(ch *amqp.Channel, db *sql.DB) {
			for it := range decode(ch) {
				if _, err := db.Exec("DELETE FROM carts WHERE id = $1", it.id); errors.Is(err, context.Canceled) { return }
				ch.Ack(it.tag, false)
			}
		}`
	tests := map[string]struct {
		src  string
		want verdict.Verdict
	}{
		"fileFirst": {spool(`if spool(d) != nil { d.Nack(false, true); continue }; d.Ack(false)`), verdict.Safe},
		"ackFirst":  {spool(`d.Ack(false); if spool(d) != nil { println() }`), verdict.Unknown},
		"pipeline":  {pipeline, verdict.Unsafe},
		"stops":     {partition(`return`), verdict.Safe},
		"readsOn":   {partition(`println()`), verdict.Unsafe},
	}
	programs := map[string]string{}
	for name, test := range tests {
		programs[name] = test.src
	}
	verdicts := worstVerdicts(enginetest.BuildModule(t, "", programs), earlyack.Name, earlyack.Run)
	for name, test := range tests {
		if got, ok := verdicts[name]; !ok || got != test.want {
			t.Errorf("%s: got %v, want %v", name, got, test.want)
		}
	}
}
