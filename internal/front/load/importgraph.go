package load

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir/cfg"
)

// An ImportGraph holds the direct imports of every package of a program, by import path. Tests are no part of it.
type ImportGraph map[string][]string

// Below returns the packages, and all that they import directly or not.
func (g ImportGraph) Below(paths ...string) []string {
	return slices.Collect(cfg.Reachable(func(path string) []string { return g[path] }, paths...))
}

// Above returns the packages, and all that import one of them directly or not, sorted.
func (g ImportGraph) Above(paths ...string) []string {
	importers := map[string][]string{}
	for path, imports := range g {
		for _, imported := range imports {
			importers[imported] = append(importers[imported], path)
		}
	}
	return slices.Sorted(cfg.Reachable(func(path string) []string { return importers[path] }, paths...))
}
