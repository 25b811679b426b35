package outboxrelay

import (
	"fmt"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/program/producer"
	"github.com/deliverylint/deliverylint/internal/query/recovery"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file reports the faults of a generated outbox at the user's code, where they can be repaired.
// The scaffold command replaces the generated files, along with any comment in them.

// reportUnstarted reports the relays of a generated outbox that no program starts, and returns whether m has one.
func (c *checker) reportUnstarted(m recovery.Mailbox) bool {
	unstarted := c.index.UnstartedRelays(m)
	for _, u := range unstarted {
		store := u.Stores[0]
		message := fmt.Sprintf("%s stores an event in %s, but nothing calls %s: the event is never published", store.Node.Text, m.Table.Name, u.Missing)
		does, remedy := "stores the event", "call "+u.Call+" when the program starts, and keep the relay running until it ends"
		switch u.Kind {
		case ir.WiredOutbox:
			message = fmt.Sprintf("%s is meant to store its events in %s, but nothing calls %s: no relay sends them, and a wrapped call publishes directly", store.Node.Text, m.Table.Name, u.Missing)
			does = "has no outbox until that call"
		case ir.MongoOutbox:
			remedy = "call " + u.Call + " in a loop, in a goroutine that main starts"
		}
		f := c.pass.Warn(check.Site{Kind: verdict.Mailbox, At: store, Calls: u.Stores[:1]}, category.NoRelay, message,
			finding.Step{Pos: u.Starter.Start(), Message: u.Call + " would start the relay"},
			finding.Step{Pos: u.Main.Start(), Message: "the program starts here, and never calls " + u.Call},
			check.Step(store.Node, does))
		if f == nil {
			continue
		}
		f.Remedy = remedy
		standFor(f, c.tableSite(m.Inserts[0]).At)
		for _, other := range u.Stores[1:] {
			f.Alike = append(f.Alike, check.NewFinding(other, Name, category.NoRelay, ""))
		}
	}
	return len(unstarted) > 0
}

// standFor lets a comment, baseline entry or answer for the call at, in generated code, accept f.
// Stored ones may name that call, and not the user's code.
func standFor(f *finding.Finding, at ir.Call) {
	if at.Node.Pos.Start() != f.Pos {
		f.InHelper = new(check.NewFinding(at, f.Rule, f.Category, ""))
		f.InHelper.InGeneratedOutbox = true
	}
}

// reportInPublisher reports a fault of a generated relay in the user's publisher, if it lies there. It returns whether it does.
func (r *relay) reportInPublisher(send recovery.Query, m recovery.Marking) bool {
	own := r.index.InPublisher(send)
	if len(own) == 0 {
		return false
	}
	var culprit ir.Call
	var problem, step string
	switch m.Fault {
	case recovery.MarksUnconfirmed, recovery.MarksUnanswered, recovery.MarksUncommitted:
		culprit, problem, step = own[len(own)-1], "succeeds before the broker has the message", "does not wait for the broker"
	case recovery.MarksWhileSending:
		i := slices.IndexFunc(own, func(at ir.Call) bool { return at.Node.StartsGoroutine() })
		if i < 0 {
			return false
		}
		culprit, problem, step = own[i], "sends in a goroutine that nothing waits for", "is still running"
	default:
		slices.Reverse(own)
		i := slices.IndexFunc(own, func(at ir.Call) bool { return r.pass.Prog.Outcomes.FailureOf(at.Func, at.Node).Succeeds() })
		if i < 0 {
			return false
		}
		culprit, step = own[i], "fails, and its error is not returned"
		problem = "can fail, but " + producer.NameOf(culprit.Func) + " then returns no error"
	}
	generated := siteOf(verdict.RelayStep, send)
	f := r.pass.Warn(check.Site{Kind: verdict.RelayStep, At: culprit, Calls: send.Path, InPublisher: true}, category.MarkBeforeConfirm,
		fmt.Sprintf("%s %s, so the outbox's relay marks the row as sent: a failed publish loses the event", check.CallName(culprit.Node), problem),
		check.Step(culprit.Node, step))
	if f != nil {
		f.Remedy = "let " + producer.NameOf(culprit.Func) + " return nil only after the broker has confirmed the message"
		standFor(f, generated.At)
	}
	// The relay's own call must not be safe because of its other sends.
	r.pass.Add(generated, verdict.PublisherSkips.With(culprit.Node.Text+" "+problem).At(culprit.Node.Pos.Start()))
	return true
}
