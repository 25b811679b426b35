package driver

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"go/token"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/analyzers"
	"github.com/deliverylint/deliverylint/internal/base/phrase"
	"github.com/deliverylint/deliverylint/internal/cli/report"
	"github.com/deliverylint/deliverylint/internal/run/runner"
	"github.com/deliverylint/deliverylint/internal/run/settings"
)

// configUsage prints the help text of config.
func configUsage(w io.Writer) {
	fmt.Fprintf(w, `deliverylint config manages the settings in %s.

Usage:
  deliverylint config init               write a template that proposes settings
  deliverylint config check [packages]   validate the settings against the code
  deliverylint config print              print the settings in effect
  deliverylint config schema             print a JSON Schema for editors

Flags: -C, -tags, -test, -enable, -also, -disable, -doubtful, -config:
       see deliverylint lint -h

A module uses the first file found from its root up to the repository root.
check prints the code that each setting matches, and the verdicts that it changes.
For that it analyzes the module once more for each setting.
`, settings.FileName)
}

func runConfig(ctx context.Context, env Env, args []string) (int, error) {
	var o options
	set := flag.NewFlagSet("deliverylint config", flag.ContinueOnError)
	o.registerReading(set)
	if err := o.parse(env, set, args, configUsage); err != nil {
		return exitFailed, err
	}
	verb := ""
	if len(o.Patterns) > 0 {
		verb, o.Patterns = o.Patterns[0], o.Patterns[1:]
	}
	if len(o.Patterns) > 0 && verb != "check" {
		return exitFailed, fmt.Errorf("config %s takes no packages", verb)
	}
	if err := runner.CheckDir(o.Dir); err != nil {
		return exitFailed, err
	}
	switch verb {
	case "init":
		return o.initConfig(ctx, env)
	case "check":
		return o.checkConfig(ctx, env)
	case "print":
		return o.printConfig(env)
	case "schema":
		return printSchema(env)
	}
	return exitFailed, errors.New("config takes one of init, check, print, schema (deliverylint config -h tells more)")
}

// printConfig prints what holds in the working directory.
func (o *options) printConfig(env Env) (int, error) {
	s, err := o.Settings()
	if err != nil {
		return exitFailed, err
	}
	var data []byte
	if file := o.SettingsPath(o.Dir); file != "" {
		if data, err = os.ReadFile(file); err != nil {
			return exitFailed, err
		}
	}
	text, err := s.Print(data)
	if err != nil {
		return exitFailed, err
	}
	_, err = io.WriteString(env.Stdout, text)
	return exitClean, err
}

func printSchema(env Env) (int, error) {
	text, err := settings.Schema(analyzers.All())
	if err != nil {
		return exitFailed, err
	}
	_, err = env.Stdout.Write(text)
	return exitClean, err
}

// checkConfig validates the settings of all modules that the patterns reach.
func (o *options) checkConfig(ctx context.Context, env Env) (int, error) {
	checked, err := runner.CheckSettings(ctx, o.Config)
	for _, note := range checked.Notes {
		fmt.Fprintln(env.Stderr, report.Printable(note))
	}
	if err != nil {
		return exitFailed, err
	}
	for _, e := range checked.Entries {
		o.printEffect(env.Stdout, e)
	}
	for _, file := range checked.Files {
		switch {
		case file == "":
			fmt.Fprintln(env.Stdout, "no "+settings.FileName+": the defaults hold")
		case slices.ContainsFunc(checked.Notes, func(note string) bool { return strings.HasPrefix(note, file+":") }):
			fmt.Fprintln(env.Stdout, file+" is fine apart from the warnings")
		default:
			fmt.Fprintln(env.Stdout, file+" is fine")
		}
	}
	return exitClean, nil
}

// printEffect prints what an entry of the settings did.
func (o *options) printEffect(w io.Writer, e runner.EntryEffect) {
	printf := func(format string, args ...any) { fmt.Fprintln(w, report.Printable(fmt.Sprintf(format, args...))) }
	paths := o.Paths()
	place := func(pos token.Position) string { return fmt.Sprintf("%s:%d", paths.Show(pos.Filename), pos.Line) }
	outcome := "no effect"
	switch {
	case e.Required:
		outcome = fmt.Sprintf("%d of %d places comply", e.Complying, len(e.Matches))
	case len(e.Changes) > 0:
		outcome = "changes " + phrase.Count(len(e.Changes), "verdict")
	case len(e.Findings) > 0:
		outcome = "changes " + phrase.Count(len(e.Findings), "finding")
	case len(e.Matches) > 0:
		outcome = "no effect on a verdict"
	}
	printf("%s: %s: %s", e.Source, e.Name, outcome)
	var places []string
	for _, pos := range e.Matches {
		places = append(places, place(pos))
	}
	if len(places) > 0 {
		printf("    matches %s", phrase.Abbreviate(slices.Compact(places)))
	}
	for _, c := range e.Findings {
		printf("    %s: %v", place(c.Pos), c)
	}
	for _, c := range e.Changes {
		printf("    %s: %v", place(c.Site().Site), c)
	}
}
