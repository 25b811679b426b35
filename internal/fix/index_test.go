package fix

import (
	"go/ast"
	"go/types"
	"slices"
	"testing"

	"golang.org/x/tools/go/ast/inspector"
)

const indexed = `package p

type pool struct{ name string }

var shared = open("x")

func open(name string) *pool { return &pool{name: name} }

func with(fn func(*pool)) { fn(shared) }

func (p *pool) run(names ...string) (n int) {
	with(func(q *pool) { n = len(q.name) + len(names[0:1]) })
	return func() int { return n }()
}
`

// TestExtendedOrigins checks that the origins in an extended module lead to its own packages,
// whichever module has built the index.
func TestExtendedOrigins(t *testing.T) {
	p, _ := load(t, map[string]string{"a.go": indexed})
	p.Module = &Module{Packages: []*Package{p}}
	extended := p.Extended(nil)
	open, shared := p.Types.Scope().Lookup("open").(*types.Func), p.Types.Scope().Lookup("shared").(*types.Var)
	for _, m := range []*Module{extended, p.Module, extended.Packages[0].Extended(nil)} {
		origins := slices.Concat(m.CallsOf(open), m.Assignments(shared), m.Arguments(open.Signature().Params().At(0)), []Origin{m.OriginOf(shared)})
		if len(origins) != 4 {
			t.Errorf("got %d origins, want 4", len(origins))
		}
		for _, o := range origins {
			if o.Pkg.Module != m {
				t.Errorf("%s is in another module", types.ExprString(o.Expr))
			}
		}
	}
}

func TestEnclosing(t *testing.T) {
	p, _ := load(t, map[string]string{"a.go": indexed})
	f := p.File(p.Fset.File(p.Files[0].FileStart).Name())
	for c := range inspector.New(p.Files).Root().Preorder() {
		if c.Node() == ast.Node(f.Syntax.Name) {
			continue // it is in no declaration
		}
		var want []ast.Node
		for outer := range c.Enclosing() {
			want = append(want, outer.Node())
		}
		if got := f.Enclosing(c.Node()).Around; !slices.Equal(got, want) {
			t.Errorf("%T at %s: got %d nodes, want %d", c.Node(), p.Fset.Position(c.Node().Pos()), len(got), len(want))
		}
	}
}
