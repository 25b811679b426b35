package facts

import (
	"errors"
	"go/ast"
	"go/types"
	"maps"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file finds the memory and the locks through which the parts of a handler depend on each other.

// checkSharedState fails if skipped code changes memory that the handler has changed before, or reads
// afterwards. The path leads from the handler to s.
func checkSharedState(s *edit.Site, code ast.Node, path []ir.Call) error {
	var changed []*types.Var
	isAddress := func(x ast.Expr) bool { return edit.Is[*ast.UnaryExpr](x) }
	for call := range edit.All[*ast.CallExpr](s.Body()) {
		if !edit.Encloses(code, call) {
			continue
		}
		switch callees := Callees(s.Package, call); {
		case StaticCallee(s.Package, call) == nil && len(callees) > 0 && !slices.ContainsFunc(call.Args, isAddress):
			// For a dynamic call such as repo.Save(order), the possible callees show what it changes.
			for _, fn := range callees {
				changed = append(changed, stateChangedBy(fn.File, fn.Node)...)
			}
		default:
			changed = append(changed, stateChangedBy(s.File, call)...)
		}
	}
	for _, c := range path {
		caller := s.CallAt(c.Node.Pos.Start())
		if caller == nil || changed == nil {
			continue
		}
		for _, stmt := range slices.Concat(caller.Ahead(), caller.Behind()) {
			if edit.Encloses(code, stmt) || caller.Tells(stmt) {
				continue
			}
			used, written := MemoryOf(caller.File, stmt, nil)
			isEarlier := stmt.Pos() < caller.Call.Pos() && !edit.Is[*ast.DeferStmt](stmt)
			if isEarlier {
				used = written
			}
			switch i := slices.IndexFunc(changed, func(v *types.Var) bool { return used.Vars[v] }); {
			case i < 0:
			case isEarlier:
				return errors.New("the handler changes " + changed[i].Name() + " before " + s.CalleeName(s.Call) + ", and the fix cannot move that change into the transaction")
			default:
				return errors.New("a duplicate would skip a change to " + changed[i].Name() + ", which the rest of the handler uses")
			}
		}
	}
	return nil
}

// rememberedBeside returns a global, or a field of the handler's receiver, in which the code beside a
// path may keep data of its message. It returns nil if there is none.
func rememberedBeside(s *edit.Site, path []ir.Call) *types.Var {
	var fields []*types.Var
	for _, c := range path {
		caller := s.CallAt(c.Node.Pos.Start())
		if caller == nil || caller.Body() == nil {
			continue
		}
		if recv := caller.Signature().Recv(); recv != nil && fields == nil {
			fields = edit.FieldsOf(recv.Type())
		}
		for _, stmt := range slices.Concat(caller.Ahead(), caller.Behind()) {
			// A counter or a lock is given no data.
			if !caller.UsesVar(stmt, func(v *types.Var) bool { return v.Kind() == types.LocalVar || v.Kind() == types.ParamVar }) {
				continue
			}
			if v := lastingChange(caller.File, stmt, fields); v != nil {
				return v
			}
		}
	}
	return nil
}

// rememberedIn is like rememberedBeside for some code in the function of s, and the methods through which it writes.
func rememberedIn(s *edit.Site, code ast.Node) *types.Var {
	var fields []*types.Var
	for _, fn := range Below(s.File, s.TopLevel()) {
		if decl, ok := fn.Node.(*ast.FuncDecl); ok && decl.Recv != nil && EffectsOf(fn.Package, decl).Any(WritesStore) {
			fields = append(fields, edit.FieldsOf(fn.Info.TypeOf(decl.Recv.List[0].Type))...)
		}
	}
	var found *types.Var
	ast.Inspect(s.Body(), func(n ast.Node) bool {
		isPart := n != nil && edit.Encloses(code, n)
		if isPart && found == nil {
			found = lastingChange(s.File, n, fields)
		}
		return !isPart
	})
	return found
}

// lastingChange returns a global or one of the fields that some code changes, other than a lock or an atomic counter, or nil.
func lastingChange(f *edit.File, code ast.Node, fields []*types.Var) *types.Var {
	for _, v := range stateChangedBy(f, code) {
		if (!v.IsField() || slices.Contains(fields, v)) && !strings.HasPrefix(edit.TypeName(v.Type()), "sync") {
			return v
		}
	}
	return nil
}

// stateChangedBy returns the fields and globals of the module that some code may change. Those that hold
// a pool, a metric or the client of a library change with each use, and do not count.
func stateChangedBy(f *edit.File, code ast.Node) []*types.Var {
	_, writes := MemoryOf(f, code, nil)
	for _, fn := range Below(f, code) { // Memory knows an element only by its type
		for element := range edit.All[*ast.IndexExpr](fn.Node) {
			if v := fn.VarOf(element.X); v != nil && writes.targets[v.Type().Underlying().String()] {
				writes.addVar(v)
			}
		}
	}
	all := slices.SortedFunc(maps.Keys(writes.Vars), func(a, b *types.Var) int { return strings.Compare(a.Name(), b.Name()) })
	return slices.DeleteFunc(all, func(v *types.Var) bool {
		switch t := edit.NameOf(v.Type()); {
		case !v.IsField() && v.Kind() != types.PackageVar, !f.Module.Declares(v), Of(f.Package).Class(v.Type()) != "":
			return true
		case t == nil, t.Pkg() == nil, f.Module.Declares(t):
			return false
		default:
			return !catalog.HasStdlibForm(t.Pkg().Path()) || t.Pkg().Path() == "expvar"
		}
	})
}
