package recovery_test

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/enginetest"
)

func TestPollerMarksAfterPublishing(t *testing.T) {
	const (
		publish   = `ch.Publish("", "q", false, false, amqp.Publishing{Body: body});`
		mark      = `db.Exec("UPDATE orders SET announced = true WHERE id = $1", id);`
		markOther = `db.Exec("UPDATE invoices SET announced = true WHERE id = $1", id);`
	)
	for body, want := range map[string]int{publish + mark: 1, mark + publish: 0, publish + markOther: 0, publish: 0, mark: 0} {
		p := enginetest.Build(t, `
func poll() {
	rows, _ := db.Query("SELECT id, body FROM orders WHERE NOT announced")
	for rows.Next() {
		var id int
		var body []byte
		rows.Scan(&id, &body)
		`+body+`
	}
}`)
		if got := len(p.Recovery.Pollers("orders")); got != want {
			t.Errorf("%s\ngot %d pollers, want %d", body, got, want)
		}
	}
}

func TestIsPeriodic(t *testing.T) {
	p := enginetest.Build(t, `
func sweep() {}
func once() {}
func loop() { for range time.Tick(1) { sweep() } }
func start() { time.Sleep(1); once() }
`)
	if !p.Recovery.IsPeriodic("p.sweep") || p.Recovery.IsPeriodic("p.once") {
		t.Error("only the function called from the timer loop is periodic")
	}
}

func TestPollerMarksThroughSharedHelpers(t *testing.T) {
	for mark, want := range map[string]int{`set(id, "done")`: 1, "cleanUp(id)": 0} {
		p := enginetest.Build(t, `
func set(id int, status string) { db.Exec("UPDATE jobs SET status = $1 WHERE id = $2", status, id) }
func finish(id int) { set(id, "done") }
func abort(id int) { set(id, "failed") }
func cleanUp(id int) { abort(id); finish(id) }
func run(id int) {
	if ch.Publish("", "q", false, false, amqp.Publishing{}) != nil { cleanUp(id) }
	`+mark+`
}
func poll() {
	rows, _ := db.Query("SELECT id FROM jobs WHERE status = 'new'")
	for rows.Next() { var id int; rows.Scan(&id); run(id) }
}`)
		if got := len(p.Recovery.Pollers("jobs")); got != want {
			t.Errorf("%s: got %d pollers, want %d", mark, got, want)
		}
	}
}

func TestPollerLoopInCaller(t *testing.T) {
	p := enginetest.Build(t, `
func next() {
	var id int
	db.QueryRow("SELECT id FROM jobs WHERE NOT done LIMIT 1 FOR UPDATE SKIP LOCKED").Scan(&id)
	ch.Publish("", "q", false, false, amqp.Publishing{})
	db.Exec("UPDATE jobs SET done = true WHERE id = $1", id)
}
func loop() { for range time.Tick(1) { next() } }`)
	if got := p.Recovery.Pollers("jobs"); len(got) != 1 || got[0].Func.Name != "loop" {
		t.Errorf("got %v, want the poller loop", got)
	}
}
