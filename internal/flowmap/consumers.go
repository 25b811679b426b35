package flowmap

import (
	"cmp"
	"go/token"
	"go/types"
	"maps"
	"path"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/flowmap/pointsto"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// A consumer is one subscription of a handler.
type consumer struct {
	topics []topic
	// whole covers all messages. If the handler dispatches on their topic or type, routes
	// holds the cases, and rest covers the other messages.
	whole, rest *route
	routes      []*route
	// libraryTopics are the internal topics from which a library also calls the handler.
	// isInternal reports whether the consumer has no others.
	libraryTopics []topic
	isInternal    bool
}

// A route is the code that runs for some messages of a consumer.
type route struct {
	Endpoint
	evidence
	label       string
	hasEffects  bool
	inbox       *table
	deadLetters Fact
}

func isSubscription(c *pointsto.Call) bool { return receives(c.Entry) }

func receives(e *catalog.Entry) bool {
	return e != nil && (e.Kind == catalog.Receive || e.Kind == catalog.Handler)
}

func subscribes(f *ir.Func) bool {
	return f.Any(func(n *ir.Node) bool { return receives(n.Entry) || catalog.RouteDeclarers.Has(n.Text) })
}

func (m *module) findHandlers() {
	set := m.Program.Handlers
	m.handlers = maps.Collect(set.AllViewers())
	for symbol, h := range set.AllDelegates() {
		if h.Receive != nil {
			m.handlers[symbol] = h
		}
	}
	maps.Insert(m.handlers, set.AllDispatched())
	maps.Insert(m.handlers, set.AllRoots())
}

func (m *module) isHandler(f *ir.Func) bool {
	h, ok := m.handlers[f.Symbol]
	return ok && !f.Synthetic && h.Broker != catalog.TemporalBroker && h.Broker != catalog.CadenceBroker // an activity takes no message
}

func (m *module) addConsumers() {
	var list []*consumer
	for _, f := range m.funcs {
		if !m.isHandler(f) {
			continue
		}
		// A frame without a subscription is spurious if another has one.
		frames := slices.DeleteFunc(slices.Clone(m.wiring.Frames(f)), func(frame *pointsto.Frame) bool { return len(m.subscriptions(frame)) == 0 })
		if len(frames) == 0 {
			frames = m.wiring.Frames(f)
		}
		for _, frame := range frames {
			if m.isNested(frame) {
				continue
			}
			if c := m.newConsumer(frame); c != nil {
				list = append(list, c)
			}
		}
	}
	for _, c := range foldInternal(list) {
		c.noteDeadLetters()
		m.consumers = append(m.consumers, c)
	}
	for at := range m.pass.Nodes() {
		for _, site := range m.sitesAt[at.Node.Pos.Start()] {
			if site.Kind == verdict.Receive && site.End == at.Node.Pos.End() {
				m.addUnhandled(at.Func, at.Node, site)
			}
		}
	}
}

// isNested reports whether frame gets its messages from another handler.
func (m *module) isNested(frame *pointsto.Frame) bool {
	for c := range frame.Caller.Stack() {
		if isSubscription(c) {
			break
		}
		if m.isHandler(c.Frame.Func) {
			own := m.handlers[frame.Func.Symbol]
			return own.Loop == nil || own.Receive.Entry == nil || own.Receive == m.handlers[c.Frame.Func.Symbol].Receive
		}
	}
	return false
}

// addUnhandled adds a subscription for which the rules found no handler.
func (m *module) addUnhandled(f *ir.Func, n *ir.Node, site *verdict.Result) {
	for _, frame := range m.wiring.Frames(f) {
		for _, c := range frame.Calls {
			if c.Node == n {
				r := &route{Endpoint: m.endpoint(f, n.Pos, frame.Program.Dir), deadLetters: Fact{Summary: "unknown"}}
				m.addSite(&r.evidence, site)
				m.noteDisabled(&r.evidence, loss, rulename.EarlyAck)
				m.consumers = append(m.consumers, &consumer{topics: topicsOf(c, brokerOf(c), false), whole: r})
			}
		}
	}
}

// newConsumer returns the consumer that starts at top, or nil if none of its code is in scope.
func (m *module) newConsumer(top *pointsto.Frame) *consumer {
	c := new(consumer)
	subscriptions, internal := m.splitInternal(m.subscriptions(top))
	for _, s := range internal {
		c.libraryTopics = append(c.libraryTopics, topicsOf(s, brokerOf(s), false)...)
	}
	if len(subscriptions) == 0 && len(internal) > 0 {
		subscriptions, c.isInternal = internal, true
	}
	broker := m.handlers[top.Func.Symbol].Broker
	for _, s := range subscriptions {
		if routesByType(s) {
			c.topics = append(c.topics, topic{broker: brokerOf(s), name: messageType(top.SSA)})
		} else {
			c.topics = append(c.topics, topicsOf(s, cmp.Or(brokerOf(s), broker), false)...)
		}
	}
	switch {
	case m.handlers[top.Func.Symbol].Discovery == handlers.ByWebhook:
		c.topics = []topic{{broker: cmp.Or(broker, "http"), name: "webhook"}}
	case len(c.topics) == 0:
		c.topics = []topic{unresolved(broker)}
	}
	c.narrow(top)
	if c.whole = m.newRoute(top, subscriptions, dispatch{}, ""); c.whole == nil {
		return nil
	}
	if d := m.findDispatch(c, top); len(d.labels) > 0 {
		c.rest = m.newRoute(top, subscriptions, d, "")
		for _, label := range d.labels {
			if r := m.newRoute(top, subscriptions, d, label); r != nil {
				c.routes = append(c.routes, r)
			}
		}
	}
	return c
}

// narrow keeps the topics under which a table holds the handler, if a loop over that table
// subscribes to all of them.
func (c *consumer) narrow(top *pointsto.Frame) {
	labels := top.Labels()
	for up := range top.Caller.Stack() {
		labels = append(labels, up.Frame.Labels()...)
	}
	if kept := filter(c.topics, func(t topic) bool { return slices.Contains(labels, t.name) }); len(kept) > 0 {
		c.topics = kept
	}
}

// messageType returns the name of the type that the last parameter of fn has or wraps.
func messageType(fn *ssa.Function) string {
	if len(fn.Params) > 0 {
		if t := ssax.NamedOf(fn.Params[len(fn.Params)-1].Type()); t != nil && t.TypeArgs().Len() == 1 {
			return ssax.TypeName(t.TypeArgs().At(0))
		} else if t != nil {
			return ssax.TypeName(t)
		}
	}
	return pointsto.Gap
}

// subscriptions returns the library calls that deliver messages to frame.
func (m *module) subscriptions(frame *pointsto.Frame) []*pointsto.Call {
	var out []*pointsto.Call
	add := func(c *pointsto.Call) {
		if c != nil && isSubscription(c) && !slices.Contains(out, c) {
			out = append(out, c)
		}
	}
	addOrigins := func(v *pointsto.Set) {
		objects := v.Objects()
		for _, field := range v.Fields() { // of an envelope
			objects = append(objects, field.Value.Objects()...)
		}
		for _, o := range objects {
			add(o.Origin)
		}
	}
	h := m.handlers[frame.Func.Symbol]
	for f := range cfg.Reachable(callees, frame) {
		if h.Receive == nil {
			break
		}
		if slices.Contains(f.Func.Nodes, h.Receive) {
			for _, c := range f.Calls {
				add(c)
			}
			for _, ch := range receivedChannels(f.SSA) {
				addOrigins(f.Value(ch))
			}
		}
	}
	for _, i := range h.Messages {
		if len(out) == 0 && i < len(frame.SSA.Params) {
			addOrigins(frame.Value(frame.SSA.Params[i]))
		}
	}
	for c := range frame.Caller.Stack() {
		if len(out) == 0 && !isSubscription(c) && m.isHandler(c.Frame.Func) {
			return m.subscriptions(c.Frame)
		}
		if len(out) == 0 {
			add(c)
		}
	}
	return out
}

func callees(f *pointsto.Frame) []*pointsto.Frame {
	var out []*pointsto.Frame
	for _, c := range f.Calls {
		out = append(out, c.Callees...)
	}
	return out
}

func receivedChannels(fn *ssa.Function) []ssa.Value {
	var out []ssa.Value
	for instr := range ssax.AllInstrs(fn) {
		for _, op := range ssax.ChanOps(instr) {
			if op.Dir == types.RecvOnly {
				out = append(out, op.Chan)
			}
		}
	}
	return out
}

// A dispatch is a switch or table that selects code by the topic or type of a message.
// The zero value selects everything.
type dispatch struct {
	labels []string
	// calls and frames hold the labels of the cases and of the table's entries.
	calls  map[*pointsto.Call][]string
	frames map[*pointsto.Frame][]string
}

func excludes(labels []string, label string) bool {
	return labels != nil && !slices.Contains(labels, label)
}

// findDispatch returns the dispatch nearest to top.
func (m *module) findDispatch(of *consumer, top *pointsto.Frame) dispatch {
	d := dispatch{calls: map[*pointsto.Call][]string{}, frames: map[*pointsto.Frame][]string{}}
	for queue := []*pointsto.Frame{top}; len(queue) > 0 && len(d.labels) == 0; queue = queue[1:] {
		f, selector := queue[0], ""
		handles := m.isHandler(f.Func) || m.isCallback(f) || m.Program.Handlers.IsDelegate(f.Func.Symbol)
		for _, c := range f.Calls {
			name, labels := caseOf(f, c.Instr.Block())
			if handles && labels != nil && len(d.frames) == 0 && cmp.Or(selector, name) == name {
				selector, d.calls[c], d.labels = name, labels, append(d.labels, labels...)
			}
			for _, callee := range c.Callees {
				if labels := callee.Labels(); labels != nil && selector == "" && cfg.Reaches(m.isHandlerFrame, callees, callee) {
					d.frames[callee], d.labels = labels, append(d.labels, labels...)
				}
			}
		}
		if len(d.frames) == 1 && of.subscribesTo(d.labels[0]) { // the only handler of the subscription
			clear(d.frames)
			d.labels = nil
		}
		queue = append(queue, callees(f)...)
	}
	slices.Sort(d.labels)
	d.labels = slices.Compact(d.labels)
	return d
}

func (m *module) isHandlerFrame(f *pointsto.Frame) bool {
	return m.isHandler(f.Func) || m.isCallback(f)
}

// isCallback reports whether a handler passes its message to f indirectly, as a generic
// consumer or a middleware does.
func (m *module) isCallback(f *pointsto.Frame) bool {
	c := f.Caller
	for c != nil && c.Frame.Func.Synthetic {
		c = c.Frame.Caller
	}
	switch {
	case c == nil, !m.inScope(f.Func):
		return false
	case c.Node.DataResult, len(c.Args) == 0: // a handler takes a message and returns no data
		return false
	case c.Frame.Func.Package == f.Func.Package: // a helper of the handler
		return false
	}
	forwards := c.Node.Iface != "" && strings.HasSuffix(c.Frame.Func.Name, "."+c.Node.Method)
	return (forwards || c.Node.CallsFuncValue()) && m.isHandlerFrame(c.Frame)
}

// isRepositoryMethod reports whether f is named as a part of the storage layer. It may share
// its name and signature with the handler that calls it, as the next handler of a middleware does.
func isRepositoryMethod(f *ir.Func) bool {
	return heuristic.RepositoryType.Matches(f.Receiver()) || heuristic.RepositoryType.Matches(path.Base(f.Package))
}

// caseOf returns the outermost test of a topic or message type on which block depends:
// the name of the tested value, and the constants of which it must equal one.
func caseOf(f *pointsto.Frame, block *ssa.BasicBlock) (selector string, labels []string) {
	for ; block != nil; block = block.Idom() {
		var name string
		var values []string
		for _, pred := range block.Preds {
			if n, value := equalityOnEdge(f, pred, block); value != "" && cmp.Or(name, n) == n {
				name, values = n, append(values, value)
			}
		}
		if len(values) > 0 && len(values) == len(block.Preds) {
			selector, labels = name, values
		}
	}
	return selector, labels
}

// equalityOnEdge returns the name of a topic or message type and the string that it equals
// on an edge, if any.
func equalityOnEdge(f *pointsto.Frame, from, to *ssa.BasicBlock) (name, value string) {
	test, ok := ssax.Cond(from).(*ssa.BinOp)
	if !ok {
		return "", ""
	}
	isEqual := test.Op == token.EQL && from.Succs[0] == to || test.Op == token.NEQ && from.Succs[1] == to
	if !isEqual {
		return "", ""
	}
	if name = nameOf(test.X); heuristic.MessageTypeName.Matches(name) || heuristic.DestinationName.Matches(name) {
		if texts := f.Value(test.Y).Texts(); len(texts) == 1 && !texts[0].HasGap() {
			return name, texts[0].Value
		}
	}
	return "", ""
}

func nameOf(v ssa.Value) string {
	switch v := v.(type) {
	case *ssa.ChangeType:
		return nameOf(v.X)
	case *ssa.Call:
		return ssax.CalleeName(&v.Call)
	case *ssa.Lookup:
		key, _ := ssax.StringConst(v.Index)
		return key
	case *ssa.Parameter:
		return v.Name()
	}
	name, _ := ssax.LoadedField(v)
	return name
}
