package edit

import (
	"go/ast"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// IsCleanup reports whether s is a call without arguments that releases something, such as
// cancel() or span.End(). It judges by name.
func IsCleanup(s ast.Stmt) bool {
	call := CallOf(s)
	return call != nil && len(call.Args) == 0 && Plain(call.Fun) && heuristic.CleanupFunc.Matches(heuristic.Unqualified(ShortName(call.Fun)))
}

// OnlyTells reports whether s is a block that only writes to logs and metrics.
func (f *File) OnlyTells(s ast.Stmt) bool {
	block, ok := s.(*ast.BlockStmt)
	return ok && !slices.ContainsFunc(block.List, func(s ast.Stmt) bool { return !f.Tells(s) })
}

// Tells reports whether s only writes to a log or a metric, so that it may be repeated or skipped.
// A name must say so, and the analysis must find no effect. Incrementing a variable does not
// count, since the code may branch on it.
func (f *File) Tells(s ast.Stmt) bool {
	call := CallOf(s)
	if call == nil || f.mayFail(call) {
		return false
	}
	// In a chain such as zerolog's, an earlier call identifies the logger.
	for link := call; link != nil; link, _ = ReceiverOf(link).(*ast.CallExpr) {
		name := ShortName(link.Fun)
		if fn, ok := typeutil.Callee(f.Info, link).(*types.Func); ok {
			name = strings.TrimSuffix(fn.FullName(), fn.Name()) + name
		}
		if heuristic.ReportingCall.Matches(name) {
			return f.Module == nil || !f.Module.Original().HasEffects(f.Package, call)
		}
	}
	return false
}
