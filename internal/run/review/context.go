package review

import (
	"cmp"
	"fmt"
	"go/token"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check/explain"
	"github.com/deliverylint/deliverylint/internal/check/impact"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file finds the code elsewhere that suffers from a failure, or may make up for it.

// A Fact describes such code.
type Fact struct {
	Kind FactKind
	Text string
	// Pos is invalid if the fact is that nothing was found.
	Pos token.Position
}

// A FactKind is the role of the code in a fact.
type FactKind string

// The kinds of fact.
const (
	Consumer FactKind = "consumer" // a handler that receives the message
	Sweeper  FactKind = "sweeper"  // a periodic job that reads a table of the site
	Retry    FactKind = "retry"    // a retry loop, delivery limit or dead-letter queue
)

// maxFacts bounds the facts of each kind in a question.
const maxFacts = 3

func (q *Question) addFact(f Fact) {
	if !slices.Contains(q.Context, f) && q.countFacts(f.Kind) < maxFacts {
		q.Context = append(q.Context, f)
	}
}

func (q *Question) countFacts(kind FactKind) int {
	return slicex.Count(q.Context, func(f Fact) bool { return f.Kind == kind })
}

// addContext adds the sweepers and retries of the sites, if q is about a loss.
func (r *Run) addContext(q *Question, list []*subject) {
	if q.Concern != LostPublish && q.Concern != LostMessage {
		return
	}
	for _, s := range list {
		r.addSweepers(q, s)
		r.addRetries(q, s)
	}
	if q.countFacts(Sweeper) == 0 {
		q.addFact(Fact{Kind: Sweeper, Text: "none was found"})
	}
}

func (r *Run) addSweepers(q *Question, s *subject) {
	var tables []string
	for _, o := range s.ops {
		if o.isWrite() {
			tables = append(tables, o.object)
		}
	}
	if s.finding != nil { // the write that a publish describes is not among its operations
		for _, call := range slices.Concat(s.finding.Chains...) {
			tables = append(tables, call.Table)
		}
	}
	for _, table := range names(tables) {
		for _, read := range r.Program.Recovery.Statements() {
			f := read.Leaf().Func
			isScan := read.Many && read.Effect.Kind == catalog.Read && catalog.SameName(read.Effect.Table, table)
			if isScan && r.Program.Recovery.IsPeriodic(f.Symbol) && !r.Program.Handlers.Reaches(f.Symbol) {
				q.addFact(Fact{Sweeper, fmt.Sprintf("a timer loop reads %s in %s", table, explain.Title(r.Program.Program, f)), read.Leaf().Node.Pos.Start()})
			}
		}
	}
}

func (r *Run) addRetries(q *Question, s *subject) {
	calls := slices.Concat(slicex.Map(s.Calls, r.code().callsAt)...)
	for _, symbol := range s.Handlers {
		f := r.Program.IR.Funcs[symbol]
		if f == nil || q.Concern != LostMessage {
			continue
		}
		calls = append(calls, r.Program.Recovery.Callers(f)...) // middleware is among them
		policy := r.Program.Recovery.RetryPolicy(f)
		for _, why := range []verdict.Reason{policy.Limit, policy.Counter, policy.DeadLetter} {
			if why.Pos.IsValid() {
				q.addFact(Fact{Retry, why.String(), why.Pos})
			}
		}
	}
	for _, c := range calls {
		if c.Node.InLoop && r.Program.IR.Own[c.Func.Package] && len(cfg.RetryBlocks(c.Func, c.Node)) > 0 {
			q.addFact(Fact{Retry, fmt.Sprintf("%s repeats %s if it fails", explain.Title(r.Program.Program, c.Func), c.Node.Text), c.Node.Pos.Start()})
		}
	}
}

// routeOf returns the destination of the messages of s, or nil if it sends none.
func routeOf(s *subject) *finding.Route {
	if s.finding != nil && s.finding.Route != nil {
		return s.finding.Route
	}
	o := s.mainOperation()
	if o == nil || o.verb != verbPublish {
		return nil
	}
	route := &finding.Route{Broker: o.path.last().Node.Effects[0].Broker}
	for _, o := range s.ops {
		if o.verb == verbPublish {
			route.Topics = append(route.Topics, strings.ReplaceAll(cmp.Or(o.object, "*"), "*", "{?}"))
		}
	}
	return route
}

// Link adds the consumers in all modules to q, and ranks q as the report ranks its findings.
func (q *Question) Link(consumers []finding.Consumer) {
	var route finding.Route
	linker := impact.Linker{All: consumers}
	for _, s := range q.Sites {
		if s.route != nil {
			route.Broker, route.Topics = s.route.Broker, append(route.Topics, s.route.Topics...)
		}
		if s.Reported && s.finding != nil {
			f := *s.finding
			linker.Link(&f)
			if q.worst == nil || compareHarm(&f, q.worst) < 0 {
				q.worst = &f
			}
		}
	}
	if route.Topics == nil {
		return
	}
	route.Topics = names(route.Topics)
	receivers := linker.Receivers(route)
	switch {
	case len(receivers) == 0:
		q.addFact(Fact{Kind: Consumer, Text: "none was found in the analyzed code"})
	case receivers[0].Possible && len(receivers[0].Effects) == 0:
		q.addFact(Fact{Kind: Consumer, Text: impact.NoUsefulConsumer})
	case len(receivers) > maxFacts && receivers[0].Possible:
		q.addFact(Fact{Kind: Consumer, Text: finding.AnyOf(len(receivers))})
	default:
		for _, c := range receivers {
			text := c.Function + " " + cmp.Or(strings.Join(c.Effects, ", "), "has no effect that was recognized")
			if c.Possible {
				text = "possibly " + text
			}
			q.addFact(Fact{Consumer, text, c.Pos})
		}
	}
}
