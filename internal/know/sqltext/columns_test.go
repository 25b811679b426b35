package sqltext

import (
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"testing"
)

// tableT returns the table t of histories that are separated by " | ".
func tableT(text string) *Table {
	var histories [][]string
	for script := range strings.SplitSeq(text, " | ") {
		histories = append(histories, []string{script})
	}
	return Schema(histories...)["t"]
}

func TestColumnDefs(t *testing.T) {
	const none = NoPrecision
	listed := ColumnDef{Precision: none, Values: []string{"a", "b"}}
	for _, c := range []struct {
		column, rest string
		want         ColumnDef
	}{
		{"timestamp", "", ColumnDef{Precision: none}},
		{"timestamp(0) with time zone NOT NULL", "", ColumnDef{Zoned: true, NotNull: true}},
		{"timestamp(3) without time zone", "", ColumnDef{Precision: 3}},
		{"bigint DEFAULT 1000 * extract(epoch from now())", "", ColumnDef{Precision: none, Default: FromExpr}},
		{"text DEFAULT 'at '::text || now()", "", ColumnDef{Precision: none, Default: FromExpr}},
		{"timestamptz DEFAULT now()", "", ColumnDef{Precision: none, Zoned: true, Default: FromNow}},
		{"datetime(6) ON UPDATE CURRENT_TIMESTAMP(6)", "", ColumnDef{Precision: 6, OnUpdate: true}},
		{"datetime(6) ON UPDATE now(6)", "ALTER TABLE t MODIFY c datetime(3)", ColumnDef{Precision: 3}},
		{"int REFERENCES p ON UPDATE CASCADE ON DELETE SET DEFAULT", "", ColumnDef{Precision: none}},
		{"int DEFAULT 1 NOT NULL", "ALTER TABLE t ALTER c DROP NOT NULL", ColumnDef{Precision: none, Default: FromLiteral, Literal: "1"}},
		{"int DEFAULT 1", "ALTER TABLE t ALTER COLUMN c DROP DEFAULT", ColumnDef{Precision: none}},
		{"bigserial", "", ColumnDef{Precision: none, Generated: true}},
		{"timestamp", "ALTER TABLE t ALTER c TYPE timestamptz(6)", ColumnDef{Precision: 6, Zoned: true}},
		{"int", " | ALTER TABLE t ALTER c SET DEFAULT nextval('s')", ColumnDef{Precision: none, Default: FromExpr}},
		{"timestamptz NOT NULL", " | CREATE TABLE t (c timestamp(0))", ColumnDef{}},
		{"enum('b', 'a')", "", listed},
		{"text CHECK (c IN ('a', 'b'))", "", listed},
		{"text, CHECK (((c)::text = ANY ((ARRAY['a'::character varying, 'b'::character varying])::text[])))", "", listed},
		{"text CHECK (c IN ('x'))", "ALTER TABLE t DROP CONSTRAINT t_c_check, ADD CHECK (c IN ('a', 'b'))", listed},
		{"text CHECK (c NOT IN ('a')) CHECK (c IN ('a') OR d > 0)", "", ColumnDef{Precision: none}},
		{"public.e", " | CREATE TYPE e AS ENUM ('x'); ALTER TYPE e RENAME VALUE 'x' TO 'a' | ALTER TYPE e ADD VALUE IF NOT EXISTS 'b'", listed},
	} {
		script := "CREATE TABLE t (c " + c.column + ");" + c.rest
		if got := tableT(script).Defs["c"]; !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s\n got %+v\nwant %+v", script, got, c.want)
		}
	}
}

func TestForeignKeys(t *testing.T) {
	const keyed = "CREATE TABLE p (id int); CREATE TABLE t (a int REFERENCES p (id));"
	for _, c := range [][2]string{
		{keyed, "[{[a] p}]"},
		{keyed + "ALTER TABLE p RENAME TO q; ALTER TABLE t RENAME a TO b", "[{[b] q}]"},
		{keyed + "ALTER TABLE t DROP CONSTRAINT t_a_fkey", "[]"},
		{keyed + "ALTER TABLE t DROP FOREIGN KEY t_ibfk_1", "[]"},
		{keyed + "ALTER TABLE t DROP a", "[]"},
		{"CREATE TABLE t (a int, b int) | ALTER TABLE ONLY t ADD CONSTRAINT k FOREIGN KEY (a, b) REFERENCES s.p (x, y)", "[{[a b] p}]"},
	} {
		if got := fmt.Sprint(tableT(c[0]).ForeignKeys); got != c[1] {
			t.Errorf("%s: got %s, want %s", c[0], got, c[1])
		}
	}
}

func TestTriggers(t *testing.T) {
	function := func(body string) string {
		return "CREATE OR REPLACE FUNCTION f() RETURNS trigger AS $$ BEGIN " + body + "; RETURN NEW; END $$ LANGUAGE plpgsql;"
	}
	const trigger = "CREATE TRIGGER g BEFORE UPDATE ON t FOR EACH ROW EXECUTE FUNCTION f();"
	touch, sets := function("NEW.c := now()"), &TriggerEffects{Sets: []string{"c"}}
	unread := &TriggerEffects{Writes: true, Accumulates: true, Rejects: true, Unread: true}
	for _, c := range []struct {
		script string
		want   *TriggerEffects
	}{
		{touch + trigger, sets},
		{" | " + trigger + " | " + touch, sets},
		{trigger, unread},
		{function("SELECT n INTO NEW.c FROM u FOR UPDATE") + trigger, sets},
		{function("SELECT 1, 2, 3 INTO STRICT NEW.b, n, NEW.c") + trigger, &TriggerEffects{Sets: []string{"b", "c"}}},
		{function("SELECT * INTO STRICT NEW FROM u") + trigger, unread},
		{function("PERFORM other()") + trigger, unread},
		{touch + trigger + function("INSERT INTO log VALUES (NEW.c)"), &TriggerEffects{Writes: true, Accumulates: true}},
		{function("IF NEW.c = 0 THEN RAISE EXCEPTION 'no'; END IF") + trigger, &TriggerEffects{Rejects: true}},
		{touch + trigger + "DROP TRIGGER IF EXISTS g ON t", nil},
		{touch + trigger + "DROP TRIGGER IF EXISTS g ON other", sets},
		{touch + trigger + "ALTER TABLE t RENAME TO old; CREATE TABLE t (c int)", nil},
		{touch + "DO $$ BEGIN EXECUTE format('CREATE TRIGGER g BEFORE UPDATE ON %I FOR EACH ROW EXECUTE PROCEDURE f()', n); END $$", sets},
		{"CREATE TRIGGER g BEFORE UPDATE ON t FOR EACH ROW EXECUTE PROCEDURE moddatetime(c)", sets},
		{"CREATE TRIGGER g BEFORE UPDATE ON t FOR EACH ROW SET NEW.c = now()", sets},
		{"/*!50003 CREATE*/ /*!50003 TRIGGER g BEFORE UPDATE ON t FOR EACH ROW SET NEW.c = now() */;", sets},
		{"CREATE TRIGGER g AFTER UPDATE ON t BEGIN UPDATE t SET c = 1; END", &TriggerEffects{Sets: sets.Sets, Writes: true, Accumulates: true}},
		{"CREATE RULE g AS ON UPDATE TO t DO INSTEAD NOTHING", unread},
	} {
		var got *TriggerEffects
		if all := tableT("CREATE TABLE t (c int);" + c.script).Triggers; len(all) > 0 {
			got = &all[0].TriggerEffects
		}
		if !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s\n got %+v\nwant %+v", c.script, got, c.want)
		}
	}
}

// BenchmarkScale reads each kind of statement n and 10n times. The time for each repetition,
// ns/item, should be about the same. In the repeated part, # stands for its number.
func BenchmarkScale(b *testing.B) {
	const table = "CREATE TABLE t# (id text PRIMARY KEY); CREATE UNIQUE INDEX i# ON t# (id);"
	schema := func(s string) { Schema([]string{s}); Routines([]string{s}); DeferringNames(s) }
	query := func(s string) { ParseText(s) }
	for _, c := range []struct {
		name                  string
		read                  func(string)
		first, repeated, last string
	}{
		{"drop-index", schema, "", table + "DROP INDEX IF EXISTS i#, j#;", ""},
		{"rename-index", schema, "", table + "ALTER INDEX i# RENAME TO j#;", ""},
		{"drop-constraint", schema, "", table + "ALTER TABLE t# DROP CONSTRAINT c#;", ""},
		{"computed-index", schema, "", table + "DROP INDEX ${name};", ""},
		{"computed-table", schema, "", table + "ALTER TABLE ${name} DROP COLUMN c#;", ""},
		{"rename-table", schema, "", table + "ALTER TABLE t# RENAME TO t;", ""},
		{"schemas", schema, "", "CREATE TABLE s#.t (c# int); CREATE UNIQUE INDEX i ON s#.t (id); DROP INDEX s#.i;", ""},
		{"columns", schema, "", "ALTER TABLE t ADD c# int DEFAULT 0, RENAME c# TO d#, ALTER e# SET DEFAULT 1;", ""},
		{"constraints", schema, "", "ALTER TABLE t ADD FOREIGN KEY (a) REFERENCES p#, ADD CHECK (a IN (#)), DROP CONSTRAINT c#;", ""},
		{"triggers", schema, "", table + "CREATE TRIGGER g BEFORE UPDATE ON t# EXECUTE FUNCTION f(); DROP TRIGGER h ON t#;", ""},
		{"enums", schema, "", "ALTER TYPE e ADD VALUE 'v#'; CREATE TABLE t# (c e);", ""},
		{"routines", schema, "", "CREATE FUNCTION f#() RETURNS void AS $$ UPDATE t SET a = 1 $$; SELECT f#();", ""},
		{"predicate", schema, "CREATE UNIQUE INDEX ON t (a) WHERE a IN (", "'v#', ", "'')"},
		{"statements", query, "", "UPDATE t# SET a = 1 WHERE b = $#;", ""},
		{"ctes", query, "WITH ", "c# AS (UPDATE t# SET a = 1 WHERE b = 2), d# AS (INSERT INTO u# (a) SELECT * FROM c#), ", "z AS (SELECT 1) SELECT 1"},
		{"rows", query, "INSERT INTO t (a, b) VALUES ", "($#, 'x'), ", "(1, 2)"},
		{"assignments", query, "UPDATE t SET ", "c# = CASE WHEN v < $1 THEN $# ELSE c# END, ", "a = 1 WHERE id = 1"},
		{"upsert", query, "INSERT INTO t (a) VALUES (1) ON CONFLICT (a) DO UPDATE SET ", "c# = EXCLUDED.c#, ", "a = 1"},
		{"conditions", query, "DELETE FROM t WHERE ", "c# = $# AND d IN (SELECT d FROM u#) OR ", "a = 1"},
		{"joins", query, "SELECT a FROM t ", "JOIN t# ON t#.a = t.a ", ""},
		{"unions", query, "", "SELECT a FROM t# WHERE b = $# UNION ", "SELECT 1"},
		{"merge", query, "MERGE INTO t USING s ON t.a = s.a ", "WHEN MATCHED AND t.v = # THEN UPDATE SET c# = s.c ", ""},
	} {
		for _, n := range []int{2_000, 20_000} {
			b.Run(fmt.Sprint(c.name, "/", n), func(b *testing.B) {
				var text strings.Builder
				for i := range n {
					text.WriteString(strings.ReplaceAll(c.repeated, "#", strconv.Itoa(i+1)))
				}
				for b.Loop() {
					c.read(c.first + text.String() + c.last)
				}
				b.ReportMetric(float64(b.Elapsed())/float64(b.N*n), "ns/item")
			})
		}
	}
}
