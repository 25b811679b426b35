package review

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/compare/match"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file describes sites and functions so that they can be found in another revision.

// SetFootprints sets the footprint of each site.
func (r *Run) SetFootprints(sites []verdict.Result) {
	c := r.code()
	entries, callers := map[*ir.Func][]string{}, map[*ir.Func][]string{}
	for i := range sites {
		s := &sites[i]
		var effects, columns, constants []string
		var operations, work []verdict.Operation
		for _, p := range c.pathsOf(r.withBothHalves(*s)) {
			work = append(work, workOf(p.last().Node)...)
			if s.Kind == verdict.Publish {
				for _, arg := range ir.ConstantArgs(p) {
					constants = append(constants, strings.Trim(arg, `"`))
				}
			}
			for _, o := range c.operations([]path{p}) {
				columns = slices.Concat(columns, o.sets, o.adds)
				effects = append(effects, o.String())
				operations = append(operations, o.stored())
			}
		}
		s.Footprint = verdict.Footprint{
			Effects: names(effects), Operations: sortedSet(operations), Work: sortedSet(work),
			Columns: names(columns), Constants: names(constants),
		}
		if f := c.functionOf(s); f != nil {
			if _, ok := entries[f]; !ok {
				entries[f], callers[f] = names(slicex.Map(c.Ascend(f).Entries, engine.EntryName)), c.callerNames(f)
			}
			s.Footprint.Entries, s.Footprint.Callers = entries[f], callers[f]
		}
	}
}

// withBothHalves adds the calls of its finding to s, such as the write before a publish.
func (r *Run) withBothHalves(s verdict.Result) *verdict.Result {
	if violation(&s) == "" {
		return &s
	}
	if f := r.findingAt(&s); f != nil {
		s.Calls = slices.Clone(s.Calls)
		for _, call := range slices.Concat(f.Chains...) {
			if !slices.Contains(s.Calls, call.Pos) {
				s.Calls = append(s.Calls, call.Pos)
			}
		}
	}
	return &s
}

// workOf names the durable effects of n. It traces no values, since it runs for every call.
func workOf(n *ir.Node) (work []verdict.Operation) {
	for i := range n.Effects {
		switch e := &n.Effects[i]; {
		case e.Kind == catalog.Publish:
			work = append(work, verbPublish.on(""))
		case e.Kind == catalog.SideEffect:
			work = append(work, verbCall.on(""))
		case e.Kind == catalog.OutboxWrite, paths.IsWrite(e):
			work = append(work, verbWrite.on(e.Table))
		}
	}
	return work
}

// callerNames names the callers of the declared function that contains f.
func (c *code) callerNames(f *ir.Func) []string {
	var list []string
	for _, g := range c.SourceUsersOf(c.IR.Outermost(f)) {
		list = append(list, match.Function(g.Package, g.Name))
	}
	return names(list)
}

// Inventory returns the user's functions and their work.
func (r *Run) Inventory() match.Inventory {
	inv, doers := match.Inventory{}, map[verdict.Operation][]*ir.Func{}
	for f := range r.Program.IR.All() {
		if !f.Synthetic && r.Program.IR.Own[f.Package] {
			inv[match.Function(f.Package, f.Name)] = nil
		}
		for n := range f.All() {
			for _, work := range workOf(n) {
				doers[work] = append(doers[work], f)
			}
		}
	}
	users := func(f *ir.Func) []*ir.Func {
		return slicex.Map(r.Program.UsesOf(f), func(use ir.Call) *ir.Func { return use.Func })
	}
	for work, funcs := range doers {
		for f := range cfg.Reachable(users, funcs...) {
			if name := engine.EntryName(f); inv.Has(ir.DeclaredName(name)) {
				inv[name] = append(inv[name], work)
			}
		}
	}
	for name, work := range inv {
		inv[name] = sortedSet(work)
	}
	return inv
}

func sortedSet(list []verdict.Operation) []verdict.Operation {
	slices.SortFunc(list, func(a, b verdict.Operation) int {
		return cmp.Or(cmp.Compare(a.Verb, b.Verb), cmp.Compare(a.Object, b.Object))
	})
	return slices.Compact(list)
}

// ObjectsOf returns the known topics that the site with the footprint p publishes to, and the known tables that it writes.
func ObjectsOf(p verdict.Footprint) (topics, tables []string) {
	for _, o := range p.Operations {
		if o.Object != "" && o == verbPublish.on(o.Object) {
			topics = append(topics, o.Object)
		}
	}
	for _, o := range p.Work {
		if o.Object != "" && o == verbWrite.on(o.Object) {
			tables = append(tables, o.Object)
		}
	}
	return topics, tables
}
