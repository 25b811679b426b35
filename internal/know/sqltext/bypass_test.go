package sqltext

import "testing"

func TestTieIsNoBypass(t *testing.T) {
	for where, want := range map[string]Bypass{
		"epoch < $1 OR (epoch = $1 AND seq < $2)": NoBypass,
		"epoch < $1 OR (shard = $1 AND seq < $2)": SomeRows,
		"epoch > $1 OR (epoch = $1 AND seq < $2)": SomeRows,
	} {
		if got := ParseText("UPDATE t SET seq = $2 WHERE " + where)[0].Compared[2].Bypass; got != want {
			t.Errorf("%s: got %v, want %v", where, got, want)
		}
	}
}

func TestOrUnset(t *testing.T) {
	for where, want := range map[string]bool{
		"v <= $1 OR $1 <= 0":                true,
		"v <= $1 OR $1 = 0":                 true,
		"v <= ? OR ? <= 0.0":                true,
		"v <= :v OR :v <= 0":                true,
		"v <= $1 OR $1 < DATE '1970-01-02'": true,
		"v <= $1 OR $2 <= 0":                false,
		"v <= $1 OR $1 <= 7":                false,
		"v <= $1 OR v = 0":                  false,
		"v <= $1 AND $1 <= 0":               false,
	} {
		if got := ParseText("UPDATE t SET name = '' WHERE " + where)[0].Compared[0].OrUnset; got != want {
			t.Errorf("%s: got %v, want %v", where, got, want)
		}
	}
}

func TestZeroTimeIsNoBypass(t *testing.T) {
	for where, want := range map[string]Bypass{
		"at <= $1 OR $1 < DATE '0002-01-01'": NoBypass,
		"at <= $1 OR $1 < DATE '2002-01-01'": SomeRows,
		"at <= $1 OR $1 > DATE '0002-01-01'": SomeRows,
	} {
		if got := ParseText("UPDATE t SET at = $1 WHERE " + where)[0].Compared[0].Bypass; got != want {
			t.Errorf("%s: got %v, want %v", where, got, want)
		}
	}
}
