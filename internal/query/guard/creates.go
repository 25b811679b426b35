package guard

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// CreatesRow is like [store.CreatesRow] for the write e that ends chain. It also counts the save of a
// loaded entity, if that may run although the lookup has found no row:
//
//	db.First(&order, "id = ?", e.ID) // the error is ignored
//	order.ID, order.Status = e.ID, e.Status
//	db.Save(&order)
func (cd *code) CreatesRow(chain *paths.Chain, e *ir.Effect) bool {
	if store.CreatesRow(e, chain) {
		return true
	}
	if !store.SavesByKey(e) {
		return false
	}
	save := step(chain.Path)
	lookups := slices.DeleteFunc(cd.queriesOf(chain, valueflow.ReadOf(e.TableID(), "")), func(query step) bool { return !save.mayFollow(query) })
	requiresRow := func(query step) bool {
		level := ir.Fork(query, save)
		return cd.prog.Outcomes.After(query[level:], missOf(query.node())).Runs(save[level:]) == outcome.Never
	}
	return len(lookups) > 0 && !slices.ContainsFunc(lookups, requiresRow)
}

// missOf returns the outcome of a lookup that finds no row: an error, unless its library is known to return none.
func missOf(lookup *ir.Node) outcome.Outcome {
	if e := lookup.Entry; e != nil {
		if library := catalog.MissingRowOf(e.Symbol.Package); library != nil && !slices.Contains(library.Finders, e.Symbol.Name) {
			return outcome.NoRow
		}
	}
	return outcome.NotFound
}
