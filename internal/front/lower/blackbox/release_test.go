package blackbox

import (
	"runtime"
	"testing"
	"weak"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

// A single pointer from the IR to an SSA value, or into a struct that holds one, keeps the whole form alive.
func TestReleaseFreesSSA(t *testing.T) {
	p := enginetest.BuildOwn(t, `
type Publisher interface{ Publish(ctx context.Context, topic string, body []byte) error }

func Place(ctx context.Context, events Publisher, id string) error {
	db.Exec("INSERT INTO orders (id) VALUES ($1)", id)
	return events.Publish(ctx, "placed", []byte(id))
}`)
	form := weak.Make(p.Lowerer.SSA)
	p.Lowerer.Release()
	runtime.GC()
	runtime.GC() // a sync.Pool keeps its contents through one collection
	if form.Value() != nil {
		t.Error("the SSA form is still reachable")
	}
	if e := p.Call("p.Place", "Publish").Node.Entry; e == nil || !e.ByName {
		t.Errorf("the publish has the entry %v, want one that is inferred from names", e)
	}
}
