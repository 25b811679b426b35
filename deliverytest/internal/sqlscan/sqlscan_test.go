package sqlscan

import (
	"fmt"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fuzztest"
)

// show returns the tokens that are not white space, each as a letter for its kind and its text,
// with "…" after an unterminated token.
func show(tokens Tokens) string {
	letters := map[Kind]string{Comment: "c", Word: "w", QuotedName: "q", String: "s", Number: "n", Placeholder: "p"}
	var shown []string
	for _, t := range tokens {
		text := t.Text
		if t.Kind != Sign {
			text = fmt.Sprintf("%s<%s>", letters[t.Kind], t.Text)
		}
		if t.IsUnterminated {
			text += "…"
		}
		if t.Kind != Space {
			shown = append(shown, text)
		}
	}
	return strings.Join(shown, " ")
}

// An example is SQL with the result of [show] for its tokens.
type example struct {
	// sql is the input of a scanner.
	sql string
	// want is the expected result of show.
	want string
}

var postgresExamples = []example{
	{"SELECT $$a; b$$, $1", "w<SELECT> s<$$a; b$$> , p<$1>"},
	{"$a$ $$ $A$ $a$$1$$$$ $", "s<$a$ $$ $A$ $a$> p<$1> s<$$$$> $"},
	{"a$b$ é$$ 1.5", "w<a$b$> w<é$$> n<1> . n<5>"},
	{`E'it\'s; done' = 'C:\' || date'\'`, `s<E'it\'s; done'> = s<'C:\'> | | w<date> s<'\'>`},
	{"e'a' -- b\n'\\'', '\\'", "s<e'a'> c<-- b> s<'\\''> , s<'\\'>"},
	{`'a--b''/*' U&'\0061' x'1F' u&"a'"`, `s<'a--b''/*'> s<U&'\0061'> s<x'1F'> q<u&"a'">`},
	{`"quoted;""name" "it's"`, `q<"quoted;""name"> q<"it's">`},
	{"/* a /* ' */ b */5--1\r2 /*/ */", "c</* a /* ' */ b */> n<5> c<--1> n<2> c</*/ */>"},
	{"a 'b", "w<a> s<'b>…"},
	{`E'\'`, `s<E'\'>…`},
	{`"a`, `q<"a>…`},
	{"$a$ b $$", "s<$a$ b $$>…"},
	{"/* /* */", "c</* /* */>…"},
}

var mysqlExamples = []example{
	{`'it\'s;' "a""b" ?`, `s<'it\'s;'> s<"a""b"> p<?>`},
	{"`a``;\\` $$a 2fa 0x1F @@session.x", "q<`a``;\\`> w<$$a> w<2fa> n<0x1F> w<@@session> . w<x>"},
	{"5--1 -- it's\n# b\n--", "n<5> - - n<1> c<-- it's> c<# b> c<-->"},
	{"/* /* */ a */", "c</* /* */> w<a> * /"},
	{"\uFEFF/*!40101 SET '*/' */", "c</*!40101> w<SET> s<'*/'> c<*/>"},
	{"/*/", "c</*/>…"},
	{`'a\`, `s<'a\>…`},
}

func TestPostgres(t *testing.T) {
	for _, e := range postgresExamples {
		if got := show(Postgres(e.sql)); got != e.want {
			t.Errorf("%q has the tokens %s, want %s", e.sql, got, e.want)
		}
	}
}

func TestMySQL(t *testing.T) {
	for _, e := range mysqlExamples {
		if got := show(MySQL(e.sql, BackslashEscapes)); got != e.want {
			t.Errorf("%q has the tokens %s, want %s", e.sql, got, e.want)
		}
	}
}

func TestValue(t *testing.T) {
	for sql, want := range map[string]string{
		`'it''s\n'`:                     `it's\n`,
		`E'''\'\\\n\101\x41\u00e9\x\q'`: "''\\\nAAéxq",
		"$a$'$$$a$":                     "'$$",
		"'open":                         "",
	} {
		if got := Postgres(sql)[0].Value(); got != want {
			t.Errorf("%s has the value %q, want %q", sql, got, want)
		}
	}
}

// seeds returns the SQL of the examples, and the further inputs.
func seeds(examples []example, further ...string) []string {
	for _, e := range examples {
		further = append(further, e.sql)
	}
	return further
}

// checkTokens checks the properties that the tokens of any SQL have in both dialects.
func checkTokens(t *testing.T, sql string, tokens Tokens) {
	t.Helper()
	for i, token := range tokens {
		if token.Text == "" || token.IsUnterminated && i < len(tokens)-1 || len(token.Name()) > len(token.Text) {
			t.Errorf("token %d of %d is %+v", i, len(tokens), token)
		}
	}
	join := func(pieces []Tokens, separator string) string {
		var texts []string
		for _, piece := range pieces {
			texts = append(texts, piece.String())
		}
		return strings.Join(texts, separator)
	}
	all := tokens.String()
	statements := join(tokens.Statements(), ";")
	if all != sql || statements != sql {
		t.Errorf("the tokens add up to %q, and the statements to %q", all, statements)
	}
}

func FuzzPostgres(f *testing.F) {
	const block = "DO $a$ BEGIN EXECUTE $b$ SELECT 'x'; $b$; END $a$;\nSELECT 1"
	fuzztest.Run(f, seeds(postgresExamples, block), func(t *testing.T, sql string) {
		tokens := Postgres(sql)
		checkTokens(t, sql, tokens)
		if got := tokens.WithBodies().String(); got != sql {
			t.Errorf("with their bodies, the tokens add up to %q", got)
		}
		for _, token := range tokens {
			if value := token.Value(); len(value) > len(token.Text) {
				t.Errorf("%s has the longer value %q", token.Text, value)
			}
		}

		// Any text can be quoted, and is then one token with that text as its value or name.
		literals := []string{
			"'" + strings.ReplaceAll(sql, "'", "''") + "'",
			"E'" + strings.NewReplacer(`'`, `\'`, `\`, `\\`).Replace(sql) + "'",
			`"` + strings.ReplaceAll(sql, `"`, `""`) + `"`,
		}
		if !strings.Contains(sql, "$tag") {
			literals = append(literals, "$tag$"+sql+"$tag$")
		}
		for _, literal := range literals {
			if got := Postgres(literal + ";"); len(got) != 2 || got[0].Value()+got[0].Name() != sql {
				t.Errorf("%q has the tokens %s", literal, show(got))
			}
		}
	})
}

func FuzzMySQL(f *testing.F) {
	fuzztest.Run(f, seeds(mysqlExamples, "SELECT 1;\nDO 2"), func(t *testing.T, sql string) {
		checkTokens(t, sql, MySQL(sql, BackslashEscapes))
		checkTokens(t, sql, MySQL(sql, BackslashIsPlain))

		// Any text can be quoted, and is then one token.
		name := "`" + strings.ReplaceAll(sql, "`", "``") + "`"
		if got := MySQL(name+";", BackslashEscapes); len(got) != 2 || got[0].Name() != sql {
			t.Errorf("%q has the tokens %s", name, show(got))
		}
		for escaping, literal := range map[Escaping]string{
			BackslashEscapes: `"` + strings.NewReplacer(`"`, `\"`, `\`, `\\`).Replace(sql) + `"`,
			BackslashIsPlain: "'" + strings.ReplaceAll(sql, "'", "''") + "'",
		} {
			if got := MySQL(literal+";", escaping); len(got) != 2 || got[0].Kind != String {
				t.Errorf("%q has the tokens %s", literal, show(got))
			}
		}
	})
}
