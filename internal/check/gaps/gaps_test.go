package gaps_test

import (
	"fmt"
	"go/token"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/analyzers"
	"github.com/deliverylint/deliverylint/analyzers/publishoutsidetx"
	"github.com/deliverylint/deliverylint/internal/base/hint"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
	"github.com/deliverylint/deliverylint/internal/check/gaps"
)

func find(t *testing.T, settings, src string) ([]gaps.Gap, verdict.Totals) {
	t.Helper()
	p := enginetest.BuildWith(t, settings, src)
	var sites []verdict.Result
	for _, rule := range analyzers.All() {
		if rule.Name == "earlyack" || rule.Name == "missinginbox" {
			pass := check.NewPass(rule.Name, p.Result)
			rule.Run(pass)
			sites = append(sites, pass.Results()...)
		}
	}
	return gaps.Find(p.Result, sites, false), verdict.Count(sites)
}

func TestGaps(t *testing.T) {
	const (
		handler = "\n//deliverylint:handler ack=return on-error=redeliver\nfunc handle(id string) error { return apply(id) }\nvar text func() string"
		ignore  = `
func apply(id string) error { _, err := db.Exec("INSERT INTO notes (ref) VALUES ($1) ON CONFLICT DO NOTHING", id); return err }`
		wrapper = `func run(query, id string) error { _, err := db.Exec(query, id); return err }
func apply(id string) error { return run(text(), id) }`
		commit = "\nfunc Flush(c redis.StreamCmdable, id string) { c.XAck(nil, \"s\", \"g\", id) }"
	)
	for name, test := range map[string]struct {
		settings, src string
		// want holds parts of the gaps, which start with their line. They must not contain not.
		want []string
		not  string
	}{
		"table without a definition": {src: ignore + handler, want: []string{"no CREATE TABLE", "put it in a .sql file"}},
		"copied table": {
			src:  "const schema = `CREATE TABLE notes (LIKE drafts)`" + ignore + handler,
			want: []string{"may have more unique keys"}, not: "CREATE TABLE",
		},
		"wrapper of any statement": {src: wrapper + handler, want: []string{"2: the statements of apply", `"p.apply": {sql: "UPDATE`}, not: "p.run"},
		"described statement":      {settings: "functions: {p.apply: {kind: write, op: insert}}", src: wrapper + handler, not: `"p.apply"`},
		"query that may write": {
			src:  `func apply(id string) error { return db.QueryRow(text(), id).Scan(&id) }` + handler,
			want: []string{`# "p.apply": {kind: read}`, `# "p.apply": {sql: "UPDATE`},
		},
		"handler in a variable": {
			settings: "functions: {p.Listen: {kind: handler, func: 0}}",
			src: `func Listen(func(string) error, int); func start(h func(string) error) { Listen(h, 1) }
func Setup() { start(apply) }` + ignore,
			want: []string{"1: it is not known", `"p.Listen": {kind: handler, func: 0, ack`},
		},
		"function that also publishes": {
			src:  `func apply(id string) error { db.Exec(text(), id); return ch.Publish("", id, false, false, amqp.Publishing{}) }` + handler,
			want: []string{"a function of its own"}, not: "functions:",
		},
		"several operations": {
			src: `func bulk(id string) error { _, err := db.Exec(text(), id); return err }
func insertA(id string) error { return bulk(id) }; func deleteB(id string) error { return bulk(id) }
func apply(id string) error { if id == "" { return insertA(id) }; return deleteB(id) }` + handler,
			want: []string{`"p.insertA": {sql: "INSERT`, `"p.deleteB": {sql: "DELETE`},
		},
		"several records": {
			src: `type Key struct{ S string }; type Row struct{ S string }
func insertRow(k Key, r Row) error { _, err := db.Exec(text(), k.S, r.S); return err }
func apply(id string) error { return insertRow(Key{id}, Row{id}) }` + handler,
			want: []string{`{sql: "INSERT`}, not: "kind: write",
		},
		"function value in a helper": {
			src:  "var Hooks struct{ Load func(string) error }\nfunc load(id string) error { return Hooks.Load(id) }\nfunc apply(id string) error { return load(id) }" + handler,
			want: []string{"2: the target of Hooks.Load in load", "`read` if it changes nothing"},
		},
		"job table": {
			src: `type Job struct{ ID string }
func next() (j Job) { db.QueryRow("UPDATE chores SET state = 'running' WHERE id = (SELECT id FROM chores WHERE state = 'new' FOR UPDATE SKIP LOCKED) RETURNING id").Scan(&j.ID); return j }
func run(j Job) error { _, err := db.Exec("UPDATE accounts SET n = n + 1 WHERE id = $1", j.ID); return err }
func Work() { for { run(next()) } }`,
			want: []string{"the rows of a table", "deliverylint review"}, not: "MQTT",
		},
		"receive and commit": {
			src:  `func Start(c redis.StreamCmdable) { c.XReadGroup(nil, nil) }` + commit,
			want: []string{"1: no handler was found for the messages of c.XReadGroup in Start"}, not: "XAck",
		},
		"commit alone": {src: commit, want: []string{"c.XAck in Flush"}},
		"commit beside a handler": {
			src: `func Start(c redis.StreamCmdable) { for { list, _ := c.XReadGroup(nil, nil).Result()
	for _, m := range list[0].Messages { db.Exec("DELETE FROM notes WHERE ref = $1", m.ID) } } }` + commit,
			not: "no handler",
		},
	} {
		t.Run(name, func(t *testing.T) {
			list, _ := find(t, test.settings, test.src)
			got := ""
			for _, g := range list {
				got += fmt.Sprintf("%d: %s\n%s\n%s", g.Pos.Line, g.Message, g.Advice+" "+commandOf(g), g.YAML())
			}
			for _, want := range test.want {
				if !strings.Contains(got, want) {
					t.Errorf("the gaps lack %q:\n%s", want, got)
				}
			}
			if test.not != "" && strings.Contains(got, test.not) {
				t.Errorf("the gaps contain %q:\n%s", test.not, got)
			}
		})
	}
}

// The settings for an unknown mode assume none, and each of their lines closes the gap.
func TestModeIsAChoice(t *testing.T) {
	const src = `func pay(l housebus.Letter) error { _, err := db.Exec("UPDATE accounts SET n = n + 1 WHERE id = $1", l.ID); return err }
func Setup() { housebus.Subscribe(context.Background(), pay) }`
	list, _ := find(t, "", src)
	if len(list) != 1 || list[0].Kind != gaps.AckMode || list[0].Pos.Line != 2 {
		t.Fatalf("got %+v, want an unknown mode at the subscription", list)
	}
	settings := list[0].YAML()
	if again, totals := find(t, settings, src); len(again) != 1 || totals.Unsafe > 0 {
		t.Errorf("the unchanged settings leave the gaps %+v and the sites %+v", again, totals)
	}
	for i, unsafe := range []int{0, 1, 1} {
		line := strings.Replace(strings.Split(settings, "\n")[i+1], "# ", "", 1)
		if again, totals := find(t, "functions:\n"+line, src); len(again) > 0 || totals.Unsafe != unsafe {
			t.Errorf("%s leaves the gaps %+v and the sites %+v, want %d unsafe", line, again, totals, unsafe)
		}
	}
}

// The settings for an unread statement assume nothing, and decide the site once they are filled in.
func TestStatementIsFilledIn(t *testing.T) {
	const src = `var text func() string
func incrementBalance(id string, n int) error { _, err := db.Exec(text(), id, n); return err }
//deliverylint:handler ack=return on-error=redeliver
func handle(id string) error { return incrementBalance(id, len(id)) }`
	list, _ := find(t, "", src)
	if len(list) != 1 {
		t.Fatalf("got %+v, want one gap", list)
	}
	if again, _ := find(t, list[0].YAML(), src); len(again) != 1 {
		t.Errorf("the unchanged settings leave the gaps %+v", again)
	}
	filled := strings.NewReplacer(`# "`, `"`, "<table>", "wallets", "<column>", "cents", "<key>", "id").Replace(list[0].YAML())
	if again, totals := find(t, filled, src); len(again) > 0 || totals.Unsafe != 1 {
		t.Errorf("%s leaves the gaps %+v and the sites %+v", filled, again, totals)
	}
}

// Review has no question about a site that the analysis failed to read.
func TestAdviceNamesReviewOnlyIfItAsks(t *testing.T) {
	p := enginetest.Build(t, "")
	for triage, want := range map[verdict.Triage]string{verdict.Question: "deliverylint review", verdict.Unread: "//deliverylint:ignore missinginbox REASON"} {
		site := verdict.Result{
			Rule: "missinginbox", Kind: verdict.Write, Verdict: verdict.Unknown, Triage: triage,
			Reasons: []verdict.Reason{verdict.ValueUnresolved.Reason()},
		}
		if list := gaps.Find(p.Result, []verdict.Result{site}, false); len(list) != 1 || !strings.Contains(list[0].Advice+commandOf(list[0]), want) {
			t.Errorf("%s: got %+v, want advice with %q", triage, list, want)
		}
	}
}

func TestReviewCommandCanBePasted(t *testing.T) {
	g := gaps.Gap{Command: new(hint.Review.With()), Sites: []token.Position{{Filename: "a.go"}, {Filename: "(v2)/b.go"}}}
	g.NarrowReview(func(file string) string { return file })
	if want := `deliverylint review "(v2)/b.go" a.go`; commandOf(g) != want {
		t.Errorf("got %s, want %s", commandOf(g), want)
	}
}

func TestGapsWithoutSites(t *testing.T) {
	const write = `{ db.Exec("UPDATE accounts SET n = n + 1") }`
	for src, want := range map[string]gaps.Kind{
		"package main; type Paid struct{}; func main() { db.Begin() }; func onPaid(e Paid)" + write:   gaps.DeadHandlers,
		"func Setup() { housebus.NewProducer() }":                                                     gaps.NoPublishes,
		"func Send() { housebus.NewProducer(); ch.Publish(``, ``, false, false, amqp.Publishing{}) }": "",
		"func PaymentCallback(id string)" + write:                                                     gaps.NoHandlers,
		"func OAuthCallback(code string)" + write:                                                     "",
		"type jobSteps struct{}; func (jobSteps) RunJob()" + write:                                    "",
	} {
		var got gaps.Kind
		for _, g := range gaps.Find(enginetest.Build(t, src).Result, nil, true) {
			if g.Major {
				got += g.Kind
			}
		}
		if got != want {
			t.Errorf("%s: got the gaps %q, want %q", src, got, want)
		}
	}
}

func TestGuessedClientBesideBroker(t *testing.T) {
	const listen = "func Listen() { housebus.SubscribeAll() }\n"
	const consume = `func Start(c redis.StreamCmdable) { for { list, _ := c.XReadGroup(nil, nil).Result()
	for _, m := range list[0].Messages { db.Exec("DELETE FROM notes WHERE ref = $1", m.ID) } } }`
	for src, major := range map[string]bool{listen: true, listen + consume: false} {
		if list, _ := find(t, "", src); len(list) == 0 || list[0].Kind != gaps.Client || list[0].Major != major {
			t.Errorf("%s: got %+v, want a client gap with Major = %t", src, list, major)
		}
	}
}

// A relay is no handler, so neither the lack of handlers nor that of a caller makes it a gap.
func TestRelayIsNoGap(t *testing.T) {
	const src = `package main;
func place(id string) { db.Exec("INSERT INTO outbox (id, payload) VALUES ($1, $1)", id) }
type worker struct{ send func(context.Context, string) error }
func (w *worker) processEvents(ctx context.Context) error {
	rows, _ := db.Query("SELECT id, payload FROM outbox WHERE sent_at IS NULL FOR UPDATE SKIP LOCKED")
	for rows.Next() {
		var id, payload string
		rows.Scan(&id, &payload)
		if err := w.send(ctx, payload); err != nil { return err }
		db.Exec("UPDATE outbox SET sent_at = now() WHERE id = $1", id)
	}
	return nil
}
func run(w *worker) { for { w.processEvents(context.Background()) } }
`
	for _, main := range []string{`func main() { place("1") }`, `func main() { place("1"); run(new(worker)) }`} {
		if list := gaps.Find(enginetest.Build(t, src+main).Result, nil, true); len(list) > 0 {
			t.Errorf("%s: got %+v, want no gap", main, list)
		}
	}
}

// Another module of the same run may have handlers, and findings in them.
func TestMissingHandlersNameTheirScope(t *testing.T) {
	p := enginetest.Build(t, `func PaymentCallback(id string) { db.Exec("UPDATE accounts SET n = n + 1") }`)
	if list := gaps.Find(p.Result, nil, true); len(list) != 1 || !strings.Contains(list[0].Message, "in this module") {
		t.Errorf("got %+v, want a gap about this module", list)
	}
}

func TestListenerOfUnfollowedBus(t *testing.T) {
	p := enginetest.BuildWith(t, "", `package main;
type bus struct{ byName map[string][]func(string) error }
func (b *bus) listen(name string, l ...func(string) error) { b.byName[name] = append(b.byName[name], l...) }
func (b *bus) raise(name, id string) { for _, l := range b.byName[name] { go func(run func(string) error) { run(id) }(l) } }
func forward() func(string) error { return func(id string) error { return ch.Publish("", "paid", false, false, amqp.Publishing{Body: []byte(id)}) } }
type Bus interface{ listen(string, ...func(string) error); raise(name, id string) }
func newBus() Bus { return &bus{byName: map[string][]func(string) error{}} }
type crates struct{ raise func(name, id string) }
func (c *crates) pay() { db.Exec("UPDATE crates SET paid = true"); c.raise("paid", "1") }
func main() { b := newBus(); b.listen("paid", forward()); (&crates{b.raise}).pay() }`)
	pass := check.NewPass(publishoutsidetx.Name, p.Result)
	publishoutsidetx.Run(pass)
	if list := gaps.Find(p.Result, pass.Results(), false); len(list) != 1 || list[0].Kind != gaps.Callee {
		t.Errorf("got the gaps %+v for %+v, want one for the listener", list, pass.Results())
	}
}

func commandOf(g gaps.Gap) string { return hint.Flags{}.Render(hint.Text{{Command: g.Command}}) }
