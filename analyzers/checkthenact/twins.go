package checkthenact

import (
	"fmt"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/finding"
	"github.com/deliverylint/deliverylint/internal/guard"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/paths"
	"github.com/deliverylint/deliverylint/internal/store"
	"github.com/deliverylint/deliverylint/internal/verdict"
)

// twins tells of rows that are looked for and then inserted, though nothing makes the second
// of two inserts fail.
func (c *checker) twins() {
	c.ways.EachWrite(func(f *ir.Func, n *ir.Node, e *ir.Effect) {
		if e.Kind != catalog.Write || e.Op != catalog.Insert && e.SQLParam == nil {
			return
		}
		for _, way := range c.ways.To(f, n) {
			c.twin(&way, e)
		}
	})
}

// twin is the finding of one way, nil for none.
func (c *checker) twin(way *paths.Chain, e *ir.Effect) {
	if !paths.Redelivered(&way.Handler) || guard.AuditLogName(way.Path).OK() {
		return
	}
	es, _ := way.Effects(e)
	for i := range es {
		r, _ := c.p.Store.RepeatOf(&es[i], way)
		if r == nil || r.Kind != store.RepeatInsert && r.Kind != store.RepeatKey {
			continue
		}
		if look, at, ok := c.ways.UnlockedLookup(way, &es[i]); ok {
			site := check.Site{Kind: verdict.DuplicateCheck, At: at, Calls: append([]paths.Frame{look}, way.Path...)}
			c.pass.Report(site, tellTwin(look, at))
			return
		}
	}
}

func tellTwin(look, at paths.Frame) finding.Finding {
	f := at.Finding(Name, claimIgnored)
	f.Tier = finding.Warning
	f.Message = fmt.Sprintf("%s follows %s with no unique key: two deliveries that look at the same time both insert", at.Node.Text, called(look, at))
	f.Flow = []finding.Step{
		{Pos: look.Node.Pos.Start(), Message: look.Node.Text + " finds nothing"},
		{Pos: at.Node.Pos.Start(), Message: at.Node.Text + " inserts, as another delivery may have", Crash: true},
	}
	return f
}
