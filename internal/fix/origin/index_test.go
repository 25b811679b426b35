package origin_test

import (
	"go/types"
	"slices"
	"testing"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/fixtest"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
)

const indexed = `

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
	p := fixtest.Build(t, indexed).Package
	extended := p.Extended(nil)
	open, shared := p.Types.Scope().Lookup("open").(*types.Func), p.Types.Scope().Lookup("shared").(*types.Var)
	for _, m := range []*edit.Module{extended, p.Module, extended.Packages[0].Extended(nil)} {
		origins := slices.Concat(origin.CallsOf(m, open), origin.Assignments(m, shared), origin.Arguments(m, open.Signature().Params().At(0)), []origin.Origin{origin.OriginOfVar(m, shared)})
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
