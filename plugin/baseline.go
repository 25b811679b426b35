package plugin

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/hint"
	"github.com/deliverylint/deliverylint/internal/base/relpath"
	"github.com/deliverylint/deliverylint/internal/run/runner"
)

// baselineKey is the one setting of the plugin that .deliverylint.yml lacks.
const baselineKey = "baseline"

// baselineFile returns the absolute name of the baseline in the plugin's settings, or "". It reads
// the file, since an error during the analysis would only make the plugin analyze less.
func baselineFile(conf any, dir string, lint lintRun) (string, error) {
	given, _ := conf.(map[string]any) // document reports any other type
	if given[baselineKey] == nil {
		return "", nil
	}
	name, ok := given[baselineKey].(string)
	if !ok || name == "" {
		return "", fmt.Errorf("%s: %s: want the name of a file", part, baselineKey)
	}
	file := relpath.Resolve(cmp.Or(lint.configDir, dir), name)
	cfg := runner.Config{Dir: runner.ModuleRoot(dir), ShellDir: dir, Tags: strings.Join(lint.buildTags(), ",")}
	_, err := runner.Config{Dir: dir}.ReadBaseline(file)
	if !errors.Is(err, fs.ErrNotExist) {
		return file, err
	}
	advice := cfg.Command(hint.Baseline.With("-o", file)) + " writes it"
	if len(given) > 1 { // the command does not read them, and would record other findings
		advice = "move the plugin's other settings to .deliverylint.yml; then " + advice
	}
	return "", fmt.Errorf("%s: %s: no file %s (%s)", part, baselineKey, file, advice)
}
