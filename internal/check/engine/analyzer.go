package engine

import (
	"go/ast"
	"go/types"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"sync"

	"golang.org/x/tools/go/analysis"

	"github.com/deliverylint/deliverylint/internal/base/crash"
	"github.com/deliverylint/deliverylint/internal/base/repo"
	"github.com/deliverylint/deliverylint/internal/base/textfile"
	"github.com/deliverylint/deliverylint/internal/check/pkgfacts"
	"github.com/deliverylint/deliverylint/internal/front/lower"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// Analyzer makes the effect graphs of a package for the rules, on the catalog as
// it is.
var Analyzer = New(sync.OnceValues(catalog.Builtin), withholdingBySize)

func withholdingBySize(model *repo.Model, module string) finding.Withholding {
	if model.Size(module, nil, nil).IsLarge() {
		return finding.BySize
	}
	return finding.NotWithheld
}

// New is the same on a catalog of the caller's. The result is a *Program of the
// package's functions and of those below that they may reach; the fact of a
// package, a *Summary, carries the graphs to the packages that import it.
// withholding is asked about the root of the package's module, if that has doubtful findings.
//
// A driver that gives no access to files, as nogo, caches a result by the package's Go files and the facts of
// its imports. The analysis is then sealed: it reads no other file, even if one is within reach.
func New(cat func() (*catalog.Catalog, error), withholding func(*repo.Model, string) finding.Withholding) *analysis.Analyzer {
	return &analysis.Analyzer{
		Name: "deliveryeffects",
		Doc:  "summarize what functions do to transactions, tables and brokers\n\nThe rules of deliverylint stand on it; it reports nothing itself.",
		Run: func(pass *analysis.Pass) (any, error) {
			r, err := run(pass, cat)
			if err == nil && len(r.IR.Funcs) > 0 && IsOwn(pass) {
				dir, root := filepath.Dir(pass.Fset.Position(pass.Files[0].Package).Filename), "" // without a root, the size is 0
				if !r.IR.Files.IsSealed {
					root = textfile.ModuleRoot(dir)
				}
				r.Withholding = sync.OnceValue(func() finding.Withholding { return withholding(repo.New(dir, os.Environ()), root) })
			}
			return r, err
		},
		FactTypes:  []analysis.Fact{(*pkgfacts.Fact)(nil)},
		ResultType: reflect.TypeFor[*Result](),
	}
}

func run(pass *analysis.Pass, load func() (*catalog.Catalog, error)) (_ *Result, err error) {
	defer crash.Recover(&err)
	cat, err := load()
	if err != nil {
		return nil, err
	}
	if isStandard(pass) || cat.HasPackage(pass.Pkg.Path()) || onlyTests(pass) {
		return emptyResult(cat), nil
	}
	below := &pkgfacts.Fact{}
	for _, imp := range pass.Pkg.Imports() {
		var s pkgfacts.Fact
		if pass.ImportPackageFact(imp, &s) {
			below.Merge(&s)
		}
	}
	if below.Len() == 0 && !touchesLibrary(pass, cat) && !summary.HasDirective(pass.Files) {
		return emptyResult(cat), nil
	}
	program := buildPackage(pass, cat, below)
	if below.Len() > 0 && pass.Pkg.Name() != "main" {
		pass.ExportPackageFact(below)
	}
	return program, nil
}

func onlyTests(pass *analysis.Pass) bool {
	return !slices.ContainsFunc(pass.Files, func(f *ast.File) bool {
		return !lower.IsTestFile(pass.Fset.PositionFor(f.FileStart, false).Filename)
	})
}

// touchesLibrary reports whether the package calls a function that the catalog
// knows, or, in the user's own modules, calls through an interface or function value whose
// name may tell something.
func touchesLibrary(pass *analysis.Pass, cat *catalog.Catalog) bool {
	if len(cat.Declared()) > 0 {
		return true
	}
	users, module := IsOwn(pass), moduleOf(pass)
	known := map[*types.Package]bool{}
	for _, obj := range pass.TypesInfo.Uses {
		if v, ok := obj.(*types.Var); ok && users && v.Pkg() == pass.Pkg {
			if _, isFunc := v.Type().Underlying().(*types.Signature); isFunc {
				return true
			}
		}
		f, ok := obj.(*types.Func)
		if !ok || f.Pkg() == nil {
			continue
		}
		is, ok := known[f.Pkg()]
		if !ok {
			is = cat.HasPackage(f.Pkg().Path())
			known[f.Pkg()] = is
		}
		inModule := f.Pkg() == pass.Pkg || strings.HasPrefix(f.Pkg().Path()+"/", module+"/")
		inCatalog := is && hasMeaning(f, cat, pkgfacts.ExportedKinds(users))
		if inCatalog || users && inModule && isInterfaceMethod(f) {
			return true
		}
	}
	return false
}

// hasMeaning reports whether a library's function is one that graphs are made
// for. Of the standard library's only some are.
func hasMeaning(f *types.Func, cat *catalog.Catalog, kinds ir.Kinds) bool {
	if first, _, _ := strings.Cut(f.Pkg().Path(), "/"); !standardRoot(first) {
		return true
	}
	for _, s := range ssax.CatalogSymbols(f, nil) {
		if e, ok := cat.Function(s); ok && (e.Kind == catalog.SQL || ir.KindOf(&ir.Effect{Kind: e.Kind})&kinds != 0) {
			return true
		}
	}
	return false
}

func isInterfaceMethod(f *types.Func) bool {
	recv := f.Signature().Recv()
	return recv != nil && types.IsInterface(recv.Type())
}

// isStandard reports whether the package is of the standard library, which says
// nothing of delivery beyond what the catalog does.
func isStandard(pass *analysis.Pass) bool {
	first, _, _ := strings.Cut(pass.Pkg.Path(), "/")
	hasModule := pass.Module != nil && pass.Module.Path != ""
	return !hasModule && catalog.HasStdlibForm(first) && standardRoot(first)
}

func standardRoot(name string) bool {
	switch name {
	case "archive", "bufio", "bytes", "cmp", "compress", "container", "context", "crypto", "database", "debug", "embed",
		"encoding", "errors", "expvar", "flag", "fmt", "go", "hash", "html", "image", "index", "internal", "io", "iter",
		"log", "maps", "math", "mime", "net", "os", "path", "plugin", "reflect", "regexp", "runtime", "slices", "sort",
		"strconv", "strings", "structs", "sync", "syscall", "testing", "text", "time", "unicode", "unique", "unsafe",
		"vendor", "weak":
		return true
	}
	return false
}
