package summary

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// DeclaredTable returns the settings that give the table of e a role, or the zero Table.
func (tab *Table) DeclaredTable(e *ir.Effect) catalog.Table {
	for _, name := range e.TableNames() {
		if t := tab.prog.Catalog.Table(name); t.Role != "" {
			return t
		}
	}
	return catalog.Table{}
}

// ApplyRole labels e according to the declared role of its table, which overrides
// any label that names gave it. So does an event type that is named after the table.
func (tab *Table) ApplyRole(e *ir.Effect) {
	if e.Kind != catalog.Write && e.Kind != catalog.Read {
		return
	}
	if e.Auxiliary.Kind == ir.LabelByName && tab.isAnnounced(cmp.Or(e.Table, e.Auxiliary.Match.Name)) {
		e.Auxiliary = ir.Label{IsState: true}
	}
	if storesMessageInInbox(e) {
		e.Auxiliary = ir.Label{}
	}
	if slices.ContainsFunc(e.TableNames(), tab.prog.Catalog.InboxTable) {
		e.Auxiliary = ir.Label{Kind: ir.LabelAnnotated, Reason: "inbox.tables"}
	}
	switch t := tab.DeclaredTable(e); t.Role {
	case catalog.RoleLog, catalog.RoleCache:
		e.Auxiliary = ir.Label{Kind: ir.LabelAnnotated, Reason: t.Reason}
	case catalog.RoleState, catalog.RoleCDC:
		e.Auxiliary = ir.Label{}
	}
}

// storesMessageInInbox reports whether e is labelled only because its table is named like an inbox, and
// inserts the body of a message. The row may be the only copy of that message.
func storesMessageInInbox(e *ir.Effect) bool {
	addsRow := e.Kind == catalog.Write && (e.Op == catalog.Insert || e.Op == catalog.Upsert || e.Op == catalog.Conditional)
	if !addsRow || e.Auxiliary.Kind != ir.LabelByName || !heuristic.StoredInbox.Matches(e.Auxiliary.Match.Name) {
		return false
	}
	columns, _ := e.Columns()
	return slices.ContainsFunc(columns, func(column string) bool {
		column = strings.Join(heuristic.Words(column), "_") // it may be the field of a model
		isNamedLikeBody := heuristic.StoredMessageColumn.Matches(column) && !heuristic.InboxColumn.Matches(column)
		mayTakeBytes := e.Data.HasBytes && column != "" && !describesMessage(column)
		return isNamedLikeBody || mayTakeBytes
	})
}

// describesMessage reports whether a column of an inbox is named like something other than the message itself,
// whose own column may have any name.
func describesMessage(column string) bool {
	return heuristic.InboxColumn.Matches(column) || heuristic.StateColumn.Matches(column) || heuristic.MessageAttribute.Matches(column)
}

// isAnnounced reports whether a table that is named like a log is the subject of an event type.
func (tab *Table) isAnnounced(table string) bool { return tab.logSubjects[heuristic.EntityName(table)] }

// findLogSubjects returns the [heuristic.LogSubject] of the types that functions take or pass on.
func (tab *Table) findLogSubjects() map[string]bool {
	subjects := map[string]bool{}
	add := func(typeName string) {
		if subject := heuristic.LogSubject(typeName); subject != "" {
			subjects[subject] = true
		}
	}
	for _, f := range tab.prog.Funcs {
		for _, param := range f.Params {
			add(param.Type)
		}
		for n := range f.Calls() {
			for _, arg := range n.Args {
				if arg != nil {
					add(arg.Type)
				}
			}
		}
	}
	return subjects
}
