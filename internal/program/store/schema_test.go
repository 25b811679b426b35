package store

import (
	"reflect"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/ir"
)

// TestSchema: migrations of all modules of a working tree count, and the texts in the
// code; dependencies and test data don't.
func TestSchema(t *testing.T) {
	p := programIn(t, map[string]string{
		"svc/main.go":               "package main",
		"svc/db/1_orders.up.sql":    "CREATE TABLE orders (id uuid PRIMARY KEY, ref text)",
		"migrations/2_ref.sql":      "CREATE UNIQUE INDEX u ON orders (ref); CREATE TABLE line_items (id serial PRIMARY KEY)",
		"svc/vendor/x/x.sql":        "CREATE TABLE vendored (id int)",
		"svc/testdata/x.sql":        "CREATE TABLE tested (id int)",
		"svc/db/3_parts.sql":        "CREATE TABLE parts PARTITION OF orders FOR VALUES IN (1)",
		"svc/db/4_index.sql":        "CREATE UNIQUE INDEX v ON legacy (a)",
		"svc/node_modules/p/p.sql":  "CREATE TABLE node (id int)",
		"svc/db/notes.txt":          "CREATE TABLE notes (id int)",
		"elsewhere/.hidden/old.sql": "CREATE TABLE hidden (id int)",
	})
	p.prog.DDL = []string{"CREATE TABLE inline (k text UNIQUE)"}
	s := p.Schema()
	if got := s.Table("Orders"); got == nil || !reflect.DeepEqual(sorted(got.Keys), [][]string{{"id"}, {"ref"}}) {
		t.Errorf("orders is %+v", got)
	}
	if got := s.Table("inline"); got == nil || !reflect.DeepEqual(got.Keys, [][]string{{"k"}}) {
		t.Errorf("inline is %+v", got)
	}
	for _, name := range []string{"vendored", "tested", "node", "notes", "hidden", "parts", "legacy", "unknown"} {
		if got := s.Table(name); got != nil {
			t.Errorf("%s is %+v", name, got)
		}
	}
	if got := p.Resolve(ir.TableLike("LineItem")); got.Definition == nil || !got.IsMentioned {
		t.Errorf("LineItem is kept in %+v", got)
	}
	if got := p.Resolve(ir.TableLike("Legacy")); got.Definition != nil || !got.IsMentioned {
		t.Errorf("Legacy is kept in %+v", got)
	}
	if got := p.Resolve(ir.TableLike("Note")); got.Definition != nil || got.IsMentioned {
		t.Errorf("Note is kept in %+v", got)
	}
}

func TestResolveModel(t *testing.T) {
	for _, test := range []struct{ model, tables, want string }{
		{"Payment", "order_payment payment", "payment"},
		{"Payment", "payment t_payment", ""},
		{"Payment", "payments t_payments", "payments"},
		{"Payment", "order_payments payment payments", "payments"},
		{"Payment", "order_payment", ""},
		{"PaymentRecord", "payments", ""},
		{"LedgerEntry", "ledger_entries old_ledger_entries", "ledger_entries"},
		{"Address", "addresses", "addresses"},
		{"APIKey", "api_keys", "api_keys"},
		{"Analysis", "analyses risk_analyses", "analyses"},
		{"SalesPerson", "people sales_people", "sales_people"},
		{"Equipment", "equipment room_equipment", "equipment"},
	} {
		p := programIn(t, map[string]string{"svc/main.go": "package main"})
		for _, name := range strings.Fields(test.tables) {
			column := strings.TrimPrefix(name, "t_") + "_id" // a table with that prefix has the same columns
			p.prog.DDL = append(p.prog.DDL, "CREATE TABLE "+name+" ("+column+" int PRIMARY KEY)")
		}
		got := ""
		if table := p.Definition(ir.NewTableID(ir.TableName{By: ir.ByModel, Text: test.model}, test.model)); table != nil {
			got = table.Name
		}
		if got != test.want {
			t.Errorf("%+v: got %q", test, got)
		}
	}
}

func sorted(keys [][]string) [][]string {
	if len(keys) == 2 && keys[0][0] > keys[1][0] {
		keys[0], keys[1] = keys[1], keys[0]
	}
	return keys
}
