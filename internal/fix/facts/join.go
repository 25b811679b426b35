package facts

import (
	"cmp"
	"errors"
	"go/ast"
	"go/token"
	"go/types"
	"reflect"
	"slices"
	"strings"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file answers whether statements that commit separately may share a transaction. Every fix that
// begins or extends one asks [MayShareTx].
//
// Joining changes one thing: a write that others could see at once now stays hidden, and keeps its
// locks, until the commit. What precedes the first write is therefore free. After a write, only these
// forms are accepted, because none of them can tell whether that write is committed:
//
//   - A message that the fix stores in the same transaction. It leaves after the commit, as before.
//   - An insert of given values. It reads no row, so it stores the same one. A second row of one
//     table must have no time, since now() is constant in a transaction.
//   - A read, update or delete of the row that the write has locked or inserted. Nobody else can
//     change that row meanwhile.
//   - A statement on another table, unless other code works the other way round. If each side writes
//     its table and then looks at the other's, one of them used to see both rows, and now neither would.
//
// No table involved may have a trigger that writes or a deferred constraint, and no two transactions may
// wait for each other (locks.go). No new row may wait for a lock if a reader follows its table by a serial
// key. The rows and messages are then the same. So are the errors, provided that each one that now rolls
// back an earlier write reaches the sender of the message; see [MayJoin].

// actionsIn returns the actions of some code in the function of s, with paths that start there.
func actionsIn(s *edit.Site, code ast.Node) ([]action, error) {
	w, f := Of(s.Package).newStepWalker(), funcOf(s)
	for _, c := range callsOfNode(s, code) {
		if c.Func == f {
			w.visit([]ir.Call{c}, afterCall)
		}
	}
	return w.actions()
}

// OnlyReads reports whether some code in the function of s is known to have no lasting effect.
func OnlyReads(s *edit.Site, code ast.Node) bool {
	actions, err := actionsIn(s, code)
	return err == nil && !slices.ContainsFunc(actions, func(a action) bool { return a.kind != readsRows })
}

// A delay is a write, and an action that would now run before that write is committed.
type delay struct{ write, later action }

// delaysIn returns the writes of some code in the function of s, and the delays that one transaction around it would cause.
func delaysIn(s *edit.Site, code ast.Node) (writes []action, delays []delay, err error) {
	q := Of(s.Package)
	txs := paths.TransactionsOf(q.prog.Program)
	actions, err := actionsIn(s, code)
	for _, write := range actions {
		if write.kind != writesRows || slices.Contains(q.inboxInserts(), write.Call) {
			continue
		}
		writes = append(writes, write)
		// A loop around the code begins a transaction for each iteration.
		isRepeated := slices.ContainsFunc(write.path[1:], func(c ir.Call) bool { return c.Node.InLoop })
		if at := s.CallAt(write.path[0].Node.Pos.Start()); at != nil && edit.Encloses(code, at.Innermost()) {
			isRepeated = true
		}
		for _, later := range actions {
			if !write.precedes(later.step) && !(isRepeated && later.Call == write.Call) {
				continue
			}
			if isJoined := txs.Place(write.path) == paths.Inside && txs.Share(write.path, later.path) == paths.Together; !isJoined {
				delays = append(delays, delay{write, later})
			}
		}
	}
	return writes, delays, err
}

// MayJoin is [MayShareTx] for a transaction that any error rolls back, and in which all of the code stays.
// The caller makes the statements use it, and follows their errors within the code.
func MayJoin(s *edit.Site, code ast.Node) error {
	if IsPanicDropped(s) {
		return errors.New("the code recovers from a panic, which would hide the rollback of the earlier writes")
	}
	if v := rememberedIn(s, code); v != nil {
		return errors.New("a rollback would not undo the change to " + v.Name() + ", which a redelivery may find")
	}
	_, delays, _ := delaysIn(s, code)
	for _, d := range delays {
		if d.later.kind == unknownAction || d.later.kind == requests {
			return errTooEarly(d.later.place())
		}
	}
	if delays != nil && IsFailureDropped(s) {
		return errors.New("a failed message is not shown to come again, so a rollback could lose the earlier writes")
	}
	return MayShareTx(s, code)
}

// MayPrecedeCommit returns an error unless the helper that s calls may return before its writes are
// committed. It must not wait, and nothing but the database may learn of those writes.
func MayPrecedeCommit(s *edit.Site) error {
	for _, fn := range Below(s.File, s.Call) {
		if edit.Contains(fn.Node, func(n ast.Node) bool { return waitsOrSignals(fn.File, n) }) {
			return errors.New(s.CalleeName(s.Call) + " waits or signals to other goroutines, and would now do so before the commit")
		}
	}
	if v := rememberedIn(s, s.Call); v != nil {
		return errTooEarly("the change to " + v.Name())
	}
	actions, err := actionsIn(s, s.Call)
	for _, later := range actions {
		precedes := func(a action) bool {
			return (a.kind == writesRows || a.kind == publishes) && a.Call != later.Call && a.precedes(later.step)
		}
		if (later.kind == unknownAction || later.kind == writesKey) && slices.ContainsFunc(actions, precedes) {
			return errTooEarly(later.place())
		}
	}
	return err
}

// AwaitsMessage returns the first operation within a part of the function of s that is neither quiet nor
// an access to the store, or nil. It could wait for the answer to the message that s sends.
func AwaitsMessage(s *edit.Site, within edit.Span) (found ast.Node) {
	ast.Inspect(s.Body(), func(n ast.Node) bool {
		call, isCall := n.(*ast.CallExpr)
		switch {
		case found != nil, n == nil, n == ast.Node(s.Call), n.End() <= within.From, n.Pos() >= within.To:
			return false
		case edit.Is[*ast.BlockStmt](n) && isErrorExit(s.Enclosing(n)): // the transaction has failed by then
			return false
		case edit.Is[*ast.GoStmt](n), isCall && s.Tells(&ast.ExprStmt{X: call}): // the commit waits for neither
			return false
		case !edit.Encloses(within, n): // only its parts count
		case waitsOrSignals(s.File, n), isCall && !staysInStore(s.File, call):
			found = n
		}
		return true
	})
	return found
}

// isErrorExit reports whether s is the branch of a test of an error, and returns.
func isErrorExit(s *edit.Site) bool {
	test, ok := s.Around[1].(*ast.IfStmt)
	return ok && s.Around[0] == ast.Node(test.Body) && s.MentionsError(test.Cond) && edit.FinalReturn(test.Body.List) != nil
}

// staysInStore reports whether call is quiet, or works only on the database.
func staysInStore(f *edit.File, call *ast.CallExpr) bool {
	waits := func(fn *edit.Func) bool {
		return edit.Contains(fn.Node, func(n ast.Node) bool { return waitsOrSignals(fn.File, n) })
	}
	switch effects := EffectsOf(f.Package, call); {
	case effects.Any(CallsOut):
		return false
	case effects.Any(Publishes): // it is stored too, or does not depend on the order
		return true
	case effects != 0:
		return !slices.ContainsFunc(Below(f, call), waits)
	}
	// It reads the result of a statement, as rows.Next and res.RowsAffected do.
	result := origin.OriginOf(f.Module, f.Package, edit.ReceiverOf(call))
	statement, _ := result.Call()
	isOfResult := statement != nil && EffectsOf(result.Pkg, statement).Any(ReadsStore|WritesStore)
	return isOfResult || isQuietCall(f, call) || edit.IsCleanup(&ast.ExprStmt{X: call})
}

// waitsOrSignals reports whether n sleeps, starts a goroutine, or uses a channel or a package of sync.
func waitsOrSignals(f *edit.File, n ast.Node) bool {
	switch n := n.(type) {
	case *ast.GoStmt, *ast.SendStmt, *ast.SelectStmt:
		return true
	case *ast.UnaryExpr:
		return n.Op == token.ARROW
	case *ast.CallExpr:
		switch callee := typeutil.Callee(f.Info, n).(type) {
		case *types.Builtin:
			return callee.Name() == "close"
		case *types.Func:
			return callee.FullName() == "time.Sleep" || callee.Pkg() != nil && strings.HasPrefix(callee.Pkg().Path()+"/", "sync/")
		}
	}
	return false
}

// MayDifferEarlier reports whether the call of s, or one below it, reads the clock or draws a random value.
func MayDifferEarlier(s *edit.Site) bool {
	return slices.ContainsFunc(Below(s.File, s.Call), func(fn *edit.Func) bool {
		return edit.Contains(fn.Node, func(call *ast.CallExpr) bool { return ssax.IsNondeterministic(typeutil.StaticCallee(fn.Info, call)) })
	})
}

func errTooEarly(subject string) error {
	return errors.New(subject + " would run before the writes are committed")
}

// MayShareTx returns an error unless the statements of some code around s have one of the accepted forms,
// and no cache changes between them. The caller judges the calls that leave the process.
func MayShareTx(s *edit.Site, code ast.Node) error {
	if err := MayCommitLater(s, code); err != nil {
		return err
	}
	q := Of(s.Package)
	writes, delays, err := delaysIn(s, code)
	for _, write := range writes {
		for _, table := range q.possibleTables(write.table()) {
			if table.NoRollback {
				return errors.New(table.Name + " was created with a storage engine that has no transactions")
			}
		}
		if st := write.effect.Statement; st != nil && st.Rereads && write.onlyInserts() { // as for the next number
			return errMisses(write, "its own table")
		}
	}
	for _, d := range delays {
		if err := q.checkDelay(s, d, writes); err != nil {
			return err
		}
	}
	return cmp.Or(err, checkMemoryAfter(s, code, writes))
}

// MayCommitLater returns an error if a write of some code around s commits by itself, and has a constraint
// that is checked at the commit. Its error would move past the code that handles it.
func MayCommitLater(s *edit.Site, code ast.Node) error {
	q := Of(s.Package)
	actions, err := actionsIn(s, code)
	for _, a := range actions {
		if q.defers(a.effect) && transactionsOf(s).Place(a.path) != paths.Inside {
			return errors.New(a.place() + " writes to " + cmp.Or(a.effect.Table, "a table") + ", whose deferred constraint would now fail at a later commit")
		}
	}
	return err
}

// checkMemoryAfter fails if a statement of code that follows a write changes a field or a global, as
// s.cached = nil does. Another goroutine would fill it again from the old row.
func checkMemoryAfter(s *edit.Site, code ast.Node, writes []action) error {
	for stmt := range edit.Own[ast.Stmt](s.Body()) {
		precedes := func(write action) bool { return write.path[0].Node.Pos.Line < s.Fset.Position(stmt.Pos()).Line }
		if !edit.IsSimpleStmt(stmt) || !edit.Encloses(code, stmt) || EffectsOf(s.Package, stmt) != 0 || !slices.ContainsFunc(writes, precedes) {
			continue
		}
		if v := rememberedIn(s, stmt); v != nil {
			return errTooEarly("the change to " + v.Name())
		}
	}
	return nil
}

func errMisses(statement action, table string) error {
	return errors.New(statement.place() + " reads " + table + ", and would miss the rows that others have not committed yet")
}

// checkDelay fails unless the later action has one of the accepted forms. writes holds all writes of the transaction.
func (p *Program) checkDelay(s *edit.Site, d delay, writes []action) error {
	write, later, table := d.write, d.later, d.write.table()
	name := cmp.Or(table.String(), "the table of "+write.place())
	switch {
	case later.kind == writesKey: // a reader would fill the cache again from the old row
		return errTooEarly(later.place())
	case later.kind != readsRows && later.kind != writesRows:
		return nil
	case table.IsUnknown() && later.kind == readsRows:
		return errMisses(later, "what may be "+name)
	case table.IsUnknown() && later.recordsArrival(): // the work has no use for such a table
		return nil
	case p.mayFireWrites(table) && !later.recordsArrival(), later.kind == writesRows && p.mayFireWrites(later.table()):
		return errors.New("it is not known what a trigger would lock or see with " + later.place() + " and the write to " + name + " in one transaction")
	case later.table().MayBe(table) && later.kind == writesRows && !write.onlyInserts() && later.onlyInserts():
		return errors.New("the code replaces rows of " + name + ", and would miss the rows that others have not committed yet")
	case p.needsLaterTime(write, later):
		return errors.New("rows of " + name + " may have to differ in their time, but now() is constant in a transaction")
	case p.readsOtherRows(write, later):
		return errMisses(later, name)
	case write.onlyInserts() && p.mayWait(later) && p.isTailed(table):
		return errors.New("other code reads " + name + " from its last serial key on, and would pass a row that waits for " + later.place())
	}
	if err := p.checkLocks(s, write, later); err != nil {
		return err
	}
	if contested, ok := p.contestedTable(d, writes); ok {
		return errMisses(later, cmp.Or(contested.String(), "another table"))
	}
	return nil
}

// isTailed reports whether a query selects the rows of a table that are above some generated key. If a row
// is committed later than one with a higher key, such a reader never sees it.
//
//	SELECT ... FROM entries WHERE id > $1 ORDER BY id
func (p *Program) isTailed(table ir.TableID) bool {
	resumes := func(c store.Comparison) bool {
		generates := func(t *sqltext.Table) bool { return t.Defs[c.Name].Generated }
		return (c.Op == ">" || c.Op == ">=") && c.From != sqltext.FromLiteral && slices.ContainsFunc(p.possibleTables(table), generates)
	}
	return p.hasStatement(func(e *ir.Effect) bool {
		return e.Kind == catalog.Read && mayTarget(e, table) && slices.ContainsFunc(store.FilterOf(e).Comparisons, resumes)
	})
}

// contestedTable returns another table that the later statement looks at, and that other code may
// write before it looks for the earlier write.
//
//	INSERT INTO payments ...             INSERT INTO reservations ...
//	SELECT ... FROM reservations         SELECT ... FROM payments
func (p *Program) contestedTable(d delay, writes []action) (_ ir.TableID, ok bool) {
	first, later := d.write.table(), d.later
	looksForFirst := func(e *ir.Effect) bool {
		selectsRows := e.Kind == catalog.Read || !(action{effect: e}).onlyInserts()
		return selectsRows && mayTarget(e, first) || slices.ContainsFunc(e.OtherTables(), first.MayBe)
	}
	isMirroredBy := func(writes func(*ir.Effect) bool) bool {
		return runInOrder(p.callsWith(writes), p.callsWith(looksForFirst), func(ir.Call) bool { return true })
	}
	for _, table := range later.tablesRead() {
		holdsRow := func(w action) bool {
			return w.table().MustBe(table) && w.precedes(later.step) && !p.readsOtherRows(w, later)
		}
		if table.MustBe(first) || slices.ContainsFunc(writes, holdsRow) {
			continue
		}
		// A handler may look for the first table in a later message, so its write is enough.
		changes := func(e *ir.Effect) bool { return paths.IsWrite(e) && mayTarget(e, table) }
		isInOtherHandler := func(s statementAt) bool {
			isOwn := func(w action) bool { return slices.Contains(w.path, s.Call) }
			return changes(s.effect) && !slices.ContainsFunc(writes, isOwn) && !slices.Contains(p.inboxInserts(), s.Call) && p.prog.Handlers.Reaches(s.Func.Symbol)
		}
		if slices.ContainsFunc(p.allStatements(), isInOtherHandler) || isMirroredBy(changes) {
			return table, true
		}
	}
	// An update or delete waits for a row that is being changed, but misses one that is being inserted.
	inserts := func(e *ir.Effect) bool { return addsRow(e) && mayTarget(e, later.table()) }
	selectsRows := later.kind == writesRows && later.effect.Op != catalog.Upsert && !later.onlyInserts()
	hasOwnRow := func(w action) bool { return w.table().MustBe(later.table()) && w.precedes(later.step) }
	return later.table(), selectsRows && !later.recordsArrival() && !slices.ContainsFunc(writes, hasOwnRow) && isMirroredBy(inserts)
}

// tablesRead returns the tables of a query, or those that a write reads besides its target.
func (a action) tablesRead() []ir.TableID {
	if a.kind == readsRows {
		return a.tables()
	}
	return a.effect.OtherTables()
}

// readsOtherRows reports whether a statement may read rows that an earlier write has not locked, as a sum does.
func (p *Program) readsOtherRows(write, later action) bool {
	written := write.table()
	mayShowWritten := func(table ir.TableID) bool { return table.MayBe(written) || p.mayBeView(table, written) }
	switch s := later.effect.Statement; {
	case !later.table().MustBe(written):
		return slices.ContainsFunc(later.tablesRead(), mayShowWritten) || later.table().MayBe(written) && s != nil && s.Rereads
	case slices.ContainsFunc(later.effect.OtherTables(), mayShowWritten):
		return true
	case later.kind == readsRows:
		return !p.readsBack(write, later) && (write.onlyInserts() || !locksSameRows(write, later))
	default:
		return s != nil && s.Rereads
	}
}

// readsBack reports whether a query selects one row, by fields that an earlier write has selected it by or stored.
func (p *Program) readsBack(write, query action) bool {
	keys := write.effect.Data.Values()
	if !write.onlyInserts() {
		keys = slicex.Map(store.FilterOf(write.effect).Comparisons, func(c store.Comparison) *ir.Lineage { return c.Value })
	}
	fieldOf := func(value *ir.Lineage) string {
		if value == nil || len(value.Refs) != 1 {
			return ""
		}
		return value.Refs[0].Field
	}
	isOther := func(c store.Comparison) bool {
		return !slices.ContainsFunc(keys, func(key *ir.Lineage) bool {
			if write.Func == query.Func {
				return key != nil && reflect.DeepEqual(key, c.Value)
			}
			return fieldOf(key) != "" && fieldOf(key) == fieldOf(c.Value)
		})
	}
	return p.fixesKey(query.table(), slices.DeleteFunc(store.FilterOf(query.effect).Comparisons, isOther))
}

// needsLaterTime reports whether a statement may rely on a later now() than an earlier write to its table.
func (p *Program) needsLaterTime(write, later action) bool {
	tables, s := p.possibleTables(write.table()), later.effect.Statement
	isNow := func(c sqltext.Column) bool { return c.From == sqltext.FromNow }
	hasTime := func(table *sqltext.Table) bool {
		return slices.ContainsFunc(table.Columns, func(column string) bool { return strings.HasPrefix(table.Types[column], "timestamp") })
	}
	switch {
	case !later.table().MayBe(write.table()):
		return false
	case s != nil && slices.ContainsFunc(s.Compared, isNow):
		return true
	case later.kind != writesRows, !write.onlyInserts(), !later.onlyInserts():
		return false
	case s != nil && slices.ContainsFunc(s.Set, isNow):
		return true
	}
	return slices.ContainsFunc(tables, hasTime) // it may order the two rows
}

// IsFailureDropped reports whether a caller of the function of s may let a message succeed although that function fails.
func IsFailureDropped(s *edit.Site) bool {
	q := Of(s.Package)
	chains, isComplete := q.chainsToCalls(q.instancesOf(s))
	return !isComplete || slices.ContainsFunc(chains, func(chain paths.Chain) bool {
		return slices.ContainsFunc(chain.Path[:len(chain.Path)-1], q.maySwallowOutage)
	})
}

// IsPanicDropped reports whether the function of s, or one between it and a handler, recovers from a
// panic and is not seen to report it.
func IsPanicDropped(s *edit.Site) bool {
	sites := []*edit.Site{s}
	chains, _ := Of(s.Package).chainsTo(s)
	for _, chain := range chains {
		for _, c := range chain.Path {
			sites = append(sites, s.CallAt(c.Node.Pos.Start()))
		}
	}
	return slices.ContainsFunc(sites, func(at *edit.Site) bool {
		return at != nil && at.Body() != nil && DropsPanic(at.File, at.Body())
	})
}

// DropsPanic is like [IsPanicDropped] for one function.
func DropsPanic(f *edit.File, fn ast.Node) bool {
	return edit.Contains(fn, func(later *ast.DeferStmt) bool {
		code := Below(f, later)
		recovers := slices.ContainsFunc(code, func(fn *edit.Func) bool { return edit.Mentions(fn.Node, "recover") })
		return recovers && !slices.ContainsFunc(code, reportsPanic)
	})
}

// reportsPanic reports whether deferred code sets an error result, panics again, or refuses the message.
func reportsPanic(fn *edit.Func) bool {
	setsError := func(assign *ast.AssignStmt) bool {
		x, v := assign.Lhs[0], fn.Var(assign.Lhs[0])
		isResult := edit.Is[*ast.StarExpr](x) || v != nil && v.Kind() == types.ResultVar
		return isResult && edit.IsError(fn.Info.TypeOf(x)) && !fn.Info.Types[assign.Rhs[0]].IsNil()
	}
	return edit.Contains(fn.Node, setsError) || edit.Contains(fn.Node, func(call *ast.CallExpr) bool {
		info := Describe(fn.Package, call)
		return NeverReturns(fn.Package, call) || info.Refuses || info.Kind == catalog.Nack || info.Kind == catalog.Requeue
	})
}
