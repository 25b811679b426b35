package requirements

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// checkColumn requires each update of a column to depend on the stored row, whoever runs it.
func (c *checker) checkColumn(r catalog.Requirement) (places []place) {
	for _, w := range c.writes {
		if c.isOn(w, r.Table) && w.update().assigns(r.Column) != ir.No {
			p := w.at(w.statement(), c.checkUpdate(r, w))
			p.cause = w.statement().Node.Pos.Start().String()
			places = append(places, p)
		}
	}
	return blameCallers(places)
}

var faults = map[guard.OrderFaultKind]string{
	guard.RejectsNewer:     "a comparison that rejects the newer value",
	guard.ComparesArrival:  "a comparison with the time of arrival",
	guard.ComparesOtherRow: "a test of another row",
	guard.ComparesUnlocked: "a test without a lock",
	guard.AdmitsLaterState: "a test that admits a later state",
}

func (c *checker) checkUpdate(r catalog.Requirement, w *write) verdict.Reason {
	unguarded := func(how string) verdict.Reason {
		return violation(fmt.Sprintf("%s is written %s: a late or concurrent write replaces newer state", r.Subject(), how))
	}
	u, version := w.update(), c.IR.Catalog.Table(r.Table).Version
	// GREATEST protects only its own column, so the version must be in a condition.
	isGuarded := u.isGuardedBy(r.Column) || version != "" && u.isConditionalOn(version)
	switch found := c.ordering(r, w); {
	case found.Fault != nil && (!isGuarded || !found.Fault.Pos.IsValid()): // a faulty test in Go does not weaken the condition
		return unguarded("under " + faults[found.Fault.Kind])
	case w.Effect.Incomplete:
		return verdict.DeclaredPartly.Reason()
	case isGuarded, u.advancesWith(found.Reason):
		return met
	case found.Code == verdict.StoredStateCheck, found.Code == verdict.OwnRow, c.followsGuardedUpdate(r, w):
		return met
	case u.partial, u.assigns(r.Column) == ir.Unknown:
		return verdict.SQLUnresolved.Reason()
	case u.set(r.Column).LetsRowDecide(): // the arms of a CASE are not read
		return verdict.PossibleGuard.With("the expression for " + r.Column)
	case found.Code == verdict.UnlockedGuard, found.Code == verdict.PossibleGuard && found.Pos.IsValid():
		return found.Reason
	}
	return unguarded("without a guard")
}

// followsGuardedUpdate reports whether the transaction of w has changed the same row under a guard.
// It then holds the row's lock.
func (c *checker) followsGuardedUpdate(r catalog.Requirement, w *write) bool {
	isPlain := func(w *write) bool {
		u := w.update()
		return w.Place == paths.Inside && u.overwrite != nil && !u.partial && len(u.alternatives) == 0
	}
	return isPlain(w) && slices.ContainsFunc(c.byEntry[w.entry()], func(first *write) bool {
		switch {
		case first.Tx != w.Tx, last(first.Path).Func != last(w.Path).Func:
			return false
		case !c.isOn(first, r.Table), !isPlain(first), !first.update().isGuardedBy(r.Column):
			return false
		}
		return c.guards.RequiresChangeOf(last(first.Path).Node, first.update().overwrite, last(w.Path), w.update().overwrite)
	})
}

// ordering checks the obligations of the guards of w. The tests of its other columns do not count.
func (c *checker) ordering(r catalog.Requirement, w *write) guard.Ordering {
	all := w.update().overwrite
	if all == nil {
		return guard.Ordering{}
	}
	if found := c.guards.OrderingGuard(w.chain, all, w.Effect.TableID()); found.Fault != nil {
		return found
	}
	own := *all
	own.Sets = slices.DeleteFunc(slices.Clone(all.Sets), func(a valueflow.Assignment) bool { return !catalog.SameName(a.Name, r.Column) })
	if len(own.Sets) == 0 {
		return guard.Ordering{}
	}
	return c.guards.OrderingGuard(w.chain, &own, w.Effect.TableID())
}

// advancesWith reports whether proof is about a version of the row that the update only raises.
func (u *update) advancesWith(proof verdict.Reason) bool {
	return proof.Code == verdict.ConditionalWrite && slices.ContainsFunc(u.compared, func(c sqltext.Column) bool {
		return c.Name == proof.Detail && (c.Op == "<" || c.Op == "<=") && u.isConditionalOn(c.Name)
	})
}

// isGuardedBy reports whether the stored value of a column decides whether it is replaced.
func (u *update) isGuardedBy(column string) bool {
	return u.set(column).Commutes() || u.isConditionalOn(column)
}

// isConditionalOn reports whether the stored value of a column decides whether the update takes effect.
func (u *update) isConditionalOn(column string) bool {
	set := u.set(column)
	lacksGuard := func(conditions []sqltext.Column) bool {
		return !slices.ContainsFunc(conditions, func(c sqltext.Column) bool { return catalog.SameName(c.Name, column) && u.restricts(c, set) })
	}
	return !lacksGuard(u.compared) && !slices.ContainsFunc(u.alternatives, lacksGuard)
}

// restricts reports whether the condition c keeps the assignment set from replacing a newer value.
func (u *update) restricts(c, set sqltext.Column) bool {
	switch {
	case c.Op == "is not" && c.From == sqltext.FromNull:
		return false
	case isSameValue(c, set): // <> only stops a duplicate, and > is the wrong way round
		return c.Op == "<" || c.Op == "<="
	case c.From != sqltext.FromParam, u.overwrite == nil:
		return true
	}
	// Separate placeholders are taken for one value, unless their constants differ.
	isNewValue := slices.ContainsFunc(u.overwrite.Sets, func(a valueflow.Assignment) bool {
		return catalog.SameName(a.Name, c.Name) && slices.ContainsFunc(u.overwrite.Conditions(), func(k store.Condition) bool {
			return k.Column == c && k.Operand == a.From && slices.Equal(k.Consts, a.Consts)
		})
	})
	return !isNewValue || !slices.Contains([]string{"<>", ">", ">="}, c.Op)
}

func isSameValue(a, b sqltext.Column) bool {
	isKnown := a.Param > 0 || cmp.Or(a.ParamName, a.Literal, a.Ref) != ""
	a.Name, a.Op, a.Settles = b.Name, b.Op, b.Settles
	return isKnown && a == b
}
