package driver

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/deliverylint/deliverylint/analyzers/requirements"
	"github.com/deliverylint/deliverylint/internal/base/atomicfile"
	"github.com/deliverylint/deliverylint/internal/base/textfile"
	"github.com/deliverylint/deliverylint/internal/base/yamlfile"
	"github.com/deliverylint/deliverylint/internal/cli/report"
	"github.com/deliverylint/deliverylint/internal/front/load"
	"github.com/deliverylint/deliverylint/internal/run/runner"
	"github.com/deliverylint/deliverylint/internal/run/settings"
)

// initConfig writes a settings file where there is none.
func (o *options) initConfig(ctx context.Context, env Env) (int, error) {
	file, inherited := o.Abs(o.SettingsFile), ""
	if o.SettingsFile == "" {
		file = filepath.Join(runner.ModuleRoot(o.Dir), settings.FileName)
		if existing := settings.Find(o.Dir); filepath.Dir(existing) == filepath.Dir(file) {
			file = existing
		} else {
			inherited = existing
		}
	}
	shown := o.Paths().Show(file)
	if _, err := os.Lstat(file); err == nil {
		return exitFailed, fmt.Errorf("%s is there already", shown)
	}
	if inherited != "" && hasSettings(inherited) {
		return exitFailed, fmt.Errorf("%s applies here, and a new %s would replace it: edit that file or copy it, "+
			"or add -config FILE to write the proposals to another file", o.Paths().Show(inherited), shown)
	}
	proposed, err := o.proposeRequirements(ctx)
	switch {
	case ctx.Err() != nil:
		return exitFailed, ctx.Err()
	case err != nil && !errors.Is(err, load.ErrNoPackages): // the template is of use anyway
		fmt.Fprintln(env.Stderr, "deliverylint: proposals may be missing:", report.Printable(runner.OneLine(err)))
	}
	if err := atomicfile.WriteFile(file, []byte(settings.TemplateWith(proposed))); err != nil {
		return exitFailed, fmt.Errorf("%s: %w", shown, err)
	}
	fmt.Fprintln(env.Stdout, shown)
	if inherited != "" {
		fmt.Fprintf(env.Stderr, "deliverylint: %s, which has only comments, no longer applies here\n", report.Printable(o.Paths().Show(inherited)))
	}
	if len(proposed.Routes) > 0 {
		fmt.Fprintln(env.Stderr, "deliverylint: the file lists routes that store a state from the request; uncomment those that receive events")
	}
	if len(proposed.Requirements) > 0 {
		fmt.Fprintln(env.Stderr, "deliverylint: the file proposes requirements; uncomment those that you want")
	}
	return exitClean, nil
}

// hasSettings reports whether a settings file may hold anything but comments.
func hasSettings(file string) bool {
	data, err := textfile.Read(file, yamlfile.MaxSize)
	for line := range strings.Lines(string(data)) {
		if line = strings.TrimSpace(line); line != "" && !strings.HasPrefix(line, "#") {
			return true
		}
	}
	return err != nil
}

// proposeRequirements returns the proposals for the module or workspace, and the first problem in reading it.
func (o *options) proposeRequirements(ctx context.Context) (requirements.Proposal, error) {
	reading := o.Config
	reading.SettingsFile = "" // it is yet to be written
	var byModule []requirements.Proposal
	problems, err := runner.Inspect(ctx, reading, runner.ModuleRoot(o.Dir), func(m *runner.Module) {
		byModule = append(byModule, requirements.ProposalFor(m.Program))
	})
	switch {
	case err != nil:
		return requirements.Proposal{}, err
	case len(byModule) != 1: // a table of the same name may have other rules in each
		return requirements.Proposal{}, errors.New("there are several modules: run config init in each")
	case len(problems) > 0:
		return byModule[0], errors.New(problems[0].Message)
	}
	return byModule[0], nil
}
