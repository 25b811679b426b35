package summary_test

import (
	"maps"
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
	"github.com/deliverylint/deliverylint/internal/ir"
)

func TestReach(t *testing.T) {
	p := enginetest.Build(t, `
func even() { db.Exec("DELETE FROM orders"); odd() }
func odd()  { ch.Publish("", "q", false, false, amqp.Publishing{}); even() }
func locks() { db.QueryRow("SELECT id FROM orders FOR UPDATE") }
func pure() {}

var queue, wake = make(chan []byte), make(chan struct{})
func forward() {
	for body := range queue {
		<-wake
		ch.Publish("", "q", false, false, amqp.Publishing{Body: body})
	}
}
func sends(body []byte) { queue <- body }
func wakes() { wake <- struct{}{} }

var jobs = make(chan string)
func work() { for id := range jobs { db.Exec("DELETE FROM orders WHERE id = $1", id) } }
func enqueue(id string) { jobs <- id }
func submit(id string, ok func() bool) { if ok() { enqueue(id) } }
func submits(id string) { submit(id, func() bool { return true }) }

type Remote interface {
	//deliverylint:publish
	Do() error
}
func annotated(r Remote) { r.Do() }
`)
	for fn, want := range map[string]ir.Kinds{
		"p.even":      ir.Writes | ir.Publishes,
		"p.odd":       ir.Writes | ir.Publishes,
		"p.locks":     ir.Reads | ir.Locks,
		"p.pure":      0,
		"p.sends":     ir.Publishes,
		"p.wakes":     0,
		"p.annotated": ir.Publishes,
	} {
		if got := p.Summary.Reach(p.Func(fn).Symbol); got != want {
			t.Errorf("Reach(%s) = %b, want %b", fn, got, want)
		}
	}
	if !p.Summary.IsRelevant("p.submits") {
		t.Error("an indirect caller of a dispatcher must be relevant")
	}
	if all := p.Summary.WithAllRoots(); !all.IsRoot("p.pure") || all.IsRelevant("p.pure") || p.Summary.IsRoot("p.pure") {
		t.Error("WithAllRoots must change only the roots, and only in the copy")
	}
}

func TestSQLParamsPropagateToCallers(t *testing.T) {
	p := enginetest.Build(t, `
func exec(query string) { db.Exec(query) }
func traced(name, query string) { println(name); exec(query) }
`)
	if got := p.Summary.SQLParams("p.traced"); !maps.Equal(got, map[int]bool{1: true}) {
		t.Errorf("SQLParams = %v, want only parameter 1", got)
	}
}
