package facts

import (
	"go/ast"
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
)

// MayExitNormally reports whether call, or a callee, may end the process although nothing has failed.
// A goroutine that does so, as after a signal, does not count.
func MayExitNormally(f *edit.File, call *ast.CallExpr) bool {
	return callsBelow(f, call, func(s *edit.Site) bool {
		if s.CalleeName(s.Call) != "os.Exit" || slices.ContainsFunc(s.Around, edit.Is[*ast.GoStmt]) {
			return false
		}
		status := s.Info.Types[s.Call.Args[0]].Value
		return status == nil || status.String() == "0"
	})
}

// MayClose reports whether call, or a callee, closes a value of one of the types.
func MayClose(f *edit.File, call *ast.CallExpr, of []types.Type) bool {
	return callsBelow(f, call, func(s *edit.Site) bool {
		isReceiver := func(t types.Type) bool { return types.Identical(t, s.Info.TypeOf(edit.ReceiverOf(s.Call))) }
		return Closes(s.File, s.Call) && slices.ContainsFunc(of, isReceiver)
	})
}

// Closes reports whether call ends the use of its receiver.
func Closes(f *edit.File, call *ast.CallExpr) bool {
	method, _ := f.Method(call)
	return method != nil && (method.Name() == "Close" || method.Name() == "Drain")
}

func callsBelow(f *edit.File, call *ast.CallExpr, match func(*edit.Site) bool) bool {
	return slices.ContainsFunc(Below(f, call), func(fn *edit.Func) bool {
		return edit.Contains(fn.Node, func(inner *ast.CallExpr) bool { return match(fn.Enclosing(inner)) })
	})
}
