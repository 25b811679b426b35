package facts

import (
	"go/ast"
	"go/token"
	"go/types"
	"strings"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
)

// This file tells the statements that set a program up from those that may last as long as it runs.

// IsOnlySetup reports whether root is known to end without doing the program's work.
func (c *Connection) IsOnlySetup(f *edit.File, root ast.Node) bool {
	for file, n := range reach(f, root, awaited) {
		if c.mayServe(file, n) {
			return false
		}
	}
	return !EffectsOf(f.Package, root).Any(Publishes)
}

// mayServe reports whether n itself may last as long as the program.
func (c *Connection) mayServe(f *edit.File, n ast.Node) bool {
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
		case fn.Pkg().Path() == "os", fn.Pkg().Path() == "sync": // it reads a setting or takes a lock, unless it waits for other work
			return fn.Name() == "Wait"
		}
		return !c.isOfClient(fn) // as opposed to ListenAndServe
	}
	return false
}

func isChannel(t types.Type) bool {
	_, ok := t.Underlying().(*types.Chan)
	return ok
}

// isOfClient reports whether fn belongs to the library of c, as conn.Channel does. One package may be
// below the other, as jetstream is below nats.go.
func (c *Connection) isOfClient(fn *types.Func) bool {
	name := edit.NameOf(c.Type())
	if name == nil || name.Pkg() == nil {
		return false
	}
	client, callee := name.Pkg().Path()+"/", fn.Pkg().Path()+"/"
	return strings.HasPrefix(client, callee) || strings.HasPrefix(callee, client)
}
