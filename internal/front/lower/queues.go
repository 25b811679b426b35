package lower

import (
	"go/types"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// This file finds the handlers of queue libraries that are not in the catalog:
//
//	registry.Register("resize", func(ctx context.Context, j *queue.Job) error { ... })
//
// The library must depend on a broker or a database. An event bus in memory has the same
// shape, but redelivers nothing.

// recordQueueRegistration records the functions that c passes to such a library.
func (b *funcBuilder) recordQueueRegistration(id int, c *ssa.CallCommon) {
	callee := types.Object(c.Method)
	if !c.IsInvoke() {
		if c.StaticCallee() == nil {
			return
		}
		callee = c.StaticCallee().Object()
	}
	_, args := ssax.ReceiverAndArgs(c)
	for _, arg := range args {
		if callee != nil && isJobHandler(stripConversions(arg).Type()) && heuristic.RegisterFunc.Matches(callee.Name()) && b.p.isUnknownQueue(callee.Pkg()) {
			b.p.observer.Register(ir.RegisteredKey(b.symbol, id), stripConversions(arg))
		}
	}
}

// isJobHandler reports whether t is a function that takes a message and returns an error.
func isJobHandler(t types.Type) bool {
	sig, ok := t.Underlying().(*types.Signature)
	if !ok || sig.Results().Len() != 1 || !ssax.IsError(sig.Results().At(0).Type()) {
		return false
	}
	for param := range sig.Params().Variables() {
		if isBytes(param.Type()) || heuristic.JobType.Matches(ssax.TypeName(param.Type())) {
			return true
		}
	}
	return false
}

// isUnknownQueue reports whether pkg is a dependency outside the catalog that imports the
// client of a broker or database, directly or through its own module.
func (p *Lowerer) isUnknownQueue(pkg *types.Package) bool {
	if pkg == nil || !p.out.Whole || p.out.Own[pkg.Path()] || p.Catalog.HasPackage(pkg.Path()) {
		return false
	}
	return p.queues.Get(pkg, func(*types.Package) bool {
		imports := func(of *types.Package) []*types.Package {
			if repository(of.Path()) != repository(pkg.Path()) {
				return nil
			}
			return of.Imports()
		}
		return cfg.Reaches(func(imported *types.Package) bool { return p.Catalog.MayCarryMessages(imported.Path()) }, imports, pkg)
	})
}

// repository returns the host, owner and name in an import path.
func repository(path string) string {
	elements := strings.Split(path, "/")
	return strings.Join(elements[:min(3, len(elements))], "/")
}
