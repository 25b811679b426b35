package missinginbox

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/category"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// Name is the rule's name.
const Name = "missinginbox"

// The categories.
const (
	noDedupe    = category.NoDedupe
	unstableKey = category.UnstableKey
)

// candidate is a write on one call chain that a redelivery may repeat.
type candidate struct {
	chain  paths.Chain
	repeat store.Repeat
	// level is the index in the chain of the function that provides the statement.
	level int
	// retried reports whether a retry loop, rather than a redelivery, repeats the
	// write.
	retried bool
}

// category returns the category of the finding.
func (s *candidate) category() string {
	if s.repeat.Kind == store.RepeatKey {
		return unstableKey
	}
	return noDedupe
}

// site returns the call that the finding points at.
func (s *candidate) site() paths.Frame {
	if s.retried {
		return s.effect()
	}
	return s.chain.Site(s.level)
}

func (s *candidate) effect() paths.Frame { return s.chain.Path[len(s.chain.Path)-1] }

// Run gives a verdict to every write that a handler reaches, and reports inserts
// whose key changes in a retry loop.
func Run(pass *check.Pass) {
	c := &checker{pass: pass, guards: guard.NewFinder(pass.Prog.Program)}
	c.guards.EachWrite(c.checkWrite)
	for _, symbol := range pass.Prog.IR.Order {
		if f := pass.Prog.IR.Funcs[symbol]; !f.Test {
			c.checkRetries(f)
		}
	}
}

type checker struct {
	pass   *check.Pass
	guards *guard.Finder
}

// A group holds the outcome of the call chains to a write that share a site and a handler.
type group struct {
	site check.Site
	// violation is the chain to report, if any.
	violation *candidate
	// guarded and unguarded report whether there is such a chain to a non-idempotent write.
	guarded, unguarded bool
}

func (c *checker) checkWrite(f *ir.Func, n *ir.Node, e *ir.Effect) {
	var groups []*group
	for _, chain := range c.pass.ChainsTo(c.guards.Chains, paths.Frame{Func: f, Node: n}, e) {
		effects, level := chain.Effects(e)
		if !check.MayWrite(e, effects) {
			continue
		}
		s := &candidate{chain: chain, level: level}
		site := check.Site{Kind: verdict.Write, At: s.site(), Calls: chain.Path}
		i := slices.IndexFunc(groups, func(g *group) bool {
			return g.site.At.Node == site.At.Node && g.site.Calls[0].Func == chain.Path[0].Func
		})
		if i < 0 {
			i, groups = len(groups), append(groups, &group{site: site})
		}
		if why := c.checkChain(groups[i], s, effects); why.IsValid() {
			c.pass.Add(site, why)
		}
	}
	for _, g := range groups {
		if g.violation != nil {
			c.report(g.violation)
		} else if g.unguarded {
			c.pass.Add(g.site, verdict.PossibleGuard.With("only some call chains are guarded"))
		}
	}
}

// checkChain adds one chain to g and returns the reason why it is no violation, if
// any. A guarded chain may be the only feasible one, so it overrides an unguarded
// chain unless every call of that chain has a single callee.
func (c *checker) checkChain(g *group, s *candidate, effects []ir.Effect) verdict.Reason {
	if !paths.Redelivered(&s.chain.Handler) {
		return c.withoutRedelivery(s.chain, effects)
	}
	if g.violation != nil && g.guarded {
		return verdict.Reason{}
	}
	repeat, why := c.firstRepeat(&s.chain, effects)
	if repeat == nil {
		return c.guards.ConfirmDuplicateGuard(s.chain, why)
	}
	if why := c.guards.AtomicDuplicateGuard(&s.chain); why.IsValid() {
		g.guarded = true
		if g.violation != nil && !c.guards.IsCertain(&g.violation.chain) {
			g.violation = nil
		}
		return why
	}
	g.unguarded = true
	if g.violation == nil && (!g.guarded || c.guards.IsCertain(&s.chain)) {
		s.repeat, g.violation = *repeat, s
	}
	return verdict.Reason{}
}

// withoutRedelivery assesses a chain whose handler is not known to see duplicates.
func (c *checker) withoutRedelivery(chain paths.Chain, effects []ir.Effect) verdict.Reason {
	h := chain.Handler
	if h.OnError == ir.Drop && !h.Cumulative {
		return verdict.NotRedelivered.With(h.Broker)
	}
	repeat, why := c.firstRepeat(&chain, effects)
	if repeat != nil {
		why = verdict.AutoAckReplay.With(h.Broker)
		if h.Ack == "" {
			why = verdict.AckModeUnresolved.With(chain.Path[0].Func.Name)
		}
	}
	return c.guards.ConfirmDuplicateGuard(chain, why)
}

// firstRepeat returns the first of the effects that a redelivery applies again. If
// there is none, it returns the weakest of the reasons.
func (c *checker) firstRepeat(chain *paths.Chain, effects []ir.Effect) (*store.Repeat, verdict.Reason) {
	if len(effects) == 0 {
		return nil, verdict.SQLUnresolved.Reason()
	}
	var all verdict.Result
	for i := range effects {
		e := &effects[i]
		if e.Kind == catalog.OutboxWrite && chain.Handler.Discovery != handlers.ByWebhook {
			all.Add(verdict.DuplicateEvent.With(e.Table))
			continue
		}
		repeat, why := c.pass.Prog.Store.RepeatOf(e, chain)
		if repeat != nil {
			return repeat, verdict.Reason{}
		}
		all.Add(why)
		if why.Code == verdict.Idempotent {
			all.Add(readModifyWrite(chain, e))
		}
	}
	return nil, all.Reasons[0]
}

// readModifyWrite returns a reason if e computes a column from one that it also changes.
func readModifyWrite(chain *paths.Chain, e *ir.Effect) verdict.Reason {
	if e.Statement == nil {
		return verdict.Reason{}
	}
	isChanged := func(r valueflow.Read) bool {
		return r.Table == e.Table && (r.Field == "" || slices.ContainsFunc(e.Statement.Set, func(c sqltext.Column) bool { return store.SameColumn(r.Field, c.Name) }))
	}
	for _, column := range e.Statement.Set {
		value := e.LineageOf(column)
		if column.From != sqltext.FromParam || !slices.ContainsFunc(chain.Reads(value), isChanged) {
			continue
		}
		// A loaded entity is harmless if none of its fields is assigned a stored value.
		fields, _ := chain.Parts(value)
		if len(fields) == 0 && !store.IsUnchanged(column.Name, value, chain) || slices.ContainsFunc(fields, func(x valueflow.Assignment) bool { return x.From.Has(ir.FromStored) }) {
			return verdict.ReadModifyWrite.With(column.Name)
		}
	}
	return verdict.Reason{}
}

// checkRetries checks the inserts that f retries with a newly generated key.
func (c *checker) checkRetries(f *ir.Func) {
	for _, r := range c.guards.Retries(f) {
		column := r.RegeneratedKey()
		if column == "" {
			continue
		}
		s := &candidate{chain: paths.Chain{Path: r.Path}, level: len(r.Path) - 1, retried: true}
		s.repeat = store.Repeat{Kind: store.RepeatKey, Table: r.Effect.Table, Column: column}
		if why := r.DuplicateGuard(); why.IsValid() {
			c.pass.Add(check.Site{Kind: verdict.Write, At: s.site(), Calls: r.Path}, why)
		} else {
			c.report(s)
		}
	}
}

func (c *checker) report(s *candidate) {
	site := check.Site{Kind: verdict.Write, At: s.site(), Calls: s.chain.Path}
	if m := guard.AuditLogName(s.chain.Path); m.OK() && s.repeat.Kind != store.RepeatKey {
		c.pass.Add(site, m.Reason(verdict.AuxiliaryName))
	} else {
		c.pass.Report(site, newFinding(s))
	}
}
