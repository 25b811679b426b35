package runner

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/relpath"
	"github.com/deliverylint/deliverylint/internal/base/textfile"
	"github.com/deliverylint/deliverylint/internal/front/load"
)

// This file refuses the patterns that name none of the user's code, since a run on them would pass
// without having read it. The go command gives internal/... to the standard library, and only warns
// of a pattern that matches nothing.

// checkPatterns returns an error for a pattern that can be refused without loading packages.
func (cfg Config) checkPatterns() error {
	if err := cfg.checkWorkspace(); err != nil {
		return err
	}
	for _, pattern := range cfg.Patterns {
		if !namesDirectory(pattern) && cfg.mayBeOwn(pattern) {
			continue
		}
		dir, _, hasWildcard := strings.Cut(pattern, "...")
		first, _, _ := strings.Cut(pattern, "/")
		switch isFile := relpath.IsGoFile(pattern) && CheckDir(cfg.Abs(pattern)) != nil; {
		case isFile && !exists(cfg.Abs(pattern)):
			return fmt.Errorf("%s: no such file; give its path from the working directory", pattern)
		case isFile, namesDirectory(pattern):
		case CheckDir(cfg.Abs(dir)) == nil:
			return fmt.Errorf("no package %s: write ./%[1]s for the directory", pattern)
		case !hasWildcard && !strings.Contains(first, "."):
			return fmt.Errorf("no command or package %s (deliverylint help commands lists the commands)", pattern)
		default:
			return fmt.Errorf("%s matches no package of this module; run deliverylint in the module that has it", pattern)
		}
	}
	return nil
}

// namesDirectory reports whether a pattern is a path on disk, and not an import path.
func namesDirectory(pattern string) bool { return isLocal(pattern) || filepath.IsAbs(pattern) }

// mayBeOwn reports whether a pattern of import paths can match a package of a module that the run covers.
func (cfg Config) mayBeOwn(pattern string) bool {
	isQuery := strings.Contains(pattern, "=") // such as file=main.go
	if pattern == "all" || pattern == "work" || isQuery {
		return true
	}
	roots, _, _ := cfg.reachableModules() // packageJobs reports the errors
	literal, _, hasWildcard := strings.Cut(pattern, "...")
	return len(roots) == 0 || slices.ContainsFunc(roots, func(root string) bool {
		module := ModulePath(root) // "" if go.mod is invalid, which loading reports
		return module == "" || strings.HasPrefix(literal+"/", module+"/") || hasWildcard && strings.HasPrefix(module, literal)
	})
}

// checkWorkspace returns an error if the run is limited to a module that its go.work file omits.
// The go command then loads none of its packages.
func (cfg Config) checkWorkspace() error {
	root := textfile.ModuleRoot(cfg.Dir)
	if root == "" || !cfg.repository().Module(root).IsOmitted {
		return nil
	}
	isElsewhere := func(pattern string) bool { return !isLocal(pattern) || !relpath.Within(root, cfg.Abs(pattern)) }
	isBelow := func(module string) bool { return relpath.Within(root, module) }
	if slices.ContainsFunc(cfg.Patterns, isElsewhere) || slices.ContainsFunc(cfg.workspace().Modules, isBelow) {
		return nil
	}
	return fmt.Errorf("%s does not list this module: add it with go work use, or run deliverylint with GOWORK=off",
		cfg.show(cfg.workspace().File))
}

// emptyPatterns returns a problem for each pattern DIR/... that has matched no package, while others have.
func (res *Result) emptyPatterns(cfg Config) (problems []Problem) {
	switch {
	case len(cfg.Patterns) < 2: // loading fails if nothing matches
		return nil
	case cfg.Changed, cfg.Compare != "": // the unchanged modules are left out
		return nil
	case len(res.Problems) > 0: // the packages may have failed to load
		return nil
	}
	for _, pattern := range cfg.Patterns {
		tree, ok := strings.CutSuffix(pattern, "/...")
		matches := func(p Source) bool {
			if namesDirectory(pattern) {
				return relpath.Within(cfg.Abs(tree), p.Dir)
			}
			return strings.HasPrefix(p.Path+"/", tree+"/")
		}
		switch {
		case !ok, strings.Contains(tree, "..."), slices.ContainsFunc(res.Analyzed, matches):
		case namesDirectory(pattern) && hasGoFiles(cfg.Abs(tree)): // they are tests, or need other build tags
		default:
			problems = append(problems, Problem{Message: fmt.Sprintf("%v %s", load.ErrNoPackages, pattern)})
		}
	}
	return problems
}

// hasGoFiles reports whether there is a Go file at any depth below dir.
func hasGoFiles(dir string) bool {
	entries, _ := os.ReadDir(dir) // the go command reports unreadable directories
	return slices.ContainsFunc(entries, func(e fs.DirEntry) bool {
		return relpath.IsGoFile(e.Name()) || e.IsDir() && hasGoFiles(filepath.Join(dir, e.Name()))
	})
}
