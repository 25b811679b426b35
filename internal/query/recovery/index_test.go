package recovery_test

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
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

func TestTimerLoops(t *testing.T) {
	const pause = "time.Sleep(1)"
	for loop, want := range map[string]bool{
		"for { work(); " + pause + " }":                                                         true,
		"for ctx.Err() == nil { work(); " + pause + " }":                                        true,
		"for { if work() != nil { " + pause + " } }":                                            true,
		"for { if work() != nil { return }; " + pause + " }":                                    true,
		"for { for range ids { work(); " + pause + " } }":                                       true,
		"for round := 0; ; round++ { if work() != nil && round > 3 { return }; " + pause + " }": true,
		"for failed := 0; failed < 3; { if work() != nil { failed++ }; " + pause + " }":         true,
		"for { if n > 0 && work() == nil { return }; " + pause + " }":                           true,

		"for range ids { work(); " + pause + " }":                                    false,
		"for range byID { work(); " + pause + " }":                                   false,
		"for range n { work(); <-time.Tick(1) }":                                     false,
		"for rows.Next() { work(); " + pause + " }":                                  false,
		"for left := n; left > 0; left-- { work(); " + pause + " }":                  false,
		"for try := 1; ; try++ { work(); if try == n { return }; " + pause + " }":    false,
		"for i := 0; i < n; i++ { go func() { println(i) }(); " + pause + " }":       false,
		"for work() != nil { " + pause + " }":                                        false,
		"for { if work() == nil && work() == nil { break }; " + pause + " }; work()": false,
	} {
		p := enginetest.Build(t, `
func work() error
func run(ctx context.Context, n int, ids []string, byID map[string]int, rows *sql.Rows) { `+loop+` }`)
		if got := p.Recovery.IsPeriodic("p.run"); got != want {
			t.Errorf("%s\nis a timer loop: %v, want %v", loop, got, want)
		}
	}
}

func TestPollerMarksThroughSharedHelpers(t *testing.T) {
	for mark, want := range map[string]int{"setNote(id)": 1, "finish(id)": 1, "annotate(id)": 0} {
		p := enginetest.Build(t, `
func setStatus(id int) { db.Exec("UPDATE jobs SET status = 'done' WHERE id = $1", id) }
func setNote(id int) { db.Exec("UPDATE jobs SET note = 'seen' WHERE id = $1", id) }
func bill(id int) { db.Exec("INSERT INTO invoices (job) VALUES ($1)", id) }
func annotate(id int) { bill(id); setNote(id) }
func settle(id int) { bill(id); setStatus(id) }
func finish(id int) { bill(id); settle(id) }
func run(id int) {
	ch.Publish("", "q", false, false, amqp.Publishing{})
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

func TestPollerReadsThroughHelpers(t *testing.T) {
	for fetch, want := range map[string]int{"fill(&ids)": 1, "check()": 0} {
		p := enginetest.Build(t, `
func touch() { db.Exec("UPDATE workers SET seen = now()") }
func list() (ids []int) {
	rows, _ := db.Query("SELECT id FROM jobs WHERE NOT done")
	for rows.Next() { var id int; rows.Scan(&id); ids = append(ids, id) }
	return ids
}
func load() []int { touch(); return list() }
func fill(ids *[]int) { touch(); *ids = load() }
func check() { touch(); println(len(list())) }
func poll(ids []int) {
	`+fetch+`
	for _, id := range ids {
		ch.Publish("", "q", false, false, amqp.Publishing{})
		db.Exec("UPDATE jobs SET done = true WHERE id = $1", id)
	}
}`)
		if got := len(p.Recovery.Pollers("jobs")); got != want {
			t.Errorf("%s: got %d pollers, want %d", fetch, got, want)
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
func tick() { db.Exec("UPDATE workers SET seen = now()"); next() }
func loop() { for range time.Tick(1) { tick() } }`)
	if got := p.Recovery.Pollers("jobs"); len(got) != 1 || got[0].Func.Name != "loop" {
		t.Errorf("got %v, want the poller loop", got)
	}
}

func TestFirstRunBeforeTimerLoop(t *testing.T) {
	p := enginetest.Build(t, `
func expire() {
	var id int
	rows, _ := db.Query("SELECT id FROM jobs WHERE NOT done")
	rows.Scan(&id)
	ch.Publish("", "q", false, false, amqp.Publishing{})
	db.Exec("UPDATE jobs SET done = true WHERE id = $1", id)
}
func loop() { expire(); for range time.Tick(1) { expire() } }`)
	if got := p.Recovery.Pollers("jobs"); len(got) != 0 {
		t.Errorf("got %v, but the loop does not process the rows of the first run", got)
	}
}
