package settings

import (
	"github.com/deliverylint/deliverylint/analyzers"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// Schema is the JSON Schema of the user's file.
func Schema(rules []analyzers.Rule) ([]byte, error) {
	names := Names(rules)
	for _, r := range rules {
		names = append(names, r.Name+wildcard)
	}
	return catalog.Schema(names)
}
