package load

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/mod/modfile"
	"golang.org/x/tools/go/packages"

	"github.com/deliverylint/deliverylint/internal/base/crash"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/base/textfile"
)

// roots lists the packages that the patterns match, with their dependencies. With
// Config.Whole it adds the rest of their modules, unless the patterns are invalid: the go
// command explains that better when it is given nothing else.
func (l *loader) roots(ctx context.Context) ([]*packages.Package, error) {
	if l.cfg.Whole {
		if roots := l.wholeRoots(ctx); roots != nil {
			return roots, nil
		}
		l.targets = nil
	}
	roots, err := l.match(ctx, l.cfg.patterns())
	if err != nil {
		return nil, oneLine(err)
	}
	return roots, checkNonEmpty(l.cfg, roots)
}

// match lists the packages that the patterns match under the overlay.
func (l *loader) match(ctx context.Context, patterns []string) ([]*packages.Package, error) {
	rewritten := slicex.Map(patterns, l.cfg.underOverlay)
	roots, err := l.listPackages(ctx, rewritten)
	if !slices.Equal(rewritten, patterns) { // an import path also matches the dependencies below it
		roots = slices.DeleteFunc(roots, func(p *packages.Package) bool { return p.Module != nil && !p.Module.Main })
	}
	return roots, err
}

// underOverlay spells a pattern such as ./... as an import path if the overlay changes the ignore
// directives of its module. For a directory, the go command reads those from the go.mod on disk.
func (cfg Config) underOverlay(pattern string) string {
	if !isLocal(pattern) || !strings.Contains(pattern, "...") {
		return pattern
	}
	abs := pattern
	if !filepath.IsAbs(abs) {
		abs = filepath.Join(cfg.Dir, pattern)
	}
	root := textfile.ModuleRoot(filepath.Dir(abs))
	goMod := filepath.Join(root, "go.mod")
	data, errRead := os.ReadFile(goMod)
	onDisk, errOnDisk := modfile.Parse(goMod, data, nil)
	overlaid, errOverlaid := modfile.Parse(goMod, cfg.Overlay[goMod], nil)
	rel, errRel := filepath.Rel(root, abs)
	samePath := func(a, b *modfile.Ignore) bool { return a.Path == b.Path }
	switch {
	case errors.Join(errRead, errOnDisk, errOverlaid, errRel) != nil: // the go command reports it
		return pattern
	case overlaid.Module == nil, slices.EqualFunc(onDisk.Ignore, overlaid.Ignore, samePath):
		return pattern
	}
	return overlaid.Module.Mod.Path + "/" + filepath.ToSlash(rel)
}

// targetPaths returns the import paths that the patterns name.
func (l *loader) targetPaths(ctx context.Context) map[string]bool {
	if len(l.cfg.Overlay) == 0 && !l.env.isWorkspace() { // this is faster, but reads only the disk, and may write go.work.sum
		return l.cfg.listTargets(ctx)
	}
	roots, _ := l.match(ctx, l.cfg.patterns()) // without targets, roots lists again and reports the error
	paths := map[string]bool{}
	for _, p := range roots {
		if p.ForTest == "" && !isTestMain(p) {
			paths[p.PkgPath] = true
		}
	}
	return paths
}

// wholeRoots loads the modules that contain the patterns. It returns nil if the patterns
// already cover them, or match a package that is missing.
func (l *loader) wholeRoots(ctx context.Context) []*packages.Package {
	patterns := l.cfg.patterns()
	more := l.cfg.modulePatterns()
	if len(more) == 0 {
		return nil
	}
	var listing crash.Group
	listing.Go(func() { l.targets = l.targetPaths(ctx) })
	roots, err := l.match(ctx, slices.Concat(patterns, more))
	listing.Wait()
	if err != nil {
		return nil
	}
	missing := len(l.targets)
	files := 0
	for _, p := range roots {
		if l.targets[p.PkgPath] && p.ForTest == "" && !isTestMain(p) {
			missing--
			files += len(sources(p))
		}
	}
	if missing > 0 || files == 0 {
		return nil
	}
	return roots
}

// modulePatterns returns patterns for all packages of the modules that contain the
// patterns of cfg. It returns none if those already cover the modules, or name files.
func (cfg Config) modulePatterns() []string {
	dir, err := filepath.Abs(cfg.Dir)
	if err != nil {
		return nil
	}
	var more []string
	for _, pattern := range cfg.patterns() {
		if strings.HasSuffix(pattern, ".go") || strings.Contains(pattern, "=") {
			return nil
		}
		folder := dir
		if isLocal(pattern) {
			folder, _, _ = strings.Cut(pattern, "...")
			if !filepath.IsAbs(folder) {
				folder = filepath.Join(dir, folder)
			}
		}
		root := textfile.ModuleRoot(folder)
		if root == "" {
			continue
		}
		if root == dir && pattern == "./..." {
			return nil
		}
		if all := filepath.ToSlash(root) + "/..."; !slices.Contains(more, all) {
			more = append(more, all)
		}
	}
	return more
}

func isLocal(pattern string) bool {
	return filepath.IsAbs(pattern) || pattern == "." || pattern == ".." ||
		strings.HasPrefix(pattern, "./") || strings.HasPrefix(pattern, "../")
}

// listTargets returns the import paths that go list prints for the patterns, or nil if it fails.
func (cfg Config) listTargets(ctx context.Context) map[string]bool {
	args := append([]string{"list", "-e", "-find"}, cfg.buildFlags()...)
	cmd := exec.CommandContext(ctx, "go", append(append(args, "--"), cfg.patterns()...)...)
	cmd.Dir, cmd.Env = cfg.Dir, cfg.environ()
	out, err := cmd.Output()
	if err != nil {
		return nil
	}
	lines := map[string]bool{}
	for line := range strings.Lines(string(out)) {
		lines[strings.TrimSuffix(line, "\n")] = true
	}
	return lines
}

// isTarget reports whether a root is named by the patterns, or a test variant
// of what is.
func (l *loader) isTarget(p *packages.Package) bool {
	return l.targets == nil || l.targets[p.ForTest] || l.targets[p.PkgPath] && p.ForTest == ""
}

// reportedPackages returns the packages whose errors are reported: the targets and their
// dependencies.
func (l *loader) reportedPackages() map[*node]bool {
	return withImports(slices.DeleteFunc(slices.Clone(l.nodes), func(n *node) bool { return !n.target }))
}

// withImports returns the nodes and all that they import, directly or not.
func withImports(nodes []*node) map[*node]bool {
	seen := map[*node]bool{}
	var visit func(n *node)
	visit = func(n *node) {
		if n == nil || seen[n] {
			return
		}
		seen[n] = true
		for _, dep := range n.imports {
			visit(dep)
		}
	}
	for _, n := range nodes {
		visit(n)
	}
	return seen
}
