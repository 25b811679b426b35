package facts

import (
	"go/ast"
	"go/token"
	"go/types"
	"strings"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file tells the statements that set a program up from those that may last as long as it runs.

// IsOnlySetup reports whether root is known to end without doing the program's work.
// It may call the library of client, which is the type of what it sets up.
func IsOnlySetup(f *edit.File, root ast.Node, client types.Type) bool {
	for file, n := range reach(f, root, awaited) {
		if mayServe(file, n, client) {
			return false
		}
	}
	return !EffectsOf(f.Package, root).Any(Publishes)
}

// Serves reports whether stmt is known to last until the shutdown. It runs a server, waits for a signal,
// or starts a server and then waits for something.
func Serves(f *edit.File, stmt ast.Stmt) bool {
	waits := false
	for file, n := range reach(f, stmt, awaited) {
		if runsServer(file, n) || awaitsShutdown(file, n) {
			return true
		}
		receive, isUnary := n.(*ast.UnaryExpr)
		call, isCall := n.(*ast.CallExpr)
		waits = waits || edit.Is[*ast.SelectStmt](n) || isUnary && receive.Op == token.ARROW || isCall && isWait(file, call)
	}
	for file, n := range reach(f, stmt, mentioned) {
		if waits && runsServer(file, n) {
			return true
		}
	}
	return false
}

func isWait(f *edit.File, call *ast.CallExpr) bool {
	fn := typeutil.Callee(f.Info, call)
	return fn != nil && fn.Name() == "Wait"
}

func runsServer(f *edit.File, n ast.Node) bool {
	call, ok := n.(*ast.CallExpr)
	if !ok {
		return false
	}
	fn := typeutil.StaticCallee(f.Info, call)
	return fn != nil && catalog.Servers.Has(fn.FullName())
}

// awaitsShutdown reports whether n receives a signal, or waits for nothing but the end of a context.
func awaitsShutdown(f *edit.File, n ast.Node) bool {
	receive, ok := n.(*ast.UnaryExpr)
	if !ok || receive.Op != token.ARROW {
		return false
	}
	if channel, ok := f.Info.TypeOf(receive.X).Underlying().(*types.Chan); ok && edit.TypeName(channel.Elem()) == "os.Signal" {
		return true
	}
	done, isCall := receive.X.(*ast.CallExpr)
	around := f.Enclosing(receive).Around
	return isCall && f.Is(done, "context", "Context", "Done") && !edit.Is[*ast.CommClause](around[2])
}

// mayServe reports whether n itself may last as long as the program.
func mayServe(f *edit.File, n ast.Node, client types.Type) bool {
	switch n := n.(type) {
	case *ast.SelectStmt:
		return true
	case *ast.UnaryExpr:
		return n.Op == token.ARROW
	case *ast.ForStmt: // one that counts its attempts ends
		return n.Cond == nil || n.Post == nil
	case *ast.RangeStmt:
		return isChannel(f.Info.TypeOf(n.X))
	case *ast.CallExpr:
		fn, isFunc := typeutil.Callee(f.Info, n).(*types.Func)
		switch {
		case isQuietCall(f, n):
			return false
		case !isFunc: // a function value is not read
			return edit.TypeName(f.Info.TypeOf(n.Fun)) != "context.CancelFunc"
		case fn.Pkg() == nil, f.Module.Declares(fn): // err.Error(), or a function whose body decides
			return false
		case fn.Pkg().Path() == "os/signal", fn.Pkg().Path() == "context": // only a receive from their channels waits
			return false
		case fn.Pkg().Path() == "os", fn.Pkg().Path() == "sync": // it reads a setting or takes a lock, unless it waits for other work
			return fn.Name() == "Wait"
		}
		return !isOfLibrary(fn, client) // as opposed to ListenAndServe
	}
	return false
}

func isChannel(t types.Type) bool {
	_, ok := t.Underlying().(*types.Chan)
	return ok
}

// isOfLibrary reports whether fn belongs to the library of t, as conn.Channel does. One package may be
// below the other, as jetstream is below nats.go.
func isOfLibrary(fn *types.Func, t types.Type) bool {
	name := edit.NameOf(t)
	if name == nil || name.Pkg() == nil {
		return false
	}
	client, callee := name.Pkg().Path()+"/", fn.Pkg().Path()+"/"
	return strings.HasPrefix(client, callee) || strings.HasPrefix(callee, client)
}
