package recovery

import (
	"cmp"
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
)

// This file follows the failure of a relay's send up its call path, and on to the mark.

// A chance says whether a step runs after a failure.
type chance uint8

const (
	never chance = iota
	possibly
	surely // unless something else fails
)

// A failure is a failed send as one function on its path sees it.
type failure struct {
	index *Index
	ir.Call
	// results holds what the call returns. It is nil if that is unknown.
	results cfg.Outcomes
	// assumed reports whether a callee is only assumed to return the error.
	assumed bool
}

// failureAt returns the failure of send in the function at the given depth of its path.
func (s *Steps) failureAt(send Query, depth int) failure {
	f := s.index.failureOf(errorSource(send.Leaf()))
	if f.results != nil {
		f.results[send.Leaf().Node.ErrKey()] = ir.Yes // an accessor may share the key of its call
	}
	for _, at := range slices.Backward(send.Path[depth : len(send.Path)-1]) {
		f = f.inCaller(at)
	}
	if at := send.Path[depth]; f.isHidden() && s.runsJob(at) {
		f = s.index.failureOf(at)
		f.assumed = true
	}
	return f
}

// runsJob reports whether c also changes state, so that its send may be an optional part.
func (s *Steps) runsJob(c ir.Call) bool {
	return summary.CallReaches(s.index.prog.Summary, c.Node, ir.Writes)
}

// failureOf returns the failure in which c returns an error.
func (p *Index) failureOf(c ir.Call) failure {
	f := failure{index: p, Call: c}
	if c.Node.ErrResult && c.Node.Kind == ir.NodeCall {
		f.results = cfg.Outcomes{c.Node.ErrKey(): ir.Yes}
	}
	return f
}

// successOf is like failureOf for the paths on which c returns no error.
func (p *Index) successOf(c ir.Call) failure {
	return failure{index: p, Call: c, results: cfg.Outcomes{c.Node.ErrKey(): ir.No}}
}

// errorSource returns the call that yields the error of c: c itself, or an accessor of its result,
// as in client.ProduceSync(ctx, r).FirstErr().
func errorSource(c ir.Call) ir.Call {
	if c.Node.ErrResult {
		return c
	}
	for n := range c.Func.Calls() {
		onResult := n.IsCalledOnResult(c.Node.ID) || n.Recv && len(n.ArgLineage) > 0 && n.ArgLineage[0].DependsOnCall(c.Node.ID)
		if n.ErrResult && onResult {
			return ir.Call{Func: c.Func, Node: n}
		}
	}
	return c
}

// isShownBy reports whether the results of n show the failure.
func (f failure) isShownBy(n *ir.Node) bool {
	return n == f.Node || f.results[n.ErrKey()] != ir.Unknown
}

// isHidden reports whether the call looks successful.
func (f failure) isHidden() bool { return f.results[f.Node.ErrKey()] == ir.No }

// inCaller returns the failure as the call at, which runs the function of f, shows it.
func (f failure) inCaller(at ir.Call) failure {
	up := f.index.failureOf(at)
	up.assumed = f.assumed
	errs, flags := f.returned()
	switch {
	case f.results == nil, at.Node.Kind != ir.NodeCall:
		up.assumed = true
	case len(errs) == 0, slices.Equal(errs, []ir.Outcome{ir.Yes}): // it retries forever, or returns the error
	case at.Node.BoolResult && len(flags) == 1 && flags[0] != ir.Unknown:
		up.results = cfg.Outcomes{at.Node.BoolKey(): flags[0]}
	case f.isSwallowed():
		up.results = cfg.Outcomes{at.Node.ErrKey(): ir.No}
	default:
		up.assumed = true
	}
	return up
}

// returned lists the distinct states of the error and of the bool that the function of f returns.
func (f failure) returned() (errs, flags []ir.Outcome) {
	for _, n := range returnsOf(f.Func) {
		if a := f.aftermath(n); a.ReachesGoal() {
			err := a.Known.Of(n.Err)
			if retry := f.Func.CallOf(cfg.ReturnedError(f.Func, n).Key); err == ir.Unknown && retry != nil && retry.Text == f.Node.Text {
				err = f.results[f.Node.ErrKey()] // the second attempt fails like the first
			}
			errs, flags = append(errs, err), append(flags, a.Known.Of(n.Bool))
		}
	}
	return slices.Compact(errs), slices.Compact(flags)
}

func returnsOf(f *ir.Func) []*ir.Node {
	return slices.DeleteFunc(slices.Collect(f.All()), func(n *ir.Node) bool { return n.Kind != ir.NodeReturn })
}

// isSwallowed reports whether the function of f reports success, and leaves no trace of the failure.
func (f failure) isSwallowed() bool {
	fallsBack := func(n *ir.Node) bool {
		return f.index.reaches(sendKinds|ir.Writes|ir.WritesOutbox)(n) && f.aftermath(n).ReachesGoal()
	}
	switch {
	case len(f.Func.Results) > ir.Btoi(f.Func.ErrResult >= 0): // another result may tell
		return false
	case f.Node.ErrEscapes && !f.isHidden(), f.Func.Any(fallsBack):
		return false
	case f.Func.ErrResult < 0 && len(f.Func.ParamWrites)+len(f.Func.FreeWrites) > 0: // it may note the outcome in the row
		return false
	}
	return f.succeeds() == surely
}

// succeeds returns the chance that the function of f returns without an error.
func (f failure) succeeds() chance {
	result := never
	for _, n := range returnsOf(f.Func) {
		switch err := f.aftermath(n).Known.Of(n.Err); {
		case f.Func.ErrResult < 0, err == ir.No:
			result = max(result, f.runs(n))
		case err == ir.Unknown:
			result = max(result, min(f.runs(n), possibly))
		}
	}
	return result
}

func (f failure) aftermath(goal *ir.Node) cfg.Aftermath {
	return cfg.GraphOf(f.Func).After(f.Node, f.results, goal)
}

// runs returns the chance that goal, a node of the same function, follows the failure.
func (f failure) runs(goal *ir.Node) chance {
	switch a := f.aftermath(goal); {
	case f.results == nil, goal.Kind == ir.NodeDefer:
		return possibly
	case !a.ReachesGoal() && (f.assumed || cfg.OverwritesError(f.Func, f.Node) && f.isAfterLoop(goal)):
		return possibly
	case !a.ReachesGoal():
		return never
	case slices.ContainsFunc(a.Open, func(d cfg.Decision) bool { return f.mayDecide(d, goal) }):
		return possibly
	}
	return surely
}

// mayDecide reports whether the failure may affect the branch d, through a value that is not followed.
func (f failure) mayDecide(d cfg.Decision, goal *ir.Node) bool {
	mayPassOn := func(n *ir.Node) bool {
		onlyYieldsError := !n.DataResult && !f.index.reaches(^ir.Kinds(0))(n) // as errors.Join does
		return f.isShownBy(n) || onlyYieldsError || f.index.reaches(sendKinds)(n)
	}
	switch {
	case cfg.InLoop(f.Func, d.Index, d.Index), d.If.Is(ir.TestsContextDone): // the end of a loop, or a shutdown
		return false
	case d.If.Is(ir.TestsErrorKind, ir.TestsErrorCode, ir.TestsErrorText): // a particular error may be final
		return d.Outcome() == ir.Yes
	case d.If.TestsError():
		sources := cfg.Sources(f.Func, d.If.Key)
		return len(sources) == 0 || slices.ContainsFunc(sources, mayPassOn)
	}
	return !f.isAfterLoop(goal) || !requiresPresence(d)
}

// requiresPresence reports whether d is like the test in "if len(ids) > 0".
func requiresPresence(d cfg.Decision) bool {
	return d.If.Is(ir.TestsPresence) && d.If.OnTrue == (d.Side == 0)
}

// isAfterLoop reports whether n lies outside the innermost loop around the failed call.
func (f failure) isAfterLoop(n *ir.Node) bool {
	head := cfg.InnermostLoop(f.Func, f.Func.BlockOf(f.Node))
	return head >= 0 && !cfg.InLoop(f.Func, f.Func.BlockOf(n), head)
}

// afterFailure returns the chance that mark, which follows send, covers a row whose send has failed.
func (s *Steps) afterFailure(send Query, mark Statement) chance {
	fork := Fork(send, mark.Query)
	f, goal := s.failureAt(send, fork), mark.Path[fork].Node
	runs := f.runs(goal)
	switch {
	case runs == never:
		return never
	case goal.UsesResultOf(f.Node) && fork+1 < len(send.Path) && send.Path[fork+1].Node.InLoop: // mark(publishAll(rows))
		inner := s.failureAt(send, fork+1)
		runs = min(inner.collects(func(n *ir.Node) bool { return inner.Func.Blocks[inner.Func.BlockOf(n)].Appends }), possibly)
	case f.isAfterLoop(goal) && len(cfg.RetryBlocks(f.Func, f.Node)) == 0:
		runs = min(runs, f.collects(goal.UsesResultOf))
	}
	if s.setsAside(f, goal) || slices.ContainsFunc(mark.Path[fork+1:], isConditional) {
		return min(runs, possibly)
	}
	return runs
}

// collects returns the chance that the failed row is in a list that is marked after the loop.
// feedsMark selects the appends to that list.
func (f failure) collects(feedsMark func(*ir.Node) bool) chance {
	graph := cfg.GraphOf(f.Func)
	var chances []chance
	for n := range f.Func.Calls() {
		switch {
		case !n.IsBuiltin() || n.Text != "append" || !feedsMark(n) || graph.OnErrorPath(n):
		case f.isAfterLoop(n): // another loop builds the list, which may be cut or filtered
		case graph.Before(n, f.Node):
			chances = append(chances, surely)
		default:
			chances = append(chances, f.runs(n))
		}
	}
	switch {
	case len(chances) > 0:
		return slices.Max(chances)
	case f.Node.ErrIgnored, f.isHidden():
		return surely
	}
	return possibly
}

// setsAside reports whether a failed row goes to a dead-letter queue or table before goal marks it.
func (s *Steps) setsAside(f failure, goal *ir.Node) bool {
	graph := cfg.GraphOf(f.Func)
	var answers []*ir.Node
	for n := range f.Func.Calls() {
		if graph.Before(f.Node, n) && graph.Precedes(n, goal) && graph.OnErrorPath(n) {
			answers = append(answers, n)
		}
	}
	for q := range s.index.effectsOf(f.Func, answers...) {
		keepsCopy := ir.KindOf(q.Effect) == ir.Publishes || (Statement{Query: q}).Inserts() && !q.Effect.IsAuxiliary()
		if keepsCopy && !slices.ContainsFunc(q.Path[1:], isConditional) {
			return true
		}
	}
	return false
}

// isConditional reports whether an argument of the function of c may tell it to skip c.
func isConditional(c ir.Call) bool {
	return slices.ContainsFunc(cfg.GraphOf(c.Func).Decisions(c.Node), func(d cfg.Decision) bool {
		switch {
		case d.If == nil, cfg.InLoop(c.Func, d.Index, d.Index), d.If.Handle != nil, requiresPresence(d):
			return false
		case d.If.TestsError():
			return len(cfg.Sources(c.Func, d.If.Key)) == 0
		}
		return !cfg.ReturnsNewError(c.Func, d.Succs[1-d.Side]) // otherwise it validates its arguments
	})
}

// mayRecordOutcome reports whether what mark stores may depend on the outcome of send:
//
//	if publish(row) == nil { row.State = "sent" }; save(row)
func (s *Steps) mayRecordOutcome(send Query, mark Statement) bool {
	fork := Fork(send, mark.Query)
	f, goal := s.failureAt(send, fork), mark.Path[fork].Node
	switch {
	case goal.UsesResultOf(f.Node) && !f.Node.InLoop:
		return true // the result may list the rows that were sent
	case mark.Deletes(), f.isHidden(), f.Node.ErrIgnored && !f.Node.BoolResult:
		return false
	}
	return !slices.ContainsFunc(s.assignments(mark), func(a valueflow.Assignment) bool {
		return s.hides(s.Reads[0], a) && isFixed(a) && (isInText(mark, a.Name) || !f.branchesOnSuccess(goal))
	})
}

// isFixed reports whether a assigns one constant, or a value such as the current time.
func isFixed(a valueflow.Assignment) bool {
	if len(a.Consts) > 0 {
		return len(a.Consts) == 1
	}
	return a.From.Has(ir.FromNondeterministic) && !a.From.Has(ir.FromStored)
}

// isInText reports whether the SQL text of mark has the value of a column.
func isInText(mark Statement, column string) bool {
	sql := mark.Effect.Statement
	return sql != nil && slices.ContainsFunc(sql.Set, func(c sqltext.Column) bool { return c.Name == column && c.From != sqltext.FromParam })
}

// branchesOnSuccess reports whether some code before goal runs only if the call of f succeeds.
func (f failure) branchesOnSuccess(goal *ir.Node) bool {
	graph := cfg.GraphOf(f.Func)
	for i, b := range f.Func.Blocks {
		if b.If == nil || !slices.ContainsFunc(cfg.Sources(f.Func, b.If.Key), f.isShownBy) || graph.RequiredSide(i, graph.BlockOf(goal)) >= 0 {
			continue
		}
		for side, to := range b.Succs {
			if b.If.Contradicts(side, cmp.Or(f.results[b.If.Key], ir.Yes)) && len(f.Func.Blocks[to].Preds) == 1 {
				return true
			}
		}
	}
	return false
}
