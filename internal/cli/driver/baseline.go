package driver

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"io/fs"

	"github.com/deliverylint/deliverylint/internal/base/atomicfile"
	"github.com/deliverylint/deliverylint/internal/base/phrase"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/cli/report"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/run/baseline"
	"github.com/deliverylint/deliverylint/internal/run/runner"
)

// baselineUsage prints the help text of baseline.
func baselineUsage(w io.Writer) {
	fmt.Fprintf(w, `deliverylint baseline records the current findings in a file, so that
deliverylint -baseline FILE reports only new ones.

Usage:
  deliverylint baseline [flags] [packages]

Flags:
  -o file           the baseline file (default %s)
  -prune            remove stale entries and add none
  -q                print only errors
  -C, -tags, -test, -all, -enable, -also, -disable, -doubtful, -config:
      see deliverylint lint -h

Entries do not depend on line numbers. Their state is todo, or accepted with a
reason. Rewriting the file keeps states, reasons, comments and the entries of
code that the run does not read.
`, baseline.FileName)
}

// baselineRun is one run of the command.
type baselineRun struct {
	options
	file  string
	prune bool
}

func runBaseline(ctx context.Context, env Env, args []string) (int, error) {
	var b baselineRun
	set := flag.NewFlagSet("deliverylint baseline", flag.ContinueOnError)
	b.registerReading(set)
	set.StringVar(&b.file, "o", baseline.FileName, "")
	set.BoolVar(&b.prune, "prune", false, "")
	set.BoolVar(&b.quiet, "q", false, "")
	if err := b.parse(env, set, args, baselineUsage); err != nil {
		return exitFailed, err
	}
	problems := env // -q does not hide why the exit code is 2
	if b.quiet {
		env.Stderr = io.Discard
	}
	old, err := b.read()
	if err != nil {
		return exitFailed, err
	}
	if len(old.Entries) > 0 {
		b.Baseline = b.file // its entries decide how file arguments are loaded
	}
	b.Repairs = runner.NoRepairs
	out, err := runner.Analyze(ctx, b.Config)
	if err != nil {
		return exitFailed, err
	}
	if err := b.write(env, old, out); err != nil {
		return exitFailed, err
	}
	return complain(problems, b.options, out.Problems), nil
}

// read reads the file as it is, an empty one where there is none, and tries
// whether it can be written.
func (b *baselineRun) read() (*baseline.File, error) {
	if err := runner.CheckDir(b.Dir); err != nil {
		return nil, err
	}
	old, err := b.ReadBaseline(b.file)
	switch {
	case errors.Is(err, fs.ErrNotExist) && b.prune:
		return nil, fmt.Errorf("-prune: no file %s", b.file)
	case errors.Is(err, fs.ErrNotExist):
		old = &baseline.File{}
	case err != nil:
		return nil, err
	}
	if err := atomicfile.Check(b.Abs(b.file)); err != nil {
		return nil, fmt.Errorf("-o %s: %w", b.file, err)
	}
	return old, nil
}

func (b *baselineRun) write(env Env, old *baseline.File, out *runner.Result) error {
	next, gone := out.UpdateBaseline(b.Config, b.file, old, b.prune)
	printWarnings(env.Stderr, out.Warnings)
	text, err := next.Bytes()
	if err != nil {
		return err
	}
	if err := atomicfile.WriteFile(b.Abs(b.file), text); err != nil {
		return fmt.Errorf("-o %s: %w", b.file, err)
	}
	added := len(next.Entries) - (len(old.Entries) - gone)
	fmt.Fprintf(env.Stderr, "%s: %s (%d new, %d gone)\n", b.file, phrase.Count(len(next.Entries), "finding"), added, gone)
	for _, kept := range slicex.Group(out.KeptForMissingConfig(b.Config, b.file, next), func(e baseline.Entry) string { return e.Config }) {
		fmt.Fprintf(env.Stderr, "note: kept %s that this run does not have, recorded with -config %s, which does not exist; "+
			"if you have renamed that file, correct or delete its config lines in %s, and run again\n",
			phrase.Count(len(kept), "finding"), report.Printable(kept[0].Config), b.file)
	}
	if n := slicex.Count(out.ForBaseline(), finding.IsWithheld); n > 0 && !b.prune {
		fmt.Fprintf(env.Stderr, "note: that includes %s, which only -doubtful show reports\n", phrase.Count(n, "low-confidence finding"))
	}
	return nil
}
