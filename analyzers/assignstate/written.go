package assignstate

import (
	"cmp"
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file describes a reported write for its fix. It decides no verdict.

// written is an effect with the call chains from handlers to it.
type written struct {
	e      *ir.Effect
	chains []paths.Chain
}

// overwrite describes the write of s for its fix, over all call chains that
// reach it. It returns nil if s has no such write.
func (r *rule) overwrite(s *candidate) *finding.Overwrite {
	if s.replaces || s.write == nil {
		return nil
	}
	out := &finding.Overwrite{Table: s.shownTable(), Column: s.set.Name, Optimistic: s.optimistic}
	at := s.chain.TextLevel(s.write.e)
	owner, home, chains := s.table, s.chain.Path[at].Func.Package, s.write.chains
	if s.atField() {
		owner, home, chains = s.set.At.Owner, s.set.Func.Package, []paths.Chain{s.chain}
		out.Table, out.Column = cmp.Or(s.shownTable(), owner), s.set.At.Field
	} else {
		for _, l := range s.chain.Path[at:] {
			out.Calls = append(out.Calls, l.Node.Pos.Start())
		}
	}
	var computed []string
	for i := range chains {
		chain := &chains[i]
		level := chain.TextLevel(s.write.e)
		if chain.Path[level].Node != s.chain.Path[at].Node {
			continue
		}
		out.Shared = out.Shared || !s.atField() && r.guards.IsShared(chain, level)
		for _, set := range s.assignments(chain) {
			fromClock := set.From.Has(ir.FromNondeterministic)
			if !fromClock && !slices.Contains(out.Sets, set.Name) {
				out.Sets = append(out.Sets, set.Name)
			}
			if fromClock || !fromMessage(&set) {
				computed = append(computed, set.Name)
			}
			if set.Name == s.set.Name {
				out.Values = append(out.Values, set.Consts...)
				out.Open = out.Open || set.From != ir.FromConst || len(set.Consts) == 0
			}
		}
	}
	out.Copied = slices.DeleteFunc(slices.Clone(out.Sets), func(name string) bool { return slices.Contains(computed, name) })
	slices.Sort(out.Values)
	out.Values = slices.Compact(out.Values)
	out.Known = slices.Concat(out.Values, r.values().In(owner, heuristic.Unqualified(out.Column), r.sharesStore(home)))
	slices.Sort(out.Known)
	out.Known = slices.Compact(out.Known)
	return out
}

// assignments returns what the statement of s assigns on the given chain.
func (s *candidate) assignments(chain *paths.Chain) []valueflow.Assignment {
	var out []valueflow.Assignment
	es, _, data := chain.Statements(s.write.e)
	for i := range es {
		if o := store.AnyOverwrite(&es[i], data); o != nil && es[i].TableID().IsLikelyOrBothUnknown(s.tableID) {
			out = append(out, o.Sets...)
		}
	}
	return out
}

// upserts reports whether the write of s also creates its row.
func (r *rule) upserts(s *candidate) bool {
	if s.write == nil {
		return false
	}
	es, _, data := s.chain.Statements(s.write.e)
	return slices.ContainsFunc(es, func(e ir.Effect) bool { return r.guards.CreatesRow(data, &e) })
}
