package catalog

import (
	"slices"
	"strings"
	"testing"
)

func TestMessagesAndTables(t *testing.T) {
	c, err := Builtin()
	if err != nil {
		t.Fatal(err)
	}
	const amqp = "github.com/rabbitmq/amqp091-go"
	if m, _ := c.MessageType(amqp, "Delivery"); !slices.Equal(m.ID, []string{"MessageId"}) {
		t.Errorf("library entry = %+v", m)
	}
	for _, text := range []string{
		"messages: {" + amqp + ".Delivery: {id: [AppId, CorrelationId]}}\ntables: {'*': {version: seq}}",
		"tables: {shop.order_lines: {columns: {line_status: {final: [void, 3, true, void]}}}}",
		"tables: {jobs: {columns: {stage: {transitions: {0: [1], 1: [2], true: []}}}}}",
	} {
		if c, _, err = c.With("f", []byte(text)); err != nil {
			t.Fatal(err)
		}
	}
	if m, _ := c.MessageType(amqp, "Delivery"); !slices.Equal(m.ID, []string{"AppId", "CorrelationId"}) || m.Library != "" {
		t.Errorf("user entry = %+v", m)
	}
	lines := c.Table("OrderLines")
	if got := lines.Column("LineStatus").Final; !slices.Equal(got, []string{"void", "3", "true"}) || lines.Version != "" {
		t.Errorf("table = %+v", lines)
	}
	if got := c.Table("jobs").Column("stage").States(); !slices.Equal(got, []string{"0", "1", "2", "true"}) {
		t.Errorf("states = %q", got)
	}
	if got := c.Table("other").Version; got != "seq" {
		t.Errorf("default version = %q, want seq", got)
	}
}

func TestInvalidMessagesAndTables(t *testing.T) {
	for text, want := range map[string]string{
		"messages: {a.com/b.T: {time: a-b}}":                    "not a Go field",
		"tables: {t: {columns: {c: {transitions: {<s>: []}}}}}": "replace <s>",
		"messages: {a.com/b.T: {}}":                             "id is missing",
		"messages: {a.com/b.T: {id: <field>}}":                  "not a Go field",
		"tables: {t: {role: log, reason: old, and unread}}":     "in quotes",
		"tables: {t: {versions: v}}":                            "unknown key",
		"tables: {t: {version: <column>}}":                      "not a column name",
		"tables: {t: {role: log}}":                              "reason is missing",
		"tables: {'*': {role: log, reason: r}}":                 "name of a table",
		"topics: {t: {ordered: true, reason: <why>}}":           "reason is missing",
		"topics: {t: {delivery: maybe, reason: r}}":             "best-effort",
		"publishers: {a/Send: {reason: r}}":                     "import/path",
		"assume: {a.com/b.F: {}}":                               "redeliveries or pools is missing",
		"assume: {a.com/b.F: {pools: two}}":                     "shared",
		"tables: {t: {}, T: {}}":                                "same table",
		"tables: {t: {columns: {a_b: {}, AB: {}}}}":             "same column",
		"tables: {t: {columns: {s: {final: [<state>]}}}}":       "expected a stored value",
		"tables: {t: {columns: {s: {final: [null]}}}}":          "expected a stored value",
	} {
		_, _, err := newCatalog().With("f", []byte(text))
		if err == nil || !strings.HasPrefix(err.Error(), "f:1") || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", text, err, want)
		}
	}
}
