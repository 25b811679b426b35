package driver

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"go/token"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/tools/go/analysis"
	"golang.org/x/tools/go/analysis/unitchecker"

	"github.com/deliverylint/deliverylint/internal/base/envvar"
	"github.com/deliverylint/deliverylint/internal/base/relpath"
	"github.com/deliverylint/deliverylint/internal/cli/report"
	"github.com/deliverylint/deliverylint/internal/cli/shares"
	"github.com/deliverylint/deliverylint/internal/run/runner"
)

// isVet reports whether the caller is the go command. It asks for the version and
// the flags, and then runs the tool with a configuration file for each package, or unit.
func isVet(args []string) bool {
	if len(args) == 0 {
		return false
	}
	last := args[len(args)-1]
	return strings.HasSuffix(last, ".cfg") || len(args) == 1 && (last == "-V=full" || last == "-flags")
}

// vet runs as the tool of go vet -vettool. It may end the process.
func vet(ctx context.Context, env Env, args []string) (int, error) {
	flag.Bool("perpackage", false, "analyze one package at a time, which needs less memory but finds less")
	last := args[len(args)-1]
	switch last {
	case "-V=full":
		return exitClean, vetVersion(env)
	case "-flags":
		unitchecker.Main(shares.Analyzers(func(*analysis.Pass) error { return nil })...)
	}
	data, err := os.ReadFile(last)
	if err != nil {
		return exitFailed, err
	}
	unit := new(unitchecker.Config)
	if err := json.Unmarshal(data, unit); err != nil {
		return exitFailed, fmt.Errorf("%s: %w", last, err)
	}
	switch {
	case slices.ContainsFunc(args, isPerPackageFlag):
		return exitClean, vetPackage(unit)
	case unit.VetxOutput != "" && isIrrelevant(env, unit):
		// Empty facts let the go command cache the step.
		return exitClean, os.WriteFile(unit.VetxOutput, nil, 0o666)
	case unit.VetxOnly: // only an import this time, so it must not be cached; see printShare
		return exitClean, nil
	}
	return vetShare(ctx, env, args, unit)
}

func isPerPackageFlag(arg string) bool {
	return strings.TrimSuffix(strings.TrimLeft(arg, "-"), "=true") == "perpackage"
}

// isIrrelevant reports whether a unit is in the standard library, or is an import from a copy of
// another module. A version does not show the latter: a module that is replaced by a directory
// has one too, and the go command would reuse the empty result when that directory is vetted.
func isIrrelevant(env Env, unit *unitchecker.Config) bool {
	goroot := envvar.Get(env.Environ, "GOROOT")
	isStandard := goroot != "" && relpath.Within(filepath.Join(goroot, "src"), unit.Dir)
	isDownloaded := relpath.Within(envvar.Get(env.Environ, "GOMODCACHE"), unit.Dir)
	isVendored := strings.HasSuffix(filepath.ToSlash(unit.Dir), "/vendor/"+unit.ImportPath)
	return isStandard || unit.VetxOnly && (isDownloaded || isVendored)
}

// vetShare prints the findings of the whole module that are in the files of a unit.
func vetShare(ctx context.Context, env Env, args []string, unit *unitchecker.Config) (int, error) {
	files := sourceFiles(unit)
	module, err := moduleOf(ctx, env, args, unit.Dir, files)
	if err != nil {
		return exitFailed, err
	}
	// The go command leaves it to the tool to report a package that does not compile.
	problems := slices.DeleteFunc(module.Problems, func(p runner.Problem) bool { return !slices.Contains(files, p.File) })
	for _, p := range problems {
		fmt.Fprintf(env.Stderr, "%s: %s\n", token.Position{Filename: p.File, Line: p.Line, Column: p.Column}, report.Printable(p.Message))
	}
	if len(problems) > 0 {
		return exitFailed, nil
	}
	return exitClean, printShare(args[len(args)-1], unit, module, files)
}

// moduleOf returns the results of an analysis that includes files, which are in dir.
func moduleOf(ctx context.Context, env Env, args []string, dir string, files []string) (*shares.Module, error) {
	if len(files) == 0 { // an external test package
		return new(shares.Module), nil
	}
	cacheDir, err := env.cacheDir("on")
	if err != nil {
		return nil, err
	}
	cfg := runner.Config{Dir: runner.ModuleRoot(dir), OneModule: true, Env: env.Environ, CacheDir: cacheDir}
	if tags := shares.FlagValues(args, "tags"); len(tags) > 0 {
		cfg.Tags = tags[len(tags)-1]
	}
	switch module, err := analyzeOncePerVet(ctx, env, cfg, args[len(args)-1]); {
	case errors.Is(err, errReported):
		return new(shares.Module), nil
	case err != nil:
		return nil, err
	case len(module.Unread(files)) == 0:
		return module, nil
	}
	cfg.Patterns = files // ./... does not match them, as in testdata
	return analyzeShares(ctx, env, cfg)
}

// sourceFiles returns the files that the user wrote for a unit, without tests.
func sourceFiles(unit *unitchecker.Config) []string {
	var files []string
	for _, file := range unit.GoFiles {
		if name, ok := strings.CutSuffix(filepath.Base(file), ".cgo1.go"); ok {
			file = filepath.Join(unit.Dir, name+".go")
		}
		if filepath.Dir(file) == unit.Dir && !strings.HasSuffix(file, "_test.go") {
			files = append(files, file)
		}
	}
	return files
}

// printShare lets unitchecker print or fix the findings in files, and end the process.
//
// unitchecker gets an empty package in place of the unit, since no types are needed.
// It writes no facts, because the go command would then cache the findings under a key
// that covers neither importers nor migrations.
func printShare(configFile string, unit *unitchecker.Config, module *shares.Module, files []string) error {
	emptyFile, emptyConfig := configFile+".empty.go", configFile+".empty.cfg"
	data, err := json.Marshal(unitchecker.Config{
		ID: unit.ID, ImportPath: unit.ImportPath, GoFiles: []string{emptyFile}, Stdout: unit.Stdout, FixArchive: unit.FixArchive,
	})
	if err != nil {
		return err
	}
	if err := os.WriteFile(emptyFile, []byte("package empty\n"), 0o666); err != nil {
		return err
	}
	if err := os.WriteFile(emptyConfig, data, 0o666); err != nil {
		return err
	}
	os.Args[len(os.Args)-1] = emptyConfig
	unitchecker.Main(shares.Analyzers(func(pass *analysis.Pass) error { return module.Report(pass, files) })...)
	return nil
}
