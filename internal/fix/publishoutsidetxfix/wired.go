package publishoutsidetxfix

import (
	"errors"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strconv"

	"github.com/deliverylint/deliverylint/internal/base/hint"
	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
	"github.com/deliverylint/deliverylint/internal/fix/txregion"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// declineRegion declines because of an error from package txregion.
func declineRegion(err error) []finding.Fix {
	results := fix.Declined(err)
	if obstacles, ok := errors.AsType[txregion.Obstacles](err); ok && obstacles.OnlyLackRelay() { // the walk has ended, and found no other
		results[0].Declined.Next, results[0].Declined.LacksStartup = hint.Say("add the lines that scaffold printed to the program's startup"), true
	}
	return results
}

// fixWired leaves the publish where it is and gives it a context that carries the
// transaction of the change, so that the outbox stores the message. It also returns the code
// whose messages are then stored.
func fixWired(publish *edit.Site, f *finding.Finding, withTx *types.Func) (results []finding.Fix, stored []ast.Node) {
	if err := facts.CheckAlwaysStores(publish); err != nil {
		return fix.Declined(err), nil
	}
	outageErr := facts.CheckStoresInOutage(publish)
	write := pairedCall(publish, f)
	publish = spawningCall(publish, write)
	switch {
	case f.Category == category.BeforeWrite:
		return fix.Decline("the publish comes before the write"), nil
	case write == nil || write.Body() != publish.Body():
		return fix.Decline("the change and the event are in different functions"), nil
	case f.Category == category.InsideTx:
		switch tx := facts.OpenTx(publish); {
		case tx != nil && types.AssignableTo(tx.Var.Type(), withTx.Signature().Params().At(1).Type()):
			return storeInOpenTx(publish, withTx, tx.Var)
		case tx == nil && facts.TxRunner(publish) == nil && facts.OpenTx(write) != nil:
			return fix.Decline(mayHaveEnded), nil
		}
	}
	if outageErr != nil { // unlike the program's own transaction, a unit would commit the write all the same
		return fix.Declined(outageErr), nil
	}
	candidates, given := regions(write, publish), []string(nil)
	if helper := facts.TxRunner(publish); helper != nil && f.Category == category.InsideTx {
		// A unit that began in the callback would run no statement, so it goes around the helper.
		if isPlainCall(helper) {
			return aroundHelper(helper, withTx.Pkg()), []ast.Node{helper.Call}
		}
		publish, candidates, given = helper, checkedStatement(helper), []string{unwantedOnRollback}
	}
	reason := errors.New("the fix did not find the write and the publish in one sequence of statements")
	for i, stmts := range candidates {
		change := publish.Change()
		unit, err := txregion.Enclose(change, publish.File, stmts, withTx.Pkg())
		if err != nil {
			reason = err
			continue
		}
		assumptions := append(unit.Assumptions, given...)
		if i > 0 {
			assumptions = append(assumptions, "the event is not needed for the earlier writes, which still commit separately")
		}
		if later := trailingWrites(publish.File, stmts[len(stmts)-1]); later != nil {
			line := strconv.Itoa(publish.Fset.Position(later[0].Pos()).Line)
			assumptions = append(assumptions, "the event does not announce the write on line "+line+", which still commits after it")
		}
		if results == nil || !unit.Savepoints {
			results, stored = change.Unsafe(commitTogether, assumptions...), []ast.Node{edit.SpanOf(stmts)}
		}
		if !unit.Savepoints { // otherwise a shorter unit without them is preferred
			break
		}
	}
	if results == nil {
		return declineRegion(reason), nil
	}
	return results, stored
}

const (
	commitTogether     = "commit the change and its outbox message in one transaction"
	unwantedOnRollback = "the message is not wanted if the transaction rolls back"
)

// isPlainCall reports whether the call of s runs at once, and has only an error as its result.
func isPlainCall(s *edit.Site) bool {
	return edit.IsError(s.Info.TypeOf(s.Call)) && !edit.Is[*ast.GoStmt](s.Around[1]) && !edit.Is[*ast.DeferStmt](s.Around[1])
}

// aroundHelper puts one call of a transaction helper into a unit.
func aroundHelper(helper *edit.Site, outbox *types.Package) []finding.Fix {
	change := helper.Change()
	unit, err := txregion.EncloseCall(change, helper, outbox)
	if err != nil {
		return declineRegion(err)
	}
	return change.Unsafe(commitTogether, append(unit.Assumptions, unwantedOnRollback)...)
}

// checkedStatement returns, as the only region, the statement of s and the one that tests its error.
func checkedStatement(s *edit.Site) [][]ast.Stmt {
	switch list, i := s.Block(); {
	case list == nil:
		return nil
	case i+1 < len(list) && edit.Is[*ast.AssignStmt](list[i]) && consumesError(s.File, list[i+1]):
		return [][]ast.Stmt{list[i : i+2]}
	default:
		return [][]ast.Stmt{list[i : i+1]}
	}
}

// trailingWrites returns the statements below last that write, unless a publish follows too.
func trailingWrites(f *edit.File, last ast.Stmt) (writes []ast.Stmt) {
	list, i := f.Enclosing(last).Block()
	for _, s := range list[min(i+1, len(list)):] {
		effects := mainEffects(f, s)
		if effects.Any(facts.Publishes) {
			return nil
		}
		if effects.Any(facts.WritesStore) {
			writes = append(writes, s)
		}
	}
	return writes
}

// announces reports whether publish seems to be about a later write: it passes a variable
// that the later write uses and the earlier one does not.
func announces(publish *edit.Site, earlier, later ast.Stmt) bool {
	return slices.ContainsFunc(publish.Call.Args, func(arg ast.Expr) bool {
		v, ok := publish.Info.Uses[edit.Root(arg)].(*types.Var)
		return ok && !edit.IsContext(v.Type()) && edit.Mentions(later, v.Name()) && !edit.Mentions(earlier, v.Name())
	})
}

// pairedCall returns the write or commit that f pairs with its publish, or nil if that is
// not a call in the same declaration.
func pairedCall(publish *edit.Site, f *finding.Finding) *edit.Site {
	decl := publish.TopLevel()
	for _, step := range f.Flow {
		if s := publish.Package.At(step.Pos); s != nil && !samePlace(step.Pos, f.Pos) && edit.Encloses(decl, s.Around[0]) {
			return s
		}
	}
	return nil
}

// spawningCall returns the call of the outermost go statement that contains publish but not
// write, or else publish.
func spawningCall(publish, write *edit.Site) *edit.Site {
	for _, n := range slices.Backward(publish.Around) {
		if spawn, ok := n.(*ast.GoStmt); ok && write != nil && !slices.Contains(write.Around, n) {
			return publish.Enclosing(spawn.Call)
		}
	}
	return publish
}

const mayHaveEnded = "the transaction may have ended before the publish"

func storeInOpenTx(publish *edit.Site, withTx *types.Func, tx *types.Var) ([]finding.Fix, []ast.Node) {
	if slices.ContainsFunc(publish.Around, edit.Is[*ast.DeferStmt]) {
		return fix.Decline(mayHaveEnded), nil
	}
	if facts.MayBeNil(publish, tx) {
		return fix.Decline(tx.Name() + " is nil if the transaction could not begin, and the code goes on without one"), nil
	}
	change := publish.Change()
	assumptions, err := txregion.StoreIn(change, publish, withTx, tx.Name())
	if err != nil {
		return declineRegion(err), nil
	}
	stored := []ast.Node{publish.Call}
	for _, other := range alternatives(publish) {
		if open := facts.OpenTx(other); open == nil || open.Var != tx {
			continue
		}
		// A failed attempt leaves edits behind, so try it on a scratch change first.
		if _, err := txregion.StoreIn(other.Change(), other, withTx, tx.Name()); err == nil {
			more, _ := txregion.StoreIn(change, other, withTx, tx.Name())
			assumptions, stored = append(assumptions, more...), append(stored, other.Call)
		}
	}
	return change.Unsafe("store the message in the outbox, in "+tx.Name(), append(assumptions, unwantedOnRollback)...), stored
}

// alternatives returns the publishes in the other cases of the switch around publish. If the
// write follows the switch, only one case is reported at a time. Cases that leave the switch
// early or handle an error may announce a rollback, and are left out.
func alternatives(publish *edit.Site) (others []*edit.Site) {
	i := slices.IndexFunc(publish.Around, edit.Is[*ast.CaseClause])
	if i < 0 || !edit.Encloses(publish.Body(), publish.Around[i]) {
		return nil
	}
	var visit func(ast.Node) bool
	visit = func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.CaseClause:
			if n == publish.Around[i] || slices.ContainsFunc(n.List, publish.MentionsError) {
				return false
			}
		case *ast.IfStmt:
			if publish.MentionsError(n.Cond) {
				if n.Init != nil {
					ast.Inspect(n.Init, visit)
				}
				return false
			}
		case *ast.FuncLit:
			return false
		case *ast.CallExpr:
			if facts.EffectsOf(publish.Package, n).Any(facts.Publishes) {
				others = append(others, publish.Enclosing(n))
			}
			return false
		}
		return !slices.ContainsFunc(edit.Statements(n), edit.IsExit)
	}
	ast.Inspect(publish.Around[i+1], visit)
	return others
}

// regions returns the runs of statements that can share a transaction, longest first.
// Each ends with the last publish before the next write, so that the findings for one
// change have the same fix, or with the last write that the publish announces. They differ
// in how many earlier writes they include.
func regions(write, publish *edit.Site) [][]ast.Stmt {
	from, to := transactionSpan(write)
	list, first, last := commonBlock(publish, from, max(to, publish.Call.Pos()))
	if list == nil || first == last && !isInIfHeader(list[first], from) {
		return nil
	}
	for i := last + 1; i < len(list); i++ {
		effects := mainEffects(publish.File, list[i])
		if effects.Any(facts.WritesStore) {
			break
		}
		if effects.Any(facts.Publishes) || i == last+1 && consumesError(publish.File, list[i]) {
			last = i
		}
	}
	paired := slices.IndexFunc(list, func(s ast.Stmt) bool { return to < s.End() })
	for _, later := range trailingWrites(publish.File, list[last]) {
		if announces(publish, &ast.BlockStmt{List: list[first : paired+1]}, later) {
			if last = slices.Index(list, later); last+1 < len(list) && consumesError(publish.File, list[last+1]) {
				last++
			}
		}
	}
	out := [][]ast.Stmt{list[first : last+1]}
	for i := first - 1; i >= 0 && !mainEffects(publish.File, list[i]).Any(facts.Publishes); i-- {
		// The use of a cache counts as a write, but gains nothing from the transaction.
		if mainEffects(publish.File, list[i]).Any(facts.WritesStore) && facts.UsesDatabase(publish.File, list[i], facts.WritesStore) {
			out = append(out, list[i:last+1])
		}
	}
	slices.Reverse(out)
	return out
}

func isInIfHeader(s ast.Stmt, pos token.Pos) bool {
	check, ok := s.(*ast.IfStmt)
	return ok && pos < check.Body.Pos()
}

// transactionSpan returns where the function of write begins the transaction of write,
// and where it last uses it. Without such a transaction, both are the position of write.
func transactionSpan(write *edit.Site) (from, to token.Pos) {
	at := write.Around[0].Pos()
	from, to = at, at
	for id, v := range write.VarsIn(write.Body()) {
		if id.Pos() < at || v.Kind() != types.LocalVar || !facts.IsHandle(write.Package, v.Type()) {
			continue
		}
		for _, value := range origin.Assignments(write.Module, v) {
			if call, _ := value.Call(); call != nil && call.Pos() < at && facts.EffectsOf(write.Package, call).Any(facts.Transacts) {
				from, to = min(from, call.Pos()), id.Pos()
			}
		}
	}
	return from, to
}

// commonBlock returns the innermost statement list around a site that contains two
// positions, and their indices. The list is nil if the site's function has none.
func commonBlock(s *edit.Site, from, to token.Pos) (list []ast.Stmt, first, last int) {
	for up := range slices.Index(s.Around, ast.Node(s.Body())) {
		list, _ = (&edit.Site{File: s.File, Around: s.Around[up:]}).Block()
		index := func(pos token.Pos) int {
			return slices.IndexFunc(list, func(s ast.Stmt) bool { return s.Pos() <= pos && pos < s.End() })
		}
		if first, last = index(from), index(to); first >= 0 && last >= 0 {
			return list, first, last
		}
	}
	return nil, 0, 0
}

// mainEffects returns the effects of s without those of its error handling.
func mainEffects(f *edit.File, s ast.Stmt) facts.Effects {
	if check, ok := s.(*ast.IfStmt); ok && f.MentionsError(check.Cond) && check.Else == nil {
		return facts.EffectsOf(f.Package, edit.Span{From: s.Pos(), To: check.Body.Pos()})
	}
	return facts.EffectsOf(f.Package, s)
}

// consumesError reports whether s tests or returns the error of the preceding statement.
func consumesError(f *edit.File, s ast.Stmt) bool {
	switch s := s.(type) {
	case *ast.IfStmt:
		return s.Init == nil && f.MentionsError(s.Cond)
	case *ast.ReturnStmt:
		return len(s.Results) > 0 && f.MentionsError(edit.Final(s.Results))
	}
	return false
}
