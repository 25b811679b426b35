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
//	outbox.SendWaiting()                                   // before a Close that may precede Stop
//
// The pool and the client meet at run time in the generated package, so no function has
// to see both, and no signature changes. A wrapped call behaves as before until a fix
// passes it a transaction.
//
// Tracing is flow-insensitive and does not distinguish the instances of a struct, so a client
// is wired only if each program builds it once. Where the constructor is not known, the plan
// has a note with the line to add in place of an edit.
package wire

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/token"
	"path/filepath"
	"slices"
	"sync"

	"github.com/deliverylint/deliverylint/internal/base/atomicfile"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/scaffold"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/model"
	"github.com/deliverylint/deliverylint/internal/program/producer"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// Input is an analyzed module.
type Input struct {
	Packages []*edit.Package
	// Siblings are the analyzed packages of other modules. They are only read.
	Siblings []*edit.Package
	Program  *model.Program
	// Findings are the positions of the reported publishes. If there are none and nothing
	// is wired yet, all publishes are wired.
	Findings []token.Position
	// Outbox says where the package is generated.
	Outbox scaffold.Target
	// Relays are the positions of the module's functions that drain an outbox.
	Relays []token.Position
	// Driver is a value of [scaffold.Drivers], or "" to take it from the code.
	Driver string
	// Regenerates is set if an existing outbox package will be replaced. The plan may then update the
	// edits of earlier runs to use the new package.
	Regenerates bool
}

// StartsFrom reports whether the position of f belongs in [Input.Findings].
func StartsFrom(f finding.Finding) bool {
	switch f.Category {
	case category.OutboxUncommitted, category.OutboxErrorIgnored: // the event already has its row
		return false
	}
	return f.Rule == rulename.PublishOutsideTx && !f.IsDatabaseJob
}

// A Plan holds the changes that wire a module.
type Plan struct {
	// DB and Driver name the database and its Go library. Each is "" if the code does not show it.
	DB, Driver string
	// Clients are the clients that the generated package must support.
	Clients []scaffold.Client
	// Parts are the optional parts of that package that the module needs.
	Parts scaffold.Parts
	// Uses names the functions that are generated only because the edits call them.
	Uses []string
	// Files holds the new contents of the edited files.
	Files []atomicfile.File
	// Calls maps the end of each examined call to the reason why it is not wired, or to nil.
	Calls map[token.Position]error
	// Notes describe what is left to the user.
	Notes []string
	// NeedsLines is set if a relay runs only once the user has added the lines that Notes gives.
	NeedsLines bool
}

// A planner builds a Plan, in the phases that [Survey] describes.
type planner struct {
	*module
	*editor
	prog      *model.Program
	producers *producer.Index
	plan      Plan
	// below holds the reported calls and those that they lead to.
	below []ir.Call
	// wrapped holds the client calls that are wrapped once the plan is applied.
	wrapped []*ast.CallExpr
	// stoppers holds the functions that stop the relay when they end.
	stoppers map[*ast.FuncDecl]bool
	// stopsAt holds the position at which the plan defers Stop in each of them.
	stopsAt map[*ast.FuncDecl]token.Pos
	// held holds the constructors of the pools and clients that the relay needs.
	held map[ast.Expr]bool
	// publishers maps each constructor of the module's own publishers to its new route, which is
	// the name under which the relay finds the publisher.
	publishers map[ast.Expr]string
	// named holds the main functions to which the plan adds SetProgram.
	named map[*ast.FuncDecl]bool
	// connected holds the calls that register a NATS client, and that passConnection has already examined.
	connected map[*ast.CallExpr]bool
	// search finds the calls of the module's own publishers (see own.go). It is built on first use.
	search func() *ownSearch
	// regenerates is [Input.Regenerates].
	regenerates bool
}

// NewPlan returns the changes for in. It writes nothing. It fails if the module has another
// outbox, or if no call is or can be wired.
func NewPlan(in Input) (*Plan, error) {
	plan, err := Survey(in)
	if err == nil && len(plan.Clients) == 0 {
		return nil, &NothingWiredError{plan.Notes}
	}
	return plan, err
}

// A NothingWiredError reports that no publish of a module can be wired.
type NothingWiredError struct {
	// Obstacles has a line for each publish.
	Obstacles []string
}

func (e *NothingWiredError) Error() string {
	reason := "no publish can be wired"
	if len(e.Obstacles) == 0 {
		reason = "no call of a broker client was found"
	}
	return "nothing was written, because " + reason
}

// Survey is like NewPlan, but also returns a plan that wires nothing.
//
// It works in four phases, each of which needs the result of the one before:
//
//  1. Keep the clients that earlier runs have wired, since the package is generated anew.
//  2. Wrap the client calls below the reported publishes, and register their clients.
//  3. Start a relay on the pools that are used around the wrapped calls, and stop it in time.
//  4. Choose the parts of the package that the old code and these edits need.
func Survey(in Input) (*Plan, error) {
	m := newModule(in.Packages, in.Outbox)
	if err := m.checkNoOtherOutbox(in.Relays); err != nil {
		return nil, err
	}
	p := newPlanner(m, in)
	if err := p.keepWiredClients(); err != nil {
		return nil, err
	}

	reported := p.withoutSkipping(p.withLaterPublishes(p.startingCalls(in.Findings)))
	p.below = p.reachable(reported)
	p.wrapped = p.wirePublishes()
	p.reviewEarlierWraps()
	if err := p.checkEnqueues(); err != nil && len(p.plan.Clients) > 0 {
		return nil, err
	}

	around := p.surroundings(reported)
	p.runRelays(around, in.Packages)

	p.plan.Parts = p.neededParts(around)
	p.warnOfStrandedRows()
	files, err := p.change.Files()
	if err != nil {
		return nil, err
	}
	p.plan.Files = files
	return &p.plan, nil
}

func newPlanner(m *module, in Input) *planner {
	p := &planner{
		module:      m,
		editor:      newEditor(m),
		prog:        in.Program,
		producers:   producer.Find(in.Program),
		plan:        Plan{Driver: in.Driver, Calls: map[token.Position]error{}},
		regenerates: in.Regenerates,
		stoppers:    m.deferringStop(),
		stopsAt:     map[*ast.FuncDecl]token.Pos{},
		held:        map[ast.Expr]bool{},
		publishers:  map[ast.Expr]string{},
		named:       map[*ast.FuncDecl]bool{},
		connected:   map[*ast.CallExpr]bool{},
	}
	p.search = sync.OnceValue(func() *ownSearch { return p.newOwnSearch(in) })
	return p
}

// keepWiredClients adds the clients that the module already wraps or registers to the plan.
func (p *planner) keepWiredClients() error {
	for _, c := range clients {
		if path := cmp.Or(p.wiredPath(c), p.registeredPath(c)); path != "" {
			if err := p.addClient(c, path); err != nil {
				return err
			}
		}
	}
	for _, c := range p.wiredOwnClients() {
		if err := p.addClient(c, ""); err != nil {
			return err
		}
	}
	return nil
}

// reviewEarlierWraps checks the calls that an earlier run has wrapped. If the package is
// regenerated, it also brings the set-up of their NATS connections up to date.
func (p *planner) reviewEarlierWraps() {
	for _, call := range p.byPackage[p.outbox.ImportPath] {
		if r := p.reviewWrapped(call); r != nil && r.client.isNATS() && p.regenerates {
			p.keepReconnecting(r, nil)
			p.passConnection(r)
		}
	}
}

// runRelays starts the relays for the pools among the calls around the wrapped ones. It then adapts
// the code that would get in their way: a SQLite pool that does not wait for a lock, an exit that
// skips the deferred Stop, and a Close that precedes it.
func (p *planner) runRelays(around []ir.Call, packages []*edit.Package) {
	if len(p.wrapped) > 0 {
		p.startRelays(around, p.wrapped)
	}
	p.waitForSQLite(packages)
	p.stopBeforeExits()
	p.sendBeforeCloses()
}

// neededParts returns the optional parts that the module uses already, or will after the edits and fixes.
func (p *planner) neededParts(around []ir.Call) scaffold.Parts {
	usesAsync := p.usesOutbox("Go", "AfterCommit", "AfterSend")
	return scaffold.Parts{
		Enqueue:  p.usesOutbox("Enqueue") || p.insertsRows(),
		Async:    usesAsync || slices.ContainsFunc(around, p.publishesInGoroutine),
		Programs: p.usesOutbox("SetProgram") || len(p.named) > 0,
	}
}

// insertsRows reports whether the module has its own statement that inserts into the outbox table.
// Such rows are relayed like those from Enqueue.
func (p *planner) insertsRows() bool {
	table := cmp.Or(p.outbox.Table("outbox"), "outbox")
	insertsRow := func(e *ir.Effect) bool {
		return e.Kind == catalog.OutboxWrite && e.TableID().MayBe(ir.TableNamed(table))
	}
	for _, f := range p.prog.IR.Funcs {
		for _, c := range callsOf(f) {
			if c.Node.HasEffect(insertsRow) && p.syntaxOf(c.Node) != nil {
				return true
			}
		}
	}
	return false
}

// publishesInGoroutine reports whether c starts a goroutine that a fix may run in the transaction.
func (p *planner) publishesInGoroutine(c ir.Call) bool {
	return c.Node.Kind == ir.NodeGo && p.leadsTo([]ir.Call{c}, p.wrapped)
}

// checkNoOtherOutbox fails if wiring would add a second outbox or relay.
func (m *module) checkNoOtherOutbox(relays []token.Position) error {
	if own := m.outboxCalls("NewRelay"); len(own) > 0 {
		return fmt.Errorf("%s: nothing was written, because the module already uses a relay of its own: "+
			"store the events with Enqueue, or remove this call", m.position(own[0]))
	}
	if m.usesOutbox("Start") {
		return nil // an earlier run has wired this outbox, which is now extended or regenerated
	}
	for _, relay := range relays {
		if filepath.Dir(relay.Filename) != m.outbox.Dir {
			return fmt.Errorf("%s: nothing was written, because the module already has an outbox, "+
				"whose relay is here: store the events in it. If -wire generated it, name its directory with -dir. "+
				"If this is no outbox, pass -ignore-relays", relay)
		}
	}
	return nil
}

// refuse notes why the named publish is not wired, and records the reason in [Plan.Calls] for each of calls.
func (p *planner) refuse(at token.Position, name string, reason error, calls ...*ast.CallExpr) {
	p.note(at, fmt.Sprintf("%s is not wired: %v.", name, reason))
	for _, call := range calls {
		p.plan.Calls[p.fset.Position(call.End())] = reason
	}
}

// note adds a line for the user to the plan, unless the plan has that line already.
func (p *planner) note(at token.Position, text string) {
	if line := at.String() + ": " + text; !slices.Contains(p.plan.Notes, line) {
		p.plan.Notes = append(p.plan.Notes, line)
	}
}
