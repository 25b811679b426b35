package analysistest

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint"
	"github.com/deliverylint/deliverylint/internal/fix/scaffold"
)

// exampleHost declares what the examples of plans leave to their reader.
const exampleHost = `package main

import (
	"context"
	"database/sql"

	"github.com/nats-io/nats.go/jetstream"
)

type Order struct{ ID, Status string; EventVersion int64 }

type Event struct{ MessageID, Account, Order, Status string; Amount, Version int64 }

var js jetstream.JetStream

func send(ctx context.Context, topic string, key, payload []byte) error {
	_, err := js.Publish(ctx, topic, payload)
	return err
}

var holds *sql.DB

func handle(ctx context.Context, body []byte) error {
	_, err := holds.ExecContext(ctx, "DELETE FROM holds WHERE id = $1", body)
	return err
}
`

// exampleFuncs says how a program calls each function of an example, and which call in it a rule must find safe.
var exampleFuncs = []struct{ name, args, rule, line string }{
	{"placeOrder", `ctx, "", nil`, "publishoutsidetx", `Enqueue|InsertTx|NewPublisher|insertMessage|messages\.InsertOne`},
	{"relay", "ctx", "", ""},
	{"consume", "ctx", "earlyack", `Ack\(|CommitMessages`},
	{"credit", "", "missinginbox", "balance"}, // a function without arguments here is a handler
	{"settle", "", "missinginbox", "balance"},
	{"setStatus", "", "assignstate", "event_version|UpdateItem"},
}

// TestRepairExamples makes a program of each example that plans quote, and analyzes it with the real libraries.
func TestRepairExamples(t *testing.T) {
	const examples = "../internal/fix/plan/_examples/"
	dir := t.TempDir()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	read := func(name string) string {
		text, err := os.ReadFile(name)
		must(err)
		return string(text)
	}
	write := func(name, text string) {
		must(os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o777))
		must(os.WriteFile(filepath.Join(dir, name), []byte(text), 0o666))
	}
	write("go.mod", read("testdata/go.mod"))
	write("go.sum", read("testdata/go.sum"))
	write("schema.sql", read(examples+"schema.sql"))
	write("mongooutbox/outbox.go", read("../recipes/mongooutbox/outbox.go"))

	type proof struct{ library, rule, line string }
	var proofs []proof
	files, _ := filepath.Glob(examples + "*.go")
	for _, file := range files {
		library, source, calls := strings.TrimSuffix(filepath.Base(file), ".go"), read(file), ""
		if strings.LastIndex(source, "\n\n\t") > strings.Index(source, "\nfunc ") {
			t.Errorf("%s: a plan would cut a function at its blank line", file)
		}
		for _, fn := range exampleFuncs {
			switch decl := "func " + fn.name + "("; {
			case !strings.Contains(source, decl):
				continue
			case fn.args == "":
				source = strings.Replace(source, decl, "//deliverylint:handler broker=amqp ack=return on-error=redeliver message=1\n"+decl, 1)
			default:
				calls += "go " + fn.name + "(" + fn.args + ");"
			}
			if fn.rule != "" {
				proofs = append(proofs, proof{library, fn.rule, fn.line})
			}
		}
		write(library+"/example.go", source)
		write(library+"/main.go", exampleHost+"func main() { ctx := context.Background();"+calls+"<-ctx.Done() }")
		if slices.Contains(scaffold.Drivers(), library) {
			spec := scaffold.Spec{Kind: "outbox", DB: "postgres", Driver: library, Broker: "custom"}
			plan, err := scaffold.NewPlan(scaffold.Options{Spec: spec, Dir: filepath.Join(dir, library, "outbox")})
			must(err)
			must(scaffold.Write(plan.Files, false))
		}
	}

	report, err := deliverylint.Run(t.Context(), deliverylint.Config{Dir: dir, Env: []string{"GOFLAGS=", "GOWORK=off"}})
	must(err)
	if len(files) == 0 || len(report.Errors) > 0 {
		t.Fatalf("%d examples, errors: %v", len(files), report.Errors)
	}
	for _, f := range report.Findings {
		t.Errorf("%s: %s", f.Pos, f.Message)
	}
	for _, p := range proofs {
		var got []deliverylint.Verdict
		for _, s := range report.Sites {
			line := strings.Split(read(s.Pos.Filename), "\n")[s.Pos.Line-1]
			if s.Rule == p.rule && strings.HasPrefix(s.Package, "example.org/testdata/"+p.library) && regexp.MustCompile(p.line).MatchString(line) {
				got = append(got, s.Verdict)
			}
		}
		if got = slices.Compact(got); len(got) != 1 || got[0] != deliverylint.VerdictSafe {
			t.Errorf("%s: the verdicts of %s are %v", p.library, p.rule, got)
		}
	}
}
