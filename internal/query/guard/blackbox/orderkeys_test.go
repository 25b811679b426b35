package blackbox

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/query/guard"
)

func TestComparedColumnOfWholeRow(t *testing.T) {
	for other, want := range map[string]bool{"sent": true, "r.Due": false, "time.Now()": false} {
		p := enginetest.Build(t, `
type row struct { ID, Name string; Seen, Due time.Time }
func load() *row {
	var r row
	db.QueryRow("SELECT id, name, seen, due FROM t").Scan(&r.ID, &r.Name, &r.Seen, &r.Due)
	return &r
}
func normalize(r *row, id, name string)
func f(sent time.Time) {
	r, old := load(), load()
	normalize(r, old.ID, old.Name)
	if r.Seen.After(`+other+`) { println() }
}`)
		if got := guard.NewFinder(p.Program).ComparedColumns("p"); got.Has(ir.TableNamed("t"), "seen") != want || got.Has(ir.TableNamed("t"), "name") {
			t.Errorf("compared with %s: got %v, want seen: %t", other, got, want)
		}
	}
}

func TestComparisonWithClock(t *testing.T) {
	for query, want := range map[string]bool{
		`seen > $1", since`:           true,
		`seen > $1", time.Now()`:      false,
		`seen > now()"`:               false,
		`seen > now() - $1", "1 day"`: false,
	} {
		p := enginetest.Build(t, `func f(since time.Time) { db.Query("SELECT id FROM t WHERE `+query+`) }`)
		if got := guard.NewFinder(p.Program).ComparedColumns("p").Has(ir.TableNamed("t"), "seen"); got != want {
			t.Errorf("%s: got %t, want %t", query, got, want)
		}
	}
}

func TestGuardWithClock(t *testing.T) {
	for statement, want := range map[string]bool{
		`seen = $1 WHERE seen < $1", time.Now()`:                 true,
		`seen = $1 WHERE seen < $2", time.Now(), time.Now()`:     false,
		`seen = now() + interval '1 minute' WHERE seen < now()"`: false,
		`seen = now() WHERE seen < now() - interval '1 minute'"`: false,
	} {
		p := enginetest.Build(t, `func f() { db.Exec("UPDATE t SET `+statement+`) }`)
		if got := guard.NewFinder(p.Program).ComparedColumns("p").Has(ir.TableNamed("t"), "seen"); got != want {
			t.Errorf("%s: got %t, want %t", statement, got, want)
		}
	}
}

func TestComparisonInUnknownTable(t *testing.T) {
	p := enginetest.Build(t, `func f(table string, since time.Time) {
		var seen time.Time
		db.QueryRow("SELECT seen FROM " + table).Scan(&seen)
		if seen.After(since) { println() }
	}`)
	if got := guard.NewFinder(p.Program).ComparedColumns("p"); !got.Has(ir.TableID{}, "seen") || got.Has(ir.TableNamed("t"), "seen") {
		t.Errorf("got %v, want a column of an unknown table", got)
	}
}
