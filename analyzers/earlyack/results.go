package earlyack

import (
	"cmp"
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// signalsFailure reports whether the failure of s changes a data result, on which the ack
// or an error return of a caller depends.
func signalsFailure(s *paths.Candidate) bool {
	depth := slices.Index(s.First.Path, s.ReportedFrame())
	switch at := s.ReportedFrame(); {
	case depth < 0:
		return false
	case at.Node.DataResult && !at.Node.ErrResult && len(at.Node.Effects) == 0:
		depth++ // a helper can report the failure only as data
	case !changesResult(at):
		return false
	}
	ack := s.Second.Node()
	for _, at := range slices.Backward(s.First.Path[:depth]) {
		if !at.Node.DataResult {
			break
		}
		if at.Func.Any(func(n *ir.Node) bool {
			returnsError := n.Kind == ir.NodeReturn && at.Func.ErrResult >= 0 && n.Err.Const != ir.No
			fails := returnsError && n.Err.Key.Kind != ir.KeyCall // the error of another call says nothing about this one
			return (n == ack || fails) && dependsOnResult(at, n)
		}) {
			return true
		}
	}
	return false
}

// changesResult reports whether the failure of a call may lead to other data results than
// those of the last return statement, which is taken to report success.
func changesResult(at paths.Frame) bool {
	var success *ir.Node
	for n := range at.Func.All() {
		if n.Kind == ir.NodeReturn && (success == nil || cmp.Or(n.Pos.Line-success.Pos.Line, n.Pos.Col-success.Pos.Col) > 0) {
			success = n
		}
	}
	isEqual := func(a, b *ir.Value) bool {
		return a.Kind == b.Kind && (a.Kind == ir.ValueNil || a.Kind == ir.ValueConst && a.Name == b.Name)
	}
	return cfg.MayFollowError(at.Func, at.Node, func(n *ir.Node) bool {
		return n.Kind == ir.NodeReturn && (n == success || !slices.EqualFunc(n.Results, success.Results, isEqual))
	})
}

// dependsOnResult reports whether the data that a call returns is passed to n, or decides
// whether n runs.
func dependsOnResult(call paths.Frame, n *ir.Node) bool {
	return n.UsesResultOf(call.Node) || slices.ContainsFunc(cfg.GraphOf(call.Func).Decisions(n), func(d cfg.Decision) bool {
		return !d.If.TestsError() && d.DataTest() != nil && d.If.From.DependsOnCall(call.Node.ID)
	})
}
