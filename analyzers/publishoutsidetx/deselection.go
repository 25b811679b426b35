package publishoutsidetx

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/query/recovery"
)

// This file decides whether a write keeps the next run of a job or timer from getting to the publish.

// deselectsRow reports whether a write before the publish of s may change what the next run does.
func (s candidate) deselectsRow() bool {
	if s.skipsUnchanged() {
		return true
	}
	lookups := s.earlierLookups()
	for _, write := range s.earlierWrites() {
		changesResult := func(read recovery.Query) bool { return s.changesResult(write, read) }
		switch {
		case guard.AppliesOnce(write.Effect) && !write.Leaf().Node.ResultsIgnored: // it finds no row the second time
			return true
		case slices.ContainsFunc(lookups, changesResult):
			return true
		case write.Effect.Op == catalog.Insert: // it changes no column of a row that was loaded
			if s.conflicts(write) {
				return true
			}
		case s.changesTestedColumn(write):
			return true
		}
	}
	return false
}

// conflicts reports whether the next run is known to fail at the insert, because the row is already there.
func (s candidate) conflicts(insert recovery.Query) bool {
	switch s.prog.Store.KeyOf(insert.Effect, &paths.Chain{Path: insert.Path, Tracer: s.tracer}) {
	case store.KeyStable:
		return true
	case store.KeyAbsent, store.KeyUnstable:
		return false
	}
	checks := guard.NewChecks(s.prog.Program)
	expectsDuplicate := func(at ir.Call) bool { return checks.TestsErrorKind(at.Func, at.Node) }
	return slices.ContainsFunc(insert.Path, expectsDuplicate)
}

// earlierLookups returns the queries that a run may make before the publish of s, also in the
// callers of its function.
func (s candidate) earlierLookups() (reads []recovery.Query) {
	for _, at := range s.callsOfRun() {
		var earlier []*ir.Node
		for n := range at.Func.Calls() {
			if cfg.GraphOf(at.Func).Precedes(n, at.Node) || n == s.Site().Node() {
				earlier = append(earlier, n)
			}
		}
		for q := range s.prog.Recovery.EffectsUnder(at.Func, earlier...) {
			if q.Effect.Kind == catalog.Read {
				reads = append(reads, q)
			}
		}
	}
	return reads
}

// callsOfRun returns the publish of s, and the calls that lead to its function within one run.
func (s candidate) callsOfRun() []ir.Call {
	callers := func(at ir.Call) []ir.Call {
		if s.prog.Recovery.BeginsRun(at) {
			return nil
		}
		return s.prog.Calls.Edges().Callers[at.Func]
	}
	return slices.Collect(cfg.Reachable(callers, s.Site().Path[0]))
}

// changesResult reports whether write may change which rows read finds.
func (s candidate) changesResult(write, read recovery.Query) bool {
	isWritten := func(table ir.TableID) bool { return mayBeTableOf(write, table) }
	isFiltered := func(column string) bool { return s.mayAssign(write, column) }
	switch tables := read.Effect.TableIDs(); {
	case read.Effect.Table != "" && !slices.ContainsFunc(tables, isWritten):
		return false
	case read.Effect.Statement == nil && len(tables) > 0 && !slices.ContainsFunc(tables, isWritten): // it loads another entity
		return false
	case write.Effect.Op != catalog.Update && s.changesToLoadedRow(write) == nil: // it adds or removes a row
		return true
	case read.Effect.Statement != nil && read.Effect.Statement.Partial: // a condition may be hidden
		return true
	}
	return slices.ContainsFunc(store.ConditionColumns(read.Effect), isFiltered)
}

// changesToLoadedRow returns the fields that write changes, if it stores a row that was loaded before.
// Otherwise it returns nil.
func (s candidate) changesToLoadedRow(write recovery.Query) (fields []string) {
	if o := store.AnyOverwrite(write.Effect, &paths.Chain{Path: write.Path, Tracer: s.tracer}); o != nil && o.Loaded {
		for _, set := range o.Sets {
			if !set.Unchanged {
				fields = append(fields, set.Name)
			}
		}
	}
	return fields
}

// mayAssign reports whether write may set column, which is "" if unknown.
func (s candidate) mayAssign(write recovery.Query, column string) bool {
	columns, all := write.Effect.Columns()
	if !all {
		columns = s.changesToLoadedRow(write)
		all = columns != nil
	}
	isColumn := func(name string) bool { return store.SameColumn(name, column) }
	return column == "" || !all || slices.ContainsFunc(columns, isColumn)
}

// changesTestedColumn reports whether the way to the publish depends on a column that write sets, and
// the new value is not known to pass.
func (s candidate) changesTestedColumn(write recovery.Query) bool {
	for _, at := range s.callsOfRun() {
		for _, d := range cfg.GraphOf(at.Func).Decisions(at.Node) {
			test := d.Block.DataTest()
			if test == nil || test.TestsError() {
				continue
			}
			for _, r := range s.tracer.ReadsOf(at.Func, test.From) {
				if r.Field == "" && test.Is(ir.TestsPresence) && s.changesToLoadedRow(write) != nil {
					continue // the row is still there
				}
				if mayBeTableOf(write, ir.NewTableID(r.Named, r.Table)) && s.mayAssign(write, r.Field) && !s.passes(write, r.Field, d) {
					return true
				}
			}
		}
	}
	return false
}

// passes reports whether write sets column to a constant for which the branch takes the side of d.
func (s candidate) passes(write recovery.Query, column string, d cfg.Decision) bool {
	if len(d.If.Consts) != 1 || d.If.Op != "==" && d.If.Op != "!=" {
		return false
	}
	requiresEqual := (d.If.Op == "==") == (d.Side == 0)
	for _, set := range store.AssignedColumns(write.Effect, &paths.Chain{Path: write.Path, Tracer: s.tracer}) {
		if store.SameColumn(set.Name, column) && len(set.Consts) == 1 {
			return strings.EqualFold(set.Consts[0], d.If.Consts[0]) == requiresEqual
		}
	}
	return false
}

// skipsUnchanged reports whether the publish of s needs the bool with which a helper tells that it has written.
func (s candidate) skipsUnchanged() bool {
	return s.Other().Node().BoolResult && s.dependsOnChange()
}

// dependsOnChange reports whether the publish of s depends on the result of a helper that looks something
// up, and then decides whether to write. A second run finds the work done:
//
//	if changed, err := setPrice(p); err != nil || !changed { return err }; return publish(p)
func (s candidate) dependsOnChange() bool {
	needsResult := func(d cfg.Decision) bool {
		return !d.If.TestsError() && guard.TestsResult(d.Block, s.Other().Node()) && !s.publishesOtherwise(s.Func, d)
	}
	return slices.ContainsFunc(cfg.GraphOf(s.Func).Decisions(s.Site().Node()), needsResult) &&
		slices.ContainsFunc(s.Other().Path[1:], maySkipAfterLookup)
}

// maySkipAfterLookup reports whether a function may succeed without the call at, because of a test that
// follows a lookup. The lookup may be in a library that is not known, so any call that can fail counts.
func maySkipAfterLookup(at ir.Call) bool {
	f, graph := at.Func, cfg.GraphOf(at.Func)
	return !cfg.MustCall(f, at.Node) && slices.ContainsFunc(graph.Decisions(at.Node), func(d cfg.Decision) bool {
		looksUp := func(n *ir.Node) bool {
			return n.ErrResult && !heuristic.ParseCall.Matches(n.Text) && graph.Dominates(graph.BlockOf(n), d.Index)
		}
		return !d.If.TestsError() && f.Any(looksUp)
	})
}
