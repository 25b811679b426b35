package settlement

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file asks what becomes of a message whose work is cut short by the end of a context. That says
// nothing about the message, so it must come again, as after any other outage:
//
//	if errors.Is(err, context.Canceled) { m.Ack(); return } // lost
//	if ctx.Err() != nil { m.Term(); return }                // lost
//	if ctx.Err() != nil { return }                          // kept, since nothing settles it

// ContextEnds lists the ways in which a context ends.
var ContextEnds = [...]outcome.ErrorKind{outcome.Timeout, outcome.Shutdown}

// NameOf returns a noun phrase for one of the [ContextEnds].
func NameOf(end outcome.ErrorKind) string {
	if end == outcome.Timeout {
		return "a timeout"
	}
	return "a shutdown"
}

// A ContextEnd is what becomes of a message if a call fails because its context has ended.
type ContextEnd struct {
	// Fate is Redelivered if the code keeps the message or a copy. It is Acknowledged or Discarded
	// only if every path loses it, and otherwise Unknown.
	Fate Fate
	// IsShown reports whether there is evidence for such a loss: the call gets a context that can end in this way,
	// and no condition spares the message. Any condition may be a flag that a shutdown sets.
	IsShown bool
	// At leads to the call that acknowledges the message, if any.
	At []ir.Call
	// IsSingledOut reports whether the message is acknowledged although an error that no test names keeps it.
	IsSingledOut bool
}

// A contextQuestion identifies a cached [ContextEnd].
type contextQuestion struct {
	path string // see PathKey
	end  outcome.ErrorKind
}

// AtContextEnd returns what becomes of the message if the last call of path fails by one of the [ContextEnds].
// The code is evaluated again only if it may tell that from other failures.
func (c *Evaluator) AtContextEnd(path []ir.Call, end outcome.ErrorKind) ContextEnd {
	return memo.Get(&c.contextEnds, contextQuestion{PathKey(path), end}, func(contextQuestion) ContextEnd {
		s := c.Of(paths.Witness{Path: path}, outcome.Fails)
		if !s.mayTellContextEnd {
			return ContextEnd{Fate: keptOrUnknown(s)}
		}
		route := c.FromSettler(path)
		s = c.evaluateApart(route, end)
		switch root := route[0].Func; {
		case s.AlwaysGivesUp && !c.mayKeepDiscarded(root, s):
			return ContextEnd{Fate: Discarded, IsShown: s.endsContext}
		case s.IsLoss() && (end == outcome.Timeout || c.acksInShutdown(root, s)):
			mayKeep := s.readsAgain || len(s.At) > 0 && mayFailWithContext(s.At[len(s.At)-1], end)
			return ContextEnd{
				Fate: Acknowledged, IsShown: s.endsContext && s.acksOnEveryPath && !mayKeep, At: s.At,
				IsSingledOut: c.evaluateApart(route, outcome.UnnamedError).Acked == outcome.Never,
			}
		}
		return ContextEnd{Fate: keptOrUnknown(s)}
	})
}

// mayFailWithContext reports whether the given end of a context may make ack fail too. Any context may
// have been derived from one that a signal cancels.
func mayFailWithContext(ack ir.Call, end outcome.ErrorKind) bool {
	isContext := func(arg *ir.Value) bool { return arg != nil && arg.Type == "Context" }
	return mayHaveContextOption(ack) || end == outcome.Shutdown && slices.ContainsFunc(ack.Node.Args, isContext)
}

// mayHaveContextOption reports whether ack may fail along with a context, as m.Ack(nats.Context(ctx)) does.
func mayHaveContextOption(ack ir.Call) bool {
	options := ack.Node.Arg(0)
	return options != nil && options.Kind != ir.ValueNil &&
		ack.Func.Any(func(n *ir.Node) bool { return n.Static != "" && catalog.ContextOptions.Has(n.Static) })
}

func keptOrUnknown(s Settlement) Fate {
	if s.Lost == outcome.Never && !s.givesUp && !s.discardsSome {
		return Redelivered
	}
	return Unknown
}

// evaluateApart evaluates a failure on a budget of its own, so that it takes no steps from the other questions.
func (c *Evaluator) evaluateApart(path []ir.Call, kind outcome.ErrorKind) Settlement {
	if c.contextEndSteps[c.innermostHandler(path)] > limit.OutcomeHandlerSteps.Max() {
		return Settlement{Acked: outcome.Unknown, Lost: outcome.Unknown, IsOutOfReach: true}
	}
	others := c.steps
	c.steps = c.contextEndSteps
	defer func() { c.steps = others }()
	return c.Evaluate(Scenario{Path: path, Outcome: outcome.Fails, Error: kind})
}

// mayKeepDiscarded reports whether a message that f gives up may go to a dead-letter queue, or to the archive of asynq.
func (c *Evaluator) mayKeepDiscarded(f *ir.Func, s Settlement) bool {
	h, _ := c.p.Handlers.HandlerFor(f.Symbol)
	isArchived := h.Broker == catalog.RedisBroker && !s.Rejected
	return isArchived || c.fateOfRejected(f) != Discarded || c.recovery.KeepsRejected(f).IsValid()
}

// acksInShutdown reports whether the loss s, which follows a cancellation in the handler f, gets through to the sender.
func (c *Evaluator) acksInShutdown(f *ir.Func, s Settlement) bool {
	h, isRoot := c.p.Handlers.Root(f.Symbol)
	switch {
	case h.Discovery == handlers.ByWebhook: // its sender has hung up, and reads no status
		return false
	case s.ByLaterMessage: // the later messages are cancelled too
		return false
	case len(s.At) > 0:
		return true
	case h.Broker == catalog.RedisBroker: // asynq disregards the result of a task whose context has ended
		return false
	}
	isRunByLibrary := h.Discovery == handlers.ByRegistration || h.Discovery == handlers.ByInterface
	return isRoot && isRunByLibrary // a dispatcher may test the context itself
}
