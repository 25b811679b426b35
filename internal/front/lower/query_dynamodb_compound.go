package lower

import (
	"go/types"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

// A requestPart is the literal of a put, update, delete, check or statement.
type requestPart struct {
	defs.Value
	optional bool
}

// compoundEffects returns the effects of the parts of the request of l, given the one that its catalog entry describes.
func (q *queryReader) compoundEffects(base ir.Effect, l link, compound catalog.CompoundRequest) (effects []ir.Effect) {
	call, request := q.instructionOf(l.call), l.arg(l.entry.Entity)
	if call == nil || request.SSA == nil {
		return []ir.Effect{base}
	}
	base.Atomic = compound.Atomic
	base.Data.Request = ir.Request{IsPartiQL: compound.PartiQL, Failures: compound.Failures}
	if compound.Failures != "" && call.Value() != nil {
		base.Data.Request.FailuresUse = resultUse(call.Value(), []string{compound.Failures}, map[ssa.Value]bool{})
	}
	if q.requestFields(request)[catalog.RequestToken] != nil {
		base.Data.Request.Token = base.Data.Whole.Field(catalog.RequestToken)
	}
	if compound.PartiQL { // until its text is read
		base.Statement = &sqltext.Statement{Verb: sqltext.VerbUnknown}
		if !ignoresResults(call) {
			base.Kind = catalog.Read
		}
	}
	parts, isComplete := q.requestParts(requestPart{Value: request}, call.Block(), map[defs.Value]bool{})
	if !isComplete || len(parts) == 0 {
		return []ir.Effect{base}
	}
	read := q.itemEffect
	if compound.PartiQL {
		read = q.partiQLEffect
	}
	var all []ir.RequestPart
	for _, part := range parts {
		e, summary := read(base, part.Value)
		e.Data.Request.Optional = part.optional
		effects, all = append(effects, e), append(all, summary)
	}
	for i := range effects {
		if compound.Atomic {
			effects[i].Data.Request.Beside = slices.Concat(all[:i], all[i+1:])
		}
	}
	isCheck := func(e ir.Effect) bool { return e.Op == "" && e.Statement == nil }
	return slices.DeleteFunc(effects, isCheck)
}

// instructionOf returns the instruction of the function that makes the call c, or nil.
func (q *queryReader) instructionOf(c *ssa.CallCommon) ssa.CallInstruction {
	for call := range ssax.Calls(q.fn) {
		if call.Common() == c {
			return call
		}
	}
	return nil
}

// requestParts returns the parts in v, which is a request, one of its lists or wrappers, or a part, and
// whether these are all. The call is in the block use.
func (q *queryReader) requestParts(v requestPart, use *ssa.BasicBlock, seen map[defs.Value]bool) (parts []requestPart, isComplete bool) {
	if seen[v.Value] {
		return nil, true
	}
	seen[v.Value] = true
	contents := q.tracer.Contents(v.Value)
	if !isInSight(contents) {
		q.needsCaller = q.needsCaller || contents.Unbound
		return nil, false
	}
	if t := v.SSA.Type(); isRequestPart(t) && !ssax.IsSlice(t) {
		varies := len(contents.Defs) > 1 || slices.ContainsFunc(contents.Members, func(m defs.Member) bool { return q.mayBypass(m.Block, use) })
		for _, def := range contents.Defs {
			if !ssax.IsNil(def.SSA) {
				parts = append(parts, requestPart{def, v.optional || varies})
			}
		}
		return parts, true
	}
	for _, m := range contents.Members {
		t := m.Value.SSA.Type()
		if byTable, ok := t.Underlying().(*types.Map); ok {
			t = byTable.Elem()
		}
		if !isRequestPart(t) && !catalog.HoldsRequestParts(ssax.TypeName(t)) {
			continue
		}
		inner, ok := q.requestParts(requestPart{m.Value, v.optional || q.mayBypass(m.Block, use)}, use, seen)
		if !ok || m.Value.Shared { // a list in a field may hold the parts of other calls
			return nil, false
		}
		parts = append(parts, inner...)
	}
	return parts, true
}

// isRequestPart reports whether t is the type of a part, or of a list of them.
func isRequestPart(t types.Type) bool {
	_, ok := catalog.RequestParts[ssax.TypeName(t)]
	return ok
}

// itemEffect returns e as the effect of a part that is no statement, and what that means to the other parts.
func (q *queryReader) itemEffect(e ir.Effect, part defs.Value) (ir.Effect, ir.RequestPart) {
	e.Op = catalog.RequestParts[ssax.TypeName(part.SSA.Type())]
	e.Data = ir.Operands{Whole: q.lineage(part), InRequest: e.Op != catalog.Delete, Request: e.Data.Request}
	q.readRequest(part, &e.Data)
	item := e.Data.Whole.Field(catalog.RequestItem)
	if e.Op == catalog.Save && !part.In(q.fn) && isUntraced(item) {
		e.Data.Unread = "the item"
	}
	return e, ir.RequestPart{Op: e.Op, Condition: e.Data.Request.Condition, Item: item}
}

// partiQLEffect is like itemEffect for a statement. It leaves e as it is if the text is not known.
func (q *queryReader) partiQLEffect(e ir.Effect, part defs.Value) (ir.Effect, ir.RequestPart) {
	mayCancel := ir.RequestPart{Condition: &ir.Lineage{Sources: ir.FromUnknown}}
	fields := q.requestFields(part)
	if len(fields[catalog.RequestStatement]) != 1 {
		return e, mayCancel
	}
	ev := textEvaluator{funcIndex: q.funcIndex, sql: true, memo: map[defs.Value]ir.Text{}}
	s := sqltext.ParsePartiQL(ev.text(fields[catalog.RequestStatement][0]).SQL()...)
	if !s.Writes && s.Verb != sqltext.VerbSelect {
		return e, mayCancel
	}
	classify.Statement(&e, &s, "")
	if values := fields[catalog.RequestParameters]; len(values) == 1 {
		e.Data.Whole = q.lineage(values[0]).Flatten()
		e.Data.Params = q.partiQLParams(values[0])
	}
	if s.Verb == sqltext.VerbUpdate && !s.Partial && !e.Conditional { // it only names its item
		return e, ir.RequestPart{}
	}
	return e, mayCancel
}

// partiQLParams returns the values in a literal list, which may be marshaled, or nil.
func (q *queryReader) partiQLParams(list defs.Value) (params []*ir.Lineage) {
	if call, _ := ssax.CallOf(list.SSA); call != nil && ssax.CalleeName(&call.Call) == "MarshalList" && len(call.Call.Args) == 1 {
		list = list.With(ssax.Unbox(call.Call.Args[0]))
	}
	values, _ := q.listed(list)
	for _, v := range values {
		params = append(params, q.lineage(v).Flatten())
	}
	return params
}
