package requirements

import (
	"fmt"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/result/category"
)

// This file reports what cannot be verified, once for each cause.

// A doubt holds the places that are unknown for one cause, and the first requirement that this affects.
type doubt struct {
	required catalog.Requirement
	places   []place
}

type doubts []*doubt

func (ds *doubts) add(r catalog.Requirement, p place) {
	for _, d := range *ds {
		if first := d.places[0]; first.why.Code == p.why.Code && first.cause == p.cause {
			if !slices.ContainsFunc(d.places, func(q place) bool { return q.At.Node.Pos == p.At.Node.Pos }) {
				d.places = append(d.places, p)
			}
			return
		}
	}
	*ds = append(*ds, &doubt{r, []place{p}})
}

// report reports each cause at its first place.
func (ds doubts) report(pass *check.Pass) {
	for _, d := range ds {
		first := d.places[0]
		extent := ""
		if len(d.places) > 1 {
			extent = fmt.Sprintf(" in %d places", len(d.places))
		}
		f := first.finding(category.CannotVerify, fmt.Sprintf("cannot verify %s%s: %s", d.required, extent, first.why))
		f.Remedy = first.why.Advice(f.Name())
		if d.required.Kind == catalog.IdempotentHandlers && first.Kind != verdict.Receive {
			f.Remedy = "claim the message in the transaction of its effects, or declare the handler with `//deliverylint:idempotent REASON`"
		}
		for _, p := range d.places[1:] {
			f.Flow = append(f.Flow, check.Step(p.At.Node, "has the same cause"))
			f.Alike = append(f.Alike, p.finding(category.CannotVerify, ""))
		}
		pass.ReportRequired(first.Site, f)
	}
}

// unreadWrites returns the places that may hide a write to which r applies.
func (c *checker) unreadWrites(r catalog.Requirement) (places []place) {
	if r.Kind == catalog.IdempotentHandlers { // the rules that it consults name their own
		return nil
	}
	for _, hit := range c.limits.Hits() {
		f := c.IR.Funcs[hit.Func]
		if f != nil && hit.Limit.Impact() == limit.SkipsCode && c.Summary.Reach(f.Symbol)&(ir.Writes|ir.WritesOutbox) != 0 {
			places = append(places, place{Site: declarationOf(f), why: verdict.Reached(hit.Limit, f.Name), cause: hit.Limit.String()})
		}
	}
	isSQLTable := c.Store.Schema().Table(r.Table) != nil ||
		slices.ContainsFunc(c.writes, func(w *write) bool { return !w.usesDocuments() && c.isOn(w, r.Table) })
	for _, w := range c.writes {
		if isSQLTable && w.usesDocuments() {
			continue
		}
		if w.hasUnknownTable() && !c.awaitsCaller(w) && !c.runsScript(w) && c.mayBreak(r, w) {
			places = append(places, w.at(w.statement(), verdict.SQLUnresolved.With("its table is not known")))
		}
	}
	return places
}

// runsScript reports whether w executes a file as it is, outside handlers and requests. That is what
// a migration tool does, and those are not checked either.
func (c *checker) runsScript(w *write) bool {
	at := last(w.Path)
	readsFile := func(n *ir.Node) bool { return strings.HasSuffix(n.Static, ".ReadFile") && at.Node.UsesResultOf(n) }
	isServing := c.Handlers.Reaches(at.Func.Symbol) || c.Handlers.ServesRequest(w.entry())
	return len(w.Effect.Data.Params) == 0 && !isServing && at.Func.Any(readsFile)
}

// mayBreak reports whether w might break r if it were on the right table.
func (c *checker) mayBreak(r catalog.Requirement, w *write) bool {
	switch r.Kind {
	case catalog.InTransaction:
		return r.Table != "" && w.mayInsert() && !c.checkRecord(r, w).IsSafe()
	case catalog.WithEachChange:
		return !c.checkChange(r, w).IsSafe()
	case catalog.GuardedColumn:
		return w.update().assigns(r.Column) != ir.No
	}
	return false
}
