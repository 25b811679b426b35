package blackbox

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/program/store"
)

// A conditionText resolves every value to one constant.
type conditionText struct {
	store.Resolver
	text string
}

func (c conditionText) Consts(*ir.Lineage) []string { return []string{c.text} }

func TestHasAlternative(t *testing.T) {
	for text, want := range map[string]bool{
		"attribute_not_exists(order_id)":            false,
		"attribute_not_exists(#or)":                 false,
		"attribute_not_exists(id) OR version <= :v": true,
		"(attribute_not_exists(id))or(ttl < :now)":  true,
	} {
		if got := store.HasAlternative(&ir.Effect{}, conditionText{text: text}); got != want {
			t.Errorf("%s: got %t, want %t", text, got, want)
		}
	}
}
