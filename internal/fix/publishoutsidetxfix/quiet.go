package publishoutsidetxfix

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// quiet reports whether a statement, a call aside, does nothing that others could see
// but log, and reads nothing that they write.
func (r *row) quiet(s ast.Stmt, but *ast.CallExpr) bool {
	return !edit.Contains(s, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncLit, *ast.DeferStmt, *ast.SendStmt, *ast.SelectStmt:
			return true
		case *ast.GoStmt:
			return n.Call != but
		case *ast.UnaryExpr:
			return n.Op == token.ARROW
		case *ast.CallExpr:
			return n != but && !r.quietCall(n)
		}
		return false
	})
}

func (r *row) quietCall(call *ast.CallExpr) bool {
	if tv := r.Info.Types[call.Fun]; tv.IsType() || tv.IsBuiltin() {
		return true
	}
	fn, ok := typeutil.Callee(r.Info, call).(*types.Func)
	if !ok || fn.Pkg() == nil {
		return ok // the Error of an error
	}
	sig := fn.Signature()
	path := fn.Pkg().Path()
	switch {
	case logs(path) || sig.Recv() != nil && logs(fn.FullName()):
		return true
	case sig.Params().Len() == 0 && edit.IsContext(r.Info.TypeOf(call)): // as in r.Context()
		return true
	case !strings.Contains(strings.SplitN(path, "/", 2)[0], ".") && !r.declared(fn):
		return catalog.IsInertStdlib(path)
	case facts.Of(r.Package).Quiet != nil && facts.Of(r.Package).Quiet(fn), asText(fn):
		return true
	case r.declared(fn) || sig.Recv() != nil && types.IsInterface(sig.Recv().Type()):
		return false
	}
	return sig.Recv() == nil && ssax.Param(sig, edit.IsContext) == catalog.NoArg
}

// onlyLogs reports whether a statement is a call of a logger without other effects.
func (r *row) onlyLogs(s ast.Stmt) bool {
	call := edit.CallOf(s)
	return call != nil && r.isLog(call) && r.quiet(s, nil) && !r.mayMutate(s)
}

func (r *row) isLog(call *ast.CallExpr) bool {
	fn, ok := typeutil.Callee(r.Info, call).(*types.Func)
	if !ok || fn.Pkg() == nil {
		return false
	}
	return fn.Pkg().Path() == "log" || !r.declared(fn) && logs(fn.Pkg().Path())
}

// modified returns the existing variables that a statement assigns, in whole or in part,
// or takes the address of.
func (r *row) modified(s ast.Stmt) []types.Object {
	var out []types.Object
	var add func(x ast.Expr)
	add = func(x ast.Expr) {
		switch x := ast.Unparen(x).(type) {
		case *ast.SelectorExpr:
			add(x.X)
		case *ast.IndexExpr:
			add(x.X)
		case *ast.StarExpr:
			add(x.X)
		case *ast.Ident:
			if obj := r.Info.Uses[x]; obj != nil {
				out = append(out, obj)
			}
		}
	}
	for n := range ast.Preorder(s) {
		switch n := n.(type) {
		case *ast.AssignStmt:
			for _, lhs := range n.Lhs {
				add(lhs)
			}
		case *ast.IncDecStmt:
			add(n.X)
		case *ast.UnaryExpr:
			if n.Op == token.AND {
				add(n.X)
			}
		}
	}
	return out
}

// mayMutate reports whether a quiet statement may change memory, errors aside. Only the
// standard library, loggers and conversions to text are trusted with a reference.
func (r *row) mayMutate(s ast.Stmt) bool {
	isReference := func(x ast.Expr) bool {
		_, basic := r.Info.TypeOf(x).Underlying().(*types.Basic)
		return !basic
	}
	for call := range edit.All[*ast.CallExpr](s) {
		if call == r.Call || r.isLog(call) {
			continue
		}
		fn, ok := typeutil.Callee(r.Info, call).(*types.Func)
		if !ok || asText(fn) || !r.declared(fn) && !strings.Contains(fn.Pkg().Path(), ".") {
			continue
		}
		if fn.Signature().Recv() != nil || slices.ContainsFunc(call.Args, isReference) {
			return true
		}
	}
	return slices.ContainsFunc(r.modified(s), func(obj types.Object) bool { return !edit.IsError(obj.Type()) })
}

// asText: a value as a string or as bytes, which is its own.
func asText(fn *types.Func) bool {
	sig := fn.Signature()
	return sig.Recv() != nil && sig.Params().Len() == 0 && slices.Contains([]string{"String", "Bytes", "Hex", "Error"}, fn.Name())
}

// declared: the function is of the package's own module, as far as its path tells.
func (r *row) declared(fn *types.Func) bool {
	a, b := r.Types.Path(), fn.Pkg().Path()
	if fn.Pkg() == r.Types {
		return true
	}
	n := shared(a, b)
	return n >= 3 || n >= 1 && !strings.Contains(strings.SplitN(a, "/", 2)[0], ".")
}

// logs tells a logger by the names of its package and type.
func logs(name string) bool {
	l := strings.ToLower(name)
	return slices.ContainsFunc([]string{"logger", "/slog", "log/", "zap", "zerolog", "logrus", "klog", "glog"}, func(w string) bool { return strings.Contains(l, w) })
}
