package driver

import (
	"fmt"
	"io"
	"maps"
	"runtime"
	"slices"
	"time"

	"github.com/deliverylint/deliverylint"
	"github.com/deliverylint/deliverylint/internal/base/phrase"
	"github.com/deliverylint/deliverylint/internal/base/repo"
	"github.com/deliverylint/deliverylint/internal/cli/report"
)

func printStats(w io.Writer, s deliverylint.Stats, sites []deliverylint.Site) {
	fmt.Fprintf(w, "packages analyzed:  %d (%d skipped)\n", s.Packages, s.SkippedPackages)
	fmt.Fprintf(w, "functions analyzed: %d of %d\n", s.Functions, s.Functions+s.SkippedFunctions)
	for _, m := range s.Sizes {
		class := "not large"
		if m.IsLarge {
			class = "large"
		}
		fmt.Fprintf(w, "module size:        %s in %s (%s: the limit is %d)\n", phrase.Count(m.Lines, "line"), report.Printable(m.Module), class, repo.LargeLines)
	}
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
		fmt.Fprintf(w, "given up on:        %s on some paths\n", phrase.Count(len(skipped), "function"))
	}
	for _, l := range s.Limits {
		fmt.Fprintf(w, "limit reached:      %s (%d) in %s\n", l.Name, l.Max, phrase.Abbreviate(l.Functions))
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
