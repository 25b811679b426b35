package main

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"text/tabwriter"
)

// printMutant prints the result of the new build, or the diff if no build ran.
func printMutant(w io.Writer, m mutant) {
	if m.Results == nil {
		fmt.Fprintf(w, "== %s: %s\n%s\n", m, m.Note, m.Diff)
		return
	}
	fmt.Fprintf(w, "%s: plain %v, compare %v\n", m, m.Results[0].Plain, m.Results[0].Compare)
}

// printSurvivors lists the new build's wrong results, the most frequent cause first.
func printSurvivors(w io.Writer, mutants []mutant) {
	groups := map[string][]string{}
	for _, m := range mutants {
		r, line := m.Results[0], fmt.Sprintf("%s: %s", m, m.Note)
		if r.Compare != nil {
			line += " (reported by -compare)"
		}
		heading := strings.TrimSuffix(fmt.Sprintf("%s: %s", r.Cause, r.Reasons), ": ")
		if !m.Breaking && len(r.Plain)+len(r.Compare) > 0 {
			heading = "harmless but reported"
		}
		if heading != "" {
			groups[heading] = append(groups[heading], line)
		}
	}
	bySize := func(a, b string) int { return cmp.Or(len(groups[b])-len(groups[a]), cmp.Compare(a, b)) }
	for _, heading := range slices.SortedFunc(maps.Keys(groups), bySize) {
		fmt.Fprintf(w, "\n%d %s\n\t%s\n", len(groups[heading]), heading, strings.Join(groups[heading], "\n\t"))
	}
}

func printTotals(w io.Writer, mutants []mutant, linters []linter) error {
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "\nfamily\tmutants\tplain\tcompare\tcalled safe\tbuild")
	row := func(name string, group []mutant) {
		for i, l := range linters {
			plain := filter(group, func(m mutant) bool { return m.Results[i].Plain != nil })
			compare := filter(group, func(m mutant) bool { return m.Results[i].Compare != nil })
			safe := filter(group, func(m mutant) bool { return m.Results[i].Cause == calledSafe })
			fmt.Fprintf(table, "%s\t%d\t%d\t%d\t%d\t%s\n", name, len(group), len(plain), len(compare), len(safe), l.name)
		}
	}
	for _, f := range families {
		if f == refactor {
			row("all breaking", filter(mutants, func(m mutant) bool { return m.Breaking }))
		}
		row(string(f), filter(mutants, func(m mutant) bool { return m.Family == f }))
	}
	return table.Flush()
}
