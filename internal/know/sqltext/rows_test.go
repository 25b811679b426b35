package sqltext

import (
	"reflect"
	"strings"
	"testing"
)

func TestWithoutRows(t *testing.T) {
	many := func(text string) string { return strings.Repeat(text, 20000) }
	const (
		before = "CREATE TABLE t (a text, b int);\nCREATE TABLE log (a text);\n"
		after  = `ALTER TABLE t ADD UNIQUE (a);
CREATE TRIGGER audit AFTER INSERT ON t FOR EACH ROW BEGIN
INSERT INTO log (a) VALUES (NEW.a);
END;
`
	)
	for name, rows := range map[string]string{
		"statements":    many("INSERT INTO t VALUES ('a; DROP TABLE t', 1);\n"),
		"two tables":    many("insert into t values ('it''s', -1) on conflict do nothing;\ninsert into log values (now());\n"),
		"one statement": "INSERT INTO t (a, b)\nVALUES\n" + many("('some text', 1), -- it's a row\n") + "('', 2);\n",
		"mysqldump":     "INSERT INTO `t` VALUES " + many(`('it\'s; DROP TABLE t',1),`) + "('',2);\n",
		"no semicolons": many("INSERT INTO [t] ([a], [b]) VALUES (N'a', 1)\n"),
		"batches":       many("INSERT INTO [t] ([a], [b]) VALUES (N'a', 1)\nGO\n"),
		"copy":          "COPY t (a, b) FROM stdin;\n" + many("it's some text\t1\n") + "\\.\n",
		"psql's copy":   "\\copy t from stdin\n" + many("it's some text\t1\n") + "\\.\n",
	} {
		script := before + rows + after
		got := WithoutRows(script)
		if len(got) > len(script)/5 || !strings.HasSuffix(got, after) {
			t.Errorf("%s: %d of %d bytes are left, ending in %q", name, len(got), len(script), got[len(got)-len(after):])
		}
		if !reflect.DeepEqual(Schema([]string{got}), Schema([]string{before + after})) {
			t.Errorf("%s: the rows changed the schema", name)
		}
		if strings.Count(got, "\n") != strings.Count(script, "\n") {
			t.Errorf("%s: the lines have moved", name)
		}
	}
	unclosed := before + many("INSERT INTO t VALUES (1, 1);\n") + "INSERT INTO t VALUES ('a, 1);\n" + after
	if line := UnclosedLine(WithoutRows(unclosed)); line != 20003 {
		t.Errorf("the unclosed quote is on line %d, want 20003", line)
	}
}

func TestUnclosedWithoutDDL(t *testing.T) {
	for script, affects := range map[string]bool{
		"{% macro total() %}\n{% set note = it's %} select sum(a) from t\n{% endmacro %}": false,
		"{#\n  Don't create a table for t.\n#}\nselect a from t":                          false,
		"INSERT INTO t VALUES ('a);":                                                      false,
		"INSERT INTO t VALUES ('a);\nCREATE UNIQUE INDEX ON t (a);":                       true,
	} {
		isOpen := Schema([]string{"CREATE TABLE t (a text);", script})["t"].Open
		if line := UnclosedLine(script); isOpen != affects || line > 0 != affects {
			t.Errorf("%q: open = %t, unclosed line = %d", script, isOpen, line)
		}
	}
}
