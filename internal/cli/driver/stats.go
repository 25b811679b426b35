package driver

import (
	"fmt"
	"io"
	"maps"
	"runtime"
	"slices"
	"time"

	"github.com/deliverylint/deliverylint"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/run/runner"
)

func printStats(w io.Writer, s deliverylint.Stats, sites []deliverylint.Site) {
	fmt.Fprintf(w, "packages analyzed:  %d (%d skipped)\n", s.Packages, s.SkippedPackages)
	fmt.Fprintf(w, "functions analyzed: %d of %d\n", s.Functions, s.Functions+s.SkippedFunctions)
	byRule := map[string][]deliverylint.Site{}
	for _, r := range sites {
		byRule[r.Rule] = append(byRule[r.Rule], r)
	}
	for _, rule := range slices.Sorted(maps.Keys(byRule)) {
		fmt.Fprintf(w, "%-19s %s\n", rule+":", deliverylint.Count(byRule[rule]))
	}
	skipped := map[string]bool{}
	for _, l := range s.Limits {
		if l.SkipsCode {
			for _, function := range l.Functions {
				skipped[function] = true
			}
		}
	}
	if len(skipped) == 0 {
		fmt.Fprintln(w, "given up on:        no function")
	} else {
		fmt.Fprintf(w, "given up on:        %s on some paths\n", count(len(skipped), "function"))
	}
	for _, l := range s.Limits {
		fmt.Fprintf(w, "limit reached:      %s (%d) in %s\n", l.Name, l.Max, runner.Abbreviate(l.Functions))
	}
	for _, p := range s.Phases {
		fmt.Fprintf(w, "%-19s %s", p.Name+":", p.Took.Round(time.Millisecond))
		if p.CPU > 0 {
			fmt.Fprintf(w, " (%s CPU)", p.CPU.Round(time.Millisecond))
		}
		fmt.Fprintln(w)
	}
	var mem runtime.MemStats
	runtime.ReadMemStats(&mem)
	fmt.Fprintf(w, "memory from system: %d MB\n", mem.Sys>>20)
}

// printVerdicts prints the warnings, unless a JSON report has them. It prints the
// totals with a text report, or to explain a failure of -strict.
func printVerdicts(w io.Writer, opts options, v *deliverylint.Report) {
	open, format := unresolved(v.Sites), opts.outputs.standard()
	if format != "json" {
		printWarnings(w, v.Warnings)
	}
	if format != "text" && format != "" && (!opts.strict || open == 0) {
		return
	}
	if opts.Compare != "" && !opts.strict && !opts.unknown { // the totals are not about the change
		return
	}
	publishes := fmt.Sprintf("%d publishes", v.Publishes)
	if v.Publishes == 1 {
		publishes = "1 publish"
	}
	fmt.Fprintf(w, "%s, %s; sites: %s", publishes, count(v.Handlers, "handler"), deliverylint.Count(v.Sites))
	suppressed := slicex.Count(v.Sites, func(s deliverylint.Site) bool { return s.Suppressed && s.Verdict != deliverylint.VerdictSafe })
	if suppressed > 0 {
		fmt.Fprintf(w, "; %d suppressed", suppressed)
	}
	if open > 0 && opts.strict {
		fmt.Fprintf(w, "; -strict fails on %s", count(open, "unknown site"))
	}
	fmt.Fprintln(w)
	printTriage(w, opts, v)
}

// unresolved counts the unknown sites that are not suppressed.
func unresolved(sites []deliverylint.Site) int {
	return slicex.Count(sites, func(s deliverylint.Site) bool { return s.Verdict == deliverylint.VerdictUnknown && !s.Suppressed })
}
