package publishunkeyed

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/crash"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/producer"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

const (
	newKey      = "uses a new key for every message"
	consequence = ": events about one entity can be consumed out of order"
)

// Run gives a verdict to every publish whose broker orders messages by key.
func Run(pass *check.Pass) {
	c := newChecker(pass)
	index := producer.Find(c.prog.Program)
	for _, p := range index.Publishes {
		for _, key := range p.Keys() {
			c.addSite(p, key)
		}
	}
	for _, s := range c.sites {
		c.checkSite(s)
	}
	for _, client := range index.Clients {
		settings, _ := index.Settings(client, catalog.IgnoresKey)
		if len(settings) > 0 && len(c.ignored[client]) > 0 {
			pass.ReportSetting(settings[0], category.KeyIgnored, settings[0].String()+" ignores message keys"+consequence, c.ignored[client])
		}
	}
}

type checker struct {
	pass   *check.Pass
	prog   *engine.Result
	tracer *valueflow.Tracer
	sites  []*site
	// changed holds the tables whose updates or deletes are published.
	changed map[string]bool
	// ignored holds the call paths whose keys a client ignores.
	ignored map[*ir.Client][][]ir.Call
}

func newChecker(pass *check.Pass) *checker {
	return &checker{
		pass: pass, prog: pass.Prog, tracer: valueflow.NewTracer(pass.Prog.Values),
		changed: map[string]bool{}, ignored: map[*ir.Client][][]ir.Call{},
	}
}

// A site is the call that determines the key of a publish.
type site struct {
	check.Site
	publish *producer.Publish
	key     producer.Key
	routes  []route
}

// A route is a call path through a site.
type route struct {
	path   []ir.Call
	topics []ir.Text
	intent catalog.Intent
	// writes are those that the message may announce.
	writes []write
}

func (c *checker) addSite(p *producer.Publish, key producer.Key) {
	defer crash.Blame(&p.Func.Symbol)
	all, _ := c.pass.PublishPaths(key.Path...)
	s := &site{Site: check.PublishSite(all[0][len(all[0])-len(key.Path):]), publish: p, key: key}
	for _, path := range all {
		topics := c.tracer.TextsAt(path, key.Topics)
		writes := c.announcedWrites(path)
		for _, w := range writes {
			if w.Table != "" && w.changesRow() {
				c.changed[w.Table] = true
			}
		}
		s.routes = append(s.routes, route{path, topics, c.prog.OrderIntent(path, topics), writes})
	}
	c.sites = append(c.sites, s)
}

func (c *checker) checkSite(s *site) {
	defer crash.Blame(&s.At.Func.Symbol)
	for _, r := range s.routes {
		if why := exemption(s, r); why.IsValid() {
			c.add(s, r, why)
			continue
		}
		switch s.key.Kind {
		case ir.OrderingMissing:
			c.reportIfOrdered(s, r, category.NoKey, "sets no ordering key")
		case ir.OrderingPerMessage:
			c.reportIfOrdered(s, r, category.PerMessageKey, newKey)
		case ir.OrderingUnknown:
			c.add(s, r, verdict.OrderingKeyUnresolved.Reason())
		default:
			c.checkKeyed(s, r)
		}
	}
}

func (c *checker) add(s *site, r route, why verdict.Reason) {
	c.pass.Add(check.Site{Kind: verdict.Publish, At: s.At, Calls: r.path}, why)
}

// exemption returns a reason if the key does not matter on r.
func exemption(s *site, r route) verdict.Reason {
	suffix := s.publish.Spec.OrderedSuffix
	switch {
	case r.intent.Ordered:
		return verdict.Reason{}
	case r.intent.Unordered:
		return verdict.DeclaredUnordered.With(r.intent.Reason)
	case suffix != "" && s.key.Kind == ir.OrderingMissing && !r.hasTopicSuffix(suffix):
		return verdict.OrderNotNeeded.With("the destination is not known to end in " + suffix)
	}
	return verdict.Reason{}
}

func (r route) hasTopicSuffix(suffix string) bool {
	return slices.ContainsFunc(r.topics, func(t ir.Text) bool { return strings.HasSuffix(t.String(), suffix) })
}

// checkKeyed checks that the key of s keeps the events of an entity together.
func (c *checker) checkKeyed(s *site, r route) {
	if other := c.differentlyKeyed(s); other != nil {
		step := finding.Step{Pos: other.At.Node.Pos.Start(), Message: "another event has the key " + keyPattern(other.key.Text)}
		c.report(s, r, category.PerMessageKey, "puts the kind of event in the key", evidence{step, finding.ByName})
	}
	settings, complete := s.publish.Settings(catalog.IgnoresKey)
	generated := s.key.Kind == ir.OrderingGenerated
	identifiesMessage := slices.ContainsFunc(s.key.Text, func(p ir.TextPart) bool {
		return heuristic.MessageIDColumn.Matches(p.Location[strings.LastIndexByte(p.Location, '.')+1:])
	})
	switch optional := r.independent(); {
	case generated && !r.inserts() && !optional.IsValid() && c.changesEntity(s, r) != (evidence{}):
		// The entity exists already, so the new ID is that of the message.
		c.report(s, r, category.PerMessageKey, newKey, c.changesEntity(s, r))
	case identifiesMessage, generated && (len(settings) == 0 || !r.inserts()):
		c.add(s, r, verdict.OrderingKeyUnresolved.With("the key may identify the message instead of its entity"))
	case len(settings) > 0 && optional.IsValid():
		c.add(s, r, optional)
	case len(settings) > 0 && s.key.Kind == ir.OrderingConstant && c.needsOrder(s, r) == (evidence{}):
		c.add(s, r, verdict.OrderNotNeeded.Reason())
	case len(settings) > 0:
		for _, setting := range settings {
			c.ignored[setting.Client] = append(c.ignored[setting.Client], r.path)
		}
	case !complete:
		c.add(s, r, verdict.ProducerUnresolved.Reason())
	default:
		c.add(s, r, verdict.Keyed.With(s.key.Text.String()))
	}
}

func (c *checker) reportIfOrdered(s *site, r route, category, problem string) {
	if why := r.independent(); why.IsValid() {
		c.add(s, r, why)
	} else if e := c.needsOrder(s, r); e != (evidence{}) {
		c.report(s, r, category, problem, e)
	} else {
		c.add(s, r, verdict.OrderNotNeeded.Reason())
	}
}

func (c *checker) report(s *site, r route, category, problem string, e evidence) {
	step := finding.Step{Pos: s.At.Node.Pos.Start(), Message: s.At.Node.Text + " " + problem}
	f := check.NewFinding(s.At, Name, category, step.Message+consequence, e.Step, step)
	f.Evidence = e.basis
	c.pass.ReportShared(s.Site, f, [][]ir.Call{r.path})
}
