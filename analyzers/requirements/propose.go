package requirements

import (
	"cmp"
	"go/token"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// A Proposal holds the settings that a user may want to adopt.
type Proposal struct {
	// Requirements are those that the code appears to follow, and guards for the columns of Routes.
	// They are in the order of the settings.
	Requirements []Use
	Routes       []StatusRoute
}

// ProposalFor returns the proposal for a program. Names help to find candidates, since the user confirms them.
func ProposalFor(prog *engine.Result) Proposal {
	c := newChecker(prog)
	routes := c.statusRoutes()
	var proposed []Use
	// propose adds r if it has places, of which at least the given percentage comply.
	propose := func(r catalog.Requirement, percent int) bool {
		u := c.assess(r).use()
		ok := len(u.Sites) > 0 && 100*u.Complying >= percent*len(u.Sites)
		if ok {
			proposed = append(proposed, u)
		}
		return ok
	}
	// A rule about one table needs more evidence, above all if that only shares transactions with the outbox.
	const half, majority, most = 50, 51, 75
	propose(catalog.Requirement{Kind: catalog.NoPoolWrite}, half)
	outboxes := c.candidates(c.asOutbox)
	for _, r := range outboxes {
		if !propose(r, majority) {
			continue
		}
		for _, each := range c.candidates(c.asChange) {
			each.Table, each.Function = r.Table, r.Function
			propose(each, most)
		}
	}
	for _, r := range c.candidates(c.asInbox) {
		propose(r, majority)
	}
	for _, r := range c.candidates(asGuarded) {
		hasTable := func(other catalog.Requirement) bool { return c.IR.Catalog.SameTable(other.Table, r.Table) }
		hasColumn := func(other catalog.Requirement) bool {
			return hasTable(other) && catalog.SameName(other.Column, r.Column)
		}
		switch {
		case slices.ContainsFunc(routes, func(route StatusRoute) bool { return slices.ContainsFunc(route.Columns, hasColumn) }):
			propose(r, 0) // a late request may revert it, above all if nothing guards it yet
		case !slices.ContainsFunc(outboxes, hasTable):
			propose(r, majority)
		}
	}
	propose(catalog.Requirement{Kind: catalog.IdempotentHandlers}, half)
	return Proposal{proposed, routes}
}

// candidates returns the distinct requirements that the writes suggest, sorted.
func (c *checker) candidates(suggest func(w *write, table string) []catalog.Requirement) (list []catalog.Requirement) {
	for _, w := range c.writes {
		for _, r := range suggest(w, cmp.Or(w.tables...)) {
			isKnown := slices.ContainsFunc(list, func(old catalog.Requirement) bool {
				return old == r || c.isOn(w, cmp.Or(old.Table, old.Changed)) && catalog.BareName(old.Column) == catalog.BareName(r.Column)
			})
			if !isKnown {
				r.Table, r.Changed = c.sqlName(r.Table), c.sqlName(r.Changed)
				list = append(list, r)
			}
		}
	}
	slices.SortFunc(list, func(a, b catalog.Requirement) int { return strings.Compare(a.String(), b.String()) })
	return list
}

// sqlName returns the name of the table of a row type, if some write shows it, and otherwise name.
func (c *checker) sqlName(name string) string {
	for _, w := range c.writes {
		if token.IsExported(name) && c.IR.Catalog.SameTable(name, cmp.Or(w.tables...)) {
			name = w.tables[0]
		}
	}
	return name
}

// columnName spells a field such as PaymentStatus as its column.
func columnName(field string) string {
	if name := strings.Join(heuristic.Words(field), "_"); token.IsExported(field) && catalog.SameName(name, field) {
		return name
	}
	return field
}

func (c *checker) asOutbox(w *write, table string) []catalog.Requirement {
	switch entry := last(w.Path).Node.Entry; {
	case c.Recovery.Forwarders().AsOutboxWrite(w.Effect).Kind != catalog.OutboxWrite:
	case entry != nil && entry.Kind == catalog.OutboxWrite: // a library owns the table
		return []catalog.Requirement{{Kind: catalog.InTransaction, Function: entry.Symbol}}
	case table != "":
		return []catalog.Requirement{{Kind: catalog.InTransaction, Table: table}}
	}
	return nil
}

func (c *checker) asInbox(w *write, table string) []catalog.Requirement {
	if c.asOutbox(w, table) != nil || !c.IR.Catalog.InboxTable(table) && !heuristic.InboxTable.Matches(table) {
		return nil
	}
	return []catalog.Requirement{{Kind: catalog.InTransaction, Table: table}}
}

func (c *checker) asChange(w *write, table string) []catalog.Requirement {
	if table == "" || w.Place != paths.Inside || w.Effect.IsAuxiliary() {
		return nil
	}
	if c.asOutbox(w, table) != nil || c.asInbox(w, table) != nil { // it records a message, not a change
		return nil
	}
	return []catalog.Requirement{{Kind: catalog.WithEachChange, Changed: table}}
}

func asGuarded(w *write, table string) (list []catalog.Requirement) {
	u := w.update()
	for _, set := range u.sets {
		isOrdered := slices.ContainsFunc(u.compared, func(c sqltext.Column) bool { return c.Name == set.Name && isSameValue(c, set) })
		isVersion := heuristic.VersionColumn.Matches(set.Name) || isOrdered
		if table == "" || strings.Contains(set.Name, ".") {
			continue
		}
		if heuristic.StateColumn.Matches(set.Name) || isVersion && u.isGuardedBy(set.Name) {
			list = append(list, catalog.Requirement{Kind: catalog.GuardedColumn, Table: table, Column: columnName(set.Name)})
		}
	}
	return list
}
