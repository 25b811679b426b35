package paths

import (
	"iter"
	"strings"
)

// A ServiceIndex groups numbers by the service of a package, so that a search of a
// monorepo need not test the entries of the other services. The zero value is empty.
type ServiceIndex struct {
	// in holds the entries of each internal tree, and within also those of the trees below it.
	in, within map[string][]int
}

// Add adds an entry for pkg.
func (ix *ServiceIndex) Add(pkg string, entry int) {
	if ix.in == nil {
		ix.in, ix.within = map[string][]int{}, map[string][]int{}
	}
	tree := internalTree(pkg)
	ix.in[tree], ix.within[tree] = append(ix.in[tree], entry), append(ix.within[tree], entry)
	for outer := range outerTrees(tree) {
		ix.within[outer] = append(ix.within[outer], entry)
	}
}

// Near returns the entries of the packages for which [SameService] holds with pkg, in
// no particular order.
func (ix ServiceIndex) Near(pkg string) []int {
	tree := internalTree(pkg)
	entries := append([]int(nil), ix.within[tree]...)
	for outer := range outerTrees(tree) {
		entries = append(entries, ix.in[outer]...)
	}
	return entries
}

// outerTrees yields the parent directories of tree, ending with "".
func outerTrees(tree string) iter.Seq[string] {
	return func(yield func(string) bool) {
		for tree != "" {
			if tree = tree[:max(strings.LastIndexByte(tree, '/'), 0)]; !yield(tree) {
				return
			}
		}
	}
}
