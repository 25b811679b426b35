package protection

import (
	"go/token"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/program/model"
	"github.com/deliverylint/deliverylint/internal/program/producer"
)

// This file finds the publishes that may overtake an event which a repair has moved into an outbox.
// That event waits for its relay, while the client still sends the others at once.

// A DirectSend describes a publish that no relay makes, and whose order the settings do not waive.
type DirectSend struct {
	// Broker is "" if it is not known.
	Broker string
	// Clients identifies, within one revision, the clients that may make it. It is empty if they are not known.
	Clients []string
}

// Overtaker returns a direct publish that the client of the old call at was still makes, now that the calls
// at the places store its event. name is "" if there is none.
func Overtaker(old, now []Flow, was token.Position, places []token.Position) (name string, at token.Position) {
	var stored []located
	for _, pos := range places {
		stored = append(stored, stepsAt(now, pos)...)
	}
	isDirect := func(s *Step) bool { return s.Direct != nil && !s.Dead }
	if slices.ContainsFunc(stored, func(l located) bool { return l.step.Role == publish }) { // the event is sent at once too
		return "", at
	}
	sentBefore := find(old, isDirect)
	events := slices.DeleteFunc(slices.Clone(sentBefore), func(l located) bool { return !l.isAt(was) })
	for _, send := range find(now, isDirect) {
		// Clients are known only within a revision, so ask the old form of the send.
		former := slices.DeleteFunc(slices.Clone(sentBefore), func(l located) bool {
			return l.step.Target != send.step.Target || !l.innermost().sharesFunc(send.innermost())
		})
		mayOvertake := func(event located) bool {
			hasClient := func(l located) bool { return event.step.Direct.mayShareClient(l.step.Direct) }
			hasTopic := send.step.Target != "" && send.step.Target == event.step.Target
			return event.step.Direct.mayShareBroker(send.step.Direct) && (hasTopic || len(former) == 0 || slices.ContainsFunc(former, hasClient))
		}
		if slices.ContainsFunc(events, mayOvertake) && slices.ContainsFunc(stored, send.sharesProgram) {
			return send.step.String(), send.innermostOwnCall()
		}
	}
	return "", at
}

func (a *DirectSend) mayShareBroker(b *DirectSend) bool {
	return a.Broker == b.Broker || a.Broker == "" || b.Broker == ""
}

func (a *DirectSend) mayShareClient(b *DirectSend) bool {
	return len(a.Clients) == 0 || len(b.Clients) == 0 || overlaps(a.Clients, b.Clients)
}

func overlaps(a, b []string) bool {
	return slices.ContainsFunc(a, func(x string) bool { return slices.Contains(b, x) })
}

// sharesProgram reports whether one program has both steps. Without a program, they must have a package in common.
func (l located) sharesProgram(other located) bool {
	if len(l.flow.Programs)+len(other.flow.Programs) > 0 {
		return overlaps(l.flow.Programs, other.flow.Programs)
	}
	packagesOf := func(l located) []string {
		return slicex.Map(l.flow.callsOf(l.step), func(c Call) string { return c.Package })
	}
	return overlaps(packagesOf(l), packagesOf(other))
}

// innermost returns the call of the library that makes the step l.
func (l located) innermost() Call { return l.flow.Calls[l.step.Path[len(l.step.Path)-1]] }

// innermostOwnCall returns the last call in the user's code that leads to the step l.
func (l located) innermostOwnCall() (at token.Position) {
	for _, c := range l.flow.callsOf(l.step) {
		if c.Editable {
			at = c.Pos.Start()
		}
	}
	return at
}

// directSendOf computes [RepairFlaws.Direct] for the publish o.
func (x *extractor) directSendOf(o *occurrence) *DirectSend {
	if slices.ContainsFunc(o.path, x.isOfRelay) || !memo.Get(&x.direct, o.path[0].Func, x.runsOutsideRelays) {
		return nil
	}
	if x.OrderIntent(o.path, model.Topics(x.values, o.path)).Unordered {
		return nil
	}
	send := new(DirectSend)
	if p := producer.Find(x.Program).At(last(o.path).Node); p != nil {
		send.Broker, send.Clients = p.Effect.Broker, slicex.Map(p.Clients, func(c *ir.Client) string { return c.ID })
	}
	return send
}

// isOfRelay reports whether c is a call in a relay, or gives a function to a generated one.
func (x *extractor) isOfRelay(c ir.Call) bool {
	callee := x.IR.Funcs[c.Node.Static]
	return len(x.relays[c.Func]) > 0 || x.IsInGeneratedOutbox(c.Func) || callee != nil && x.IsInGeneratedOutbox(callee)
}

// runsOutsideRelays reports whether a run may get to f without passing a relay.
func (x *extractor) runsOutsideRelays(f *ir.Func) bool {
	callsOf := func(g *ir.Func) []ir.Call { return x.Calls.Edges().Callers[g] }
	callers := func(g *ir.Func) []*ir.Func {
		return slicex.Map(slices.DeleteFunc(slices.Clone(callsOf(g)), x.isOfRelay), func(c ir.Call) *ir.Func { return c.Func })
	}
	beginsRun := func(g *ir.Func) bool {
		if x.mayBeCalled(f) && !g.Synthetic && !x.mayBeCalled(g) { // g is not among the ways in which a program runs f
			return false
		}
		return x.IsHandler(g) || len(callsOf(g)) == 0 && (!g.Synthetic || strings.HasSuffix(g.Symbol, "$bound"))
	}
	return cfg.Reaches(beginsRun, callers, f)
}

// programsOf returns the main packages whose programs contain f.
func (x *extractor) programsOf(f *ir.Func) []string {
	if !x.Calls.IsLinked(f.Package) {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(x.mainPackages()), func(main string) bool {
		return !x.Calls.BinariesOf(main).Intersects(x.Calls.BinariesOf(f.Package))
	})
}

func (x *extractor) findMainPackages() (list []string) {
	for f := range x.IR.All() {
		if f.Symbol == f.Package+".main" {
			list = append(list, f.Package)
		}
	}
	return list
}
