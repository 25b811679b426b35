package main

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"time"

	"github.com/deliverylint/deliverylint/test/internal/build"
)

// A comparison accumulates the differences between two builds.
type comparison struct {
	before, after     *build.Build
	parts             []part
	counts            []lineCounts // parallel to parts
	cpu               map[build.Command]pair[time.Duration]
	compared, unsaved int // modules
}

type lineCounts struct{ same, removed, added int }

type pair[T time.Duration | build.Result] struct{ before, after T }

func newComparison(before, after *build.Build, parts []part) *comparison {
	return &comparison{
		before: before, after: after, parts: parts,
		counts: make([]lineCounts, len(parts)),
		cpu:    map[build.Command]pair[time.Duration]{},
	}
}

// compare prints the differences in m. If the old build is a folder of saved
// results, modules that it lacks are only counted.
func (c *comparison) compare(w io.Writer, m build.Module) error {
	results := map[build.Command]pair[build.Result]{}
	for _, p := range c.parts {
		if _, ok := results[p.command]; ok {
			continue
		}
		before, err := c.before.Run(m, p.command)
		if errors.Is(err, build.ErrNotSaved) {
			c.unsaved++
			return nil
		} else if err != nil {
			return fmt.Errorf("old build: %w", err)
		}
		after, err := c.after.Run(m, p.command)
		if err != nil {
			return fmt.Errorf("new build: %w", err)
		}
		results[p.command] = pair[build.Result]{before, after}
	}
	for i, p := range c.parts {
		before, errBefore := p.lines(results[p.command].before.Output)
		after, errAfter := p.lines(results[p.command].after.Output)
		if err := errors.Join(errBefore, errAfter); err != nil {
			return err
		}
		for n, line := range c.counts[i].diff(before, after) {
			if n == 0 {
				fmt.Fprintf(w, "== %s: %s\n", m.Name(), p.name)
			}
			fmt.Fprintln(w, line)
		}
	}
	for command, r := range results {
		sum := c.cpu[command]
		c.cpu[command] = pair[time.Duration]{sum.before + r.before.CPU, sum.after + r.after.CPU}
	}
	c.compared++
	return nil
}

// diff sorts two lists, counts their lines, and returns those without a
// counterpart in the other list, prefixed with - or +.
func (n *lineCounts) diff(before, after []string) []string {
	slices.Sort(before)
	slices.Sort(after)
	var lines []string
	for len(before)+len(after) > 0 {
		switch {
		case len(after) == 0 || len(before) > 0 && before[0] < after[0]:
			lines, before = append(lines, "- "+before[0]), before[1:]
			n.removed++
		case len(before) == 0 || after[0] < before[0]:
			lines, after = append(lines, "+ "+after[0]), after[1:]
			n.added++
		default:
			before, after = before[1:], after[1:]
			n.same++
		}
	}
	return lines
}

// summarize prints the totals and reports whether the builds differ.
func (c *comparison) summarize(w io.Writer) (differ bool) {
	fmt.Fprintf(w, "modules compared: %d\n", c.compared)
	if c.unsaved > 0 {
		fmt.Fprintf(w, "modules without saved results of the old build: %d\n", c.unsaved)
	}
	for i, n := range c.counts {
		fmt.Fprintf(w, "%s: %d same, %d removed, %d added\n", c.parts[i].name, n.same, n.removed, n.added)
		differ = differ || n.removed+n.added > 0
	}
	for _, command := range slices.Sorted(maps.Keys(c.cpu)) {
		before, after := c.cpu[command].before.Seconds(), c.cpu[command].after.Seconds()
		fmt.Fprintf(w, "CPU time of %s: %.1fs -> %.1fs (%+.1f%%)\n", command, before, after, 100*(after/before-1))
	}
	return differ
}
