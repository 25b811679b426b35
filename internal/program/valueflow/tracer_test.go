package valueflow_test

import (
	"slices"
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
)

func TestSources(t *testing.T) {
	for expr, want := range map[string]ir.Sources{
		`"paid"`:            ir.FromConst,
		`d.MessageId`:       ir.FromMessage,
		`same(d.MessageId)`: ir.FromMessage,
		`pair(d).id`:        ir.FromMessage,
		`pair(d).at`:        ir.FromNondeterministic,
		`load()`:            ir.FromStored,
	} {
		p := enginetest.Build(t, `
type event struct { id string; at time.Time }
func pair(d amqp.Delivery) event { return event{d.MessageId, time.Now()} }
func same(s string) string { return s }
func load() (s string) { db.QueryRow("SELECT status FROM orders").Scan(&s); return s }
func sink(v any) { db.Exec("UPDATE orders SET v = $1", v) }
func handle(d amqp.Delivery) { sink(`+expr+`); d.Ack(false) }
`)
		c := p.Call("p.handle", "sink")
		if got := valueflow.NewTracer(p.Values).Of(c.Func, c.Node.ArgLineage[0]); got != want {
			t.Errorf("sources of %s = %b, want %b", expr, got, want)
		}
	}
}

func TestCallingContext(t *testing.T) {
	p := enginetest.Build(t, `
func sink(s string) { db.Exec("UPDATE orders SET status = $1", s) }
func set(s string) { sink(s) }
func pay() { set("paid") }
func ship() { set("shipped") }
`)
	tracer, inner := valueflow.NewTracer(p.Values), p.Call("p.set", "sink")
	arg := inner.Node.ArgLineage[0]
	if got := tracer.ConstsAt([]ir.Call{inner}, arg); !slices.Equal(got, []string{"paid", "shipped"}) {
		t.Errorf("constants over all callers = %v", got)
	}
	if got := tracer.ConstsAt([]ir.Call{p.Call("p.pay", "set"), inner}, arg); !slices.Equal(got, []string{"paid"}) {
		t.Errorf("constants when called from pay = %v", got)
	}
	if got := tracer.Local(inner.Func, arg); got != ir.FromUnknown {
		t.Errorf("local sources = %b, want unknown", got)
	}
}
