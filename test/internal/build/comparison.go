package build

import (
	"os"
	"slices"
	"time"
)

// A ComparisonCost holds the CPU times of a plain run and of -compare HEAD, both without a cache.
type ComparisonCost struct{ Plain, Compared time.Duration }

// Ratio returns the cost of the comparison in plain runs.
func (c ComparisonCost) Ratio() float64 { return c.Compared.Seconds() / c.Plain.Seconds() }

// TimeComparison measures both runs on a copy of m that has a one-line edit.
func (b *Build) TimeComparison(m Module) (c ComparisonCost, err error) {
	dir, err := os.MkdirTemp("", "deliverylint-comparison-")
	if err != nil {
		return c, err
	}
	defer os.RemoveAll(dir)
	copied, err := editedCopy(m, dir)
	if err != nil {
		return c, err
	}
	if c.Plain, err = b.cpuTime(copied); err != nil {
		return c, err
	}
	c.Compared, err = b.cpuTime(copied, "-compare", "HEAD")
	return c, err
}

// cpuTime returns the CPU time of a run with the given flags, whatever it reports.
func (b *Build) cpuTime(m Module, flags ...string) (time.Duration, error) {
	cmd := m.Command(slices.Concat([]string{b.binary, "-timeout", "15m", "-f", "json"}, flags, []string{"./..."})...)
	if err := cmd.Run(); cmd.ProcessState == nil {
		return 0, err
	}
	return cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime(), nil
}
