package plan

import (
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// This file finds what the module already has for a repair.

// An outboxLibrary can store a message in an SQL transaction.
type outboxLibrary struct{ path, example, advice string }

var outboxLibraries = []outboxLibrary{
	{"github.com/riverqueue/river", "river", "The module uses River, which is an outbox for its own database: insert a job with InsertTx, and let its worker send the message. Jobs run in any order."},
	{"github.com/ThreeDotsLabs/watermill", "watermill", "The module uses Watermill, which has an outbox for SQL databases: publish through watermill-sql on the transaction, and run its forwarder."},
}

// pointToExisting adds the steps that name the module's outboxes or its inbox, if the finding needs one.
func (p *planner) pointToExisting() {
	if p.needsOutbox() {
		p.steps = append(p.steps, p.ownOutboxes()...)
		if lib := p.outboxLibrary(); lib != nil {
			p.step(lib.advice, "")
		}
	}
	if p.f.ClaimsByStatus() { // it needs no inbox
		return
	}
	if pkg := p.module.PackageOf(p.f.Pos.Filename); p.needsClaim() && pkg != nil && len(pkg.Inbox) > 0 {
		p.step("The module has an inbox. In its database, claim the message with "+pkg.Inbox[0].FullName()+" rather than in a new table.", "")
	}
	if p.needsClaim() && p.wiredOutbox() != nil {
		p.step("If the write is in a unit of the wired outbox, call a generated inbox.Do around its Begin, and pass on the callback's context. The two then share a transaction.", "")
	}
}

// needsOutbox reports whether the finding is about a message that is not stored yet.
func (p *planner) needsOutbox() bool {
	return slices.Contains([]string{category.AfterCommit, category.DualWrite, category.InsideTx, category.BeforeWrite}, p.f.Category)
}

// needsClaim reports whether the finding is about a repeated effect that a transaction can cover.
func (p *planner) needsClaim() bool {
	if p.f.Check != nil {
		return !p.f.Check.IsOutsideDatabase()
	}
	return p.f.Rule == rulename.MissingInbox || p.f.Rule == rulename.CheckThenAct
}

// wiredOutbox returns the package that scaffold outbox -wire has generated, or nil.
func (p *planner) wiredOutbox() *types.Package {
	for _, withTx := range p.module.Lookup("WithTx") {
		if ssax.IsWiredOutbox(withTx.Pkg()) {
			return withTx.Pkg()
		}
	}
	return nil
}

// ownOutboxes returns a step for each outbox of the finding's service or, if that has none, of the module.
func (p *planner) ownOutboxes() (steps []finding.PlanStep) {
	if wired := p.wiredOutbox(); wired != nil {
		return []finding.PlanStep{{Text: "The module has a wired outbox. A client call that it wraps stores its message if it gets the context " + wired.Name() +
			".WithTx(ctx, tx); that takes the place of Enqueue below. A call that it does not wrap is still sent at once, and needs a table and a relay of its own."}}
	}
	if len(p.module.Packages) == 0 {
		return nil
	}
	relays := facts.Of(p.module.Packages[0]).Relays()
	var own []facts.Relay
	for _, r := range relays {
		if paths.SameService(r.Package, p.f.Package) {
			own = append(own, r)
		}
	}
	if len(own) > 0 {
		relays = own
	}
	for _, relay := range relays {
		steps = append(steps, finding.PlanStep{Pos: relay.Pos, Text: "The module has an outbox, " + relay.Table +
			", whose relay is here. Use it if it is in the database of the write, and make sure that the relay sends the same message to the same place."})
	}
	return steps
}

// outboxLibrary returns the first of outboxLibraries that the module imports, or nil.
func (p *planner) outboxLibrary() *outboxLibrary {
	if p.store().isNoSQL {
		return nil
	}
	for i, lib := range outboxLibraries {
		if p.module.Imports(lib.path) {
			return &outboxLibraries[i]
		}
	}
	return nil
}
