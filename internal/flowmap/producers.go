package flowmap

import (
	"cmp"
	"go/token"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/flowmap/pointsto"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// A producer is a call path that publishes to one topic or writes to an outbox.
type producer struct {
	Endpoint
	evidence
	topic topic
	// types holds the possible types of the message.
	types []string
	// outbox is the table that is written or, for a relay, read.
	outbox *table
	// intercepted reports whether a generated outbox stores the call itself and replays it.
	intercepted bool
}

func (m *module) produces(f *ir.Func) bool {
	return m.relayOf[f] != nil || f.Any(func(n *ir.Node) bool {
		return m.publishSite(n) != nil || m.writesOutbox(n) || catalog.TaskSchedulers.Has(n.Static)
	})
}

func (m *module) publishSite(n *ir.Node) *verdict.Result {
	for _, r := range m.sitesAt[n.Pos.Start()] {
		if r.Rule == rulename.PublishOutsideTx && r.End == n.Pos.End() {
			return r
		}
	}
	return nil
}

func hasKind(n *ir.Node, kinds ir.Kinds) bool {
	return n.HasEffect(func(e *ir.Effect) bool { return ir.KindOf(e)&kinds != 0 })
}

func (m *module) writesOutbox(n *ir.Node) bool {
	t := m.tableAt[n]
	return t != nil && t.Relay != nil || n.HasEffect(func(e *ir.Effect) bool {
		return e.Kind == catalog.OutboxWrite && e.Op != catalog.Update && e.Op != catalog.Delete && !e.Lock
	})
}

// sends reports whether c hands a message to a library or an outbox.
func (m *module) sends(c *pointsto.Call) bool {
	if c.Entry != nil && c.Entry.Kind == catalog.PublishChannel {
		return false // the send on the channel follows
	}
	publishes := hasKind(c.Node, ir.Publishes) || c.Entry != nil && c.Entry.Kind == catalog.Publish
	return m.writesOutbox(c.Node) || publishes || catalog.TaskSchedulers.Has(c.Node.Static)
}

func (m *module) addProducers() {
	covered := map[token.Position]bool{}
	leaves := m.callsWhere(m.sends)
	wrappers := map[*pointsto.Call]bool{}
	for _, leaf := range leaves {
		for c := range leaf.Frame.Caller.Stack() {
			wrappers[c] = true
		}
	}
	for _, leaf := range leaves {
		if !wrappers[leaf] {
			for c := range leaf.Stack() {
				covered[c.Node.Pos.Start()] = true
			}
			m.addPath(m.pathTo(leaf))
		}
	}
	for at := range m.pass.Nodes() {
		site := m.publishSite(at.Node)
		if site == nil || covered[site.Site] || !m.inScope(at.Func) {
			continue
		}
		if site.Kind == verdict.Call && site.Reasons[0].Code == verdict.LimitReached {
			continue // the call is not known to publish
		}
		p := &producer{Endpoint: m.endpoint(at.Func, at.Node.Pos, ""), topic: unresolved("")}
		m.addSite(&p.evidence, site)
		m.producers = append(m.producers, p)
	}
}

// pathTo returns the calls that lead to leaf from the start of its request, message or
// relay, outermost first.
func (m *module) pathTo(leaf *pointsto.Call) []*pointsto.Call {
	var path []*pointsto.Call
	for c := range leaf.Stack() {
		path = append(path, c)
		if _, isRoot := m.Program.Handlers.Root(c.Frame.Func.Symbol); isRoot || m.relayOf[c.Frame.Func] != nil {
			break
		}
	}
	slices.Reverse(path)
	return path
}

// origin returns the index of the call that represents path: the outermost unsafe site,
// or else the innermost site, or else the innermost call in scope that is not in a store.
// It returns -1 if no call is in scope.
func (m *module) origin(path []*pointsto.Call) int {
	best, bestRank := -1, 0
	for i, c := range slices.Backward(path) {
		rank := 1
		switch site := m.publishSite(c.Node); {
		case !m.inScope(c.Frame.Func):
			continue
		case site != nil && site.Verdict == verdict.Unsafe:
			rank = 4 + len(path) - i
		case site != nil:
			rank = 3
		case !m.writesOutbox(c.Node) || c.Frame.Func.Parent != "":
			rank = 2
		}
		if rank > bestRank {
			best, bestRank = i, rank
		}
	}
	return best
}

func (m *module) addPath(path []*pointsto.Call) {
	leaf, start := path[len(path)-1], m.origin(path)
	broker := brokerOf(leaf)
	stores := slices.ContainsFunc(path, func(c *pointsto.Call) bool { return m.writesOutbox(c.Node) })
	relayed := m.relayOf[path[0].Frame.Func]
	if relayed != nil && !stores {
		start = 0
	} else if relayed = nil; start < 0 {
		return
	}
	if relayed == nil && !stores && m.wired[leaf.Frame.Func.Package] {
		return
	}
	at := path[start]
	p := producer{Endpoint: m.endpoint(at.Frame.Func, at.Node.Pos, at.Frame.Program.Dir), outbox: relayed}
	p.Trace, p.types = m.steps(path[start:]), namedStrings(path[start:], heuristic.MessageTypeName)
	m.addPathSites(&p.evidence, path)
	if relayed == nil {
		m.require(&p.evidence, loss, rulename.PublishOutsideTx, p.Place)
	}
	if leaf.Node.Intercept != nil && len(find(p.evidence[loss], verdict.OutboxInTx)) > 0 {
		p.outbox, p.intercepted = cmp.Or(m.outboxIn(leaf.Node.Intercept.Package), m.unknownOutbox("outbox")), true
	}
	if !stores {
		m.require(&p.evidence, loss, rulename.PublishUnconfirmed, p.Place)
		m.noteDisabled(&p.evidence, transport, rulename.PublishUnkeyed)
	}
	var topics []topic
	if isJobQueue := broker != "" && broker != catalog.OutboxBroker; !stores || isJobQueue {
		topics = topicsOf(leaf, broker, true)
	} else {
		p.outbox, topics = m.outboxOn(path), storedTopics(path[start:], p.types)
	}
	for _, t := range topics {
		if m.isInternal(leaf, t) {
			continue
		}
		p := p
		if p.topic = t; relayed != nil {
			m.relays = append(m.relays, &p)
		} else {
			m.producers = append(m.producers, &p)
		}
	}
}

func brokerOf(c *pointsto.Call) string {
	for _, e := range c.Node.Effects {
		if e.Broker != "" {
			return e.Broker
		}
	}
	if c.Entry != nil && c.Entry.Kind != catalog.Write {
		return c.Entry.Broker
	}
	return ""
}

// addPathSites adds the verdicts on the calls of path and on the client at its end.
func (m *module) addPathSites(e *evidence, path []*pointsto.Call) {
	for _, c := range path {
		for _, site := range m.sitesAt[c.Node.Pos.Start()] {
			if site.Rule == rulename.PublishOutsideTx || site.Rule == rulename.PublishUnconfirmed || site.Rule == rulename.PublishUnkeyed {
				m.addSite(e, site)
			}
		}
	}
	for _, site := range m.sitesVia[path[len(path)-1].Node.Pos.Start()] {
		if site.Kind == verdict.Producer {
			m.addSite(e, site)
		}
	}
}

// storedTopics returns the topics that an outbox row names. A relay may use its type instead.
func storedTopics(path []*pointsto.Call, types []string) []topic {
	names, guessed := namedStrings(path, heuristic.DestinationName), false
	if len(names) == 0 {
		names, guessed = types, true
	}
	var out []topic
	for _, name := range names {
		out = append(out, topic{name: name, guessed: guessed})
	}
	if len(out) == 0 {
		return []topic{unresolved("")}
	}
	return out
}

// namedStrings returns the strings in the SQL columns, parameters and fields that match
// rule, from the innermost call of path that has any.
func namedStrings(path []*pointsto.Call, rule *heuristic.Rule) []string {
	var out []string
	seen := map[*pointsto.Set]bool{}
	var visit func(name string, v *pointsto.Set, depth int)
	visit = func(name string, v *pointsto.Set, depth int) {
		if rule.Matches(name) {
			for _, t := range v.Texts() {
				if t.Value != pointsto.Gap {
					out = append(out, t.Value)
				}
			}
		}
		if depth == 0 || seen[v] {
			return
		}
		seen[v] = true
		for _, f := range v.Fields() {
			visit(f.Name(), f.Value, depth-1)
		}
		for _, o := range v.Objects() {
			if o.Origin != nil && strings.Contains(o.Origin.Node.Text, "Marshal") && len(o.Origin.Args) > 0 {
				visit("", o.Origin.Args[0], depth)
			}
		}
	}
	for _, c := range slices.Backward(path) {
		eachColumn(c, func(name string, v *pointsto.Set) { visit(name, v, 0) })
		for i, arg := range c.Args {
			if len(out) == 0 {
				visit(c.Param(i).Name(), arg, limit.PayloadDepth.Max())
			}
		}
		if len(out) > 0 {
			break
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// eachColumn visits the columns that the SQL statement of c sets.
func eachColumn(c *pointsto.Call, visit func(name string, v *pointsto.Set)) {
	if s := statementOf(c); s != nil && len(c.Args) > 0 {
		args, _ := ssax.VariadicArgs(c.Common().Args[len(c.Common().Args)-1])
		for _, column := range s.Set {
			if 0 < column.Param && column.Param <= len(args) {
				visit(column.Name, c.Frame.Value(args[column.Param-1]))
			}
		}
	}
}

// through returns the writer p of an outbox as continued by one publish of its relay.
func (p producer) through(relay *producer) *producer {
	stored, written := p.topic, p.evidence
	p.topic, p.Trace, p.evidence = relay.topic, slices.Concat(p.Trace, relay.Trace), evidence{}
	if strings.Count(p.topic.name, pointsto.Gap) == 1 {
		p.topic.name = strings.Replace(p.topic.name, pointsto.Gap, stored.name, 1)
		p.topic.guessed = cmp.Or(p.topic.guessed, stored.guessed)
	}
	p.merge(&written)
	p.merge(&relay.evidence)
	p.merge(&relay.outbox.evidence)
	return &p
}
