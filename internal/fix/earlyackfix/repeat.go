package earlyackfix

import (
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file checks the work that another attempt repeats.

// checkEarlierWork declines if the code that may run before s in its function must not run again,
// would make the next attempt skip s, or has already answered or settled the message. inTx reports
// whether a caller's transaction rolls back with a failure of s.
func (r *patch) checkEarlierWork(s *edit.Site, inTx bool) []finding.Fix {
	name := s.CalleeName(s.Call)
	var written, tested []string
	isAccumulated := false
	for _, earlier := range before(s) {
		effects := facts.EffectsOf(s.Package, earlier)
		if call := edit.CallOf(earlier); call != nil && (facts.Describe(s.Package, call).Responds || effects&(work|facts.Settles) == facts.Settles && r.pending == nil) {
			return fix.Decline("the message is acknowledged before "+name, "")
		}
		if effects.Any(facts.Commands) {
			return fix.Decline("another attempt would repeat the call to another service before "+name, "give that call an idempotency key")
		}
		r.repeatsPublish = r.repeatsPublish || effects.Any(facts.Publishes)
		read, writes := facts.TablesOf(s.Package, earlier)
		if decidesExit(s, earlier) {
			tested = slices.Concat(tested, read, writes)
		}
		isAccumulated = isAccumulated || accumulates(s, earlier)
		if inTx || sharesTransaction(s, earlier) {
			continue
		}
		if !setsOtherState(s, earlier) {
			written = append(written, writes...)
		}
		switch {
		case effects.Any(facts.Claims) && decidesExit(s, earlier), slices.ContainsFunc(written, func(table string) bool { return slices.Contains(tested, table) }):
			return fix.Decline("the message is recorded before "+name+", so another attempt would be skipped as a duplicate", "record it in the transaction of the work")
		case effects.Any(facts.Adds | facts.Inserts), isAccumulated && effects.Any(facts.WritesStore):
			return fix.Decline("another attempt would apply the write before "+name+" again", "make the writes in one transaction with an inbox; see `deliverylint explain missinginbox`")
		}
	}
	return nil
}

// checkCallers is like checkEarlierWork for the calls that lead from a handler to the function of s.
// That function settles the message, and a redelivery starts again at the handler.
func (r *patch) checkCallers(s *edit.Site, seen map[*ast.CallExpr]bool) []finding.Fix {
	for _, caller := range callsWithMessage(s) {
		if caller.Call == nil || seen[caller.Call] {
			continue
		}
		seen[caller.Call] = true
		if keepsMessage := facts.EffectsOf(s.Package, s.Call).Any(facts.Publishes); inErrorBranch(caller) && !keepsMessage {
			return fix.Decline(caller.CalleeName(caller.Call)+" decides what becomes of a failed message, and a redelivery would overrule it", "")
		}
		if declined := r.checkEarlierWork(caller, false); declined != nil {
			return declined
		}
		if declined := r.checkCallers(caller, seen); declined != nil {
			return declined
		}
	}
	return nil
}

// callsWithMessage returns the calls that pass a message to the function of s. A helper that settles
// its parameter can count as a handler itself, so those calls are also looked up by name.
func callsWithMessage(s *edit.Site) []*edit.Site {
	calls, _ := facts.HandlerCalls(s)
	decl, isDeclared := s.Function().(*ast.FuncDecl)
	if !isDeclared || s.Innermost() != decl { // a loop receives its own messages
		return nil
	}
	for _, origin := range facts.CallsOf(s.Module, s.Info.Defs[decl.Name].(*types.Func)) {
		if call := s.CallAt(s.Fset.Position(origin.Expr.Pos())); call != nil && call.Call != nil && len(facts.CallersOf(call).Handlers) > 0 {
			calls = append(calls, call)
		}
	}
	return calls
}

// checkInside is like checkEarlierWork for each call below s whose failure s may report.
func (r *patch) checkInside(s *edit.Site, inTx bool, seen map[ast.Node]bool) []finding.Fix {
	inTx = inTx || inTransaction(s)
	callees := facts.Callees(s.Package, s.Call)
	if v := s.Var(s.Call.Fun); len(seen) > 0 && v != nil && v.Kind() == types.ParamVar {
		callees = nil // the callback is visited where it is passed
	}
	for _, arg := range s.Call.Args {
		if lit, ok := arg.(*ast.FuncLit); ok {
			callees, inTx = append(callees, &edit.Func{File: s.File, Node: lit}), inTx || facts.RunsTransaction(s.Package, s.Call)
		}
	}
	for _, fn := range callees {
		if seen[fn.Node] || fn.ReadOnly != nil {
			continue
		}
		seen[fn.Node] = true
		for _, inner := range facts.OuterCalls(fn.File, fn.Enclosing(fn.Node).Body(), work) {
			if h := facts.HandlingOf(inner); h != nil && !returnsError(inner, h) || edit.Is[*ast.GoStmt](inner.Around[1]) {
				continue
			}
			if declined := r.checkEarlierWork(inner, inTx); declined != nil {
				return declined
			}
			if declined := checkIterations(inner, inTx); declined != nil {
				return declined
			}
			if declined := r.checkInside(inner, inTx, seen); declined != nil {
				return declined
			}
		}
	}
	return nil
}

// checkIterations declines if s is in a loop whose earlier iterations must not run again.
func checkIterations(s *edit.Site, inTx bool) []finding.Fix {
	for at := s; at.Innermost() != s.Function() && !inTx; at = at.Enclosing(at.Innermost()) {
		loop := at.Innermost()
		effects := facts.EffectsOf(s.Package, loop)
		isHarmful := effects.Any(facts.Adds|facts.Inserts|facts.Commands) || effects.Any(facts.WritesStore) && accumulates(s, loop)
		if isHarmful && !sharesTransaction(s, loop) {
			return fix.Decline("another attempt would repeat the earlier iterations of the loop around "+s.CalleeName(s.Call), "make the writes in one transaction")
		}
	}
	return nil
}

// checkRedelivery declines if the handling in block does work that must not be repeated, and shows
// no duplicate check. With a later ack, each crash or rebalance could do that work twice.
func checkRedelivery(f *edit.File, block *ast.BlockStmt) []finding.Fix {
	if name := unknownHandler(f, block); name != "" {
		return fix.Decline("what "+name+" does is unknown, and a redelivery would run it again", "")
	}
	for _, s := range workIn(f, block) {
		// The check of one handler does not protect the others that the call may run.
		handlers := facts.Callees(s.Package, s.Call)
		if len(handlers) == 0 || typeutil.StaticCallee(s.Info, s.Call) != nil {
			handlers = []*edit.Func{{File: f, Node: s.Call}}
		}
		for _, handler := range handlers {
			if what := unrepeatable(handler); what != "" && !checksDuplicates(&edit.Func{File: f, Node: block}, handler) {
				return fix.Decline("a redelivery would "+what+" in "+s.CalleeName(s.Call)+" again",
					"add a duplicate check first; see `deliverylint explain missinginbox`")
			}
		}
	}
	return nil
}

// unknownHandler returns the name of a parameter or field that holds a function which block may run
// with the message, and whose code is not found. It returns "" if there is none.
func unknownHandler(f *edit.File, block *ast.BlockStmt) string {
	for call := range edit.All[*ast.CallExpr](block) {
		values := call.Args
		if len(facts.Callees(f.Package, call)) == 0 {
			values = append([]ast.Expr{call.Fun}, values...)
		}
		for _, x := range values {
			if sel, ok := x.(*ast.SelectorExpr); ok {
				x = sel.Sel
			}
			v := f.Var(x)
			if v == nil || v.Kind() != types.ParamVar && !v.IsField() {
				continue
			}
			// A variadic function is taken for a logger.
			if sig, ok := v.Type().Underlying().(*types.Signature); ok && sig.Params().Len() > 0 && !sig.Variadic() {
				return v.Name()
			}
		}
	}
	return ""
}

// unrepeatable describes the work of fn that does harm when it is done twice, or returns "".
func unrepeatable(fn *edit.Func) string {
	switch effects := facts.EffectsOf(fn.Package, fn.Node); {
	case effects.Any(facts.Adds), effects.Any(facts.WritesStore) && accumulates(fn.Enclosing(fn.Node), fn.Node):
		return "apply the relative update"
	case effects.Any(facts.Inserts):
		return "run the insert"
	case effects.Any(facts.Commands):
		return "call the other service"
	}
	return ""
}

// checksDuplicates reports whether handler, or the handling around its call, may recognize a duplicate.
func checksDuplicates(handling, handler *edit.Func) bool {
	_, around := facts.TablesOf(handling.Package, handling.Node)
	_, inside := facts.TablesOf(handler.Package, handler.Node)
	written := slices.Concat(around, inside)
	skips := func(fn *edit.Func) bool { return skipsRecorded(fn, written) }
	// A check by a key that is generated for each delivery recognizes no duplicate.
	hasFreshKey := func(fn *edit.Func) bool {
		return facts.Of(fn.Package).LooksUpFreshKey(fn.Fset.Position(fn.Node.Pos()), fn.Fset.Position(fn.Node.End()))
	}
	// A write that succeeds only once protects the handler that makes it, but not the calls beside that.
	hasCheck := facts.EffectsOf(handler.Package, handler.Node).Any(facts.Claims) || skips(handling) || slices.ContainsFunc(facts.Below(handler.File, handler.Node), skips)
	return hasCheck && !slices.ContainsFunc(facts.Below(handling.File, handling.Node), hasFreshKey)
}

// skipsRecorded reports whether fn may end successfully between two calls of its stores. The earlier
// calls must use one of the written tables, since a lookup finds no duplicate unless the first
// delivery leaves a record.
func skipsRecorded(fn *edit.Func, written []string) bool {
	calls := workIn(fn.File, fn.Node)
	if lit, ok := fn.Node.(*ast.FuncLit); ok {
		calls = workIn(fn.File, lit.Body)
	}
	if len(calls) < 2 {
		return false
	}
	first, last := calls[0], calls[len(calls)-1]
	return slices.ContainsFunc(earlyExits(last), func(test *ast.IfStmt) bool {
		if test.End() <= first.Call.End() || !succeeds(last, edit.Final(test.Body.List)) {
			return false
		}
		read, writes := facts.TablesOf(fn.Package, edit.Span{From: first.Call.Pos(), To: test.End()})
		return slices.ContainsFunc(slices.Concat(read, writes), func(table string) bool { return slices.Contains(written, table) })
	})
}

// accumulates reports whether n or its callees add to a field of an entity, as in stock.Count -= n.
// Saving that entity is a relative update, although the statement shows none.
func accumulates(s *edit.Site, n ast.Node) bool {
	return slices.ContainsFunc(facts.Below(s.File, n), func(fn *edit.Func) bool {
		return edit.Contains(fn.Node, func(stmt ast.Stmt) bool {
			field, ok := addedTo(fn, stmt).(*ast.SelectorExpr)
			if !ok {
				return storesSum(fn, stmt)
			}
			owner := fn.Var(edit.Root(field))
			isCounter := owner != nil && (owner.Kind() == types.PackageVar || owner.Kind() == types.RecvVar && facts.EffectsOf(fn.Package, fn.Enclosing(stmt).Body()).Any(work))
			return !isCounter
		})
	})
}

// storesSum reports whether stmt adds to a field of a row that fn has read, and a write uses the result:
//
//	db.First(&user); balance := user.Balance - amount; db.Model(&user).Update("balance", balance)
func storesSum(fn *edit.Func, stmt ast.Stmt) bool {
	assign, ok := stmt.(*ast.AssignStmt)
	if !ok || len(assign.Lhs) != 1 {
		return false
	}
	sum, ok := assign.Rhs[0].(*ast.BinaryExpr)
	if !ok || sum.Op != token.ADD && sum.Op != token.SUB || !edit.Is[*ast.SelectorExpr](sum.X) || edit.Root(sum.X) == nil {
		return false
	}
	isRead := edit.Contains(fn.Node, func(id *ast.Ident) bool {
		at := fn.Enclosing(id)
		list, i := at.Block()
		return id.Name == edit.Root(sum.X).Name && list != nil && isAssigned(at, id) && facts.EffectsOf(fn.Package, list[i]).Any(facts.ReadsStore)
	})
	return isRead && edit.Contains(fn.Node, func(call *ast.CallExpr) bool {
		return call.Pos() > stmt.End() && facts.EffectsOf(fn.Package, call).Any(facts.Changes) && edit.Mentions(call, fn.Source(assign.Lhs[0]))
	})
}

// addedTo returns the operand that stmt increases or decreases, or nil.
func addedTo(fn *edit.Func, stmt ast.Stmt) ast.Expr {
	switch stmt := stmt.(type) {
	case *ast.IncDecStmt:
		return stmt.X
	case *ast.AssignStmt:
		sum, ok := stmt.Rhs[0].(*ast.BinaryExpr)
		isSpelledOut := ok && (sum.Op == token.ADD || sum.Op == token.SUB) && fn.Source(sum.X) == fn.Source(stmt.Lhs[0])
		isMethod := edit.Contains(fn.Node, func(sel *ast.SelectorExpr) bool { // of a decimal or a time
			return slices.Contains([]string{"Add", "AddDate", "Sub"}, sel.Sel.Name) && fn.Source(sel.X) == fn.Source(stmt.Lhs[0])
		})
		if isSpelledOut || isMethod || stmt.Tok == token.ADD_ASSIGN || stmt.Tok == token.SUB_ASSIGN {
			return stmt.Lhs[0]
		}
	}
	return nil
}

// inTransactionCallback reports whether the function of s is a literal that a helper runs in a transaction.
func inTransactionCallback(s *edit.Site) bool {
	if !edit.Is[*ast.FuncLit](s.Function()) {
		return false
	}
	call, ok := s.Enclosing(s.Function()).Around[1].(*ast.CallExpr)
	return ok && call.Fun != s.Function() && facts.RunsTransaction(s.Package, call)
}

// inTransaction reports whether the function of s has begun a transaction that is still open at s.
func inTransaction(s *edit.Site) bool { return sharesTransaction(s, s.Call) }

// sharesTransaction reports whether the function of s begins a transaction before earlier, and
// commits it only after s.
func sharesTransaction(s *edit.Site, earlier ast.Node) bool {
	var begins, commits bool
	for call := range edit.Own[*ast.CallExpr](s.Body()) {
		switch kind := facts.Describe(s.Package, call).Kind; {
		case kind == catalog.Begin, beginsInHelper(s, call) && s.UsesVar(earlier, canRollBack):
			begins = begins || call.End() <= earlier.Pos()
		case kind == catalog.Commit:
			commits = commits || call.Pos() >= s.Call.Pos()
		case commitsInHelper(s, call):
			commits = commits || call.Pos() >= s.Call.Pos()
		}
	}
	return begins && commits || inTransactionCallback(s) && s.UsesVar(earlier, func(v *types.Var) bool {
		return v.Kind() == types.ParamVar && edit.Declares(s.Function(), v)
	})
}

// beginsInHelper reports whether a call returns a new transaction, which the function of s rolls back
// when it fails.
func beginsInHelper(s *edit.Site, call *ast.CallExpr) bool {
	results := s.ResultsOf(call)
	if results.Len() == 0 || !canRollBack(results.At(0)) || facts.EffectsOf(s.Package, call) != facts.Transacts {
		return false
	}
	h := facts.WideHandling(s)
	return defersRollback(s) || h != nil && h.OnError != nil && facts.EffectsOf(s.Package, h.OnError).Any(facts.Transacts)
}

// commitsInHelper reports whether a call may end a transaction that the function of s would otherwise roll back.
func commitsInHelper(s *edit.Site, call *ast.CallExpr) bool {
	return len(facts.Callees(s.Package, call)) > 0 && facts.EffectsOf(s.Package, call).Any(facts.Transacts) && s.UsesVar(call, canRollBack) && defersRollback(s)
}

func canRollBack(v *types.Var) bool { return !v.IsField() && ssax.HasMember(v.Type(), "Rollback") }

func defersRollback(s *edit.Site) bool {
	return edit.Contains(s.Body(), func(d *ast.DeferStmt) bool { return facts.EffectsOf(s.Package, d).Any(facts.Transacts) })
}

// decidesExit reports whether the outcome of earlier makes the function of s end successfully before s,
// as a duplicate check does.
func decidesExit(s *edit.Site, earlier ast.Node) bool {
	results := map[*types.Var]bool{}
	for id := range edit.All[*ast.Ident](earlier) {
		v, _ := s.Info.ObjectOf(id).(*types.Var)
		isOutput := s.Info.Defs[id] != nil || isAssigned(s, id)
		results[v] = results[v] || v != nil && isOutput
	}
	return slices.ContainsFunc(earlyExits(s), func(test *ast.IfStmt) bool {
		usesResult := s.UsesVar(test.Cond, func(v *types.Var) bool { return results[v] })
		return test.End() > earlier.Pos() && (usesResult || edit.Encloses(earlier, test.Cond) && facts.EffectsOf(s.Package, test.Cond) != 0)
	})
}

// setsOtherState reports whether earlier stores a state that is none of those for which the function
// of s ends early:
//
//	if job.Status == "done" { return nil }; setStatus(job, "running")
func setsOtherState(s *edit.Site, earlier ast.Node) bool {
	isState := func(x ast.Expr) bool {
		return s.Info.Types[x].Value != nil && s.Info.Types[x].Value.Kind() == constant.String
	}
	var stored []string
	for _, call := range facts.OuterCalls(s.File, earlier, facts.WritesStore) {
		if len(facts.Callees(s.Package, call.Call)) == 0 || len(call.Call.Args) == 0 || !isState(edit.Final(call.Call.Args)) {
			return false
		}
		stored = append(stored, s.Info.Types[edit.Final(call.Call.Args)].Value.ExactString())
	}
	var excludes func(cond ast.Expr) bool
	excludes = func(cond ast.Expr) bool {
		x, ok := ast.Unparen(cond).(*ast.BinaryExpr)
		switch {
		case !ok:
			return false
		case x.Op == token.LOR:
			return excludes(x.X) && excludes(x.Y)
		}
		return x.Op == token.EQL && isState(x.Y) && !slices.Contains(stored, s.Info.Types[x.Y].Value.ExactString())
	}
	return stored != nil && !slices.ContainsFunc(earlyExits(s), func(test *ast.IfStmt) bool { return !excludes(test.Cond) })
}

// earlyExits returns the tests before s that end its function or iteration for another reason than a
// failure or a missing row.
func earlyExits(s *edit.Site) (tests []*ast.IfStmt) {
	for test := range edit.Own[*ast.IfStmt](s.Body()) {
		if test.End() > s.Call.Pos() || !edit.IsExit(edit.Final(test.Body.List)) {
			continue
		}
		isPlainCheck := edit.Is[*ast.BinaryExpr](test.Cond) && test.Cond.(*ast.BinaryExpr).Op == token.NEQ && testsFailure(s, test.Cond)
		isNilTest := strings.HasSuffix(s.Source(test.Cond), " == nil") && !s.MentionsError(test.Cond)
		if !isPlainCheck && !isNilTest {
			tests = append(tests, test)
		}
	}
	return tests
}

// isAssigned reports whether id is the target of an assignment or has its address taken.
func isAssigned(s *edit.Site, id *ast.Ident) bool {
	switch parent := s.Enclosing(id).Around[1].(type) {
	case *ast.AssignStmt:
		return slices.Contains(parent.Lhs, ast.Expr(id))
	case *ast.UnaryExpr:
		return parent.Op == token.AND
	}
	return false
}

// before returns the code that may run before s in its function or loop iteration, in source order.
// It leaves out the other branches of the statements around s, and branches that leave.
func before(s *edit.Site) (code []ast.Node) {
	for i := 1; i < len(s.Around) && s.Around[i] != s.Function(); i++ {
		var here []ast.Node
		switch n := s.Around[i].(type) {
		case *ast.IfStmt:
			if n.Init != nil && n.Init.End() <= s.Call.Pos() {
				here = append(here, n.Init)
			}
			if n.Cond.End() <= s.Call.Pos() {
				here = append(here, n.Cond)
			}
		case *ast.SwitchStmt:
			if n.Init != nil && n.Init.End() <= s.Call.Pos() {
				here = append(here, n.Init)
			}
		case *ast.ForStmt, *ast.RangeStmt:
			if n == s.Innermost() && (facts.InMessageLoop(s) || isHandler(s)) {
				return code
			}
		}
		for _, stmt := range edit.Statements(s.Around[i]) {
			_, isCase := stmt.(*ast.CaseClause)
			if stmt.End() <= s.Call.Pos() && !edit.Is[*ast.CommClause](stmt) && (!isCase || fallsThrough(stmt)) {
				here = append(here, continuing(stmt)...)
			}
		}
		code = append(here, code...)
	}
	return code
}

// continuing returns the parts of stmt after which the code that follows it can run.
func continuing(stmt ast.Stmt) []ast.Node {
	test, ok := stmt.(*ast.IfStmt)
	switch {
	case edit.Is[*ast.DeferStmt](stmt):
		return nil
	case !ok || test.Else != nil || !edit.IsExit(edit.Final(test.Body.List)):
		return []ast.Node{stmt}
	case test.Init != nil:
		return []ast.Node{test.Init, test.Cond}
	}
	return []ast.Node{test.Cond}
}

func fallsThrough(clause ast.Stmt) bool {
	return slices.ContainsFunc(edit.Statements(clause), func(s ast.Stmt) bool {
		jump, ok := s.(*ast.BranchStmt)
		return ok && jump.Tok == token.FALLTHROUGH
	})
}
