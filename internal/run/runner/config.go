package runner

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"golang.org/x/mod/modfile"

	"github.com/deliverylint/deliverylint/analyzers"
	"github.com/deliverylint/deliverylint/internal/base/cache"
	"github.com/deliverylint/deliverylint/internal/base/crash"
	"github.com/deliverylint/deliverylint/internal/base/relpath"
	"github.com/deliverylint/deliverylint/internal/base/repo"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/base/textfile"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/run/settings"
)

// Config specifies what to analyze and which findings to keep.
type Config struct {
	// Dir is the absolute directory that patterns and file names are relative to.
	Dir string
	// ShellDir is the absolute directory from which suggested commands are run, or "" for Dir.
	ShellDir string
	// Patterns name packages, or with Changed, files that have changed.
	Patterns []string
	Changed  bool
	// OneModule keeps the patterns from reaching other modules of the workspace.
	OneModule bool
	// AnalyzeTests passes the loaded tests to the analysis, which then takes them for ordinary code.
	AnalyzeTests bool
	// Tags, Tests, Env and Overlay are as in [load.Config].
	Tags    string
	Tests   bool
	Env     []string
	Overlay map[string][]byte
	// All includes the functions that reach no known library.
	All bool

	// SettingsFile replaces each module's own file. Enable, Also and Disable override both.
	SettingsFile          string
	Enable, Also, Disable []string
	// Doubtful, if not "", overrides that key of the settings.
	Doubtful catalog.Doubtful
	// MoreSettings is read after the settings file.
	MoreSettings SettingsText

	// Baseline, NewFrom and ErrorsOnly are applied by [Result.Filter].
	Baseline, NewFrom string
	ErrorsOnly        bool
	// Compare is a git revision. Only the modules that changed since then are analyzed,
	// and Filter removes the findings that the revision has too.
	Compare string
	// RequireRepaired names findings of that revision, by fingerprint or by file and line.
	RequireRepaired []string

	// CacheDir is the cache directory, or "" for none.
	CacheDir string
	// Repairs says what the caller uses of the findings' repairs. A cached result may have more.
	Repairs Repairs
	// CheckPromises tries the steps that lead to a fix, for a caller that shows them; see promises.go.
	CheckPromises bool
	// KeepSources retains the syntax and types that [Result.PlanFixes] needs.
	KeepSources bool
	// Progress, if not nil, receives a description of the current work, and ""
	// when a module is done.
	Progress func(status string)

	// named are the only findings to report, and namedRoots the directories in which to analyze
	// them if there are no patterns. [Config.ResolveNames] sets both.
	named, namedRoots []string
	// filesAsPackage loads file arguments without the rest of their package.
	filesAsPackage bool
	// siblings holds the paths of the modules whose function bodies are always read.
	siblings []string
	cache    *cache.Cache
	model    *repo.Model // set for the time of a run; see repository
	// reverted holds the files of the Compare revision while that is analyzed.
	reverted textfile.Overlay
	// proposed holds the further lines of settings with which a promise is checked.
	proposed []string
	// omitted is that of the current attempt; see panics.go.
	omitted crash.Omissions
}

// Repairs selects what is computed to repair a finding. Each value includes the later ones.
type Repairs uint8

const (
	FixesAndPlans Repairs = iota // with the next step, if there is no fix
	OnlyFixes
	NoRepairs
	// onlyRoutes is for review, which asks for the settings that a fix needs.
	onlyRoutes
)

// A SettingsText holds settings that are not in a file, and the name that errors give them.
type SettingsText struct{ Name, Text string }

// DescribesCode reports whether the settings state a fact or a requirement, and do not only select findings.
func (s SettingsText) DescribesCode() bool {
	if s.Text == "" {
		return false
	}
	cat, err := builtinCatalog()
	if err == nil {
		cat, _, err = cat.With(s.Name, []byte(s.Text))
	}
	return err != nil || len(cat.Facts())+len(cat.Requirements()) > 0
}

func (cfg Config) progress(status string) {
	if cfg.Progress != nil {
		cfg.Progress(status)
	}
}

// Settings returns the settings that apply in cfg.Dir.
func (cfg Config) Settings() (*settings.Settings, error) { return cfg.settingsIn(cfg.Dir) }

func (cfg Config) settingsIn(dir string) (*settings.Settings, error) {
	cat, err := builtinCatalog()
	if err != nil {
		return nil, err
	}
	return configure(cat, cfg, dir)
}

func builtinCatalog() (*catalog.Catalog, error) {
	cat, err := catalog.Builtin()
	if err != nil {
		return nil, fmt.Errorf("reading the library catalog: %w", err)
	}
	return cat, nil
}

// configure returns the settings of the module at dir with the overrides of cfg.
func configure(cat *catalog.Catalog, cfg Config, dir string) (*settings.Settings, error) {
	s, err := readSettings(cat, cfg, dir)
	if err != nil || cfg.reverted == nil {
		return s, err
	}
	cfg.reverted = nil
	newer, err := readSettings(cat, cfg, dir)
	if err != nil {
		return nil, err
	}
	s.Follow(newer)
	return s, nil
}

// readSettings is like configure, but leaves the settings of an earlier revision as they were.
func readSettings(cat *catalog.Catalog, cfg Config, dir string) (*settings.Settings, error) {
	s := settings.New(cat, analyzers.All())
	s.Overlay = cfg.reverted
	s.ServesOthers = func() bool { return cfg.sharesSettings(dir) }
	if err := readFile(s, cfg, dir); err != nil {
		return nil, err
	}
	if more := cfg.MoreSettings; more.Text != "" {
		if err := s.ReadText([]byte(more.Text), more.Name); err != nil {
			return nil, err
		}
	}
	for _, line := range cfg.proposed {
		cat, _, err := s.Catalog.With("a proposed setting", []byte(line))
		if err != nil {
			return nil, err
		}
		s.Catalog = cat
	}
	if err := s.ReadAnswers(dir, cfg.show); err != nil {
		return nil, err
	}
	if err := cfg.chooseRules(s); err != nil {
		return nil, err
	}
	return s, nil
}

// chooseRules applies the flags that choose rules and findings.
func (cfg Config) chooseRules(s *settings.Settings) error {
	if err := s.Enable(cfg.Enable); err != nil {
		return fmt.Errorf("-enable: %w", err)
	}
	if err := s.Also(cfg.Also); err != nil {
		return fmt.Errorf("-also: %w", err)
	}
	if err := s.Disable(cfg.Disable); err != nil {
		return fmt.Errorf("-disable: %w", err)
	}
	if err := s.SetDoubtful(cfg.Doubtful); err != nil {
		return fmt.Errorf("-doubtful: %w", err)
	}
	return nil
}

// readFile reads the settings file that applies in dir, if any.
func readFile(s *settings.Settings, cfg Config, dir string) error {
	file := cfg.SettingsPath(dir)
	if file == "" {
		return nil
	}
	err := s.ReadFile(file, cfg.show(file))
	if errors.Is(err, fs.ErrNotExist) && cfg.SettingsFile != "" {
		return fmt.Errorf("-config: no file %s", cfg.SettingsFile)
	}
	return err
}

// SettingsPath returns the settings file that applies in dir, or "".
func (cfg Config) SettingsPath(dir string) string {
	if cfg.SettingsFile == "" {
		return settings.FindIn(cfg.reverted, dir)
	}
	return cfg.Abs(cfg.SettingsFile)
}

// RepoDir returns the name by which git knows dir. It resolves a symbolic link that leads into
// a repository or around in it. A link to the whole repository stays, since the user may
// name files through it.
func RepoDir(dir string) string {
	target, err := filepath.EvalSymlinks(dir)
	if err != nil || repo.GitRoot(target) == "" {
		return dir
	}
	return repo.Respell(cmp.Or(repo.GitRoot(dir), target), target)
}

// respell returns an argument with the directory that it leads through named as git and the go
// command do. The argument may be a file, FILE:LINE or a pattern.
func (cfg Config) respell(arg string) string {
	name := filepath.Clean(cfg.Abs(arg))
	dir, last := name, ""
	if CheckDir(name) != nil { // a file that is a link still belongs to the package of its directory
		dir, last = filepath.Dir(name), filepath.Base(name)
	}
	if known := repo.Respell(cfg.repository().Root(), dir); known != dir {
		return filepath.ToSlash(filepath.Join(known, last))
	}
	return arg
}

// WithoutLinks returns cfg with its arguments spelled so that a file has one name, whichever
// symbolic links lead to it.
func (cfg Config) WithoutLinks() Config {
	cfg.Dir = RepoDir(cfg.Dir)
	cfg.Patterns, cfg.RequireRepaired = slicex.Map(cfg.Patterns, cfg.respell), slicex.Map(cfg.RequireRepaired, cfg.respell)
	return cfg
}

// ModuleRoot returns the root of the module that contains dir, or else dir.
func ModuleRoot(dir string) string {
	if r := textfile.ModuleRoot(dir); r != "" {
		return r
	}
	return dir
}

// ModulePath returns the path of the module that contains dir, or "".
func ModulePath(dir string) string {
	data, _ := os.ReadFile(filepath.Join(ModuleRoot(dir), "go.mod"))
	return modfile.ModulePath(data)
}

// Paths formats file names relative to cfg.Dir.
func (cfg Config) Paths() relpath.Paths {
	return relpath.Paths{Dir: cfg.Dir, Root: cfg.repository().Root()}
}

// RepoPaths formats file names relative to the repository root, or to cfg.Dir outside
// a repository.
func (cfg Config) RepoPaths() relpath.Paths {
	return relpath.Paths{Dir: cmp.Or(repo.GitRoot(cfg.Dir), cfg.Dir), Root: cfg.repository().Root()}
}

// show formats the name of a file anywhere in the repository relative to cfg.Dir.
func (cfg Config) show(file string) string { return cfg.Paths().Show(file) }

// Abs resolves a file name from the user against cfg.Dir, and gives it the system's separators.
func (cfg Config) Abs(name string) string {
	if filepath.IsAbs(name) {
		return filepath.FromSlash(name)
	}
	return filepath.Join(cfg.Dir, name)
}

// textOverlay returns the overlay under which migrations and embedded files are read.
func (cfg Config) textOverlay() textfile.Overlay {
	if cfg.reverted != nil { // unlike Overlay, it also hides files
		return cfg.reverted
	}
	return cfg.Overlay
}
