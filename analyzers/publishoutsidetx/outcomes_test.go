package publishoutsidetx

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

const sendDeclaration = `
func send(id string) error { return ch.Publish("", "paid", false, false, amqp.Publishing{Body: []byte(id)}) }
`

// outcomes returns the category and tier of each finding in src, and the reason of each site.
func outcomes(t *testing.T, src string) []string {
	pass := check.NewPass(Name, enginetest.BuildWith(t, library+"outbox: {tables: [events_out]}", declarations+sendDeclaration+src).Result)
	Run(pass)
	var out []string
	for _, f := range pass.Findings() {
		out = append(out, f.Category)
	}
	for _, r := range pass.Results() {
		out = append(out, r.Reasons[0].Case)
	}
	return out
}

func TestTransactionIdentity(t *testing.T) {
	const (
		handles = `
			type Execer interface { Exec(query string, args ...any) (sql.Result, error) }
			type Pool interface { Execer; Begin() (*sql.Tx, error) }
			type Tx interface { Pool; Commit() error; Rollback() error }
			func remove(h Pool, id string) error { _, err := h.Exec("DELETE FROM carts WHERE id = $1", id); return err }`
		store = `Exec("INSERT INTO events_out (body) VALUES ($1)", id)`
	)
	// A transaction stays one when it is passed as an interface that a pool also satisfies.
	enginetest.NearMiss(t, "outbox-outside-tx", handles+`
		func Do(txs []Tx, id string) error { if err := remove(<<db~txs[0]>>, id); err != nil { return err }; _, err := txs[0].`+store+`; return err }`, outcomes)
	// A field of such an interface is a pool if nothing else is assigned to it.
	enginetest.NearMiss(t, "outbox-outside-tx", handles+`
		type Outbox struct{ h Execer }
		var box = new(Outbox)
		func Setup(tx *sql.Tx) { box.h = <<db~tx>> }
		func Do(id string) error { box.h.Exec("DELETE FROM carts WHERE id = $1", id); _, err := box.h.`+store+`; return err }`, outcomes)
}

func TestSecondMessageAfterOutbox(t *testing.T) {
	enginetest.NearMiss(t, "publishoutsidetx.secondMessage", `func Do(id, other string) error {
		tx, _ := db.Begin()
		tx.Exec("DELETE FROM carts WHERE id = $1", id)
		add(tx, id)
		if err := tx.Commit(); err != nil { return err }
		return send(<<other~"">>)
	}
	func add(tx *sql.Tx, id string) { tx.Exec("INSERT INTO events_out (body) VALUES ($1)", id) }`, outcomes)
}

// An outbox row for one event does nothing for another.
func TestEventBesideOutboxRow(t *testing.T) {
	const (
		begin = `func Do(id string) error {
			tx, _ := db.Begin()
			tx.Exec("DELETE FROM carts WHERE id = $1", id);`
		commit = `if err := tx.Commit(); err != nil { return err };`
		helper = `
			func add(tx *sql.Tx, topic, id string) { tx.Exec("INSERT INTO events_out (topic, body) VALUES ($1, $2)", topic, id) }`
		events = `
			type CartEmptied struct{ ID string }
			type OrderPaid struct{ ID string }
			type Message struct{ ID string }
			func store(tx *sql.Tx, e CartEmptied) { tx.Exec("INSERT INTO events_out (body) VALUES ($1)", e.ID) }
			func announce(e <<OrderPaid~Message>>) error { return send(e.ID) }`
	)
	enginetest.NearMiss(t, insideTx, begin+`add(tx, "emptied", id); if err := send(<<id~"">>); err != nil { return err }; return tx.Commit() }`+helper, outcomes)
	enginetest.NearMiss(t, afterCommit, begin+`add(tx, "<<emptied~paid>>", id);`+commit+`return send(id) }`+helper, outcomes)
	enginetest.NearMiss(t, afterCommit, begin+`add(tx, "emptied", id); <<~add(tx, "paid", id);>>`+commit+`return send(id) }`+helper, outcomes)
	enginetest.NearMiss(t, afterCommit, begin+`store(tx, CartEmptied{id});`+commit+`return announce(<<OrderPaid~Message>>{id}) }`+events, outcomes)
}

func TestScheduledJobs(t *testing.T) {
	enginetest.NearMiss(t, "dual-write", `type Runner interface{ Do(f func() error) (<<~*int, >>error) }
		func Start(r Runner) {
			r.Do(func() error { return save("a") })
			r.Do(func() error { return send("b") })
		}`, outcomes)
}

func TestAdapterDoesNotRunItsArgument(t *testing.T) {
	enginetest.NearMiss(t, "dual-write", `type Adapter interface{ Wrap(f func() error) <<error~func()>> }
		func Start(a Adapter) {
			a.Wrap(func() error { return save("a") })
			a.Wrap(func() error { return send("b") })
		}`, outcomes)
}
