package publishoutsidetx

import (
	"slices"
	"strings"
	"unicode"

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

// declaredDelivery returns a reason if the settings accept the loss of the publish at
// the end of path.
func (c *checker) declaredDelivery(path []ir.Call) verdict.Reason {
	if intent := c.intent(path); intent.ToleratesLoss() {
		return verdict.DeclaredDelivery.With(intent.Reason)
	}
	return verdict.Reason{}
}

// allDeclared reports whether the settings accept the loss of every message that the
// last call of path may publish. A candidate represents only one of them. The
// answer is false if there are more calls to follow than *budget.
func (c *checker) allDeclared(path []ir.Call, budget *int) bool {
	if !c.prog.IR.Catalog.HasIntents() {
		return false
	}
	call := path[len(path)-1].Node
	if call.HasEffect(func(e *ir.Effect) bool { return e.Kind == catalog.Publish }) {
		return c.intent(path).ToleratesLoss()
	}
	*budget--
	for _, f := range c.pass.Callees(call) {
		if paths.OnPath(path, f) || !c.prog.Summary.Reach(f.Symbol).Has(ir.Publishes) {
			continue
		}
		for n := range f.All() {
			if *budget < 0 || !c.allDeclared(append(slices.Clip(path), ir.Call{Func: f, Node: n}), budget) {
				return false
			}
		}
	}
	return true
}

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
	if topics := c.topics(site.Path); len(topics) == 1 && slices.ContainsFunc(topics[0], identifies) {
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
