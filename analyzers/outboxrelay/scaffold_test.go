package outboxrelay_test

import (
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/analyzers/outboxrelay"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
	"github.com/deliverylint/deliverylint/internal/fix/scaffold"
)

// ownPublisher is the part of a service that a generated package without a publisher needs.
const ownPublisher = `package outbox
import ("context"; "github.com/nats-io/nats.go/jetstream")
type Bus struct{ JS jetstream.JetStream }
func (b Bus) Publish(ctx context.Context, m Message) error { _, err := b.JS.Publish(ctx, m.Topic, m.Payload); return err }
func Start(ctx context.Context, r *Relay, js jetstream.JetStream) { r.pub = Bus{js}; go r.RUN(ctx) }`

// A generatedRelay is what scaffold or a fix writes. If old is set, new replaces it and breaks the relay.
type generatedRelay struct {
	spec     scaffold.Spec
	old, new string
}

func generatedRelays() map[string]generatedRelay {
	all := map[string]generatedRelay{}
	outbox := func(db, driver, broker string) scaffold.Spec {
		return scaffold.Spec{Kind: "outbox", Package: "outbox", DB: db, Driver: driver, Broker: broker}
	}
	core := func(db, driver string) scaffold.Spec {
		spec := outbox(db, driver, "custom")
		spec.Core = true
		return spec
	}
	for _, db := range scaffold.DBs() {
		for _, driver := range scaffold.Drivers() {
			if spec := outbox(db, driver, "nats"); spec.Check() == nil {
				all[db+"_"+driver] = generatedRelay{spec: spec}
				all[db+"_"+driver+"_core"] = generatedRelay{spec: core(db, driver)}
			}
		}
	}
	for _, broker := range scaffold.Brokers() {
		all[broker] = generatedRelay{spec: outbox("postgres", "sql", broker)}
	}
	nats, small := outbox("postgres", "sql", "nats"), core("postgres", "sql")
	for name, broken := range map[string]generatedRelay{
		"goeson":        {nats, "r.judge(w, err)\n\t\t\t\t\treturn", "r.judge(w, err)"},
		"hideserror":    {nats, "began.UnixNano())\n\t}\n\treturn err", "began.UnixNano())\n\t}\n\treturn nil"},
		"timeoutissent": {nats, "result <- errTimeout", "result <- nil"},
		"lateissent":    {nats, "r.judge(&w, <-result); w.sent", "r.judge(&w, <-result); w.loaded"},
		"allaresent":    {nats, "w.sent, w.err = err == nil, err", "w.sent, w.err = true, err"},
		"marksbatch":    {nats, "\tif len(sent) == 0 {", "sent = nil\nfor _, w := range rows { sent = append(sent, w.position) }\nif len(sent) == 0 {"},
		"marksrange":    {nats, "position = ANY(ARRAY(SELECT unnest($1::bigint[])))", "position <= (SELECT max(p) FROM unnest($1::bigint[]) p)"},
		"dropserror":    {nats, "_, err := p.js.PublishMsg(ctx, msg, jetstream.WithRetryAttempts(0))\n\treturn err", "p.js.PublishMsg(ctx, msg)\nreturn nil"},
		"ignoresnack":   {outbox("postgres", "sql", "amqp"), "if !acked {", "if _ = acked; false {"},
		"mysqlrange":    {outbox("mysql", "sql", "nats"), "retry_at = NULL WHERE position IN (%s)", "retry_at = NULL WHERE position <= GREATEST(0, %s)"},
		"failuremarks":  {nats, "SET last_error = $1,", "SET published_at = now(), last_error = $1,"},
		"hidespanic":    {nats, `err = fmt.Errorf("the publisher panicked: %v", cause)`, "fmt.Println(cause)"},
		"marksunloaded": {nats, "if !w.loaded || ctx.Err() != nil {\n\t\t\t\t\treturn\n\t\t\t\t}\n\t\t\t\tif err", "if !w.loaded {} else if err"},
		"onlycloses":    {outbox("postgres", "sql", "amqp"), "return errors.Join(err, c.ch.Close())", "return c.ch.Close()"},
		"noproducer":    {outbox("postgres", "sql", "sarama"), "s.acquire()\n\tif err != nil {\n\t\treturn err", "s.acquire()\nif err != nil {\nreturn nil"},
		"coregoeson":    {small, "cause != nil {\n\t\t\terr = r.handleFailure(ctx, db, turn, row, m, cause)\n\t\t} else {", "cause != nil { r.handleFailure(ctx, db, turn, row, m, cause) }\n{"},
		"corehides":     {small, "return r.pub.Publish(ctx, m)", "r.pub.Publish(ctx, m)\nreturn nil"},
	} {
		all[name] = broken
	}
	return all
}

// TestSlowGeneratedRelays checks that each generated relay is safe, and that no broken one is.
func TestSlowGeneratedRelays(t *testing.T) {
	relays, sources := generatedRelays(), map[string]string{}
	for name, r := range relays {
		files, err := scaffold.Render(r.spec)
		if err != nil {
			t.Fatal(err)
		}
		isEdited := false
		for _, f := range files {
			text := string(f.Data)
			if strings.HasSuffix(f.Name, "_test.go") {
				continue
			}
			if r.old != "" && strings.Contains(text, r.old) {
				text, isEdited = strings.Replace(text, r.old, r.new, 1), true
			}
			sources[path.Join(name, f.Name)] = text
		}
		if r.old != "" && !isEdited {
			t.Errorf("%s: the generated code lacks %q", name, r.old)
		}
		if r.spec.Core {
			sources[path.Join(name, "bus.go")] = strings.Replace(ownPublisher, "RUN", "RunInOrder", 1)
		} else if r.spec.Broker == "custom" {
			sources[path.Join(name, "bus.go")] = strings.Replace(ownPublisher, "RUN", "Run", 1)
		}
	}
	pass := defaultPass(&enginetest.Program{Result: enginetest.BuildModule(t, "", sources)})
	outboxrelay.Run(pass)
	sites := relaySites(pass.Results())
	for name, r := range relays {
		own := sites[name]
		isSafe := hasCode(own, verdict.MarkAfterPublish) && !slices.ContainsFunc(own, func(r verdict.Result) bool { return r.Verdict != verdict.Safe })
		if len(own) == 0 || isSafe != (r.old == "") {
			t.Errorf("%s: %s", name, describe(own))
		}
	}
}
