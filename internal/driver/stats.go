package driver

import (
	"fmt"
	"io"
	"maps"
	"runtime"
	"slices"
	"time"

	"github.com/deliverylint/deliverylint/internal/limit"
	"github.com/deliverylint/deliverylint/internal/report"
	"github.com/deliverylint/deliverylint/internal/runner"
	"github.com/deliverylint/deliverylint/internal/verdict"
)

func printStats(w io.Writer, s runner.Stats, sites []verdict.Result) {
	fmt.Fprintf(w, "packages analysed:  %d (%d skipped)\n", s.Packages, s.Skipped)
	fmt.Fprintf(w, "functions analysed: %d of %d\n", s.Functions, s.Read)
	byRule := map[string][]verdict.Result{}
	for _, r := range sites {
		byRule[r.Rule] = append(byRule[r.Rule], r)
	}
	for _, rule := range slices.Sorted(maps.Keys(byRule)) {
		fmt.Fprintf(w, "%-19s %s\n", rule+":", verdict.Count(byRule[rule]))
	}
	skipped := map[string]bool{}
	for _, hit := range s.Limits {
		if hit.Limit.Impact() == limit.SkipsCode {
			skipped[hit.Function] = true
		}
	}
	if len(skipped) == 0 {
		fmt.Fprintln(w, "given up on:        no function")
	} else {
		fmt.Fprintf(w, "given up on:        %s on some paths\n", count(len(skipped), "function"))
	}
	for _, l := range limit.All() {
		if where := s.LimitSummary(l); where != "" {
			fmt.Fprintf(w, "limit reached:      %s (%d) in %s\n", l, l.Max(), where)
		}
	}
	for _, p := range s.Phases {
		fmt.Fprintf(w, "%-19s %s\n", p.Name+":", p.Took.Round(time.Millisecond))
	}
	var mem runtime.MemStats
	runtime.ReadMemStats(&mem)
	fmt.Fprintf(w, "memory from system: %d MB\n", mem.Sys>>20)
}

// printVerdicts prints the warnings about coverage and the totals. A JSON report
// has both, so they are then printed only to explain a failure of -strict.
func printVerdicts(w io.Writer, opts options, v report.Verdicts) {
	open, format := unresolved(v.Sites), opts.outputs.standard()
	if format == "json" && !(opts.strict && open > 0) {
		return
	}
	for _, warning := range v.Warnings {
		fmt.Fprintln(w, "warning:", report.Printable(warning))
	}
	publishes := fmt.Sprintf("%d publishes", v.Publishes)
	if v.Publishes == 1 {
		publishes = "1 publish"
	}
	fmt.Fprintf(w, "%s, %s; sites: %s", publishes, count(v.Handlers, "handler"), verdict.Count(v.Sites))
	suppressed := 0
	for _, r := range v.Sites {
		if r.Suppressed && r.Verdict != verdict.Safe {
			suppressed++
		}
	}
	if suppressed > 0 {
		fmt.Fprintf(w, "; %d suppressed", suppressed)
	}
	if open > 0 && opts.strict {
		fmt.Fprintf(w, "; -strict fails on %s", count(open, "unknown site"))
	}
	if open > 0 && !opts.unknown {
		fmt.Fprint(w, " (-unknown shows why)")
	}
	fmt.Fprintln(w)
}

// unresolved counts the unknown sites that are not suppressed.
func unresolved(sites []verdict.Result) int {
	n := 0
	for _, r := range sites {
		if r.Verdict == verdict.Unknown && !r.Suppressed {
			n++
		}
	}
	return n
}
