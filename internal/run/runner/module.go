package runner

import (
	"context"
	"errors"
	"fmt"
	"go/token"
	"go/types"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/cache"
	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/front/load"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/run/settings"
)

func loadConfig(cfg Config, j job, s *settings.Settings) load.Config {
	return cfg.withSiblings(load.Config{
		Dir: j.dir, Patterns: j.patterns, Whole: true, Tags: cfg.Tags, Tests: cfg.Tests,
		Env: j.environ(cfg), Overlay: cfg.Overlay,
		Shares:    cfg.shares(j, s.Catalog),
		Candidate: engine.MayNeedBodies(s.Catalog),
		Bodies:    engine.NeedsBodies(s.Catalog),
		BodiesKey: fmt.Sprint(s.Digest()),
		Cache:     cfg.cache,
		Progress:  func(done, total int) { cfg.progress(fmt.Sprintf("reading packages, %d of %d", done, total)) },
	})
}

// loadPackages loads the packages of one module.
func loadPackages(ctx context.Context, cfg Config, j job, s *settings.Settings) (*load.Result, error) {
	if j.files != nil {
		return j.loadFiles(ctx, loadConfig(cfg, j, s))
	}
	graph, err := listPackages(ctx, cfg, j, s)
	if err != nil {
		return nil, err
	}
	return j.load(ctx, cfg, graph)
}

func listPackages(ctx context.Context, cfg Config, j job, s *settings.Settings) (load.Graph, error) {
	cfg.progress("listing packages")
	if cfg.Compare != "" { // errors that both sides share would leave their code unchecked
		return load.ListUntidy(ctx, loadConfig(cfg, j, s))
	}
	if cfg.Overlay != nil { // go mod tidy cannot add what only unwritten files need
		return load.ListUntidy(ctx, loadConfig(cfg, j, s))
	}
	return load.List(ctx, loadConfig(cfg, j, s))
}

func (j job) load(ctx context.Context, cfg Config, graph load.Graph) (*load.Result, error) {
	cfg.progress("reading packages")
	return graph.Load(ctx)
}

// ownPackages returns the packages of the module and of those that it shares, without their tests.
func ownPackages(res *load.Result) (own []*types.Package) {
	for _, p := range res.Packages {
		if p.IsOwn() && p.ForTest == "" && p.Types != nil {
			own = append(own, p.Types)
		}
	}
	return own
}

// targets counts the target packages. Test variants are not counted separately.
func targets(res *load.Result) int {
	paths := map[string]bool{}
	for _, p := range res.Packages {
		if p.Target {
			paths[strings.TrimSuffix(p.Path, "_test")] = true
		}
	}
	return len(paths)
}

// Inspect calls visit for each module that the patterns reach, without running the
// rules. The patterns are relative to the directory at.
func Inspect(ctx context.Context, cfg Config, at string, visit func(*Module)) ([]Problem, error) {
	return interruptible(ctx, cfg, func(cfg Config) ([]Problem, error) { return inspect(ctx, cfg, at, visit) })
}

func inspect(ctx context.Context, cfg Config, at string, visit func(*Module)) ([]Problem, error) {
	cfg.cache, cfg.model = cache.Open(cfg.CacheDir), cfg.repository()
	defer cfg.cache.Close()
	if err := CheckDir(at); err != nil {
		return nil, err
	}
	there := cfg
	there.Dir = at
	list, unread, err := jobs(there)
	if err != nil {
		return nil, err
	}
	cat, err := builtinCatalog()
	if err != nil {
		return nil, err
	}
	out := new(Result)
	for _, e := range unread {
		out.Problems = append(out.Problems, problem(e))
	}
	var failures []error
	for _, j := range list {
		m, errs, err := buildModule(ctx, cfg, j, cat)
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		if err != nil {
			failures = append(failures, err)
			if !errors.Is(err, load.ErrNoPackages) {
				out.Problems = append(out.Problems, j.failure(err))
			}
			continue
		}
		for _, e := range errs {
			out.Problems = append(out.Problems, problem(e))
		}
		visit(m)
	}
	if len(failures) == len(list) {
		return nil, failures[0]
	}
	out.finish()
	return out.Problems, ctx.Err()
}

// InspectAt is like Inspect for the modules whose verdicts at pos a run in cfg.Dir reports. For shared code
// those are the services that run it, whose names visit is given. Otherwise it is the module of pos, with "".
func InspectAt(ctx context.Context, cfg Config, pos token.Position, visit func(m *Module, service string)) (problems []Problem, _ error) {
	cfg.model, cfg.OneModule, cfg.Patterns = cfg.repository(), true, []string{"./..."}
	sharingOf := func(m *Module) sharing {
		return newSharing(m.Loaded, m.Program, func(_, _ string) bool { return true })
	}
	home, isJudged := ModuleRoot(filepath.Dir(pos.Filename)), false
	for _, root := range cfg.withUsers(home) {
		if root == home {
			continue
		}
		more, err := Inspect(ctx, cfg, root, func(m *Module) {
			if sharingOf(m).judges(pos) {
				isJudged = true
				visit(m, serviceName(ModulePath(root)))
			}
		})
		if err != nil && !errors.Is(err, load.ErrNoPackages) {
			more = append(more, job{dir: root}.failure(err))
		}
		problems = append(problems, more...)
	}
	cfg.Patterns = []string{"."}
	more, err := Inspect(ctx, cfg, filepath.Dir(pos.Filename), func(m *Module) {
		if !isJudged || sharingOf(m).links(pos) {
			visit(m, "")
		}
	})
	return sortProblems(append(problems, more...)), err
}

// A Module is a loaded and linked module.
type Module struct {
	Settings *settings.Settings
	Loaded   *load.Result
	Program  *engine.Result

	job job
}

// Analyze runs the rules and applies ignore comments and settings, as the function
// Analyze does, and leaves out the withheld findings. If traceAt is not nil, it selects positions to trace.
func (m *Module) Analyze(traceAt func(ir.Position) bool) *Analysis {
	return m.analyze(context.Background(), traceAt)
}

// under returns m with other settings that have the same catalog.
func (m *Module) under(cfg Config, s *settings.Settings) *Module {
	program, withholding := *m.Program, m.job.withholding(cfg, s)
	program.Withholding = func() finding.Withholding { return withholding }
	return &Module{s, m.Loaded, &program, m.job}
}

func (m *Module) analyze(ctx context.Context, traceAt func(ir.Position) bool) *Analysis {
	s := m.Settings
	a := runRules(ctx, m.Program, s.Rules(), traceAt, nil)
	a.suppress(s, m.job, m.Loaded, m.Program, a.Errors)
	a.applyAnswers(s, m.Program)
	return a.withhold()
}

func buildModule(ctx context.Context, cfg Config, j job, cat *catalog.Catalog) (*Module, []load.Error, error) {
	set, err := configure(cat, cfg, j.configDir())
	if err != nil {
		return nil, nil, err
	}
	defer cfg.progress("")
	res, err := loadPackages(ctx, cfg, j, set)
	if err != nil {
		return nil, nil, err
	}
	if err := set.Resolve(ownPackages(res), res.Types); err != nil {
		return nil, nil, err
	}
	cfg.progress("building the call graph")
	program, errs, err := buildAroundPanics(cfg, j, res, set)
	if err != nil {
		return nil, nil, err
	}
	return &Module{set, res, program, j}, slices.Concat(res.Errors, errs), nil
}
