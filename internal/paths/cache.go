package paths

import "github.com/deliverylint/deliverylint/internal/ir"

// A codeCache memoizes properties of the code that do not depend on a path.
type codeCache struct {
	live         map[string][]map[ir.Key]bool
	ignoresError map[*ir.Node]bool
	statements   map[statementKey][]ir.Effect
}

func newCodeCache() codeCache {
	return codeCache{
		live:         map[string][]map[ir.Key]bool{},
		ignoresError: map[*ir.Node]bool{},
		statements:   map[statementKey][]ir.Effect{},
	}
}
