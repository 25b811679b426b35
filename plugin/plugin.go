// Package plugin is deliverylint as a module plugin of golangci-lint v2. docs/linter/ci.md shows how
// to build it in and turn it on.
//
// Its settings in .golangci.yml are those of .deliverylint.yml, which also applies, and baseline.
// golangci-lint lowercases keys and cuts them at dots, so the plugin reads its part of a YAML
// or JSON file again. In TOML, write the entries of functions, types, messages, tables,
// publishers and topics as lists, in which name takes the place of the key:
//
//	functions = [{name = "(example.com/shop/events.Bus).Publish", kind = "publish"}]
//
// Under golangci-lint run, the plugin analyzes the whole module of the working
// directory, as the command does, and reports each package's share of the findings.
// In any other program, its analyzers see one package at a time.
package plugin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"slices"
	"strings"

	"github.com/golangci/plugin-module-register/register"
	"golang.org/x/tools/go/analysis"

	"github.com/deliverylint/deliverylint/analyzers"
	"github.com/deliverylint/deliverylint/internal/cli/report"
	"github.com/deliverylint/deliverylint/internal/cli/shares"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/run/settings"
)

const linterName = "deliverylint"

// golangci-lint finds module plugins by what their init functions register.
func init() {
	register.Plugin(linterName, New)
}

type plugin struct {
	settings *settings.Settings
	text     []byte // of the settings in .golangci.yml
	baseline string // an absolute file name, or ""
}

// New makes the plugin from its part of .golangci.yml.
func New(conf any) (register.LinterPlugin, error) {
	cat, err := catalog.Builtin()
	if err != nil {
		return nil, fmt.Errorf("deliverylint: %w", err)
	}
	s := settings.New(cat, analyzers.All())
	if err := s.ReadModule(""); err != nil {
		return nil, oneLine(err)
	}
	dir, err := os.Getwd()
	if err != nil {
		return nil, oneLine(err)
	}
	lint := readRun(dir, os.Args[1:])
	text, err := document(conf, lint.pluginSettings())
	if err == nil && text != nil {
		err = s.ReadText(text, part)
	}
	if err != nil {
		return nil, oneLine(err)
	}
	baseline, err := baselineFile(conf, dir, lint)
	if err != nil {
		return nil, oneLine(err)
	}
	return plugin{s, text, baseline}, nil
}

// oneLine is an error in the one line that golangci-lint has for it. Lines of the
// plugin's part are not known.
func oneLine(err error) error {
	text := strings.ReplaceAll(err.Error(), part+":1: ", part+": ")
	return errors.New("deliverylint: " + strings.ReplaceAll(text, "\n", "; "))
}

// GetLoadMode asks for types: what a call means depends on them.
func (plugin) GetLoadMode() string { return register.LoadModeTypesInfo }

// BuildAnalyzers returns the rules.
func (p plugin) BuildAnalyzers() ([]*analysis.Analyzer, error) {
	return p.analyzers(os.Args[1:], os.Stderr)
}

// analyzers returns the rules for a process with the given arguments. Commands other than
// run, and runs of other linters, only list them and should not wait for an analysis.
func (p plugin) analyzers(args []string, stderr io.Writer) ([]*analysis.Analyzer, error) {
	dir, err := os.Getwd()
	if err != nil {
		return nil, oneLine(err)
	}
	if lint := readRun(dir, args); slices.Contains(args, "run") && lint.selectsPlugin() {
		// golangci-lint starts its own timer only after it has built its plugins.
		ctx, cancel := context.WithTimeout(context.Background(), cmp.Or(max(lint.timeout(), 0), math.MaxInt64))
		defer cancel()
		list, err := p.moduleAnalyzers(ctx, dir, lint, stderr)
		switch {
		case ctx.Err() != nil:
			return nil, fmt.Errorf("deliverylint: the analysis exceeded golangci-lint's timeout of %v", lint.timeout())
		case errors.Is(err, shares.ErrSettings), errors.Is(err, shares.ErrUnchecked):
			return nil, oneLine(err)
		case err == nil:
			return list, nil
		}
		fmt.Fprintf(stderr, "%s; analyzing one package at a time, which finds less\n", report.Printable(oneLine(err).Error()))
		if p.baseline != "" {
			fmt.Fprintln(stderr, "deliverylint: the baseline does not apply to such a run")
		}
		return stamped(append(p.settings.Analyzers(), nolintAnalyzer()), stamp(p.settings.Digest())), nil
	}
	return stamped(p.settings.Analyzers(), stamp(p.settings.Digest())), nil
}
