package txregion

import (
	"go/ast"
	"go/types"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file finds the functions F that nothing calls once their callers use FContext.

// MergeVariants returns a fix that deletes each such F, and gives its name to FContext. It returns
// nil if there is none. No single fix can do this, since it may need several to move all callers.
func MergeVariants(pkgs []*edit.Package) []finding.Fix {
	change, forwarders := new(edit.Change), map[types.Object]*ast.FuncDecl{} // by their variants
	for _, p := range pkgs {
		for _, syntax := range p.Files {
			for i := 1; i < len(syntax.Decls); i++ {
				decl, _ := syntax.Decls[i-1].(*ast.FuncDecl)
				variant, _ := syntax.Decls[i].(*ast.FuncDecl)
				if decl == nil || variant == nil || !strings.HasPrefix(variant.Doc.Text(), variantDoc(decl.Name.Name)) {
					continue
				}
				if fn := p.Module.FuncAt(p.Fset.Position(decl.Name.Pos())); fn != nil && isUnusedForwarder(fn) {
					e := change.In(fn.File)
					e.Between(decl.Pos(), variant.Pos(), "")
					e.Replace(variant.Name, decl.Name.Name)
					forwarders[p.Info.Defs[variant.Name]] = decl
				}
			}
		}
	}
	if len(forwarders) == 0 {
		return nil
	}
	for _, p := range pkgs {
		for id, obj := range p.Info.Uses {
			fn, ok := obj.(*types.Func)
			if !ok || forwarders[fn.Origin()] == nil || edit.Encloses(forwarders[fn.Origin()], id) {
				continue
			}
			file := p.File(p.Fset.File(id.Pos()).Name())
			if file == nil {
				return nil
			}
			change.In(file).Replace(id, forwarders[fn.Origin()].Name.Name)
		}
	}
	return fix.Offered(change.Unsafe("remove the functions that the fixes leave unused"))
}

// isUnusedForwarder reports whether fn only calls its variant, and nothing can call fn.
func isUnusedForwarder(fn *edit.Func) bool {
	name := fn.Node.(*ast.FuncDecl).Name
	return existingVariant(fn) != fn && origin.Uses(fn.Module, fn.Info.Defs[name]) == 0 && !hasHiddenUse(fn, name.Name, name.Name+suffix)
}

// hasOneCaller reports whether a forwarding function in place of fn would be unused.
func hasOneCaller(fn *edit.Func) bool {
	decl := fn.Node.(*ast.FuncDecl)
	_, canForward := forwarding(decl, "context")
	if !canForward || decl.Name.IsExported() || fn.ReadOnly != nil {
		return false
	}
	return origin.Uses(fn.Module, fn.Info.Defs[decl.Name]) == 1 && !hasHiddenUse(fn, decl.Name.Name)
}

// hasHiddenUse reports whether code may use fn under one of the names without a reference that
// the module has indexed.
func hasHiddenUse(fn *edit.Func, names ...string) bool {
	decl := fn.Node.(*ast.FuncDecl)
	if decl.Recv != nil && (decl.Name.IsExported() || fn.HasInterfaceMethod(decl.Name.Name)) {
		return true // through an interface or by reflection
	}
	return fn.MayBeUsedUnseen(names...)
}
