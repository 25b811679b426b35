package poisonretry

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
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/result/category"
)

// Name is the rule's name.
const Name = "poisonretry"

// Run gives a verdict to every requeue, retry loop and republished message in a handler.
func Run(pass *check.Pass) {
	c := newChecker(pass)
	for f := range c.prog.IR.All() {
		if !c.prog.Handlers.Reaches(f.Symbol) && f.Message < 0 {
			continue
		}
		for n := range f.All() {
			switch at := (ir.Call{Func: f, Node: n}); {
			case requeues(at):
				c.eachChain(at, c.checkRequeue)
			case !n.IsCall():
			case slices.ContainsFunc(c.prog.Recovery.EffectsOf(at), func(e ir.Effect) bool { return e.Kind == catalog.Publish }):
				c.eachChain(at, c.checkRepublish)
			case len(cfg.RetryBlocks(f, n)) > 0 && !summary.CallReaches(c.prog.Summary, n, ir.Receives) && c.guards.From.OfArgs(f, n).Has(ir.FromMessage):
				c.checkLoop(at)
			}
		}
	}
}

type checker struct {
	pass   *check.Pass
	prog   *engine.Result
	guards *guard.Finder
	// terminations finds the calls that reject a message for good.
	terminations *check.Probe
}

func newChecker(pass *check.Pass) *checker {
	return &checker{pass: pass, prog: pass.Prog, guards: guard.NewFinder(pass.Prog.Program), terminations: pass.NewProbe(termination)}
}

// eachChain visits the chains from handlers to at, or at alone if there are none.
func (c *checker) eachChain(at ir.Call, visit func(*paths.Chain)) {
	chains := c.guards.To(at.Func, at.Node)
	if len(chains) == 0 {
		chains = append(chains, *c.guards.FromFrames([]ir.Call{at}))
	}
	for _, chain := range chains {
		visit(&chain)
	}
}

// requeues reports whether a call or return statement may ask for a redelivery.
func requeues(at ir.Call) bool {
	n := at.Node
	if n.Kind == ir.NodeReturn {
		return slices.ContainsFunc(at.Func.RetryOptions, func(o ir.RetryOption) bool { return o.Purpose == catalog.RequeueResult && o.Pos == n.Pos })
	}
	return n.Entry != nil && n.Entry.OnError != ir.Drop && n.Entry.OnError != ir.Skip &&
		n.HasEffect(func(e *ir.Effect) bool { return e.Kind == catalog.Requeue || e.Kind == catalog.Nack && !e.Drops })
}

func (c *checker) checkRequeue(chain *paths.Chain) {
	leaf := chain.Path[len(chain.Path)-1].Node
	t := c.triggerOf(chain)
	if leaf.Mode().Lease && !t.onFailure {
		return // it extends the deadline
	}
	if e := leaf.Entry; e != nil && e.Requeue >= 0 {
		flag := leaf.ArgumentLineage(ir.LineageRef{Index: e.Requeue + ir.Btoi(leaf.Recv)})
		values := chain.Consts(flag)
		if from := chain.Sources(flag); from != ir.FromConst || len(values) != 1 {
			t.conditional, t.onMessage = true, t.onMessage || from.Has(ir.FromMessage)
		} else if values[0] == "false" {
			return
		}
	}
	policy := c.prog.Recovery.RetryPolicy(chain.Path[0].Func)
	if policy.Limit.IsSafe() && !isCounted(leaf, policy.Broker) {
		policy.Limit = verdict.BrokerSettings.With("in recent versions, this requeue does not count toward the delivery limit")
	}
	c.checkBound(chain, t, policy.Limit, "requeues")
}

// isCounted reports whether the broker counts a requeue toward its delivery limit.
func isCounted(requeue *ir.Node, broker string) bool {
	methods := catalog.RedeliveryOf(broker).Counted
	return len(methods) == 0 || requeue.Entry != nil && slices.Contains(methods, requeue.Entry.Symbol.Name)
}

// checkBound reports a retry that neither the code nor the broker limits. The broker's part
// is given by limit.
func (c *checker) checkBound(chain *paths.Chain, t trigger, limit verdict.Reason, verb string) {
	site := check.Site{Kind: verdict.Retry, At: chain.Path[t.level], Calls: chain.Path}
	var counter verdict.Reason
	for _, l := range chain.Path {
		counter = cmp.Or(counter, c.prog.Recovery.AttemptTest(l.Func))
	}
	failed, undecodable := c.permanentFailure(t)
	switch {
	case limit.IsSafe():
		c.pass.Add(site, limit)
	case t.onShutdown:
		c.pass.Add(site, verdict.ShutdownRequeue.Reason())
	case counter.IsSafe() && t.onMessage, counter.IsValid() && !counter.IsSafe() && !undecodable:
		c.pass.Add(site, counter)
	case limit.IsValid():
		c.pass.Add(site, limit)
	case t.conditional || failed == nil || counter.IsValid() && !undecodable:
		c.pass.Add(site, verdict.ConditionalRetry.Reason())
	default:
		failure, at := "fails", site.At.Node
		if undecodable {
			failure = "cannot decode the message"
		}
		f := c.pass.Warn(site, category.Unbounded, fmt.Sprintf("%s %s the message whenever %s fails (%s), with no limit or dead letter: a bad message is retried forever",
			cmp.Or(at.Text, "return"), verb, failed.Text, check.Place(site.At.Func, failed.Pos)), check.Step(failed, failure), check.Step(at, verb+" the message"))
		if f != nil {
			f.Undecodable = undecodable
		}
	}
}

// checkLoop checks a loop that repeats the call at until it succeeds.
func (c *checker) checkLoop(at ir.Call) {
	f, site := at.Func, check.Site{Kind: verdict.Retry, At: at}
	head := cfg.InnermostLoop(f, f.BlockOf(at.Node))
	for i, b := range f.Blocks {
		if !cfg.InLoop(f, i, head) {
			continue
		}
		if cfg.HasNode(f, i, isReceive) {
			return // each iteration has another message
		}
		exits := slices.ContainsFunc(b.Succs, func(to int) bool {
			// A select without a default ends in a block that only panics.
			return !cfg.InLoop(f, to, head) && len(f.Blocks[to].Succs)+len(f.Blocks[to].Nodes) > 0
		})
		onSuccess := b.If.TestsErrorOf(at.Node) && !classifiesError(&b)
		if exits && !onSuccess && !testsShutdown(f, &b) {
			return // the loop can give up
		}
	}
	if failed, _ := c.permanentFailure(trigger{causes: []ir.Call{at}}); failed == nil {
		c.pass.Add(site, verdict.ConditionalRetry.Reason())
		return
	}
	c.pass.Warn(site, category.Unbounded, at.Node.Text+" is repeated until it succeeds, with no limit or dead letter: a bad message blocks the consumer forever",
		check.Step(at.Node, "fails in every iteration"))
}
