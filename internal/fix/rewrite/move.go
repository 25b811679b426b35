package rewrite

import (
	"errors"
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"slices"

	"golang.org/x/tools/go/cfg"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
)

// A Moved describes the move of a call into a transaction.
type Moved struct {
	// Needs holds the statements that compute the operands of the call, and go with it.
	// Stays holds the others that it passes.
	Needs, Stays []ast.Stmt
	// Modifies reports whether the code that moves changes memory that existed before it.
	Modifies bool
}

// Move checks that stmts, which make the call of s and handle its error, can run at the position
// to instead, before the statements of over:
//
//	tx.Commit()                 body := encode(order)
//	log.Print("stored")    =>   publish(body)
//	body := encode(order)       tx.Commit()
//	publish(body)               log.Print("stored")
//
// The caller adapts the call and the returns of error checks, so it also places the text.
func Move(s *edit.Site, stmts, over []ast.Stmt, to token.Pos) (*Moved, error) {
	m, name := new(Moved), s.CalleeName(facts.SendIn(s.File, s.Call))
	line := func(n ast.Node) int { return s.Fset.Position(n.Pos()).Line }
	moving := &ast.BlockStmt{List: stmts}
	for i, stmt := range slices.Backward(over) {
		check := facts.CheckAt(s.File, over, i)
		checksNeeded := check != nil && check.Stmt != stmt && assignsOperand(s, check.Stmt, moving)
		switch {
		case !checksNeeded && !assignsOperand(s, stmt, moving):
			if MayLeave(s.File, stmt) {
				return nil, fmt.Errorf("%s does not run if line %d leaves the block first", name, line(stmt))
			}
			if facts.EffectsOf(s.Package, stmt).Any(facts.Publishes) {
				return nil, fmt.Errorf("%s could overtake the message of line %d", name, line(stmt))
			}
			// What moves from below would now run before stmt.
			reads, writes := facts.MemoryOf(s.File, stmt, nil)
			for _, later := range moving.List {
				if needs, changes := facts.MemoryOf(s.File, later, s.Call); writes.Overlaps(needs) || changes.Overlaps(reads) {
					return nil, fmt.Errorf("%s depends on line %d, which runs after the change", name, line(stmt))
				}
			}
			m.Stays = slices.Insert(m.Stays, 0, stmt)
			continue
		case !facts.IsQuiet(s.File, stmt, nil):
			return nil, fmt.Errorf("%s depends on line %d, whose effect must follow the commit", name, line(stmt))
		case MayLeave(s.File, stmt) && !(checksNeeded && check.Returns()):
			return nil, fmt.Errorf("%s depends on line %d, which could skip the commit", name, line(stmt))
		}
		m.Needs = slices.Insert(m.Needs, 0, stmt)
		moving.List = slices.Concat(m.Needs, stmts)
	}
	if !onlyCalls(s, stmts) {
		return nil, errors.New("the code around " + name + " has effects that must stay outside the transaction")
	}
	for _, stmt := range moving.List {
		_, changes := facts.MemoryOf(s.File, stmt, s.Call)
		m.Modifies = m.Modifies || !changes.IsEmpty()
	}
	return m, checkNames(s, moving, to)
}

// assignsOperand reports whether stmt gives a value to a local variable that moving uses. Errors
// do not count, since each call assigns one.
func assignsOperand(s *edit.Site, stmt ast.Stmt, moving ast.Node) bool {
	return s.UsesVar(moving, func(v *types.Var) bool {
		isTarget := func(x ast.Expr) bool { return s.Info.ObjectOf(edit.Root(x)) == v }
		assigns := func(assign *ast.AssignStmt) bool { return slices.ContainsFunc(assign.Lhs, isTarget) }
		return !edit.IsError(v.Type()) && v.Kind() != types.PackageVar && (edit.Declares(stmt, v) || edit.Contains(stmt, assigns))
	})
}

// onlyCalls reports whether stmts do nothing visible but the call of s. The branch for its failure
// is left to the caller, which makes it end the function before the commit.
func onlyCalls(s *edit.Site, stmts []ast.Stmt) bool {
	check := facts.CheckOrTell(s)
	return !slices.ContainsFunc(stmts, func(stmt ast.Stmt) bool {
		if check != nil && check.If == stmt {
			return !facts.IsQuiet(s.File, check.Made, s.Call)
		}
		return !facts.IsQuiet(s.File, stmt, s.Call)
	})
}

// checkNames fails unless the names in moving mean the same at the position to, and hide none of those
// that they pass.
func checkNames(s *edit.Site, moving *ast.BlockStmt, to token.Pos) error {
	isMentioned := map[types.Object]bool{}
	for id := range edit.All[*ast.Ident](moving) {
		obj := s.Info.ObjectOf(id)
		isFirst := !isMentioned[obj]
		isMentioned[obj] = true
		isHidden := func(other *ast.Ident) bool {
			return to <= other.Pos() && other.Pos() < id.Pos() && s.Info.Uses[other] != nil && s.Info.Uses[other] == s.Object(id.Name, to)
		}
		isContextArg := func(x ast.Expr) bool { return edit.Encloses(x, id) && edit.IsContext(s.Info.TypeOf(x)) }
		startsTx := func(call *ast.CallExpr) bool {
			return call.Pos() <= to && to < call.End() && len(call.Args) > 0 && s.Var(call.Args[0]) == obj
		}
		switch {
		case obj == nil:
		case edit.IsError(obj.Type()):
			isInherited := isFirst && s.Info.Uses[id] != nil && edit.Declares(s.Function(), obj)
			if isInherited && !s.IsOverwritten(obj, id.Pos()) {
				return fmt.Errorf("%s depends on %s, which may have another value before the commit", s.CalleeName(s.Call), id.Name)
			}
		case s.Info.Defs[id] != nil && !edit.IsContext(obj.Type()) && edit.Contains(s.Body(), isHidden):
			return fmt.Errorf("the variable %s would hide another of that name", id.Name)
		case isRedeclared(s, id) && obj.Pos() < to:
			return fmt.Errorf("in the transaction, := could declare a second %s", id.Name)
		case s.Object(id.Name, id.Pos()) != obj: // a declaration, or a selected name
		case edit.IsContext(obj.Type()) && (edit.Contains(s.Body(), startsTx) || slices.ContainsFunc(s.Call.Args, isContextArg)): // the transaction has its own
		case slices.ContainsFunc(moving.List, func(stmt ast.Stmt) bool { return edit.Declares(stmt, obj) }):
		case s.Object(id.Name, to) != obj:
			return fmt.Errorf("%s depends on %s, which is not in scope in the transaction", s.CalleeName(s.Call), id.Name)
		}
	}
	return nil
}

// isRedeclared reports whether := assigns to id without declaring it.
func isRedeclared(s *edit.Site, id *ast.Ident) bool {
	assign, ok := s.Enclosing(id).Around[1].(*ast.AssignStmt)
	return ok && assign.Tok == token.DEFINE && s.Info.Uses[id] != nil && slices.Contains(assign.Lhs, ast.Expr(id))
}

// MayLeave reports whether some path through stmt does not reach the next statement.
func MayLeave(f *edit.File, stmt ast.Stmt) bool {
	next := new(ast.ReturnStmt)
	graph := cfg.New(&ast.BlockStmt{List: []ast.Stmt{stmt, next}}, func(call *ast.CallExpr) bool { return !facts.NeverReturns(f.Package, call) })
	// A jump out of stmt leads to a block without successors, as a return does.
	return slices.ContainsFunc(graph.Blocks, func(b *cfg.Block) bool { return b.Live && len(b.Succs) == 0 && b.Return() != next })
}
