package ir

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// A MemoryWrite stores a state, or a value that may have a version, in an entity that outlives its function:
//
//	orders[e.ID].Status = e.Status
//	latest[e.ID] = e
//	order.Status = e.Status // where order is a pointer parameter
type MemoryWrite struct {
	// Map is the location key of the map that holds the entity, and Key the lineage of its key there.
	// If Map is "", the entity is the parameter with the index Param.
	Map   string
	Key   *Lineage
	Param int
	// Owner is the name of the entity's type, or "". Field is "" for a whole entry.
	Owner, Field string
	// IsState reports whether the value is named like a state.
	IsState bool
	Value   *Lineage
	Block   int
	Pos     Position
}

// StoringPackages returns the packages that write to a database. A write that only the name of
// an interface method suggests does not count.
func (p *Program) StoringPackages() (paths []string) {
	for f, n := range p.Calls() {
		if n.HasEffect(func(e *Effect) bool { return e.Kind == catalog.Write && !e.ByName }) {
			paths = append(paths, f.Package)
		}
	}
	return slices.Compact(paths)
}

// StoresData reports whether there is such a package.
func (p *Program) StoresData() bool { return len(p.StoringPackages()) > 0 }
