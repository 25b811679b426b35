package publishoutsidetxfix

import (
	"fmt"
	"go/ast"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
	"github.com/deliverylint/deliverylint/internal/fix/rewrite"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file serves modules whose own helper puts a transaction into a context.

// carriersIn returns the calls of context.WithValue that do so, if they have one driver.
func carriersIn(s *edit.Site) (driver *rewrite.Driver, carriers []*edit.Site) {
	withValue, _ := s.Lookup("context", "WithValue").(*types.Func)
	if withValue == nil {
		return nil, nil
	}
	for _, o := range origin.CallsOf(s.Module, withValue) {
		call, _ := o.Call()
		d := rewrite.DriverOfTx(o.Pkg.Info.TypeOf(call.Args[2]))
		if d == nil || usesOutboxKey(o.Pkg, call) {
			continue
		}
		at := s.Anywhere(o.Pkg.Fset.Position(call.Pos()))
		if at == nil || !edit.Plain(call.Args[2]) || driver != nil && d != driver {
			return nil, nil
		}
		driver, carriers = d, append(carriers, at.Enclosing(call))
	}
	return driver, carriers
}

// usesOutboxKey reports whether call is given a context key of a generated outbox, as after an earlier fix.
func usesOutboxKey(p *edit.Package, call *ast.CallExpr) bool {
	return slices.ContainsFunc(call.Args, func(x ast.Expr) bool {
		name := edit.NameOf(p.Info.TypeOf(x))
		return name != nil && p.Module.Declares(name) && isCalledOutbox(name.Pkg())
	})
}

// carriersOf is like carriersIn, if the helper that run calls is among their functions.
func carriersOf(run *edit.Site) (*rewrite.Driver, []*edit.Site) {
	driver, carriers := carriersIn(run)
	if slices.ContainsFunc(carriers, func(s *edit.Site) bool { return facts.LeadsTo(run, s) }) && !facts.MaySkipTx(run) && !facts.MayIgnoreCarriedTx(run) {
		return driver, carriers
	}
	return nil, nil
}

// helperFor returns the module's only transaction helper, if write would join its transaction and has none yet.
// It takes a context and a func(context.Context) error.
func helperFor(write *edit.Site) *types.Func {
	_, carriers := carriersIn(write)
	if len(carriers) != 1 {
		return nil
	}
	s := carriers[0]
	decl, ok := s.TopLevel().(*ast.FuncDecl)
	if !ok || !facts.EffectsOf(s.Package, decl).Any(facts.Transacts) || facts.MayBeInTx(write) || !facts.JoinsCarriedTx(write) {
		return nil
	}
	if !facts.IsPlainTxHelper(s.File, decl) || usesOtherPool(write, databaseOf(s.Package, s.Call.Args[2])) {
		return nil
	}
	helper := s.Info.Defs[decl.Name].(*types.Func)
	if sig := helper.Signature(); sig.Params().Len() != 2 || !rewrite.ContextFirst(sig) || !onlyError(sig.Results()) {
		return nil
	}
	return helper
}

// usesOtherPool reports whether write, without a transaction, is known to use another pool than db.
func usesOtherPool(write *edit.Site, db origin.Origin) bool {
	return slices.ContainsFunc(facts.HandlesBelow(write), func(o origin.Origin) bool {
		return rewrite.DriverOfPool(o.Pkg.Info.TypeOf(o.Expr)) != nil && databaseOf(o.Pkg, o.Expr).Distinct(db)
	})
}

// inHelper has that helper run a write together with the row:
//
//	err := s.tx.Do(ctx, func(ctx context.Context) error {
//		if err := s.orders.Save(ctx, o); err != nil { // was the whole call
//			return err
//		}
//		return s.outbox.Add(ctx, e)
//	})
func (r *row) inHelper(write *edit.Site) []finding.Fix {
	helper, check := helperFor(write), facts.PlainCheck(write)
	if helper == nil || len(write.Call.Args) == 0 || !edit.IsError(r.Info.TypeOf(write.Call)) {
		return nil
	}
	ctx := r.Var(write.Call.Args[0])
	if ctx == nil || !edit.IsContext(ctx.Type()) {
		return nil
	}
	if check == nil || !check.Returns() {
		return declineUnchecked()
	}
	if !facts.AfterError(write).IsReported() {
		return declineNoError()
	}
	e, at := r.Edits(), &place{File: r.File, pos: write.Call.Pos(), ctx: ctx.Name()}
	callee := r.callee(e, at, facts.ByContext, helper)
	if callee == "" {
		return nil
	}
	list, i := write.Enclosing(check.If).Block()
	m, err := moveOf(r, list, i, at)
	if err != nil {
		return declineMove(err)
	}
	text, ok := m.lines(at, e, exits{Exit: new(rewrite.Exit), edits: e, other: true})
	if !ok {
		return nil
	}
	head := fmt.Sprintf("%s(%s, func(%[2]s %s.Context) error {\n\tif err := ", callee, at.ctx, e.Import("context"))
	tail := "; err != nil " + edit.Braced("return err") + "\n" + m.ending(e, at, text)
	e.Replace(write.Call, r.Indented(write.Call, head)+r.Source(write.Call)+r.Indented(write.Call, strings.ReplaceAll(tail, "\n", "\n\t")+"\n})"))
	return r.offered(e, at)
}
