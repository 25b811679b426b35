package protection

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/query/recovery"
)

// This file records which rows of an outbox its relay selects, and in which order.

// A Poll describes the query of a relay.
type Poll struct {
	// Order is nil if the query has none.
	Order    []sqltext.SortKey
	Sequence sequence
	// IsFirstKeyUnset reports whether no write names the column of the first key, so that all rows have its default.
	IsFirstKeyUnset bool
	// Columns lists the normalized columns of all its comparisons.
	Columns []string
	// TableColumns lists those of its table, if the migrations show them.
	TableColumns []string
	// Restrictions are those that can keep a waiting row from ever being selected.
	Restrictions []Restriction
}

// A sequence says whether a poll takes the rows of one key in the order in which they were stored.
type sequence uint8

const (
	unknownSequence sequence = iota
	inSequence
	outOfSequence
)

// A Restriction is a comparison that each selected row must pass.
type Restriction struct {
	Column string
	Kind   restrictionKind
}

type restrictionKind uint8

const (
	cursor       restrictionKind = iota // id > $1, which passes a row that commits late
	pages                               // a cursor that may start anew in each round
	subset                              // topic = $1, while other rows may not exist or have a relay of their own
	attemptLimit                        // attempts < 5
)

// setRelayFacts sets o.Poll and o.Returns, if o is a statement of a relay that sends messages.
func (b *builder) setRelayFacts(o *occurrence) {
	isOwn := func(s recovery.Statement) bool { return includes(o.path, s.Path) }
	for _, r := range b.relaysOn(o.path) {
		if o.effect == nil || !r.SendsMessages() {
			continue
		}
		if slices.ContainsFunc(r.Reads, isOwn) && o.Poll == nil {
			o.Poll = b.pollOf(o)
		}
		if i := slices.IndexFunc(r.Marks(), isOwn); i >= 0 {
			m := r.Marks()[i]
			m.Path, m.Effect = o.data, o.effect // a caller may supply the text
			o.Returns = b.Recovery.StepsOf(r).Returns(m)
		}
	}
}

func (x *extractor) pollOf(o *occurrence) *Poll {
	p := &Poll{Order: orderOf(o.effect), Columns: sorted(o.comparedColumns())}
	if table := x.Store.TableOf(o.effect); table != nil {
		p.TableColumns = table.Columns
	}
	sorts := func(f *ir.Func) bool {
		return f.Any(func(n *ir.Node) bool { return catalog.SortFuncs.Has(ir.WithoutTypeArgs(n.Static)) })
	}
	sortsInGo := func(c ir.Call) bool {
		return sorts(c.Func) || c.Func.Any(func(n *ir.Node) bool { return slices.ContainsFunc(x.guards.Callees(c.Func, n), sorts) })
	}
	if slices.ContainsFunc(o.path, sortsInGo) {
		p.Order = []sqltext.SortKey{{}}
	}
	if call := last(o.path).Node; p.Order == nil && call.Entry != nil && call.Entry.Symbol.Name == "First" { // GORM adds the primary key
		p.Order = []sqltext.SortKey{{}}
	}
	p.Sequence = x.sequenceOf(o, p.Order)
	p.IsFirstKeyUnset = len(p.Order) > 0 && x.keepsDefault(o, p.Order[0].Column)
	for _, k := range store.FilterOf(o.effect).Comparisons {
		failsOnColumn := func(other store.Comparison) sqltext.Match { return matchIf(other.Name != k.Name) }
		if kind, ok := x.restrictionOf(o, k); ok && store.Passes(o.effect, failsOnColumn) == sqltext.Fails {
			p.Restrictions = append(p.Restrictions, Restriction{k.Name, kind})
		}
	}
	return p
}

// orderOf returns the order of the query e. A key without a column stands for what is not known.
func orderOf(e *ir.Effect) []sqltext.SortKey {
	switch s := e.Statement; {
	case s != nil && s.Order != nil:
		return s.Order
	case s != nil && s.Partial, s == nil && e.Kind != catalog.Read:
		return []sqltext.SortKey{{}}
	}
	return e.Data.Order
}

// sequenceOf classifies the order of the poll o by its first key that does more than group the rows.
func (x *extractor) sequenceOf(o *occurrence, order []sqltext.SortKey) sequence {
	table := x.Store.TableOf(o.effect)
	for _, key := range order {
		name, columnType, def := key.Column, "", sqltext.ColumnDef{}
		if table != nil {
			columnType, def = table.Types[name], table.Defs[name]
		}
		isID := heuristic.PrimaryKeyColumn.Matches(name) || heuristic.MessageIDColumn.Matches(name)
		isUpdated := heuristic.WriteTimeColumn.Matches(name) && !heuristic.CreationTimeField.Matches(name)
		grows := def.Generated || heuristic.CreationTimeField.Matches(name) || heuristic.VersionColumn.Matches(name) && !isUpdated
		groups := heuristic.IdentifierColumn.Matches(name) || heuristic.DestinationName.Matches(name)
		hasSortableDefault := def.IsSortableID && !x.isWritten(o, name)
		switch {
		case name == "":
			return unknownSequence
		case key.Descending && (grows || isID):
			return outOfSequence
		case grows:
			return inSequence
		case isID && isText(columnType) && !hasSortableDefault && !x.makesSortableIDs():
			return outOfSequence
		case isID:
			return unknownSequence
		case groups:
		case x.isUpdated(o, name), key.Descending, heuristic.MessageTypeName.Matches(name): // a due time, a priority or a type
			return outOfSequence
		default:
			return unknownSequence
		}
	}
	return outOfSequence
}

func isText(columnType string) bool {
	return columnType == "uuid" || columnType == "text" || strings.Contains(columnType, "char")
}

func (x *extractor) makesSortableIDs() bool {
	return len(x.IR.Select(func(n *ir.Node) bool { return n.Static != "" && catalog.SortableIDs.Has(n.Static) })) > 0
}

// isUpdated reports whether a relay of the poll o may assign a column.
func (x *extractor) isUpdated(o *occurrence, column string) bool {
	assigns := func(m recovery.Statement) bool {
		names, _ := m.Effect.Columns()
		return !m.Inserts() && slices.ContainsFunc(names, func(name string) bool { return normalize(name) == normalize(column) })
	}
	return slices.ContainsFunc(x.relaysOn(o.path), func(r *recovery.Relay) bool { return slices.ContainsFunc(r.Marks(), assigns) })
}

// keepsDefault reports whether a column of the poll o has a constant default, and no write of its table names it.
func (x *extractor) keepsDefault(o *occurrence, column string) bool {
	table := x.Store.TableOf(o.effect)
	return table != nil && table.Defs[column].Default == sqltext.FromLiteral && !x.isWritten(o, column)
}

// isWritten reports whether an insert or update names a column of the table of the poll o.
func (x *extractor) isWritten(o *occurrence, column string) bool {
	sets := func(s recovery.Statement) bool {
		names, _ := s.Effect.Columns()
		return (s.Inserts() || s.Changes()) && slices.ContainsFunc(names, func(name string) bool { return normalize(name) == normalize(column) })
	}
	return slices.ContainsFunc(x.relaysOn(o.path), func(r *recovery.Relay) bool { return len(x.Recovery.StatementsOn(r.Table, sets)) > 0 })
}

// isLowerBound reports whether c requires a column to be above a variable or a time.
func isLowerBound(c sqltext.Column) bool {
	return directionOf(c.Op) == greater && c.From != sqltext.FromLiteral && c.From != sqltext.FromColumnRef
}

// restrictionOf returns the way in which the comparison k of the poll o may leave a row behind, if there is one.
func (x *extractor) restrictionOf(o *occurrence, k store.Comparison) (_ restrictionKind, ok bool) {
	consts := x.constantsOf(o, k)
	isInitial := func(c string) bool { return c == "false" || c == "0" }
	switch d := directionOf(k.Op); {
	case isValueOfField(o.effect, k):
		return 0, false
	case isLowerBound(k.Column) && !x.mayBePosition(o, k): // a lease, an expiry or the attempts that are left
		return 0, false
	case isLowerBound(k.Column) && x.mayStartAnew(o, k):
		return pages, true
	case isLowerBound(k.Column):
		return cursor, true
	case d == -greater:
		return attemptLimit, heuristic.AttemptCounter.Matches(k.Name) && !recovery.IsUpperBound(k.Column)
	case k.From == sqltext.FromNull, slices.ContainsFunc(consts, isInitial): // a new row passes
		return 0, false
	case x.isUpdated(o, k.Name), heuristic.StateColumn.Matches(k.Name): // see Step.Returns
		return 0, false
	}
	return subset, k.From == sqltext.FromParam || k.From == sqltext.FromLiteral
}

// isValueOfField reports whether k names no column, but the constant in a field of a condition:
//
//	db.Where(&Outbox{Status: "pending"})
func isValueOfField(e *ir.Effect, k store.Comparison) bool {
	return k.Implied && slices.ContainsFunc(e.Data.Clauses, func(c ir.Clause) bool {
		fields := c.Filter.FieldNames()
		return len(fields) > 0 && slices.Contains(c.Keys, k.Name) && !slices.Contains(fields, k.Name)
	})
}

// mayBePosition reports whether the lower bound k may be a position in the table, or in the time at which rows were stored.
func (x *extractor) mayBePosition(o *occurrence, k store.Comparison) bool {
	grows := heuristic.PrimaryKeyColumn.Matches(k.Name) || heuristic.CreationTimeField.Matches(k.Name) ||
		heuristic.WriteTimeColumn.Matches(k.Name) || heuristic.VersionColumn.Matches(k.Name)
	isAge := k.From == sqltext.FromParam && (k.Shifted || k.InCall) // now() - created_at > $1
	return !isAge && (grows || x.values.At(o.data, k.Value).Has(ir.FromStored))
}

// mayStartAnew reports whether the lower bound k of the poll o may last only for one pass over the table.
func (x *extractor) mayStartAnew(o *occurrence, k store.Comparison) bool {
	return slices.ContainsFunc(o.path, mayLoopOverPages) || k.From == sqltext.FromParam && x.loopsAround(o.path) > 1
}

// mayLoopOverPages reports whether the innermost loop around c goes on without waiting, or ends on what it has read.
func mayLoopOverPages(c ir.Call) bool {
	f := c.Func
	if !c.Node.InLoop || c.Node.StartsGoroutine() {
		return false
	}
	head := cfg.InnermostLoop(f, f.BlockOf(c.Node))
	isOutside := func(block int) bool { return !cfg.InLoop(f, block, head) }
	endsByResult := func(b ir.Block) bool {
		test := b.DataTest()
		isOfCall := func(r ir.LineageRef) bool {
			return r.Index == c.Node.ID && (r.Kind == ir.RefCall || r.Kind == ir.RefRead)
		}
		return test != nil && !test.TestsError() && slices.ContainsFunc(test.From.Flatten().Refs, isOfCall) &&
			slices.Contains(b.Loops, head) && slices.ContainsFunc(b.Succs, isOutside)
	}
	waits := func(n *ir.Node) bool { return (n.WaitsOnTimer || n.MayWait()) && !isOutside(f.BlockOf(n)) }
	return !f.Any(waits) || slices.ContainsFunc(f.Blocks, endsByResult)
}

// loopsAround counts the loops that repeat the last call of path, up to the first one that lasts.
func (x *extractor) loopsAround(path []ir.Call) (count int) {
	for level, c := range slices.Backward(path) {
		block := c.Func.BlockOf(c.Node)
		if block < 0 {
			continue
		}
		for _, head := range slices.Backward(c.Func.Blocks[block].Loops) {
			if count++; x.isLastingLoop(path[:level+1], head) {
				return count
			}
		}
	}
	return count
}

// isLastingLoop reports whether no outer loop starts a loop in the last function of path anew in each round.
// That is so if it never ends, or if it waits on a timer and does not end on what it has read.
func (x *extractor) isLastingLoop(path []ir.Call, head int) bool {
	f := last(path).Func
	isOutside := func(block int) bool { return !cfg.InLoop(f, block, head) }
	ends := func(b ir.Block) bool {
		return slices.Contains(b.Loops, head) && slices.ContainsFunc(b.Succs, isOutside)
	}
	endsByRows := func(b ir.Block) bool {
		test := b.DataTest()
		return ends(b) && test != nil && !test.TestsError() && x.values.At(path, test.From).Has(ir.FromStored)
	}
	waits := func(n *ir.Node) bool { return n.WaitsOnTimer && !isOutside(f.BlockOf(n)) }
	return !slices.ContainsFunc(f.Blocks, ends) || f.Any(waits) && !slices.ContainsFunc(f.Blocks, endsByRows)
}
