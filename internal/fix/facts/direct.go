package facts

import (
	"cmp"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/scaffold"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/model"
	"github.com/deliverylint/deliverylint/internal/program/producer"
	"github.com/deliverylint/deliverylint/internal/query/recovery"
)

// This file finds the other ways in which a program sends through the client of a publish.

// A Sender is a call that leads to such a client.
type Sender struct {
	Pos token.Position
	// Callee is the call as written.
	Callee string
	// IsStored reports whether the call stores its messages.
	IsStored bool
	// Topics holds the topics of its messages as the settings name them, as far as the call shows them.
	Topics []string
}

// SendersBeside returns the calls that lead to a client of the publish s, outermost first. It walks up
// from each call of the client, and stops at a call that isStored accepts. The other calls in the
// result are on a way that has no such call, so they send at once. Messages whose order does not
// matter, according to the settings, are left out.
func SendersBeside(s *edit.Site, isStored func(token.Position) bool) (senders []Sender) {
	q := Of(s.Package)
	own := slices.DeleteFunc(q.withCallsBelow(q.instancesOf(s)), func(c ir.Call) bool { return !q.isSend(c) })
	for _, send := range q.sends() {
		if slices.ContainsFunc(own, func(c ir.Call) bool { return q.keepsOrderWith(c, send) && !areUnrelated(s.Module, c, send) }) {
			w := &senderWalk{Program: q, isStored: isStored, relays: q.outboxRelays(), isDirect: map[*ir.Func]bool{}}
			w.visit([]ir.Call{send})
			senders = append(senders, w.found...)
		}
	}
	return senders
}

// areUnrelated reports whether two calls are in different modules of a workspace, and no package imports both.
// Without a main package, the call graph takes them for parts of one program.
func areUnrelated(m *edit.Module, a, b ir.Call) bool {
	all := slices.Concat(m.Packages, m.Siblings)
	i := slices.IndexFunc(all, func(p *edit.Package) bool { return p.Types.Path() == a.Func.Package })
	j := slices.IndexFunc(all, func(p *edit.Package) bool { return p.Types.Path() == b.Func.Package })
	if i < 0 || j < 0 || i == j {
		return false
	}
	first, _ := scaffold.ModuleRoot(all[i].Dir())
	second, _ := scaffold.ModuleRoot(all[j].Dir())
	return first != second && !slices.ContainsFunc(all, func(p *edit.Package) bool { return all[i].IsPartOf(p.Types) && all[j].IsPartOf(p.Types) })
}

// isSend reports whether c hands a message to a broker's client, which may be behind an interface.
func (p *Program) isSend(c ir.Call) bool {
	isPublish := func(kind catalog.Kind) bool { return kind == catalog.Publish || kind == catalog.PublishChannel }
	return c.Node.Intercept != nil || c.Node.HasEffect(func(e *ir.Effect) bool { return isPublish(e.Kind) }) ||
		producer.Find(p.prog.Program).At(c.Node) != nil
}

// keepsOrderWith reports whether consumers may get the messages of two sends in the order of the calls.
func (p *Program) keepsOrderWith(a, b ir.Call) bool {
	broker := func(c ir.Call) string {
		entry := cmp.Or(c.Node.Entry, p.prog.Calls.Resolve(c.Node).Entry)
		if entry == nil {
			return ""
		}
		return entry.Broker
	}
	index, topics := producer.Find(p.prog.Program), p.constantTopics([]ir.Call{a})
	x, y := index.At(a.Node), index.At(b.Node)
	switch {
	case a.Node == b.Node:
		return true
	case broker(a) != broker(b):
		return false
	case !p.prog.Calls.BinariesOf(a.Func.Package).Intersects(p.prog.Calls.BinariesOf(b.Func.Package)):
		return false
	case slices.ContainsFunc(p.constantTopics([]ir.Call{b}), func(topic string) bool { return slices.Contains(topics, topic) }):
		return true
	case x == nil, y == nil, len(x.Clients) == 0, len(y.Clients) == 0: // the clients cannot be told apart
		return true
	}
	return slices.ContainsFunc(x.Clients, func(c *ir.Client) bool { return slices.Contains(y.Clients, c) })
}

func (p *Program) constantTopics(path []ir.Call) (topics []string) {
	for _, text := range model.Topics(p.from, path) {
		if topic, ok := text.Const(); ok && topic != "" {
			topics = append(topics, topic)
		}
	}
	return topics
}

// BuildsTopic reports whether the publish s sends to a topic that is put together at run time,
// as "projects." + name is. A topic that is one variable is taken to be a setting, and so is a
// prefix that the publisher adds to a constant. It also reports true if the sends are too many to list.
func BuildsTopic(s *edit.Site) bool {
	isVariableText := func(arg ast.Expr) bool {
		basic, ok := s.Info.TypeOf(arg).Underlying().(*types.Basic)
		return ok && basic.Kind() == types.String && s.Info.Types[arg].Value == nil
	}
	if !slices.ContainsFunc(s.Call.Args, isVariableText) {
		return false
	}
	q := Of(s.Package)
	isBuilt := func(topic ir.Text) bool {
		_, isConst := topic.Const()
		return !isConst && len(topic) > 1
	}
	return slices.ContainsFunc(operationOf(s), func(c ir.Call) bool {
		sends, complete := q.pathsTo(c, Publishes)
		return !complete || slices.ContainsFunc(sends, func(path []ir.Call) bool {
			return slices.ContainsFunc(model.Topics(q.from, path), isBuilt)
		})
	})
}

// A senderWalk visits the callers of one send.
type senderWalk struct {
	*Program
	isStored func(token.Position) bool
	relays   []*recovery.Relay
	// isDirect holds the visited functions, and whether they may run without a call that stores their messages.
	isDirect map[*ir.Func]bool
	found    []Sender
}

// visit reports whether the first call of a path, which ends in the send, may send at once.
func (w *senderWalk) visit(path []ir.Call) bool {
	c := path[0]
	switch {
	case strings.HasSuffix(c.Node.Pos.File, "_test.go"):
		return false
	case slices.ContainsFunc(w.relays, func(r *recovery.Relay) bool { return r.Func == c.Func }): // it sends stored messages
		return false
	case w.prog.OrderIntentIn(w.catalog, path, model.Topics(w.from, path)).Unordered:
		return false
	}
	sender := Sender{Pos: c.Node.Pos.Start(), Callee: c.Node.Text}
	sender.IsStored = !c.Func.Synthetic && w.isStored(sender.Pos)
	for _, topic := range model.Topics(w.from, path) {
		if topic.Pattern() == topic.String() {
			sender.Topics = append(sender.Topics, topic.String())
		}
	}
	isDirect := !sender.IsStored && w.mayRunDirectly(path)
	if !c.Func.Synthetic && (isDirect || sender.IsStored) {
		w.found = append(w.found, sender)
	}
	return isDirect
}

// mayRunDirectly is like visit for the function of the first call.
func (w *senderWalk) mayRunDirectly(path []ir.Call) bool {
	f := path[0].Func
	if known, ok := w.isDirect[f]; ok {
		return known
	}
	w.isDirect[f] = false
	callers := w.from.Callers(f)
	for _, c := range w.from.NonHandlerCallers(f) {
		if !slices.Contains(callers, c) {
			callers = append(callers, c)
		}
	}
	_, isEntry := w.prog.Handlers.Root(f.Symbol)
	switch {
	case f.Synthetic: // a library may call the value of a method
		isEntry = len(callers) == 0 && strings.HasSuffix(f.Symbol, "$bound")
	case !slices.ContainsFunc(callers, func(c ir.Call) bool { return !c.Func.Synthetic || len(w.from.Callers(c.Func)) > 0 }):
		isEntry = !w.prog.Calls.IsUnreachable(f, false)
	}
	for _, c := range callers {
		isEntry = w.visit(append([]ir.Call{c}, path...)) || isEntry
	}
	w.isDirect[f] = isEntry
	return isEntry
}

// findSends returns all calls that hand a message to a broker's client.
func (p *Program) findSends() (sends []ir.Call) {
	for f, n := range p.prog.IR.Calls() {
		if c := (ir.Call{Func: f, Node: n}); p.isSend(c) {
			sends = append(sends, c)
		}
	}
	return sends
}
