package checkthenact

import (
	"fmt"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// report reports a violation of check g.
func (c *checker) report(g *guard.Check, v violation) {
	at := site(c.p, g, v.Candidate, v.category)
	if at.Node == nil {
		return
	}
	var inHelper *finding.Finding
	if inner := withinCallback(g, v, at); inner != nil {
		inHelper = new(check.NewFinding(at, Name, v.category, ""))
		v.Candidate, at = inner, inner.First.ReportedFrame()
	}
	effect := effectOf(v.Candidate).ReportedFrame()
	f := check.NewFinding(at, Name, v.category, message(g, v, at, effect), steps(g, v, effect.Node)...)
	f.InHelper = inHelper
	if !c.p.Handlers.Reaches(g.Func.Symbol) && g.Func.Message < 0 && !hasExternalClaim(g) {
		f.Evidence = finding.ByName // only a name suggests that g filters messages
	}
	if c.losesOnlyRetry(g, v) {
		f.Message = fmt.Sprintf("%s checks process memory that is marked before %s: after a failure the redelivery is skipped, so the message is lost",
			check.CallName(at.Node), check.Cite(effect.Node, at.Node))
		f.Remedy = "mark the message only after its work has succeeded"
	}
	f.Check = c.describeCheck(g, v)
	if v.category == markBefore && at.Node == g.Node {
		f.Cause = c.faultyHelper(at)
	}
	if v.Category == racyUpdate || v.Category == soleGuard || g.Continues {
		// The row may be business data, whose key does not identify a message.
		f.Check.Table = ""
	}
	if v.Category == soleGuard {
		f.Check.MarksFirst = true
		if mark := v.First.Effect; g.Form == ir.TestsState || mark != nil && mark.Op != catalog.Insert {
			f.Check.Record = finding.Status
		}
	}
	calls := slices.Concat([]ir.Call{{Func: g.Func, Node: g.Node}}, v.First.Path, v.Second.Path)
	r := &report{site: check.Site{Kind: verdict.DuplicateCheck, At: at, Calls: calls}, finding: f, harm: c.harmOf(v)}
	r.cite = func(_ *paths.Chain, found guard.Evidence) bool {
		if v.endsInCommit() && isTestOf(g, found) { // the message names the commit, so the trace adds the write
			write := found.Guarded.Node
			r.finding.Flow = slices.Insert(steps(g, v, effect.Node), 1, check.Step(write, "makes the write that is repeated"))
			return true
		}
		ok := found.Test.Node == g.Node && v.alsoAffects(at, found.Guarded)
		if ok {
			r.finding.Message, r.finding.Flow = message(g, v, at, found.Guarded), steps(g, v, found.Guarded.Node)
		}
		return ok
	}
	c.add(g.Func, r)
}

// site returns the call that the finding points at: the check, the mark or the late
// record. If the effect is a callback, it is the call that passes it.
func site(p *engine.Result, g *guard.Check, s *paths.Candidate, category string) ir.Call {
	at := ir.Call{Func: g.Func, Node: g.Node}
	switch category {
	case recordOutside:
		at = s.Second.ReportedFrame()
	case markBefore:
		at = s.First.ReportedFrame()
	}
	act := effectOf(s)
	if len(act.Path) < 2 || !act.Path[0].Node.CallsFuncValue() {
		return at
	}
	callback := act.Path[1].Func
	isCallback := func(v *ir.Value) bool { return v != nil && v.Kind == ir.ValueClosure && v.Name == callback.Symbol }
	for _, call := range p.IR.Funcs[callback.Parent].CallSites() {
		if slices.ContainsFunc(call.Node.Args, isCallback) {
			return call
		}
	}
	return at
}

// effectOf returns the half of s that applies the message.
func effectOf(s *paths.Candidate) paths.Witness {
	if s.Category == recordOutside {
		return s.First
	}
	return s.Second
}

// withinCallback returns the candidate of v as the function of g sees it, if its site at is the call by
// which a helper runs that function. Otherwise it returns nil.
//
//	inTx(func(tx *sql.Tx) error { claim(db, id); return credit(tx) })
//
// The walk pairs the mark with the commit, so only inTx has both. But the mistake is in the callback.
func withinCallback(g *guard.Check, v violation, at ir.Call) *paths.Candidate {
	if v.category != markBefore || !at.Node.CallsParameter() {
		return nil
	}
	level := slices.Index(v.First.Path, callInCheckFunc(g, v.First))
	if level <= slices.Index(v.First.Path, at) {
		return nil
	}
	inner := *v.Candidate
	inner.First.Path = inner.First.Path[level:]
	return &inner
}

// faultyHelper returns the callee of a claim, if it commits before any caller can do the work:
//
//	if dup(id) { return nil }; return apply(m)
//
// If it could join a transaction, the mistake is the caller's.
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

// endsInCommit reports whether v is a race whose effect is the commit of a transaction.
func (v violation) endsInCommit() bool {
	e := effectOf(v.Candidate).Effect
	return v.category == checkOutside && e != nil && e.Kind == catalog.Commit
}

// isTestOf reports whether found is the call or the branch of g.
func isTestOf(g *guard.Check, found guard.Evidence) bool {
	branch := g.Func.Blocks[g.Block].If
	return found.Test.Node == g.Node || branch != nil && found.Pos.IsValid() && branch.Pos.Start() == found.Pos
}

// alsoAffects reports whether another effect lies on the same side of the mark or record at as that of v.
func (v violation) alsoAffects(at, other ir.Call) bool {
	switch g := cfg.GraphOf(at.Func); {
	case other.Func != at.Func:
		return false
	case v.category == markBefore:
		return g.Before(at.Node, other.Node)
	case v.category == recordOutside:
		return g.Before(other.Node, at.Node)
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
func (c *checker) describeCheck(g *guard.Check, v violation) *finding.DuplicateCheck {
	accesses, effect := slices.Concat(g.Lookups, g.Claims), effectOf(v.Candidate)
	d := &finding.DuplicateCheck{
		Effect:       effect.ReportedFrame().Node.Pos.Start(),
		StoredEffect: isDatabaseEffect(effect.Effect),
		UnseenEffect: effect.Effect == nil,
		MarksFirst:   v.Category == markBefore || v.Category == stateBefore,
	}
	switch {
	case accesses[0].External || accesses[0].Memory:
		d.Record = finding.CacheEntry
	case v.intermediate || v.Category == racyUpdate:
		d.Record = finding.Status
	case v.Category == stateBefore:
		d.Record = finding.Outcome
	case g.Form != ir.TestsState && !slices.ContainsFunc(accesses, func(a guard.Access) bool { return !usesOnlyKey(a) }):
		d.Table = accesses[0].Effect.Table
	}
	return d
}

// usesOnlyKey reports whether a is a SQL statement that finds a row by equality alone.
func usesOnlyKey(a guard.Access) bool {
	return a.Effect != nil && a.Effect.Statement != nil && !a.Effect.Statement.Partial &&
		!slices.ContainsFunc(a.Effect.Statement.Compared, func(c sqltext.Column) bool { return c.Op != "=" || c.From != sqltext.FromParam })
}
