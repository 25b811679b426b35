package build

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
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

// crash matches the errors of the analysis itself, as opposed to those of loading.
var crash = regexp.MustCompile(`^timed out|^\w+ failed: |analysis failed: |internal error in `)

// IsCrash reports whether an error of a report says that the analysis has failed or timed out.
func IsCrash(message string) bool { return crash.MatchString(message) }

// cpuTime returns the CPU time of a run with the given flags. It fails for a run that has not finished
// its analysis, whose time says nothing. Findings and packages that do not load are no failure.
func (b *Build) cpuTime(m Module, flags ...string) (time.Duration, error) {
	cmd := m.Command(slices.Concat([]string{b.binary, "-timeout", "15m", "-f", "json"}, flags, []string{"./..."})...)
	var stderr strings.Builder
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	var report Report
	if malformed := json.Unmarshal(out, &report); malformed != nil || !cmd.ProcessState.Exited() {
		return 0, fmt.Errorf("%s: %w\n%s", cmd, cmp.Or(err, malformed), &stderr)
	}
	for _, e := range report.Errors {
		if IsCrash(e.Message) {
			return 0, fmt.Errorf("%s: %s", cmd, e.Message)
		}
	}
	return cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime(), nil
}
