package recovery

import (
	"cmp"
	"go/token"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/deliverylint/deliverylint/internal/callgraph"
	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/lower"
	"github.com/deliverylint/deliverylint/internal/model"
	"github.com/deliverylint/deliverylint/internal/sqltext"
)

// relayFinder finds the relays of outbox tables and describes publishers, for fixes.
//
// A relay is an innermost function that reads the table, updates or deletes its rows, and
// publishes, directly or through callees. If no such function exists, one that only reads
// and marks is taken to publish through an unknown library.
type relayFinder struct {
	prog *model.Program
	// calls are all calls outside test code, in source order.
	calls            []ir.Call
	callees, callers map[string][]string
	// publishing holds the functions that reach a publish, and publishAt the calls that do.
	publishing map[string]bool
	publishAt  map[token.Position]ir.Call
	relays     map[string][]fix.Relay // by table
}

// RelayTest returns a function that reports whether the program has a relay for the
// table of an outbox write. The function is not safe for concurrent use.
func (p *Index) RelayTest() func(*ir.Effect) bool {
	finder := sync.OnceValue(func() *relayFinder { return newRelayFinder(p.prog) })
	return func(e *ir.Effect) bool { return len(finder().relaysOf(sqlTable(e))) > 0 }
}

func newRelayFinder(prog *model.Program) *relayFinder {
	r := &relayFinder{
		prog: prog, callees: map[string][]string{}, callers: map[string][]string{},
		publishAt: map[token.Position]ir.Call{}, relays: map[string][]fix.Relay{},
	}
	for _, symbol := range prog.IR.Order {
		for _, c := range r.callsOf(symbol) {
			r.calls = append(r.calls, c)
			for _, callee := range r.targets(c) {
				r.callees[symbol] = append(r.callees[symbol], callee)
				r.callers[callee] = append(r.callers[callee], symbol)
			}
		}
	}
	r.publishing = r.reaching(isPublishEffect)
	for _, c := range r.calls {
		if r.publishes(c) {
			r.publishAt[c.Node.Pos.Start()] = c
		}
	}
	return r
}

func (r *relayFinder) callsOf(symbol string) []ir.Call {
	var out []ir.Call
	if f := r.prog.IR.Funcs[symbol]; f != nil && !f.Test {
		for _, n := range f.Nodes {
			if n != nil {
				out = append(out, ir.Call{Func: f, Node: n})
			}
		}
	}
	return out
}

// targets returns the functions that a call may run. A callback belongs to the call that
// passes it; otherwise a shared transaction helper would reach those of all its callers.
func (r *relayFinder) targets(c ir.Call) []string {
	var out []string
	if d := c.Node.Dynamic; d == nil || d.Kind != ir.ValueParam {
		out = slices.Clone(r.prog.Calls.PossibleCallees(c.Func, c.Node))
	}
	for _, arg := range c.Node.Args {
		out = append(out, r.prog.Calls.DirectFuncs(arg, c.Func.Symbol)...)
	}
	return out
}

// effects returns the direct effects of a call that satisfy match.
func (r *relayFinder) effects(c ir.Call, match func(*ir.Effect) bool) []ir.Effect {
	list := slices.Clone(c.Node.Effects)
	if entry := r.prog.Calls.Resolve(c.Node).Entry; entry != nil && len(list) == 0 {
		list = []ir.Effect{{Kind: entry.Kind, Broker: entry.Broker}}
	}
	return slices.DeleteFunc(list, func(e ir.Effect) bool { return !match(&e) })
}

func isPublishEffect(e *ir.Effect) bool { return ir.KindOf(e) == ir.Publishes }

func (r *relayFinder) publishes(c ir.Call) bool {
	return len(r.effects(c, isPublishEffect)) > 0 || slices.ContainsFunc(r.targets(c), func(s string) bool { return r.publishing[s] })
}

// transitive returns the given functions and all that edges lead to from them.
func transitive(edges map[string][]string, work ...string) map[string]bool {
	seen := map[string]bool{}
	for ; len(work) > 0; work = work[1:] {
		if !seen[work[0]] {
			seen[work[0]] = true
			work = append(work, edges[work[0]]...)
		}
	}
	return seen
}

// reaching returns the functions that have a matching effect, directly or through callees.
func (r *relayFinder) reaching(match func(*ir.Effect) bool) map[string]bool {
	var direct []string
	for _, c := range r.calls {
		if len(r.effects(c, match)) > 0 {
			direct = append(direct, c.Func.Symbol)
		}
	}
	return transitive(r.callers, direct...)
}

// callsFrom returns the calls of the given functions and of all that they reach.
func (r *relayFinder) callsFrom(symbols ...string) []ir.Call {
	var out []ir.Call
	for _, symbol := range slices.Sorted(maps.Keys(transitive(r.callees, symbols...))) {
		out = append(out, r.callsOf(symbol)...)
	}
	return out
}

// describe adds the insert and the relays to the writer w of the function f.
func (r *relayFinder) describe(w *fix.Writer, f *ir.Func) {
	var tables []string
	for _, c := range r.callsFrom(f.Symbol) {
		for _, e := range r.effects(c, func(e *ir.Effect) bool { return e.Kind == catalog.OutboxWrite || e.Op == catalog.Insert }) {
			w.Insert, w.Declared = c.Node.Pos.Start(), w.Declared || e.Outbox
			tables = append(tables, sqlTable(&e))
		}
	}
	if len(tables) != 1 {
		w.Insert = token.Position{}
	}
	table := cmp.Or(tables...)
	w.Relays = r.relaysOf(table)
	w.Table = func() *sqltext.Table { return r.prog.Store.Schema().Table(table) }
}

// sqlTable returns the table that the SQL text of an effect names, or "". The table of an
// ORM call is only guessed from its entity.
func sqlTable(e *ir.Effect) string {
	if e.Statement == nil {
		return ""
	}
	return e.Statement.Table
}

// relaysOf returns the relays of a table. If none names it, any outbox access matches
// where one of the two names is unknown.
func (r *relayFinder) relaysOf(table string) []fix.Relay {
	list, ok := r.relays[table]
	if ok {
		return list
	}
	named := func(e *ir.Effect) bool { return table != "" && sqlTable(e) == table }
	if list = r.find(named); len(list) == 0 {
		list = r.find(func(e *ir.Effect) bool {
			return named(e) || (table == "" || sqlTable(e) == "") && (lower.TargetsOutbox(e) || e.Op == lower.OutboxMark)
		})
	}
	r.relays[table] = list
	return list
}

func (r *relayFinder) find(onTable func(*ir.Effect) bool) []fix.Relay {
	marks := func(e *ir.Effect) bool {
		return (e.Op == lower.OutboxMark || e.Op == catalog.Update || e.Op == catalog.Delete) && onTable(e)
	}
	reads := func(e *ir.Effect) bool {
		return e.Kind == catalog.Read && onTable(e) || marks(e) && e.Statement != nil && e.Statement.Returning
	}
	reading, marking := r.reaching(reads), r.reaching(marks)
	drains := func(s string) bool { return reading[s] && marking[s] }
	// A main function reaches every publish of its program, which says nothing.
	funcs := r.innermost(func(s string) bool { return drains(s) && r.publishing[s] && !r.isMain(s) })
	if len(funcs) == 0 {
		funcs = r.innermost(drains)
	}
	var list []fix.Relay
	for _, f := range funcs {
		calls := r.callsFrom(f.Symbol)
		name, _, _ := strings.Cut(f.Name, "$")
		relay := fix.Relay{Name: name, Start: r.start(f), Brokers: r.brokers(calls)}
		for _, c := range calls {
			if len(r.effects(c, reads)) > 0 {
				relay.Reads = append(relay.Reads, c.Node.Pos.Start())
			}
			if r.publishes(c) {
				relay.Calls = append(relay.Calls, r.publishCall(c))
			}
		}
		list = append(list, relay)
	}
	return list
}

// innermost returns the functions that satisfy is and call no other that does.
func (r *relayFinder) innermost(is func(symbol string) bool) []*ir.Func {
	var out []*ir.Func
	for _, s := range r.prog.IR.Order {
		if is(s) && !slices.ContainsFunc(r.callees[s], func(callee string) bool { return callee != s && is(callee) }) {
			out = append(out, r.prog.IR.Funcs[s])
		}
	}
	return out
}

func (r *relayFinder) isMain(symbol string) bool {
	return symbol == r.prog.IR.Funcs[symbol].Package+".main"
}

func (r *relayFinder) isLinked(f *ir.Func) bool {
	return r.prog.Calls.BinariesOf(f.Package) != callgraph.AllBinaries
}

func (r *relayFinder) start(f *ir.Func) fix.Start {
	switch {
	case r.prog.Handlers.IsDeadCode(f):
		return fix.NeverStarted
	case r.prog.IR.Whole && !r.isLinked(f):
		return fix.NotLinked
	case slices.ContainsFunc(slices.Collect(maps.Keys(transitive(r.callers, f.Symbol))), r.isMain):
		return fix.Started
	}
	return fix.MaybeStarted
}

// brokers returns the known brokers that the calls publish to directly, sorted.
func (r *relayFinder) brokers(calls []ir.Call) []string {
	set := map[string]bool{}
	for _, c := range calls {
		for _, e := range r.effects(c, isPublishEffect) {
			set[e.Broker] = true
		}
	}
	delete(set, "")
	return slices.Sorted(maps.Keys(set))
}

func (r *relayFinder) publishCall(c ir.Call) fix.PublishCall {
	callees := slices.Clone(r.prog.Calls.PossibleCallees(c.Func, c.Node))
	if c.Node.Iface != "" {
		callees = append(callees, "("+c.Node.Iface+")."+c.Node.Method)
	} else if len(callees) == 0 && c.Node.Static != "" {
		callees = []string{c.Node.Static}
	}
	return fix.PublishCall{Pos: c.Node.Pos.Start(), Callees: callees}
}

func (r *relayFinder) publisherAt(pos token.Position) fix.Publisher {
	pos.Offset = 0
	c, ok := r.publishAt[pos]
	if !ok {
		return fix.Publisher{}
	}
	inner := r.callsFrom(r.targets(c)...)
	return fix.Publisher{
		PublishCall: r.publishCall(c), Brokers: r.brokers(append(inner, c)),
		ReadsContext: slices.ContainsFunc(inner, r.mayReadContext), Linked: r.isLinked(c.Func),
	}
}

// mayReadContext reports whether a call reads a context value or passes a context to
// library code other than the broker client.
func (r *relayFinder) mayReadContext(c ir.Call) bool {
	n := c.Node
	if n.Iface == "context.Context" {
		return n.Method == "Value"
	}
	return len(n.Effects) == 0 && r.prog.IR.Funcs[n.Static] == nil && !strings.HasPrefix(n.Static, "context.") && !r.publishes(c) &&
		slices.ContainsFunc(n.Args, func(v *ir.Value) bool { return v != nil && v.Type == "Context" })
}
