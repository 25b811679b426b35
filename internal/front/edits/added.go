package edits

import (
	"go/ast"
	"go/types"
	"iter"
	"maps"
	"slices"
	"strconv"
)

// This file decides whether added functions are cut off from the rest of the program.

// basicPackages work on strings, numbers and files. They neither connect to anything nor call
// methods by their names.
var basicPackages = []string{
	"bytes", "errors", "fmt", "log", "math", "os", "path", "path/filepath", "sort", "strconv", "strings", "unicode", "unicode/utf8",
}

// IsBasic reports whether an added function may use a package.
func IsBasic(importPath string) bool { return slices.Contains(basicPackages, importPath) }

// declared returns the names that a file declares in the scope of its package.
func declared(file *ast.File) map[string]bool {
	names := map[string]bool{}
	for _, decl := range file.Decls {
		switch decl := decl.(type) {
		case *ast.FuncDecl:
			if decl.Recv == nil {
				names[decl.Name.Name] = true
			}
		case *ast.GenDecl:
			for _, spec := range decl.Specs {
				switch spec := spec.(type) {
				case *ast.TypeSpec:
					names[spec.Name.Name] = true
				case *ast.ValueSpec:
					for _, name := range spec.Names {
						names[name.Name] = true
					}
				}
			}
		}
	}
	return names
}

// identifiers returns the names that occur in n.
func identifiers(n ast.Node) map[string]bool {
	names := map[string]bool{}
	for n := range ast.Preorder(n) {
		if id, ok := n.(*ast.Ident); ok {
			names[id.Name] = true
		}
	}
	return names
}

// A Scope holds the names in the old files of a package.
type Scope struct {
	declared, mentioned map[string]bool
}

// NewScope returns the scope of the files with the given texts, or nil if one does not parse.
func NewScope(texts iter.Seq[[]byte]) *Scope {
	s := &Scope{map[string]bool{}, map[string]bool{}}
	for text := range texts {
		v := parse(text)
		if v == nil {
			return nil
		}
		maps.Copy(s.declared, declared(v.syntax))
		maps.Copy(s.mentioned, identifiers(v.syntax))
	}
	return s
}

// Excerpt returns a file with only the added functions of f and their imports. It means the
// same on its own as in its package, which has the given scope, and the rest of the package
// means the same without it. If that is in doubt, the result is nil. The function nameOf
// returns the name of an imported package.
func (f *File) Excerpt(scope *Scope, nameOf func(importPath string) string) []byte {
	if ast.IsGenerated(f.new.syntax) { // some of its bodies are not read
		return nil
	}
	used, funcs := map[string]bool{}, ""
	for _, fn := range f.Funcs {
		if scope.mentioned[fn.Name.Name] || isReserved(fn.Name.Name) {
			return nil
		}
		maps.Copy(used, identifiers(fn))
		funcs += f.new.source(fn) + "\n"
	}
	for name := range used {
		if scope.declared[name] && name != "_" {
			return nil
		}
	}
	text, old := "package "+f.new.syntax.Name.Name+"\n", identifiers(f.old.syntax)
	for _, spec := range f.new.syntax.Imports {
		importPath, _ := strconv.Unquote(spec.Path.Value) // the parser has checked it
		name, isNew := nameOf(importPath), slices.Contains(f.Imports, spec)
		if spec.Name != nil {
			name = spec.Name.Name
		}
		switch {
		case name == ".", importPath == "C": // their names are not known
			return nil
		case !isNew && (name == "_" || !used[name]): // the excerpt does not need it
		case !IsBasic(importPath):
			return nil
		case isNew && (old[name] || !used[name] || name == "_"): // it is not just for the added functions
			return nil
		default:
			text += "import " + f.new.source(spec) + "\n"
		}
	}
	return []byte(text + funcs)
}

// isReserved reports whether a function of this name runs without a call, or hides a predeclared name.
func isReserved(name string) bool {
	return name == "init" || name == "main" || name == "_" || types.Universe.Lookup(name) != nil
}

// SelfContained reports whether the functions of a well-typed excerpt can add nothing to the
// tables that the analysis keeps for the whole program: no caller of a function, no value of
// a field or variable, no function value, no channel, and no type behind an interface.
func SelfContained(file *ast.File, pkg *types.Package, info *types.Info) bool {
	callees := map[ast.Expr]bool{}
	for n := range ast.Preorder(file) {
		switch n := n.(type) {
		case *ast.FuncLit, *ast.GoStmt, *ast.TypeSpec:
			return false
		case *ast.FuncDecl:
			if n.Body == nil || n.Type.TypeParams != nil {
				return false
			}
		case *ast.CallExpr:
			callees[n.Fun] = !info.Types[n.Fun].IsType()
		case *ast.SelectorExpr:
			if info.Selections[n] != nil { // a field or a method
				return false
			}
		case *ast.Ident:
			if obj := info.Uses[n]; obj != nil && isShared(obj, pkg) {
				return false
			}
		}
		if x, ok := n.(ast.Expr); ok && info.Types[x].Type != nil && !callees[x] && !isPlain(info.Types[x].Type) {
			return false
		}
	}
	return true
}

// isShared reports whether obj is a package-level variable, or a function of pkg.
func isShared(obj types.Object, pkg *types.Package) bool {
	_, isVar := obj.(*types.Var)
	return obj.Pkg() != nil && obj.Parent() == obj.Pkg().Scope() && (isVar || obj.Pkg() == pkg)
}

// isPlain reports whether t consists of predeclared types.
func isPlain(t types.Type) bool {
	switch t := types.Unalias(t).(type) {
	case *types.Basic:
		return true
	case *types.Named:
		return t.Obj().Pkg() == nil // error
	case *types.Interface:
		return t.Empty()
	case *types.Struct:
		return t.NumFields() == 0
	case *types.Pointer:
		return isPlain(t.Elem())
	case *types.Slice:
		return isPlain(t.Elem())
	case *types.Array:
		return isPlain(t.Elem())
	case *types.Map:
		return isPlain(t.Key()) && isPlain(t.Elem())
	case *types.Tuple:
		return !slices.ContainsFunc(slices.Collect(t.Variables()), func(v *types.Var) bool { return !isPlain(v.Type()) })
	}
	return false
}
