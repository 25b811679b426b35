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

// This file reads the compound requests of DynamoDB: transactions, batches and PartiQL statements.
// Such a request consists of parts, each a put, update, delete, condition check or statement:
//
//	&dynamodb.TransactWriteItemsInput{TransactItems: []types.TransactWriteItem{
//		{Put: &types.Put{...}},
//		{Update: &types.Update{...}},
//	}}
//
// If all parts are found, the call gets an effect for each, except for the checks. In a transaction,
// each effect also lists the other parts, because a failed condition of one part cancels them all.
// If a part may be missing, the call keeps a single effect for the whole request.

// A partValue is the literal of a part or, during the search, a value that contains parts.
type partValue struct {
	defs.Value
	optional bool // the call may be made without it
}

// compoundEffects returns the effects of the call l. base is the effect that its catalog entry describes.
func (q *queryReader) compoundEffects(base ir.Effect, l link, compound catalog.CompoundRequest) []ir.Effect {
	call, request := q.instructionOf(l.call), l.arg(l.entry.Entity)
	if call == nil || request.SSA == nil {
		return []ir.Effect{base}
	}
	describeCompound(&base, call, compound)
	if q.requestFields(request)[catalog.RequestToken] != nil {
		base.Data.Request.Token = base.Data.Whole.Field(catalog.RequestToken)
	}
	finder := partFinder{queryReader: q, callBlock: call.Block(), seen: map[defs.Value]bool{}}
	if isComplete := finder.collect(partValue{Value: request}); !isComplete || len(finder.parts) == 0 {
		return []ir.Effect{base}
	}
	return q.partEffects(base, finder.parts, compound)
}

// describeCompound records in e what the method and the use of its results say about all parts.
func describeCompound(e *ir.Effect, call ssa.CallInstruction, compound catalog.CompoundRequest) {
	e.Atomic = compound.Atomic
	e.Data.Request = ir.Request{IsPartiQL: compound.PartiQL, Failures: compound.Failures}
	if compound.Failures != "" && call.Value() != nil {
		e.Data.Request.FailuresUse = resultUse(call.Value(), []string{compound.Failures}, map[ssa.Value]bool{})
	}
	if compound.PartiQL {
		// Unless partiQLEffect can read its text, a statement whose results are used is taken for a read.
		e.Statement = &sqltext.Statement{Verb: sqltext.VerbUnknown}
		if !ignoresResults(call) {
			e.Kind = catalog.Read
		}
	}
}

// partEffects returns a completed copy of base for each part that is not a condition check.
func (q *queryReader) partEffects(base ir.Effect, parts []partValue, compound catalog.CompoundRequest) []ir.Effect {
	read := q.itemEffect
	if compound.PartiQL {
		read = q.partiQLEffect
	}
	effects := make([]ir.Effect, len(parts))
	summaries := make([]ir.RequestPart, len(parts))
	for i, part := range parts {
		effects[i], summaries[i] = read(base, part.Value)
		effects[i].Data.Request.Optional = part.optional
	}
	if compound.Atomic {
		for i := range effects {
			effects[i].Data.Request.Beside = slices.Concat(summaries[:i], summaries[i+1:])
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

// A partFinder descends from a request through its lists, maps and wrappers to the parts.
type partFinder struct {
	*queryReader
	callBlock *ssa.BasicBlock // of the call that sends the request
	seen      map[defs.Value]bool
	parts     []partValue
}

// collect adds the parts in v, and reports whether it has found all of them.
func (f *partFinder) collect(v partValue) bool {
	if f.seen[v.Value] {
		return true
	}
	f.seen[v.Value] = true
	contents := f.tracer.Contents(v.Value)
	if !isInSight(contents) {
		f.needsCaller = f.needsCaller || contents.Unbound
		return false
	}
	isConditional := func(m defs.Member) bool { return f.mayBypass(m.Block, f.callBlock) }
	if t := v.SSA.Type(); isRequestPart(t) && !ssax.IsSlice(t) { // v is itself a part
		dependsOnPath := len(contents.Defs) > 1 || slices.ContainsFunc(contents.Members, isConditional)
		for _, def := range contents.Defs {
			if !ssax.IsNil(def.SSA) {
				f.parts = append(f.parts, partValue{Value: def, optional: v.optional || dependsOnPath})
			}
		}
		return true
	}
	for _, m := range contents.Members {
		if !leadsToParts(m.Value.SSA.Type()) {
			continue
		}
		if !f.collect(partValue{Value: m.Value, optional: v.optional || isConditional(m)}) {
			return false
		}
		if m.Value.Shared { // a list in a field may hold the parts of other calls
			return false
		}
	}
	return true
}

// leadsToParts reports whether t is the type of a part or of its wrapper, or a list or map of these.
func leadsToParts(t types.Type) bool {
	if byTable, ok := t.Underlying().(*types.Map); ok {
		t = byTable.Elem()
	}
	return isRequestPart(t) || catalog.RequestPartHolders.Has(ssax.TypeName(t))
}

// isRequestPart reports whether t is the type of a part, or of a list of them.
func isRequestPart(t types.Type) bool {
	_, ok := catalog.RequestParts[ssax.TypeName(t)]
	return ok
}

// itemEffect completes e as the effect of a put, update, delete or check. It also returns the summary
// of the part that the other parts of a transaction get in Request.Beside.
func (q *queryReader) itemEffect(e ir.Effect, part defs.Value) (ir.Effect, ir.RequestPart) {
	e.Op = catalog.RequestParts[ssax.TypeName(part.SSA.Type())]
	e.Data = ir.Operands{Whole: q.lineage(part), InRequest: e.Op != catalog.Delete, Request: e.Data.Request}
	q.readRequest(part, &e.Data)
	item := e.Data.Whole.Field(catalog.RequestItem)
	if e.Op == catalog.Save && !part.In(q.fn) && isUntraced(item) {
		e.Data.Unread = "the item"
	}
	return e, ir.RequestPart{Op: e.Op, Condition: e.Data.Request.Condition, Item: item, Aliases: e.Data.Request.Aliases}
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
	if s.Verb == sqltext.VerbUpdate && !s.Partial && !e.Conditional {
		return e, ir.RequestPart{} // the WHERE clause only selects the item, and counts as no condition
	}
	return e, mayCancel
}

// partiQLParams returns the lineage of each parameter of a statement, or nil unless they are a literal list:
//
//	[]types.AttributeValue{fee, id}
//	attributevalue.MarshalList([]any{fee, id})
func (q *queryReader) partiQLParams(given defs.Value) (params []*ir.Lineage) {
	list := given
	call, _ := ssax.CallOf(list.SSA)
	if call != nil && ssax.CalleeName(&call.Call) == "MarshalList" && len(call.Call.Args) == 1 {
		list = list.With(ssax.Unbox(call.Call.Args[0]))
	}
	values, _ := q.listed(list)
	for _, v := range values {
		params = append(params, q.lineage(v).Flatten())
	}
	return params
}
