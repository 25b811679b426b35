package lower

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

func TestNeedsBodies(t *testing.T) {
	cat, err := catalog.Builtin()
	if err != nil {
		t.Fatal(err)
	}
	for body, want := range map[string]bool{
		`db.ExecContext(ctx, q)`:             true,
		`db.ExecContext (ctx, q)`:            true,
		`db.ExecContext /* all */ (ctx, q)`:  true,
		"db. // first\nExecContext(ctx, q)":  true,
		`use(db.ExecContext)`:                false,
		`ExecContext(ctx, q)`:                false,
		`db.MyExecContext(ctx, q)`:           false,
		`print("db.ExecContext(ctx, q)")`:    false,
		"// db.ExecContext(ctx, q)\nprint()": false,
	} {
		sources := [][]byte{[]byte("package p"), []byte("package p; func f() { " + body + " }")}
		if got := NeedsBodies(cat)("example.com/p", []string{"database/sql"}, sources); got != want {
			t.Errorf("%q: got %v, want %v", body, got, want)
		}
	}
}

func TestEmbeddedBrokerNeedsNoBodies(t *testing.T) {
	cat, err := catalog.Builtin()
	if err != nil {
		t.Fatal(err)
	}
	const server = "github.com/nats-io/nats-server/v2/server"
	imports, sources := []string{"database/sql"}, [][]byte{[]byte("package p; func f() { db.ExecContext(ctx, q) }")}
	if NeedsBodies(cat)(server, imports, sources) || MayNeedBodies(cat)(server, imports) {
		t.Errorf("the bodies of %s are loaded", server)
	}
}
