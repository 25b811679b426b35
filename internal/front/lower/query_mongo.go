package lower

import (
	"cmp"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// This file reads the calls of the MongoDB driver whose arguments say which writes they make.

// mongoEffects returns the effects of a chain, given the one that its catalog entry describes.
func (q *queryReader) mongoEffects(base ir.Effect, links []link) (effects []ir.Effect) {
	last, collection := links[0], q.collectionOf(links)
	switch last.entry.Symbol.Name {
	case "Indexes":
		base.Table = collection
	case "InsertMany":
		for _, doc := range q.elementsOf(last.arg(1)) {
			if types.IsInterface(doc.SSA.Type()) { // each may have a type of its own
				effects = append(effects, q.withDocument(base, last.entry, catalog.Insert, doc))
			}
		}
	case "BulkWrite":
		base.Table = cmp.Or(collection, base.Table)
		for _, model := range q.elementsOf(last.arg(1)) {
			effects = append(effects, q.modelEffect(base, last.entry, model))
		}
	default:
		if base.Op == catalog.Update || base.Op == catalog.Save {
			q.upsertOption(last, &base.Data)
		}
	}
	if len(effects) == 0 {
		effects = []ir.Effect{base}
	}
	for _, e := range effects {
		if e.Entity != nil {
			e.Entity.Table = collection
		}
	}
	return effects
}

// picksDocument reports whether e changes one document, and its filter names no ID.
func picksDocument(e *catalog.Entry, filter []ir.Clause) bool {
	namesID := func(c ir.Clause) bool { return heuristic.IdentifierColumn.Find(c.Keys...).OK() }
	return e.UsesDocuments() && strings.Contains(e.Symbol.Name, "One") && e.Clause != "" &&
		!slices.ContainsFunc(filter, namesID)
}

// collectionOf returns the name of the collection on which a chain runs, or "".
func (q *queryReader) collectionOf(links []link) (name string) {
	for _, l := range inCatalog(links) {
		if l.entry.Symbol.Name == "Collection" && !l.optional {
			name, _ = q.constant(l.arg(0))
		}
	}
	return name
}

// upsertOption records in v whether the options of the update l let it insert.
func (q *queryReader) upsertOption(l link, v *ir.Operands) {
	options, _ := q.listed(l.arg(3))
	v.Upserts = slices.ContainsFunc(options, func(o defs.Value) bool { return q.isUpsert(q.properties(o)) })
	if v.Upserts && l.entry.Clause == "" { // UpdateByID
		v.Clauses = append(v.Clauses, keyFilter("_id", q.lineage(l.arg(1))))
	}
}

// keyFilter returns the condition that a field has a value.
func keyFilter(field string, value *ir.Lineage) ir.Clause {
	test := ir.FieldTest{Field: field, Op: "=", Operand: value}
	return ir.Clause{Kind: "where", Keys: []string{field}, Tests: []ir.FieldTest{test}, Filter: value}
}

func (q *queryReader) isUpsert(properties map[string]defs.Value) bool {
	v, isSet := properties["Upsert"]
	if !isSet {
		return false
	}
	value, _ := q.constant(v)
	return value != "false"
}

// properties returns the values that a literal or setters give to the fields of a model or option.
func (q *queryReader) properties(v defs.Value) map[string]defs.Value {
	found := map[string]defs.Value{}
	for _, m := range q.tracer.Contents(v).Members {
		found[m.Field] = m.Value
	}
	for _, l := range q.builderCalls(v) {
		if field, ok := strings.CutPrefix(ssax.CalleeName(l.call), "Set"); ok && l.arg(0).SSA != nil {
			found[field] = l.arg(0)
		}
	}
	return found
}

// modelEffect returns the write that one model adds to the bulk write e.
func (q *queryReader) modelEffect(e ir.Effect, entry *catalog.Entry, model defs.Value) ir.Effect {
	p := q.properties(model)
	if p["Model"].SSA != nil && p["Collection"].SSA != nil { // a write of the client
		e.Table, _ = q.constant(p["Collection"])
		e.Hints, model = []string{e.Table}, p["Model"]
		p = q.properties(model)
	}
	switch {
	case e.Op != "", len(q.tracer.Trace(model).Defs) != 1: // the mark of an outbox, or one of several models
		return e
	case p["Document"].SSA != nil:
		e = q.withDocument(e, entry, catalog.Insert, p["Document"])
	case p["Replacement"].SSA != nil:
		e = q.withDocument(e, entry, catalog.Save, p["Replacement"])
	case p["Update"].SSA != nil:
		e = q.withDocument(e, entry, catalog.Update, p["Update"])
		q.updateDocument(p["Update"], entry, &e.Data)
	case strings.Contains(ssax.TypeName(ssax.Unbox(model.SSA).Type()), "Delete"):
		e.Op, e.Data = catalog.Delete, ir.Operands{}
	}
	if filter, ok := p["Filter"]; ok {
		where := ir.Clause{Kind: "where", Filter: q.lineage(filter), Keys: q.keysOf(filter),
			Tests: q.fieldTests(filter, 0)}
		e.Data.Clauses, e.Data.Upserts = []ir.Clause{where}, q.isUpsert(p)
	}
	return e
}

// withDocument returns e as the write of one document.
func (q *queryReader) withDocument(e ir.Effect, entry *catalog.Entry, op catalog.Op, doc defs.Value) ir.Effect {
	e.Op, e.Data, e.Entity = op, ir.Operands{Whole: q.lineage(doc)}, q.describeEntity(doc.SSA, entry, op)
	return e
}

// runsWritingCommand reports whether l is a command or aggregation that changes documents.
func (q *queryReader) runsWritingCommand(l link) bool {
	if name := l.entry.Symbol.Name; !l.entry.UsesDocuments() || name != "RunCommand" && name != "Aggregate" {
		return false
	}
	return slices.ContainsFunc(q.entriesOf(l.arg(1)), func(m defs.Member) bool {
		return catalog.WritingCommands.Has(q.knownText(m.Key))
	})
}
