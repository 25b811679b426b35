package lower

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file reads the requests of DynamoDB. A transaction or batch has an effect for each of its parts.

// readRequest completes v, whose Whole is the lineage of a request for one item.
func (q *queryReader) readRequest(request defs.Value, v *ir.Operands) {
	v.Whole = q.withItemFields(v.Whole, request)
	r := expressionReader{queryReader: q, out: v}
	fields := q.requestFields(request)
	v.Request.Update = r.expression(fields[catalog.RequestUpdate], v.Whole.Field(catalog.RequestUpdate))
	v.Request.Condition = r.expression(fields[catalog.RequestCondition], v.Whole.Field(catalog.RequestCondition))
	for _, values := range fields[catalog.RequestValues] {
		for _, m := range q.tracer.Contents(values).Members {
			if m.Key.SSA == nil {
				continue
			}
			if placeholder, ok := q.constant(m.Key); ok {
				r.bind(placeholder, m.Value)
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

// withItemFields is like withSetFields for a DynamoDB request whose item is a marshaled struct or a map.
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

func isUntraced(o *ir.Lineage) bool { return o == nil || o.Flatten().Sources.Has(ir.FromUnknown) }

// bind records v as a value of a placeholder.
func (r *expressionReader) bind(placeholder string, v defs.Value) {
	value := ir.RequestValue{Placeholder: placeholder, Of: &ir.Lineage{}, IsSet: r.isSet(v)}
	if value.Of.Add(r.lineage(v).Flatten()); !v.In(r.fn) && isUntraced(value.Of) {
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

// isSet computes RequestValue.IsSet.
func (r *expressionReader) isSet(v defs.Value) ir.Outcome {
	contents := r.tracer.Contents(v)
	if slices.ContainsFunc(contents.Members, func(m defs.Member) bool { return catalog.IsAttributeSet(m.Field) }) {
		return ir.Yes
	}
	for _, def := range contents.Defs {
		call, _ := ssax.CallOf(def.SSA)
		if catalog.IsAttributeSet(ssax.TypeName(def.SSA.Type())) || call != nil && catalog.IsAttributeSet(ssax.CalleeName(&call.Call)) {
			return ir.Yes
		}
	}
	if t := ssax.Unbox(v.SSA).Type(); ssax.IsSlice(t) || ssax.HasMember(t, "MarshalDynamoDBAttributeValue") {
		return ir.Unknown
	}
	return ir.No
}
