package txregion

import (
	"bytes"
	"go/ast"
	"go/scanner"
	"go/token"
	"go/types"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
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
	return existingVariant(fn) != fn && facts.Uses(fn.Module, fn.Info.Defs[name]) == 0 && !hasHiddenUse(fn, name.Name, name.Name+suffix)
}

// hasOneCaller reports whether a forwarding function in place of fn would be unused.
func hasOneCaller(fn *edit.Func) bool {
	decl := fn.Node.(*ast.FuncDecl)
	_, canForward := forwarding(decl, "context")
	if !canForward || decl.Name.IsExported() || fn.ReadOnly != nil {
		return false
	}
	return facts.Uses(fn.Module, fn.Info.Defs[decl.Name]) == 1 && !hasHiddenUse(fn, decl.Name.Name)
}

// hasHiddenUse reports whether code may use fn under one of the names without a reference that
// the module has indexed.
func hasHiddenUse(fn *edit.Func, names ...string) bool {
	decl, dir := fn.Node.(*ast.FuncDecl), filepath.Dir(fn.Name)
	internal := strings.LastIndex(fn.Types.Path()+"/", "/internal/")
	switch {
	case decl.Recv != nil && (decl.Name.IsExported() || hasInterfaceMethod(fn.Package, decl.Name.Name)):
		return true // through an interface or by reflection
	case !decl.Name.IsExported(), fn.Types.Name() == "main":
	case internal < 0:
		return true // from another module
	default:
		dir = filepath.Join(dir, strings.Repeat("../", strings.Count(fn.Types.Path()[internal:], "/")))
	}
	return isInUnloadedFile(fn.Module, dir, decl.Name.IsExported(), names...)
}

// isInUnloadedFile reports whether a test in dir, or a file for another platform, may have one of the identifiers.
func isInUnloadedFile(m *edit.Module, dir string, withSubdirs bool, names ...string) (found bool) {
	err := filepath.WalkDir(dir, func(file string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && file != dir && !withSubdirs:
			return fs.SkipDir
		case found, filepath.Ext(file) != ".go", m.PackageOf(file) != nil:
			return nil
		}
		text, err := os.ReadFile(file)
		found = slices.ContainsFunc(names, func(name string) bool { return hasIdentifier(text, name) })
		return err
	})
	return found || err != nil
}

// hasInterfaceMethod reports whether an interface in p declares a method with the name.
func hasInterfaceMethod(p *edit.Package, name string) bool {
	for id, obj := range p.Info.Defs {
		if fn, ok := obj.(*types.Func); ok && id.Name == name && fn.Signature().Recv() != nil && types.IsInterface(fn.Signature().Recv().Type()) {
			return true
		}
	}
	return false
}

func hasIdentifier(source []byte, name string) bool {
	if !bytes.Contains(source, []byte(name)) { // much cheaper than scanning
		return false
	}
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile("", -1, len(source)), source, nil, 0)
	for _, tok, text := s.Scan(); tok != token.EOF; _, tok, text = s.Scan() {
		if tok == token.IDENT && text == name {
			return true
		}
	}
	return false
}
