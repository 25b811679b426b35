package repair

import (
	"fmt"
	"go/ast"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/finding"
)

// begin adds the steps that begin the transaction tx before a call. write is a library
// call that must run in it. If the call is in a loop, aroundLoop asks for one transaction
// for all iterations.
func (p *planner) begin(d *driver, at, write call, aroundLoop bool) {
	pool := ""
	if h := write.handle(); h != nil && write.isInside(at) && typeName(write.site, write.site.Info.TypeOf(h)) == d.pool {
		pool = source(write.site, h)
	}
	if pool == "" {
		pool = at.find(func(t types.Type) bool { return typeName(at.site, t) == d.pool })
	}
	if pool == "" {
		pool = "pool"
		p.stepf(at.declaration(), "Give %s the %s on which %s (%s) runs, as a parameter or a field that is set at startup. It is called pool below.",
			at.in(), d.pool, write.Callee, write.place())
	}
	text := "Begin a transaction before " + at.Callee + "."
	if d.commit == "" {
		text = "Move " + at.Callee + " and the code of the next steps into a transaction."
	}
	switch {
	case at.inLoop() && aroundLoop:
		text += " Begin it before the loop, and commit after the loop."
	case at.inLoop():
		text += " Each iteration needs its own, so first move the body of the loop into a function that returns an error, and handle that error in the loop as before."
	}
	p.step(at.Pos, text, expand(d.begin, at, pool, ""))
}

// commit adds the step that commits the transaction of begin after a call.
func (p *planner) commit(d *driver, first, last call, after string) {
	if d.commit == "" {
		return
	}
	text := "Commit right after " + after
	if first.site != nil && last.site != nil && !sameBlock(first.site, last.site) {
		text = "Commit after " + after + ", and on every other successful path from the start of the transaction"
	}
	p.step(last.Pos, text+", before any response or acknowledgement.", expand("if err := "+d.commit+"; err != nil FAIL", first, "", ""))
}

func sameBlock(a, b *fix.Site) bool {
	x, _ := a.Block()
	y, _ := b.Block()
	return len(x) > 0 && len(y) > 0 && x[0] == y[0]
}

// runInTx adds the steps that make the effect of a chain use the transaction tx, which is
// in scope at its first call.
func (p *planner) runInTx(d *driver, c chain) {
	for i, at := range c[:len(c)-1] {
		if c[i+1].isGenerated() {
			p.passDown(c[:i+1], "tx "+d.tx)
			p.bindGenerated(d, at, c[i+1])
			return
		}
	}
	p.passDown(c, "tx "+d.tx)
	leaf := c.last()
	switch h := leaf.handle(); {
	case leaf.Kind == catalog.Commit:
		p.stepf(leaf.Pos, "Remove the transaction that %s commits, with its begin and rollback, and run its statements on tx.", leaf.Callee)
	case leaf.Kind == catalog.RunInTx:
		p.stepf(leaf.Pos, "Replace %s by a direct call of its callback with tx, so that it no longer commits.", leaf.Callee)
	case h != nil:
		p.stepf(leaf.Pos, "Run %s on tx instead of `%s`, and likewise the other statements of this operation.", leaf.Callee, source(leaf.site, h))
	default:
		p.stepf(leaf.Pos, "Run %s on tx.", leaf.Callee)
	}
}

// bindGenerated adds the step that makes the generated callee of at use tx. inner is a
// call in that callee.
func (p *planner) bindGenerated(d *driver, at, inner call) {
	text := fmt.Sprintf("%s is generated, so call it on a value that is built from tx.", at.Callee)
	if !at.isCall() {
		p.step(at.Pos, text, "")
		return
	}
	method, sel := at.site.Method(at.site.Call)
	if method == nil {
		p.step(at.Pos, text, "")
		return
	}
	bound := ""
	withTx, _, _ := types.LookupFieldOrMethod(at.site.Info.TypeOf(sel.X), true, at.site.Types, "WithTx")
	constructor, _ := inner.site.Types.Scope().Lookup("New").(*types.Func)
	switch {
	case withTx != nil: // sqlc
		bound = source(at.site, sel.X) + ".WithTx(tx)"
	case constructor != nil && constructor.Signature().Params().Len() == 1: // sqlc behind an interface
		bound = inner.site.Types.Name() + ".New(tx)"
	case strings.Contains(d.marker, "go-zero"):
		text += " Create the model with sqlx.NewSqlConnFromSession(tx) as its connection."
	}
	if bound != "" {
		bound += "." + method.Name() + "(…)"
	}
	p.step(at.Pos, text, bound)
}

// openTx returns the name of a variable at the call that holds a transaction, or "".
func openTx(at call) string {
	for _, v := range at.variables() {
		if at.site.Calls.Class(v.Type()) == catalog.Tx {
			return v.Name()
		}
		// A value such as a *gorm.DB is a transaction if a callback receives it or Begin returns it.
		if at.site.Calls.Class(v.Type()) != catalog.Either {
			continue
		}
		lit, inLiteral := at.site.Function().(*ast.FuncLit)
		begun := slices.ContainsFunc(at.site.Module.Assignments(v), func(o fix.Origin) bool {
			return o.Expr != nil && o.Pkg.EffectsOf(o.Expr) == fix.Transacts
		})
		if begun || inLiteral && lit.Type.Pos() <= v.Pos() && v.Pos() < lit.Type.End() {
			return v.Name()
		}
	}
	return ""
}

// callsBefore returns the calls with one of the effects that may precede at in its function.
// It leaves out the branches that end in a return.
func (p *planner) callsBefore(at call, effects fix.Effects) []call {
	return slices.DeleteFunc(p.callsBeside(at, effects), func(c call) bool { return !precedes(c, at) || leavesBefore(c, at) })
}

// callsBeside returns the other outermost calls with one of the effects in the function of at.
func (p *planner) callsBeside(at call, effects fix.Effects) []call {
	if at.site == nil {
		return nil
	}
	s := at.site
	var out []call
	ast.Inspect(s.Body(), func(n ast.Node) bool {
		c, ok := n.(*ast.CallExpr)
		if !ok || fix.Encloses(c, s.Around[0]) || !s.EffectsOf(c).Any(effects) {
			return true
		}
		pos, end := s.Fset.Position(c.Pos()), s.Fset.Position(c.End())
		out = append(out, call{finding.Call{Pos: pos, End: end, Callee: s.CalleeName(c), Function: at.Function}, p.locate(pos, end)})
		return false
	})
	return slices.DeleteFunc(out, func(c call) bool { return !c.isCall() || overlaps(c, at) })
}

// precedes reports whether a is above b in the source.
func precedes(a, b call) bool {
	return a.site != nil && b.site != nil && a.site.Around[0].Pos() < b.site.Around[0].Pos()
}

// leavesBefore reports whether c is in a block that ends in a return and does not hold at.
func leavesBefore(c, at call) bool {
	return slices.ContainsFunc(c.site.Around, func(n ast.Node) bool {
		list := fix.Statements(n)
		if len(list) == 0 || fix.Encloses(n, at.site.Around[0]) {
			return false
		}
		_, returns := list[len(list)-1].(*ast.ReturnStmt)
		return returns
	})
}

// overlaps reports whether one of two calls contains the other.
func overlaps(a, b call) bool {
	return a.isCall() && b.isCall() && (fix.Encloses(a.site.Call, b.site.Call) || fix.Encloses(b.site.Call, a.site.Call))
}
