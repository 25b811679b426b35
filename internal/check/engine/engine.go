package engine

import (
	"errors"
	"fmt"
	"go/token"
	"go/types"
	"slices"
	"sync"

	"golang.org/x/tools/go/analysis"

	"github.com/deliverylint/deliverylint/internal/base/crash"
	"github.com/deliverylint/deliverylint/internal/base/textfile"
	"github.com/deliverylint/deliverylint/internal/check/explain"
	"github.com/deliverylint/deliverylint/internal/check/pkgfacts"
	"github.com/deliverylint/deliverylint/internal/front/callgraph"
	"github.com/deliverylint/deliverylint/internal/front/generated"
	"github.com/deliverylint/deliverylint/internal/front/libraries"
	"github.com/deliverylint/deliverylint/internal/front/load"
	"github.com/deliverylint/deliverylint/internal/front/lower"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/model"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/query/recovery"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// A Result holds the output of every stage. Rules only read it.
type Result struct {
	*model.Program
	Recovery *recovery.Index
	// Sites returns the declarations that can be annotated. It is nil unless the
	// whole module was analyzed.
	Sites func() []explain.Site
	// Lowerer gives access to the SSA form until it is released. It is nil if Sites is.
	Lowerer *lower.Lowerer
	// Withholding says whether doubtful findings are withheld. It changes no verdict of a rule.
	Withholding func() finding.Withholding
}

// Units returns the loaded packages that have types. Test variants, which repeat the code of
// their packages, are left out unless withTests is set.
func Units(res *load.Result, withTests bool) (units []*Unit) {
	for _, p := range res.Packages {
		if p.Types == nil || p.Info == nil || p.ForTest != "" && !withTests {
			continue
		}
		units = append(units, &Unit{
			Path: p.Path, Files: p.Files, Types: p.Types, Info: p.Info, Target: p.IsReported(), Own: p.IsOwn(),
			Sibling: p.Sibling, Shared: p.Shared, Generated: p.Generated, Dropped: p.Dropped, Broken: p.Broken,
		})
	}
	return units
}

// Build analyzes a whole module. The map all holds every loaded package, with or
// without function bodies. Packages and functions that could not be analyzed are left
// out and returned as failures.
func Build(fset *token.FileSet, units []*lower.Unit, all map[string]*types.Package, cat *catalog.Catalog) (*Result, []ir.Failure) {
	return BuildIn(nil, &load.Result{Fset: fset, Types: all}, units, cat)
}

// BuildIn is like [Build], but reads migrations and embedded files under an overlay, and
// also takes from res the imports of each package and the place of the module in its repository.
func BuildIn(overlay textfile.Overlay, res *load.Result, units []*lower.Unit, cat *catalog.Catalog) (*Result, []ir.Failure) {
	return BuildWithout(nil, overlay, res, units, cat)
}

// BuildWithout is like [BuildIn], but leaves out the functions on which earlier attempts have panicked.
func BuildWithout(omitted crash.Omissions, overlay textfile.Overlay, res *load.Result, units []*lower.Unit, cat *catalog.Catalog) (*Result, []ir.Failure) {
	fset, all, imports := res.Fset, res.Types, res.Imports
	unlisted := libraries.NewIndex(dependenciesOf(units, all, imports), cat)
	units = slices.DeleteFunc(slices.Clone(units), func(u *lower.Unit) bool { return unlisted.Describes(u.Path) })
	lowerer := lower.New(fset, units, all, unlisted.Catalog)
	lowerer.Libraries, lowerer.Omitted = unlisted, omitted
	lowerer.Program().Files.Overlay, lowerer.Program().Scope = overlay, res.Scope
	linker := callgraph.NewLinker(lowerer)
	lowerer.Run(linker)
	linker.LinkModule(all)
	r := newResult(model.Build(lowerer.Program(), linker, summary.Options{}))
	r.Lowerer = lowerer
	r.Sites = sync.OnceValue(func() []explain.Site { return explain.Sites(declarationsOf(lowerer), r.Program) })
	return r, r.IR.Failures
}

// buildPackage analyzes the package of pass together with the facts of its
// imports, and adds the package's own facts to them. A panic is recorded as a
// failure of the package.
func buildPackage(pass *analysis.Pass, cat *catalog.Catalog, imported *pkgfacts.Fact) (r *Result) {
	unit := &lower.Unit{Path: pass.Pkg.Path(), Files: pass.Files, Types: pass.Pkg, Info: pass.TypesInfo, Target: true, Generated: map[string]bool{}}
	defer func() {
		if x := recover(); x != nil {
			r = emptyResult(cat, ir.Failure{Package: unit.Path, Message: crash.New(x).Error()})
		}
	}()
	for _, f := range pass.Files {
		if generated.ByOtherTool(f) {
			unit.Generated[pass.Fset.Position(f.Package).Filename] = true
		}
	}
	lowerer := lower.New(pass.Fset, []*lower.Unit{unit}, nil, cat)
	if failures := lowerer.Program().Failures; len(failures) > 0 {
		return emptyResult(cat, failures...)
	}
	lowerer.Program().Files.IsSealed = pass.ReadFile == nil
	linker := callgraph.NewLinker(lowerer)
	pkg := pkgfacts.Import(sourceOf(lowerer), linker, imported, moduleOf(pass))
	lowerer.ImportsImplement = pkg.ImportsImplement
	lowerer.Run(linker)
	pkg.Link()
	r = newResult(model.Build(lowerer.Program(), linker, summary.Options{PublishingChannels: pkg.ImportedChannels()}))
	if pass.Pkg.Name() != "main" && len(r.IR.Failures) == 0 {
		if err := pkg.Export(imported, r.Program, pkgfacts.ExportedKinds(IsOwn(pass))); err != nil {
			r.IR.Failures = append(r.IR.Failures, ir.Failure{Package: unit.Path, Message: err.Error()})
		}
	}
	return r
}

// emptyResult returns the result for a package that was not analyzed.
func emptyResult(cat *catalog.Catalog, failures ...ir.Failure) *Result {
	lowerer := lower.New(token.NewFileSet(), nil, nil, cat)
	r := newResult(model.Build(lowerer.Program(), callgraph.NewLinker(lowerer), summary.Options{}))
	r.IR.Failures = failures
	return r
}

func newResult(p *model.Program) *Result {
	return &Result{Program: p, Recovery: recovery.Find(p), Withholding: func() finding.Withholding { return finding.NotWithheld }}
}

// Err joins the failures of the packages whose analysis did not finish.
func (p *Result) Err() error {
	var errs []error
	for _, f := range p.IR.Failures {
		where := f.Package
		if f.Pos.IsValid() {
			where = f.Pos.String()
		}
		errs = append(errs, fmt.Errorf("%s: analysis failed: %s", where, f.Message))
	}
	return errors.Join(errs...)
}
