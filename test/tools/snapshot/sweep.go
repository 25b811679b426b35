package main

import (
	"errors"
	"fmt"
	"io"

	"github.com/deliverylint/deliverylint/test/internal/build"
)

// sweep runs each command of a build on each module, and returns the faults. Saved results have no commands.
func sweep(w io.Writer, spec string, modules []build.Module) error {
	b, err := build.Open(spec, "")
	if err != nil || !b.CanRun() {
		return err
	}
	var errs []error
	total, faulty := 0, 0
	for _, m := range modules {
		runs, err := b.Sweep(m, "-timeout", "10m")
		if err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", m.Name(), err))
		}
		total += len(runs)
		for _, run := range runs {
			if len(run.Faults) > 0 {
				faulty++
			}
			for _, fault := range run.Faults {
				errs = append(errs, fmt.Errorf("%s with %s: %s", m.Name(), run.Command, fault))
			}
		}
	}
	fmt.Fprintf(w, "\n%d of %d runs of the commands have an internal error or a finding without a position\n", faulty, total)
	return errors.Join(errs...)
}
