package effectunkeyed

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/program/model"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/query/recovery"
	"github.com/deliverylint/deliverylint/internal/result/category"
)

// Name is the rule's name.
const Name = "effectunkeyed"

// Run gives a verdict to every external call that a handler or a transaction may repeat.
func Run(pass *check.Pass) {
	c := newChecker(pass)
	c.checkTransactions()
	for f := range c.prog.IR.All() {
		if !c.prog.Handlers.Reaches(f.Symbol) {
			continue
		}
		for n := range f.Calls() {
			at := ir.Call{Func: f, Node: n}
			if c.isExternal(at) {
				c.eachChain(at, c.checkHandler)
				continue
			}
			if len(f.RetryOptions) > 0 && c.publishes(n) {
				c.eachChain(at, c.checkCommand)
			}
			if c.hasMessageKeys && n.HasEffect(func(e *ir.Effect) bool { return e.Kind == catalog.Publish }) {
				c.eachChain(at, c.checkMessageKey)
			}
		}
	}
}

type checker struct {
	pass   *check.Pass
	prog   *engine.Result
	guards *guard.Finder
	checks *guard.Checks
	// hasMessageKeys reports whether the program sets a key by which a broker drops duplicates.
	hasMessageKeys bool
}

func newChecker(pass *check.Pass) *checker {
	c := &checker{pass: pass, prog: pass.Prog, guards: guard.NewFinder(pass.Prog.Program), checks: guard.NewChecks(pass.Prog.Program)}
	for f := range c.prog.IR.All() {
		c.hasMessageKeys = c.hasMessageKeys || slices.ContainsFunc(f.RetryOptions, isMessageKey)
	}
	return c
}

func isMessageKey(o ir.RetryOption) bool { return o.Purpose == catalog.MessageKey }

func (c *checker) isExternal(at ir.Call) bool {
	return slices.ContainsFunc(c.prog.Recovery.EffectsOf(at), func(e ir.Effect) bool { return e.Kind == catalog.SideEffect && !e.ByName }) || c.isGeneratedPost(at.Node)
}

// isGeneratedPost reports whether n is a POST of an OpenAPI client whose source was not read.
func (c *checker) isGeneratedPost(n *ir.Node) bool {
	return n.Entry == nil && heuristic.GeneratedPost.Matches(n.Text) && !c.callsOut(n)
}

func (c *checker) eachChain(at ir.Call, visit func(*paths.Chain)) {
	chains, exceeded := c.guards.Search(at.Func, at.Node)
	if exceeded != 0 {
		c.pass.Add(check.Site{Kind: verdict.ExternalCall, At: at}, verdict.Reached(exceeded, at.Func.Name))
	}
	for _, chain := range chains {
		if chain.Handler.Discovery != handlers.ByLoop || len(chain.Handler.Messages) > 0 || chain.Path[0].Node.InLoop { // not the consumer's setup
			visit(&chain)
		}
	}
}

func (c *checker) checkHandler(chain *paths.Chain) {
	x := c.newCall(chain, 0)
	why, key := x.protection()
	if !why.IsSafe() && !isRedelivered(&chain.Handler) {
		why = withoutRedelivery(chain)
	}
	if why.IsValid() {
		x.add(why)
		return
	}
	handles := check.Step(chain.Path[0].Node, "runs for each delivery")
	guarded := cmp.Or(c.guards.DuplicateGuard(chain), x.opaqueGuard())
	before, after := x.writesAround()
	switch {
	case guarded.Code == verdict.DeclaredGuard, guarded.IsSafe() && guarded.Code != verdict.StoredStateCheck && before != nil && after == nil:
		c.pass.Add(x.site, guarded)
	case guarded.IsValid() && (before != nil || after == nil):
		c.pass.Add(x.site, verdict.PossibleGuard.With(guarded.Detail).At(guarded.Pos))
	case key != nil:
		x.reportKey(key, "redelivery")
	case guarded.IsValid():
		x.report(category.BeforeRecord, fmt.Sprintf("before %s records it (%s): a crash in between repeats it", after.Text, check.Place(x.site.At.Func, after.Pos)), handles)
	default:
		x.report(category.NoIdempotencyKey, "in handler "+c.prog.IR.Outermost(chain.Path[0].Func).Name+": a redelivery repeats it", handles)
	}
}

// isRedelivered reports whether h may receive a message again after it has started on it.
func isRedelivered(h *handlers.Handler) bool {
	return paths.Redelivered(h) && !h.ModeCall.Node.Mode().CommitsFirst
}

func withoutRedelivery(chain *paths.Chain) verdict.Reason {
	if h := chain.Handler; h.Ack == ir.AckNone || h.Ack == ir.AckAuto && h.OnError == ir.Drop && !h.MayRepeat {
		return verdict.NotRedelivered.With(h.Broker)
	} else if h.Ack != "" {
		return h.Delivery(verdict.AtMostOnce, chain.Path[0].Func)
	}
	return verdict.AckModeUnresolved.With(chain.Path[0].Func.Name)
}

// checkCommand reports a publish whose message gets a new idempotency key in each delivery,
// which defeats the deduplication of whoever acts on it.
func (c *checker) checkCommand(chain *paths.Chain) {
	at := chain.Path[len(chain.Path)-1]
	for _, key := range at.Func.RetryOptions {
		inMessage := slices.ContainsFunc(at.Node.ArgLineage, func(arg *ir.Lineage) bool {
			return slices.Contains(arg.FieldNames(), key.Name) && isGenerated(chain.Sources(arg.Field(key.Name)))
		})
		if key.Purpose != catalog.IdempotencyKey || !inMessage || !belongsTo(key, at, c.publishes) || !isRedelivered(&chain.Handler) {
			continue
		}
		c.reportPublish(chain, &key)
	}
}

// checkMessageKey reports a publish that gets a new key in each delivery, if the broker drops duplicates by that key.
// An example is asynq.TaskID. It is not reported if another option may override it, if it is stored, or if the module
// has the task's handler.
func (c *checker) checkMessageKey(chain *paths.Chain) {
	x := &call{checker: c, Chain: chain, level: len(chain.Path) - 1}
	key, path := x.findOption(catalog.MessageKey, c.publishes)
	if key == nil || key.ByName || !isGenerated(x.Tracer.At(path, key.Value)) || !isRedelivered(&chain.Handler) {
		return
	}
	doubt := func(detail string) {
		c.pass.Add(check.Site{Kind: verdict.ExternalCall, At: chain.Path[x.level], Calls: chain.Path}, verdict.PossibleGuard.With(detail))
	}
	switch {
	case c.hasOtherMessageKey(slices.Concat(chain.Path, path), key):
	case x.storesKey(key, path):
		doubt("the new " + key.Name + " is stored, and may replace that of an earlier attempt")
	case x.isHandledInModule():
		doubt("the task's handler, which is checked by itself")
	default:
		c.reportPublish(chain, key)
	}
}

// hasOtherMessageKey reports whether a function of the calls, or a helper that makes one of their arguments, sets a
// further key. That may override key, or drop the duplicate itself.
func (c *checker) hasOtherMessageKey(calls []ir.Call, key *ir.RetryOption) bool {
	isOther := func(o ir.RetryOption) bool { return isMessageKey(o) && o.Pos != key.Pos }
	setsOther := func(f *ir.Func) bool { return slices.ContainsFunc(f.RetryOptions, isOther) }
	for _, at := range calls {
		if setsOther(at.Func) {
			return true
		}
		for n := range at.Func.Calls() {
			if at.Node != nil && at.Node.UsesResultOf(n) && cfg.Reaches(setsOther, c.prog.Recovery.Helpers, c.guards.Callees(at.Func, n)...) {
				return true
			}
		}
	}
	return false
}

// storesKey reports whether a write on the chain gets a value from the generator of key, which path leads to.
func (x *call) storesKey(key *ir.RetryOption, path []ir.Call) bool {
	generators := x.Tracer.NondeterminismAt(path, key.Value)
	for _, at := range x.Path {
		holdsKey := func(arg *ir.Lineage) bool {
			return slices.ContainsFunc(x.UpTo(at.Func).Fresh(arg), func(name string) bool { return slices.Contains(generators, name) })
		}
		for n := range at.Func.Calls() {
			if n != at.Node && summary.CallReaches(x.prog.Summary, n, ir.Writes) && slices.ContainsFunc(n.ArgLineage, holdsKey) {
				return true
			}
		}
	}
	return false
}

// isHandledInModule reports whether the module has a handler for the message of the publish. Whether a
// duplicate does harm is then a question about the effects of that handler.
func (x *call) isHandledInModule() bool {
	for _, sent := range model.PublishTopics(x.Tracer, x.Path) {
		takes := func(taken ir.Text) bool {
			_, isKnown := taken.Const()
			return isKnown && taken.MayEqual(sent)
		}
		for symbol := range x.prog.Handlers.AllRoots() {
			if slices.ContainsFunc(x.prog.HandlerTopics(symbol), takes) {
				return true
			}
		}
	}
	return false
}

func (c *checker) publishes(n *ir.Node) bool {
	return summary.CallReaches(c.prog.Summary, n, ir.Publishes)
}

// reportPublish reports the last call of a chain for its key, unless a duplicate may not get there.
func (c *checker) reportPublish(chain *paths.Chain, key *ir.RetryOption) {
	level := len(chain.Path) - 1
	x := &call{checker: c, Chain: chain, level: level, site: check.Site{Kind: verdict.ExternalCall, At: chain.Path[level], Calls: chain.Path}, action: "publishes a command"}
	if why := c.guards.DuplicateGuard(chain); why.IsValid() && why.Code != verdict.StoredStateCheck && why.Code != verdict.PossibleGuard {
		c.pass.Add(x.site, verdict.PossibleGuard.With(why.Detail).At(why.Pos))
	} else {
		x.reportKey(key, "redelivery")
	}
}

// inTransaction pairs an external call with the commit of a transaction that was open
// during it and has written.
type inTransaction struct {
	// skip holds the library calls that have been checked.
	skip map[*ir.Node]bool
}

// The bits of a transaction.
const (
	called paths.Bits = 1 << iota
	wrote
)

func (inTransaction) Options() paths.Options {
	return paths.Options{}
}

func (r inTransaction) Handle(p *paths.Path, ev paths.Event) {
	switch {
	case ev.Kind == paths.Committed && p.Txs[ev.Tx].Has(wrote):
		p.Pair(category.BeforeCommit, ev.Tx, called, true)
	case ev.Kind != paths.Applied:
	case paths.IsWrite(ev.Effect) && ev.Tx >= 0:
		p.SetTx(ev.Tx, wrote)
	case ev.Effect.Kind == catalog.SideEffect && !ev.Effect.ByName && len(p.Txs) > 0 && !ev.Async && !r.skip[ev.Node]:
		p.SetTx(len(p.Txs)-1, called)
	}
}

// checkTransactions checks the external calls in transactions. A walk finds only the first
// on each path, so it is repeated without those found so far.
func (c *checker) checkTransactions() {
	roots := slices.DeleteFunc(slices.Clone(c.prog.IR.Order), func(symbol string) bool {
		f := c.prog.IR.Funcs[symbol]
		return !c.prog.Summary.Reach(symbol).Has(ir.Transacts) || !c.pass.IsOwn(f) || !f.Any(c.callsOut)
	})
	for rule := (inTransaction{map[*ir.Node]bool{}}); len(roots) > 0; {
		candidates := c.pass.NewWalker(rule).WalkFunc(roots...)
		roots = nil
		checked := len(rule.skip)
		for _, s := range candidates {
			c.checkTransaction(&s)
			rule.skip[s.First.Leaf()], roots = true, append(roots, s.Func.Symbol)
		}
		if len(rule.skip) == checked {
			break
		}
	}
}

func (c *checker) checkTransaction(s *paths.Candidate) {
	x := c.newCall(c.guards.FromFrames(s.First.Path), s.Depth())
	why, key := x.protection()
	commit := s.Second.Node()
	retries := s.Second.Leaf().Entry != nil && s.Second.Leaf().Entry.Retries
	switch {
	case why.IsValid():
		x.add(why)
	case slices.ContainsFunc(c.prog.Recovery.Relays(), func(r *recovery.Relay) bool { return paths.OnPath(s.First.Path, r.Func) }):
		c.pass.Add(x.site, verdict.RelayUnresolved.With("a relay sends at least once, and the receiver may drop duplicates"))
	case key != nil && retries && !slices.ContainsFunc(x.Path[1:], func(l ir.Call) bool { return slices.Contains(x.generators, l.Func.Symbol) }):
		c.pass.Add(x.site, verdict.StableKey.With("generated before the transaction").At(key.Pos.Start()))
	case key != nil && retries:
		x.reportKey(key, "retry")
	case key != nil:
		c.pass.Add(x.site, verdict.ValueUnresolved.With("a retry may or may not reuse "+key.Name))
	default:
		x.report(category.BeforeCommit, fmt.Sprintf("before %s commits (%s): a retry after a rollback repeats it", commit.Text, check.Place(x.site.At.Func, commit.Pos)))
	}
}
