package facts

import (
	"go/ast"
	"reflect"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/store"
)

// OnlyUpdatesChildren reports whether w updates one row by its key, and all that some later statements
// of its function do is to store given values in all the rows that refer to that one:
//
//	UPDATE orders SET status = $2 WHERE id = $1
//	UPDATE order_items SET status = $2 WHERE order_id = $1
//
// If the row is missing, so are its children. Skipping those statements then changes nothing, whereas
// skipping an insert would hide its error. A statement that selects some of the children does not
// count, since a newer message may name other ones.
func (w *RowWrite) OnlyUpdatesChildren(later []ast.Stmt) bool {
	own, err := actionsIn(w.Site, w.Site.Call)
	if err != nil || len(own) != 1 || len(later) == 0 || !w.q.isPlainUpdate(own[0]) {
		return false
	}
	parent, key := own[0], store.FilterOf(own[0].effect).Comparisons
	if len(key) != 1 || key[0].Value == nil || !w.q.fixesKey(parent.table(), key) {
		return false // a further condition may fail although the row exists
	}
	isOther := func(a action) bool {
		filter := store.FilterOf(a.effect).Comparisons
		refersToParent := func(foreign sqltext.ForeignKey) bool {
			selects := func(c store.Comparison) bool {
				return c.Op == "=" && c.Bypass == sqltext.NoBypass && slices.Equal(foreign.Columns, []string{c.Name}) && reflect.DeepEqual(c.Value, key[0].Value)
			}
			return ir.TableNamed(foreign.Table).MustBe(parent.table()) && len(filter) == 1 && selects(filter[0])
		}
		return !w.q.isPlainUpdate(a) || a.Func != parent.Func || !slices.ContainsFunc(w.q.Table(a.table()).ForeignKeys, refersToParent)
	}
	actions, err := actionsIn(w.Site, edit.SpanOf(later))
	return err == nil && len(actions) > 0 && !slices.ContainsFunc(actions, isOther)
}

// isPlainUpdate reports whether a is an UPDATE that stores given values in a known table without triggers.
func (p *Program) isPlainUpdate(a action) bool {
	s, table := a.effect.Statement, p.Table(a.table())
	switch {
	case a.kind != writesRows, a.effect.Op != catalog.Update, s == nil, s.Partial:
		return false
	case table == nil, len(table.Triggers) > 0:
		return false
	case len(a.effect.OtherTables()) > 0, s.Rereads, store.FilterOf(a.effect).Unread > 0:
		return false
	}
	isComputed := func(c sqltext.Column) bool {
		return c.From != sqltext.FromParam && c.From != sqltext.FromLiteral && c.From != sqltext.FromNow
	}
	return !slices.ContainsFunc(s.Set, isComputed)
}
