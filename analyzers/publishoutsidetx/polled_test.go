package publishoutsidetx_test

import (
	"slices"
	"testing"

	"github.com/deliverylint/deliverylint/analyzers/publishoutsidetx"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
	"github.com/deliverylint/deliverylint/internal/know/finding"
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
