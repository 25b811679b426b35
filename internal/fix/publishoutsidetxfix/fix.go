// Package publishoutsidetxfix repairs the findings of publishoutsidetx.
package publishoutsidetxfix

import (
	"cmp"
	"errors"
	"go/ast"
	"go/token"
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/rewrite"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// Fix stores the event or job in the transaction of the change, if the other messages of its client
// are stored too (see checkOrder).
func Fix(p *edit.Package, f *finding.Finding) []finding.Fix {
	results, st := fixAlone(p, f)
	if len(fix.Offered(results)) == 0 {
		return results
	}
	job := p.Site(f.Pos)
	err := checkToleratedFailure(job, f)
	if err == nil && job != nil {
		err = checkNewErrors(job, f)
	}
	if err == nil && st.outbox != noOutbox {
		err = cmp.Or(checkOrder(job, f, st), checkCallersOnFailure(job))
	}
	if err != nil {
		return fix.Declined(err)
	}
	return results
}

// checkNewErrors fails unless the function of the publish job may return the errors of storing its message.
// If a failure of the publish rolls the change back already, a request gets the answer that it got for
// that, whatever its status. A message must still come again.
func checkNewErrors(job *edit.Site, f *finding.Finding) error {
	if f.Category == category.InsideTx && facts.AfterError(job).IsReported() && !facts.MayTolerateFailure(job) {
		return facts.MayRetryErrors(job)
	}
	return facts.MayAddErrors(job)
}

// checkToleratedFailure is checkFailureCounts for the call of a finding, which may be nil. It
// accepts a publish, since a failure of the broker does not undo the change after the fix either.
func checkToleratedFailure(job *edit.Site, f *finding.Finding) error {
	if job == nil {
		return nil
	}
	if isInsert := f.IsDatabaseJob || f.Category == category.OutboxOutsideTx || twinRow(job) != nil; !isInsert {
		return nil
	}
	return checkFailureCounts(job)
}

// checkFailureCounts fails if the code goes on after a failure of a write. A constraint, a helper or
// a library may refuse the row each time, which in the transaction would undo the change for good:
//
//	if err := schedule(order); err != nil { log.Print(err) } // a guest has no account to update
func checkFailureCounts(write *edit.Site) error {
	if !facts.MayTolerateFailure(write) {
		return nil
	}
	return errors.New("the code keeps the change if " + write.CalleeName(write.Call) + " fails, and the fix would roll it back")
}

// checkCallersOnFailure fails if a caller makes up for certain failures of the publish job, which it would no
// longer see, or may conclude from them that the change is stored. For the function of the publish, see errorBranch.
func checkCallersOnFailure(job *edit.Site) error {
	if at, ok := facts.FallbackOf(job); ok {
		return errors.New("a failure of " + job.CalleeName(job.Call) + " triggers a fallback, " + at.String() + ", which a stored event would skip")
	}
	if at, ok := facts.PublishForgivenAt(job); ok {
		return errors.New("the caller of " + at.String() + " may take a failure of " + job.CalleeName(job.Call) + " for a success, although the change would now be rolled back")
	}
	if h := facts.WideHandling(job); h != nil && h.Returns() && returnsValueWithError(job, h.End().(*ast.ReturnStmt)) {
		return errors.New("the value that is returned after a failure of " + job.CalleeName(job.Call) + " may say that the change is stored, although it would now be rolled back")
	}
	return nil
}

// returnsValueWithError reports whether ret has an error, and another result that is neither zero nor an error status.
// Such a result may say that the change is stored, as in return order, err.
func returnsValueWithError(s *edit.Site, ret *ast.ReturnStmt) bool {
	if len(ret.Results) < 2 || !edit.EndsInError(s.Results()) || s.Info.Types[edit.Final(ret.Results)].IsNil() {
		return false
	}
	for i, x := range ret.Results[:len(ret.Results)-1] {
		if !s.SpellsZero(x, s.Results().At(i).Type()) && facts.StatusIn(s.File, x) < 400 {
			return true
		}
	}
	return false
}

// fixAlone is like Fix, without regard to other publishes.
//
// It first finds the calls that can replace the publish (see row): those of the module's own outbox
// or job queue, or else of a generated outbox (see generatedRow). It then finds a place for the
// call: where the publish stands, above the commit, at the end of the transaction's
// function literal, or in a new transaction. Both steps add what they cannot prove to a
// review, which decides whether the fix is safe, unsafe or declined.
func fixAlone(p *edit.Package, f *finding.Finding) ([]finding.Fix, storage) {
	switch f.Category {
	case category.OutboxUncommitted:
		return fix.Decline("the code does not show where the work is complete"), storage{}
	case category.OutboxErrorIgnored:
		return fix.Decline("the callers may not expect a failure"), storage{}
	}
	if f.IsDatabaseJob {
		return fixJob(p, f), storage{}
	}
	job, half := p.Site(f.Pos), otherHalf(p, f)
	var rows []*row
	var generated []finding.Fix
	var own storage
	switch {
	case job == nil:
	case f.Category == category.OutboxOutsideTx:
		rows = selfRows(job)
	case hasWiredOutbox(p.Module):
		return fix.Decline("the module has a wired outbox, which the fix neither uses nor adds another to"), storage{}
	default:
		rows = rowsOf(job)
		if store := catalog.TraitsOf(f.Store).Recipe; store != "" && len(rows) == 0 {
			return fix.Decline("the fix has no outbox for " + store), storage{}
		}
		if generated = fixGenerated(job, half, f); len(fix.Offered(generated)) > 0 {
			return byEvidence(f, generated), storage{generatedOutbox, []ast.Node{job.Call}}
		}
		if twinRow(job) == nil {
			own = storage{ownOutbox, []ast.Node{job.Call}}
		}
	}
	var results []finding.Fix
	for _, r := range rows {
		results = append(results, r.offer(f.Category, half)...)
	}
	if len(fix.Offered(results)) == 0 && f.Category == category.OutboxOutsideTx && len(f.Flow) == 2 {
		results = slices.Concat(results, throughTx(job, half), throughTx(half, job))
	}
	switch {
	case len(fix.Offered(results)) > 1:
		results = fix.Decline("several rewrites fit, and the code does not show which is intended")
	case len(generated) > 0 && len(fix.Offered(results)) == 0 && len(p.Module.Lookup("outboxRoute")) > 0: // the rows are those of other routes
		results = generated
	case len(results) > 0:
		results = byEvidence(f, results)
	case len(rows) > 0 || f.Category == category.OutboxOutsideTx:
		results = fix.Decline("the fix cannot pass one transaction to both the write and the outbox insert")
	case len(generated) > 0:
		results = generated
	default:
		results = declineUnstored(p, job, half)
	}
	return results, own
}

// hasWiredOutbox reports whether m has a generated outbox that wraps its clients.
func hasWiredOutbox(m *edit.Module) bool {
	return slices.ContainsFunc(m.Lookup("WithTx"), func(obj types.Object) bool { return ssax.IsWiredOutbox(obj.Pkg()) })
}

// declineUnstored declines a publish that no outbox function can replace. half is its write or commit, or nil.
func declineUnstored(p *edit.Package, publish, half *edit.Site) []finding.Fix {
	switch {
	case len(facts.Of(p).Outbox().Writers) > 0, len(facts.Of(p).Relays()) > 0:
		return fix.Decline("the fix found no outbox function that takes the arguments of this publish")
	case publish == nil:
		return fix.Decline("the publish is no call that the fix can edit")
	case half == nil:
		return fix.Decline("the write and the publish are in different files, and the fix cannot pass a transaction between them")
	}
	runner := cmp.Or(facts.TxRunner(half), half)
	name := runner.CalleeName(runner.Call)
	switch {
	case literalOf(runner.Call) != nil:
		return fix.Decline(name + " gives its function nothing that can store an event: no outbox method, and no transaction of a driver that the fix knows")
	case facts.OpenTx(half) != nil:
		return fix.Decline("the fix has no outbox for the transaction " + facts.OpenTx(half).Var.Name() + ", whose type is not that of a driver that it knows")
	case facts.EffectsOf(p, half.Call).Any(facts.Transacts):
		return fix.Decline("the transaction begins and ends inside " + name + ", so the event cannot join it from here")
	}
	return fix.Decline(name + " writes without a transaction, and the fix found no pool of a known driver on which to begin one for both the write and the event")
}

// byEvidence adds an assumption to the fixes of a finding that rests on names.
func byEvidence(f *finding.Finding, fixes []finding.Fix) []finding.Fix {
	if f.Evidence == finding.ByName {
		return edit.Assuming(fixes, "the calls recognized only by name do write and publish")
	}
	return fixes
}

// otherHalf returns the write or commit that a finding pairs with its site, or nil if
// that is not a call in the same file.
func otherHalf(p *edit.Package, f *finding.Finding) *edit.Site {
	if len(f.Flow) != 2 || f.Flow[0].Pos.Filename != f.Flow[1].Pos.Filename {
		return nil
	}
	other := f.Flow[0].Pos
	if samePlace(other, f.Pos) {
		other = f.Flow[1].Pos
	}
	if s := p.CallAt(other); s != nil && s.Call != nil {
		return s
	}
	return nil
}

// offer returns the fix that stores r together with the change half. It returns nil if
// there is no transaction that r accepts.
func (r *row) offer(kind string, half *edit.Site) []finding.Fix {
	if half != nil && r.Body() != half.Body() {
		r.spawn = spawnOf(r.Site, half)
	}
	switch {
	case half == nil || r.Body() != half.Body() && r.spawn == nil:
		return fix.Decline("the change and the event are in different functions")
	case formOf(r.Site) == nil && slices.ContainsFunc(r.Around, edit.Is[*ast.DeferStmt]):
		return r.aboveDeferredCommit(half)
	case formOf(r.Site) == nil:
		return fix.Decline("the result of the call is used for more than an error check")
	}
	run := literalOf(half.Call)
	switch {
	case r.spawn != nil && kind != category.AfterCommit && kind != category.DualWrite:
		return fix.Decline("the publish runs in a goroutine that may outlast the transaction")
	case kind == category.AfterCommit && run != nil, kind == category.OutboxOutsideTx && run != nil && half.Call.End() < r.Call.Pos():
		return r.inLiteral(half, run)
	case kind == category.AfterCommit:
		return r.aboveCommit(half)
	case kind == category.OutboxOutsideTx:
		if commit := commitBetween(half, r.Site); commit != nil {
			return r.aboveCommit(commit)
		}
		if r.way == facts.ByContext && helperFor(half) != nil {
			return r.inHelper(half)
		}
		if rewrite.PoolOf(half.Call) != nil || r.passesDown {
			return append(r.inPlace(half), r.together(half)...)
		}
		return r.inPlace(half)
	case kind == category.InsideTx:
		return r.inPlace(half)
	case kind == category.DualWrite && r.way == facts.ByContext:
		return r.inHelper(half)
	case kind == category.DualWrite:
		return r.together(half)
	}
	return fix.Decline("the publish comes before the write")
}

// commitBetween is the commit, of the transaction that the function ends, that stands
// between a change and what follows it: the change itself may be one.
func commitBetween(half, job *edit.Site) *edit.Site {
	if tx := facts.OpenTx(half); tx != nil {
		for _, commit := range slices.Backward(tx.Commits) {
			if half.Call.Pos() <= commit.Call.Pos() && commit.Call.Pos() <= job.Call.Pos() {
				return commit
			}
		}
	}
	return nil
}

func samePlace(a, b token.Position) bool {
	return a.Filename == b.Filename && a.Line == b.Line && a.Column == b.Column
}

// literalOf is the one function literal that a call is given.
func literalOf(call *ast.CallExpr) *ast.FuncLit {
	var found *ast.FuncLit
	for _, a := range call.Args {
		lit, ok := a.(*ast.FuncLit)
		switch {
		case !ok:
		case found != nil:
			return nil
		default:
			found = lit
		}
	}
	return found
}
