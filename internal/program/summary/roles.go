package summary

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// DeclaredTable returns the settings that give the table of e a role, or the zero Table.
func (p *Table) DeclaredTable(e *ir.Effect) catalog.Table {
	for _, name := range e.TableNames() {
		if t := p.prog.Catalog.Table(name); t.Role != "" {
			return t
		}
	}
	return catalog.Table{}
}

// ApplyRole labels e according to the declared role of its table, which overrides
// any label that names gave it.
func (p *Table) ApplyRole(e *ir.Effect) {
	if e.Kind != catalog.Write && e.Kind != catalog.Read {
		return
	}
	if slices.ContainsFunc(e.TableNames(), p.prog.Catalog.InboxTable) {
		e.Auxiliary = ir.Label{Kind: ir.LabelAnnotated, Reason: "inbox.tables"}
	}
	switch t := p.DeclaredTable(e); t.Role {
	case catalog.RoleLog, catalog.RoleCache:
		e.Auxiliary = ir.Label{Kind: ir.LabelAnnotated, Reason: t.Reason}
	case catalog.RoleState, catalog.RoleCDC:
		e.Auxiliary = ir.Label{}
	}
}
