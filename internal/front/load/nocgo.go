package load

import (
	"cmp"
	"go/ast"
	"go/build"
	"go/parser"
	"go/token"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/envvar"
	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/base/repo"
)

// This file finds the code that CGO_ENABLED=0 leaves out. The go command drops it without a word,
// and the errors that follow do not mention cgo.

// LacksCgoFor reports whether a Go file is left out of the build only because cfg.Env turns off cgo.
func (cfg Config) LacksCgoFor(file string) bool {
	if envvar.Get(cfg.Env, "CGO_ENABLED") != "0" || strings.HasSuffix(file, "_test.go") {
		return false
	}
	matches := func(hasCgo bool) bool {
		ctx := build.Default
		ctx.GOOS, ctx.GOARCH = cmp.Or(envvar.Get(cfg.Env, "GOOS"), ctx.GOOS), cmp.Or(envvar.Get(cfg.Env, "GOARCH"), ctx.GOARCH)
		ctx.CgoEnabled, ctx.BuildTags = hasCgo, strings.Split(cfg.Tags, ",")
		ok, _ := ctx.MatchFile(filepath.Split(file)) // it reads the name and the constraint, but not the imports
		return ok
	}
	return filepath.Ext(file) == ".go" && matches(true) && (!matches(false) || slices.Contains(repo.ImportsOf(file, nil), "C"))
}

var undefinedName = regexp.MustCompile(`undefined: (?:\w+\.)?(\w+)|(?:field or|missing) method (\w+)`)

// cgoCause returns a file that needs cgo and whose lack explains e, an error of n, or "".
func (l *loader) cgoCause(n *node, e Error) string {
	if l.env.CGO_ENABLED != "0" {
		return ""
	}
	if m := failedImport.FindStringSubmatch(e.Message); m != nil {
		if dep := n.imports[m[1]]; dep != nil && len(dep.sources) == 0 {
			return memo.Get(&l.cgoFiles, dep, l.readCgoFiles)[""]
		}
	}
	m := undefinedName.FindStringSubmatch(e.Message)
	if m == nil {
		return ""
	}
	below := withImports([]*node{n})
	for _, dep := range l.nodes {
		if below[dep] && !dep.std {
			if file := memo.Get(&l.cgoFiles, dep, l.readCgoFiles)[m[1]+m[2]]; file != "" {
				return file
			}
		}
	}
	return ""
}

// readCgoFiles maps each name that n would declare with cgo to its file, and "" to any such file.
func (l *loader) readCgoFiles(n *node) map[string]string {
	files := map[string]string{}
	for _, file := range n.meta.IgnoredFiles {
		if l.cfg.LacksCgoFor(file) {
			for _, name := range append(DeclaredNames(file), "") {
				files[name] = cmp.Or(files[name], file)
			}
		}
	}
	return files
}

// DeclaredNames returns the names that a Go file declares at its top level, including those of methods.
func DeclaredNames(file string) (names []string) {
	syntax, _ := parser.ParseFile(token.NewFileSet(), file, nil, parser.SkipObjectResolution) // a part will do
	if syntax == nil {
		return nil
	}
	ast.Inspect(syntax, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncDecl:
			names = append(names, n.Name.Name)
		case *ast.TypeSpec:
			names = append(names, n.Name.Name)
		case *ast.ValueSpec:
			for _, id := range n.Names {
				names = append(names, id.Name)
			}
		default:
			return true
		}
		return false
	})
	return names
}
