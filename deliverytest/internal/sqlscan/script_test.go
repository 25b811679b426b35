package sqlscan

import (
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fuzztest"
)

// postgresScripts maps a script to its pieces, as [showPieces] gives them.
var postgresScripts = map[string]string{
	"-- a;\nA /* b; */ 'c;';; B $$;$$":                      "A /* b; */ 'c;'|B $$;$$",
	"A E'a'\n'\\';'; B":                                     "A E'a'\n'\\';'|B",
	"CREATE RULE r DO (A; B); C":                            "CREATE RULE r DO (A; B)|C",
	"A BEGIN ATOMIC B CASE c END; D t.end, 1 AS end; END;E": "A BEGIN ATOMIC B CASE c END; D t.end, 1 AS end; END|E",
	"BEGIN; A CASE b END; END; C":                           "BEGIN|A CASE b END|END|C",
	"\\echo it's\nA;":                                       "\\echo it's|A",
	"COPY t FROM stdin;\n'a;\n\\N\n\\.\nB;":                 "COPY t FROM stdin<'a;\n\\N\n|B",
	"COPY (A FROM stdin) TO stdout;\nB;":                    "COPY (A FROM stdin) TO stdout|B",
	"A; /* b":                                               "A|/* b",
}

// mysqlScripts maps a script to its pieces, as [showPieces] gives them.
var mysqlScripts = map[string]string{
	"# a;\nA 'b\\';', `;`;; B":                              "A 'b\\';', `;`|B",
	"/*!40101 A */;\n/*!50003 B*/ /*!50003 C */;":           "/*!40101 A */|/*!50003 B*/ /*!50003 C */",
	"DELIMITER $$\nA; END$$B$$\ndelimiter ;\nC;":            "A; END|B|C",
	"DELIMITER //\nA; END;\n//\nB '//\nDELIMITER ;\n'// #c": "A; END;|B '//\nDELIMITER ;\n'",
	"DELIMITER ;;\n/*!50003 A; B */;;\nDELIMITER ;\nC;":     "/*!50003 A; B */|C",
	"CREATE TABLE t (\ndelimiter int);":                     "CREATE TABLE t (\ndelimiter int)",
	"A; CREATE TRIGGER t BEGIN B; END; C;\nDELIMITER |\nD|": "A|CREATE TRIGGER t BEGIN B; END; C...|D",
	"CREATE TRIGGER t SET a = 1; BEGIN; B":                  "CREATE TRIGGER t SET a = 1|BEGIN|B",
}

// showPieces returns the texts of the pieces with "|" between them. The rows of a COPY follow a "<",
// and "..." follows what may be several statements.
func showPieces(pieces []Piece) string {
	var texts []string
	for _, p := range pieces {
		switch {
		case p.IsCopy:
			p.Text += "<" + p.Rows
		case p.MayBeSeveral:
			p.Text += "..."
		}
		texts = append(texts, p.Text)
	}
	return strings.Join(texts, "|")
}

func TestScripts(t *testing.T) {
	check := func(split func(string) []Piece, scripts map[string]string) {
		for script, want := range scripts {
			got := showPieces(split(script))
			if got != want {
				t.Errorf("%q has the pieces %q, want %q", script, got, want)
			}
		}
	}
	check(PostgresScript, postgresScripts)
	check(MySQLScript, mysqlScripts)
}

// FuzzScripts checks that the pieces are parts of the script in their order, that they lose no code,
// and that a string is never split.
func FuzzScripts(f *testing.F) {
	inputs := []string{
		"A 'a;\n--b';\nB $$;\n$$; /* c;\n*/\r\nC `;\n`; # d",
		"DELIMITER $$\nA; END$$\nDELIMITER ;\n/*!1 B */; CREATE EVENT e BEGIN C; END;",
		"\\echo a\nCOPY t FROM stdin;\n'\n\\.\nA (B; C) BEGIN ATOMIC D; END;",
	}
	fuzztest.Run(f, inputs, func(t *testing.T, script string) {
		check := func(split func(string) []Piece, all Tokens, literal string) {
			end := 0
			var code Tokens
			for _, p := range split(script) {
				if p.Offset < end || p.Text == "" || !strings.HasPrefix(script[p.Offset:], p.Text) {
					t.Errorf("the piece %+v is not in the script after the index %d", p, end)
				}
				end, code = p.Offset+len(p.Text), append(code, p.Code...)
			}
			bare := func(ts Tokens) string { return strings.ReplaceAll(ts.WithoutBlanks().String(), ";", "") }
			if !all.Has("DELIMITER", "STDIN", `\`) && bare(code) != bare(all) {
				t.Errorf("the pieces have the code %q, want %q", bare(code), bare(all))
			}
			got := showPieces(split("A " + literal + ";B"))
			if got != "A "+literal+"|B" {
				t.Errorf("as a string, it gives the pieces %q", got)
			}
		}
		check(PostgresScript, Postgres(script), "'"+strings.ReplaceAll(script, "'", "''")+"'")
		check(MySQLScript, MySQL(script, BackslashEscapes), "'"+strings.NewReplacer(`'`, `''`, `\`, `\\`).Replace(script)+"'")
	})
}
