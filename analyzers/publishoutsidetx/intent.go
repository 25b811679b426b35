package publishoutsidetx

import (
	"slices"
	"strings"
	"unicode"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/model"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file connects publishes with the topics, publishers and tables settings.

// topics returns the topics of the publish at the end of path.
func (c *checker) topics(path []ir.Call) []ir.Text {
	return model.Topics(c.tracer, path)
}

func (c *checker) intent(path []ir.Call) catalog.Intent {
	return c.prog.PublishIntent(c.tracer, path)
}

// declaredDelivery returns a reason if the user accepts the loss of the publish at the end of path.
func (c *checker) declaredDelivery(path []ir.Call) verdict.Reason {
	if intent := c.intent(path); intent.ToleratesLoss() {
		return verdict.DeclaredDelivery.With(intent.Reason)
	}
	return verdict.Reason{}
}

// allSends reports whether all messages that the last call of path may send satisfy holds. A
// candidate represents only one of them. The answer is false if there are too many calls to follow.
// kinds selects the effects that count; see sendKinds.
func (c *checker) allSends(path []ir.Call, kinds ir.Kinds, holds func(send []ir.Call) bool) bool {
	budget := limit.TraceSteps.Max()
	var visit func(path []ir.Call) bool
	visit = func(path []ir.Call) bool {
		call := path[len(path)-1].Node
		if call.HasEffect(func(e *ir.Effect) bool { return model.Sends(e) && ir.KindOf(e)&kinds != 0 }) {
			return holds(path)
		}
		budget--
		for _, f := range c.pass.Callees(call) {
			if paths.OnPath(path, f) || c.prog.Summary.Reach(f.Symbol)&kinds == 0 {
				continue
			}
			for n := range f.All() {
				if budget < 0 || !visit(append(slices.Clip(path), ir.Call{Func: f, Node: n})) {
					return false
				}
			}
		}
		return true
	}
	return visit(path)
}

// sendKinds returns the kinds of effect that are messages like that of s. A job that is inserted
// in a transaction cannot be lost, so it counts only where s is about such an insert.
func sendKinds(s *paths.Candidate) ir.Kinds {
	if e := s.Site().Effect; e != nil && e.Kind == catalog.OutboxWrite {
		return ir.Publishes | ir.WritesOutbox
	}
	return ir.Publishes
}

// allSendsOf is like allSends for the reported call of s, and includes the message of s itself.
func (c *checker) allSendsOf(s *paths.Candidate, holds func(send []ir.Call) bool) bool {
	return holds(s.Site().Path) && c.allSends(s.Site().Path[:s.Depth()+1], sendKinds(s), holds)
}

func (c *checker) isDeclared(send []ir.Call) bool { return c.declaredDelivery(send).IsValid() }

// destination returns the publisher and topic of s as the settings name them. With a
// topic, the publisher is the innermost wrapper or else the library function. Without
// one it is the outermost wrapper, which is the most specific.
func (c *checker) destination(s *paths.Candidate) (publisher, topic string) {
	site := s.Site()
	if isObligation(s) {
		return "", ""
	}
	identifies := func(p ir.TextPart) bool {
		return p.Location != "" || !p.Unknown && strings.ContainsFunc(p.Value, unicode.IsLetter)
	}
	if topics := model.PublishTopics(c.tracer, site.Path); len(topics) == 1 && slices.ContainsFunc(topics[0], identifies) {
		topic = topics[0].String()
		if e := site.Leaf().Entry; e != nil {
			publisher = e.Symbol.String()
		}
	}
	for _, at := range site.Path[s.Depth()+1:] {
		if sym, err := catalog.ParseSymbol(ir.WithoutTypeArgs(at.Func.Symbol)); err == nil && at.Node.Pos.Line > 0 && (publisher == "" || topic != "") {
			publisher = sym.String()
		}
	}
	return publisher, topic
}
