package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/deliverylint/deliverylint/test/internal/build"
)

// This file checks that no large module of a survey costs much more than its size explains. The
// measure is another module on the same machine, so the check does not depend on the machine's speed.

const (
	// minLines is the size above which the cost is checked. A smaller module mostly pays for its dependencies.
	minLines = 50_000
	// maxCost is the allowed CPU time for each line, as a multiple of that of the reference.
	maxCost = 1.5
	// maxComparison is the allowed CPU time of -compare without a cache, in plain runs.
	maxComparison = 2.5
)

// A cost is the CPU time of one run on a module.
type cost struct {
	module string
	lines  int
	cpu    time.Duration
	// comparison is zero if it was not measured, as for saved results.
	comparison build.ComparisonCost
}

func (c cost) perLine() float64 { return c.cpu.Seconds() / float64(c.lines) }

// checkCosts prints the median and worst cost of the large modules, and returns an error for each that
// exceeds maxCost.
func checkCosts(w io.Writer, costs []cost, reference string) error {
	large := slices.DeleteFunc(slices.Clone(costs), func(c cost) bool { return c.lines <= minLines })
	if len(large) == 0 {
		return nil
	}
	i := slices.IndexFunc(large, func(c cost) bool { return c.module == reference })
	if i < 0 {
		return fmt.Errorf("the costs were not checked: add a checkout named %s, or name another large one with -reference", reference)
	}
	unit := large[i].perLine()
	slices.SortStableFunc(large, func(a, b cost) int { return cmp.Compare(a.perLine(), b.perLine()) })
	var errs []error
	for _, c := range large {
		if ratio := c.perLine() / unit; ratio > maxCost {
			errs = append(errs, fmt.Errorf("%s: a line costs %.2f times as much as in %s; at most %.1f is allowed", c.module, ratio, reference, maxCost))
		}
	}
	n := len(large)
	median, worst := (large[(n-1)/2].perLine()+large[n/2].perLine())/2, large[n-1]
	fmt.Fprintf(w, "\nCPU time for each line of %d large modules, as a multiple of %s: median %.2f, worst %.2f (%s)\n",
		n, reference, median/unit, worst.perLine()/unit, worst.module)
	return errors.Join(errs...)
}

// checkComparisons prints the worst cost of -compare, and returns an error for each that exceeds maxComparison.
func checkComparisons(w io.Writer, costs []cost) error {
	measured := slices.DeleteFunc(slices.Clone(costs), func(c cost) bool { return c.comparison.Plain == 0 })
	if len(measured) == 0 {
		return nil
	}
	var errs []error
	for _, c := range measured {
		if ratio := c.comparison.Ratio(); ratio > maxComparison {
			errs = append(errs, fmt.Errorf("%s: -compare costs %.2f plain runs; at most %.1f are allowed", c.module, ratio, maxComparison))
		}
	}
	worst := slices.MaxFunc(measured, func(a, b cost) int { return cmp.Compare(a.comparison.Ratio(), b.comparison.Ratio()) })
	fmt.Fprintf(w, "CPU time of -compare with a one-line edit, in plain runs: worst %.2f (%s)\n", worst.comparison.Ratio(), worst.module)
	return errors.Join(errs...)
}
