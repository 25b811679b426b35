package sqltext

import "testing"

func TestMayReject(t *testing.T) {
	for clauses, want := range map[string]bool{
		"state = 'paid' WHERE state = 'open'":             true,
		"state = 'open' WHERE state = 'open'":             false,
		"state = 'part' WHERE state IN ('open', 'part')":  false,
		"state = 'paid' WHERE state IN ('open', 'part')":  true,
		"state = 'open' WHERE state <> 'paid'":            false,
		"state = 'paid' WHERE state <> 'PAID'":            true,
		"state = 'paid' WHERE state NOT IN ('x', 'paid')": true,
		"state = 'paid' WHERE state = $1":                 true,
		"done = true WHERE done <> 1":                     true,
		"version = $1 WHERE version < $1":                 true,
		"version = $1 WHERE version <= $1":                false,
		"version = $1 WHERE version = $2":                 true,
	} {
		s := ParseText("UPDATE t SET " + clauses)[0]
		if got := len(MayReject(s.Set, s.Compared)) > 0; got != want {
			t.Errorf("%s: got %v, want %v", clauses, got, want)
		}
	}
}
