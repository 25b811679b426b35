package publishoutsidetx_test

import (
	"cmp"
	"testing"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
)

// A scan describes a write that a publish follows, and a periodic loop over the same table.
// An empty part is that of a correct poller.
type scan struct {
	write, filter, body string
	want                verdict.Code
}

func (s scan) check(t *testing.T, pay string) {
	t.Helper()
	got := codeIn(t, "pay", `package main;
type Order struct{ ID, Kind string }
var config struct{ Paid, Late string }
const change = "`+cmp.Or(s.write, "UPDATE orders SET state = 'paid' WHERE id = $1")+`"
func to(key string, o Order) error { return ch.Publish("", key, false, false, amqp.Publishing{Body: []byte(o.ID)}) }
func send(o Order) error { return to("paid", o) }
func pay(o Order) error { `+pay+` }
func mark(o Order) { db.Exec("UPDATE orders SET state = 'told', told_at = now() WHERE id = $1", o.ID) }
func ship(o Order) error { _, err := db.Exec("UPDATE parcels SET ready = true WHERE id = $1", o.ID); return err }
func list() (all []Order) {
	rows, _ := db.Query("SELECT id, kind FROM orders WHERE `+cmp.Or(s.filter, "state = 'paid'")+`")
	for rows.Next() { var o Order; rows.Scan(&o.ID, &o.Kind); all = append(all, o) }
	return all
}
func scan() { for _, o := range list() { `+cmp.Or(s.body, "if send(o) == nil { mark(o) }")+` } }
func consume() {
	in, _ := ch.Consume("paid", "", true, false, false, false, nil)
	for m := range in { ship(Order{ID: m.MessageId}) }
}
func view(id string) { db.QueryRow("SELECT state FROM orders WHERE id = $1", id).Scan(&id) }
func main() { go consume(); pay(Order{}); view("1"); for range time.Tick(1) { scan() } }`)
	if got != s.want {
		t.Errorf("%+v: got %v", s, got)
	}
}

const writeThenSend = `if _, err := db.Exec(change, o.ID); err != nil { return err }; return send(o)`

func TestPollerSelectsEveryRow(t *testing.T) {
	const (
		insert = "INSERT INTO orders (id) VALUES ($1)"
		paid   = "state = 'paid' AND "
	)
	for _, s := range []scan{
		{filter: "state IN ('paid', 'late')", want: verdict.Polled},
		{filter: "state = 'paid' OR kind = 'trial'", want: verdict.Polled},
		{filter: paid + "told_at IS NULL AND attempts < 5 AND updated_at < now()", want: verdict.Polled},
		{filter: paid + "(retry_at IS NULL OR retry_at < now())", want: verdict.Polled},
		{filter: paid + "retry_at < now()", want: verdict.PollerUnresolved},
		{filter: paid + "kind = 'trial'", want: verdict.PollerUnresolved},
		{filter: paid + "attempts > 0", want: verdict.PollerUnresolved},
		{filter: paid + "updated_at > now() - interval '1 minute'", want: verdict.PollerUnresolved},
		{filter: paid + "EXISTS (SELECT 1 FROM refunds WHERE ref = orders.id)", want: verdict.PollerUnresolved},
		{filter: "state <> 'told'", want: verdict.PollerUnresolved},
		{filter: "state <> 'paid'", want: verdict.Finding},
		{write: insert, filter: "told_at IS NULL", want: verdict.Polled},
		{write: insert, filter: "state = 'pending'", want: verdict.Polled},
		{write: insert, filter: "told_at IS NOT NULL", want: verdict.PollerUnresolved},
		{write: insert, filter: "state = 'failed'", want: verdict.PollerUnresolved},
		{body: `if o.Kind == "trial" && send(o) == nil { mark(o) }`, want: verdict.PollerUnresolved},
		{body: "ship(o)", filter: paid + "kind = 'trial'", want: verdict.PollerUnresolved},
		{body: `if o.Kind == "trial" { ship(o) }`, want: verdict.PollerUnresolved},
	} {
		s.check(t, writeThenSend)
	}
}

func TestPollerKeepsFailedRow(t *testing.T) {
	onFailure := func(set string) string {
		return `if send(o) != nil { db.Exec("UPDATE orders SET ` + set + ` WHERE id = $1", o.ID); continue }; mark(o)`
	}
	const markAll = `db.Exec("UPDATE orders SET state = 'told' WHERE state = 'paid'")`
	for _, s := range []scan{
		{body: onFailure("attempts = attempts + 1"), want: verdict.Polled},
		{body: onFailure("state = 'failed'"), want: verdict.RelayUnresolved},
		{body: onFailure("state = 'failed', attempts = attempts + 1"), want: verdict.RelayUnresolved},
		{body: "if send(o) == nil { " + markAll + " }", want: verdict.RelayUnresolved},
		{body: "if ship(o) == nil { mark(o) }", want: verdict.Swept},
		{body: "ship(o); mark(o)", want: verdict.PollerUnresolved},
		{body: "mark(o); ship(o)", want: verdict.PollerUnresolved},
	} {
		s.check(t, writeThenSend)
	}
}

func TestReconciler(t *testing.T) {
	const (
		stuck   = "state = 'paid' AND updated_at < now()"
		expired = "lease_ends < now()"
		resend  = "to(config.Paid, o)"
	)
	lease := func(value string) string { return "UPDATE orders SET lease_ends = " + value + " WHERE id = $1" }
	for _, s := range []scan{
		{filter: stuck, body: resend, want: verdict.Polled},
		{filter: stuck, body: `if o.Kind != "" { ` + resend + " }", want: verdict.PollerUnresolved},
		{filter: stuck, body: "to(config.Late, o)", want: verdict.Finding},
		{filter: "state = 'late'", body: resend, want: verdict.Finding},
		{filter: "kind = 'trial'", body: resend, want: verdict.Finding},
		{write: lease("now() + interval '1 minute'"), filter: expired, body: resend, want: verdict.Polled},
		{write: lease("NULL, state = 'paid'"), filter: "state = 'paid' AND " + expired, body: resend, want: verdict.Finding},
		{write: lease("NULL"), filter: expired, body: resend, want: verdict.Finding},
		{write: lease("CASE WHEN done THEN NULL ELSE lease_ends END"), filter: expired, body: resend, want: verdict.Finding},
	} {
		s.check(t, "db.Exec(change, o.ID); return "+resend)
		s.check(t, "tx, _ := db.Begin(); tx.Exec(change, o.ID); tx.Commit(); return "+resend)
	}
}
