package wire

import (
	"errors"
	"fmt"
	"go/ast"
	"go/types"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/scaffold"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// Obstacle returns the reason why the publish at site cannot be wired, or nil.
//
// It follows the call down to the client calls, and examines each within its own package.
// [NewPlan] also traces the clients through the module, so it may find further obstacles.
func Obstacle(site *fix.Site) error {
	return obstacleBelow(site.Package, site.Call, map[ast.Node]bool{})
}

func obstacleBelow(p *fix.Package, call *ast.CallExpr, seen map[ast.Node]bool) error {
	if c, _ := clientOf(p.Info, call); c != nil {
		return explain(call, newModule([]*fix.Package{p}, scaffold.Target{}).checkCall(c, call))
	}
	described, followed := p.Describe(call), false
	if described.Outbox != "" {
		return nil
	}
	for _, pos := range described.Callees {
		if callee := p.Module.FuncAt(pos); callee != nil {
			followed = true
			if err := obstacleIn(callee.Package, callee.Node, seen); err != nil {
				return err
			}
		}
	}
	switch {
	case followed:
		return nil
	case described.Kind == catalog.Publish || described.Effects.Any(fix.Publishes):
		return explain(call, errUnsupported)
	case len(described.Callees) > 0 && p.Program.IsWhole() && !takesFunc(p.Info, call):
		return explain(call, errNotEditable)
	}
	return nil
}

// obstacleIn returns the first obstacle among the publishing calls of a function.
func obstacleIn(p *fix.Package, function ast.Node, seen map[ast.Node]bool) error {
	if seen[function] {
		return nil
	}
	seen[function] = true
	for n := range ast.Preorder(function) {
		call, ok := n.(*ast.CallExpr)
		if !ok || !p.EffectsOf(call).Any(fix.Publishes) || publishesInOperand(p, call) {
			continue
		}
		if err := obstacleBelow(p, call, seen); err != nil {
			return err
		}
	}
	return nil
}

// publishesInOperand reports whether call only consumes the result of a publish, as Err
// does in client.XAdd(ctx, args).Err().
func publishesInOperand(p *fix.Package, call *ast.CallExpr) bool {
	for n := range ast.Preorder(call) {
		if inner, ok := n.(*ast.CallExpr); ok && inner != call && p.EffectsOf(inner).Any(fix.Publishes) {
			return true
		}
	}
	return false
}

// takesFunc reports whether call has a function argument, which may be what publishes.
func takesFunc(info *types.Info, call *ast.CallExpr) bool {
	for _, arg := range call.Args {
		if t := info.TypeOf(arg); t != nil {
			if _, ok := t.Underlying().(*types.Signature); ok {
				return true
			}
		}
	}
	return false
}

var (
	errUnsupported = errors.New("it is not one of the client methods that `deliverylint scaffold -h` lists")
	errNotEditable = errors.New("the client call is in another module, or in a file that cannot be edited")
)

func explain(call *ast.CallExpr, cause error) error {
	if cause == nil {
		return nil
	}
	return fmt.Errorf("%s cannot be wired: %w", types.ExprString(call.Fun), cause)
}
