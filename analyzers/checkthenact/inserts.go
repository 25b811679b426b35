package checkthenact

import (
	"fmt"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/finding"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// checkRacyInserts reports inserts that follow a lookup but have no unique key.
func (c *checker) checkRacyInserts() {
	c.guards.EachWrite(func(f *ir.Func, n *ir.Node, e *ir.Effect) {
		if e.Kind != catalog.Write || e.Op != catalog.Insert && e.SQLParam == nil {
			return
		}
		for _, chain := range c.guards.To(f, n) {
			c.checkRacyInsert(&chain, e)
		}
	})
}

// checkRacyInsert checks one call chain.
func (c *checker) checkRacyInsert(chain *paths.Chain, e *ir.Effect) {
	if !paths.Redelivered(&chain.Handler) || guard.AuditLogName(chain.Path).OK() {
		return
	}
	es, _ := chain.Effects(e)
	for i := range es {
		r, _ := c.p.Store.RepeatOf(&es[i], chain)
		if r == nil || r.Kind != store.RepeatInsert && r.Kind != store.RepeatKey {
			continue
		}
		if look, at, ok := c.guards.UnlockedLookup(chain, &es[i]); ok {
			site := check.Site{Kind: verdict.DuplicateCheck, At: at, Calls: append([]paths.Frame{look}, chain.Path...)}
			c.pass.Report(site, racyInsertFinding(look, at))
			return
		}
	}
}

func racyInsertFinding(look, at paths.Frame) finding.Finding {
	f := at.Finding(Name, claimIgnored)
	f.Tier = finding.Warning
	f.Message = fmt.Sprintf("%s follows %s with no unique key: two concurrent deliveries both insert", at.Node.Text, callAndLine(look, at))
	f.Flow = []finding.Step{
		{Pos: look.Node.Pos.Start(), Message: look.Node.Text + " finds nothing"},
		{Pos: at.Node.Pos.Start(), Message: at.Node.Text + " inserts, as another delivery may have", Crash: true},
	}
	return f
}
