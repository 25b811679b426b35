package edit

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
)

// This file finds the uses of a function that its signature has to serve, although no loaded call shows them.

// MayBeUsedUnseen reports whether a test, a file for another platform or another module may use the
// declared function fn under one of the names.
func (fn *Func) MayBeUsedUnseen(names ...string) bool {
	decl, dir := fn.Node.(*ast.FuncDecl), filepath.Dir(fn.Name)
	internal := strings.LastIndex(fn.Types.Path()+"/", "/internal/")
	switch {
	case !decl.Name.IsExported(), fn.Types.Name() == "main":
	case internal < 0:
		return true // from another module
	default:
		dir = filepath.Join(dir, strings.Repeat("../", strings.Count(fn.Types.Path()[internal:], "/")))
	}
	return fn.Module.IsInUnloadedFile(dir, decl.Name.IsExported(), names...)
}

// IsInUnloadedFile reports whether a test in dir, or a file for another platform, may have one of the identifiers.
func (m *Module) IsInUnloadedFile(dir string, withSubdirs bool, names ...string) (found bool) {
	if m.Original().IsSealed {
		return true
	}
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

// HasInterfaceMethod reports whether an interface in p declares a method with the name.
func (p *Package) HasInterfaceMethod(name string) bool {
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
