package repair

import (
	"go/ast"
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// begin adds the step that begins a transaction before a call. loop is the sentence for a
// call in a loop.
func (p *planner) begin(d *driver, at call, loop string) {
	text := "Begin a transaction right before " + at.Callee + ", with " + d.begin + ", or before its branch if the later steps can run without it. Roll it back on every path that does not commit."
	if at.inLoop() {
		text += " " + loop
	}
	p.step(at.Pos, text, "")
}

const eachIteration = "Each iteration needs its own, so first move the body of the loop into a function that returns an error."

// runInTx adds the steps that make the effect of a chain use a transaction that is in scope
// at its first call.
func (p *planner) runInTx(c chain) {
	for i, at := range c[:len(c)-1] {
		if c[i+1].isGenerated() {
			p.passDown(c[:i+1], "the transaction")
			p.stepf(at.Pos, "%s is generated, so call it on a value that is built from the transaction, as sqlc's WithTx does.", at.Callee)
			return
		}
	}
	c = untilTxHelper(c)
	p.passDown(c, "the transaction")
	leaf := c.last()
	switch {
	case leaf.Kind == catalog.Commit, onlyTransacts(leaf) && !takesLiteral(leaf):
		p.stepf(leaf.Pos, "Remove the transaction that %s commits, with its begin and rollback, and run its statements in the new one.", leaf.Callee)
		return
	case leaf.Kind == catalog.RunInTx, leaf.has(fix.Transacts) && takesLiteral(leaf):
		p.stepf(leaf.Pos, "Replace %s by a direct call of its callback with the new transaction, so that it no longer commits.", leaf.Callee)
		return
	}
	for i, at := range c[1:] {
		if tx := openTx(at); !at.isInside(c[i]) && tx != nil && tx.Kind() == types.LocalVar {
			p.stepf(at.declaration(), "%s has a transaction of its own. Remove its begin, commit and rollback, and run its statements in the new one.", at.in())
		}
	}
	p.stepf(leaf.Pos, "Run %s in the transaction instead of on the pool, and likewise every other statement up to the commit. Return each error.", leaf.Callee)
}

// untilTxHelper returns a chain that ends in a commit up to the first helper that only commits,
// or that runs a callback in a transaction. Other code shares such a helper, so it must stay as it is.
func untilTxHelper(c chain) chain {
	if kind := c.last().Kind; kind != catalog.Commit && kind != catalog.RunInTx {
		return c
	}
	if i := slices.IndexFunc(c, func(at call) bool { return onlyTransacts(at) || takesLiteral(at) }); i >= 0 {
		return c[:i+1]
	}
	return c
}

// openTx returns the variable at the call that holds a transaction, or nil.
func openTx(at call) *types.Var {
	for _, v := range at.variables() {
		class := at.site.Calls.Class(v.Type())
		if class == catalog.Tx || class == catalog.Either && holdsTx(at.site, v, map[*types.Var]bool{}) {
			return v
		}
	}
	return nil
}

// isUnit reports whether v is a unit of package dbtx, which only a context can use.
func isUnit(v *types.Var) bool {
	name := fix.NameOf(v.Type())
	return name != nil && name.Pkg() != nil && ssax.IsUnitPackage(name.Pkg())
}

// holdsTx reports whether v, whose type may also be a pool as *gorm.DB is, holds a transaction:
// Begin returns it, a callback receives it, or a caller passes one.
func holdsTx(s *fix.Site, v *types.Var, seen map[*types.Var]bool) bool {
	if seen[v] {
		return false
	}
	seen[v] = true
	if slices.ContainsFunc(s.Module.Assignments(v), func(o fix.Origin) bool { return o.Expr != nil && o.Pkg.EffectsOf(o.Expr) == fix.Transacts }) {
		return true
	}
	index := slices.Index(slices.Collect(s.Signature().Params().Variables()), v)
	decl, isDeclared := s.Function().(*ast.FuncDecl)
	if index < 0 || !isDeclared {
		return index >= 0
	}
	return slices.ContainsFunc(s.Module.CallsOf(s.Info.Defs[decl.Name].(*types.Func)), func(o fix.Origin) bool {
		c, _ := o.Call()
		file := o.Pkg.File(s.Fset.Position(c.Pos()).Filename)
		if file == nil || index >= len(c.Args) {
			return false
		}
		id, _ := c.Args[index].(*ast.Ident)
		passed, ok := file.Info.Uses[id].(*types.Var)
		return ok && file.Enclosing(c).Signature() != nil && holdsTx(file.Enclosing(c), passed, seen)
	})
}
