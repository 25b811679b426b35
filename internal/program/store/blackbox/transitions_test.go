package blackbox

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
	"github.com/deliverylint/deliverylint/internal/program/store"
)

func TestTransitions(t *testing.T) {
	type answers struct{ transition, rejects, mayChange bool }
	for update, want := range map[string]answers{
		"SET c = 'b' WHERE c = 'a'":         {true, true, true},
		"SET c = 'b' WHERE c IS NULL":       {true, true, true},
		"SET seq = $2 WHERE seq < $2":       {false, true, true},
		"SET c = $2 WHERE version < $3":     {false, true, false},
		"SET c = 'b' WHERE c = 'b'":         {false, false, true},
		"SET n = n - $2 WHERE n >= $2":      {false, false, false},
		"SET c = 'b' WHERE other = 'value'": {false, false, false},

		"SET seq = $2 WHERE id = $1 AND (seq IS NULL OR seq <= $2)": {false, false, true},
		"SET seq = $2 WHERE id = $1 AND (seq IS NULL OR seq < $2)":  {true, true, true},
		"SET due = $2 WHERE id = $1 AND (due IS NULL OR due <= $3)": {true, true, true},
	} {
		p := enginetest.Build(t, `func f() { db.Exec("UPDATE t `+update+`") }`)
		e := &p.Call("p.f", "Exec").Node.Effects[0]
		if got := (answers{store.IsStateTransition(e), store.RejectsRepeat(e), store.MayChangeOwnCondition(e)}); got != want {
			t.Errorf("%s: got %+v, want %+v", update, got, want)
		}
	}
}
