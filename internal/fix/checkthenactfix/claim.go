package checkthenactfix

import (
	"cmp"
	"errors"
	"go/ast"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/claim"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
	"github.com/deliverylint/deliverylint/internal/fix/rewrite"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file repairs a handler that starts with a claim: a write that succeeds only for the first delivery.

// heedClaim repairs a handler that ignores the row count of its claim. It adds a return for a count of zero.
func heedClaim(p *fix.Package, f *finding.Finding) ([]finding.Fix, error) {
	s := p.Site(f.Pos)
	switch {
	case f.Category != category.ClaimIgnored, f.Check != nil, s == nil:
		return nil, errNoForm
	case f.Flow[0].Pos != f.Pos:
		return nil, errors.New("this needs a unique key, which the automatic fix does not add")
	}
	insert, keys := insertOf(s)
	tx := facts.OpenTx(s)
	switch {
	case insert == nil:
		return nil, errors.New("the claim is not a constant SQL INSERT in this function")
	case insert.Conflict != sqltext.ConflictNothing:
		return nil, errors.New("the claim has no ON CONFLICT DO NOTHING, and a unique violation would abort the transaction")
	case hasQuery(insert):
		return nil, errQuery
	case tx == nil, !facts.RunsInOpenTx(s), facts.EffectsOf(p, edit.Span{From: tx.Var.Pos(), To: s.Call.Pos()}).Any(work):
		return nil, errors.New("the claim is not the first write of a transaction")
	case !facts.RecordsMessage(s):
		return nil, errors.New("the row in " + insert.Table + " may be one that different messages share, so their work would be dropped")
	case mayMergeKeys(s, insert):
		return nil, errors.New("MySQL may cut the key of " + insert.Table + " or ignore its case, and a new message would then look like a duplicate")
	case sharesKey(s, insert):
		return nil, errors.New("another statement may claim the same key in " + insert.Table + ", so one of the two would skip the message")
	}
	h, err := rewrite.Replaceable(s)
	rollback, noRollback := rewrite.RollbackOf(tx)
	message, hasID := messageOf(s, keys)
	if message == nil {
		return nil, errors.New("the key of the claim is computed, so messages without an ID would look like duplicates")
	}
	if err = cmp.Or(err, noRollback, checkReferences(s), claim.CheckOwn(s, tx, message)); err != nil {
		return nil, err
	}
	skip, err := rewrite.ReturnEarly(s, s.Enclosing(edit.Final(h.Stmts())).Behind(), nil)
	exit, noExit := rewrite.ExitLike(s, h.Stmt.Pos(), rollback, h)
	if err = cmp.Or(err, noExit); err != nil {
		return nil, err
	}
	e := s.Edits()
	o := rewrite.Outcome{OnError: exit.Text(e, "err", ""), OnNoRow: skip.Text(rollback), Provided: hasID}
	if err := o.Replace(e, s, h); err != nil {
		return nil, err
	}
	return e.Unsafe("return where the message was handled before", "the key of "+insert.Table+" is unique to one message and one consumer", skip.Assumptions...), nil
}

// mayMergeKeys reports whether a claim is an INSERT IGNORE into a table whose key is a text.
func mayMergeKeys(s *edit.Site, insert *sqltext.Statement) bool {
	text, _ := facts.FirstText(s.Package, s.Call)
	table := facts.Of(s.Package).Table(ir.TableNamed(insert.Table))
	isText := func(column string) bool { return strings.HasSuffix(table.Types[column], "char") }
	return table != nil && strings.EqualFold(strings.Fields(text)[1], "ignore") && slices.ContainsFunc(slices.Concat(table.Keys...), isText)
}

var errQuery = errors.New("the insert has a query, which may yield no row for a new message")

func hasQuery(insert *sqltext.Statement) bool {
	return insert != nil && (insert.Filtered || len(insert.Tables) > 1)
}

// messageOf returns the variable from which a claim takes its keys, or nil, and the condition that the
// message has an ID, or "". Messages without one are not duplicates of each other.
func messageOf(claim *edit.Site, keys []ast.Expr) (message *types.Var, hasID string) {
	var conditions []string
	for _, key := range keys {
		v, zero := claim.Var(edit.Root(key)), facts.ZeroID(claim.Info.TypeOf(key))
		if x := origin.OriginOf(claim.Module, claim.Package, key).Expr; x != nil && (edit.Is[*ast.BinaryExpr](x) || edit.Mentions(x, "Sprintf")) {
			return nil, ""
		}
		if v == nil || !edit.Plain(key) {
			continue
		}
		if message == nil || v.Pos() > message.Pos() {
			message = v
		}
		if zero != "" && heuristic.ReferenceColumn.Matches(heuristic.Unqualified(claim.Source(key))) {
			conditions = append(conditions, claim.Source(key)+" != "+zero)
		}
	}
	return message, strings.Join(conditions, " && ")
}

// checkReferences fails if the table of an insert has a trigger or a foreign key. Before the work and in its
// transaction, the insert takes a shared lock that the work may have to raise, which deadlocks.
// INSERT IGNORE also reports a missing parent like a duplicate.
func checkReferences(claim *edit.Site) error {
	for _, table := range facts.InsertedTables(claim) {
		if len(table.Triggers) > 0 {
			return errors.New("a trigger of " + table.Name + " may divert the insert, which would look like a duplicate")
		}
		if len(table.ForeignKeys) > 0 {
			return errors.New(table.Name + " has a foreign key, so an insert before the work could deadlock with it")
		}
	}
	return nil
}

const (
	claimMessage = "claim the message in the transaction of its work"
	handledAgain = "a message for which the transaction is not committed may be handled again"
)

// claimOf returns the claim of a finding that precedes its work, the statements that make and test it,
// and the rest of their block. The claim is nil if there is none.
func claimOf(p *fix.Package, f *finding.Finding) (claim *edit.Site, stmts, rest []ast.Stmt) {
	claim = p.CallAt(f.Pos)
	if f.Category != category.MarkBeforeEffect || claim == nil || f.Flow[0].Pos != f.Pos {
		return nil, nil, nil
	}
	h := facts.WideHandling(claim)
	if h == nil || h.Distant || !h.Returns() { // a distant test is shared with other branches, and cannot move with the claim
		return nil, nil, nil
	}
	// The branch for a duplicate has nothing to keep, since the claim has changed no row.
	list, i := claim.Block()
	if h.Between != nil || h.Widened && (h.If == h.Stmt || len(rewrite.ThroughOutcome(claim, list[i:], 1)) == 1) {
		return nil, nil, nil
	}
	stmts = rewrite.ThroughOutcome(claim, list[i:], len(h.Stmts()))
	if rest = list[i+len(stmts):]; len(rest) == 0 {
		return nil, nil, nil
	}
	return claim, stmts, rest
}

// joinClaim puts a claim that commits by itself into the transaction of the work.
func joinClaim(p *fix.Package, f *finding.Finding) ([]finding.Fix, error) {
	claim, stmts, rest := claimOf(p, f)
	if claim == nil {
		return nil, errNoForm
	}
	pool := rewrite.PoolOf(claim.Call)
	if pool == nil || rewrite.DriverOfPool(claim.Info.TypeOf(pool)) == nil {
		return nil, errNoForm
	}
	change := p.Change()
	e, open := change.In(claim.File), facts.OpenTx(claim)
	write, given := callbackIn(claim.File, rest[0])
	assumptions, err := checkRetries(claim)
	switch {
	case open != nil && open.Begin != nil:
		err = cmp.Or(err, checkPool(open.Begin, pool), checkInside(claim, rest), checkReferences(claim), checkShared(claim, stmts, rest))
		e.Replace(pool, open.Var.Name())
		assumptions = append(assumptions, handledAgain)
	case given != nil && edit.Is[*ast.ReturnStmt](rest[0]) && facts.EffectsOf(p, edit.SpanOf(stmts)) == facts.WritesStore|facts.Claims:
		body := write.Body().List
		err = cmp.Or(err, checkPool(facts.TxRunner(write), pool), checkInside(claim, body), checkReferences(claim), checkShared(claim, stmts, rest[:1]), rewrite.DeclareErr(e, write, body[0], nil))
		e.Replace(edit.Span{From: stmts[0].Pos(), To: rest[0].Pos()}, "")
		moved := claim.Rewritten(edit.SpanOf(stmts), func(in *edit.Edits) { in.Replace(pool, given.Var.Name()) })
		e.Before(body[0], moved+"\n")
		assumptions = append(assumptions, handledAgain)
	default:
		_, assumptions, err = wrapClaim(e, rewrite.WrapClaimInTx, claim, stmts, nil)
	}
	if err != nil {
		return nil, err
	}
	return change.Unsafe(claimMessage, assumptions...), nil
}

// checkShared fails unless the statements of a claim may share a transaction with the writes of the rest.
func checkShared(claim *edit.Site, stmts, rest []ast.Stmt) error {
	all := edit.SpanOf(stmts)
	for _, stmt := range rest {
		if facts.EffectsOf(claim.Package, stmt).Any(facts.WritesStore) {
			all.To = stmt.End()
		}
	}
	return facts.MayShareTx(claim, all)
}

// A wrapper is [rewrite.WrapClaimInTx] or [rewrite.PassDown].
type wrapper func(s *edit.Site, stmts, claim []ast.Stmt) (*rewrite.Tx, error)

// wrapClaim begins a transaction at the statements of a claim, and commits it after the last write of
// their block. The caller replaces those in rewritten.
func wrapClaim(e *edit.Edits, wrap wrapper, claim *edit.Site, stmts, rewritten []ast.Stmt) (tx *rewrite.Tx, assumptions []string, err error) {
	list, first := claim.Block()
	last := first
	for i := first; i < len(list); i++ {
		if facts.EffectsOf(claim.Package, list[i]).Any(work) {
			last = i
		}
	}
	all := rewrite.ThroughHandling(claim.File, list, first, last)
	hasTx := slices.ContainsFunc(facts.OuterCalls(claim.File, &ast.BlockStmt{List: all}, facts.WritesStore), facts.MayBeInTx)
	if len(all) <= len(stmts) || facts.MayBeInTx(claim) || hasTx {
		return nil, nil, errNoForm
	}
	if tx, err = wrap(claim, all, stmts); err != nil {
		return nil, nil, err
	}
	assumptions, err = checkRetries(claim)
	exit, noExit := rewrite.ExitLike(claim, all[0].Pos(), "", append(tx.Writes, facts.HandlingOf(claim))...)
	if err = cmp.Or(err, noExit, checkReferences(claim)); err != nil {
		return nil, nil, err
	}
	return tx, append(assumptions, "no other code has to see the mark while the work runs"), tx.Surround(e, exit, "", rewritten...)
}

// insertOf returns the INSERT that a call runs, or nil, and its arguments.
func insertOf(s *edit.Site) (*sqltext.Statement, []ast.Expr) {
	text, args := facts.FirstText(s.Package, s.Call)
	if all := sqltext.ParseText(text); len(all) == 1 && all[0].Verb == sqltext.VerbInsert {
		return &all[0], args
	}
	return nil, nil
}

// sharesKey reports whether another statement inserts into the table of a claim, without a constant in the
// key that tells the two apart. Only one of them would then handle a message.
func sharesKey(claim *edit.Site, insert *sqltext.Statement) bool {
	table := facts.Of(claim.Package).Table(ir.TableNamed(insert.Table))
	return slices.ContainsFunc(facts.Of(claim.Package).PossibleWrites(ir.TableNamed(insert.Table)), func(w facts.Write) bool {
		other := claim.CallAt(w.Pos)
		if !w.Inserts() || other != nil && other.Call == claim.Call {
			return false
		}
		for column, value := range constantsOf(claim) {
			isKey := table == nil || slices.Contains(slices.Concat(table.Keys...), column)
			if isKey && other != nil && cmp.Or(constantsOf(other)[column], value) != value {
				return false
			}
		}
		return true
	})
}

// constantsOf returns the constants that the INSERT at s stores, by their column.
func constantsOf(s *edit.Site) map[string]string {
	insert, args := insertOf(s)
	if insert == nil {
		return nil
	}
	values := map[string]string{}
	for _, c := range insert.Set {
		if c.From == sqltext.FromLiteral {
			values[c.Name] = c.Literal
		} else if 0 < c.Param && c.Param <= len(args) && s.Info.Types[args[c.Param-1]].Value != nil {
			values[c.Name] = textOf(s.Info.Types[args[c.Param-1]].Value)
		}
	}
	return values
}
