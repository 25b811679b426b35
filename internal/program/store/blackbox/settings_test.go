package blackbox

import (
	"slices"
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

func TestUnknownTables(t *testing.T) {
	p := enginetest.BuildWith(t, "tables:\n  orders: {version: rev}\n  oders: {version: rev}\n  '*': {version: rev}\n",
		`func F() { db.Exec("DELETE FROM public.orders") }`)
	if got, want := p.Store.UnknownTables(), []catalog.Named{{Name: "oders", Source: "settings:3"}}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
