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

// Serves reports whether a list of statements is known to last until the shutdown. It runs a server,
// waits for a signal, or starts a server and then waits for something.
func Serves(f *edit.File, list ...ast.Stmt) bool {
	hasServer := false
	for _, stmt := range list {
		for file, n := range reach(f, stmt, mentioned) {
			hasServer = hasServer || runsServer(file, n)
		}
		for file, n := range reach(f, stmt, awaited) {
			if runsServer(file, n) || awaitsShutdown(file, n) || hasServer && waits(file, n) {
				return true
			}
		}
	}
	return false
}

// waits reports whether n waits for a channel other than a timer's, or for other goroutines.
func waits(f *edit.File, n ast.Node) bool {
	switch n := n.(type) {
	case *ast.SelectStmt:
		return true
	case *ast.UnaryExpr:
		return n.Op == token.ARROW && receivedType(f, n) != "time.Time"
	case *ast.CallExpr:
		fn := typeutil.Callee(f.Info, n)
		return fn != nil && fn.Name() == "Wait"
	}
	return false
}

func receivedType(f *edit.File, receive *ast.UnaryExpr) string {
	if channel, ok := f.Info.TypeOf(receive.X).Underlying().(*types.Chan); ok {
		return edit.TypeName(channel.Elem())
	}
	return ""
}

func runsServer(f *edit.File, n ast.Node) bool {
	call, ok := n.(*ast.CallExpr)
	if !ok {
		return false
	}
	fn := typeutil.StaticCallee(f.Info, call)
	return fn != nil && catalog.Servers.Has(fn.FullName())
}

// awaitsShutdown reports whether n waits for nothing but a signal or the end of a context.
// The case of a select does not count, since a loop of retries has one too.
func awaitsShutdown(f *edit.File, n ast.Node) bool {
	receive, ok := n.(*ast.UnaryExpr)
	if !ok || receive.Op != token.ARROW || edit.Is[*ast.CommClause](f.Enclosing(receive).Around[2]) {
		return false
	}
	done, isCall := receive.X.(*ast.CallExpr)
	return receivedType(f, receive) == "os.Signal" || isCall && f.Is(done, "context", "Context", "Done")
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
		case fn.Pkg().Path() == "net/http": // as opposed to the registration of a handler
			return strings.HasPrefix(fn.Name(), "Listen") || strings.HasPrefix(fn.Name(), "Serve")
		case fn.Pkg().Path() == "os/signal", fn.Pkg().Path() == "context": // only a receive from their channels waits
			return false
		case fn.Pkg().Path() == "os", fn.Pkg().Path() == "sync": // it reads a setting or takes a lock, unless it waits for other work
			return fn.Name() == "Wait"
		}
		return !isOfLibrary(fn, client) // as opposed to a server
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
