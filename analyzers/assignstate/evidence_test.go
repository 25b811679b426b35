package assignstate_test

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/deliverylint/deliverylint/analyzers/assignstate"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// ingresses holds, for each kind of handler, an import and the code that calls apply. A task
// has a method in its place.
var ingresses = map[string][2]string{
	"webhook": {"net/http", `func init() { http.HandleFunc("POST /webhook", webhook) }
		func webhook(w http.ResponseWriter, r *http.Request) {
			var e Event
			if json.NewDecoder(r.Body).Decode(&e) != nil || apply(e) != nil { w.WriteHeader(500) } }`},
	"queue": {"github.com/rabbitmq/amqp091-go", `func Run(ch *amqp091.Channel) {
		in, _ := ch.Consume("q", "", false, false, false, false, nil)
		for m := range in { if apply(decode(m.Body)) == nil { m.Ack(false) } else { m.Nack(false, true) } } }`},
	"kafka": {"github.com/segmentio/kafka-go", `func Run(ctx context.Context) {
		r := kafka.NewReader(kafka.ReaderConfig{GroupID: "g", Topic: "t"})
		for { m, _ := r.FetchMessage(ctx); if apply(decode(m.Value)) != nil { return }; r.CommitMessages(ctx, m) } }`},
	"job": {"github.com/hibiken/asynq", `func Run(mux *asynq.ServeMux) { mux.HandleFunc("t", work) }
		func work(_ context.Context, t *asynq.Task) error { return apply(decode(t.Payload())) }`},
	"task": {"github.com/hibiken/asynq", `type Worker struct{}
		func Run(mux *asynq.ServeMux) { mux.Handle("t", Worker{}) }`},
}

const evidenceProgram = `package p; import ("context"; "crypto/tls"; "database/sql"; "encoding/json"; %q); %s
%s
type Event struct{ ID, Kind, Value string; N int }
func decode(body []byte) (e Event) { json.Unmarshal(body, &e); return e }
var (db *sql.DB; _ context.Context; _ tls.Conn)`

// TestEvidence checks the programs of testdata/evidence.txtar with the real client libraries.
func TestEvidence(t *testing.T) {
	archive, err := txtar.ParseFile("testdata/evidence.txtar")
	if err != nil {
		t.Fatal(err)
	}
	files := map[string]string{}
	for i, f := range archive.Files {
		kind, _, _ := strings.Cut(f.Name, ":")
		src := strings.ReplaceAll(string(f.Data), "#", fmt.Sprintf("t%02d_", i))
		files[fmt.Sprint("v", i)] = fmt.Sprintf(evidenceProgram, ingresses[kind][0], src, ingresses[kind][1])
	}
	pass := check.NewPass(assignstate.Name, enginetest.BuildModule(t, "", files))
	assignstate.Run(pass)
	got := map[string]string{}
	for _, r := range pass.Results() {
		why := r.Reasons[0]
		got[fmt.Sprint(filepath.Base(r.Package), ":", r.Site.Line)] = fmt.Sprint(r.Verdict, " ", why.ID(), " ", why.Detail)
		if err := finding.Check(why.Detail); r.Verdict == verdict.Unsafe && err != nil {
			t.Error(err)
		}
	}
	for i, f := range archive.Files {
		for j, line := range strings.Split(string(f.Data), "\n") {
			result := got[fmt.Sprintf("v%d:%d", i, j+1)]
			_, want, marked := strings.Cut(line, "// want ")
			wantVerdict, text, _ := strings.Cut(want, " ")
			matches := strings.HasPrefix(result, wantVerdict) && strings.Contains(result, text)
			if !matches || !marked && strings.HasPrefix(result, "unsafe") {
				t.Errorf("%s: %s: got %q", f.Name, line, result)
			}
		}
	}
}

// TestActivities checks that the same write is a question in a workflow, and a finding elsewhere.
func TestActivities(t *testing.T) {
	const settings = "functions: {p.register: {kind: handler, func: 0, broker: %s, ack: return, on-error: redeliver}}"
	for broker, want := range map[string]string{"temporal": "contested-value", "amqp": "finding"} {
		checkReasons(t, fmt.Sprintf(settings, broker), `
			type Score struct{ ID, Value string }
			func register(func(Score) error)
			func Run() { register(keep) }
			func keep(s Score) error {
				_, err := db.Exec("UPDATE t SET c = $2 WHERE id = $1", s.ID, s.Value) // want `+want+`
				return err
			}`)
	}
}
