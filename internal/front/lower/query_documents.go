package lower

import (
	"cmp"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"
	"honnef.co/go/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

// This file reads the filters and updates that are written as maps, structs or BSON documents.

// operators returns the sorted string constants of a MongoDB document: its
// operators, such as $set, and field names. assigned holds those below $set.
func (q *queryReader) operators(doc defs.Value) (out, assigned []string) {
	operator, outermost := "", 0 // the current top-level operator and its depth
	type part struct {
		v        defs.Value
		operator string
	}
	seen := map[part]bool{}
	var visit func(v defs.Value, isKey bool, depth int)
	visit = func(v defs.Value, isKey bool, depth int) {
		v.SSA = ssax.Unbox(v.SSA)
		if _, literal := v.SSA.(*ssa.Const); literal || isKey {
			if s := q.knownText(v); s != "" && len(s) <= limit.NameLength.Max() {
				if s == "$addFields" {
					s = "$set" // its alias
				}
				out = append(out, s)
				if isOperator(s) && (operator == "" || depth <= outermost) {
					operator, outermost = s, depth
				} else if operator == "$set" {
					assigned = append(assigned, s)
				}
			}
		} else if q.isDocument(v.SSA, depth) && !seen[part{v, operator}] {
			seen[part{v, operator}] = true
			for _, m := range q.members(v) {
				if m.Key.SSA != nil {
					visit(m.Key, true, depth)
				} else if tag := bsonName(v.SSA.Type(), m.Field); isOperator(tag) {
					out, operator, outermost = append(out, tag), tag, depth
				}
				visit(m.Value, m.Field == "Key", depth+1)
			}
		}
	}
	visit(doc, false, 0)
	slices.Sort(out)
	slices.Sort(assigned)
	return slices.Compact(out), slices.Compact(assigned)
}

// isDocument reports whether v, at the given depth of a query, may be part of the
// query's structure rather than data.
func (q *queryReader) isDocument(v ssa.Value, depth int) bool {
	switch v.Type().Underlying().(type) {
	case *types.Basic:
		return false
	case *types.Map, *types.Interface:
		return depth <= 1 || !types.IsInterface(v.Type())
	}
	if load, ok := v.(*ssa.UnOp); ok {
		v = load.X
	}
	_, literal := sliceLiteral(v)
	return literal || allocOf(v) != nil || catalog.IsDocumentType(ssax.QualifiedName(v.Type()))
}

// members returns the members of v, a part of a query. Those of a value from a field
// or global count only if it has a single definition.
func (q *queryReader) members(v defs.Value) []defs.Member {
	r := q.tracer.Contents(v)
	q.needsCaller = q.needsCaller || r.Unbound
	return slices.DeleteFunc(r.Members, func(m defs.Member) bool { return m.Value.Shared && (r.Incomplete || len(r.Defs) > 1) })
}

// mapEntries returns the entries of v if it may be a map.
func (q *queryReader) mapEntries(v defs.Value) []defs.Member {
	switch typeutil.Dereference(ssax.Unbox(v.SSA).Type()).Underlying().(type) {
	case *types.Map, *types.Interface:
		return slices.DeleteFunc(q.members(v), func(m defs.Member) bool { return m.Key.SSA == nil })
	}
	return nil
}

// keysOf returns the names in a structured condition such as bson.M{"_id": id}.
func (q *queryReader) keysOf(v defs.Value) []string {
	out, _ := q.operators(v)
	out = append(out, q.lineage(v).FieldNames()...)
	slices.Sort(out)
	return slices.Compact(out)
}

// fieldTests returns the comparisons of a structured condition. Those under $nor are left out.
func (q *queryReader) fieldTests(v defs.Value, depth int) (tests []ir.FieldTest) {
	if v.SSA = ssax.Unbox(v.SSA); !q.isDocument(v.SSA, 0) || depth > limit.FieldDepth.Max() {
		return nil
	}
	for _, m := range q.entriesOf(v) {
		switch field := q.knownText(m.Key); {
		case field == "$or":
			tests = append(tests, q.alternativeTests(m.Value, depth+1)...)
		case field == "$expr":
			tests = append(tests, q.expressionTests(m.Value)...)
		case field == "$and":
			tests = append(tests, q.fieldTests(m.Value, depth+1)...)
		case field != "" && !isOperator(field):
			tests = append(tests, q.testsOf(field, m.Value)...)
		}
	}
	return tests
}

// alternativeTests is like fieldTests for the list of conditions under $or.
func (q *queryReader) alternativeTests(list defs.Value, depth int) (tests []ir.FieldTest) {
	list.SSA = ssax.Unbox(list.SSA)
	var operands [][]sqltext.Column
	for _, m := range q.members(list) {
		var operand []sqltext.Column
		for _, t := range q.fieldTests(m.Value, depth) {
			tests, operand = append(tests, t), append(operand, t.Column())
		}
		if operand != nil || !slices.Contains(q.keysOf(m.Value), "$exists") { // a missing field has no value to protect
			operands = append(operands, operand)
		}
	}
	for i, c := range sqltext.Or(operands) {
		tests[i].Bypass = c.Bypass
	}
	return tests
}

// testsOf returns the comparisons of a field with v, which is a value or a document of operators.
func (q *queryReader) testsOf(field string, v defs.Value) (tests []ir.FieldTest) {
	names, _ := q.operators(v)
	if !slices.ContainsFunc(names, isOperator) {
		return []ir.FieldTest{{Field: field, Op: "=", Operand: q.lineage(v)}}
	}
	for _, m := range q.entriesOf(v) {
		if q.knownText(m.Key) == "$not" {
			tests = append(tests, q.negatedTests(field, m.Value)...)
		}
		if op := catalog.ComparisonOperators[q.knownText(m.Key)]; op != "" {
			tests = append(tests, ir.FieldTest{Field: field, Op: op, Operand: q.lineage(m.Value)})
		}
	}
	return tests
}

// negatedTests is like testsOf for the operand of $not. It reads only a single comparison.
func (q *queryReader) negatedTests(field string, v defs.Value) []ir.FieldTest {
	if entries := q.entriesOf(v); len(entries) == 1 {
		if op := catalog.ComparisonOperators[q.knownText(entries[0].Key)]; op != "" {
			return []ir.FieldTest{{Field: field, Op: sqltext.Negated(op), Operand: q.lineage(entries[0].Value)}}
		}
	}
	return nil
}

// entriesOf returns the keys and values of a document, which is a map or a list of pairs.
func (q *queryReader) entriesOf(v defs.Value) (entries []defs.Member) {
	var members []defs.Member
	for _, m := range q.members(v) {
		if m.Field == "" && m.Key.SSA == nil {
			members = append(members, q.pairsOf(m.Value)...)
		} else {
			members = append(members, m)
		}
	}
	var key defs.Value
	for _, m := range members {
		switch m.Field {
		case "Key", "Path": // an element of bson.D or a Firestore update, whose value follows
			key = m.Value
			continue
		case "Value":
			m.Key = cmp.Or(m.Key, key) // that of a nested list has its key already
		}
		if m.Key.SSA != nil {
			entries = append(entries, m)
		}
	}
	return entries
}

// withSetFields returns whole, the lineage of the update document doc, with a field for each
// one that $set assigns. A lineage otherwise merges the values of a nested document.
func (q *queryReader) withSetFields(whole *ir.Lineage, doc defs.Value) *ir.Lineage {
	if whole == nil {
		return nil
	}
	whole = whole.Clone()
	for _, operator := range q.entriesOf(doc) {
		if name := q.knownText(operator.Key); name != "$set" && name != "$addFields" {
			continue
		}
		for _, field := range q.entriesOf(operator.Value) {
			name, known := q.constant(field.Key)
			if value := q.lineage(field.Value); known && value != nil {
				whole.AddField("$set", &ir.Lineage{}, 0)
				whole.AddField("$set."+name, value, 0)
			}
		}
	}
	return whole
}

// documentFields returns the fields that the driver stores for v, if that is a struct.
func (q *queryReader) documentFields(v defs.Value) (fields []ir.FieldLineage) {
	t := ssax.Unbox(v.SSA).Type()
	record := ssax.StructOf(t)
	if record == nil {
		return nil
	}
	whole := q.lineage(v)
	for field := range record.Fields() {
		if name := cmp.Or(bsonName(t, field.Name()), strings.ToLower(field.Name())); field.Exported() && name != "-" {
			fields = append(fields, ir.FieldLineage{Name: name, Of: whole.Field(field.Name())})
		}
	}
	return fields
}

// pairsOf returns the members of an element of a list, which may be a list of pairs itself.
func (q *queryReader) pairsOf(element defs.Value) []defs.Member {
	if isPairList(ssax.Unbox(element.SSA).Type()) {
		return q.entriesOf(element)
	}
	return q.members(element)
}

// namedMembers returns the members of a struct, map or document, with any constant key as their Field.
func (q *queryReader) namedMembers(v defs.Value) []defs.Member {
	if !hasNamedEntries(v.SSA.Type()) {
		return q.members(v)
	}
	entries := q.entriesOf(v)
	for i, m := range entries {
		entries[i].Field, _ = q.constant(m.Key)
	}
	return entries
}

// expressionTests returns the comparison in an expression such as {$lt: ["$seq", n]}.
func (q *queryReader) expressionTests(v defs.Value) (tests []ir.FieldTest) {
	for _, m := range q.entriesOf(v) {
		op := catalog.ComparisonOperators[q.knownText(m.Key)]
		if operands, _ := q.listed(m.Value); op != "" && len(operands) == 2 {
			if field, ok := strings.CutPrefix(q.knownText(operands[0]), "$"); ok {
				tests = append(tests, ir.FieldTest{Field: field, Op: op, Operand: q.lineage(operands[1])})
			}
		}
	}
	return tests
}

// updateDocument records in v the operators of doc, which is passed to e.
func (q *queryReader) updateDocument(doc defs.Value, e *catalog.Entry, v *ir.Operands) {
	names, assigned := q.operators(doc)
	if !slices.ContainsFunc(names, isOperator) {
		if e.Inferred { // it may take a plain document too
			return
		}
		v.Unread = "the update document"
	}
	v.Operators, v.Assigned, v.Whole = names, assigned, q.withSetFields(v.Whole, doc)
	for _, m := range q.entriesOf(doc) {
		name, _ := q.constant(m.Key)
		if name == "$set" {
			v.SetFields = q.documentFields(m.Value)
		}
		if !catalog.SettlingOperators.Has(name) {
			v.Unread = cmp.Or(name, "an operator of the update")
		}
		if catalog.AddingOperators.Has(name) || name == "$push" {
			v.Additions = append(v.Additions, ir.Addition{Operator: name, Operand: q.lineage(m.Value), CopiedFrom: q.mapWithEntry(name, m.Value)})
		}
		if slices.ContainsFunc(q.entriesOf(m.Value), func(field defs.Member) bool { return q.hasNewID(field.Key) }) {
			v.Unread = "the name of a field"
		}
	}
}

// mapWithEntry returns the lineage of the map m if v is m[key], and otherwise nil.
func (q *queryReader) mapWithEntry(key string, v defs.Value) *ir.Lineage {
	entry := ssax.Unbox(v.SSA)
	if found, ok := entry.(*ssa.Extract); ok {
		entry = found.Tuple
	}
	if lookup, ok := entry.(*ssa.Lookup); ok && q.knownText(v.With(lookup.Index)) == key {
		return q.lineage(v.With(lookup.X))
	}
	return nil
}

func isOperator(key string) bool { return strings.HasPrefix(key, "$") }

// bsonName returns the name that a tag gives to a field of the struct t, or "".
func bsonName(t types.Type, field string) string {
	name, _, _ := strings.Cut(tagOf(t, field).Get("bson"), ",")
	return name
}

// isPairList reports whether t is a document like bson.D.
func isPairList(t types.Type) bool {
	list, ok := t.Underlying().(*types.Slice)
	return ok && isPair(list.Elem())
}

func isPair(t types.Type) bool {
	return ssax.TypeName(t) == "E" && !ssax.IsSlice(t) && catalog.IsDocumentType(ssax.QualifiedName(t))
}
