package assignstatefix

import (
	"go/ast"
	"go/types"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file assumes an order of states that the settings do not declare. Most messages have no
// version, but nearly every service means the same by "paid" and "failed". An unsafe fix may rest on
// such names, and prints the pairs of states that it has taken from them.

// A lifeCycle maps a stage to the later ones, which do not lead back to it. It omits each pair that
// some services need: a failed payment may be tried again, and a cancelled order may still be paid.
type lifeCycle map[heuristic.Stage][]heuristic.Stage

var (
	collected = []heuristic.Stage{heuristic.StageConfirmed, heuristic.StagePaid, heuristic.StageSucceeded, heuristic.StageCompleted, heuristic.StageRefunded}
	refunded  = []heuristic.Stage{heuristic.StageRefunded}

	ofPayment = lifeCycle{
		heuristic.StageWaiting: collected, heuristic.StageRunning: collected,
		heuristic.StageFailed: collected, heuristic.StageExpired: collected,
		heuristic.StageConfirmed: refunded, heuristic.StagePaid: refunded,
		heuristic.StageSucceeded: refunded, heuristic.StageCompleted: refunded,
	}

	fulfilled = []heuristic.Stage{heuristic.StageShipped, heuristic.StageDelivered, heuristic.StageCompleted, heuristic.StageRefunded}
	paidFor   = append([]heuristic.Stage{heuristic.StagePaid, heuristic.StageSucceeded}, fulfilled...)
	ended     = append([]heuristic.Stage{heuristic.StageCancelled}, fulfilled...)

	// ofPaidOrder is for the messages about the payment of an order.
	ofPaidOrder = lifeCycle{
		heuristic.StageWaiting: paidFor, heuristic.StageFailed: paidFor, heuristic.StageExpired: paidFor,
		heuristic.StageRunning: fulfilled, heuristic.StageConfirmed: fulfilled,
		heuristic.StagePaid: fulfilled, heuristic.StageSucceeded: fulfilled,
	}
	// ofOrder is for its other messages. They can make it fail after it is paid.
	ofOrder = lifeCycle{
		heuristic.StageRunning: ended, heuristic.StageConfirmed: ended, heuristic.StagePaid: fulfilled,
		heuristic.StageShipped: {heuristic.StageDelivered, heuristic.StageCompleted, heuristic.StageRefunded},
	}

	ofWork = lifeCycle{
		heuristic.StageRunning: {heuristic.StageSucceeded, heuristic.StageCompleted, heuristic.StageCancelled},
		heuristic.StageFailed:  {heuristic.StageSucceeded, heuristic.StageCompleted},
	}
)

// lifeCycleOf returns the life cycle of the column that the write at site sets, or nil.
func lifeCycleOf(site *edit.Site, o *finding.Overwrite) lifeCycle {
	table := heuristic.Unqualified(o.Table)
	isPayment, isOrder := heuristic.PaymentEntity.Matches(table), heuristic.OrderEntity.Matches(table)
	switch {
	case !isPayment && !isOrder && !heuristic.WorkEntity.Matches(table):
		return nil
	case stepsBack(site), isRecurring(site, table):
		return nil
	case heuristic.PaymentStateColumn.Matches(o.Column) && (isPayment || isOrder):
		return ofPayment
	case !heuristic.OwnStateColumn.Matches(o.Column):
		return nil
	case isPayment:
		return ofPayment
	case isOrder && reportsPayment(site):
		return ofPaidOrder
	case isOrder:
		return ofOrder
	}
	return ofWork
}

// reportsPayment reports whether the write at site stores the outcome of a payment. One in an error
// branch stores the outcome of the handler's own work.
func reportsPayment(site *edit.Site) bool {
	isNamed := heuristic.PaymentName.Find(facts.DeclName(site), filepath.Base(site.Name), site.Types.Name()).OK()
	return isNamed && facts.KnownError(site.File, site.Around[0], site.Body()) == nil
}

// withCallers returns site and the calls through which handlers reach it.
func withCallers(site *edit.Site) []*edit.Site {
	sites := []*edit.Site{site}
	if site.Call == nil { // an assignment has the callers of the calls beside it
		sites = append(sites, facts.OuterCalls(site.File, site.Body(), facts.WritesStore)...)
	}
	for i := 0; i < len(sites); i++ {
		if sites[i].Call == nil {
			continue
		}
		callers, _ := facts.HandlerCalls(sites[i])
		for _, caller := range callers {
			if !slices.ContainsFunc(sites, func(s *edit.Site) bool { return s.Call == caller.Call }) {
				sites = append(sites, caller)
			}
		}
	}
	return sites
}

// stepsBack reports whether a function or a case that leads to site is named after an event such as the
// reversal of a refund.
func stepsBack(site *edit.Site) bool {
	var names []string
	for _, s := range withCallers(site) {
		names = append(names, facts.DeclName(s))
		for _, n := range s.Around {
			if clause, ok := n.(*ast.CaseClause); ok {
				names = append(names, slicex.Map(clause.List, types.ExprString)...)
			}
		}
	}
	return heuristic.BackwardStep.Find(names...).OK()
}

// takesReversalForFailure reports whether the handlers of site treat a cancellation or a refund like a
// failure. Those can follow a success, so the state "failed" then can too:
//
//	case "deny", "cancel", "expire": markFailed(id)
func takesReversalForFailure(site *edit.Site, o *finding.Overwrite) bool {
	isReversal := func(name string) bool {
		return heuristic.CancelledState.Matches(name) || heuristic.ReversedState.Matches(name)
	}
	isFailure := func(name string) bool {
		return !isReversal(name) && (heuristic.FailureState.Matches(name) || heuristic.StageOf(name) == heuristic.StageFailed)
	}
	merges := func(f *edit.File) func(ast.Node) bool {
		return func(n ast.Node) bool {
			names := testedConstants(f, n)
			return slices.ContainsFunc(names, isReversal) && slices.ContainsFunc(names, isFailure)
		}
	}
	return slices.ContainsFunc(withCallers(site), func(s *edit.Site) bool {
		if isConstant(o) || s.Body() == nil {
			return slices.ContainsFunc(s.Around, merges(s.File))
		}
		// Any branch or helper may compute the state.
		return slices.ContainsFunc(facts.Below(s.File, s.Body()), func(fn *edit.Func) bool { return edit.Contains(fn.Node, merges(fn.File)) })
	})
}

// testedConstants returns the string constants in the condition of n, if that is an if statement or a case.
func testedConstants(f *edit.File, n ast.Node) (names []string) {
	var tests []ast.Expr
	switch n := n.(type) {
	case *ast.IfStmt:
		tests = []ast.Expr{n.Cond}
	case *ast.CaseClause:
		tests = n.List
	}
	for _, test := range tests {
		for x := range edit.All[ast.Expr](test) {
			names = append(names, stringOf(f.Info.Types[x].Value))
		}
	}
	return names
}

// isRecurring reports whether the table, or its row type, has a column for a schedule or a renewal.
func isRecurring(site *edit.Site, table string) bool {
	var columns []string
	if t := facts.Of(site.Package).Table(table); t != nil {
		columns = slices.Clone(t.Columns)
	}
	for _, obj := range site.Module.Lookup(table) {
		columns = append(columns, slicex.Map(edit.FieldsOf(obj.Type()), (*types.Var).Name)...)
	}
	return heuristic.RecurrenceColumn.Find(columns...).OK()
}

// assumeOrder returns the order that the names of the states suggest for the write at site. listed
// holds the constants for the column. It reports false if the write could replace no later state.
func assumeOrder(site *edit.Site, o *finding.Overwrite, listed []*types.Const) (stateOrder, bool) {
	known := slices.Concat(o.Known, slicex.Map(statesOf(listed), func(s state) string { return s.value }))
	slices.Sort(known)
	known = slices.Compact(known)
	cycle := lifeCycleOf(site, o)
	if slices.ContainsFunc(known, func(s string) bool { return heuristic.StageOf(s) == heuristic.StageAlternating }) {
		return stateOrder{}, false
	}
	order := stateOrder{states: o.Values}
	if o.Open {
		order.states = known
	}
	mayFail := slices.ContainsFunc(order.states, func(s string) bool { return heuristic.StageOf(s) == heuristic.StageFailed })
	if cycle == nil || mayFail && takesReversalForFailure(site, o) {
		return stateOrder{}, false
	}
	order.protected = func(value string) []string {
		// A write that stores nothing else may start the row again on purpose, or end a paid period.
		stage := heuristic.StageOf(value)
		if isConstant(o) && (stage == heuristic.StageWaiting || stage == heuristic.StageExpired) {
			return nil
		}
		return slices.DeleteFunc(slices.Clone(known), func(s string) bool { return !slices.Contains(cycle[stage], heuristic.StageOf(s)) })
	}
	return order, len(restrictedStates(order)) > 0
}

// isConstant reports whether all messages make the write store the same state.
func isConstant(o *finding.Overwrite) bool { return !o.Open && len(o.Values) == 1 }

// describeOrder returns what a fix assumes if it follows an order from assumeOrder.
func describeOrder(o *finding.Overwrite, order stateOrder) string {
	list := func(states []string) string { return strings.Join(slicex.Map(states, strconv.Quote), " or ") }
	pairs := slicex.Map(lateGroups(order), func(g lateGroup) string { return "from " + list(g.kept) + " to " + list(g.values) })
	return o.Table + "." + o.Column + " never goes " + strings.Join(pairs, ", or ") + ", as these names suggest"
}
