package edit

import (
	"go/ast"
	"slices"
	"testing"

	"golang.org/x/tools/go/ast/inspector"
)

const nested = `package p

type pool struct{ name string }

var shared = open("x")

func open(name string) *pool { return &pool{name: name} }

func with(fn func(*pool)) { fn(shared) }

func (p *pool) run(names ...string) (n int) {
	with(func(q *pool) { n = len(q.name) + len(names[0:1]) })
	return func() int { return n }()
}
`

func TestEnclosing(t *testing.T) {
	p, _ := load(t, map[string]string{"a.go": nested})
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
