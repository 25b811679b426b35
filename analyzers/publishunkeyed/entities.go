package publishunkeyed

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file decides whether several messages describe one entity, so that their order matters.

// An evidence is a step of a finding that shows why order matters.
type evidence struct {
	finding.Step
	basis finding.Evidence
}

func evidenceAt(n *ir.Node, basis finding.Evidence, text string) evidence {
	return evidence{finding.Step{Pos: n.Pos.Start(), Message: text}, basis}
}

// A write is a change of business state that a call makes.
type write struct {
	*ir.Effect
	call *ir.Node
}

func (w write) changesRow() bool { return w.Op != catalog.Insert && w.Op != "" }

// inserts reports whether the message of r may be about a new row.
func (r route) inserts() bool {
	return slices.ContainsFunc(r.writes, func(w write) bool { return w.Op != catalog.Update && w.Op != catalog.Delete })
}

// announcedWrites returns the writes that always precede the first call of path and share
// data with it. There are none if a wrapper collects that data in a buffer, because one
// message may then cover many rows.
func (c *checker) announcedWrites(path []ir.Call) []write {
	buffers := func(n *ir.Node) bool { return n.Kind == ir.NodeBuffer }
	if slices.ContainsFunc(path[1:], func(at ir.Call) bool { return at.Func.Any(buffers) }) {
		return nil
	}
	var out []write
	at := path[0]
	g := cfg.GraphOf(at.Func)
	for n := range at.Func.All() {
		if n.Kind != ir.NodeCall || !at.Node.UsesResultOf(n) && !at.Node.SharesOrigin(n) || !g.AlwaysPrecedes(n, at.Node) {
			continue
		}
		for m := range cfg.Reachable(c.callsInWriters, n) {
			for i := range m.Effects {
				if e := &m.Effects[i]; e.Kind == catalog.Write && !e.IsAuxiliary() {
					out = append(out, write{e, n})
				}
			}
		}
	}
	return out
}

// callsInWriters returns the nodes of those callees of n that may write.
func (c *checker) callsInWriters(n *ir.Node) []*ir.Node {
	var out []*ir.Node
	for _, f := range c.pass.Callees(n) {
		if c.prog.Summary.Reach(f.Symbol).Has(ir.Writes) {
			out = slices.AppendSeq(out, f.All())
		}
	}
	return out
}

// independent returns a reason if names suggest messages that need no order.
func (r route) independent() verdict.Reason {
	if r.intent.Ordered {
		return verdict.Reason{}
	}
	w := paths.Witness{Path: r.path}
	name := cmp.Or(guard.NotificationName(w), guard.DeadLetterName(w), heuristic.DeadLetterName.Find(guard.TopicNames(r.topics)...))
	if why := cmp.Or(check.NonEvent(r.path, r.topics), name.Reason(verdict.TelemetryName)); why.IsValid() {
		return verdict.OrderNotNeeded.With(why.Detail)
	}
	return verdict.Reason{}
}

// topicNames returns the topics of r without import paths.
func (r route) topicNames() []string {
	var names []string
	for _, t := range r.topics {
		name := t.String()
		names = append(names, strings.Trim(name[strings.LastIndexByte(name, '/')+1:], "{}"))
	}
	return names
}

// needsOrder returns the evidence that the messages of r must stay in order, or zero.
func (c *checker) needsOrder(s *site, r route) evidence {
	origin := r.path[0].Node
	if r.intent.Ordered {
		return evidenceAt(origin, finding.Declared, "the settings declare these messages ordered")
	}
	if suffix := s.publish.Spec.OrderedSuffix; suffix != "" && s.key.Kind == ir.OrderingMissing {
		return evidenceAt(origin, finding.Proven, "a "+suffix+" destination requires a message group")
	}
	return c.changesEntity(s, r)
}

// changesEntity returns the evidence in the code that r reports one of several changes to
// an entity, or zero.
func (c *checker) changesEntity(s *site, r route) evidence {
	origin := r.path[0].Node
	for _, w := range r.writes {
		if w.changesRow() {
			return evidenceAt(w.call, finding.Proven, w.call.Text+" changes the row that the message describes")
		}
		if c.changed[w.Table] {
			return evidenceAt(w.call, finding.Proven, w.call.Text+" inserts a row whose later changes are published too")
		}
	}
	if c.marksOutbox(r.path[0].Func) {
		return evidenceAt(origin, finding.ByName, r.path[0].Func.Name+" relays the events of an outbox")
	}
	names := r.topicNames()
	for _, call := range r.path[max(0, len(r.path)-len(s.Calls)-1):] {
		names = append(names, call.Func.Name)
	}
	for _, name := range names {
		if heuristic.EntityChange.Matches(name) {
			return evidenceAt(origin, finding.ByName, "the name "+name+" suggests a change to an entity")
		}
	}
	return evidence{}
}

// marksOutbox reports whether f or its callees mark outbox rows as sent.
func (c *checker) marksOutbox(f *ir.Func) bool {
	marks := func(n *ir.Node) bool {
		return n != nil && n.HasEffect(func(e *ir.Effect) bool { return e.Op == classify.OutboxMark })
	}
	return cfg.Reaches(marks, c.callsInWriters, f.Nodes...)
}

// differentlyKeyed returns a site that sends another event about the same entity to the
// same topic under another key, as order-created-ID and order-paid-ID do, or nil.
func (c *checker) differentlyKeyed(s *site) *site {
	words := heuristic.Words(keyPattern(s.key.Text))
	if s.key.Kind == ir.OrderingConstant || len(words) < 2 {
		return nil
	}
	for _, other := range c.sites {
		if other.key.Kind == ir.OrderingConstant || !slices.Equal(s.publish.Clients, other.publish.Clients) ||
			!slices.EqualFunc(s.routes[0].topics, other.routes[0].topics, slices.Equal) {
			continue
		}
		otherWords := heuristic.Words(keyPattern(other.key.Text))
		mine, theirs := without(words, otherWords), without(otherWords, words)
		if len(mine) == 1 && len(theirs) == 1 && (namesEvent(mine[0]) || namesEvent(theirs[0])) {
			return other
		}
	}
	return nil
}

func without(words, others []string) []string {
	return slices.DeleteFunc(slices.Clone(words), func(w string) bool { return slices.Contains(others, w) })
}

func namesEvent(word string) bool {
	return heuristic.CreationEvent.Matches(word) || heuristic.EntityChange.Matches(word) || heuristic.MilestoneEvent.Matches(word)
}

// keyPattern returns key with a star for each part that is computed.
func keyPattern(key ir.Text) string {
	var b strings.Builder
	for _, part := range key {
		if part.Unknown {
			part.Value = "*"
		}
		b.WriteString(part.Value)
	}
	return b.String()
}
