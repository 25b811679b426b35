package earlyackfix

import (
	"fmt"
	"go/ast"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/know/finding"
)

// maxDeliveries is how often a fix lets JetStream deliver a message that fails.
const maxDeliveries = 60

// A rewrite collects the edits and assumptions of one fix.
type rewrite struct {
	*fix.Edits
	assumptions []string
}

func newRewrite(s *fix.Site) *rewrite { return &rewrite{Edits: s.Edits()} }

func (r *rewrite) assume(assumption string) { r.assumptions = append(r.assumptions, assumption) }

// offer returns the fix. It is always unsafe, because it repeats work that ran at
// most once before.
func (r *rewrite) offer(message string) []finding.Fix {
	return r.Unsafe(message, "handling a message twice is harmless", r.assumptions...)
}

// A client is a family of libraries that redeliver in the same way.
type client int

const (
	// otherClient has no known way to redeliver one message after a delay.
	otherClient client = iota
	amqpClient
	natsClient
	pubsubClient
	pulsarClient
	sqsClient
)

// A delivery describes how generated code settles a message.
type delivery struct {
	client client
	// recv is the receiver of the ack, and arg its first argument.
	recv, arg string
	// skip settles an unwanted message, and drop a failed one that will not be retried.
	skip, drop string
}

func amqpDelivery(d string) delivery {
	return delivery{client: amqpClient, recv: d, skip: "_ = " + d + ".Ack(false)", drop: "_ = " + d + ".Nack(false, false)"}
}

// deliveryOf returns the delivery that a call acks.
func deliveryOf(ack *fix.Site) delivery {
	d := delivery{skip: ack.Discarded(ack.Call), drop: ack.Discarded(ack.Call)}
	fn, sel := ack.Method(ack.Call)
	if fn == nil || fn.Pkg() == nil || !fix.Plain(sel.X) {
		return d
	}
	d.recv = ack.Source(sel.X)
	switch path := fn.Pkg().Path(); {
	case strings.HasPrefix(path, "github.com/aws/aws-sdk-go") && strings.HasPrefix(fn.Name(), "DeleteMessage"):
		d.client = sqsClient
	case !slices.Contains(ackMethods(), fn.Name()):
	case slices.Contains(amqpPackages(), path) && ack.Is(ack.Call, path, "Delivery", "Ack"):
		return amqpDelivery(d.recv)
	case strings.HasPrefix(path, "github.com/nats-io/nats.go"):
		d.client = natsClient
	case path == "cloud.google.com/go/pubsub", path == "cloud.google.com/go/internal/pubsub":
		d.client = pubsubClient
	case strings.HasPrefix(path, "github.com/apache/pulsar-client-go/") && len(ack.Call.Args) == 1 && fix.Plain(ack.Call.Args[0]):
		d.client, d.arg = pulsarClient, ack.Source(ack.Call.Args[0])
	}
	return d
}

// checkRedelivery declines unless the error check of s can leave the message to the
// broker. A retry in place is no alternative: without a dead-letter queue, it would
// either drop a message that keeps failing or block the ones behind it.
func (d delivery) checkRedelivery(s *fix.Site, canLeave bool) []finding.Fix {
	switch {
	case d.client == otherClient:
		return fix.Decline("no way to have this one message redelivered after a delay was found, and a retry in place needs a dead-letter queue", "")
	case !canLeave:
		return declineRest(s)
	}
	return d.checkDeadLetters(s)
}

// checkDeadLetters declines if a redelivery relies on a dead-letter queue that the code shows
// to be absent. A message that fails again would be dropped, or would return forever.
func (d delivery) checkDeadLetters(s *fix.Site) []finding.Fix {
	if d.client == natsClient || !s.Program.LacksDeadLetters(s.Fset.Position(s.Call.Pos()), s.Fset.Position(s.Call.End())) {
		return nil
	}
	return fix.Decline("the module declares the queue without a dead-letter queue, which a message that keeps failing needs", "")
}

func declineRest(s *fix.Site) []finding.Fix {
	return fix.Decline("more work runs after "+s.CalleeName(s.Call)+" fails, and a redelivery would repeat or delay it", "")
}

// redeliver returns the statements that have the message delivered again after a delay.
func (r *rewrite) redeliver(d delivery) string {
	sleep := func() string { return r.Import("time") + ".Sleep(" + r.Import("time") + ".Second)\n" }
	switch d.client {
	case amqpClient:
		r.assume("the queue has a dead-letter exchange, which gets a message whose redelivery fails too")
		return sleep() + fmt.Sprintf("_ = %s.Nack(false, !%[1]s.Redelivered)", d.recv)
	case natsClient:
		r.assume(fmt.Sprintf("a message may be dropped after %d deliveries a second apart, and may be overtaken meanwhile", maxDeliveries))
		return fmt.Sprintf("if meta, _ := %s.Metadata(); meta != nil && meta.NumDelivered >= %d %s else %s", d.recv, maxDeliveries,
			fix.Braced("_ = "+d.recv+".Term()"), fix.Braced("_ = "+d.recv+".NakWithDelay("+r.Import("time")+".Second)"))
	}
	r.assume("the broker has a dead-letter policy for messages that always fail")
	switch d.client {
	case pubsubClient:
		return sleep() + d.recv + ".Nack()" // Without a retry policy, Pub/Sub redelivers at once.
	case pulsarClient:
		return d.recv + ".Nack(" + d.arg + ")"
	}
	return "" // SQS redelivers after the visibility timeout.
}

// leave runs stmts at the end of an error check, and makes the check stop handling
// the message if it does not already.
func (r *rewrite) leave(s *fix.Site, c fix.Check, stmts string) {
	if c.End != nil {
		if stmts != "" {
			r.InsertBefore(c.End, stmts)
		}
		return
	}
	exit, ok := "continue", true
	if s.Innermost() == s.Function() {
		exit, ok = "return", s.Results().Len() == 0
		if s.ReturnsError() {
			exit, ok = "return nil", true
		}
	}
	if !ok {
		r.Spoil()
	}
	r.InsertAfter(fix.Final(c.If.Body.List), strings.TrimSpace(stmts+"\n"+exit))
}

// settleFailures prepares statements for an ack that will follow them. Every path
// that leaves them early settles the message: a failed read, write or publish is
// redelivered, and any other message is dropped as it was before.
func (r *rewrite) settleFailures(effect *fix.Site, list []ast.Stmt, d delivery) []finding.Fix {
	if fix.IndexOf(list, effect.Call) < 0 {
		return fix.Decline("the message is handled outside the block that receives or acks it", "")
	}
	all := effect.EffectsOf(fix.SpanOf(list))
	if declined := checkRepeatable(all & fix.Settles); declined != nil {
		return declined
	}
	if hidesErrors(effect) {
		return fix.Decline(effect.CalleeName(effect.Call)+" returns no error, so the message would also be acknowledged when its write fails", "")
	}
	var checks []fix.Check
	work := slices.DeleteFunc(slices.Clone(list), func(stmt ast.Stmt) bool {
		exit := filterExit(effect, stmt)
		if exit != nil {
			r.InsertBefore(exit, d.skip)
		}
		return exit != nil
	})
	if !effect.Straight(work, func(c fix.Check) bool { checks = append(checks, c); return true }) {
		return fix.Decline("the handling has branches, deferred calls or unchecked errors, so not every path could be made to settle the message",
			"move the handling into a function that returns an error")
	}
	for _, c := range checks {
		if !fix.Encloses(c.Call, effect.Call) && effect.EffectsOf(c.Call) == 0 {
			if c.End != nil {
				r.InsertBefore(c.End, d.drop)
			}
			continue
		}
		s := effect.Package.Site(effect.Fset.Position(c.Call.Pos()))
		canLeave := c.End != nil || slices.Contains(list, ast.Stmt(c.If)) && !hasWorkAfter(s, c.If)
		if declined := checkRepeatable(all); declined != nil {
			return declined
		}
		if d.client == otherClient && stopsConsumer(s, c) {
			r.assume("the consumer is recreated after it returns an error, and may stop again at a message that always fails")
			continue
		}
		if declined := d.checkRedelivery(s, canLeave); declined != nil {
			return declined
		}
		r.leave(s, c, r.redeliver(d))
	}
	return nil
}

// hidesErrors reports whether a call without results runs code that tests an error and returns.
func hidesErrors(s *fix.Site) bool {
	if results, ok := s.Info.TypeOf(s.Call).(*types.Tuple); !ok || results.Len() > 0 {
		return false
	}
	return slices.ContainsFunc(s.Callees(s.Call), func(callee *fix.Func) bool {
		return fix.Contains(callee.Node, func(check *ast.IfStmt) bool {
			return callee.MentionsError(check.Cond) && fix.FinalReturn(check.Body.List) != nil
		})
	})
}

// stopsConsumer reports whether a check returns an error from the receive loop, so that
// no later ack passes the message.
func stopsConsumer(s *fix.Site, c fix.Check) bool {
	ret, ok := c.End.(*ast.ReturnStmt)
	return ok && s.Innermost() != s.Function() && hasErrorResult(s) && !returnsNil(s, ret)
}

// checkRepeatable declines if code with the given effects must not run twice.
func checkRepeatable(effects fix.Effects) []finding.Fix {
	switch {
	case effects.Any(fix.Settles):
		return fix.Decline("the code that handles the message may settle it too", "settle each delivery in one place")
	case effects.Any(fix.PartialDelta):
		return fix.Decline("a retry after a partial failure would apply a relative update again", "make the writes in one transaction with an inbox; see `deliverylint explain missinginbox`")
	}
	return nil
}

// filterExit returns the continue or return of an if statement that only skips an
// unwanted message, or nil for any other statement.
func filterExit(s *fix.Site, stmt ast.Stmt) ast.Stmt {
	filter, ok := stmt.(*ast.IfStmt)
	if !ok || filter.Init != nil || filter.Else != nil || len(filter.Body.List) == 0 || s.MentionsError(filter.Cond) || s.EffectsOf(filter) != 0 {
		return nil
	}
	last := len(filter.Body.List) - 1
	c := fix.Check{End: filter.Body.List[last]}
	if !c.Continues() && !c.Returns() || slices.ContainsFunc(filter.Body.List[:last], func(x ast.Stmt) bool { return !s.Tells(x) }) {
		return nil
	}
	return c.End
}
