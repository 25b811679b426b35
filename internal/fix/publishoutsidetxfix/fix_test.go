package publishoutsidetxfix_test

import (
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/analyzers/publishoutsidetx"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
	"github.com/deliverylint/deliverylint/internal/fix/fixtest"
)

// service has a transaction helper and an outbox. The comments mark places for more code.
const service = `package main;
const schema = "CREATE TABLE outbox (id serial, topic text, data bytea)"
type key struct{}
type Order struct{ state string }
func (o *Order) SetStatus(s string) { o.state = s }
func text(any) string { return "" }
func render(id string) (string, error) { if id == "" { return "", errors.New("") }; return id, nil }
func flush()
var wake chan string
type execer interface{ Exec(string, ...any) (sql.Result, error) }
func on(ctx context.Context) execer {
	if tx, ok := ctx.Value(key{}).(*sql.Tx); ok { return tx }
	return db
}
func inTx(ctx context.Context, work func(context.Context) error) error {
	tx, err := db.BeginTx(ctx, nil)
	if err != nil { return err }
	defer tx.Rollback()
	if err := work(context.WithValue(ctx, key{}, tx)); err != nil { return err }
	return tx.Commit()
}
func publish(topic string, data []byte) error { return ch.Publish("", topic, false, false, amqp.Publishing{Body: data}) }
func AddToOutbox(ctx context.Context, topic string, data []byte) error {
	_, err := on(ctx).Exec("INSERT INTO outbox (topic, data) VALUES ($1, $2)", topic, data)
	return err
}
func Relay() error {
	var (id int; topic string; data []byte)
	if err := db.QueryRow("SELECT id, topic, data FROM outbox ORDER BY id").Scan(&id, &topic, &data); err != nil { return err }
	if err := publish(topic, data); err != nil { return err }
	_, err := db.Exec("DELETE FROM outbox WHERE id = $1", id)
	return err
}
func save(ctx context.Context, id string) error {
	if _, err := on(ctx).Exec("INSERT INTO orders (id) VALUES ($1)", id); err != nil { return err }
	// saved
	return nil
}
func main() { go Relay(); place(context.Background(), text(nil), new(Order), nil, errors.New("")) }
func place(ctx context.Context, id string, o *Order, v any, cause error) error {
	if err := save(ctx, id); err != nil {
		return err
	}
	// between
	return publish("placed", []byte(id))
}
`

func TestFix(t *testing.T) {
	const noTx, body = "no: cannot pass one transaction", "[]byte(id)"
	// want is a part of the edits, or after "no: " of the reason. edits holds pairs of old and new text.
	run := func(name, want string, edits ...string) {
		t.Run(name, func(t *testing.T) {
			src := strings.NewReplacer(edits...).Replace(service)
			fixtest.Expect(t, fixtest.Build(t, src), publishoutsidetx.Check(enginetest.Build(t, src).Result, nil), publishoutsidetx.Fix, want)
		})
	}
	run("plain", "inTx(ctx")

	run("error after the write", noTx, "// saved", `if id == "" { return errors.New("") }`)
	run("signal after the write", noTx, "// saved", "wake <- id")
	run("forgiven write", "no: report a failure", "\t\treturn err\n", "\t\treturn nil\n")
	run("unchecked commit", noTx, "return tx.Commit()", "tx.Commit(); return nil")
	run("isolation level", noTx, "(ctx, nil)", "(ctx, &sql.TxOptions{Isolation: sql.LevelSerializable})")

	run("work in between", "no: has done its work", "// between", "flush()")
	run("setter", "no: depends on line", "// between", `o.SetStatus("paid")`, body, "[]byte(o.state)")
	run("alias in an interface", "no: has done its work", "// between", `o.state = "paid"`, body, "[]byte(text(v))")
	run("error in the event", "no: another value", "// between", "cause = nil", body, "[]byte(text(cause))")
	run("hidden variable", "no: would hide", "// between", "_ = wake\n\twake := id", body, "[]byte(wake)")
	run("redeclared variable", "no: a second id", "// between", `id, s := "a", "b"`, body, "[]byte(id + s)")
	run("optional event", "no: keeps the change", "// between", "s, err := render(id)\n\tif err != nil {\n\t\treturn nil\n\t}", body, "[]byte(s)")
	run("deferred change", "no: defers", "save(ctx, id);", "inTx(ctx, func(ctx context.Context) error {\n\t\tdefer o.SetStatus(id)\n\t\treturn save(ctx, id)\n\t});", body, "[]byte(o.state)")
	const (
		tail, caller = `return publish("placed", []byte(id))`, `place(context.Background(), text(nil), new(Order), nil, errors.New(""))`
		branch       = "if err := publish(\"placed\", []byte(id)); err != nil {\n\t\treturn errUnsent\n\t}\n\treturn nil"
		sentinels    = "var errUnsent, errInvalid = errors.New(\"\"), errors.New(\"\")\nvar wake chan"
	)
	run("failure that the caller accepts", "no: for a success", tail, branch, "var wake chan", sentinels, caller, "if err := "+caller+"; err != nil && err != errUnsent { panic(err) }")
	run("other error that the caller accepts", "inTx(ctx", tail, branch, "var wake chan", sentinels, caller, "if err := "+caller+"; err != nil && err != errInvalid { panic(err) }")
	run("value with the failure", "no: may say that the change is stored", "cause error) error {", "cause error) (*Order, error) {", "\t\treturn err\n", "\t\treturn nil, err\n",
		tail, "if err := publish(\"placed\", []byte(id)); err != nil {\n\t\treturn o, err\n\t}\n\treturn o, nil")
	run("second publish", "no: overtake", "// between", `publish("placed", nil)`)
	run("direct publish of another topic", "no: overtake", "func main() {", `func cancel() { publish("canceled", nil) }`+"\nfunc main() { cancel();")

	const write, callback = "save(ctx, id);", "inTx(ctx, func(ctx context.Context) error {\n\t\treturn save(ctx, id)\n\t});"
	run("callback", "AddToOutbox(ctx", write, callback, "// between", `id += "!"`)
	run("retried callback", "no: twice", write, callback, "// between", `id += "!"`, "return tx.Commit()", "if tx.Commit() != nil { return inTx(ctx, work) }; return nil")
	run("forgiven callback", "no: can succeed", write, callback, "tx)); err != nil { return err }", "tx)); err != nil { return nil }")
	run("optional transaction", noTx, "tx, err := db.", "if wake == nil { return work(ctx) }; tx, err := db.")

	run("missing payload", "no: may refuse", "bytea", "bytea NOT NULL", body, "nil")
	run("long topic", "no: may refuse", "topic text", "topic varchar(3)")
	run("relay of another topic", "no: only some messages", "ORDER BY", "WHERE topic = 'paid' ORDER BY")
	run("relay with a prefix", "no: other arguments", "publish(topic, data)", `publish("v2."+topic, data)`)
	run("JSON column", "no: only JSON", "bytea", "jsonb")
	run("unique column", "no: unique key", "bytea", "bytea UNIQUE")
	run("merged rows", "no: only one of two", "$2)", "$2) ON CONFLICT DO NOTHING")
}

// TestAnswerOfFailedPublish checks that a request gets one answer if its event cannot be stored.
func TestAnswerOfFailedPublish(t *testing.T) {
	const (
		// The callback of the transaction only returns the error, since the check of the change answers it.
		fixed    = "[]byte(id)); err != nil {\n\t\t\treturn err"
		declined = "no: may not tell the sender"
	)
	for _, test := range []struct{ name, branch, want string }{
		{"status", "w.WriteHeader(503)\n\t\treturn", fixed},
		{"helper with a status", "fail(w, 503)\n\t\treturn", fixed},
		{"success", "w.WriteHeader(202)\n\t\treturn", fixed},
		{"status in the body", "failInBody(w, 503)\n\t\treturn", declined},
		{"helper without a status", "render(w, err)\n\t\treturn", declined},
		{"no return", "w.WriteHeader(503)", declined},
	} {
		t.Run(test.name, func(t *testing.T) {
			declarations, _, _ := strings.Cut(strings.Replace(service, "func render(", "func renderID(", 1), "func main()")
			src := declarations + `
func render(w any, body any)
func fail(w http.ResponseWriter, status int) { render(w, status) }
func failInBody(w http.ResponseWriter, status int) { w.WriteHeader(200); render(w, status) }
func main() { go Relay(); http.HandleFunc("/", place) }
func place(w http.ResponseWriter, r *http.Request) {
	ctx, id := context.Background(), r.FormValue("id")
	if err := save(ctx, id); err != nil {
		w.WriteHeader(500)
		return
	}
	if err := publish("placed", []byte(id)); err != nil {
		` + test.branch + `
	}
}
`
			fixtest.Expect(t, fixtest.Build(t, src), publishoutsidetx.Check(enginetest.Build(t, src).Result, nil), publishoutsidetx.Fix, test.want)
		})
	}
}

func TestThroughTx(t *testing.T) {
	const (
		change = `if _, err := db.Exec("UPDATE cards SET fees = fees + 1 WHERE id = $1", id); err != nil { return err };`
		event  = `if _, err := tx.Exec("INSERT INTO outbox (topic) VALUES ($1)", id); err != nil { return err };`
		debit  = `if _, err := tx.Exec("UPDATE wallets SET n = n - 1 WHERE id = $1", other); err != nil { return err };`
	)
	swap := strings.NewReplacer("db.", "tx.", "tx.", "db.").Replace
	for _, test := range []struct{ name, body, schema, want string }{
		{"change", change + event, "", "tx"},
		{"event before another write", swap(change+event) + debit, "", "tx"},
		{"change before another write", change + event + debit, "", "no: the fix would roll it back"},
		{"two rows of a table", change + event + strings.Replace(debit, "wallets", "cards", 1), "", "no: could deadlock"},
		{"deferred constraint", change + event, "CREATE TABLE cards (id text, fees int UNIQUE DEFERRABLE INITIALLY DEFERRED)", "no: deferred constraint"},
	} {
		t.Run(test.name, func(t *testing.T) {
			src := `const schema = "` + test.schema + `"
func Pay(id, other string) error {
	tx, err := db.Begin()
	if err != nil {
		return err
	}
	defer tx.Rollback()
	` + strings.ReplaceAll(test.body, "{ return err };", "{\n\t\treturn err\n\t}\n\t") + `return tx.Commit()
}`
			fixtest.Expect(t, fixtest.Build(t, src), publishoutsidetx.Check(enginetest.Build(t, src).Result, nil), publishoutsidetx.Fix, test.want)
		})
	}
}

// queue has a job table, and helpers that make a change and insert its job.
const queue = `
const schema = "CREATE TABLE jobs (id serial PRIMARY KEY, kind text, arg text, status text, until timestamptz)"
type Store struct{ db *sql.DB }
func NewStore(pool *sql.DB) *Store { return &Store{db: pool} }
var (wake chan bool; queued = map[string]bool{}; other *Store)
func notify() { wake <- true }
func (s *Store) save(ctx context.Context, id string) error {
	_, err := s.db.Exec("UPDATE shops SET name = $1 WHERE id = $1", id)
	return err
}
func (s *Store) add(ctx context.Context, kind, arg string) error {
	if _, err := s.db.Exec("INSERT INTO jobs (kind, arg, status) VALUES ($1, $2, 'pending')", kind, arg); err != nil {
		return err
	}
	// added
	return nil
}
func (s *Store) Rename(ctx context.Context, id string) error {
	if err := s.save(ctx, id); err != nil {
		return err
	}
	return s.add(ctx, "reindex", id)
}
type job struct{ ID, Kind, Arg string }
func (s *Store) reindex(j job) error {
	_, err := s.db.Exec("DELETE FROM pages WHERE id = $1", j.Arg)
	return err
}
func (s *Store) Work() {
	for {
		var j job
		if s.db.QueryRow("UPDATE jobs SET status = 'running', until = now() + interval '1 minute' WHERE id = (SELECT id FROM jobs WHERE status = 'pending' OR until < now() LIMIT 1 FOR UPDATE SKIP LOCKED) RETURNING id, kind, arg").Scan(&j.ID, &j.Kind, &j.Arg) != nil {
			continue
		}
		if err := s.reindex(j); err != nil {
			s.db.Exec("UPDATE jobs SET status = 'pending' WHERE id = $1", j.ID)
			continue
		}
		s.db.Exec("DELETE FROM jobs WHERE id = $1", j.ID)
	}
}
`

func TestPassJobDown(t *testing.T) {
	// The arguments are as in TestFix.
	run := func(name, want string, edits ...string) {
		t.Run(name, func(t *testing.T) {
			src := strings.NewReplacer(edits...).Replace(queue)
			fixtest.Expect(t, fixtest.Build(t, src), publishoutsidetx.Check(enginetest.Build(t, src).Result, nil), publishoutsidetx.Fix, want)
		})
	}
	const add = `s.add(ctx, "reindex", id)`
	run("plain", "tx.Commit()")

	run("worker is woken", "no: waits or signals", "// added", "notify()")
	run("job is remembered", "no: before the writes are committed", "// added", "queued[arg] = true")
	run("other store", "no: the same connection pool", "s.add(", "other.add(")
	run("context with a value", "no: a context of its own", "s.add(ctx,", "s.add(context.WithValue(ctx, job{}, id),")
	run("duplicate is tolerated", "no: keeps the change if s.add fails", "arg text", "arg text UNIQUE", "return "+add, "if err := "+add+"; err != nil {\n\t\tprintln(err)\n\t}\n\treturn nil")
}
