// Package wire connects a generated outbox to the code of a module.
//
// It starts from the publishes that publishoutsidetx reports and follows the call graph
// down to the calls of a broker client. It then traces each client, and the handles of the
// nearby database calls, back to the expressions that construct them, and inserts:
//
//	outbox.WrapSarama(ctx, route, producer).SendMessage(m) // around the client call
//	outbox.UseSarama(route, addrs, config)                 // after the client's constructor
//	outbox.Start(db)                                       // after the pool's constructor
//	defer outbox.Stop()                                    // where the pool is closed, or in main
//
// The pool and the client meet at run time in the generated package, so no function has
// to see both, and no signature changes. A wrapped call behaves as before until a fix
// passes it a transaction.
//
// Tracing is flow-insensitive and does not distinguish the instances of a struct. Where it
// is inconclusive, the plan has a note with the line to add in place of an edit.
package wire

import (
	"fmt"
	"go/ast"
	"go/token"
	"maps"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/atomicfile"
	"github.com/deliverylint/deliverylint/internal/fix/scaffold"
	"github.com/deliverylint/deliverylint/internal/front/load"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/program/model"
	"github.com/deliverylint/deliverylint/internal/program/producer"
)

// Input is an analyzed module.
type Input struct {
	Loaded  *load.Result
	Program *model.Program
	// Findings are the positions of the reported publishes. If there are none and nothing
	// is wired yet, all publishes are wired.
	Findings []token.Position
	Outbox   scaffold.Target
	// Driver is a value of [scaffold.Drivers], or "" to take it from the code.
	Driver string
}

// A Plan holds the changes that wire a module.
type Plan struct {
	// DB and Driver are "" if the code does not tell.
	DB, Driver string
	// Clients are the clients that the generated package must support.
	Clients []scaffold.Client
	Files   []atomicfile.File
	// Notes describe what is left to the user.
	Notes []string
}

// A planner builds a Plan.
type planner struct {
	*module
	*editor
	prog      *model.Program
	producers *producer.Index
	plan      Plan
}

// NewPlan returns the changes for in. It writes nothing.
func NewPlan(in Input) (*Plan, error) {
	m := newModule(in.Loaded, in.Outbox)
	if own := m.outboxCalls("NewRelay"); len(own) > 0 {
		return nil, fmt.Errorf("%s: this relay would send the wired messages through the wrong publisher: remove it, or wire by hand", m.position(own[0]))
	}
	p := &planner{module: m, editor: newEditor(m), prog: in.Program, producers: producer.Find(in.Program), plan: Plan{Driver: in.Driver}}
	for _, c := range clients {
		if path := m.wiredPath(c); path != "" {
			if err := p.addClient(c, path); err != nil {
				return nil, err
			}
		}
	}
	reported := p.withLaterPublishes(p.reportedCalls(in.Findings))
	if publishes := p.wirePublishes(p.reachable(reported)); len(publishes) > 0 {
		p.startRelays(p.surroundings(reported, publishes), publishes)
	} else if len(m.outboxCalls("Start")) == 0 {
		p.plan.Notes = append(p.plan.Notes, fmt.Sprintf(nothingWired, in.Outbox.Package))
	}
	p.plan.Files = p.changedFiles()
	return &p.plan, nil
}

const nothingWired = `No client call was wired. To use the outbox with a publisher of your own, call
%[1]s.Enqueue in each transaction and add this to main:
    go %[1]s.NewRelay(db, %[1]s.PublisherFunc(func(ctx context.Context, m %[1]s.Message) error {
        return publisher.Publish(ctx, m.Topic, m.Key, m.Payload) // must wait for the broker
    })).Run(ctx)`

func (p *planner) note(at token.Position, text string) {
	if text = at.String() + ": " + text; !slices.Contains(p.plan.Notes, text) {
		p.plan.Notes = append(p.plan.Notes, text)
	}
}

// reportedCalls returns the calls at the positions of the findings.
func (p *planner) reportedCalls(findings []token.Position) []ir.Call {
	var reported, publishes []ir.Call
	for _, symbol := range p.prog.IR.Order {
		for _, c := range callsOf(p.prog.IR.Funcs[symbol]) {
			if slices.Contains(findings, c.Node.Pos.Start()) {
				reported = append(reported, c)
			} else if p.isPublish(c) && p.syntaxOf(c.Node) != nil {
				publishes = append(publishes, c)
			}
		}
	}
	if len(reported) == 0 && !slices.ContainsFunc(publishes, func(c ir.Call) bool { return c.Node.Intercept != nil }) {
		return publishes
	}
	return reported
}

// withLaterPublishes adds the publishing calls that follow each reported one in its
// function. Some are reported only after the first has been fixed.
func (p *planner) withLaterPublishes(reported []ir.Call) []ir.Call {
	calls := slices.Clone(reported)
	for _, first := range reported {
		for _, c := range callsOf(first.Func) {
			if c.Node.Pos.Line > first.Node.Pos.Line && !slices.Contains(calls, c) && slices.ContainsFunc(p.reachable([]ir.Call{c}), p.isPublish) {
				calls = append(calls, c)
			}
		}
	}
	return calls
}

// surroundings returns the calls that run in the same functions as those reported calls that
// lead to one of the publishes.
func (p *planner) surroundings(reported []ir.Call, publishes []*ast.CallExpr) []ir.Call {
	var calls []ir.Call
	for _, c := range reported {
		if slices.ContainsFunc(p.reachable([]ir.Call{c}), func(c ir.Call) bool { return slices.Contains(publishes, p.syntaxOf(c.Node)) }) {
			calls = append(calls, callsOf(p.prog.IR.Outermost(c.Func))...)
		}
	}
	return p.reachable(calls)
}

func callsOf(f *ir.Func) []ir.Call {
	if f == nil || f.Test {
		return nil
	}
	var calls []ir.Call
	for _, n := range f.Nodes {
		if n != nil {
			calls = append(calls, ir.Call{Func: f, Node: n})
		}
	}
	return calls
}

// reachable returns the calls in work and those that they lead to, outside the outbox.
func (p *planner) reachable(work []ir.Call) []ir.Call {
	var calls []ir.Call
	seen := map[*ir.Node]bool{}
	for work = slices.Clone(work); len(work) > 0; work = work[1:] {
		c := work[0]
		if seen[c.Node] || c.Func.Package == p.outbox.ImportPath {
			continue
		}
		seen[c.Node], calls = true, append(calls, c)
		var callees []string
		// A callback is reached from the call that passes it, not from the helper that runs it.
		if c.Node.Dynamic == nil || c.Node.Dynamic.Kind != ir.ValueParam {
			callees = slices.Clone(p.prog.Calls.PossibleCallees(c.Func, c.Node))
		}
		for _, arg := range c.Node.Args {
			callees = append(callees, p.prog.Calls.DirectFuncs(arg, c.Func.Symbol)...)
		}
		for _, symbol := range callees {
			work = append(work, callsOf(p.prog.IR.Funcs[symbol])...)
		}
	}
	return calls
}

// sorted returns the expressions of a set in source order.
func (m *module) sorted(set map[ast.Expr]bool) []ast.Expr {
	return slices.SortedFunc(maps.Keys(set), func(a, b ast.Expr) int { return int(m.cursor(a).Index() - m.cursor(b).Index()) })
}
