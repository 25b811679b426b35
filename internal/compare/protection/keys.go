package protection

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/producer"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
)

// This file records what the keys of a flow are made of: those that identify a message, and those that choose its partition.

// A Key describes a value by the fields and constants that it comes from. The zero value is no key.
type Key struct {
	Fields []valueflow.Origin
	Consts []string
	// IsGenerated and IsPartial are those of [valueflow.Origins].
	IsGenerated, IsPartial bool
	// HasFallback reports whether some fields may only stand in for others, rather than be parts of one value.
	HasFallback bool
	// Via holds the functions through which the value passes.
	Via []Call
	// Types lists the types of their parameters and arguments, and Results those of their results.
	Types, Results []string
	// Columns lists all columns of the tables that its fields are read from, as far as the migrations show them.
	Columns []valueflow.Origin
}

// A ColumnKey is the value that a step stores in a column, or looks for in it.
type ColumnKey struct {
	// Column is the normalized Name.
	Column, Name string
	Key
}

// KeyFacts holds the keys of a step.
type KeyFacts struct {
	// Identity is the key by which an insert or claim recognizes a duplicate.
	Identity Key
	// Emptiness says why that key may be empty, or is "". EmptinessOfDo says so of the ID under which a generated inbox runs the step.
	Emptiness, EmptinessOfDo string
	// Handler is the innermost handler that runs such a step. Topics lists its topics, if all are known.
	Handler string
	Topics  []string
	// Partition is the partition key of a publish, or what an outbox row holds for it.
	Partition Key
	// MessageID is the ID by which the broker drops the copies of a publish.
	MessageID MessageID
	// Record holds the columns by which a lookup finds the row of a later insert, or that insert's values for them.
	Record []ColumnKey
	// Window names the column that such a lookup requires to be recent, or is "".
	Window string
}

// setKeys sets the KeyFacts of o, once its sequels are known.
func (b *builder) setKeys(o *occurrence) {
	switch n := last(o.path).Node; {
	case o.Role == publish:
		o.Partition, o.MessageID = b.partitionKeyOf(o.path), b.messageIDOf(o)
	case o.Role == outbox:
		o.Partition = b.keyOfColumns(o, b.partitionColumns(o.Target))
	case o.Role == inbox && o.effect == nil:
		o.Identity = b.keyAt(o.path, n.KeyAccess.Key)
		o.Identity.Consts = sorted(append(o.Identity.Consts, strings.Fields(n.KeyAccess.Text)...))
		o.Emptiness = b.emptinessOf(o.path, n.KeyAccess.Key)
	case o.Role == read && o.Handled:
		b.setRecord(o)
	case o.Verb != verbInsert, o.Auxiliary && !o.isClaim():
	case o.isClaim(), o.Handled && (o.detectsDuplicate() || o.Conflict == sqltext.ConflictNothing):
		values := b.valuesOf(o, b.identifyingColumns(o))
		o.Identity, o.Emptiness = b.keyAt(o.data, values...), b.emptinessOf(o.data, values...)
	}
	if o.Handled && o.Role.isEffect() {
		o.EmptinessOfDo = b.emptinessOfDo(o.path)
	}
	if o.Handled && len(o.Identity.Fields) > 0 {
		for _, c := range o.path {
			if b.IsHandler(c.Func) {
				o.Handler = c.Func.Symbol
			}
		}
		o.Topics = b.topicsOf(o.Handler)
	}
}

// topicsOf returns the topics of a handler, or nil if one of them is not known.
func (x *extractor) topicsOf(handler string) (names []string) {
	for _, topic := range x.Handlers.Topics(handler) {
		name, isConst := topic.Const()
		if !isConst || strings.ContainsAny(name, "*>#") {
			return nil
		}
		names = append(names, name)
	}
	return names
}

// identifyingColumns returns the columns on which a second run of the insert o conflicts.
func (x *extractor) identifyingColumns(o *occurrence) []string {
	if columns := slices.Concat(slices.Concat(o.Keys...), o.effect.Data.ConflictColumns); len(columns) > 0 || o.KeysKnown {
		return columns
	}
	columns, _ := o.effect.Columns()
	return slices.DeleteFunc(columns, func(name string) bool { return !heuristic.MessageIDColumn.Matches(name) })
}

// setRecord relates the lookup o to the inserts into its table that follow.
func (b *builder) setRecord(lookup *occurrence) {
	inserts := slices.DeleteFunc(slices.Clone(b.steps), func(o *occurrence) bool {
		return o.Verb != verbInsert || o.Conflict == sqltext.ConflictUpdate || lookup.Target == "" || o.Target != lookup.Target || !b.leadsTo(lookup, o)
	})
	if len(inserts) == 0 {
		return
	}
	for _, k := range store.FilterOf(lookup.effect).Comparisons {
		switch {
		case k.Bypass != sqltext.NoBypass:
		case isLowerBound(k.Column):
			lookup.Window = k.Name
		case k.Op == "=" && (k.From == sqltext.FromParam || k.From == sqltext.FromLiteral):
			lookup.Record = append(lookup.Record, ColumnKey{normalize(k.Name), k.Name, b.keyAt(lookup.data, operandOf(k.Column, k.Value))})
			for _, o := range inserts {
				if _, isKnown := o.recordOf(normalize(k.Name)); !isKnown {
					o.Record = append(o.Record, ColumnKey{normalize(k.Name), k.Name, b.keyOfColumns(o, []string{k.Name})})
				}
			}
		}
	}
}

func (s *Step) recordOf(column string) (Key, bool) {
	if i := slices.IndexFunc(s.Record, func(k ColumnKey) bool { return k.Column == column }); i >= 0 {
		return s.Record[i].Key, true
	}
	return Key{}, false
}

// operandOf returns the lineage of the value of c, which includes a constant of the SQL text.
func operandOf(c sqltext.Column, value *ir.Lineage) *ir.Lineage {
	if c.From == sqltext.FromLiteral {
		return &ir.Lineage{Sources: ir.FromConst, Consts: []string{c.Literal}}
	}
	return value
}

// keyOfColumns returns the key that the insert o stores in the columns.
func (x *extractor) keyOfColumns(o *occurrence, columns []string) Key {
	return x.keyAt(o.data, x.valuesOf(o, columns)...)
}

func (x *extractor) valuesOf(o *occurrence, columns []string) []*ir.Lineage {
	return slicex.Map(sorted(columns), func(column string) *ir.Lineage { return x.valueOf(o, column) })
}

// valueOf returns the value that the insert o stores in a column, or nil if that is not known.
func (x *extractor) valueOf(o *occurrence, column string) *ir.Lineage {
	e := o.effect
	if s := e.Statement; s != nil {
		i := slices.IndexFunc(s.Set, func(c sqltext.Column) bool { return normalize(c.Name) == normalize(column) })
		if i < 0 || s.Set[i].From != sqltext.FromLiteral && len(e.Data.Params) == 0 { // the arguments are not told apart
			return nil
		}
		return operandOf(s.Set[i], e.LineageOf(s.Set[i]))
	}
	if e.Entity != nil {
		if i := slices.IndexFunc(e.Entity.Columns, func(c ir.EntityColumn) bool { return c.Column == column }); i >= 0 {
			column = e.Entity.Columns[i].Field
		}
	}
	fields, _ := x.values.FieldsAt(o.data, e.Data.Whole)
	if i := slices.IndexFunc(fields, func(a valueflow.Assignment) bool { return heuristic.Normalize(a.Name) == heuristic.Normalize(column) }); i >= 0 {
		return e.Data.Whole.Field(fields[i].Name)
	}
	return nil
}

// partitionKeyOf returns the partition key of the publish at the end of path, unless it has none that takes effect.
func (x *extractor) partitionKeyOf(path []ir.Call) Key {
	n := last(path).Node
	if p := producer.Find(x.Program).At(n); p == nil || n.Client == nil || n.Client.KeyValue == nil || p.Has(catalog.IgnoresKey) {
		return Key{IsPartial: true}
	}
	return x.keyAt(path, n.Client.KeyValue)
}

// partitionColumns returns the columns of an outbox from which its relays take the partition key.
func (x *extractor) partitionColumns(table string) []string {
	return memo.Get(&x.partitionedBy, table, func(table string) (columns []string) {
		for _, r := range x.Recovery.OutboxRelays() {
			if !sameTable(r.Table.Name, table) {
				continue
			}
			for _, send := range r.Deliveries() {
				for _, field := range x.partitionKeyOf(send.Path).Fields {
					if field.IsStored {
						columns = append(columns, field.Path)
					}
				}
			}
		}
		return columns
	})
}

// keyAt returns the key that consists of the values at the end of path.
func (x *extractor) keyAt(path []ir.Call, values ...*ir.Lineage) (k Key) {
	for _, value := range values {
		origins := x.values.OriginsAt(path, value)
		k.addFields(origins)
		k.Consts, k.Via = sorted(append(k.Consts, origins.Consts...)), x.appendPlaces(k.Via, origins.Funcs)
		x.addClues(&k, origins)
	}
	for _, field := range k.Fields {
		k.Columns = append(k.Columns, x.columnsBeside(field)...)
	}
	return k
}

// addFields adds the fields of a part to k, and notes whether the part has anything else.
func (k *Key) addFields(origins valueflow.Origins) {
	for _, field := range origins.Fields {
		if !field.IsStored && catalog.BodyFields.Has(nameOf(field)) { // it holds all the other fields
			k.IsPartial = true
		} else if !slices.Contains(k.Fields, field) {
			k.Fields = append(k.Fields, field)
		}
	}
	k.IsGenerated, k.IsPartial = k.IsGenerated || origins.IsGenerated, k.IsPartial || origins.IsPartial
}

// appendPlaces adds the places of the editable functions that list lacks.
func (x *extractor) appendPlaces(list []Call, funcs []*ir.Func) []Call {
	listed := make(map[Call]bool, len(list)+len(funcs))
	for _, at := range list {
		listed[at] = true
	}
	for _, f := range funcs {
		if at := x.place(f, f.Pos); at.Editable && !listed[at] {
			list, listed[at] = append(list, at), true
		}
	}
	return list
}

// addClues adds what tells a changed key from one whose fields were renamed, or stand in for each other.
func (x *extractor) addClues(k *Key, origins valueflow.Origins) {
	k.HasFallback = k.HasFallback || origins.HasAlternatives
	for _, f := range origins.Funcs {
		k.Types, k.Results = append(k.Types, memo.Get(&x.usedTypes, f, typesUsedBy)...), append(k.Results, f.Results...)
		k.HasFallback = k.HasFallback || len(origins.Fields) > 1 && x.asksIfEmpty(f, origins.Fields)
	}
	k.Types, k.Results = sorted(k.Types), sorted(k.Results)
}

// columnsBeside returns the columns of the table from which field is read, or nil if they are not known.
func (x *extractor) columnsBeside(field valueflow.Origin) (columns []valueflow.Origin) {
	if field.Table == "" {
		return nil
	}
	if table := x.Store.Resolve(ir.TableNamed(field.Table)).Definition; table != nil {
		for _, name := range table.Columns {
			columns = append(columns, valueflow.Origin{Path: name, Table: field.Table, IsStored: true})
		}
	}
	return columns
}

// typesUsedBy returns the types of the parameters of f, and of the arguments that it passes.
func typesUsedBy(f *ir.Func) (names []string) {
	for _, p := range f.Params {
		names = slicex.AppendNew(names, p.Type)
	}
	for n := range f.Calls() {
		for _, arg := range n.Args {
			if arg != nil {
				names = slicex.AppendNew(names, arg.Type)
			}
		}
	}
	return slices.DeleteFunc(names, func(name string) bool { return name == "" })
}

// asksIfEmpty reports whether f tests one of the fields for being empty, as it does to choose a fallback.
func (x *extractor) asksIfEmpty(f *ir.Func, fields []valueflow.Origin) bool {
	isKeyField := func(o valueflow.Origin) bool {
		return slices.ContainsFunc(fields, func(field valueflow.Origin) bool { return nameOf(field) == nameOf(o) })
	}
	testsField := func(b ir.Block) bool {
		test := b.DataTest()
		if test == nil || test.Key.IsTracked() || !isEmptyConst(test.Consts) { // the first is the outcome of a call
			return false
		}
		tested := x.originsTestedIn(f, test.From).Fields
		return slices.ContainsFunc(tested, isKeyField) && !slices.ContainsFunc(tested, func(o valueflow.Origin) bool { return !isKeyField(o) })
	}
	return slices.ContainsFunc(f.Blocks, testsField) || f.Any(func(n *ir.Node) bool { return strings.HasPrefix(n.Static, "cmp.Or") })
}

// A testedValue is the operand of a test in a function.
type testedValue struct {
	f     *ir.Func
	value *ir.Lineage
}

// originsTestedIn returns the origins of a value that f tests, over all callers of f.
func (x *extractor) originsTestedIn(f *ir.Func, value *ir.Lineage) valueflow.Origins {
	return memo.Get(&x.testedOrigins, testedValue{f, value}, func(testedValue) valueflow.Origins {
		return x.values.OriginsAt([]ir.Call{{Func: f}}, value)
	})
}

func isEmptyConst(consts []string) bool {
	return !slices.ContainsFunc(consts, func(c string) bool { return c != "" && c != "0" })
}
