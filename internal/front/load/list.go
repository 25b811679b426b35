package load

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"go/build"
	"go/types"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"slices"
	"sort"
	"strings"
	"sync"

	"golang.org/x/tools/go/packages"

	"github.com/deliverylint/deliverylint/internal/base/goflags"
	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/base/repo"
)

// metadata is what is asked of the go command. Compiled files, types or export
// data would make it run cgo or the compiler.
const metadata = packages.NeedName | packages.NeedFiles | packages.NeedImports | packages.NeedDeps |
	packages.NeedModule | packages.NeedForTest

// loader is the state of one Load.
type loader struct {
	cfg      Config
	env      goEnv
	sizes    types.Sizes
	nodes    []*node // sorted by ID
	byID     map[string]*node
	needed   []*node // those parsed, dependencies first
	buffers  sync.Pool
	res      *Result
	owners   map[string]bool // hosts and organizations of the main packages
	targets  map[string]bool // import paths that the patterns name, nil for all roots
	outdated []string        // see Result.Outdated
	cgoFiles memo.Map[*node, map[string]string]

	buildContext build.Context
	headers      memo.Map[string, header]
	moduleSums   memo.Map[string, string] // by directory
}

// goEnv is the part of `go env` that a load depends on. Each field has the name of its variable.
type goEnv struct {
	GOARCH, GOOS, GOROOT, GOVERSION, GOMODCACHE string
	// These select files and modules.
	GOFLAGS, GOEXPERIMENT, CGO_ENABLED, GOFIPS140, GOMOD, GOWORK string
	// These set build tags, such as amd64.v3.
	GO386, GOAMD64, GOARM, GOARM64, GOMIPS, GOMIPS64, GOPPC64, GORISCV64, GOWASM string
	// The go command lists nothing without a usable build cache.
	GOCACHE string
}

// node is a package in the graph of the go command.
type node struct {
	meta    *packages.Package
	imports map[string]*node // by the path in the source

	sources []string // absolute names of the Go files
	copies  []string // the vendored files, if sources holds their originals
	std     bool     // part of the standard library
	main    bool     // part of the main module or workspace
	target  bool     // named by the patterns
	shared  bool     // see Package.Shared
	linked  bool     // see Package.Linked
	bodies  bool     // read with function bodies
	isFixed bool     // it and all that it imports belong to releases

	sizesOnce sync.Once
	sizes     []int // see releasedSizes

	base   int // where the positions of its files begin
	limit  int // where those of the next package begin
	demand demand
	parsed bool
	whole  bool // all that is exported is kept
	files  []*file
	decls  *decls         // of a package read without bodies
	deps   map[*node]bool // what is needed of other packages

	asked    []string         // the names that were demanded
	selected *selectedPackage // what the cache has of the package, until it is parsed

	pkg    *Package
	types  *types.Package
	failed error // the first type error of a package read without bodies
	errors []Error
	// missing is the first module or package that n or a package below imports, but that is not there.
	missing string
	// isAbsent reports whether one of the team's modules should have the package, but lacks it.
	isAbsent bool
	// crashed reports whether reading the package has panicked.
	crashed bool
	// mayBeIllTyped reports whether the package or one below it has an error or uses C. Only then
	// can it have code that is ill-typed without an error of its own.
	mayBeIllTyped bool
}

func newLoader(cfg Config) *loader {
	if cfg.journal == nil {
		cfg.journal = &journal{seen: map[string]sighting{}}
	}
	l := &loader{cfg: cfg, byID: map[string]*node{}}
	l.buffers.New = func() any { return new(bytes.Buffer) }
	return l
}

// list asks the go command for the package graph.
func list(ctx context.Context, cfg Config, env goEnv) (*loader, error) {
	l := newLoader(cfg)
	l.env, l.sizes, l.buildContext = env, types.SizesFor("gc", env.GOARCH), env.buildContext(cfg.Tags)
	model := repo.New(cfg.Dir, cfg.environ())
	l.keepAbsentLocal(model)
	roots, err := l.rootsThroughLinks(ctx, model)
	if err != nil {
		return nil, err
	}
	l.addNodes(roots, model)
	l.markAbsent(model)
	if err := l.checkLanguage(); err != nil {
		return nil, err
	}
	return l, nil
}

func (cfg Config) patterns() []string {
	if len(cfg.Patterns) == 0 {
		return []string{"."}
	}
	return cfg.Patterns
}

// environ is the environment of the go command. Unless cfg.Env turns it off, cgo is on even
// without a C compiler, else files that import "C" would be left out. The command's heap is small and
// short-lived, so it collects less often unless the user has set GOGC. A packages driver, such as
// Bazel's, is turned off, since its protocol has neither the directory nor the module of a package.
func (cfg Config) environ() []string {
	return goflags.Clean(slices.Concat([]string{"GOGC=400"}, os.Environ(), []string{"CGO_ENABLED=1"}, cfg.Env, []string{"GOPACKAGESDRIVER=off"}))
}

func (l *loader) packagesConfig(ctx context.Context) *packages.Config {
	return &packages.Config{
		Mode:       metadata,
		Context:    ctx,
		Dir:        l.cfg.Dir,
		Env:        l.cfg.environ(),
		Tests:      l.cfg.Tests,
		Overlay:    l.cfg.Overlay,
		BuildFlags: l.cfg.buildFlags(),
	}
}

func (cfg Config) buildFlags() []string {
	var flags []string
	if cfg.Tags != "" {
		flags = append(flags, "-tags="+cfg.Tags)
	}
	if cfg.modFile != "" {
		flags = append(flags, "-mod=mod", "-modfile="+cfg.modFile)
	} else if cfg.skipsVendor {
		flags = append(flags, "-mod=readonly")
	}
	return flags
}

func readGoEnv(ctx context.Context, cfg Config) (goEnv, error) {
	var env goEnv
	args := []string{"env", "-json"}
	for field := range reflect.TypeFor[goEnv]().Fields() {
		args = append(args, field.Name)
	}
	cmd := exec.CommandContext(ctx, "go", args...)
	cmd.Dir, cmd.Env = cfg.Dir, cfg.environ()
	if filepath.IsAbs(cfg.Dir) { // behind a link, the paths are then spelled as in a listing
		cmd.Env = append(cmd.Env, "PWD="+cfg.Dir)
	}
	out, err := cmd.Output()
	if err != nil {
		var exit *exec.ExitError
		if errors.As(err, &exit) && len(exit.Stderr) > 0 {
			err = errors.New(string(exit.Stderr))
		}
		return env, oneLine(err)
	}
	if err := json.Unmarshal(out, &env); err != nil {
		return env, fmt.Errorf("cannot read the output of go env: %w", err)
	}
	return env, nil
}

// check returns an error if packages cannot be loaded in env.
func (env goEnv) check() error {
	switch {
	case goflags.Value(env.GOFLAGS, "modfile") != "": // go/packages also runs the go command outside any module, where that refuses it
		return errors.New("-modfile is not supported: remove it from GOFLAGS, and put its replace directives into a go.work file")
	case goflags.Value(env.GOFLAGS, "overlay") != "": // the go command would list other files than those that are read
		return errors.New("-overlay is not supported, since the files on disk are analyzed: remove it from GOFLAGS for this run")
	}
	return nil
}

// CheckEnv returns the error with which a load would refuse the settings of the go command, if any.
func CheckEnv(ctx context.Context, cfg Config) error {
	env, _ := readGoEnv(ctx, cfg) // only a load needs the go command
	return env.check()
}

// ErrNoPackages is returned if the patterns match no package with Go files, not counting
// tests and files that build tags exclude.
var ErrNoPackages = errors.New("no packages match")

// checkNonEmpty returns an error if no package named by the patterns has files.
func checkNonEmpty(cfg Config, roots []*packages.Package) error {
	var first error
	for _, p := range roots {
		if len(sources(p)) > 0 {
			return nil
		}
		if first == nil && len(p.Errors) > 0 {
			first = oneLine(errors.New(p.Errors[0].Msg))
		}
	}
	if first == nil {
		first = fmt.Errorf("%w %s", ErrNoPackages, strings.Join(cfg.patterns(), " "))
	}
	return first
}

// oneLine reduces an error of the go command to one line.
func oneLine(err error) error {
	if ctxErr := (*exec.Error)(nil); errors.As(err, &ctxErr) {
		return err
	}
	var kept []string
	for _, line := range strings.Split(err.Error(), "\n") {
		line = strings.TrimSpace(line)
		if line != "" && !strings.HasPrefix(line, "#") {
			kept = append(kept, line)
		}
	}
	text := strings.Join(kept, " ")
	if i := strings.Index(text, "stderr: "); i >= 0 {
		text = text[i+len("stderr: "):]
	}
	if strings.Contains(text, "failed to initialize build cache") {
		text += "; the go command needs one, so set GOCACHE to a directory that you can write"
	}
	return errors.New(strings.TrimPrefix(text, "go: "))
}

// addNodes fills the graph from its roots.
func (l *loader) addNodes(roots []*packages.Package, model *repo.Model) {
	packages.Visit(roots, nil, func(p *packages.Package) {
		if isTestMain(p) || l.byID[p.ID] != nil {
			return
		}
		n := &node{meta: p, sources: sources(p)}
		n.std = p.Module == nil && l.inGoroot(p.Dir)
		n.main = p.Module != nil && p.Module.Main
		l.byID[p.ID] = n
		l.nodes = append(l.nodes, n)
	})
	for _, p := range roots {
		if n := l.byID[p.ID]; n != nil {
			n.target = l.isTarget(p)
			n.main = n.main || p.Module == nil && !n.std
		}
	}
	sort.Slice(l.nodes, func(i, j int) bool { return l.nodes[i].meta.ID < l.nodes[j].meta.ID })
	l.followLinks(model)
	l.markShared()
	l.useOriginals()
	for _, n := range l.nodes {
		// A package rebuilt for another package's test has no code of its own.
		n.bodies = n.target || (n.main || n.shared) && n.meta.ForTest == ""
		n.imports = make(map[string]*node, len(n.meta.Imports))
		for path, p := range n.meta.Imports {
			n.imports[path] = l.byID[p.ID]
		}
	}
}

// sources returns a package's Go files. Where a package is missing, go/packages
// lists the file that imports it.
func sources(p *packages.Package) []string {
	var names []string
	for _, name := range p.GoFiles {
		if p.Dir == filepath.Dir(name) && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// isTestMain reports whether p is the main package that the go command generates for a
// test.
func isTestMain(p *packages.Package) bool {
	return p.Name == "main" && strings.HasSuffix(p.ID, ".test") && p.PkgPath == p.ID
}

func (l *loader) inGoroot(dir string) bool {
	src := filepath.Join(l.env.GOROOT, "src") + string(filepath.Separator)
	return dir == "" || strings.HasPrefix(dir, src)
}
