package ssax

import "go/types"

// IsUnitPackage reports whether pkg is a copy of dbtx, the generated package that carries
// a transaction in a context.
func IsUnitPackage(pkg *types.Package) bool {
	return pkg != nil && pkg.Name() == "dbtx" && pkg.Scope().Lookup("Unit") != nil && pkg.Scope().Lookup("Active") != nil
}

// BeginsUnit reports whether fn has the results of dbtx.Begin. fn may be nil.
func BeginsUnit(fn *types.Func) bool {
	if fn == nil || fn.Signature().Results().Len() != 2 {
		return false
	}
	unit := NamedOf(fn.Signature().Results().At(1).Type())
	return unit != nil && unit.Obj().Name() == "Unit" && IsUnitPackage(unit.Obj().Pkg())
}

// RunsUnit reports whether fn is Do of a generated outbox, which runs its callback in a unit. fn may be nil.
func RunsUnit(fn *types.Func) bool {
	return fn != nil && fn.Name() == "Do" && fn.Signature().Recv() == nil && IsWiredOutbox(fn.Pkg())
}

// IsWiredOutbox reports whether pkg is a generated outbox that begins units.
func IsWiredOutbox(pkg *types.Package) bool {
	if pkg == nil {
		return false
	}
	begin, _ := pkg.Scope().Lookup("Begin").(*types.Func)
	return BeginsUnit(begin) && pkg.Scope().Lookup("WithTx") != nil
}
