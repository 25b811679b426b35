package callgraph

import (
	"go/ast"
	"go/types"
	"slices"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file keeps a function from counting as called merely because it is registered with a scheduler
// or a dependency injection container, which may never run it:
//
//	jobs.AddFunc("@every 5s", drain) // runs only if live code calls jobs.Start
//	fx.Provide(newRelay)             // runs only if something asks for a *Relay
//
// The liveness analysis sets such arguments aside, and marks each one once its condition holds.

// A conditionalUse is an argument that its library runs only if other code is live.
type conditionalUse struct {
	declaration
	runs func() bool // reports whether the condition holds for the code that is live so far
}

// conditionalUses returns the arguments of call if it registers jobs or constructors, and otherwise nil.
// It also returns nil for constructors that come with an option.
func (l *liveness) conditionalUses(info *types.Info, call *ast.CallExpr) (uses []conditionalUse) {
	callee, ok := typeutil.Callee(info, call).(*types.Func)
	if !ok || l.own[callee.Pkg()] {
		return nil
	}
	switch catalog.CallbackOf(ssax.MethodSymbol(callee)).Runs {
	case catalog.OnSchedule:
		isStarted := func() bool { return l.startsScheduler(callee.Pkg()) }
		for _, arg := range call.Args {
			uses = append(uses, conditionalUse{declaration: declaration{node: arg, info: info}, runs: isStarted})
		}
	case catalog.OnDemand:
		for _, arg := range call.Args {
			constructor, ok := info.TypeOf(arg).(*types.Signature)
			if !ok { // an option may provide the results under other types
				return nil
			}
			isNeeded := func() bool { return l.mayNeedResult(constructor) }
			uses = append(uses, conditionalUse{declaration: declaration{node: arg, info: info}, runs: isNeeded})
		}
	}
	return uses
}

// markConditionalUses marks the code that each use refers to, if its condition holds. That code may
// satisfy further conditions, so it repeats until none holds. The remaining uses never run, and go to l.idle.
func (l *liveness) markConditionalUses() {
	for {
		i := slices.IndexFunc(l.conditional, func(use conditionalUse) bool { return use.runs() })
		if i < 0 {
			break
		}
		use := l.conditional[i]
		l.conditional = slices.Delete(l.conditional, i, i+1)
		l.markUses(use.declaration)
		l.propagate()
	}
	for _, use := range l.conditional {
		l.idle = append(l.idle, use.declaration)
	}
}

// startsScheduler reports whether live code may start a scheduler of the library.
// Instances are not told apart: if one is started, all count as started.
func (l *liveness) startsScheduler(library *types.Package) bool {
	for _, name := range library.Scope().Names() {
		t, ok := library.Scope().Lookup(name).Type().(*types.Named)
		if !ok {
			continue
		}
		for _, selected := range typeutil.IntuitiveMethodSet(t, nil) {
			switch m := selected.Obj().(*types.Func); {
			case !catalog.CallbackOf(ssax.MethodSymbol(m)).Starts:
				continue
			case l.marked[m]: // live code refers to the method
				return true
			case l.dispatched[methodKey(m)], l.isConverted(t): // it may be called through an interface
				return true
			}
		}
	}
	return false
}

// mayNeedResult reports whether live code or a library may ask a container for a result of the constructor.
func (l *liveness) mayNeedResult(constructor *types.Signature) bool {
	for result := range constructor.Results().Variables() {
		switch t := ssax.NamedOf(result.Type()); {
		case ssax.IsError(result.Type()): // the container does not provide it
			continue
		case t == nil, !l.own[t.Obj().Pkg()]: // the uses of unnamed types and of a library's types are not tracked
			return true
		case l.marked[t.Obj()]: // live code refers to the type
			return true
		case hasEmbeddedField(t): // if that is fx.Out, the container provides each field separately
			return true
		}
	}
	return false
}

// hasEmbeddedField reports whether t is or points to a struct with an embedded field.
func hasEmbeddedField(t types.Type) bool {
	s := ssax.StructOf(t)
	return s != nil && slices.ContainsFunc(slices.Collect(s.Fields()), (*types.Var).Embedded)
}
