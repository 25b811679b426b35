package guard

import (
	"cmp"
	"iter"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/model"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// code gives the parts of a [Finder] their common view of the program.
type code struct {
	*paths.Chains
	prog *model.Program
	// tracer traces data dependence; conditions also traces the branches that decide
	// a boolean result.
	tracer, conditions *valueflow.Tracer
	checks             *Checks
	tests              memo.Map[cfg.Decision, []Test]
	releasedLocks      memo.Map[ir.Call, bool]
	middleware         memo.Map[*ir.Func, middleware]
	unseenGuards       memo.Map[*ir.Func, verdict.Reason]
	stepIndexes        memo.Map[stepKind, *stepIndex]
	work               int // see Work
}

// transitiveCallers yields the calls that lead to f, nearest first, each with its
// callee.
func (cd *code) transitiveCallers(f *ir.Func, callers func(*ir.Func) []ir.Call) iter.Seq2[ir.Call, *ir.Func] {
	return func(yield func(ir.Call, *ir.Func) bool) {
		queue, seen := []*ir.Func{f}, map[*ir.Func]bool{f: true}
		for i := 0; i < len(queue); i++ {
			for _, call := range callers(queue[i]) {
				if !yield(call, queue[i]) {
					return
				}
				if !seen[call.Func] {
					seen[call.Func] = true
					queue = append(queue, call.Func)
				}
			}
		}
	}
}

// atCall returns a reason whose evidence is the call n.
func atCall(code verdict.Code, n *ir.Node) verdict.Reason { return code.With(n.Text).At(n.Pos.Start()) }

// allCallers returns the calls of f and, for a closure, the calls that it is passed
// to.
func (cd *code) allCallers(f *ir.Func) []ir.Call {
	var out []ir.Call
	if parent := cd.prog.IR.Funcs[f.Parent]; parent != nil {
		for n := range parent.Calls() {
			if n.UsesClosure(f.Symbol) {
				out = append(out, ir.Call{Func: parent, Node: n})
			}
		}
	}
	return slices.Concat(out, cd.tracer.Callers(f), cd.tracer.NonHandlerCallers(f))
}

// FromFrames returns the chain for path without a handler, so that any caller of
// its first function is considered.
func (cd *code) FromFrames(path []ir.Call) *paths.Chain {
	return &paths.Chain{Path: path, Tracer: cd.tracer}
}

// Guards reports whether the call n runs only if the check g passes.
func (cd *code) Guards(g *Check, n *ir.Node) bool {
	graph := cfg.GraphOf(g.Func)
	return graph.RequiredSide(g.Block, graph.BlockOf(n)) == 1-g.Skip
}

// CheckBefore returns a duplicate check that satisfies match and skips the call l,
// or nil.
func (cd *code) CheckBefore(l ir.Call, match func(*Check) bool) *Check {
	for _, check := range cd.checks.In(l.Func) {
		if check.Node != l.Node && cd.Guards(&check, l.Node) && match(&check) {
			return &check
		}
	}
	return nil
}

// unreadName returns the name of the callee of n if that is all that is known of it, and otherwise "".
func (cd *code) unreadName(f *ir.Func, n *ir.Node) string {
	switch {
	case n.Entry != nil && n.Entry.ByName:
		return n.Text
	case len(cd.prog.Calls.PossibleCallees(f, n)) > 0:
		return ""
	case n.Static != "":
		return withoutDirectory(n.Static)
	case !strings.Contains(n.Text, "."): // a variable
		return n.Text
	}
	// The text may begin with the receiver of f, which says nothing about the callee.
	field := cmp.Or(n.Dynamic, n.Arg(catalog.ReceiverArg)).FieldKey()
	return ir.JoinNonEmpty(heuristic.Unqualified(field), n.Method, ".")
}

// anyCaller returns a resolver for the values of f across all of its callers. It traces no sums.
func anyCaller(tracer *valueflow.Tracer, f *ir.Func) store.Resolver {
	return withoutSums{&paths.Chain{Path: []ir.Call{{Func: f}}, Tracer: tracer}}
}

// withoutSums is a Resolver that finds no sums.
type withoutSums struct{ store.Resolver }

func (withoutSums) Sums(*ir.Lineage) []*ir.Delta { return nil }
