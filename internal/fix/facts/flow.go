package facts

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file lists the operations around a finding, for its plan. A plan is read before anything
// changes, so these answers are the likeliest ones, and may be incomplete. No edit may rest on them.

// A Flow is what one message or request makes the program do, on the way through a finding.
type Flow struct {
	// Frames lead to the call of the finding, from its handler if it has one.
	Frames []Frame
	// Operations are in source order.
	Operations Operations

	pkg     *edit.Package
	handler handlers.Handler
	path    []ir.Call // of Frames
}

// FlowOf returns the flow of a finding in p, or nil if the finding is at no call.
func FlowOf(p *edit.Package, f *finding.Finding) *Flow {
	q, cited := Of(p), citations{f.Pos: true}
	for _, c := range slices.Concat(f.Chains...) {
		cited[c.Pos] = true
	}
	at, ok := q.callOf(f)
	if !ok {
		return nil
	}
	chain := q.chainThrough(at, cited)
	fl := &Flow{pkg: p, handler: chain.Handler, path: chain.Path}
	fl.Frames = fl.frames(chain.Path)

	w := q.newPlanWalker(cited)
	w.visitAround(chain)
	for _, x := range w.steps {
		fork := min(sharedCalls(x.path, chain.Path), len(x.path)-1)
		if op := fl.operation(x); op != nil && !q.reentersCallback(x.path, fork) {
			op.IsCited = cited.cover(x.path[fork:])
			fl.add(op)
		}
	}
	if fl.handler.Broker == "" && at.Node.HasEffect(func(e *ir.Effect) bool { return e.Kind == catalog.Receive }) {
		fl.handler = fl.subscribedHandler()
	}
	fl.nameOperations()
	slices.SortStableFunc(fl.Operations, func(x, y *Operation) int {
		return slices.CompareFunc(x.path, y.path, func(a, b ir.Call) int { return a.Node.Pos.Line - b.Node.Pos.Line })
	})
	return fl
}

// subscribedHandler returns the handler for a finding at a subscription, which is above its handler:
//
//	deliveries, err := ch.Consume(...); go func() { for d := range deliveries { ... } }()
func (fl *Flow) subscribedHandler() handlers.Handler {
	for _, op := range slices.Concat(fl.Operations.Cited(), fl.Operations) {
		for _, c := range op.path {
			if h, ok := Of(fl.pkg).prog.Handlers.Root(c.Func.Symbol); ok {
				return h
			}
		}
	}
	return fl.handler
}

// add lists op once, even if a helper below its statement has several ways to run it. It prefers the cited way.
func (fl *Flow) add(op *Operation) {
	isSame := func(other *Operation) bool {
		return other.Kind == op.Kind && other.Table == op.Table && other.Statement == op.Statement &&
			sharedCalls(op.path, other.path) > slices.Index(op.path, op.Statement.call)
	}
	if i := slices.IndexFunc(fl.Operations, isSame); i < 0 {
		fl.Operations = append(fl.Operations, op)
	} else if op.IsCited {
		fl.Operations[i] = op
	}
}

// reentersCallback reports whether path, from an index on, enters a function that an earlier call
// passes. The walk has entered it from that call too.
func (p *Program) reentersCallback(path []ir.Call, from int) bool {
	for i := from; i+2 < len(path); i++ {
		for _, arg := range path[i].Node.Args {
			for _, f := range p.prog.IR.Lookup(p.prog.Calls.DirectFuncs(arg, path[i].Func.Symbol)...) {
				if paths.OnPath(path[i+2:], f) {
					return true
				}
			}
		}
	}
	return false
}

// nameOperations sets the field At of each operation to the outermost named call that leads to no
// other work, and is not above the finding.
func (fl *Flow) nameOperations() {
	work := fl.Operations.Of(Work)
	for _, op := range fl.Operations {
		top := min(sharedCalls(op.path, fl.path), len(fl.path)-1)
		for _, other := range work {
			if other != op {
				top = max(top, sharedCalls(op.path, other.path))
			}
		}
		op.At = op.Statement
		for i := slices.Index(op.path, op.Statement.call) - 1; i >= top && op.path[i].Node.Dynamic == nil; i-- {
			if c := op.path[i]; fl.shows(c) && op.path[i+1].Func.Parent == "" {
				op.At = frameAt(fl.pkg, c)
			}
		}
	}
}

// citations holds the positions of the calls that a finding is about.
type citations map[token.Position]bool

func (c citations) has(at ir.Call) bool { return c[at.Node.Pos.Start()] }

func (c citations) cover(path []ir.Call) bool {
	return holdsForAll(path, func(at ir.Call) bool { return at.Node.Pos.Line == 0 || c.has(at) })
}

// callOf returns the call of a finding. For one at an assignment, it is the last call that the finding cites,
// in its own file if possible.
func (p *Program) callOf(f *finding.Finding) (ir.Call, bool) {
	if calls := p.callsEndingAt(f.End); len(calls) > 0 && calls[0].Node.Pos.Start() == f.Pos {
		return calls[0], true
	}
	all := slices.Concat(f.Chains...)
	inFile := slices.DeleteFunc(slices.Clone(all), func(c finding.Call) bool { return c.Pos.Filename != f.Pos.Filename })
	for _, cited := range slices.Backward(append(all, inFile...)) {
		for _, c := range slices.Backward(p.callsInFile(cited.Pos.Filename)) {
			if c.Node.Pos.Start() == cited.Pos {
				return c, true
			}
		}
	}
	return ir.Call{}, false
}

// chainThrough returns a chain that ends in a call. It follows the cited callers, and goes on to a handler if there is one.
func (p *Program) chainThrough(at ir.Call, cited citations) paths.Chain {
	path := []ir.Call{at}
	for {
		f := path[0].Func
		if _, isHandler := p.prog.Handlers.Root(f.Symbol); isHandler {
			break
		}
		callers := slices.DeleteFunc(slices.Clone(p.prog.Calls.Edges().Callers[f]), func(c ir.Call) bool { return !cited.has(c) })
		// A callback runs for the function that passes it, unless that only subscribes it.
		if parent := p.prog.IR.Funcs[f.Parent]; parent != nil && (p.prog.Handlers.Reaches(f.Parent) || !p.prog.Handlers.Reaches(f.Symbol)) {
			skips := func(c ir.Call) bool { return !slices.Contains(p.calleesAndCallbacks([]ir.Call{c}), f) }
			callers = append(slices.DeleteFunc(parent.CallSites(), skips), callers...)
		}
		if len(callers) == 0 || paths.OnPath(path, callers[0].Func) {
			break
		}
		path = slices.Insert(path, 0, callers[0])
	}
	chains, _ := p.chainsToCalls(path[:1])
	if len(chains) == 0 {
		return *p.guards().FromFrames(path)
	}
	best := slices.MaxFunc(chains, func(a, b paths.Chain) int { return slicex.Count(a.Path, cited.has) - slicex.Count(b.Path, cited.has) })
	best.Path = slices.Concat(best.Path, path[1:])
	return best
}

// A Settling is the way in which a handler ends the delivery of a message.
type Settling uint8

// The ways.
const (
	ByCall     Settling = iota // it acks or rejects each message, or has turned that off
	ByResponse                 // it answers a request
	ByResult                   // it returns an error or nil
	ByOffset                   // it commits a position in a log
	ByReturn                   // it returns, and the library acks even a failure
)

// Receiver returns the broker of the flow's handler, which is "" if it is not known, and how that settles a message.
func (fl *Flow) Receiver() (broker string, how Settling) {
	switch h := fl.handler; {
	case h.Ack == ir.AckResponse, h.Discovery == handlers.ByWebhook, Of(fl.pkg).prog.Handlers.ServesRequest(fl.Frames[0].call.Func):
		how = ByResponse
	case h.Cumulative, catalog.OffsetBrokers.Has(h.Broker):
		how = ByOffset
	case h.Ack == ir.AckReturn && (h.OnError == ir.Skip || h.OnError == ir.Drop):
		how = ByReturn
	case h.Ack == ir.AckReturn:
		how = ByResult
	}
	return fl.handler.Broker, how
}

// Sender returns what is known of the sender, if the flow starts in a webhook.
func (fl *Flow) Sender() catalog.Sender { return fl.handler.Sender() }

// RunsJobs reports whether the flow's messages are the tasks of a job queue.
func (fl *Flow) RunsJobs() bool { return fl.handler.RunsJobs() }

// Buffer returns the place at which the flow adds to a list in a field or global, on its way to the finding.
func (fl *Flow) Buffer() (token.Position, bool) {
	for _, c := range fl.path {
		for n := range c.Func.All() {
			if n.Kind == ir.NodeBuffer && cfg.GraphOf(c.Func).Precedes(n, c.Node) {
				return n.Pos.Start(), true
			}
		}
	}
	return token.Position{}, false
}

// A Frame is a call in the user's code.
type Frame struct {
	Pos token.Position
	// Callee is the call's function as it is spelled, and Func the declared function that makes the call.
	Callee, Func string

	call ir.Call
	pkg  *edit.Package
}

func frameAt(p *edit.Package, c ir.Call) Frame {
	return Frame{c.Node.Pos.Start(), check.CallName(c.Node), ir.DeclaredName(c.Func.Name), c, p}
}

// shows reports whether a plan may point to c: it is neither in a synthetic wrapper nor in a dependency.
func (fl *Flow) shows(c ir.Call) bool {
	return c.Node.Pos.Line > 0 && (Of(fl.pkg).prog.IR.Own[c.Func.Package] || c.Func.Package == fl.pkg.Types.Path())
}

// frames returns the calls of path that a plan may point to.
func (fl *Flow) frames(path []ir.Call) (list []Frame) {
	for _, c := range path {
		if fl.shows(c) {
			list = append(list, frameAt(fl.pkg, c))
		}
	}
	return list
}

// Site returns the syntax of the call, which may be in a generated file, or nil.
func (f Frame) Site() *edit.Site {
	fn, end := f.pkg.Module.FuncAt(f.Pos), f.call.Node.Pos.End()
	if fn == nil || fn.Text == nil {
		return nil
	}
	for call := range edit.All[*ast.CallExpr](fn.Syntax) {
		if at := fn.Fset.Position(call.End()); at.Line == end.Line && at.Column == end.Column {
			return fn.Enclosing(call)
		}
	}
	return nil
}

// Repetitions returns the places of the other calls that the function of f makes to the same callee.
func (f Frame) Repetitions() (places []token.Position) {
	for _, c := range f.call.Func.CallSites() {
		if c.Node.Text == f.call.Node.Text && c.Node.Pos.Start() != f.Pos {
			places = append(places, c.Node.Pos.Start())
		}
	}
	return places
}

// IsGenerated reports whether a tool has written the call.
func (f Frame) IsGenerated() bool { return Of(f.pkg).prog.IR.Generated[f.Pos.Filename] }

// IsGo reports whether the call starts a goroutine.
func (f Frame) IsGo() bool { return f.call.Node.Kind == ir.NodeGo }

// CallsValue reports whether the call is that of a function value, such as a handler that was registered.
func (f Frame) CallsValue() bool { return f.call.Node.CallsFuncValue() }

// HandlesError reports whether the call runs only after an error in its function.
func (f Frame) HandlesError() bool { return cfg.OnErrorPath([]ir.Call{f.call}) }

// HasError reports whether the call yields an error.
func (f Frame) HasError() bool { return f.call.Node.ErrResult || f.call.Node.ErrField }

// ReturnsError reports whether the function of the call is known to return an error after an outage there.
func (f Frame) ReturnsError() bool {
	return Of(f.pkg).prog.Outcomes.PropagatesOutage(f.call.Func, f.call.Node)
}

// DropsError reports whether the call yields an error, after which its function may return none.
func (f Frame) DropsError() bool {
	return f.call.Node.ErrResult && f.call.Node.Kind == ir.NodeCall && !f.ReturnsError() &&
		Of(f.pkg).prog.Outcomes.After([]ir.Call{f.call}, outcome.Fails).Succeeds() == outcome.Always
}

// InLoop reports whether the call is in a loop of its function, other than one that retries it.
func (f Frame) InLoop() bool {
	return f.call.Node.InLoop && len(cfg.RetryBlocks(f.call.Func, f.call.Node)) == 0
}

// MayBeInTx reports whether a transaction may be open at the call.
func (f Frame) MayBeInTx() bool {
	return paths.TransactionsOf(Of(f.pkg).prog.Program).MayBeOpen([]ir.Call{f.call})
}

// IteratesRecords reports whether the call runs a callback for each of the messages that were fetched.
func (f Frame) IteratesRecords() bool { return classify.IteratesRecords(f.call.Func, f.call.Node) }

// Settles reports whether the function of the call answers a request or acks a message itself.
func (f Frame) Settles() bool {
	return f.call.Func.Any(func(n *ir.Node) bool {
		return n.Response != ir.NoResponse || Of(f.pkg).ownEffects(ir.Call{Func: f.call.Func, Node: n}).Any(Settles)
	})
}

// RefusesOnError reports whether the function answers each outage at the call with an error status or a nack.
func (f Frame) RefusesOnError() bool {
	return f.HasError() && memo.Get(&Of(f.pkg).outages, f.call, Of(f.pkg).afterOutage).endsIn(answers, discards)
}

// HasOtherCaller reports whether f is in a declared function that has another call than the given one.
func (f Frame) HasOtherCaller(except Frame) bool {
	callers := Of(f.pkg).prog.Calls.Edges().Callers
	isOther := func(c ir.Call) bool { return c != except.call && c.Node.Pos.Line > 0 }
	return f.call.Func.Parent == "" && slices.ContainsFunc(callers[f.call.Func], func(c ir.Call) bool {
		if c.Node.Pos.Line == 0 { // a synthetic wrapper, as for a value's method that is called on a pointer
			return slices.ContainsFunc(callers[c.Func], isOther)
		}
		return isOther(c)
	})
}

// isInProgram reports whether a package is in the service, and in a program, of the finding.
func (fl *Flow) isInProgram(path string) bool {
	calls, home := Of(fl.pkg).prog.Calls, fl.pkg.Types.Path()
	return paths.SameService(home, path) && calls.BinariesOf(home).Intersects(calls.BinariesOf(path))
}

// OwnOutbox returns a relay of the flow's service, if it has one, and the functions that store its rows.
func (fl *Flow) OwnOutbox() (relay Relay, writers []*types.Func, ok bool) {
	q := Of(fl.pkg)
	for _, w := range q.Outbox().Writers {
		if fn := WriterFunc(fl.pkg, w); fn != nil && len(w.Relays) > 0 && fl.isInProgram(w.Package) {
			writers = append(writers, fn)
		}
	}
	i := slices.IndexFunc(q.Relays(), func(r Relay) bool { return fl.isInProgram(r.Package) })
	if i < 0 { // the relay may be a program of its own
		hasWriter := slices.ContainsFunc(writers, func(fn *types.Func) bool { return fl.uses(fn.Pkg()) })
		isNear := func(w Write) bool {
			p := fl.pkg.Module.PackageOf(w.Pos.Filename)
			return p != nil && fl.uses(p.Types)
		}
		i = slices.IndexFunc(q.Relays(), func(r Relay) bool { return hasWriter || slices.ContainsFunc(q.Writes(r.Table), isNear) })
	}
	if i < 0 {
		return Relay{}, nil, false
	}
	return q.Relays()[i], writers, true
}

// uses reports whether pkg, or a package that imports it, has the finding or one of the flow's writes.
func (fl *Flow) uses(pkg *types.Package) bool {
	sees := func(p *edit.Package) bool {
		return p != nil && (p.Types == pkg || slices.Contains(p.Types.Imports(), pkg))
	}
	return sees(fl.pkg) || slices.ContainsFunc(fl.Operations.Of(TableWrite), func(op *Operation) bool {
		return sees(fl.pkg.Module.PackageOf(op.Statement.Pos.Filename))
	})
}
