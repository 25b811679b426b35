package guard

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/program/worker"
)

// TestedColumns returns the columns whose values decide g: those that its branch
// reads, and those that its statements compare with a constant.
func (fd *stateFinder) TestedColumns(g *Check) []string {
	if !slices.ContainsFunc(slices.Concat(g.Lookups, g.Claims), func(a Access) bool { return !a.Memory }) {
		return nil // a map has no columns, and tracing its contents is expensive
	}
	var columns []string
	if g.Form != ir.TestsSuccess && g.Form != ir.TestsErrorKind {
		for _, r := range fd.decidingReads(g.Func, &g.Func.Blocks[g.Block]) {
			if r.Field != "" {
				columns = append(columns, lastElement(r.Field))
			}
		}
		if len(columns) == 0 && g.Form == ir.TestsState && len(g.Claims) == 0 {
			return nil // it may test any column
		}
	}
	for _, a := range slices.Concat(g.Lookups, g.Claims) {
		if a.Effect == nil {
			continue
		}
		compared, operand := store.Conditions(a.Effect)
		for _, c := range compared {
			if fd.tracer.Of(a.Func, operand(c)) == ir.FromConst {
				columns = append(columns, c.Name)
			}
		}
	}
	return columns
}

// decidingReads returns the reads that decide the branch of b. For the error of a
// validator, these are the reads on which it fails.
func (fd *stateFinder) decidingReads(f *ir.Func, b *ir.Block) []valueflow.Read {
	if g := fd.testedCallee(f, b); g != nil && !b.If.Key.Bool {
		return slices.Concat(fd.rejectionReads(g)...)
	}
	if b.DataTest() == nil {
		return nil
	}
	return fd.conditions.ReadsOf(f, b.If.From)
}

// testedCallee returns the function whose error or bool result b tests, or nil if there
// is not exactly one.
func (fd *stateFinder) testedCallee(f *ir.Func, b *ir.Block) *ir.Func {
	if c := b.If; c != nil && f.CallOf(c.Key) != nil {
		if callees := fd.Callees(f, f.CallOf(c.Key)); len(callees) == 1 {
			return callees[0]
		}
	}
	return nil
}

// BranchesOnColumn reports whether a branch of f depends on a stored column that satisfies match.
func (fd *stateFinder) BranchesOnColumn(f *ir.Func, match func(string) bool) bool {
	return slices.ContainsFunc(f.Blocks, func(b ir.Block) bool {
		// Whether a row was found says nothing about its columns, although it has them all.
		if test := b.DataTest(); test != nil && (test.OfEntity || testsLookupError(test) && fd.testedCallee(f, &b) == nil) {
			return false
		}
		return slices.ContainsFunc(fd.decidingReads(f, &b), func(r valueflow.Read) bool { return match(r.Field) })
	})
}

// SkipsInState reports whether the work behind g is unreachable when column has the
// given value in the row that it reads. The outcome is unknown if the state
// does not decide that.
func (fd *stateFinder) SkipsInState(g *Check, column, value string) ir.Outcome {
	state := rowState{finder: fd, column: column, value: value}
	switch b := &g.Func.Blocks[g.Block]; {
	case !state.reaches(g.Func, func(i int) bool { return i == b.Succs[1-g.Skip] }):
		return ir.Yes
	case state.successor(g.Func, b) == 1-g.Skip:
		return ir.No
	}
	return ir.Unknown
}

// RunsInState reports whether the function of at may make that call when a stored column has the given value.
func (fd *stateFinder) RunsInState(at ir.Call, column, value string) bool {
	goal := at.Func.BlockOf(at.Node)
	return rowState{finder: fd, column: column, value: value}.reaches(at.Func, func(i int) bool { return i == goal })
}

// A rowState evaluates branches on the assumption that a stored column has a value.
type rowState struct {
	finder        *stateFinder
	column, value string
	active        []*ir.Func // the callees that are being evaluated
}

// reaches reports whether f may run a block that satisfies goal.
func (s rowState) reaches(f *ir.Func, goal func(int) bool) bool {
	return cfg.Reaches(goal, func(i int) []int {
		b := &f.Blocks[i]
		if side := s.successor(f, b); side >= 0 {
			return b.Succs[side : side+1]
		}
		return b.Succs
	}, 0)
}

// successor returns the index of the successor that b takes, or -1 if the state does
// not decide it.
func (s rowState) successor(f *ir.Func, b *ir.Block) int {
	if len(b.Succs) != 2 || !slices.ContainsFunc(s.finder.decidingReads(f, b), func(r valueflow.Read) bool { return r.Field != "" && sameField(r.Field, s.column) }) {
		return -1
	}
	if g := s.finder.testedCallee(f, b); g != nil && !slices.Contains(s.active, g) {
		s.active = append(s.active, g)
		for side := range 2 {
			mayTake := func(n *ir.Node) bool {
				return n.Kind == ir.NodeReturn && !b.If.Contradicts(side, [2]ir.Outcome{n.Err.Const, n.Bool.Const}[ir.Btoi(b.If.Key.Bool)])
			}
			if !s.reaches(g, func(i int) bool { return cfg.HasNode(g, i, mayTake) }) {
				return 1 - side
			}
		}
		if !b.If.Key.Bool {
			return -1
		}
	}
	switch branch := b.DataTest(); {
	case branch == nil:
	case len(branch.Consts) == 1 && (branch.Op == "==" || branch.Op == "!="):
		return ir.Btoi((branch.Consts[0] == s.value) != (branch.Op == "=="))
	case branch.Op == "" && (s.value == "true" || s.value == "false"):
		return ir.Btoi(s.value == "false")
	}
	return -1
}

// IsStateScanned reports whether a program selects all rows of table whose
// column has the given value, and so may resume unfinished work.
func (fd *stateFinder) IsStateScanned(table ir.TableID, column, value string) bool {
	return slices.ContainsFunc(fd.prog.Handlers.TableWorkers().Statements(), func(s worker.Statement) bool {
		mayBeTable := table.Guess == "" || s.Effect.Table == "" || s.Effect.TableID().IsLikely(table)
		return mayBeTable && !s.Effect.OnlyCounts() && fd.scansState(s, column, value) && fd.prog.Handlers.IsStarted(s.Path[0].Func)
	})
}

// scansState reports whether the condition of s matches the state and has no ID.
func (fd *stateFinder) scansState(s worker.Statement, column, value string) bool {
	compared, lineage := store.Conditions(s.Effect)
	found := false
	for _, c := range compared {
		switch {
		case heuristic.PrimaryKeyColumn.Matches(c.Name):
			return false
		case heuristic.NormalizeColumn(c.Name) != heuristic.NormalizeColumn(column):
		case c.From == sqltext.FromLiteral:
			found = found || c.Literal == value && c.Op != "<>" && c.Op != "not in"
		default:
			found = found || slices.Contains(fd.tracer.ConstsAt(s.Path, lineage(c)), value)
		}
	}
	return found
}
