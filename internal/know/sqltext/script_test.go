package sqltext

import (
	"slices"
	"testing"
)

func TestDeferringNames(t *testing.T) {
	for script, want := range map[string]bool{
		`CREATE TABLE "lines" (o int REFERENCES orders DEFERRABLE INITIALLY /* always */ DEFERRED)`: true,
		`DO $$ BEGIN ALTER TABLE lines ADD UNIQUE (o) DEFERRABLE INITIALLY DEFERRED; END $$`:        true,
		`CREATE TABLE lines (o int); CREATE TABLE b (o int UNIQUE DEFERRABLE INITIALLY DEFERRED)`:   false,
		"CREATE TABLE lines (o int UNIQUE) -- not INITIALLY DEFERRED\n":                             false,
	} {
		if got := slices.Contains(DeferringNames(script), "lines"); got != want {
			t.Errorf("%s: defers a constraint of lines: %v", script, got)
		}
	}
}

func TestLimited(t *testing.T) {
	for text, want := range map[string]bool{
		"DELETE FROM seats WHERE event = ? LIMIT 1":                   true,
		"DELETE FROM seats WHERE id = (SELECT id FROM seats LIMIT 1)": true,
		"DELETE FROM seats WHERE expired LIMIT 1000":                  true,
		"DELETE TOP (5) FROM seats WHERE event = @p1":                 true,
		"SELECT id FROM seats LIMIT 1":                                false,
	} {
		if got := ParseText(text)[0].Limited; got != want {
			t.Errorf("%s: Limited = %v", text, got)
		}
	}
}

func TestPredicates(t *testing.T) {
	const index = "CREATE UNIQUE INDEX ON t (a)"
	for script, want := range map[string][]string{
		index:                                  nil,
		index + " WHERE (kind = 'fee'::text)":  {"kind=fee"},
		index + " WHERE kind = 'fee' OR x = 1": {""},
		index + " WHERE x = 1; CREATE UNIQUE INDEX whole ON t (a)": nil,
	} {
		var got []string
		for _, where := range Schema([]string{script})["t"].Predicates["a"] {
			text := ""
			for _, c := range where {
				text += c.Name + c.Op + c.Literal
			}
			got = append(got, text)
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: predicates %q, want %q", script, got, want)
		}
	}
}

func TestWholeRowRoutines(t *testing.T) {
	for body, want := range map[string]string{
		"INSERT INTO old SELECT * FROM items WHERE id = $1; DELETE FROM items": "retire",
		"INSERT INTO public.items VALUES ($1, 0)":                              "retire",
		"INSERT INTO items (id) VALUES ($1); PERFORM * FROM old":               "",
		"INSERT INTO old SELECT id, count(*) FROM items GROUP BY id":           "",
	} {
		script := "CREATE FUNCTION retire(text) RETURNS void LANGUAGE plpgsql AS $$ BEGIN " + body + "; END $$;"
		if got := WholeRowRoutines([]string{script})["items"]; got != want {
			t.Errorf("%s: got %q, want %q", body, got, want)
		}
	}
}

func TestUnnamedIndexes(t *testing.T) {
	const index = "CREATE UNIQUE INDEX ON t (a)"
	const charges, refunds = index + " WHERE kind = 'charge';", index + " WHERE kind = 'refund';"
	for script, want := range map[string]int{
		charges + refunds: 2,
		charges + charges: 1,
		charges + index:   0,
		charges + refunds + "DROP INDEX t_a_idx1": 1,
	} {
		if table := Schema([]string{script})["t"]; len(table.Keys) != 1 || len(table.Predicates["a"]) != want {
			t.Errorf("%s: got %v with %v, want %d predicates", script, table.Keys, table.Predicates, want)
		}
	}
}

func TestKeyTraits(t *testing.T) {
	for script, want := range map[string]KeyTraits{
		"ALTER TABLE t ADD UNIQUE (a, b)":                                        0,
		"ALTER TABLE t ADD UNIQUE NULLS DISTINCT (a, b)":                         0,
		"ALTER TABLE t ADD CONSTRAINT k UNIQUE NULLS NOT DISTINCT (a, b)":        NullsConflict,
		"ALTER TABLE t ADD UNIQUE KEY (a, b(191))":                               0,
		"CREATE UNIQUE INDEX ON t (a, b NULLS FIRST)":                            0,
		"CREATE UNIQUE INDEX ON t (a, b) INCLUDE (c) NULLS NOT DISTINCT WHERE c": NullsConflict,
		"CREATE UNIQUE INDEX ON t (a, COALESCE(b, 0))":                           HasExpression,
	} {
		if table := Schema([]string{script})["t"]; len(table.Keys) != 1 || table.Traits["a,b"] != want {
			t.Errorf("%s: got %v with %v, want %v", script, table.Keys, table.Traits, want)
		}
	}
}
