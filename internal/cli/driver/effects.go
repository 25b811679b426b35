package driver

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"go/token"
	"os"
	"regexp"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/run/runner"
)

const effectsUsage = `Usage: deliverylint effects [flags] FILE:LINE | PACKAGE

With FILE:LINE, effects shows why that line is or is not reported: what its calls
do, which paths reach it, and what each rule decided. Include this output when
you report a wrong result.

With a package, it lists what each call does to a database or broker.

  -C, -tags, -test, -all, -enable, -also, -disable, -doubtful, -config:
      see deliverylint lint -h
`

// fileLine is a place that a user asks about; editors add a column.
var fileLine = regexp.MustCompile(`^(.+\.go):(\d+)(:\d+)?:?$`)

// runEffects prints what was seen in a package or at a line.
func runEffects(ctx context.Context, env Env, args []string) (int, error) {
	opts, err := parseView(env, "deliverylint effects", effectsUsage, args, "text")
	switch {
	case err != nil:
		return exitFailed, err
	case len(opts.Patterns) != 1:
		return exitFailed, errors.New("effects takes one package or FILE:LINE")
	}
	if m := fileLine.FindStringSubmatch(opts.Patterns[0]); m != nil {
		line, err := strconv.Atoi(m[2])
		if err != nil {
			return exitFailed, err
		}
		return effectsAt(ctx, env, opts, m[1], line)
	}
	if strings.HasSuffix(opts.Patterns[0], ".go") {
		return exitFailed, fmt.Errorf("%s: effects takes a package or FILE:LINE", opts.Patterns[0])
	}
	problems, err := views(ctx, opts, func(v *view) { v.printEffects(env.Stdout) })
	if err != nil {
		return exitFailed, err
	}
	return complain(env, opts, problems), nil
}

// effectsAt prints what was seen at a line.
func effectsAt(ctx context.Context, env Env, opts options, file string, line int) (int, error) {
	abs := opts.Abs(file)
	source, err := os.ReadFile(abs)
	if err != nil {
		return exitFailed, fmt.Errorf("no file %s", file)
	}
	lines := strings.Split(string(source), "\n")
	if line < 1 || line > len(lines) {
		return exitFailed, fmt.Errorf("%s has %d lines", file, len(lines))
	}
	opts.AnalyzeTests = strings.HasSuffix(file, "_test.go")
	opts.Tests = opts.Tests || opts.AnalyzeTests
	q := &lineQuery{file: abs, line: line}
	var crashes []runner.Problem
	shown := 0
	problems, err := runner.InspectAt(ctx, opts.Config, token.Position{Filename: abs, Line: line}, func(m *runner.Module, service string) {
		if shown++; shown == 1 {
			fmt.Fprintf(env.Stdout, "%s:%d\n    %s\n", opts.Paths().Show(abs), line, strings.TrimSpace(lines[line-1]))
		}
		if service != "" || shown > 1 {
			fmt.Fprintf(env.Stdout, "\nas part of %s:\n", cmp.Or(service, "its own module"))
		}
		v := newView(opts, m)
		q.print(env.Stdout, v)
		crashes = append(crashes, v.crashes...)
	})
	if err != nil {
		return exitFailed, err
	}
	return complain(env, opts, append(problems, crashes...)), nil
}
