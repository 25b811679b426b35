package explain_test

import (
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
	"github.com/deliverylint/deliverylint/internal/check/explain"
	"github.com/deliverylint/deliverylint/internal/query/guard"
)

func TestFormat(t *testing.T) {
	p := enginetest.Build(t, `type S struct{ tx *sql.Tx }
func (s *S) Save() {
	s.tx.Exec("INSERT INTO orders (id) VALUES (1)")
	defer func() { s.tx.Commit() }()
}`)
	c := p.Call("(*p.S).Save", "Exec")
	for _, test := range []struct{ got, want string }{
		{explain.FormatEffect(&c.Node.Effects[0]), "write insert orders"},
		{explain.FormatHandle(c.Func, &c.Node.Effects[0]), "receiver.tx (transaction)"},
		{explain.FormatKinds(explain.OwnEffects(p.Program, c.Func.Symbol)), "writes, uses transactions"},
		{explain.Title(p.Program, p.Func("(*p.S).Save$1")), "func at line 4 in (*S).Save"},
	} {
		if test.got != test.want {
			t.Errorf("got %q, want %q", test.got, test.want)
		}
	}
}

func TestDescribeStatements(t *testing.T) {
	p := enginetest.Build(t, `type S struct{}
func (*S) Set(id, status string) { db.Exec("UPDATE orders SET status = $2 WHERE id = $1", id, status) }
func (*S) Remove(id, _ string) { db.Exec("DELETE FROM orders WHERE id = $1", id) }`)
	finder := guard.NewFinder(p.Program)
	got := explain.DescribeStatements(finder, []string{"(*p.S).Set"})
	if len(got) != 1 || !strings.Contains(got[0].String(), "write table=orders set=status<-1 where=id=0") {
		t.Errorf("annotations = %v", got)
	}
	if got := explain.DescribeStatements(finder, []string{"(*p.S).Set", "(*p.S).Remove"}); got != nil {
		t.Errorf("annotations for implementations that differ = %v, want none", got)
	}
}
