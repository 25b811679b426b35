package sqltext

import "testing"

func TestRoutine(t *testing.T) {
	for text, want := range map[string]bool{
		"CALL credit(?, ?)":                         true,
		"EXEC dbo.credit @id":                       true,
		"SELECT billing.credit($1, $2)":             true,
		"SELECT total FROM credit($1) AS c":         true,
		"SELECT credit(id) FROM accounts":           false,
		"SELECT now()":                              false,
		"SELECT 1":                                  false,
		"SELECT EXISTS (SELECT 1)":                  false,
		"SELECT pg_advisory_xact_lock($1)":          false,
		"SELECT pg_notify('orders', $1)":            false,
		"SELECT set_config('app.tenant', $1, true)": false,
		"SELECT * FROM unnest($1)":                  false,
		"EXEC sp_getapplock @name":                  false,
	} {
		if got := ParseText(text)[0].Routine; got != want {
			t.Errorf("%s: Routine = %v, want %v", text, got, want)
		}
	}
}
