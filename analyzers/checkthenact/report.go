package checkthenact

import (
	"cmp"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file turns a violation of a duplicate check into a report: it chooses the call that the
// finding points at, and adds what ranking and fixes need to know. message.go supplies the text.

// newReport returns a report of f at the given call. calls are those that the finding accounts for.
func newReport(f finding.Finding, at ir.Call, calls []ir.Call) *report {
	return &report{site: check.Site{Kind: verdict.DuplicateCheck, At: at, Calls: calls}, finding: f}
}

// addViolation records a report for the violation v of the check g.
func (c *checker) addViolation(g *guard.Check, v violation) {
	at := c.reportedCall(g, v)
	if at.Node == nil {
		return
	}
	if inner, ok := withinCallback(g, v, at); ok {
		r := c.violationReport(g, inner, inner.First.ReportedFrame())
		// A comment or baseline entry for the place in the helper also covers this finding.
		r.finding.InHelper = new(check.NewFinding(at, Name, v.reportedAs, ""))
		c.add(g.Func, r)
		return
	}
	c.add(g.Func, c.violationReport(g, v, at))
}

// violationReport returns the report for v, positioned at the given call.
func (c *checker) violationReport(g *guard.Check, v violation, at ir.Call) *report {
	calls := slices.Concat([]ir.Call{{Func: g.Func, Node: g.Node}}, v.First.Path, v.Second.Path)
	r := newReport(c.violationFinding(g, v, at), at, calls)
	r.harm = c.harmOf(v)
	r.cite = func(_ *paths.Chain, found guard.Evidence) bool { return r.citeWrite(g, v, found) }
	return r
}

// violationFinding returns the finding for v, positioned at the given call.
func (c *checker) violationFinding(g *guard.Check, v violation, at ir.Call) finding.Finding {
	effect := effectOf(v.Candidate).ReportedFrame()
	f := check.NewFinding(at, Name, v.reportedAs, message(g, v, at, effect), steps(g, v, effect.Node)...)
	seesMessages := c.p.Handlers.Reaches(g.Func.Symbol) || g.Func.Message >= 0
	if !seesMessages && !hasExternalClaim(g) {
		f.Evidence = finding.ByName // only a name suggests that g filters messages
	}
	if c.losesOnlyRetry(g, v) {
		f.Message = formatMessage(marksMemoryFirst, at, effect)
		f.Remedy = "mark the message only after its work has succeeded"
	}
	f.Check = describeCheck(g, v)
	if v.reportedAs == markBefore && at.Node == g.Node {
		f.Cause = c.faultyHelper(at)
	}
	// A helper that is given the work has the same fault for each of its callers.
	if inner := faultyCall(g, v); f.Cause == (finding.Helper{}) && effect.Node.CallsFuncValue() && !inner.Node.CallsFuncValue() {
		check.BlameShared(&f, inner)
		if at == inner && effect.Node.CallsParameter() {
			f.Callers = c.callerSteps(effect.Func)
		}
	}
	return f
}

// callerSteps returns a step for each call of a helper that may handle a message, if there are several.
func (c *checker) callerSteps(helper *ir.Func) (steps []finding.Step) {
	for _, call := range c.p.Calls.Edges().Callers[helper] {
		if call.Node.Pos.Line > 0 && c.pass.IsOwn(call.Func) && c.p.Handlers.Reaches(call.Func.Symbol) {
			steps = append(steps, check.Step(call.Node, "relies on this check"))
		}
	}
	if len(steps) < 2 {
		return nil
	}
	return steps
}

// reportedCall returns the call that the finding for v points at. If the effect is a callback, that
// is the call that passes it.
func (c *checker) reportedCall(g *guard.Check, v violation) ir.Call {
	return cmp.Or(c.passingCall(v.Candidate), faultyCall(g, v))
}

// faultyCall returns the check, the mark or the late record, whichever v is about.
func faultyCall(g *guard.Check, v violation) ir.Call {
	switch v.reportedAs {
	case recordOutside:
		return v.Second.ReportedFrame()
	case markBefore:
		return v.First.ReportedFrame()
	}
	return ir.Call{Func: g.Func, Node: g.Node}
}

// passingCall returns the call that passes the effect of s to a helper as a function literal, or zero.
func (c *checker) passingCall(s *paths.Candidate) ir.Call {
	effect := effectOf(s)
	if len(effect.Path) < 2 || !effect.Path[0].Node.CallsFuncValue() {
		return ir.Call{}
	}
	callback := effect.Path[1].Func
	isCallback := func(arg *ir.Value) bool {
		return arg != nil && arg.Kind == ir.ValueClosure && arg.Name == callback.Symbol
	}
	for _, call := range c.p.IR.Funcs[callback.Parent].CallSites() {
		if slices.ContainsFunc(call.Node.Args, isCallback) {
			return call
		}
	}
	return ir.Call{}
}

// effectOf returns the one of the two events of s that does the work of the message.
func effectOf(s *paths.Candidate) paths.Witness {
	if s.Category == recordOutside {
		return s.First
	}
	return s.Second
}

// withinCallback moves a finding out of a helper that runs the function of g as a callback:
//
//	inTx(func(tx *sql.Tx) error { claim(db, id); return credit(tx) })
//
// The walk pairs the claim with the commit, so the reported call, at, is that of the callback in inTx.
// But the mistake is in the callback. withinCallback returns a copy of v whose path to the
// claim starts there. ok is false if v does not have this form.
func withinCallback(g *guard.Check, v violation, at ir.Call) (inner violation, ok bool) {
	if v.reportedAs != markBefore || !at.Node.CallsParameter() {
		return violation{}, false
	}
	level := slices.Index(v.First.Path, callInCheckFunc(g, v.First))
	if level <= slices.Index(v.First.Path, at) {
		return violation{}, false
	}
	candidate := *v.Candidate
	candidate.First.Path = v.First.Path[level:]
	return violation{Candidate: &candidate, reportedAs: v.reportedAs, intermediate: v.intermediate}, true
}

// faultyHelper returns the function that claim calls, such as dup below, if that function is to blame
// for committing the claim before the work:
//
//	if dup(id) { return nil }; return apply(m)
//
// The result is zero if the user cannot edit the function, or if it takes a transaction, which the
// caller could have shared with the work.
func (c *checker) faultyHelper(claim ir.Call) finding.Helper {
	callees := c.pass.Callees(claim.Node)
	if len(callees) != 1 {
		return finding.Helper{}
	}
	helper := callees[0]
	admitsTx := func(p ir.Param) bool { return p.Class == catalog.Tx || p.Class == catalog.Either }
	if helper.Synthetic || !c.p.IR.Own[helper.Package] || slices.ContainsFunc(helper.Params, admitsTx) {
		return finding.Helper{}
	}
	return finding.Helper{Package: helper.Package, Function: helper.Name}
}

// citeWrite makes r, the report for v, mention found.Guarded, a more harmful write that races.go has
// found. It reports whether the violation affects that write. If not, r is unchanged.
func (r *report) citeWrite(g *guard.Check, v violation, found guard.Evidence) bool {
	at, write := r.site.At, found.Guarded
	switch {
	case v.isRaceToCommit() && isTestOf(g, found): // the message keeps naming the commit
		commit := effectOf(v.Candidate).ReportedFrame().Node
		repeated := check.Step(write.Node, "makes the write that is repeated")
		r.finding.Flow = slices.Insert(steps(g, v, commit), 1, repeated)
		return true
	case found.Test.Node == g.Node && v.alsoAffects(at, write): // the write replaces the effect of v
		r.finding.Message = message(g, v, at, write)
		r.finding.Flow = steps(g, v, write.Node)
		return true
	}
	return false
}

// isRaceToCommit reports whether v is a race whose effect is the commit of a transaction.
func (v violation) isRaceToCommit() bool {
	e := effectOf(v.Candidate).Effect
	return v.reportedAs == checkOutside && e != nil && e.Kind == catalog.Commit
}

// isTestOf reports whether found is the call or the branch of g.
func isTestOf(g *guard.Check, found guard.Evidence) bool {
	branch := g.Func.Blocks[g.Block].If
	isBranch := branch != nil && found.Pos.IsValid() && branch.Pos.Start() == found.Pos
	return found.Test.Node == g.Node || isBranch
}

// alsoAffects reports whether the call other has the same fault as the effect of v: it follows a
// record that is made too early, or precedes one that is made too late.
func (v violation) alsoAffects(record, other ir.Call) bool {
	switch graph := cfg.GraphOf(record.Func); {
	case other.Func != record.Func:
		return false
	case v.reportedAs == markBefore:
		return graph.Before(record.Node, other.Node)
	case v.reportedAs == recordOutside:
		return graph.Before(other.Node, record.Node)
	}
	return false
}

// harmOf returns the harm of repeating the effect of v.
func (c *checker) harmOf(v violation) guard.Harm {
	w := effectOf(v.Candidate)
	if w.Effect == nil {
		return guard.NoHarm
	}
	repeat, _ := c.p.Store.RepeatOf(w.Effect, c.guards.FromFrames(w.Path))
	return guard.HarmOf(w.Effect, repeat, w.Path)
}

// describeCheck returns what the fix for a violation of g needs to know.
func describeCheck(g *guard.Check, v violation) *finding.DuplicateCheck {
	accesses, effect := slices.Concat(g.Lookups, g.Claims), effectOf(v.Candidate)
	d := &finding.DuplicateCheck{
		Effect:       effect.ReportedFrame().Node.Pos.Start(),
		StoredEffect: isDatabaseEffect(effect.Effect),
		UnseenEffect: isUnseen(effect),
		MarksFirst:   v.Category == markBefore || v.Category == stateBefore || v.Category == soleGuard,
	}
	testsState := g.Form == ir.TestsState
	changesRow := v.First.Effect != nil && v.First.Effect.Op != catalog.Insert
	usesMoreThanKey := func(a guard.Access) bool { return !usesOnlyKey(a) }
	switch {
	case v.Category == soleGuard && (testsState || changesRow): // the mark is a state of an existing row
		d.Record = finding.Status
	case accesses[0].External, accesses[0].Memory: // the record is outside the database
		d.Record = finding.CacheEntry
	case v.intermediate, v.Category == racyUpdate: // a state that is replaced later, or by a second delivery
		d.Record = finding.Status
	case v.Category == stateBefore: // a final state
		d.Record = finding.Outcome
	case v.Category == soleGuard, g.Continues:
		// Name no table: the row may be business data, whose key does not identify a message.
	case !testsState && !slices.ContainsFunc(accesses, usesMoreThanKey): // only the row's existence counts
		d.Table = accesses[0].Effect.Table
	}
	return d
}

// isUnseen reports whether the work w is in a handler that was not followed, or in a call without a body, such
// as process(msg). The name of a call such as mailer.Send at least shows that its work is outside the database.
func isUnseen(w paths.Witness) bool {
	if w.Effect == nil {
		return true
	}
	entry := w.Leaf().Entry
	return w.Effect.Kind == catalog.SideEffect && w.Effect.Inferred && (entry == nil || entry.Action == "")
}

// usesOnlyKey reports whether a is a SQL statement that finds a row by equality alone.
func usesOnlyKey(a guard.Access) bool {
	if a.Effect == nil || a.Effect.Statement == nil {
		return false
	}
	stmt := a.Effect.Statement
	isOtherTest := func(c sqltext.Column) bool { return c.Op != "=" || c.From != sqltext.FromParam }
	return !stmt.Partial && !slices.ContainsFunc(stmt.Compared, isOtherTest)
}
