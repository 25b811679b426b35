package lower

import (
	"go/types"
	"iter"
	"slices"

	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file reads a DynamoDB request for one item: the item, the update and condition expressions,
// and the values of the placeholders in those expressions.
//
//	&dynamodb.UpdateItemInput{
//		UpdateExpression:          aws.String("ADD total :n"),
//		ExpressionAttributeValues: map[string]types.AttributeValue{":n": amount},
//	}

// readRequest fills in v.Request, and adds the attributes of the item to v.Whole.
// The caller must have set v.Whole to the lineage of the request.
func (q *queryReader) readRequest(request defs.Value, v *ir.Operands) {
	v.Whole = q.withItemFields(v.Whole, request)
	r := expressionReader{queryReader: q, out: v}
	fields := q.requestFields(request)
	v.Request.Update = r.expression(fields[catalog.RequestUpdate], v.Whole.Field(catalog.RequestUpdate))
	v.Request.Condition = r.expression(fields[catalog.RequestCondition], v.Whole.Field(catalog.RequestCondition))
	for _, values := range fields[catalog.RequestValues] {
		for placeholder, value := range q.namedEntries(values) {
			r.bind(placeholder, value)
		}
	}
	for _, names := range fields[catalog.RequestNames] {
		for name, value := range q.namedEntries(names) {
			if attribute, ok := q.constant(value); ok {
				v.Request.Aliases = append(v.Request.Aliases, ir.RequestAlias{Name: name, Attribute: attribute})
			}
		}
	}
}

// namedEntries yields those entries of the map v whose keys are constant.
func (q *queryReader) namedEntries(v defs.Value) iter.Seq2[string, defs.Value] {
	return func(yield func(string, defs.Value) bool) {
		for _, m := range q.tracer.Contents(v).Members {
			if m.Key.SSA == nil {
				continue
			}
			if name, ok := q.constant(m.Key); ok && !yield(name, m.Value) {
				return
			}
		}
	}
}

// requestFields returns the values that each field of a request is given.
func (q *queryReader) requestFields(request defs.Value) map[string][]defs.Value {
	fields := map[string][]defs.Value{}
	for _, m := range q.tracer.Contents(request).Members {
		fields[m.Field] = append(fields[m.Field], m.Value)
	}
	return fields
}

// withItemFields returns whole, the lineage of the request, with a field such as "Item.total" for each
// attribute of the item. A lineage otherwise merges the values of a nested struct or map.
func (q *queryReader) withItemFields(whole *ir.Lineage, request defs.Value) *ir.Lineage {
	for _, m := range q.tracer.Contents(request).Members {
		if m.Field != catalog.RequestItem {
			continue
		}
		if item := q.lineage(m.Value); item != nil && whole != nil {
			whole = whole.Clone()
			for _, f := range item.Fields {
				whole.AddField(m.Field+"."+f.Name, f.Of, f.At)
			}
		}
	}
	return whole
}

// isUntraced reports whether the origin of a value, or of a part of it, is unknown.
func isUntraced(lineage *ir.Lineage) bool {
	return lineage == nil || lineage.Flatten().Sources.Has(ir.FromUnknown)
}

// bind records v as a value of a placeholder. If the placeholder has a value already, the lineages are
// merged, and the result is unknown (nil) if either is. The first value decides whether it is a set.
func (r *expressionReader) bind(placeholder string, v defs.Value) {
	value := ir.RequestValue{Placeholder: placeholder, Of: &ir.Lineage{}, IsSet: r.isSet(v)}
	value.Of.Add(r.lineage(v).Flatten())
	if !v.In(r.fn) && isUntraced(value.Of) {
		value.Of = nil
	}
	values := r.out.Request.Values
	switch i := slices.IndexFunc(values, func(x ir.RequestValue) bool { return x.Placeholder == placeholder }); {
	case i < 0:
		r.out.Request.Values = append(values, value)
	case value.Of == nil || values[i].Of == nil:
		values[i].Of = nil
	default:
		values[i].Of.Add(value.Of)
	}
}

// isSet returns Yes if v is seen to be a DynamoDB set, and No if it is seen to be a number.
// ADD accepts only these, and is idempotent only for a set.
func (r *expressionReader) isSet(v defs.Value) ir.Outcome {
	contents := r.tracer.Contents(v)
	var makers []string // the fields, types and methods by which v is made
	for _, m := range contents.Members {
		makers = append(makers, m.Field) // &dynamodb.AttributeValue{SS: tags}
	}
	marshaled := []defs.Value{v} // expression.Value(amount)
	for _, def := range contents.Defs {
		makers = append(makers, ssax.TypeName(def.SSA.Type())) // &types.AttributeValueMemberSS{Value: tags}
		if call, _ := ssax.CallOf(def.SSA); call != nil {
			name := ssax.CalleeName(&call.Call)
			makers = append(makers, name) // value.SetSS(tags)
			if name == "Marshal" && len(call.Call.Args) == 1 {
				marshaled = append(marshaled, def.With(call.Call.Args[0])) // attributevalue.Marshal(amount)
			}
		}
	}
	switch {
	case slices.ContainsFunc(makers, catalog.IsAttributeSet):
		return ir.Yes
	case slices.ContainsFunc(makers, catalog.AttributeNumbers.Has), slices.ContainsFunc(marshaled, r.marshalsAsNumber):
		return ir.No
	}
	return ir.Unknown
}

// marshalsAsNumber reports whether the interface value v is seen to hold a number without a marshaler of its own.
func (r *expressionReader) marshalsAsNumber(v defs.Value) bool {
	isNumber := func(box defs.Value) bool {
		t := ssax.Unbox(box.SSA).Type()
		if pointer, ok := t.(*types.Pointer); ok {
			t = pointer.Elem()
		}
		basic, ok := t.Underlying().(*types.Basic)
		return ok && basic.Info()&types.IsNumeric != 0 && !ssax.HasMember(t, "MarshalDynamoDBAttributeValue")
	}
	return isNumber(v) || slices.ContainsFunc(r.tracer.Boxes(v).Defs, isNumber)
}
