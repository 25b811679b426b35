package sqltext

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

// A notation lists the ways in which one database lets a text be written as a string, a name or a comment.
type notation struct {
	name string
	// mark is a statement that only this database accepts.
	mark                     string
	strings, names, comments []func(text string) string
	// asides are for its command-line client, and stand between statements.
	asides []func(text string) string
}

// wrap returns a function that encloses a text, after the replacements that pairs lists.
func wrap(open, end string, pairs ...string) func(string) string {
	return func(text string) string { return open + strings.NewReplacer(pairs...).Replace(text) + end }
}

var (
	doubledQuotes  = wrap(`'`, `'`, `'`, `''`)
	doubleQuoted   = wrap(`"`, `"`, `"`, `""`)
	backticked     = wrap("`", "`", "`", "``")
	bracketed      = wrap("[", "]", "]", "]]")
	dashComment    = wrap("-- ", "\n", "\n", " ")
	flatComment    = wrap("/* ", " */", "*", "*+")
	openingComment = wrap("/* db/*.sql ", " */", "*", "*+")
	nestedComment  = wrap("/* /* ", " */ it's */", "*", "+")
	plainComment   = wrap("/* ", " */", "*", "+")
)

type writers = []func(string) string

var notations = []notation{
	{
		name: "PostgreSQL", mark: "SELECT 1::int",
		strings:  writers{doubledQuotes, wrap(`E'`, `'`, `'`, `\'`, `\`, `\\`), wrap(`e'`, `'`, `'`, `''`, `\`, `\\`), wrap("$q$", "$q$")},
		names:    writers{doubleQuoted},
		comments: writers{dashComment, plainComment, nestedComment},
		asides:   writers{wrap("\n\\echo ", "\n", "\n", " "), wrap("COPY t (a)\nFROM stdin;\n", "\n\\.\n"), wrap("\n\\copy t from stdin\n", "\n\\.\n")},
	},
	{
		name: "MySQL", mark: "SELECT LAST_INSERT_ID()",
		strings:  writers{wrap(`'`, `'`, `'`, `\'`, `\`, `\\`), wrap(`'`, `'`, `'`, `''`, `\`, `\\`), wrap(`"`, `"`, `"`, `\"`, `\`, `\\`)},
		names:    writers{backticked},
		comments: writers{dashComment, flatComment, openingComment, wrap("#", "\n", "\n", " ")},
		asides:   writers{wrap("\nDELIMITER $$\nSELECT '", "' FROM dual$$\nDELIMITER ;\n", `'`, `\'`, `\`, `\\`)},
	},
	{
		name: "SQL Server", mark: "SELECT [a] FROM #t",
		strings:  writers{doubledQuotes},
		names:    writers{bracketed, doubleQuoted},
		comments: writers{dashComment, plainComment, nestedComment},
		asides:   writers{func(string) string { return "\nGO\n" }},
	},
	{
		name: "SQLite", mark: "SELECT [a] FROM `t`",
		strings:  writers{doubledQuotes},
		names:    writers{doubleQuoted, backticked},
		comments: writers{dashComment, flatComment, openingComment},
		asides:   writers{dashComment},
	},
}

// hazards are the parts of the generated texts. Each has a meaning in some dialect or client.
var hazards = []string{
	`'`, `"`, "`", `\`, `C:\`, "it's", "[", "]", "[a]", "$$", "$1", "::", "--", "/*", "*/", "#", "# ", ";", " ", "a", "é",
	"\n", "\nGO\n", "\n\\c other\n", "\nDELIMITER //\n", "\nCOPY t FROM stdin;\n", "; DROP TABLE t0;", " ON DUPLICATE KEY ",
}

type generator struct{ *rand.Rand }

func (g generator) text() string {
	text := "x"
	for range g.IntN(4) {
		text += hazards[g.IntN(len(hazards))]
	}
	return text
}

func (g generator) write(ways writers, text string) string { return ways[g.IntN(len(ways))](text) }

// TestQuoting checks that the contents of a string, a name or a comment have no effect on the code around them.
// Without the mark of its database a text may be valid in two dialects, so each has one.
func TestQuoting(t *testing.T) {
	for _, n := range notations {
		t.Run(n.name, func(t *testing.T) {
			for seed := range uint64(500) {
				g := generator{rand.New(rand.NewPCG(seed, 0))}
				checkScript(t, g, n)
				checkStatement(t, g, n)
			}
		})
	}
}

func checkScript(t *testing.T, g generator, n notation) {
	script, want := n.mark+";\n", map[string]string{}
	for i := range 3 {
		table, column := fmt.Sprint("t", i), g.text()
		script += fmt.Sprintf("CREATE TABLE %s (%s%s text, b text DEFAULT %s%s);\n%sCREATE UNIQUE INDEX ON %[1]s (%[7]s);\n",
			table, g.write(n.comments, g.text()), g.write(n.names, column), g.write(n.strings, g.text()),
			g.write(n.comments, g.text()), g.write(n.asides, g.text()), g.write(n.names, column))
		want[table] = fmt.Sprint([][]string{{strings.ToLower(column)}}, false)
	}
	got := map[string]string{}
	for name, table := range Schema([]string{script}) {
		got[name] = fmt.Sprint(table.Keys, table.Open)
	}
	if !maps.Equal(got, want) || UnclosedLine(script) > 0 {
		t.Fatalf("%s\ngot  %q\nwant %q", script, got, want)
	}
}

func checkStatement(t *testing.T, g generator, n notation) {
	column, values := g.text(), []string{g.text(), g.text()}
	text := fmt.Sprintf("%s; UPDATE t SET %s =%s%s WHERE b = %s%s AND version < 5", n.mark, g.write(n.names, column),
		g.write(n.comments, g.text()), g.write(n.strings, values[0]), g.write(n.strings, values[1]), g.write(n.comments, g.text()))
	var got []string
	for _, tok := range lex(text)[len(lex(n.mark)):] {
		if tok.up != "E" {
			got = append(got, tok.text)
		}
	}
	want := []string{";", "UPDATE", "t", "SET", column, "=", values[0], "WHERE", "b", "=", values[1], "AND", "version", "<", "5"}
	if !slices.Equal(got, want) {
		t.Fatalf("%s\ngot  %q\nwant %q", text, got, want)
	}
}

// TestUnmarkedScripts has scripts in which only the quotes themselves show the dialect.
func TestUnmarkedScripts(t *testing.T) {
	for _, middle := range []string{
		`SELECT 'C:\';`,
		`SELECT 'C:\', 'D:\';`,
		`SELECT 'C:\'; -- it's a drive`,
		`SELECT 'it\'s';`,
		`SELECT 'it\'s', 'he\'s';`,
		`SELECT 'it\'s'; -- it's MySQL`,
		`SELECT 'it\'s', a LIKE b ESCAPE '\\';`,
		`SELECT E'it\'s', 'C:\';`,
		`SELECT 5 # it's MySQL` + "\n;",
		`SELECT a #> '{b}', 'C:\';`,
		"-- the `t` table\nSELECT 'C:\\';",
		"SELECT `a`, 'C:\\';",
		`/* see db/*.sql */`,
		`/* /* a */ DROP TABLE t; */`,
		`SELECT 1 \gset` + "\n" + `\set name 'it''s`,
		`{{ template "it's" }};`,
	} {
		script := "CREATE TABLE t (a int);\n" + middle + "\nCREATE UNIQUE INDEX u ON t (a);"
		if got := Schema([]string{script})["t"]; got == nil || got.Open || len(got.Keys) != 1 {
			t.Errorf("%s\ngot %+v, want one key", script, got)
		}
	}
}

func TestUnclosed(t *testing.T) {
	const first = "CREATE TABLE a (x int); CREATE TABLE b (x int); CREATE UNIQUE INDEX b_x ON b (x); CREATE TABLE c (x int)"
	for _, open := range []string{`'`, `"`, "`", "$$", "/*"} {
		second := "SELECT 1;\nSELECT " + open + "x;\nALTER TABLE A ADD UNIQUE (x); DROP INDEX b_x;"
		tables := Schema([]string{first, second})
		if line := UnclosedLine(second); line != 2 || !tables["a"].Open || !tables["b"].Open || tables["c"].Open {
			t.Errorf("%s: got line %d and %+v, %+v, %+v; want line 2, and known keys only for c", open, line, tables["a"], tables["b"], tables["c"])
		}
	}
}
