package driver

import (
	"context"
	"fmt"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/run/runner"
)

// view is one module, loaded and linked, for the commands that show what is
// known of it.
type view struct {
	*runner.Module
	opts options
	// targets are the import paths that the patterns name.
	targets map[string]bool
	// crashes are the failures of rules.
	crashes []runner.Problem
}

func newView(opts options, m *runner.Module) *view {
	v := &view{Module: m, opts: opts, targets: map[string]bool{}}
	for _, p := range m.Loaded.Packages {
		if p.Target {
			v.targets[p.Path] = true
		}
	}
	return v
}

// views calls show for each module that the patterns reach.
func views(ctx context.Context, opts options, show func(*view)) ([]runner.Problem, error) {
	var crashes []runner.Problem
	problems, err := runner.Inspect(ctx, opts.Config, opts.Dir, func(m *runner.Module) {
		v := newView(opts, m)
		show(v)
		crashes = append(crashes, v.crashes...)
	})
	return append(problems, crashes...), err
}

// functions are those that stand in the source, in its order, instances of one
// generic function once.
func (v *view) functions(want func(*ir.Func) bool) []*ir.Func {
	var list []*ir.Func
	seen := map[ir.Position]bool{}
	for f := range v.Program.IR.All() {
		if f.Synthetic || f.Pos.Line == 0 || seen[f.Pos] || !want(f) {
			continue
		}
		seen[f.Pos] = true
		list = append(list, f)
	}
	return list
}

// place is file:line as it is printed.
func (v *view) place(pos ir.Position) string {
	paths := v.opts.Paths()
	return fmt.Sprintf("%s:%d", paths.Show(pos.File), pos.Line)
}

// analyze runs the rules, tracing the selected positions if traceAt is not nil.
func (v *view) analyze(traceAt func(ir.Position) bool) *runner.Analysis {
	v.Settings.IncludeOptionalRules()
	a := v.Analyze(traceAt)
	for _, e := range a.Errors {
		v.crashes = append(v.crashes, runner.Problem{Message: e.Message})
	}
	return a
}
