package blackbox

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/store"
)

// A conditionText resolves every value to one constant.
type conditionText struct {
	store.Resolver
	text string
}

func (c conditionText) Consts(*ir.Lineage) []string { return []string{c.text} }

func (conditionText) Sources(value *ir.Lineage) ir.Sources { return value.Flatten().Sources }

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

// receipt returns an item whose pk comes from the message, and whose id has the given sources.
func receipt(id ir.Sources) *ir.Lineage {
	return &ir.Lineage{Fields: []ir.FieldLineage{
		{Name: "pk", Of: &ir.Lineage{Sources: ir.FromMessage}},
		{Name: "id", Of: &ir.Lineage{Sources: id}},
	}}
}

func TestMayCancelRepeat(t *testing.T) {
	put := ir.RequestPart{Op: catalog.Save, Item: receipt(ir.FromNondeterministic)}
	put.Aliases = []ir.RequestAlias{{Name: "#id", Attribute: "pk"}, {Name: "#k", Attribute: "id"}}
	e := &ir.Effect{Data: ir.Operands{Request: ir.Request{Beside: []ir.RequestPart{put}}}}
	for text, want := range map[string]bool{
		"attribute_exists(pk) AND stock >= :n": true,
		"attribute_exists(pk)":                 false,
		"contains(pending, :id)":               true,
		"attribute_not_exists(#id)":            true,
		"attribute_not_exists(#k)":             false,
		"attribute_not_exists(pk)":             true,
		"attribute_not_exists(id)":             false,
	} {
		if got := store.MayCancelRepeat(e, conditionText{text: text}); got != want {
			t.Errorf("%s: got %t, want %t", text, got, want)
		}
	}
}

func TestClaimsInTransaction(t *testing.T) {
	request := &ir.Lineage{}
	for _, f := range receipt(ir.FromMessage).Fields {
		request.AddField(catalog.RequestItem+"."+f.Name, f.Of, f.At)
	}
	put := &ir.Effect{Op: catalog.Save, Atomic: true, Data: ir.Operands{Whole: request}}
	for text, want := range map[string]bool{"attribute_not_exists(pk)": true, "attribute_not_exists(done)": false} {
		if got := store.ClaimsInTransaction(put, conditionText{text: text}); got != want {
			t.Errorf("%s: got %t, want %t", text, got, want)
		}
	}
}
