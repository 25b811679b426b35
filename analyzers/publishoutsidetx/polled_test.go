package publishoutsidetx_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/analyzers/publishoutsidetx"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

func TestPollerFilter(t *testing.T) {
	for filter, want := range map[string]verdict.Code{
		"state = 'paid'": verdict.Polled,
		"state = 'late'": verdict.Finding,
		"state = $1":     verdict.PollerUnresolved,
		"kind = 'trial'": verdict.PollerUnresolved,
	} {
		pass := check.NewPass(publishoutsidetx.Name, enginetest.Build(t, `
func send(id string) error { return ch.Publish("", "paid", false, false, amqp.Publishing{Body: []byte(id)}) }
func Pay(id string) error {
	if _, err := db.Exec("UPDATE orders SET state = 'paid' WHERE id = $1", id); err != nil { return err }
	return send(id)
}
func Poll(state string) {
	rows, _ := db.Query("SELECT id FROM orders WHERE `+filter+`", state)
	for rows.Next() {
		var id string
		rows.Scan(&id)
		if send(id) == nil { db.Exec("UPDATE orders SET state = 'sent' WHERE id = $1", id) }
	}
}`).Result)
		publishoutsidetx.Run(pass)
		if !slices.ContainsFunc(pass.Results(), func(r verdict.Result) bool { return r.Function == "Pay" && r.Reasons[0].Code == want }) {
			t.Errorf("%s: got %v, want %v", filter, pass.Results(), want)
		}
	}
}

func TestLoopOverOperations(t *testing.T) {
	p := enginetest.Build(t, `
func send(topic string) error { return ch.Publish("", topic, false, false, amqp.Publishing{}) }
func Pay(id string) error {
	if _, err := db.Exec("UPDATE orders SET state = 'paid' WHERE id = $1", id); err != nil { return err }
	return send("paid")
}
func ship(id string) {
	db.QueryRow("SELECT id FROM orders WHERE id = $1", id).Scan(&id)
	db.Exec("UPDATE orders SET state = 'shipped' WHERE id = $1", id)
	send("shipped")
}
func ShipAll() {
	rows, _ := db.Query("SELECT id FROM orders WHERE state = 'paid'")
	for rows.Next() { var id string; rows.Scan(&id); ship(id) }
}`)
	if got := publishoutsidetx.Check(p.Result, nil); !slices.ContainsFunc(got, func(f finding.Finding) bool { return f.Function == "Pay" }) {
		t.Errorf("got %v, want a finding in Pay", got)
	}
}

// TestRecoveryObligations breaks each obligation of a poller and a sweeper in turn.
func TestRecoveryObligations(t *testing.T) {
	const common = `package main;
type Order struct{ ID string }
func send(o Order) error { return ch.Publish("", "paid", false, false, amqp.Publishing{Body: []byte(o.ID)}) }
func other(o Order) error { return ch.Publish("", "late", false, false, amqp.Publishing{Body: []byte(o.ID)}) }
func pay(id string) error { if err := save(id); err != nil { return err }; return send(Order{id}) }
func process(o Order) { db.Exec("UPDATE parcels SET owner = $1 WHERE id = $1", o.ID) }
func consume() { in, _ := ch.Consume("paid", "", true, false, false, false, nil); for m := range in { process(Order{m.MessageId}) } }
func loop() { for range time.Tick(1) { scan() } }
func main() { go consume(); go loop(); pay("1") }
`
	const (
		poller  = `func scan() { for _, o := range waiting() { if send(o) != nil { continue }; mark(o) } }`
		sweeper = `func scan() { for _, o := range waiting() { process(o) } }`
	)
	stores := map[string]string{
		"sql": `
func save(id string) error { _, err := db.Exec("UPDATE orders SET state = 'queued' WHERE id = $1", id); return err }
func mark(o Order) { db.Exec("UPDATE orders SET state = 'sent' WHERE id = $1", o.ID) }
func waiting() (list []Order) {
	rows, _ := db.Query("SELECT id FROM orders WHERE state IN ('queued')")
	for rows.Next() { var o Order; rows.Scan(&o.ID); list = append(list, o) }
	return list
}`,
		"gorm": `
var orm *gorm.DB
func save(id string) error { return orm.Model(&Order{}).Where("id = ?", id).Update("state", "queued").Error }
func mark(o Order) { orm.Model(&Order{}).Where("id = ?", o.ID).Update("state", "sent") }
func waiting() (list []Order) { orm.Where("state IN ('queued')").Find(&list); return list }`,
	}
	for _, c := range []struct {
		scan, from, to string
		want           verdict.Code
	}{
		{poller, "", "", verdict.Polled},
		{poller, "go loop();", "", verdict.Finding},
		{poller, "('queued')", "('late')", verdict.Finding},
		{poller, "if send(o)", "if other(o)", verdict.PollerUnresolved},
		{poller, "continue", "println()", verdict.RelayUnresolved},
		{poller, "if send(o) != nil { continue }; mark(o)", "mark(o); send(o)", verdict.RelayUnresolved},
		{sweeper, "", "", verdict.Swept},
		{sweeper, "go loop();", "", verdict.Finding},
		{sweeper, "('queued')", "('late')", verdict.Finding},
		{sweeper, "state IN", "kind IN", verdict.PollerUnresolved},
	} {
		for store, decls := range stores {
			if got := codeIn(t, "pay", strings.Replace(common+c.scan+decls, c.from, c.to, 1)); got != c.want {
				t.Errorf("%s, %q for %q in %s: got %v, want %v", store, c.to, c.from, c.scan, got, c.want)
			}
		}
	}
}

// codeIn returns the reason code of the last site in a function of src.
func codeIn(t *testing.T, function, src string) (code verdict.Code) {
	pass := check.NewPass(publishoutsidetx.Name, enginetest.Build(t, src).Result)
	publishoutsidetx.Run(pass)
	for _, r := range pass.Results() {
		if r.Function == function {
			code = r.Reasons[0].Code
		}
	}
	return code
}

// TestPollerOfLaterRow has a client behind an interface, and a write before that of the polled row.
func TestPollerOfLaterRow(t *testing.T) {
	for topic, want := range map[string]verdict.Code{"fax": verdict.Polled, "charge": verdict.Finding} {
		if got := codeIn(t, "Request", `
type sender interface{ Publish(exchange, key string, mandatory, immediate bool, msg amqp.Publishing) error }
func Start() { Poll(ch) }
func Request(id string) error {
	if _, err := db.Exec("UPDATE plans SET pages = pages - 1 WHERE id = $1", id); err != nil { return err }
	if _, err := db.Exec("INSERT INTO fax_logs (id, state) VALUES ($1, 'queued')", id); err != nil { return err }
	return ch.Publish("", "`+topic+`", false, false, amqp.Publishing{Body: []byte(id)})
}
func Poll(out sender) {
	rows, _ := db.Query("SELECT id FROM fax_logs WHERE state = 'queued'")
	for rows.Next() { var id string; rows.Scan(&id); `+map[string]string{"fax": "out", "charge": "ch"}[topic]+`.Publish("", "fax", false, false, amqp.Publishing{Body: []byte(id)}) }
}`); got != want {
			t.Errorf("%s: got %v, want %v", topic, got, want)
		}
	}
}

func TestResendsStoredRow(t *testing.T) {
	for onDuplicate, want := range map[string]verdict.Code{
		"return tellStored(id)":      verdict.Redelivered,
		"tellStored(id); return nil": verdict.Finding,
		"return nil":                 verdict.Finding,
	} {
		if got := codeIn(t, "book", `
func tell(id, status string) error { return ch.Publish("", "parcels", false, false, amqp.Publishing{Body: []byte(id + status)}) }
func tellStored(id string) error {
	var status string
	if err := db.QueryRow("SELECT status FROM parcels WHERE id = $1", id).Scan(&status); err != nil { return err }
	return tell(id, status)
}
func book(id string) error {
	var n int
	if err := db.QueryRow("SELECT count(*) FROM parcels WHERE id = $1", id).Scan(&n); err != nil { return err }
	if n > 0 { `+onDuplicate+` }
	if _, err := db.Exec("INSERT INTO parcels (id, status) VALUES ($1, 'booked')", id); err != nil { return err }
	return tell(id, "booked")
}
func Run() {
	in, _ := ch.Consume("in", "", false, false, false, false, nil)
	for m := range in { if book(m.MessageId) != nil { m.Nack(false, true); continue }; m.Ack(false) }
}`); got != want {
			t.Errorf("%s: got %v, want %v", onDuplicate, got, want)
		}
	}
}

func TestRedeliveryPassesInsert(t *testing.T) {
	const create = "if err := insert(id); err != nil { return err }"
	for body, isLost := range map[string]bool{
		"insert(id)": false,
		`db.Exec("INSERT INTO parcels DEFAULT VALUES")`:             true,
		"if insert(id) != nil { println() }":                        false,
		"if !exists(id) { " + create + " }":                         false,
		create:                                                      true,
		"if exists(id) { println() }; " + create:                    true,
		"if exists(id) { return sql.ErrNoRows }; " + create:         true,
		"if exists(id) { return sql.ErrNoRows }; insert(id)":        true,
		"tx, _ := db.Begin(); tx.Exec(row, id); return tx.Commit()": true,
	} {
		got := codeIn(t, "book", `
const row = "INSERT INTO parcels (id) VALUES ($1)"
func insert(id string) error { _, err := db.Exec(row, id); return err }
func exists(id string) bool {
	var n int
	db.QueryRow("SELECT count(*) FROM parcels WHERE id = $1", id).Scan(&n)
	return n > 0
}
func store(id string) error { `+body+`; return nil }
func book(id string) error {
	if err := store(id); err != nil { return err }
	return ch.Publish("", "parcels", false, false, amqp.Publishing{Body: []byte(id)})
}
func Run() {
	in, _ := ch.Consume("in", "", false, false, false, false, nil)
	for m := range in { if book(m.MessageId) != nil { m.Nack(false, true); continue }; m.Ack(false) }
}`)
		if (got == verdict.Finding) != isLost {
			t.Errorf("%s: got %v, want a finding: %t", body, got, isLost)
		}
	}
}

func TestSlowResendsDueJob(t *testing.T) {
	const src = `package main
import ("database/sql"; "time"; "github.com/hibiken/asynq")
var (db *sql.DB; jobs *asynq.Client)
func plan(id string, at time.Time) error {
	if _, err := db.Exec("UPDATE NAME SET run_at = $2 WHERE id = $1", id, at); err != nil { return err }
	_, err := jobs.Enqueue(asynq.NewTask("report", []byte(id)), asynq.ProcessAt(at), asynq.TaskID(id))
	return err
}
func scan() {
	rows, _ := db.Query("SELECT id FROM NAME WHERE run_at IS NULL OR run_at <= now()")
	for rows.Next() { var id string; rows.Scan(&id); jobs.Enqueue(asynq.NewTask(kind, []byte(id))) }
}
const kind = "report"
func main() { plan("1", time.Now()); for range time.Tick(1) { scan() } }`
	programs := map[string]string{}
	for name, edit := range map[string][2]string{
		"intact": {},
		"kind":   {`kind = "report"`, `kind = "reminder"`},
		"other":  {"run_at <=", "ends_at <="},
		"once":   {"for range time.Tick(1)", ""},
	} {
		programs[name] = strings.ReplaceAll(strings.Replace(src, edit[0], edit[1], 1), "NAME", name+"_reports")
	}
	pass := check.NewPass(publishoutsidetx.Name, enginetest.BuildModule(t, "", programs))
	publishoutsidetx.Run(pass)
	for name := range programs {
		want := verdict.Unsafe
		if name == "intact" {
			want = verdict.Safe
		}
		if !slices.ContainsFunc(pass.Results(), func(r verdict.Result) bool {
			return r.Function == "plan" && strings.HasSuffix(r.Package, name) && r.Verdict == want
		}) {
			t.Errorf("%s: got %v, want %v", name, pass.Results(), want)
		}
	}
}
