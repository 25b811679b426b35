package flowmap

import (
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/flowmap/pointsto"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// This file collects the verdicts on the code that handles a message.

const durable = ir.Writes | ir.Publishes | ir.WritesOutbox | ir.CallsExternal

// A routeWalk finds the code that runs for the messages with one label.
type routeWalk struct {
	*module
	dispatch
	label string
	top   *pointsto.Frame

	nodes    []ir.Call
	funcs    []*ir.Func
	reached  map[string]bool   // by symbol
	resolved map[*ir.Node]bool // calls whose callees all have frames
	seen     map[*ir.Node]bool
	whole    map[*ir.Func]bool // visited without a frame
	sites    map[*verdict.Result]bool
}

// newRoute describes what top does with the messages that d selects for label. It
// returns nil if none of that code is in scope.
func (m *module) newRoute(top *pointsto.Frame, subscriptions []*pointsto.Call, d dispatch, label string) *route {
	w := &routeWalk{
		module: m, dispatch: d, label: label, top: top, reached: map[string]bool{},
		resolved: map[*ir.Node]bool{}, seen: map[*ir.Node]bool{}, whole: map[*ir.Func]bool{}, sites: map[*verdict.Result]bool{},
	}
	shown := w.visitFrame(top)[0]
	if !slices.ContainsFunc(w.funcs, func(f *ir.Func) bool { return m.isHandler(f) && m.inScope(f) }) {
		return nil
	}
	r := &route{Endpoint: m.endpoint(shown.Func, shown.Func.Pos, top.Program.Dir), label: label}
	r.Trace = m.steps(subscriptions)
	for f, at := shown, len(r.Trace); ; f = f.Caller.Frame {
		if !f.Func.Synthetic {
			r.Trace = slices.Insert(r.Trace, at, Step{Place: m.place(f.Func.Pos.Start()), Message: m.title(f.Func)})
		}
		if f == top {
			break
		}
	}
	w.addVerdicts(r)
	w.addGaps(r)
	policy := m.Program.Recovery.RetryPolicy(top.Func)
	for _, why := range []verdict.Reason{policy.Limit, policy.Counter} {
		if why.IsValid() {
			r.add(retries, m.reason(why))
		}
		if why.IsSafe() && !policy.DeadLetter.IsSafe() {
			r.add(loss, discarded.at(m.place(why.Pos), why.Detail))
		}
	}
	r.deadLetters = m.fact(policy.DeadLetter, "kept", r.evidence[retries])
	return r
}

// visitFrame visits f and its callees. It returns the frames that best represent them: a
// handler stands for itself unless it passes the message to exactly one other.
func (w *routeWalk) visitFrame(f *pointsto.Frame) []*pointsto.Frame {
	var inner []*pointsto.Frame
	traced := map[*ir.Node]bool{}
	w.reach(f.Func)
	for _, c := range f.Calls {
		if traced[c.Node] = true; excludes(w.calls[c], w.label) {
			continue
		}
		resolvedSoFar := w.resolved[c.Node] || !w.seen[c.Node] // the call must resolve in every frame
		resolvedHere := len(c.Callees) > 0 && !c.Incomplete && c.Node.Static == ""
		w.resolved[c.Node] = resolvedSoFar && resolvedHere
		w.visitNode(f.Func, c.Node, c.Incomplete)
		for _, callee := range c.Callees {
			if excludes(w.frames[callee], w.label) {
				continue
			}
			found := w.visitFrame(callee)
			if w.isHandler(callee.Func) && !w.isNested(callee) || w.Program.IR.Generated[callee.Func.Pos.File] && len(found) == 0 {
				continue
			}
			if len(found) == 0 && w.calls[c] != nil && w.mayHandleCase(callee.Func) {
				found = append(found, callee)
			}
			inner = append(inner, found...)
		}
	}
	for n := range f.Func.All() {
		if !traced[n] {
			w.visitNode(f.Func, n, !f.Func.Synthetic)
		}
	}
	inner = slices.CompactFunc(inner, func(a, b *pointsto.Frame) bool { return a.Func == b.Func })
	fetches := f != w.top && slices.Contains(f.Func.Nodes, w.handlers[f.Func.Symbol].Receive)
	passesOn := len(inner) == 1 && (w.isHandler(inner[0].Func) || !isRepositoryMethod(inner[0].Func))
	if w.isHandlerFrame(f) && !fetches && !passesOn {
		return []*pointsto.Frame{f}
	}
	return inner
}

// mayHandleCase reports whether f can stand for the case of a dispatch that calls it.
func (m *module) mayHandleCase(f *ir.Func) bool {
	return m.inScope(f) && m.Program.Summary.Reach(f.Symbol)&durable != 0
}

func (w *routeWalk) reach(f *ir.Func) {
	if !w.reached[f.Symbol] {
		w.reached[f.Symbol], w.funcs = true, append(w.funcs, f)
	}
}

// visitNode records n and, if its frames may be incomplete, its callees in the call graph.
func (w *routeWalk) visitNode(f *ir.Func, n *ir.Node, incomplete bool) {
	if !w.seen[n] {
		w.seen[n], w.nodes = true, append(w.nodes, ir.Call{Func: f, Node: n})
	}
	if !n.IsCall() || !incomplete && n.MediatorRequest() == "" {
		return
	}
	callees := slices.Clone(w.pass.Callees(n))
	for _, symbol := range w.Program.Calls.PossibleCallees(f, n) {
		callees = append(callees, w.Program.IR.Funcs[symbol])
	}
	for _, g := range callees {
		if g == nil || w.whole[g] {
			continue
		}
		w.whole[g] = true
		w.reach(g)
		for next := range g.All() {
			w.visitNode(g, next, true)
		}
	}
}

// addVerdicts adds the sites in the visited code, except those that only other handlers reach.
func (w *routeWalk) addVerdicts(r *route) {
	var sites []*verdict.Result
	for _, f := range w.funcs {
		sites = append(sites, w.sitesAt[f.Pos.Start()]...)
		for _, write := range f.MemoryWrites {
			sites = append(sites, w.sitesAt[write.Pos.Start()]...)
		}
	}
	for _, at := range w.nodes {
		sites = append(sites, w.sitesAt[at.Node.Pos.Start()]...)
		if t := w.tableAt[at.Node]; t != nil && t.Relay == nil {
			r.inbox = t
			r.add(duplicate, t.evidence[duplicate]...)
		}
	}
	// A handler's loss may be reported at the option that causes it.
	for _, f := range w.funcs {
		if mode := w.handlers[f.Symbol].ModeCall.Node; mode != nil {
			sites = append(sites, w.sitesAt[mode.Pos.Start()]...)
		}
	}
	consumerRules := []string{rulename.EarlyAck, rulename.MissingInbox, rulename.CheckThenAct, rulename.EffectUnkeyed, rulename.AssignState, rulename.PoisonRetry}
	for _, site := range sites {
		if slices.Contains(consumerRules, site.Rule) && w.applies(site) {
			w.addSite(&r.evidence, site)
			w.sites[site] = true
		}
	}
}

func (w *routeWalk) applies(site *verdict.Result) bool {
	return len(site.Handlers) == 0 || slices.ContainsFunc(site.Handlers, func(symbol string) bool { return w.reached[symbol] })
}

// addGaps adds what keeps the verdicts of r from covering all that the handler does.
func (w *routeWalk) addGaps(r *route) {
	for _, at := range w.nodes {
		n := at.Node
		checkedBy := func(rules ...string) bool {
			return slices.ContainsFunc(w.sitesVia[n.Pos.Start()], func(s *verdict.Result) bool { return w.sites[s] && slices.Contains(rules, s.Rule) })
		}
		cause := uncheckedCall
		switch {
		case hasKind(n, ir.Publishes|ir.WritesOutbox):
			cause = republishes
		case hasKind(n, durable), n.KeyAccess != nil && !n.KeyAccess.Memory && n.KeyAccess.Op != ir.KeyGet:
		case w.isRemote(at.Func, n), !w.resolved[n] && w.pass.UnknownWrite(at).IsValid(), n.Kind == ir.NodeSend && w.Program.Summary.HasDurableReader(n):
			r.add(loss, cause.at(w.place(n.Pos.Start()), n.Text))
		default:
			continue
		}
		r.hasEffects = true
		if !checkedBy(rulename.MissingInbox, rulename.EffectUnkeyed) {
			r.add(duplicate, cause.at(w.place(n.Pos.Start()), n.Text))
		}
		if !checkedBy(rulename.AssignState) {
			r.add(overwrite, cause.at(w.place(n.Pos.Start()), n.Text))
		}
	}
	if !r.hasEffects {
		r.add(loss, noEffect.reason())
	}
	if len(find(r.evidence[duplicate], verdict.NotRedelivered)) > 0 {
		r.add(duplicate, sentTwice.reason())
	}
	w.require(&r.evidence, loss, rulename.EarlyAck, r.Place)
	w.noteDisabled(&r.evidence, loss, rulename.CheckThenAct, rulename.PoisonRetry)
	w.noteDisabled(&r.evidence, duplicate, rulename.MissingInbox, rulename.CheckThenAct, rulename.EffectUnkeyed)
	w.noteDisabled(&r.evidence, overwrite, rulename.AssignState)
	w.noteDisabled(&r.evidence, transport, rulename.PoisonRetry)
}

// isRemote reports whether n may be a request to another system that the catalog does not
// describe: it can fail, and it takes a context or calls an unknown library.
func (m *module) isRemote(f *ir.Func, n *ir.Node) bool {
	if !n.ErrResult || n.Entry != nil || len(n.Effects) > 0 {
		return false
	}
	if callees := m.Program.Calls.Resolve(n); len(callees.Symbols) > 0 || callees.Entry != nil {
		return false
	}
	common := m.wiring.Common(f, n)
	if common == nil || n.Static == "" && n.Iface == "" {
		return false
	}
	pkg, name := pointsto.CalleeOf(common)
	if params := common.Signature().Params(); params.Len() > 0 && types.TypeString(params.At(0).Type(), nil) == "context.Context" {
		return pkg != "context"
	}
	return !catalog.HasStdlibForm(pkg) && !m.Program.IR.Catalog.HasPackage(pkg) && !heuristic.LocalLibraryFunc.Matches(name)
}
