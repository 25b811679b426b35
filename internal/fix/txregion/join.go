package txregion

import (
	"go/ast"
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix"
)

// A Region is code around which the caller begins a unit.
type Region struct {
	File  *fix.File
	Nodes []ast.Node
	// Context names the variable that carries the unit.
	Context string
	// IsRelease reports whether a statement only undoes a write after an error, as the
	// rollback now does.
	IsRelease func(*fix.File, ast.Stmt) bool
}

// Joined describes a region that runs in a unit.
type Joined struct {
	Assumptions []string
	// Pool spells the pool of the statements at the start of the region. It is "" if only
	// a callee can name the pool.
	Pool string
}

// Join makes the SQL statements of a region and of its callees run in its unit. A wired outbox
// stores the region's messages there too. The caller judges requests to other services.
func Join(c *fix.Change, r Region) (Joined, error) {
	extent := fix.Span{From: r.Nodes[0].Pos(), To: r.Nodes[len(r.Nodes)-1].End()}
	w := newWalker(c, r.File, joinStatements, nil)
	if r.File.EffectsOf(extent).Any(fix.Publishes) {
		withTx := WiredOutbox(r.File)
		if withTx == nil {
			return Joined{}, errNoMessage
		}
		w.goal, w.outbox = joinStatements|storeMessages, withTx.Pkg()
	}
	if w.dbtx == nil {
		return Joined{}, errNoRuntime
	}
	w.begun, w.release = true, r.IsRelease // begun by the caller's own first statement
	f := w.regionFrame(r.File, extent, r.Context)
	f.carrier = r.File.Object(r.Context, extent.Pos())
	for _, n := range r.Nodes {
		f.walk(n)
	}
	if err := w.result(); err != nil {
		return Joined{}, err
	}
	return Joined{w.assumptions, f.poolName(r.Nodes)}, nil
}

// poolName spells the only pool of the walk in terms of an operand of nodes, or returns "".
func (f *frame) poolName(nodes []ast.Node) string {
	var names []string
	add := func(name string) {
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	for _, root := range nodes {
		for n := range ast.Preorder(root) {
			x, ok := n.(ast.Expr)
			if !ok || !fix.Plain(x) || !f.Info.Types[x].IsValue() || !f.isSetBefore(x, nodes) {
				continue
			}
			if f.isJoinedPool(x) {
				add(types.ExprString(x))
			}
			for _, field := range fieldsOf(f.Info.TypeOf(x)) {
				isJoined := slices.ContainsFunc(f.pools, func(use poolUse) bool { return use.field == field })
				if isJoined && f.isConcretePool(field.Type()) && (field.Exported() || field.Pkg() == f.Types) {
					add(types.ExprString(x) + "." + field.Name())
				}
			}
		}
	}
	if len(names) != 1 {
		return ""
	}
	return names[0]
}

// isSetBefore reports whether the operand x has its value before nodes run.
func (f *frame) isSetBefore(x ast.Expr, nodes []ast.Node) bool {
	root := f.variable(fix.Root(x))
	return root != nil && !root.IsField() && !f.covers(root) && !slices.ContainsFunc(nodes, func(n ast.Node) bool { return f.assigns(n, n.Pos(), root) })
}

func (f *frame) isJoinedPool(x ast.Expr) bool {
	return f.isConcretePool(f.Info.TypeOf(x)) && slices.ContainsFunc(f.pools, func(use poolUse) bool { return use.expr == x })
}

// isConcretePool reports whether t is a pool of the driver. An interface may hold a mock.
func (f *frame) isConcretePool(t types.Type) bool {
	wrapper, field := f.wrapperFor(t)
	return wrapper != nil && field == "" && !types.IsInterface(t)
}
