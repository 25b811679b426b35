package facts

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file tells the statements that set a program up from those that may last as long as it runs.

// IsOnlySetup reports whether root is known to end without doing the program's work.
// It may call the libraries of clients, which are the types of what it sets up.
func IsOnlySetup(f *edit.File, root ast.Node, clients ...types.Type) bool {
	isNoSetup := func(f *edit.File, n ast.Node) bool { return mayLast(f, n, clients) }
	return search(f, root, awaited, isNoSetup) == absent && !EffectsOf(f.Package, root).Any(Publishes)
}

// Serves reports whether stmt, taken alone, is known to do the work of the program.
func Serves(f *edit.File, stmt ast.Stmt) bool { return new(startup).next(f, stmt) == present }

// FirstServing returns the index of the first statement that does the work of the program, or else len(list).
// One that runs too much code to be searched counts too.
func FirstServing(f *edit.File, list ...ast.Stmt) int {
	var s startup
	for i, stmt := range list {
		if s.next(f, stmt) != absent {
			return i
		}
	}
	return len(list)
}

// A startup records what the statements of a function have set going so far.
type startup struct {
	mayPublish bool // they mention a publish, if only in a handler that is registered and does not run yet
	hasServer  bool // they mention a server
	hasWorker  bool // they start a task that may publish
}

// next adds stmt to s, and searches it for the work of the program.
func (s *startup) next(f *edit.File, stmt ast.Stmt) presence {
	mentions := func(match func(*edit.File, ast.Node) bool) bool { return search(f, stmt, mentioned, match) != absent }
	s.mayPublish = s.mayPublish || mentions(isPublish)
	s.hasServer = s.hasServer || mentions(runsServer)
	s.hasWorker = s.hasWorker || s.mayPublish && mentions(startsTask)
	return search(f, stmt, awaited, s.isWork)
}

// isWork reports whether n runs a server, publishes, waits for a signal, or waits for anything once a server or a worker has been started.
func (s *startup) isWork(f *edit.File, n ast.Node) bool {
	if runsServer(f, n) || isPublish(f, n) || awaitsShutdown(f, n) {
		return true
	}
	return (s.hasServer || s.hasWorker) && waits(f, n)
}

// startsTask reports whether n starts a goroutine, a scheduled task or a subscription.
func startsTask(f *edit.File, n ast.Node) bool {
	call, ok := n.(*ast.CallExpr)
	if !ok {
		return edit.Is[*ast.GoStmt](n)
	}
	callback := callbackOf(f, call)
	return callback.Runs == catalog.Concurrently || callback.Recurs() || Describe(f.Package, call).Kind == catalog.Handler
}

// waits reports whether n waits for a channel other than a timer's, for other goroutines, or for a library's loop.
func waits(f *edit.File, n ast.Node) bool {
	switch n := n.(type) {
	case *ast.SelectStmt:
		return true
	case *ast.UnaryExpr:
		return n.Op == token.ARROW && receivedType(f, n) != "time.Time"
	case *ast.RangeStmt:
		return isChannel(f.Info.TypeOf(n.X))
	case *ast.CallExpr:
		fn, isNamed := typeutil.Callee(f.Info, n).(*types.Func)
		return isNamed && StaticCallee(f.Package, n) == nil && blocks(fn) // or else its body decides
	}
	return false
}

// blocks reports whether a function of a library or an interface returns only when its work is over, as router.Run(ctx) does.
// One that has a result besides its error has handed the work back, as channel.Consume(queue, ...) has.
// The result of a Wait, such as that of os.Process, is the outcome of the work instead.
func blocks(fn *types.Func) bool {
	results := fn.Signature().Results()
	hasValue := results.Len() > 1 || results.Len() == 1 && !edit.EndsInError(results)
	handsWorkBack := hasValue && fn.Name() != "Wait"
	return !handsWorkBack && catalog.BlockingFuncs.Has(fn.Name())
}

func receivedType(f *edit.File, receive *ast.UnaryExpr) string {
	if channel, ok := f.Info.TypeOf(receive.X).Underlying().(*types.Chan); ok {
		return edit.TypeName(channel.Elem())
	}
	return ""
}

func isPublish(f *edit.File, n ast.Node) bool {
	call, ok := n.(*ast.CallExpr)
	return ok && Describe(f.Package, call).Effects.Any(Publishes)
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

// mayLast reports whether n itself may last as long as the program. A doubt counts, as it does not for [waits].
func mayLast(f *edit.File, n ast.Node, clients []types.Type) bool {
	switch n := n.(type) {
	case *ast.UnaryExpr:
		return n.Op == token.ARROW
	case *ast.ForStmt: // one that counts its attempts ends
		return n.Cond == nil || n.Post == nil
	case *ast.CallExpr:
		return waits(f, n) || !isKnownToEnd(f, n, clients)
	}
	return waits(f, n)
}

// isKnownToEnd reports whether the callee of call ends, unless [blocks] or its body says otherwise.
func isKnownToEnd(f *edit.File, call *ast.CallExpr, clients []types.Type) bool {
	fn, isNamed := typeutil.Callee(f.Info, call).(*types.Func)
	switch {
	case isQuietCall(f, call), literalIn(f, call.Fun) != nil:
		return true
	case !isNamed: // any other function value is not read
		return edit.TypeName(f.Info.TypeOf(call.Fun)) == "context.CancelFunc"
	case fn.Pkg() == nil, f.Module.Declares(fn): // err.Error(), or a function whose body is searched
		return true
	case catalog.SetupPackages.Has(fn.Pkg().Path()):
		return true
	case callbackOf(f, call).InPlace(): // the task is searched too
		return !slices.ContainsFunc(call.Args, func(arg ast.Expr) bool { return isUnreadFunc(f, arg) })
	}
	return slices.ContainsFunc(clients, func(t types.Type) bool { return isOfLibrary(fn, t) }) // as opposed to a server
}

// isUnreadFunc reports whether x is a variable or field that holds a function whose body is not known.
func isUnreadFunc(f *edit.File, x ast.Expr) bool {
	return f.VarOf(x) != nil && ssax.IsFunc(f.Info.TypeOf(x)) && literalIn(f, x) == nil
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
