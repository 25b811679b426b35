package verdict

import "testing"

type table struct{ polled, swept bool }

func (t *table) isPolled() Reason {
	if t.polled {
		return Polled.Reason()
	}
	return Reason{}
}

func isSwept(t *table) Reason {
	if t.swept {
		return Swept.Reason()
	}
	return Reason{}
}

func isRecovered(t *table) Reason { return FirstCase(t, (*table).isPolled, isSwept) }

type reviewer struct{ code Code }

func (r reviewer) fallback(*table) Reason { return r.code.Reason() }

func TestFirstCase(t *testing.T) {
	for _, test := range []struct {
		subject  table
		fallback Code
		want     Reason
	}{
		{table{polled: true, swept: true}, Relay, Reason{Code: Polled, Case: "verdict.isPolled"}},
		{table{swept: true}, Relay, Reason{Code: Swept, Case: "verdict.isSwept"}},
		{table{}, Relay, Reason{Code: Relay, Case: "verdict.fallback"}},
		{table{}, 0, Reason{}},
	} {
		if got := FirstCase(&test.subject, isRecovered, reviewer{test.fallback}.fallback); got != test.want {
			t.Errorf("%+v: got %#v, want %#v", test.subject, got, test.want)
		}
	}
}
