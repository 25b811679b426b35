package plugin

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/goccy/go-yaml"

	"github.com/deliverylint/deliverylint/internal/base/relpath"
	"github.com/deliverylint/deliverylint/internal/base/textfile"
	"github.com/deliverylint/deliverylint/internal/base/yamlfile"
	"github.com/deliverylint/deliverylint/internal/cli/shares"
	"github.com/deliverylint/deliverylint/internal/run/runner"
)

// A lintRun describes a golangci-lint run, of which it tells its plugins nothing.
type lintRun struct {
	args []string
	// configDir is the directory of the configuration, or "".
	configDir string
	// config holds the part of a YAML or JSON configuration that matters here.
	config struct {
		Run struct {
			BuildTags []string `yaml:"build-tags"`
			Timeout   string
		}
		Linters struct {
			Default         string
			Enable, Disable []string
			FastOnly        bool `yaml:"fast-only"`
			Settings        struct {
				Custom map[string]struct{ Settings any }
			}
		}
		Issues struct {
			New              bool
			NewFromRev       string `yaml:"new-from-rev"`
			NewFromMergeBase string `yaml:"new-from-merge-base"`
			NewFromPatch     string `yaml:"new-from-patch"`
		}
	}
}

// readRun reads the configuration of a run in dir.
func readRun(dir string, args []string) lintRun {
	data, configDir := readConfig(dir, args)
	r := lintRun{args: args, configDir: configDir}
	// golangci-lint has accepted the file. If it is TOML, the files that its tags select
	// are named in a notice.
	if data == nil || yaml.Unmarshal(data, &r.config) != nil {
		r.config.Linters.Enable = []string{linterName}
	}
	return r
}

func (r lintRun) buildTags() []string {
	return slices.Concat(r.config.Run.BuildTags, shares.FlagValues(r.args, "build-tags"))
}

// pluginSettings returns the plugin's part of the configuration as it is written, or nil.
func (r lintRun) pluginSettings() any { return r.config.Linters.Settings.Custom[linterName].Settings }

// patterns returns the arguments that may name the packages or files of a run in dir.
func (r lintRun) patterns(dir string) []string {
	return slices.DeleteFunc(slices.Clone(r.args), func(arg string) bool {
		info, err := os.Stat(relpath.Resolve(dir, arg))
		return !strings.HasSuffix(arg, ".go") && !strings.Contains(arg, "...") && (err != nil || !info.IsDir())
	})
}

// namesPackages reports whether an argument may limit a run in dir to some of its packages.
func (r lintRun) namesPackages(dir string) bool {
	return slices.ContainsFunc(r.patterns(dir), func(arg string) bool { return arg != "./..." })
}

// shows returns a function that reports whether a run in dir includes the package in a directory.
// If it cannot tell, as for an import path, it takes all packages to be included.
func (r lintRun) shows(dir string) func(pkgDir string) bool {
	patterns := r.patterns(dir)
	if len(patterns) == 0 {
		patterns = []string{"./..."}
	}
	return func(pkgDir string) bool {
		return slices.ContainsFunc(patterns, func(pattern string) bool {
			tree, _, hasWildcard := strings.Cut(pattern, "...")
			tree = relpath.Resolve(dir, tree)
			return pkgDir == tree || hasWildcard && relpath.Within(tree, pkgDir) || runner.CheckDir(tree) != nil
		})
	}
}

// timeout returns the limit of the run, or 0.
func (r lintRun) timeout() time.Duration {
	limit, _ := time.ParseDuration(r.lastValue("timeout", r.config.Run.Timeout))
	return limit
}

// selectsPlugin reports whether golangci-lint will run the plugin. It builds one that it will not, too.
func (r lintRun) selectsPlugin() bool {
	linters := r.config.Linters
	if only := r.names("enable-only"); len(only) > 0 {
		return slices.Contains(only, linterName)
	}
	switch {
	case slices.Contains(r.args, "--fast-only"), r.lastValue("fast-only", fmt.Sprint(linters.FastOnly)) == "true":
		return false // a linter that needs types counts as slow
	case slices.Contains(slices.Concat(linters.Disable, r.names("disable"), r.names("D")), linterName):
		return false
	case slices.Contains(slices.Concat(linters.Enable, r.names("enable"), r.names("E")), linterName):
		return true
	}
	group := r.lastValue("default", linters.Default)
	return group != "none" && group != "fast"
}

// lastValue returns the value of a flag, or the configured one if it is absent.
func (r lintRun) lastValue(flag, configured string) string {
	values := append([]string{configured}, shares.FlagValues(r.args, flag)...)
	return values[len(values)-1]
}

// names returns the comma-separated values of a flag. Those of a short flag may adjoin it.
func (r lintRun) names(flag string) []string {
	values := shares.FlagValues(r.args, flag)
	for _, arg := range r.args {
		if value, ok := strings.CutPrefix(arg, "-"+flag); ok && len(flag) == 1 {
			values = append(values, value)
		}
	}
	return strings.FieldsFunc(strings.Join(values, ","), func(c rune) bool { return c == ',' })
}

// readConfig returns the text and the directory of golangci-lint's configuration, if there is one.
func readConfig(dir string, args []string) ([]byte, string) {
	for _, file := range configFiles(dir, args) {
		if data, err := textfile.Read(file, yamlfile.MaxSize); err == nil {
			return data, filepath.Dir(file)
		}
	}
	return nil, ""
}

// configFiles returns the files that golangci-lint tries, in its order: in the working directory,
// from its first argument up to the root, and in the home directory.
func configFiles(dir string, args []string) (files []string) {
	if slices.Contains(args, "--no-config") || slices.Contains(args, "--no-config=true") {
		return nil
	}
	home, errHome := os.UserHomeDir()
	if named := slices.Concat(shares.FlagValues(args, "c"), shares.FlagValues(args, "config")); len(named) > 0 {
		file := named[len(named)-1]
		if below, ok := strings.CutPrefix(filepath.ToSlash(file), "~/"); ok && errHome == nil {
			file = filepath.Join(home, below)
		}
		return []string{relpath.Resolve(dir, file)}
	}
	// If the argument is a file or ends in ..., the search just finds nothing below it.
	dirs := []string{dir}
	for up := relpath.Resolve(dir, firstArgument(args)); ; up = filepath.Dir(up) {
		if dirs = append(dirs, up); up == filepath.Dir(up) {
			break
		}
	}
	if errHome == nil {
		dirs = append(dirs, home)
	}
	for _, dir := range dirs {
		for _, ext := range []string{".json", ".toml", ".yaml", ".yml"} {
			files = append(files, filepath.Join(dir, ".golangci"+ext))
		}
	}
	return files
}

// switches are the flags of golangci-lint run that take no value.
var switches = []string{
	"-n", "-v", "--new", "--verbose", "--no-config", "--fast-only", "--fix", "--tests", "--whole-files", "--uniq-by-line",
	"--show-stats", "--print-resources-usage", "--allow-parallel-runners", "--allow-serial-runners",
	"--output.text.colors", "--output.text.print-issued-lines", "--output.text.print-linter-name",
	"--output.tab.colors", "--output.tab.print-linter-name", "--output.junit-xml.extended",
}

// firstArgument returns the first pattern or file after the command run, or "".
func firstArgument(args []string) string {
	for i := slices.Index(args, "run") + 1; i < len(args); i++ {
		switch arg := args[i]; {
		case !strings.HasPrefix(arg, "-"):
			return arg
		case arg == "--", slices.Contains(switches, arg):
		case strings.Contains(arg, "="), len(arg) > 2 && arg[1] != '-': // it includes its value, as -j4 does
		default:
			i++
		}
	}
	return ""
}
