package protection

import (
	"cmp"
	"maps"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file follows one outcome of a call through the function that makes it.

// A signal is what a call tells its caller.
type signal struct {
	// err is the state of the error, and answer that of the bool or count.
	err, answer ir.Outcome
	// expected reports whether the error is one that the code tests for, such as a conflict.
	expected bool
	// inResults reports whether results other than the error may tell the outcome.
	inResults bool
	// doubtful reports whether the outcome may have been acted on in a way that was not followed.
	doubtful bool
}

// A stimulus is a call with one of its outcomes.
type stimulus struct {
	ir.Call
	signal
}

// A reaction is what a function does after a stimulus, if its other effects succeed.
type reaction struct {
	// calls holds the fate of each later call that may run.
	calls   map[*ir.Node]fate
	returns []signal
	// appends lists the blocks that add to a list in the call's loop, such as that of the rows to mark.
	appends []int
}

// A pathState is what is known on one path after the stimulus.
type pathState struct {
	outcomes map[ir.Key]ir.Outcome
	notes
}

type notes struct {
	doubtful bool
	// recorded reports whether the failure may have been stored, for the caller or the code after a loop.
	recorded bool
	// listed reports whether the item was added to a list, as it is after a success. leftOut reports
	// whether the loop has ended without that, so that the later calls are about other items.
	listed, leftOut bool
}

// succeeded is the signal of a call that has done its work.
var succeeded = signal{err: ir.No}

func (s pathState) equal(t pathState) bool {
	return s.notes == t.notes && maps.Equal(s.outcomes, t.outcomes)
}

func (s *pathState) set(key ir.Key, o ir.Outcome) {
	if !key.IsTracked() || s.outcomes[key] == o {
		return
	}
	s.outcomes = maps.Clone(s.outcomes)
	if s.outcomes[key] = o; o == ir.Unknown {
		delete(s.outcomes, key)
	}
}

// A follower computes one reaction.
type follower struct {
	x *extractor
	stimulus
	reaction
	home int
	seen map[int][]pathState
	// usualAppends is the field appends of the reaction to a success.
	usualAppends []int
}

func (x *extractor) reactionTo(c ir.Call, s signal) *reaction {
	return x.reactions.Get(stimulus{c, s}, func(to stimulus) *reaction {
		w := &follower{x: x, stimulus: to, home: cfg.GraphOf(c.Func).BlockOf(c.Node), seen: map[int][]pathState{}}
		w.calls = map[*ir.Node]fate{}
		start := pathState{outcomes: map[ir.Key]ir.Outcome{}}
		start.doubtful, start.recorded = s.doubtful, s.err == ir.Yes && c.Node.ErrEscapes && !s.expected
		if s != succeeded && c.Node.InLoop {
			w.usualAppends = x.reactionTo(c, succeeded).appends
		}
		start.set(c.Node.ErrKey(), s.err)
		start.set(c.Node.BoolKey(), s.answer)
		nodes := c.Func.Blocks[w.home].Nodes
		w.run(w.home, nodes[slices.Index(nodes, c.Node.ID)+1:], start)
		return &reaction{w.calls, w.returns, w.appends}
	})
}

// run follows the given nodes of a block, and then its successors.
func (w *follower) run(block int, nodes []int, s pathState) {
	for _, id := range nodes {
		switch n := w.Func.Nodes[id]; {
		case n == nil:
		case n == w.Node: // a new attempt has its own outcome
			return
		case n.Kind == ir.NodeStore:
			s.set(n.Key, w.valueOf(s, n.Err))
			s.doubtful = s.doubtful || n.Key.Kind == ir.KeyFree && s.outcomes[n.Key] != ir.No && !n.Key.Bool
		case n.Kind == ir.NodeReturn:
			w.addReturn(s, n)
		case n.IsCall():
			w.call(&s, n)
		}
	}
	b := &w.Func.Blocks[block]
	if b.Appends && cfg.InLoop(w.Func, block, cfg.InnermostLoop(w.Func, w.home)) {
		w.appends = append(w.appends, block)
		s.listed = s.listed || slices.Contains(w.usualAppends, block)
	}
	only := -1
	if b.If != nil {
		only = w.side(&s, block)
	}
	for side, to := range b.Succs {
		if next := s; only < 0 || side == only {
			if b.If.TestsError() && b.If.Outcome(side) == ir.Yes {
				next.set(b.If.Key, ir.Yes)
			}
			w.enter(block, to, next)
		}
	}
}

// enter follows an edge. The next iteration of a loop around the call is about another item, so
// it continues after that loop.
func (w *follower) enter(from, to int, s pathState) {
	b, before := &w.Func.Blocks[to], s
	for _, phi := range b.Phis {
		if i := slices.Index(b.Preds, from); i >= 0 && i < len(phi.From) {
			s.set(phi.Key, w.valueOf(before, phi.From[i]))
		}
	}
	if len(w.seen[to]) >= limit.ReactionStates.Max() {
		s = pathState{outcomes: map[ir.Key]ir.Outcome{}, notes: notes{doubtful: true}}
	}
	if slices.ContainsFunc(w.seen[to], s.equal) {
		return
	}
	w.seen[to] = append(w.seen[to], s)
	if !cfg.InLoop(w.Func, w.home, to) {
		w.run(to, b.Nodes, s)
		return
	}
	s.leftOut = len(w.usualAppends) > 0 && !s.listed
	s.doubtful = s.doubtful || s.recorded || s.leftOut
	for _, exit := range b.Succs {
		if to != w.home && !cfg.InLoop(w.Func, exit, to) {
			w.enter(to, exit, s)
		}
	}
}

// call follows a later call n.
func (w *follower) call(s *pathState, n *ir.Node) {
	getsError := slices.ContainsFunc(n.Args, func(v *ir.Value) bool { return v != nil && v.Type == "error" })
	getsResult := n.UsesResultOf(w.Node) && !w.Node.ResultsIgnored
	isTold := getsError && w.err == ir.Yes || getsResult && w.inResults
	if !s.leftOut || n.HasEffect(func(e *ir.Effect) bool { return e.Kind == catalog.Commit }) {
		w.calls[n] = max(w.calls[n], fateIf(s.doubtful || isTold || n.Kind == ir.NodeDefer))
	}
	switch callee := w.x.IR.Funcs[n.Static]; {
	case n.IsCalledOnResult(w.Node.ID): // row.Scan, cmd.Result
		s.set(n.ErrKey(), w.err)
	case w.acts(n):
		s.doubtful = s.doubtful || isTold && len(n.Effects) == 0
	case n.ErrResult && (getsError || getsResult && w.err == ir.Yes): // it wraps or extracts the error
		s.set(n.ErrKey(), w.err)
		s.doubtful = s.doubtful || getsResult && w.inResults
	case isTold && callee != nil && (len(callee.Results) > 0 || cfg.MayPanic(callee)): // it judges the outcome
		s.doubtful = true
	}
}

// acts reports whether n has effects.
func (w *follower) acts(n *ir.Node) bool {
	return len(w.x.Recovery.EffectsOf(ir.Call{Func: w.Func, Node: n})) > 0 || n.CallsFuncValue() ||
		slices.ContainsFunc(w.x.Calls.Resolve(n).Symbols, w.x.hasEffects)
}

func (w *follower) valueOf(s pathState, source ir.OutcomeSource) ir.Outcome {
	o := cmp.Or(source.Const, s.outcomes[source.Key])
	switch n := w.Func.CallOf(source.Key); {
	case o != ir.Unknown:
		return outcomeOf((o == ir.Yes) != source.Negated)
	case n != nil && n != w.Node && !source.Key.Bool && w.acts(n):
		return ir.No
	}
	return ir.Unknown
}

func outcomeOf(yes bool) ir.Outcome {
	if yes {
		return ir.Yes
	}
	return ir.No
}

// side returns the side that the branch of a block takes, or -1 for either.
func (w *follower) side(s *pathState, block int) int {
	p := w.Func.Blocks[block].If
	known := w.valueOf(*s, ir.OutcomeSource{Key: p.Key})
	if known == ir.Yes && p.TestsError() {
		s.recorded = s.recorded || p.RecordsFailure
		s.doubtful = s.doubtful || len(p.Selects) > 0
	}
	switch answer, tested := w.answerTo(p.Calls); {
	case known != ir.Unknown && p.Is(ir.TestsErrorKind, ir.TestsErrorCode, ir.TestsErrorText):
		return w.sideOfKind(s, p, known)
	case known != ir.Unknown && p.SideWith(known) >= 0:
		return p.SideWith(known)
	case answer != ir.Unknown:
		return ir.Btoi(answer == ir.No)
	case tested:
		s.doubtful = true
	case cfg.InLoop(w.Func, block, block), p.TestsError() && p.Key.Kind == ir.KeyCall:
	case s.recorded, w.mayTestNote(p):
		s.doubtful = true
	}
	return -1
}

// sideOfKind is like side, for a test of the kind of an error in the state err.
func (w *follower) sideOfKind(s *pathState, p *ir.Predicate, err ir.Outcome) int {
	matches := ir.Btoi(!p.OnTrue)
	switch {
	case err == ir.No:
		return 1 - matches
	case w.expected:
		return matches
	}
	// The test may select the usual failures, as isRetryable does, rather than an exception.
	s.doubtful = s.doubtful || p.From == nil
	return 1 - matches
}

// mayTestNote reports whether p may test a variable in which earlier code has noted the outcome.
func (w *follower) mayTestNote(p *ir.Predicate) bool {
	if p.Kind == ir.TestsPresence && len(w.appends) > 0 { // whether a list has any item
		return false
	}
	if p.From == nil {
		return p.Kind == ir.TestsBool || p.Kind == ir.TestsState || p.Kind == ir.TestsPresence && p.Handle == nil
	}
	return p.Key.Kind == ir.KeyLocal || slices.ContainsFunc(p.From.Refs, func(r ir.LineageRef) bool {
		return r.Kind == ir.RefCapture || r.Kind == ir.RefMutation && r.Index == w.Node.ID
	})
}

// answerTo returns the value of a condition with the given tests, and whether it depends on the signal.
func (w *follower) answerTo(tests []ir.CallTest) (value ir.Outcome, depends bool) {
	i := slices.IndexFunc(tests, func(t ir.CallTest) bool { return t.Node == w.Node.ID })
	if i < 0 {
		return ir.Unknown, false
	}
	t := tests[i]
	isAnswer := t.Kind == ir.TestsBool || t.Kind == ir.TestsPresence && !w.Node.BoolResult
	switch {
	case len(tests) > 1:
	case t.Kind == ir.TestsSuccess && w.err != ir.Unknown && !w.Node.ErrResult:
		return outcomeOf(t.OnTrue == (w.err == ir.No)), true
	case t.OnZero == ir.SideEither && w.answer == ir.No && !w.Node.BoolResult: // as n < 0, it does not ask for rows
		return ir.Unknown, false
	case isAnswer && w.answer != ir.Unknown:
		return outcomeOf(t.OnTrue == (w.answer == ir.Yes)), true
	}
	return ir.Unknown, w.inResults || w.err == ir.Yes
}

func (w *follower) addReturn(s pathState, n *ir.Node) {
	f := w.Func
	out := signal{err: ir.No, expected: w.expected}
	if f.ErrResult >= 0 {
		out.err = w.valueOf(s, n.Err)
	}
	if out.err == ir.Yes {
		out.doubtful = w.doubtful
	} else {
		computed, _ := w.answerTo(n.Answer().Calls)
		out.answer = cmp.Or(w.valueOf(s, n.Bool), n.Answer().Const, computed)
		out.inResults = len(f.Results) > ir.Btoi(f.ErrResult >= 0)
		out.doubtful = s.doubtful || s.recorded || out.err == ir.Unknown
		if w.isPassedOn() {
			out.answer = cmp.Or(out.answer, w.answer)
		}
	}
	if !slices.Contains(w.returns, out) {
		w.returns = append(w.returns, out)
	}
}

// isPassedOn reports whether the function only returns the results of a statement, such as a sql.Result.
func (w *follower) isPassedOn() bool {
	return len(w.Func.Blocks) == 1 && w.Func.BoolResult < 0 && !w.Node.ResultsIgnored
}
