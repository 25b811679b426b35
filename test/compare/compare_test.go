// Package compare tests the comparison of two revisions through the Go API.
package compare

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/deliverylint/deliverylint"
)

// The parts of the programs below. @ stands for the name of the case, which is a package
// with its own tables and topics.
const (
	header = `package @

import (
	"database/sql"
	"net/http"

	"github.com/nats-io/nats.go"
	amqp "github.com/rabbitmq/amqp091-go"
	"github.com/segmentio/kafka-go"
)

var (
	db *sql.DB
	js nats.JetStreamContext
	ch *amqp.Channel
	_  kafka.Message
	_  http.Client
)
`
	insert  = "if _, err := db.Exec(`INSERT INTO @_rentals (id) VALUES ($1)`, id); err != nil { return err }\n"
	publish = "if _, err := js.Publish(`@.opened`, []byte(id)); err != nil { return err }\n"
	outbox  = "tx, err := db.Begin()\nif err != nil { return err }\ndefer tx.Rollback()\n" +
		"if _, err := tx.Exec(`INSERT INTO @_rentals (id) VALUES ($1)`, id); err != nil { return err }\n" +
		"if err := enqueue(tx, id); err != nil { return err }\n" +
		"if err := tx.Commit(); err != nil { return err }\n"
	enqueue = "//deliverylint:outbox\nfunc enqueue(tx *sql.Tx, id string) error {\n" +
		"_, err := tx.Exec(`INSERT INTO @_outbox (id) VALUES ($1)`, id)\nreturn err\n}\n"
	credit = "if _, err := db.Exec(`UPDATE @_accounts SET balance = balance + 1 WHERE id = $1`, id); err != nil { return err }\n"
	relay  = "func Relay() { for { var id, topic string\n" +
		"if db.QueryRow(`SELECT id, topic FROM @_outbox LIMIT 1`).Scan(&id, &topic) != nil { continue }\n" +
		"if _, err := js.Publish(topic, []byte(id)); err != nil { continue }\n" +
		"db.Exec(`DELETE FROM @_outbox WHERE id = $1`, id) } }\n" + start
	start   = "func Start() { go Relay() }\n"
	handler = "//deliverylint:handler ack=return on-error=redeliver\n"
)

func fn(name string, body ...string) string {
	return "func " + name + "(id string) error {\n" + strings.Join(body, "") + "return nil\n}\n"
}

func call(name string) string { return "if err := " + name + "(id); err != nil { return err }\n" }

func subscribe(callback string) string {
	return "func Run() { js.Subscribe(`@.returned`, " + callback + ", nats.ManualAck()) }\n"
}

// settle returns the signature and body of a handler that runs onFailure if its write fails.
func settle(onFailure string) string {
	return "(m *nats.Msg) {\nif _, err := db.Exec(`DELETE FROM @_loans WHERE id = $1`, m.Data); err != nil {\n" + onFailure + "\nreturn\n}\nm.Ack()\n}"
}

// acking returns a function that subscribes a handler which acks even if work fails.
func acking(name, work string) string {
	return "func " + name + "() {\njs.Subscribe(`@." + work + "`, func(m *nats.Msg) {\n" +
		"if err := " + work + "(string(m.Data)); err != nil { println(err) }\nm.Ack()\n}, nats.ManualAck())\n}\n"
}

// consumer returns a RabbitMQ consumer that runs body for each message m.
func consumer(autoAck bool, body string) string {
	return "func Run() {\nms, _ := ch.Consume(`@`, ``, " + strconv.FormatBool(autoAck) + ", false, false, false, nil)\n" +
		"for m := range ms { on(m, m.MessageId) }\n}\nfunc on(m amqp.Delivery, id string) {\n" + body + "\n}\n"
}

// producer returns a Kafka writer with the given options, and a function that publishes through it.
func producer(options string) string {
	return "var w *kafka.Writer\nfunc Connect() { w = &kafka.Writer{Topic: `@`, " + options + "} }\n" +
		"func Send(id string) error { return w.WriteMessages(nil, kafka.Message{Value: []byte(id)}) }\n"
}

const lookup = "if old, err := GetByIdempotencyKey(r.IdempotencyKey); err == nil && old != nil { return nil }\n"

// request returns a function that calls a service and stores a request, between two other steps.
func request(before, after string) string {
	return "type Rental struct{ ID, IdempotencyKey string; Total int }\n" +
		"func GetByIdempotencyKey(key string) (*Rental, error) {\nvar r Rental\n" +
		"err := db.QueryRow(`SELECT id, total FROM @_rentals WHERE idempotency_key = $1`, key).Scan(&r.ID, &r.Total)\n" +
		"return &r, err }\nfunc Open(r *Rental) error {\nid := r.ID\n" + before +
		"hold, _ := http.NewRequest(`PUT`, id, nil)\nhttp.DefaultClient.Do(hold)\n" +
		"if _, err := db.Exec(`INSERT INTO @_rentals (id, total, idempotency_key) VALUES ($1, $2, $3)`, " +
		"id, r.Total, r.IdempotencyKey); err != nil { return err }\n" + after + "return nil }\n"
}

func TestCompare(t *testing.T) {
	var (
		dualWrite  = fn("Open", insert, publish)
		shared     = fn("Open", call("open")) + fn("Renew", call("open")) + fn("open", insert, publish)
		other      = strings.NewReplacer("rentals", "fines", "opened", "fined").Replace
		lostAck    = subscribe("func" + settle("m.Ack()"))
		repeated   = handler + fn("OnPaid", credit)
		guarded    = strings.NewReplacer("+ 1", "+ 1, status = 'paid'", "$1", "$1 AND status = 'pending'").Replace(credit)
		committed  = strings.Replace(outbox, "if err := enqueue(tx, id); err != nil { return err }\n", "", 1)
		route      = fn("Route", "if id == `` { return Open(id) }\n", call("Renew"))
		twoEvents  = fn("Open", insert, publish, other(publish))
		twoWorks   = fn("work", insert) + fn("more", other(insert))
		deadLetter = "func try(m amqp.Delivery) { if work(m.MessageId) != nil { park(m) } }\n" +
			"func park(m amqp.Delivery) { if _, err := js.Publish(`@.dlq`, m.Body); err != nil { println() } }\n"
		checked = "var seen bool\n" +
			"if err := db.QueryRow(`SELECT EXISTS (SELECT 1 FROM @_inbox WHERE id = $1)`, id).Scan(&seen); err != nil || seen {" +
			"return err }\n" + credit + strings.Replace(insert, "rentals", "inbox", 1)
		logged  = strings.Replace(publish, "return err", "println()", 1)
		erase   = strings.Replace(credit, "UPDATE @_accounts SET balance = balance + 1", "DELETE FROM @_accounts", 1)
		upsert  = strings.Replace(insert, "($1)", "($1) ON CONFLICT DO NOTHING", 1)
		store   = "if err := enqueue(tx, id); err != nil { return err }\n"
		storing = func(code string) string { return fn("Open", strings.Replace(outbox, store, code, 1)) + enqueue }
		ifLong  = func(code string) string { return "if len(id) > 3 {\n" + code + "}\n" }
		row     = "if _, err := tx.Exec(`INSERT INTO @_outbox (id, topic) VALUES ($1, $2)`, id, `@.opened`); " +
			"err != nil { return err }\n"
		setStatus = func(state, condition string) string {
			return strings.NewReplacer("balance = balance + 1", "status = '"+state+"'", "$1", "$1"+condition).Replace(credit)
		}
		twoSteps    = handler + fn("OnPaymentSuccess", setStatus("paid", ""), setStatus("confirmed", ""))
		behindCheck = func(work string) string { return handler + fn("OnPaid", strings.Replace(checked, credit, work, 1)) }
	)
	// want lists the functions with a new finding, and then the status of each one that is gone.
	cases := []struct{ name, old, now, want string }{
		{"rename", dualWrite, fn("Start", insert, publish), ""},
		{"variable", dualWrite, fn("Open", insert, "bus := js\n", strings.Replace(publish, "js.", "bus.", 1)), ""},
		{"extract", dualWrite, fn("Open", call("open")) + fn("open", insert, publish), ""},
		{"halves", dualWrite, fn("Start", call("save"), call("send")) + fn("save", insert) + fn("send", publish), ""},
		{"closure", dualWrite, fn("Open", "defer func() {}()\n", call("func(id string) error {\n"+insert+publish+"return nil }")), ""},
		{"topic", dualWrite, fn("Open", insert, other(publish)), ""},
		{"inline", shared, dualWrite + fn("Renew", insert, publish), ""},
		{"share", dualWrite + fn("Renew", insert, publish), shared, ""},
		{"named", lostAck, subscribe("onReturned") + "func onReturned" + settle("m.Ack()"), ""},
		{"helper", repeated, handler + fn("HandlePaid", call("add")) + fn("add", credit), ""},
		{"split", handler + fn("OnPaid", "if id == `` {\n", credit, "}\n"), handler + fn("OnPaid") + handler + fn("OnGift", credit), ""},
		{"category", dualWrite, fn("Open", committed, publish), ""},
		{"rule", repeated, handler + fn("OnPaid", checked), ""},
		{"extended", acking("Run", "work") + fn("work", insert),
			acking("Start", "work") + fn("work", other(insert), insert), ""},
		{"manual", consumer(true, "if id == `` { work(id) } else { more(id) }") + twoWorks,
			consumer(false, "if id == `` { work(id) } else { more(id) }; m.Ack(false)") + twoWorks, ""},
		{"deadletter", consumer(false, "if work(id) != nil { println() }; m.Ack(false)") + twoWorks,
			consumer(false, "try(m); m.Ack(false)") + twoWorks + deadLetter, ""},
		{"precheck", handler + fn("OnPaid", insert), behindCheck(insert), ""},
		{"lostalready", handler + fn("OnPaid", logged), handler + fn("OnPaid", "if id != `` {", upsert, "}\n", logged), ""},
		{"newmark", request("", logged), request(lookup, logged), ""}, // the same event is lost, and is reported once
		{"inlinesend", request(lookup, "go func() {\n"+logged+"}()\n"), request(lookup, logged), ""},

		{"lostnow", handler + fn("OnPaid", publish), handler + fn("OnPaid", "if id != `` {", upsert, "}\n", logged),
			"OnPaid"},
		{"checkednew", handler + fn("OnPaid"), behindCheck(insert), "OnPaid"},
		{"othercolumn", repeated, handler + fn("OnPaid", strings.ReplaceAll(credit, "balance", "debt"), guarded),
			"OnPaid repaired"},
		{"untouched", acking("Run", "work") + fn("work", call("keep")) + fn("keep", insert),
			acking("Run", "work") + fn("work", publish) + fn("keep", insert) + acking("More", "keep"), "More$1"},
		{"worse", consumer(false, "if work(id) != nil { println() }; m.Ack(false)") + fn("work", insert),
			consumer(true, "if work(id) != nil { println() }") + fn("work", insert), "Run not-proven"},
		{"direct", fn("Open", call("save"), publish) + fn("save", outbox) + enqueue,
			fn("Open", call("save"), publish) + fn("save", committed) + enqueue, "Open"},
		{"second", dualWrite, fn("Renew", insert, publish) + dualWrite, "Renew"},
		{"twice", repeated, handler + fn("OnGift", credit) + handler + fn("OnPaid", call("add")) + fn("add", credit), "OnGift"},
		{"branch", fn("Open", "println(1)\n", insert, "println(2)\n", publish, "println(3)\n"),
			fn("Open", "if id == `` { return fast(id) }\n", call("slow")) + fn("fast", insert, publish) +
				fn("slow", "println(1)\n", insert, "println(2)\n", publish, "println(3)\n"), "fast"},
		{"unlike", dualWrite, other(fn("Fine", insert, publish)), "Fine removed"},
		{"swap", repeated + handler + fn("OnGift", guarded), handler + fn("OnPaid", guarded) + handler + fn("OnGift", credit), "OnGift repaired"},
		{"trade", dualWrite, fn("Open", outbox) + enqueue + fn("Renew", insert, publish), "Renew not-proven"}, // Renew may overtake the stored event

		{"stored", dualWrite, fn("Open", outbox) + enqueue, "repaired"},
		{"onebranch", dualWrite, storing(ifLong(store)), "not-proven"},
		{"earlycommit", dualWrite, storing(ifLong("return tx.Commit()\n") + store), "not-proven"},
		{"samebranch", fn("Open", insert, "if len(id) <= 3 { return nil }\n", publish), storing(ifLong(store)), "repaired"},
		{"otherbranch", fn("Open", insert, ifLong("return nil\n"), publish), storing(ifLong(store)), "not-proven"},
		{"bothbranches", dualWrite, storing("if id == `` {\n" + store + "} else {\n" + store + "}\n"), "repaired"},
		{"rolledback", dualWrite, storing(ifLong("return nil\n") + store), "Open not-proven"},
		{"unstarted", dualWrite, storing(row) + strings.TrimSuffix(relay, start), "not-proven"},
		{"fixedtopic", dualWrite, storing(other(row)) + strings.Replace(relay, "(topic,", "(`@.opened`,", 1), "repaired"},
		{"samename", dualWrite, storing(row) + relay, "repaired"},
		{"othername", dualWrite, storing(other(row)) + relay, "not-proven"},
		{"otherargument", dualWrite, storing(strings.Replace(store, "id)", "`@.fined`)", 1)), "not-proven"},
		{"joined", fn("Open", strings.Replace(outbox, "tx.Exec", "db.Exec", 1)) + enqueue, fn("Open", outbox) + enqueue, "repaired"},
		{"nak", lostAck, subscribe("func" + settle("m.NakWithDelay(1e9)")), "repaired"},
		{"condition", repeated, handler + fn("HandlePaid", guarded), "repaired"},
		{"selfguarded", behindCheck(credit), handler + fn("OnPaid", guarded), "repaired"},
		{"restored", dualWrite, fn("Start", outbox) + enqueue, "repaired"},
		{"setting", producer(""), producer("RequiredAcks: kafka.RequireAll"), "repaired"},
		{"feature", dualWrite + fn("Renew", insert, publish), dualWrite, "removed"},
		{"consumer", lostAck, "", "removed"},
		{"presumed", fn("OnPaid", credit), fn("OnPaid", guarded), "repaired"},
		{"revealed", twoSteps + handler + fn("OnPaymentFailed", setStatus("cancelled", "")), // the other write becomes a note
			twoSteps + handler + fn("OnPaymentFailed", setStatus("cancelled", " AND status = 'pending'")), "repaired"},
		{"moved", repeated, handler + fn("OnPaid") + fn("Later", credit), "not-proven"},
		{"silent", dualWrite, fn("Open", insert) + fn("Resend", publish), "not-proven"},
		{"neighbor", route + dualWrite + fn("Renew", insert, other(publish)),
			route + fn("Open", outbox) + enqueue + fn("Renew", insert), "not-proven repaired"},
		{"oneoftwo", twoEvents, fn("Open", strings.Replace(outbox, "(tx, id)", "(tx, `@.fined`)", 1)) + enqueue,
			"not-proven repaired"},
		{"which", twoEvents, fn("Open", outbox) + enqueue, "not-proven"},
		{"column", repeated, handler + fn("OnPaid", strings.Replace(credit, "balance = balance + 1", "seen = true", 1)),
			"removed"},
		{"erased", repeated, handler + fn("OnPaid", erase), "removed"},
		{"unchecked", handler + fn("OnPaid", checked),
			handler + fn("OnPaid", strings.Replace(credit, "balance = balance + 1", "seen = true", 1)), "OnPaid removed"},
		{"otherchange", dualWrite, fn("Open", other(outbox)) + enqueue, "not-proven"},
		{"leftout", dualWrite, fn("Open", insert, other(outbox)) + enqueue, "not-proven"},
		{"otherwork", consumer(true, "work(id)") + twoWorks,
			consumer(false, "if more(id) != nil { m.Nack(false, true); return }; m.Ack(false)") + twoWorks, "not-proven"},
		{"stateless", dualWrite, fn("Open", publish), "removed"},
		{"comment", dualWrite, fn("Open", insert, "//deliverylint:ignore publishoutsidetx readers poll\n", publish), "suppressed"},
		{"first", dualWrite, fn("Open", publish, insert), "not-proven"},
		{"term", lostAck, subscribe("func" + settle("m.Term()")), "not-proven"},
		{"indoubt", behindCheck(insert), handler + fn("OnPaid", insert), "OnPaid not-proven"},
		{"unseen", handler + fn("Credit", credit), fn("Credit", credit), "not-proven"},
		{"shaped", repeated, fn("OnPaid", credit), ""}, // it still looks like a handler
	}

	dir := moduleWithLibraries(t)
	for _, c := range cases {
		writePackage(t, dir, c.name, c.old)
	}
	commitAll(t, dir)
	for _, c := range cases {
		writePackage(t, dir, c.name, c.now)
	}
	report, err := deliverylint.Run(t.Context(), deliverylint.Config{Dir: dir, Compare: "HEAD"})
	if err != nil || len(report.Errors) > 0 {
		t.Fatal(err, report.Errors)
	}
	got, unsafe := map[string][]string{}, map[string]bool{}
	caseOf := func(file string) string { return filepath.Base(filepath.Dir(file)) }
	for _, f := range report.Findings {
		got[caseOf(f.Pos.Filename)] = append(got[caseOf(f.Pos.Filename)], f.Function)
	}
	for _, g := range report.Gone {
		got[caseOf(g.Pos.Filename)] = append(got[caseOf(g.Pos.Filename)], string(g.Status))
		if g.Reason == "" || (g.Obligation != "") != (g.Status == deliverylint.GoneNotProven) {
			t.Errorf("wrong explanation: %+v", g)
		}
		t.Logf("%s: %s: %s", caseOf(g.Pos.Filename), g.Status, g.Reason)
	}
	for _, s := range report.Sites {
		if s.Verdict == deliverylint.VerdictUnsafe {
			unsafe[caseOf(s.Pos.Filename)] = true
		}
	}
	for _, c := range cases {
		if got := strings.Join(slices.Compact(got[c.name]), " "); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
		if c.want == "" && !unsafe[c.name] {
			t.Errorf("%s has no finding to match", c.name)
		}
	}
}

// moduleWithLibraries returns an empty module that requires the real client libraries.
func moduleWithLibraries(t *testing.T) string {
	dir := t.TempDir()
	for _, name := range []string{"go.mod", "go.sum"} {
		data, err := os.ReadFile(filepath.Join("..", "..", "analysistest", "testdata", name))
		if err == nil {
			err = os.WriteFile(filepath.Join(dir, name), data, 0o666)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func writePackage(t *testing.T, dir, name, code string) { writeSource(t, dir, name, header+code) }

func writeSource(t *testing.T, dir, name, src string) {
	err := os.MkdirAll(filepath.Join(dir, name), 0o777)
	if err == nil {
		err = os.WriteFile(filepath.Join(dir, name, "p.go"), []byte(strings.ReplaceAll(src, "@", name)), 0o666)
	}
	if err != nil {
		t.Fatal(err)
	}
}

func commitAll(t *testing.T, dir string) {
	git(t, dir, "init -q", "add -A", "-c user.name=a -c user.email=a@example.com commit -qm edit")
}

func git(t *testing.T, dir string, commands ...string) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("git is not installed")
	}
	for _, args := range commands {
		cmd := exec.Command("git", strings.Fields(args)...)
		cmd.Dir, cmd.Env = dir, append(os.Environ(), "GIT_CONFIG_GLOBAL="+os.DevNull)
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("git %s: %v\n%s", args, err, out)
		}
	}
}

// TestCompareUsesCache checks that a revision is not even listed if the hook
// before its commit has analyzed its files.
func TestCompareUsesCache(t *testing.T) {
	listings := 0
	cfg := deliverylint.Config{Dir: moduleWithLibraries(t), CacheDir: t.TempDir(), Progress: func(status string) {
		if status == "listing packages" {
			listings++
		}
	}}
	cfg.Compare = "HEAD"
	writePackage(t, cfg.Dir, "p", "")
	for i, edit := range []func(){
		func() { writePackage(t, cfg.Dir, "p", handler+fn("OnOpened", insert)) },
		func() { os.Rename(filepath.Join(cfg.Dir, "p"), filepath.Join(cfg.Dir, "q")) },
		func() {
			os.WriteFile(filepath.Join(cfg.Dir, "1.sql"), []byte("CREATE TABLE p_rentals (id text);"), 0o666)
		},
	} {
		commitAll(t, cfg.Dir)
		edit()
		git(t, cfg.Dir, "add -A")
		if report, err := deliverylint.Run(t.Context(), cfg); err != nil || report.Packages != 1 || listings != i+2 {
			t.Fatalf("run %d: %v, %d packages, %d listings", i+1, err, report.Packages, listings)
		}
	}
}

func TestCompareSeeksNoFixForOldFinding(t *testing.T) {
	var isSearched bool
	cfg := deliverylint.Config{Dir: moduleWithLibraries(t), Compare: "HEAD", Progress: func(status string) {
		isSearched = isSearched || strings.HasPrefix(status, "looking for fixes, ")
	}}
	writePackage(t, cfg.Dir, "p", "")
	for i, isNew := range []bool{true, false} {
		commitAll(t, cfg.Dir)
		writePackage(t, cfg.Dir, "p", handler+fn("OnOpened", credit)+strings.Repeat("\n// edited\n", i))
		isSearched = false
		if report := run(t, cfg); report.Packages != 1 || (len(report.Findings) > 0) != isNew || isSearched != isNew {
			t.Errorf("run %d: %d packages, %d findings, and whether a fix was sought is %v", i+1, report.Packages, len(report.Findings), isSearched)
		}
	}
}

func TestCompareUnderDeadlineStartsWithWorkTree(t *testing.T) {
	var statuses []string
	cfg := deliverylint.Config{Dir: moduleWithLibraries(t), Compare: "HEAD", Timeout: time.Hour, Progress: func(status string) {
		if status == "listing packages" || status == "looking for fixes" { // the base gets no fixes
			statuses = append(statuses, status)
		}
	}}
	writePackage(t, cfg.Dir, "p", "")
	commitAll(t, cfg.Dir)
	writePackage(t, cfg.Dir, "p", handler+fn("OnOpened", credit))
	run(t, cfg)
	if got, want := strings.Join(statuses, ", "), "listing packages, looking for fixes, listing packages"; got != want {
		t.Errorf("the run was %s; want %s", got, want)
	}
}

func run(t *testing.T, cfg deliverylint.Config) deliverylint.Report {
	t.Helper()
	report, err := deliverylint.Run(t.Context(), cfg)
	if err != nil || len(report.Errors) > 0 {
		t.Fatal(err, report.Errors)
	}
	return report
}
