package load

import (
	"context"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/tools/go/packages"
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
	roots, err := packages.Load(l.packagesConfig(ctx), l.cfg.patterns()...)
	if err != nil {
		return nil, oneLine(err)
	}
	return roots, checkNonEmpty(l.cfg, roots)
}

// wholeRoots loads the modules that contain the patterns. It returns nil if the patterns
// already cover them, or match a package that is missing.
func (l *loader) wholeRoots(ctx context.Context) []*packages.Package {
	patterns := l.cfg.patterns()
	more := l.cfg.modulePatterns()
	if len(more) == 0 {
		return nil
	}
	named := make(chan map[string]bool, 1)
	go func() { named <- l.cfg.listTargets(ctx, "{{.ImportPath}}") }()
	roots, err := packages.Load(l.packagesConfig(ctx), slices.Concat(patterns, more)...)
	l.targets = <-named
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
		root := moduleRoot(folder)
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

// moduleRoot is the nearest folder at or above dir with a go.mod, "" if there is
// none.
func moduleRoot(dir string) string {
	for !isFile(filepath.Join(dir, "go.mod")) {
		parent := filepath.Dir(dir)
		if parent == dir {
			return ""
		}
		dir = parent
	}
	return dir
}

// listTargets returns the lines that go list prints in format for the patterns,
// or nil if it fails.
func (cfg Config) listTargets(ctx context.Context, format string) map[string]bool {
	args := append([]string{"list", "-e", "-find", "-f", format}, cfg.buildFlags()...)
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
	for _, n := range l.nodes {
		if n.target {
			visit(n)
		}
	}
	return seen
}
