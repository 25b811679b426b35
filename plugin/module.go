package plugin

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"golang.org/x/tools/go/analysis"

	"github.com/deliverylint/deliverylint/internal/base/cache"
	"github.com/deliverylint/deliverylint/internal/cli/report"
	"github.com/deliverylint/deliverylint/internal/cli/shares"
	"github.com/deliverylint/deliverylint/internal/run/baseline"
	"github.com/deliverylint/deliverylint/internal/run/runner"
)

// A moduleRun hands the findings of a whole module to the passes of one golangci-lint run.
type moduleRun struct {
	root   string
	module *shares.Module
	ledger ledger
	// stderr is saved because golangci-lint redirects os.Stderr while analyzers run.
	stderr io.Writer

	checkSources, warnUnread sync.Once
}

// moduleAnalyzers analyzes the module of the working directory, and returns analyzers that
// report its findings. The analysis cannot wait for the first pass: golangci-lint
// consults its cache before that, and the stamp depends on the findings.
func (p plugin) moduleAnalyzers(ctx context.Context, dir string, lint lintRun, stderr io.Writer) ([]*analysis.Analyzer, error) {
	userCache, _ := os.UserCacheDir() // without one, nothing is cached
	cacheDir, err := cache.Dir(os.Getenv(cache.Variable), userCache)
	if err != nil {
		return nil, err
	}
	changed, _ := lint.changes(ctx, dir) // golangci-lint reports a wrong revision or patch
	run := &moduleRun{root: runner.ModuleRoot(dir), stderr: stderr}
	run.module, err = shares.Analyze(ctx, runner.Config{
		Dir: run.root, ShellDir: dir, Tags: strings.Join(lint.buildTags(), ","), Env: os.Environ(), CacheDir: cacheDir,
		MoreSettings: runner.SettingsText{Name: part, Text: string(p.text)}, Baseline: p.baseline,
	}, changed.Files()...)
	if err != nil {
		return nil, err
	}
	if run.module.Notice != "" {
		fmt.Fprintln(stderr, "deliverylint:", run.module.Notice)
	}
	for _, warning := range run.module.Warnings {
		fmt.Fprintln(stderr, "deliverylint: warning:", report.Printable(warning))
	}
	for _, omission := range run.module.Omissions {
		fmt.Fprintln(stderr, "deliverylint: note:", omission)
	}
	if _, err := os.Stat(filepath.Join(cmp.Or(lint.configDir, dir), baseline.FileName)); err == nil && p.baseline == "" && len(run.module.Findings) > 0 {
		fmt.Fprintf(stderr, "deliverylint: note: add %s: %s to %s to hide the findings listed there\n", baselineKey, baseline.FileName, part)
	}
	exposeComplaints(run.module)
	run.module.MoveToServices(runner.Config{Dir: run.root}.RepoPaths(), lint.shows(dir))
	if changed != nil {
		moveToChangedLines(run.module, changed)
	}
	run.module.FoldHelpers(dir == run.root && !lint.namesPackages(dir))
	run.ledger = findLedger(run.root, userCache, lint.args)
	// golangci-lint puts an analyzer's name before each message, unless it is the linter's own.
	rules := &analysis.Analyzer{
		Name: linterName, Doc: "report messages that can be lost, applied twice or overwrite newer state",
		Run: func(pass *analysis.Pass) (any, error) { return nil, run.report(pass) },
	}
	return []*analysis.Analyzer{rules, nolintAnalyzer(), stampAnalyzer(run.ledger.stamp(shareDigests(run.module)))}, nil
}

func (r *moduleRun) report(pass *analysis.Pass) error {
	// golangci-lint has computed its keys by now. After an edit, they are not the ledger's.
	r.checkSources.Do(func() {
		if !maps.Equal(shares.TakeSnapshot(r.root), r.module.Sources) {
			r.ledger.discard()
		}
	})
	files := sourceFiles(pass)
	if unread := r.module.Unread(files); len(unread) > 0 {
		r.ledger.discard() // it may have no entry for the package, whose empty result is now cached
		r.warnUnread.Do(func() {
			fmt.Fprintf(r.stderr, "deliverylint: %s was not analyzed: run golangci-lint in its module, and pass any build tags with --build-tags\n",
				report.Printable(unread[0]))
		})
	}
	if r.analyzedMore(files) {
		r.ledger.discard()
	}
	return r.module.ReportAll(pass, files)
}

// analyzedMore reports whether the package of files was analyzed with a file that
// golangci-lint excludes. Its imports are then in the ledger's key, but not in golangci-lint's.
func (r *moduleRun) analyzedMore(files []string) bool {
	return len(files) > 0 && slices.ContainsFunc(r.module.Packages[filepath.Dir(files[0])].Files, func(file string) bool {
		return !slices.Contains(files, file)
	})
}

// sourceFiles returns the files that the user wrote for the package of pass, without tests.
func sourceFiles(pass *analysis.Pass) []string {
	var files []string
	for _, f := range pass.Files {
		name := pass.Fset.PositionFor(f.Package, false).Filename
		if filepath.Ext(name) != ".go" { // cgo's output in the build cache
			name = pass.Fset.Position(f.Package).Filename
		}
		if filepath.Ext(name) == ".go" && filepath.IsAbs(name) && !strings.HasSuffix(name, "_test.go") {
			files = append(files, name)
		}
	}
	return files
}
