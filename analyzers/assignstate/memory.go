package assignstate

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/directive"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file checks the handlers that keep their state in memory:
//
//	func (p *Projection) Handle(e Event) { p.orders[e.ID].Status = e.Status }
//
// Beside a database such state is usually a cache, so there only a declared handler counts. An assignment
// is a site if it copies a state, or a value with a version, from the message to an entity that outlives
// the delivery. It is reported unless one of the cases in checkMemoryWrite applies.

// A memoryWrite is an assignment on one call chain. The last call of the chain stands for the assignment.
type memoryWrite struct {
	*candidate
	*ir.MemoryWrite
	// version is the field that numbers the messages, or "".
	version string
}

// checkMemory checks the assignments below each handler that uses no database.
func (r *rule) checkMemory() {
	storing := r.p.IR.StoringPackages()
	lacksDatabase := func(f *ir.Func) bool {
		isInProgram := func(pkg string) bool { return r.p.Calls.BinariesOf(pkg).Intersects(r.p.Calls.BinariesOf(f.Package)) }
		return r.p.IR.Whole && !slices.ContainsFunc(storing, isInProgram)
	}
	visit := func(f *ir.Func, h handlers.Handler) {
		if f != nil && (lacksDatabase(f) || isDeclared(f, h)) && r.p.Summary.Reach(f.Symbol)&(ir.Reads|ir.Writes) == 0 {
			r.checkMemoryBelow(paths.Chain{Handler: h, Tracer: r.guards.From}, f, map[*ir.Func]bool{})
		}
	}
	for f := range r.p.IR.All() {
		if h, ok := r.p.Handlers.HandlerFor(f.Symbol); ok {
			visit(f, h)
		}
	}
	for symbol, h := range r.p.Handlers.AllViewers() {
		visit(r.p.IR.Funcs[symbol], h)
	}
}

// isDeclared reports whether the user has said that f, which h describes, handles messages.
func isDeclared(f *ir.Func, h handlers.Handler) bool {
	return h.Discovery == handlers.ByDirective || summary.Annotation(f, directive.Handler) != nil
}

// checkMemoryBelow checks f, to which chain leads, and its callees. It visits each function on one chain only.
func (r *rule) checkMemoryBelow(chain paths.Chain, f *ir.Func, seen map[*ir.Func]bool) {
	seen[f] = true
	through := func(n *ir.Node) paths.Chain {
		return paths.Chain{Handler: chain.Handler, Path: append(slices.Clip(chain.Path), ir.Call{Func: f, Node: n}), Tracer: chain.Tracer}
	}
	// One guard repairs all assignments to an entity, and a state describes them best.
	writes := slices.Clone(f.MemoryWrites)
	slices.SortStableFunc(writes, func(a, b ir.MemoryWrite) int { return ir.Btoi(b.IsState) - ir.Btoi(a.IsState) })
	reported := map[string]bool{}
	for _, w := range writes {
		if entity := cmp.Or(w.Map, w.Owner); !reported[entity] {
			reported[entity] = r.checkMemoryWrite(&memoryWrite{candidate: &candidate{chain: through(nodeOf(f, &w))}, MemoryWrite: &w})
		}
	}
	for n := range f.Calls() {
		for _, g := range r.guards.Callees(f, n) {
			if !seen[g] && r.p.IR.Own[g.Package] && !r.p.IsHandler(g) && n.Entry == nil {
				r.checkMemoryBelow(through(n), g, seen)
			}
		}
	}
}

// nodeOf returns the node of w in f. The assignment of a field has none, and gets one outside the graph.
func nodeOf(f *ir.Func, w *ir.MemoryWrite) *ir.Node {
	for n := range f.All() {
		if n.Kind == ir.NodeMap && n.Pos == w.Pos {
			return n
		}
	}
	return &ir.Node{ID: len(f.Nodes), Kind: ir.NodeStore, Pos: w.Pos, Text: ir.JoinNonEmpty(w.Owner, w.Field, ".")}
}

// checkMemoryWrite gives w a verdict if it is a site, and reports whether it is a violation.
func (r *rule) checkMemoryWrite(w *memoryWrite) bool {
	if !w.chain.Sources(w.Value).IsOnlyMessage() || !w.outlivesDelivery() {
		return false
	}
	w.version = w.messageVersion()
	if !w.IsState && (w.version == "" || metadataName(&valueflow.Assignment{Name: w.Field}).OK()) {
		return false
	}
	at := w.chain.Path[len(w.chain.Path)-1]
	site := check.Site{Kind: verdict.Write, At: at, Calls: w.chain.Path}
	if why := verdict.FirstCase(w, r.orderedInMemory, r.guardedInMemory, cachedInMemory, replayedEvent, r.entryOfOneMessage); why.IsValid() {
		r.pass.Add(site, why)
		return false
	}
	subject := at.Node.Text
	if at.Node.Kind == ir.NodeMap {
		subject = "an entry of " + subject
	}
	message := fmt.Sprintf("%s is set in memory from the message with no version or transition guard: %s", subject, regresses)
	remedy := "assign the state only if the stored one may precede it, under the same lock"
	if w.version != "" {
		remedy = "keep the message's " + w.version + " with the entity, and skip a message whose " + w.version + " is not greater"
	}
	handler := w.chain.Path[slices.IndexFunc(w.chain.Path, func(c ir.Call) bool { return c == at || !c.Func.Synthetic })].Func
	f := check.NewFinding(at, Name, unguarded, message,
		finding.Step{Pos: handler.Pos.Start(), Message: check.HandlerName(handler) + " receives a message"},
		check.Crash(w.Pos, subject+" is overwritten here"))
	f.Remedy, f.InMemory, f.HeedsOrder = remedy, true, !r.guards.LosesOrder(&w.chain)
	f.OrderedBy = w.version
	r.pass.Report(site, f)
	return true
}

// outlivesDelivery reports whether the entity of w is an entry that the message selects, or is given
// to the handler beside the message.
func (w *memoryWrite) outlivesDelivery() bool {
	if w.Map != "" {
		return w.chain.Sources(w.Key).Has(ir.FromMessage)
	}
	path, param := w.chain.Path, w.Param
	for _, at := range slices.Backward(path[:len(path)-1]) {
		arg := at.Node.ArgumentLineage(ir.LineageRef{Index: param})
		if arg == nil || len(arg.Refs) == 0 || arg.Refs[0].Kind != ir.RefParam {
			return false
		}
		if field := arg.Refs[0].Field; field != "" { // p.orders[id].Set(e.Status)
			return at.Func.Any(func(n *ir.Node) bool { return n.Kind == ir.NodeMap && n.Text == heuristic.Unqualified(field) })
		}
		param = arg.Refs[0].Index
	}
	handler := path[0].Func
	if handler.Method && param == 0 { // the consumer itself, or an aggregate
		return isDeclared(handler, w.chain.Handler)
	}
	isSource := func(r ir.LineageRef) bool { return r.Kind == ir.RefParam && r.Index == param }
	return handler.Params[param].Type == w.Owner && !slices.ContainsFunc(w.chain.Tracer.InputsAt(path, w.Value).Params, isSource)
}

// messageVersion returns the field that numbers the states of the entity in the message of w, or "".
func (w *memoryWrite) messageVersion() string {
	for _, p := range w.chain.Path[len(w.chain.Path)-1].Func.Payloads {
		if p.Type == w.Owner && w.Map == "" { // the entity
			continue
		}
		for _, field := range p.Versions {
			if heuristic.IsVersionOf(field, w.Owner) {
				return field
			}
		}
	}
	return ""
}

// orderedInMemory recognizes messages that arrive in order. As for a row, a version outweighs an order that is
// only assumed. Other writers of the entity are not looked for, so only a declaration makes it safe.
func (r *rule) orderedInMemory(w *memoryWrite) verdict.Reason {
	why := r.guards.DeliveryOrder(&w.chain)
	switch {
	case w.chain.Handler.Ordered:
		return verdict.DeclaredOrder.Reason()
	case why.Code == verdict.OrderAssumed && w.version != "":
		return verdict.Reason{}
	case why.Code == verdict.OrderedDelivery:
		why.Code = verdict.OrderAssumed
	}
	return why
}

// guardedInMemory recognizes an earlier test that may reject a late message.
func (r *rule) guardedInMemory(w *memoryWrite) verdict.Reason {
	return r.guards.MemoryGuard(&w.chain, w.MemoryWrite)
}

// cachedInMemory recognizes a map or entity that is named like a cache, a log or statistics.
func cachedInMemory(w *memoryWrite) verdict.Reason {
	names := []string{heuristic.Unqualified(w.Map), w.Owner, w.chain.Path[len(w.chain.Path)-1].Func.Receiver()}
	return cmp.Or(heuristic.CacheType.Find(names...), heuristic.AuxiliaryTable.Find(names...)).Reason(verdict.AuxiliaryName)
}

// replayedEvent recognizes the Apply of event sourcing, whose events are likely to come from their store in order.
func replayedEvent(w *memoryWrite) verdict.Reason {
	for _, at := range w.chain.Path[1:] {
		if w.Map == "" && heuristic.ReplayFunc.Matches(heuristic.Unqualified(at.Func.Name)) {
			return verdict.ContestedValue.With(at.Func.Name + " may apply stored events in their order")
		}
	}
	return verdict.Reason{}
}

// entryOfOneMessage recognizes an entry for which no second message is likely: its key is the ID of the message,
// or the event creates it.
func (r *rule) entryOfOneMessage(w *memoryWrite) verdict.Reason {
	if w.Key == nil {
		return verdict.Reason{}
	}
	names := []string{heuristic.Unqualified(w.Key.MessageField())}
	for _, ref := range w.Key.Refs {
		names = append(names, heuristic.Unqualified(ref.Field))
	}
	m := heuristic.MessageIDColumn.Find(names...)
	if event := r.eventOf(w.candidate); event.frequency == creation {
		m = event.name
	}
	return m.Reason(verdict.StableValueName)
}
