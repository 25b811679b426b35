package repair

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/finding"
)

// begin adds the steps that begin the transaction tx before a call, where it is still in
// scope at the call last. write is a library call that must run in it. If the call is in a
// loop, aroundLoop asks for one transaction for all iterations.
func (p *planner) begin(d *driver, at, last, write call, aroundLoop bool) {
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
	pos, text := at.Pos, "Begin a transaction before "+at.Callee+"."
	start := commonStatement(at, last)
	if start != nil && !sameBlock(at.site, at.site.Enclosing(start)) {
		pos, text = at.site.Fset.Position(start.Pos()), "Begin a transaction before this statement, which contains "+at.Callee+"."
	}
	if d.commit == "" {
		text = "Move " + at.Callee + " and the code of the next steps into a transaction."
	}
	switch {
	case at.inLoop() && aroundLoop:
		text += " Begin it before the loop, and commit after the loop."
	case at.inLoop():
		text += " Each iteration needs its own, so first move the body of the loop into a function that returns an error, and handle that error in the loop as before."
	}
	if start != nil && d.commit != "" {
		text += nameClashes(at.site, start, strings.Contains(d.begin, "tx, err :="))
	}
	p.step(pos, text, expand(d.begin, at, pool, ""))
}

// commonStatement returns the statement around first in the innermost block that also holds
// last, or nil.
func commonStatement(first, last call) ast.Stmt {
	if first.site == nil || last.site == nil {
		return nil
	}
	around := first.site.Around
	for i := 1; i < len(around) && around[i] != first.site.Function(); i++ {
		_, isClause := around[i-1].(*ast.CaseClause)
		if fix.Statements(around[i]) != nil && !isClause && fix.Encloses(around[i], last.site.Around[0]) {
			stmt, _ := around[i-1].(ast.Stmt)
			return stmt
		}
	}
	return nil
}

// nameClashes returns the sentences about code that would not compile once tx, and perhaps
// err, are declared before the statement start.
func nameClashes(s *fix.Site, start ast.Stmt, declaresErr bool) (text string) {
	list, i := s.Enclosing(start).Block()
	for j, stmt := range list {
		assign, ok := stmt.(*ast.AssignStmt)
		if !ok || assign.Tok != token.DEFINE {
			continue
		}
		var declared []string
		for _, x := range assign.Lhs {
			if id := x.(*ast.Ident); id.Name != "_" && s.Info.Defs[id] != nil {
				declared = append(declared, id.Name)
			}
		}
		switch line := s.Fset.Position(stmt.Pos()).Line; {
		case slices.Contains(declared, "tx"):
			text += fmt.Sprintf(" First rename the variable tx of line %d.", line)
		case declaresErr && j >= i && slices.Equal(declared, []string{"err"}):
			text += fmt.Sprintf(" Change := to = on line %d.", line)
		}
	}
	return text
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
	for i, at := range c[1:] {
		if leaf.Kind != catalog.Commit && leaf.Kind != catalog.RunInTx && !at.isInside(c[i]) && beginsTx(at) {
			p.stepf(at.declaration(), "%s has a transaction of its own. Remove its begin, commit and rollback, and run its statements on tx.", at.in())
		}
	}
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
		if at.site.Calls.Class(v.Type()) == catalog.Either && holdsTx(at.site, v, map[*types.Var]bool{}) {
			return v.Name()
		}
	}
	return ""
}

// beginsTx reports whether the function of a call has begun a transaction that is in scope there.
func beginsTx(at call) bool {
	return slices.ContainsFunc(at.variables(), func(v *types.Var) bool { return v.Kind() == types.LocalVar && v.Name() == openTx(at) })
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

// onlyCaches reports whether all writes of a call go to a key-value store.
func onlyCaches(c call) bool {
	seen := map[ast.Node]bool{}
	var writesRows func(f *fix.File, root ast.Node) bool
	writesRows = func(f *fix.File, root ast.Node) bool {
		seen[root] = true
		for n := range ast.Preorder(root) {
			inner, ok := n.(*ast.CallExpr)
			if !ok {
				continue
			}
			info := f.Describe(inner)
			if info.Effects.Any(fix.WritesStore) && !info.KeyValue {
				return true
			}
			for _, pos := range info.Callees {
				if callee := f.Module.FuncAt(pos); callee == nil || !seen[callee.Node] && writesRows(callee.File, callee.Node) {
					return true
				}
			}
		}
		return false
	}
	return !writesRows(c.site.File, c.site.Call)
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
