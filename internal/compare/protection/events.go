package protection

import (
	"fmt"
	"go/token"
	"slices"
	"strings"
	"unicode"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// This file checks that an outbox row stands for the event that the base published.

func (s *Step) isEvent() bool { return s.Role == publish || s.Role == outbox }

// EventDifference says how the event that the call at is stores differs from that of the old call at was.
// It returns "" if no difference is known.
func EventDifference(old, now []Flow, was, is token.Position) string {
	var names, filters []string
	hasTopic, hasBody := false, false
	for _, s := range eventsAt(old, was) {
		names, filters = append(names, s.Names...), append(filters, s.Filters...)
		hasBody = hasBody || s.Role == publish && !s.HasFixedBody
		hasTopic = hasTopic || s.Role == publish && s.Target != "" && !isRelayedTo(now, s.Target)
	}
	isOldName := func(name string) bool { // a relay may add a prefix
		return slices.ContainsFunc(names, func(known string) bool { return strings.HasSuffix(known, name) })
	}
	// A shared helper stores the events of all its callers. If one has the old name, the others are not in question.
	events := eventsAt(now, is)
	isOther := func(s Step) bool { return !slices.ContainsFunc(s.Names, isOldName) }
	if named := slices.DeleteFunc(slices.Clone(events), isOther); len(named) > 0 {
		events = named
	}
	for _, s := range events {
		switch {
		case s.Role != outbox:
		case s.Collides == withOtherEvent && !s.NoRowFails && !s.stopsDuplicate():
			return s.String() + " gives way to an earlier row with the same key, so a second event may be skipped"
		case slices.Contains(s.Filters, neverWired):
			return "the event is stored only under a test of a field that no program passes"
		case slices.ContainsFunc(s.Filters, func(filter string) bool { return !slices.Contains(filters, filter) }):
			return "the event is stored only under a new condition"
		case hasBody && allRelays(now, s.Target, func(send *Step) bool { return send.HasFixedBody }):
			return "the relay does not send the body of the event"
		case hasTopic && allRelays(now, s.Target, func(send *Step) bool { return send.Target != "" }):
			return "the relay sends the event to another topic"
		case hasTopic && len(s.Names) > 0 && isOther(s):
			return "the stored event has another name than the published one had"
		}
	}
	return ""
}

func eventsAt(flows []Flow, pos token.Position) (events []Step) {
	for _, f := range flows {
		for _, s := range f.Steps {
			if s.isEvent() && slices.ContainsFunc(f.callsOf(&s), func(c Call) bool { return c.IsOnLine(pos) }) {
				events = append(events, s)
			}
		}
	}
	return events
}

// isRelayedTo reports whether a relay sends its rows to topic, whatever their names are.
func isRelayedTo(flows []Flow, topic string) bool {
	return slices.ContainsFunc(flows, func(f Flow) bool {
		return slices.ContainsFunc(f.Steps, func(s Step) bool {
			isMarked := slices.ContainsFunc(s.Sequels, func(q Sequel) bool { return q.Role == mark })
			return s.Role == publish && s.Target == topic && isMarked
		})
	})
}

// allRelays reports whether a table has relays, and all their publishes satisfy match.
func allRelays(flows []Flow, table string, match func(*Step) bool) bool {
	marksTable := func(q Sequel) bool { return q.Role == mark && strings.HasSuffix(q.Name, " "+table) }
	sends := find(flows, func(s *Step) bool { return s.Role == publish && slices.ContainsFunc(s.Sequels, marksTable) })
	return len(sends) > 0 && !slices.ContainsFunc(sends, func(l located) bool { return !match(l.step) })
}

// namesOf returns the constants that may name the event of o, in lower case and without punctuation.
func (x *extractor) namesOf(o *occurrence) (names []string) {
	var consts []string
	if e := o.effect; e != nil && e.Statement != nil {
		for _, c := range e.Statement.Set {
			if heuristic.DestinationName.Matches(c.Name) || heuristic.MessageTypeName.Matches(c.Name) {
				consts = append(append(consts, c.Literal), x.values.ConstsAt(o.data, e.LineageOf(c))...)
			}
		}
	} else {
		for _, arg := range last(o.path).Node.ArgLineage {
			consts = append(consts, x.values.InputsAt(o.path, arg).Consts...)
		}
	}
	if o.Role == publish {
		consts = append(append(consts, o.Target), o.Consts...)
	}
	isPunctuation := func(c rune) bool { return !unicode.IsLetter(c) && !unicode.IsDigit(c) }
	for _, c := range consts {
		name := strings.Join(strings.FieldsFunc(strings.ToLower(c), isPunctuation), "")
		if strings.ContainsFunc(name, unicode.IsLetter) && !slices.Contains([]string{"nil", "true", "false"}, name) {
			names = append(names, name)
		}
	}
	return sorted(names)
}

// filtersOf describes the branches that may leave out the event of o.
func (b *builder) filtersOf(o *occurrence) (filters []string) {
	for level, c := range o.path {
		g, block := cfg.GraphOf(c.Func), c.Func.BlockOf(c.Node)
		isUnwired := func(block, side int) bool {
			return slices.Contains(b.Calls.UnwiredEdges(c.Func), cfg.Edge{Block: block, Side: side})
		}
		for _, d := range g.Decisions(c.Node) {
			switch other := d.Succs[1-d.Side]; {
			case d.If.TestsError(): // the rule has checked what follows a failure
			case isUnwired(d.Index, 1-d.Side): // it tests a field that the program always sets
			case isUnwired(d.Index, d.Side) && o.Role == outbox:
				filters = append(filters, neverWired)
			case g.Follows(other, block) && !cfg.InLoop(c.Func, block, other): // it only ends an earlier loop
			case o.Role == publish, b.skipsOnlyEvent(o, level, d):
				filters = append(filters, describeFilter(d))
			}
		}
	}
	if o.Role == outbox && o.effect != nil && selectsSomeRows(o.effect) {
		filters = append(filters, "selected")
	}
	return sorted(filters)
}

// neverWired is the filter of an event that depends on a field which the program does not set.
const neverWired = "unwired"

var negations = map[string]string{"!=": "==", ">=": "<", "<=": ">"}

// describeFilter returns a text for d that depends neither on its place nor on which side comes first.
func describeFilter(d cfg.Decision) string {
	switch p, holds := d.DataTest(), d.Side == 0; {
	case p == nil:
		return "untraced"
	case p.Found != ir.SideEither:
		return fmt.Sprint("present", cfg.MayBeFoundSide(p, d.Side))
	case p.Op == "":
		return fmt.Sprint(p.Kind, p.OnTrue == holds)
	case negations[p.Op] != "":
		return fmt.Sprint(negations[p.Op], p.Consts, !holds)
	default:
		return fmt.Sprint(p.Op, p.Consts, holds)
	}
}

// skipsOnlyEvent reports whether the other side of d, a branch at the given level of the path of event,
// may commit a change without an event.
func (b *builder) skipsOnlyEvent(event *occurrence, level int, d cfg.Decision) bool {
	f := event.path[level].Func
	g, other := cfg.GraphOf(f), d.Succs[1-d.Side]
	isBelow := func(o *occurrence) bool {
		return len(o.path) > level && o.path[level].Func == f && slices.Equal(o.path[:level], event.path[:level])
	}
	requires := func(side int, o *occurrence) bool {
		return isBelow(o) && g.RequiredSide(d.Index, g.BlockOf(o.path[level].Node)) == side
	}
	isAlternative := func(o *occurrence) bool { return o.Role == outbox && requires(1-d.Side, o) }
	isCommitOn := func(side int) bool {
		return slices.ContainsFunc(b.ends, func(o *occurrence) bool { return o.Role == commit && requires(side, o) })
	}
	switch {
	case b.IR.Generated[f.Pos.File], slices.ContainsFunc(b.occurrences[:b.added], isAlternative):
		return false
	case len(f.Blocks[other].Succs) == 0 && cfg.HasNode(f, other, (*ir.Node).CreatesError):
		return false
	case isCommitOn(d.Side) && !isCommitOn(1-d.Side): // the other side rolls back
		return false
	}
	// The branch skips more than the event if it skips all the changes of its transaction too.
	changes := slices.DeleteFunc(slices.Clone(event.CommitsWith), func(i int) bool { return b.steps[i].Auxiliary })
	return len(changes) == 0 || slices.ContainsFunc(changes, func(i int) bool { return !requires(d.Side, b.steps[i]) })
}
