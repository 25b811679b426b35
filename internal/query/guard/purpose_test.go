package guard_test

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
	"github.com/deliverylint/deliverylint/internal/query/guard"
)

func TestDecoratorIsNotTelemetry(t *testing.T) {
	p := enginetest.Build(t, `
type Service interface{ Save() error }
type Store struct{}
func (*Store) Save() error { _, err := db.Exec("DELETE FROM t"); return err }
type Metrics struct{ next Service }
func (m *Metrics) Save() error { return m.next.Save() }
func (m *Metrics) Flush() error { return m.next.Save() }
var Default Service = &Metrics{&Store{}}
`)
	for method, want := range map[string]bool{"Save": false, "Flush": true} {
		if got := guard.IsTelemetryFunc(p.Func("(*p.Metrics)." + method)); got != want {
			t.Errorf("%s: got %t, want %t", method, got, want)
		}
	}
}
