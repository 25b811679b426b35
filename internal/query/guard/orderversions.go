package guard

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file checks that a write stores the version which its guard compares, or the next one.

// neverStores reports whether the delivery copies data from the message, and is known to leave the
// version column as it is.
func (q *orderingQuery) neverStores(column string) bool {
	switch {
	case !q.isVersion(column), !q.copiesMessage(), !q.o.Leaves(column):
		return false
	case heuristic.WriteTimeColumn.Matches(column) && !q.o.Proposed(column).IsOnlyMessage(): // a trigger or the ORM may set it
		return false
	}
	mayStore := func(e *ir.Effect) bool {
		if !paths.IsWrite(e) || isPlainInsert(e) || !e.TableID().Resembles(q.table) {
			return false
		}
		names, all := e.Columns()
		return !all || slices.ContainsFunc(names, func(name string) bool { return sameField(name, column) })
	}
	write := q.chain.Path[len(q.chain.Path)-1]
	return !q.finder.changesOnPath(q.chain.Path, func(t *footprint) bool {
		return slices.ContainsFunc(t.statements, func(at ir.Call) bool { return at != write && at.Node.HasEffect(mayStore) })
	})
}

// checkOperand returns the result for a sound comparison, which must be with the value that the write stores.
func (q *orderingQuery) checkOperand(x inequality) Ordering {
	column, other := x.stored.Field, x.other
	showsAge := q.advances(column) || q.isState(column) || heuristic.DomainTimeColumn.Matches(column)
	switch {
	case q.storesVersion() && !showsAge: // the row has a version, and the guard compares something else
		return unreadComparison(column)
	case other == "" && (x.isStored || q.isState(column)): // states are compared by their ranks
		return provenComparison(column)
	case other == "":
		return unreadComparison(column)
	case !q.isVersion(column), q.isVersion(other): // the operand may be the previous version
		return unreadComparison(column)
	case heuristic.DomainTimeColumn.Matches(other), heuristic.WriteTimeColumn.Matches(other): // or the end of a lease
		return unreadComparison(column)
	}
	return faulty(ComparesOtherValue, column)
}

// doubtEventTime returns a reason if the time that the write stores in column appears to be a property of the
// object in the message. Several events then have the same one:
//
//	apply(sub.Status, sub.Created) // instead of event.Created
func (q *orderingQuery) doubtEventTime(column string) verdict.Reason {
	for _, path := range q.finder.fieldPathsOf(q.newValue(column)) {
		field := lastElement(path)
		datesObject := heuristic.CreationTimeField.Matches(field) && q.isInObject(path)
		if datesObject || heuristic.PeriodBound.Matches(field) && !heuristic.PeriodBound.Matches(column) {
			return verdict.PossibleGuard.With(field + " may describe the object, and not be the time of the event")
		}
	}
	return verdict.Reason{}
}

// doubtCoarseTime returns a reason if column holds the time of the event, and its sender gives that in whole
// seconds. Of two events in one second, the guard then keeps whichever the order of arrival favors.
// Only a webhook has a sender, so such a time is not recognized once it has passed through a queue.
func (q *orderingQuery) doubtCoarseTime(column string) verdict.Reason {
	sender := q.chain.Handler.Sender()
	if !sender.HasCoarseTime {
		return verdict.Reason{}
	}
	fields := q.finder.fieldsOf(q.newValue(column))
	isEventTime := func(field string) bool { return catalog.SameName(field, sender.Time.Fields[0]) }
	if slices.ContainsFunc(fields, isEventTime) || q.isVersion(column) { // such a sender has no other version
		return verdict.PossibleGuard.With("the time of " + sender.Name + "'s events has only whole seconds")
	}
	return verdict.Reason{}
}

// isInObject reports whether a path into the message leaves its envelope, as Body.Order.CreatedAt does.
func (q *orderingQuery) isInObject(path string) bool {
	parents := strings.Split(path, ".")
	parents = parents[:len(parents)-1]
	// Data is the body of a broker's message, but in an event it is the object.
	data := slices.Index(parents, "Data")
	isEventData := data > 0 || data == 0 && q.chain.Handler.Discovery == handlers.ByWebhook
	return isEventData || slicex.Count(parents, heuristic.EnvelopePart.Matches) < len(parents)
}

// otherOperand returns the column or field that c compares with, if the write stores another value in
// the column of c. Otherwise it returns "".
func (q *orderingQuery) otherOperand(c store.Condition) string {
	if c.From == sqltext.FromExcluded && !sameField(c.Ref, c.Name) {
		return c.Ref
	}
	if own := columnIndex(q.o.Set, c.Name); own >= 0 && c.Param > 0 && q.o.Set[own].Param != c.Param {
		for _, other := range slices.Concat(q.o.Set, q.o.Compared) {
			if other.Param == c.Param && other.Name != c.Name {
				return other.Name
			}
		}
	}
	return q.otherField(c.Name, q.chain.Path, c.Value)
}

// otherField is like otherOperand for a value at the end of path. It looks for a function in which
// that and the stored value are two fields of the decoded message.
func (q *orderingQuery) otherField(column string, path []ir.Call, operand *ir.Lineage) string {
	values, write := q.chain.Tracer, q.chain.Path
	for level := 0; level < min(len(path), len(write)) && path[level].Func == write[level].Func; level++ {
		compared, stored := values.InputsAt(path[level:], operand), values.InputsAt(write[level:], q.o.ValueOf(column))
		stored.Rest &^= ir.FromStored // a loaded entity has held the old value too
		if !areDistinct(compared, stored) {
			continue
		}
		whole := &ir.Lineage{Refs: []ir.LineageRef{{Kind: ir.RefParam, Index: compared.Params[0].Index}}}
		if assigned, _ := values.FieldsAt(write[:level+1], whole); len(assigned) == 0 { // otherwise a caller may put one value in both
			return compared.Params[0].Field
		}
	}
	return ""
}

// storesOperand reports whether the write stores in the column of c the value that c compares it with.
func (q *orderingQuery) storesOperand(c store.Condition) bool {
	switch own := columnIndex(q.o.Set, c.Name); {
	case own >= 0 && q.o.Set[own].Commutes() && q.o.Set[own].Ref != "greatest": // it keeps the least or the first version
		return false
	case c.From == sqltext.FromExcluded:
		return sameField(c.Ref, c.Name)
	case own < 0:
	case q.o.Set[own].AddsParams: // SET version = $2 - 10
		return false
	case c.Param > 0 && q.o.Set[own].Param == c.Param:
		return c.From != sqltext.FromExpr || q.o.Set[own].From == sqltext.FromExpr // not in version < f($2)
	}
	return q.stores(c.Name, q.chain.Path, c.Value)
}

// storesSuccessor reports whether the write stores the version after the one that c expects.
func (q *orderingQuery) storesSuccessor(c store.Condition) bool {
	offset := c.Offset
	switch own := columnIndex(q.o.Set, c.Name); {
	case own >= 0 && q.o.Set[own].From == sqltext.FromDelta:
		return q.o.Set[own].Successor
	case c.From == sqltext.FromExcluded:
		return offset == -1 || !sameField(c.Ref, c.Name) && q.isVersion(c.Ref)
	case own >= 0:
		offset -= q.o.Set[own].Offset
	}
	return q.finder.isSuccessor(q.newValue(c.Name), operand{q.chain.Path, c.Value}, offset)
}

// stores is like storesOperand for a value at the end of path.
func (q *orderingQuery) stores(column string, path []ir.Call, value *ir.Lineage) bool {
	return q.finder.exceedsBy(0, q.newValue(column), operand{path, value})
}

// newValue returns what the write stores in column.
func (q *orderingQuery) newValue(column string) operand {
	return operand{q.chain.Path, q.o.ValueOf(column)}
}

// offsetOf returns the constant that x adds to its inputs. ok is false for any other sum.
func (cd *code) offsetOf(x operand) (offset int, ok bool) {
	sums := cd.tracer.SumsAt(x.path, x.value)
	if len(sums) == 1 {
		return sums[0].Offset, sums[0].Offset != 0
	}
	return 0, len(sums) == 0
}

// shareUnit reports whether x and y, which have the same inputs, are known to scale them alike.
func (cd *code) shareUnit(x, y operand) bool {
	scaling := cd.tracer.ScalingAt(x.path, x.value)
	isOneVariable := x.value == y.value
	return scaling == cd.tracer.ScalingAt(y.path, y.value) && (scaling.IsExact() || isOneVariable)
}

// exceedsBy reports whether x is y + n.
func (cd *code) exceedsBy(n int, x, y operand) bool {
	if !cd.shareUnit(x, y) {
		return false
	}
	if slices.Equal(cd.tracer.SumsAt(x.path, x.value), cd.tracer.SumsAt(y.path, y.value)) {
		return n == 0 && cd.carries(x, y)
	}
	offsetX, knowsX := cd.offsetOf(x)
	offsetY, knowsY := cd.offsetOf(y)
	return knowsX && knowsY && offsetX-offsetY == n && cd.carries(x, y)
}

// isSuccessor reports whether next is the version that follows expected + offset.
func (cd *code) isSuccessor(next, expected operand, offset int) bool {
	switch {
	case cd.carries(next, expected):
		return cd.exceedsBy(offset+1, next, expected)
	case !cd.sourcesOf(next).Has(ir.FromMessage): // the row counts its own versions
		return len(cd.tracer.SumsAt(next.path, next.value)) > 0
	}
	// The message may name its predecessor.
	return offset == 0 && heuristic.VersionColumn.Find(cd.fieldsOf(expected)...).OK()
}

// requiresPredecessor reports whether test, an equality at the end of path, requires the stored
// version to be the one before next:
//
//	if e.Version != row.Version+1 { return errGap }
func (cd *code) requiresPredecessor(path []ir.Call, test *ir.Predicate, next operand) bool {
	// The predicate has the union of both sides.
	stored := new(ir.Lineage)
	expected := &ir.Lineage{Sources: test.From.Sources &^ ir.FromStored, MessageFields: test.From.MessageField()}
	for _, r := range test.From.Refs {
		if cd.tracer.At(path, &ir.Lineage{Refs: []ir.LineageRef{r}}).Has(ir.FromStored) {
			stored.AddRef(r)
		} else {
			expected.AddRef(r)
		}
	}
	expected.Scaling = test.From.Scaling
	offset, ok := cd.offsetOf(operand{path, stored})
	return ok && cd.isSuccessor(next, operand{path, expected}, -offset)
}

// MayPassOwnVersion reports whether test, a condition of the write e at the end of path, may accept
// the version that e stores. A correct write stores the bound of a strict inequality, or the successor
// of the version that it expects.
func (cd *code) MayPassOwnVersion(path []ir.Call, e *ir.Effect, test store.Comparison) bool {
	bound := operand{path, test.Value}
	if e.Statement == nil || !cd.sourcesOf(bound).IsOnlyMessage() {
		return false
	}
	return slices.ContainsFunc(e.Statement.Set, func(set sqltext.Column) bool {
		switch next := (operand{path, e.LineageOf(set)}); {
		case set.Name != test.Name:
			return false
		case test.Op == "<":
			return set.Param != test.Param && !cd.exceedsBy(0, next, bound)
		case test.Op == "=" && heuristic.VersionColumn.Matches(test.Name):
			return !cd.isSuccessor(next, bound, test.Offset-set.Offset)
		}
		return test.Op == "<="
	})
}

// storesVersion reports whether the write stores the version or event time of the message. The sender
// then numbers the states of the row, and a test of another column is unlikely to order them.
func (q *orderingQuery) storesVersion() bool {
	return slices.ContainsFunc(q.o.Sets, func(set valueflow.Assignment) bool {
		return set.From.IsOnlyMessage() && heuristic.IsVersionOf(set.Name, q.table.Guess)
	})
}
