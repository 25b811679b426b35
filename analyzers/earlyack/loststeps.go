package earlyack

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/finding"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file finds the errors that a delivery drops where the walk does not notice. The walk follows
// only the errors that the code tests, and takes any one effect for the work of the message.
// lostwork.go tells the main work from the steps beside it.

// A step is a call that runs between a delivery and its acknowledgement.
type step struct {
	*checker
	paths.Frame
	// path leads from a handler to the call, and includes it.
	path []paths.Frame
	// write is the write that is lost if the call fails, if one was found.
	write paths.Witness
}

// assessSteps gives a verdict to the steps whose errors are dropped, or whose writes are not committed.
func (c *checker) assessSteps() {
	steps := c.findSteps()
	for _, s := range steps {
		if s.write = s.droppedWrite(); s.write.Effect != nil {
			s.assessWrite()
		}
	}
	for _, s := range steps {
		if loss := s.lostWork(); loss != "" {
			s.report(s.describe(loss))
		} else if !c.reported[s.Func] && s.isUncommitted() {
			s.reportUncommitted()
		}
	}
}

// assessWrite reports the lost write of s, or asks about it if it is beside the main work.
func (s step) assessWrite() {
	why := verdict.FirstCase(s, sideStep)
	if !why.IsValid() {
		s.report(s.describeWrite())
		s.reported[s.Func] = true
		return
	}
	s.pass.Add(s.site(), why)
	if !s.unchecked.Within(s.handler()).IsValid() { // the handler must not be called safe
		s.hasCandidate[s.handler()] = true
	}
}

// findSteps returns the steps of the handlers whose failure would cause a redelivery, now or once an
// automatic acknowledgement is turned off. A shared function is visited once, for the handler to
// which a loss matters most.
func (c *checker) findSteps() []step {
	var required, redelivered, ackedFirst []*ir.Func
	for f := range c.p.IR.All() {
		switch h, ok := c.p.Handlers.HandlerFor(f.Symbol); {
		case !ok, c.declaredLoss(f).IsValid():
		case acksOnReceipt(h) && !c.isTrigger(f):
			ackedFirst = append(ackedFirst, f)
		case !c.canBeRedelivered(f, h):
		case c.mustDeliver(f):
			required = append(required, f)
		case !c.isTrigger(f):
			redelivered = append(redelivered, f)
		}
	}
	search := stepSearch{checker: c, seen: map[*ir.Func]bool{}}
	for _, f := range slices.Concat(required, redelivered, ackedFirst) {
		search.visit(f, nil)
	}
	return search.steps
}

// mustDeliver reports whether the settings require the delivery of the messages that f handles.
func (r rule) mustDeliver(f *ir.Func) bool {
	return r.p.HandlerIntent(f.Symbol).Delivery == catalog.Required
}

type stepSearch struct {
	*checker
	steps []step
	seen  map[*ir.Func]bool
}

// visit adds the steps of f and its callees.
func (c *stepSearch) visit(f *ir.Func, callers []paths.Frame) {
	if c.seen[f] || guard.IsTelemetryFunc(f) || guard.IsInboxDo(f) {
		return
	}
	c.seen[f] = true
	for n := range f.Calls() {
		at := paths.Frame{Func: f, Node: n}
		if len(callers) == 0 && isSetup(at) {
			continue
		}
		path := append(slices.Clip(callers), at)
		if !c.judged[n] && c.p.IR.Own[f.Package] {
			c.steps = append(c.steps, step{checker: c.checker, Frame: at, path: path})
		}
		if awaited := c.doesWork(at) && c.precedesAck(at); !awaited && !c.commitsWork(at) {
			continue
		}
		for _, g := range c.pass.Callees(n) {
			if !c.p.IsHandler(g) && paths.SameService(f.Package, g.Package) {
				c.visit(g, path)
			}
		}
	}
}

// isSetup reports whether a call runs before the receive loop of its function.
func isSetup(at paths.Frame) bool {
	receivesLater := func(n *ir.Node) bool {
		return takesInLoop(n) && cfg.GraphOf(at.Func).Before(at.Node, n)
	}
	return !at.Node.InLoop && at.Func.Message < 0 && at.Func.Any(receivesLater)
}

// droppedWrite returns the write that is lost if s fails, or a zero Witness.
func (s step) droppedWrite() paths.Witness {
	// If the message is acknowledged first, that is the finding, and its repair has to propagate errors.
	// Only a function that has an error result and still hides one is then a further fault.
	canReport := s.Func.ErrResult >= 0 && !s.p.Summary.Reach(s.Func.Symbol).Has(ir.Receives)
	if s.isAckedFirst() && !canReport || !s.precedesAck(s.Frame) {
		return paths.Witness{}
	}
	switch s.write = s.lostWrite(s.Frame); {
	case s.write.Effect == nil, !s.concernsMessage(s.Frame):
	case s.isLookup():
		return s.write
	case s.Node.ErrIgnored && s.zeroCountRefusal(s.path).IsValid():
	case !s.failsCommit():
		return s.write
	}
	return paths.Witness{}
}

// failsCommit reports whether a failure of the write of s aborts a transaction whose commit is still to come.
func (s step) failsCommit() bool {
	ends := func(e *ir.Effect) bool { return e.Kind == catalog.Commit || e.Kind == catalog.RunInTx }
	commits := func(n *ir.Node) bool { return s.onlyDoes(paths.Frame{Func: s.Func, Node: n}, catalog.Commit) }
	switch {
	case !s.abortsTx(s.write.Leaf(), s.write.Effect):
		return false
	case s.Node.HasEffect(ends), slices.ContainsFunc(s.write.Path[1:], func(at paths.Frame) bool { return hasEffect(at.Func, ends) }):
		return false // the step has a transaction or savepoint of its own
	case s.Func.Any(commits) && !cfg.MayFollowError(s.Func, s.Node, commits):
		return false
	}
	txs := paths.TransactionsOf(s.p.Program)
	return txs.MayBeOpen(s.path) && txs.Place(s.site().Calls) == paths.Inside
}

// precedesAck reports whether a call does work or a lookup that the acknowledgement should wait for.
func (c *checker) precedesAck(at paths.Frame) bool {
	switch {
	case at.Node.Kind != ir.NodeCall:
		return false
	case !c.doesWork(at) && !c.looksUp(at.Node):
		return false
	case c.followsFailedWork(at): // it answers a failure, which is assessed on its own
		return false
	}
	return !c.runsDetached(at)
}

// concernsMessage reports whether a call takes data from the message or a stored row. If the code
// reads the result of a write, data that its query builder has received earlier counts too:
//
//	n := db.Where("id = ?", id).Update("status", "paid").RowsAffected
func (c *checker) concernsMessage(at paths.Frame) bool {
	from := c.tracer.OfArgs(at.Func, at.Node)
	if effects := at.Node.Effects; len(effects) > 0 && !at.Node.ResultsIgnored {
		for _, operand := range effects[0].Data.Values() {
			from |= c.tracer.Of(at.Func, operand)
		}
	}
	return from&(ir.FromMessage|ir.FromStored) != 0
}

// runsDetached reports whether a call starts a goroutine that its function does not wait for.
func (c *checker) runsDetached(at paths.Frame) bool {
	return heuristic.GoroutineCall.Matches(at.Node.Text) && !at.Func.Any(waits) &&
		!c.p.IR.Outermost(at.Func).Any(waits) // the body of a loop over a function is a closure
}

// followsFailedWork reports whether a call runs only after other work has failed. The error
// of a lookup may only mean that the message is new.
func (c *checker) followsFailedWork(at paths.Frame) bool {
	if !onErrorPath(at) {
		return false
	}
	for n := range at.Func.Calls() {
		failed := paths.Frame{Func: at.Func, Node: n}
		isLookup := !c.doesWork(failed) && summary.CallReaches(c.p.Summary, n, ir.Reads)
		if !isLookup && handlesErrorOf(failed, at.Node) {
			return true
		}
	}
	return false
}

// lostWrite returns the write that an unreported failure of the call loses, or a zero Witness.
// The call either makes it, or looks up the data without which the function skips it.
func (c *checker) lostWrite(at paths.Frame) paths.Witness {
	f, n := at.Func, at.Node
	var skips func(cfg.Decision) bool
	switch {
	case c.doesWork(at):
		if c.onlyLogsError(at) || c.discardsError(at) || c.ackOfFailedItem(at) != nil {
			return c.failingWrite(at, map[*ir.Func]bool{})
		}
		return paths.Witness{}
	case n.ErrIgnored: // row, _ := load(id); if row == nil { return nil }
		skips = func(d cfg.Decision) bool {
			requiresRow := d.DataTest() != nil && d.If.Is(ir.TestsPresence) && d.If.OnTrue == (d.Side == 0)
			return requiresRow && guard.TestsResult(d.Block, n) && c.leavesQuietly(f, d)
		}
	case c.onlyLogsError(at): // row, err := load(id); if err != nil { return nil }
		skips = func(d cfg.Decision) bool {
			return mayTestErrorOf(d.If, at) && d.Outcome() == ir.No && c.leavesQuietly(f, d)
		}
	default:
		return paths.Witness{}
	}
	for m := range f.Calls() {
		if work := (paths.Frame{Func: f, Node: m}); c.doesWork(work) && slices.ContainsFunc(cfg.GraphOf(f).Decisions(m), skips) {
			if write := c.failingWrite(work, map[*ir.Func]bool{}); write.Effect != nil {
				return write
			}
		}
	}
	return paths.Witness{}
}

// looksUp reports whether n reads from a store, and can fail.
func (c *checker) looksUp(n *ir.Node) bool {
	reads := func(g *ir.Func) bool { return c.p.Summary.Reach(g.Symbol)&(ir.Reads|ir.AccessesDurableKeys) != 0 }
	return n.ErrResult && n.DataResult && slices.ContainsFunc(c.pass.Callees(n), reads)
}

// canBeRedelivered reports whether the handler f could keep a message whose work fails.
func (r rule) canBeRedelivered(f *ir.Func, h handlers.Handler) bool {
	switch {
	case h.Discovery == handlers.ByWebhook:
		return r.p.Handlers.RespondsToWebhook(f)
	case h.Presumed:
		return h.Ack == ir.AckReturn || r.p.Handlers.AcksIndividually(f)
	case h.Queue != "" && h.Ack == ir.AckExplicit:
		return false // its acknowledgement is an update of the job's row, which this rule does not follow
	case h.Ack == ir.AckAuto, h.Ack == ir.AckNone:
		return false
	}
	return paths.Redelivered(&h)
}

// failingWrite returns a database write whose error the call returns, or a zero Witness.
func (c *checker) failingWrite(at paths.Frame, seen map[*ir.Func]bool) paths.Witness {
	for i := range at.Node.Effects {
		if e := &at.Node.Effects[i]; e.Kind == catalog.Write && !e.IsAuxiliary() && !e.ByName && !recordsMessageID(e) {
			return paths.Witness{Path: []paths.Frame{at}, Effect: e}
		}
	}
	for _, g := range c.pass.Callees(at.Node) {
		if seen[g] || !c.p.Summary.Reach(g.Symbol).Has(ir.Writes) {
			continue
		}
		seen[g] = true
		for n := range g.Calls() {
			inner := paths.Frame{Func: g, Node: n}
			if !c.doesWork(inner) || onErrorPath(inner) || !failsCaller(inner) {
				continue
			}
			write := c.failingWrite(inner, seen)
			// A query may run a statement of unknown text first, such as one that sets up its session.
			isQuery := write.Effect != nil && write.Effect.Op == "" && at.Node.DataResult
			if write.Effect != nil && !isQuery {
				write.Path = slices.Concat([]paths.Frame{at}, write.Path)
				return write
			}
		}
	}
	return paths.Witness{}
}

// failsCaller reports whether the failure of a call may make its function fail.
func failsCaller(at paths.Frame) bool {
	if at.Node.ErrResult {
		return cfg.PropagatesOtherErrors(at.Func, at.Node)
	}
	return len(at.Node.Effects) > 0 // a library call may hold its error in its result
}

// isLookup reports whether the call only decides whether the write is made.
func (s step) isLookup() bool { return s.write.Node() != s.Node }

func (s step) handler() *ir.Func { return s.path[0].Func }

func (s step) callers() []paths.Frame { return s.path[:len(s.path)-1] }

// isAckedFirst reports whether the message is acknowledged before its handler runs.
func (s step) isAckedFirst() bool {
	h, _ := s.p.Handlers.HandlerFor(s.handler().Symbol)
	return acksOnReceipt(h)
}

func (s step) site() check.Site {
	if s.write.Effect == nil {
		return check.Site{Kind: verdict.Ack, At: s.Frame, Calls: s.path}
	}
	return check.Site{Kind: verdict.Ack, At: s.Frame, Calls: slices.Concat(s.callers(), s.write.Path)}
}

func (s step) report(message string) {
	handler := s.handler()
	f := check.NewFinding(s.Frame, Name, onFailure, message)
	f.Flow = []finding.Step{
		{Pos: handler.Pos.Start(), Message: handler.Name + " handles a delivery"},
		check.Step(s.Node, "fails"),
		check.Crash(handler.Pos, "the message is acked without this write"),
	}
	s.pass.Report(s.site(), f)
	s.hasCandidate[handler] = true
}
