package facts

import (
	"go/ast"
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// A Tx is an open transaction that a variable holds.
type Tx struct {
	// Var is never assigned another value.
	Var *types.Var
	// Begin is the call that returns the transaction, or nil if Var is a parameter.
	Begin *edit.Site
	// Commits holds the calls in the function that commit it directly.
	Commits []*edit.Site
	// Rollback is a defer statement of the function that may end it, or nil.
	Rollback *ast.DeferStmt
}

// OpenTx returns the transaction that is open whenever the call of s runs, whether or not the call
// uses it. The call must have an effect, as a statement, a publish and a commit do.
//
// It returns nil unless the analysis finds exactly one transaction on every path and for every
// caller, and one variable in scope holds it. Use [MayBeInTx] to show that there is none.
func OpenTx(s *edit.Site) *Tx {
	if !holdsForAll(operationOf(s), transactionsOf(s).HasOneOpen) {
		return nil
	}
	var found *Tx
	for _, v := range s.Vars(s.Call.Pos()) {
		tx := heldBy(s, v)
		switch {
		case tx == nil:
		case found != nil: // one of the two has ended, and the analysis does not say which
			return nil
		default:
			found = tx
		}
	}
	if found != nil {
		found.findEnds(s)
	}
	return found
}

// RunsInOpenTx reports whether one transaction is open at the call of s, and that statement, or each
// write below it, runs in the transaction. No variable need hold it; a context may.
func RunsInOpenTx(s *edit.Site) bool { return holdsForAll(operationOf(s), transactionsOf(s).UsesOpen) }

// MayBeInTx reports whether the function of s, or a caller, may have a transaction open at its call.
func MayBeInTx(s *edit.Site) bool {
	return !holdsForAll(operationOf(s), func(c ir.Call) bool { return !transactionsOf(s).MayBeOpen([]ir.Call{c}) })
}

func transactionsOf(s *edit.Site) *paths.Transactions {
	return paths.TransactionsOf(Of(s.Package).prog.Program)
}

// holdsForAll reports whether there are calls, and each of them satisfies holds.
func holdsForAll(calls []ir.Call, holds func(ir.Call) bool) bool {
	return len(calls) > 0 && !slices.ContainsFunc(calls, func(c ir.Call) bool { return !holds(c) })
}

// heldBy returns the transaction that the local variable or parameter v always holds, or nil.
func heldBy(s *edit.Site, v *types.Var) *Tx {
	class, values := Of(s.Package).Class(v.Type()), origin.Assignments(s.Module, v)
	switch {
	case class == catalog.Pool, class == catalog.Message, class == catalog.Producer:
	case !IsHandle(s.Package, v.Type()) && !ssax.HasMember(v.Type(), "Commit"):
	case v.Kind() == types.ParamVar:
		// A type such as *gorm.DB may also be the pool, so its value must come from a transaction.
		if len(values) == 0 && (class == catalog.Tx || isGivenTx(s.Module, v)) {
			return &Tx{Var: v}
		}
	case len(values) == 1 && beginsTx(values[0]):
		return &Tx{Var: v, Begin: s.Enclosing(values[0].Expr)}
	}
	return nil
}

// isGivenTx reports whether the parameter v gets the result of a Begin, or is that of a transaction's callback.
func isGivenTx(m *edit.Module, v *types.Var) bool {
	o := origin.OriginOfVar(m, v)
	return beginsTx(origin.PassedTo(m, origin.Origin{Param: v})) || beginsTx(o) || beginsTx(origin.PassedTo(m, o))
}

func beginsTx(o origin.Origin) bool {
	call, _ := o.Call()
	return call != nil && EffectsOf(o.Pkg, call).Any(Transacts)
}

// findEnds sets the calls in the function of s that end tx.
func (tx *Tx) findEnds(s *edit.Site) {
	isTx := func(v *types.Var) bool { return v == tx.Var }
	for call := range edit.All[*ast.CallExpr](s.Body()) {
		if Describe(s.Package, call).Kind == catalog.Commit && s.UsesVar(call, isTx) {
			tx.Commits = append(tx.Commits, s.Enclosing(call))
		}
	}
	for stmt := range edit.Own[*ast.DeferStmt](s.Body()) {
		if EffectsOf(s.Package, stmt).Any(Transacts) && s.UsesVar(stmt, isTx) {
			tx.Rollback = stmt
			break
		}
	}
}

// MayLeaveOpen reports whether the function that begins tx may return before it has ended it.
func MayLeaveOpen(tx *Tx) bool {
	returnsAfter := func(c ir.Call, o outcome.Outcome) bool {
		_, isLeftOpen := Of(tx.Begin.Package).prog.Outcomes.Commits([]ir.Call{c}, o, false)
		return isLeftOpen
	}
	return !holdsForAll(operationOf(tx.Begin), func(begin ir.Call) bool {
		// The evaluator lets one call fail at a time.
		g := cfg.GraphOf(begin.Func)
		leaks := func(c ir.Call) bool {
			precedes := func(commit ir.Call) bool { return commit.Func == c.Func && g.Precedes(c.Node, commit.Node) }
			isInside := g.Precedes(begin.Node, c.Node) && slices.ContainsFunc(operationOf(tx.Commits[len(tx.Commits)-1]), precedes)
			return isInside && (c.Node.ErrResult || c.Node.ErrField) && returnsAfter(c, outcome.Fails)
		}
		return len(tx.Commits) > 0 && !returnsAfter(begin, outcome.Succeeds) && !slices.ContainsFunc(begin.Func.CallSites(), leaks)
	})
}

// BeginsOn reports whether a call, which begins a transaction itself or in a helper, is known to do so on pool.
func BeginsOn(begin *edit.Site, pool ast.Expr) bool {
	m, isMentioned := begin.Module, false
	_, method := begin.Method(begin.Call)
	isOwnMethod := method != nil && begin.Var(method.X) != nil && begin.Var(method.X) == begin.Var(edit.Root(pool)) // as in s.inTx and s.db
	for _, fn := range append([]*edit.Func{{File: begin.File, Node: begin.Call}}, Callees(begin.Package, begin.Call)...) {
		for x := range edit.Own[ast.Expr](fn.Node) {
			if tv := fn.Info.Types[x]; !tv.IsValue() || !edit.Plain(x) || !types.Identical(tv.Type, begin.Info.TypeOf(pool)) {
				continue
			}
			isSpelledAlike := (fn.Node == begin.Call || isOwnMethod) && fn.Source(x) == begin.Source(pool)
			used, wanted := origin.OriginOf(m, fn.Package, x), origin.OriginOf(m, begin.Package, pool)
			if !isSpelledAlike && !used.Same(wanted) && !SharesPool(begin, used, wanted) {
				return false
			}
			isMentioned = true
		}
		if isMentioned {
			break
		}
	}
	return isMentioned
}
