package lower

import (
	"go/token"
	"go/types"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// A branchBuilder describes the data and the calls that branch conditions test.
//
// Its entry point, predicate, takes these steps:
//
//  1. Reduce the condition to a normal form (branch_predicate.go).
//  2. Find the data that it depends on, and the side on which an item was found (branch).
//  3. Find the error, bool or handle that it tests (outcomeBuilder.setSubject).
//  4. Link a comparison with a constant to the other cases of the same value (setCase).
//  5. Find the calls whose results it tests (branch_calls.go).
//
// For step 2, each of these has found an item on its true side:
//
//	if len(rows) > 0 { ... }
//	if _, ok := seen[id]; ok { ... }
//	if err := row.Scan(&x); err == nil { ... }
//
// Where the form does not show the side, as in a bool that a helper returns, it may be either.
// A test for a kind of error shows it only by a name, such as ErrNotFound.
type branchBuilder struct {
	*funcIndex
	deps     *lineageBuilder
	outcomes *outcomeBuilder
	keys     *keyReader
	// cases lists the distinct comparisons with constants, and bySubject groups their branches.
	cases     []caseName
	bySubject map[string][]*ir.Predicate
}

// branch describes the data that p depends on. It returns nil if there is none, as in
// a loop bound.
func (b *branchBuilder) branch(p predicate) *ir.Predicate {
	_, named := types.Unalias(p.x.Type()).(*types.Named)
	switch list := lenOperand(p.x); {
	case p.kind == ir.TestsBool:
		return b.boolBranch(p)
	case p.kind == ir.TestsSuccess:
		return b.errorBranch(p.x, side(p.onTrue))
	case p.kind == ir.TestsErrorKind:
		return b.existenceBranch(p)
	case list != nil && p.k != nil: // len(rows) > 0
		nonEmptyOnTrue := p.op != token.LSS && p.op != token.LEQ
		if p.testsZero() {
			nonEmptyOnTrue = p.onTrue
		}
		return b.newBranch(side(nonEmptyOnTrue), false, list)
	case list != nil, lenOperand(p.y) != nil: // i < len(rows)
		return nil
	case p.testsZero() && p.isEquality() && (!named || ssax.IsNil(p.y)): // the zero of an enumeration is a state
		out := b.newBranch(side(p.onTrue), false, p.x)
		if field, _ := ssax.LoadedField(p.x); out != nil && field == "" {
			out.OfEntity = ssax.StructOf(p.x.Type()) != nil && b.types.isRecord(p.x.Type())
		}
		return out
	}
	out := b.newBranch(ir.SideEither, false, p.x, p.y)
	if out != nil {
		name, _ := ssax.LoadedField(p.x)
		out.Op, out.Topic = p.op.String(), heuristic.TopicField.Matches(name)
		if p.k != nil {
			out.Consts = constLineage(p.k).Consts
			_, isVariable := p.x.(*ssa.UnOp) // a call may return the result of a search or comparison
			out.TestsSign = isVariable && ssax.IsZero(p.k) && (p.op == token.LSS || p.op == token.GEQ)
		}
	}
	return out
}

func (b *branchBuilder) boolBranch(p predicate) *ir.Predicate {
	source := p.x
	if x, ok := source.(*ssa.Extract); ok {
		source = x.Tuple
	}
	if c, ok := source.(*ssa.Call); ok {
		out := b.newBranch(ir.SideEither, !hasBody(c), p.x)
		if out != nil {
			out.ComparesTimes = comparesTimes(c)
			if timeMethod(c) == "Equal" {
				out.Op = predicate{op: token.EQL}.holdsIf(p.onTrue).op.String()
			}
			if c.Call.IsInvoke() {
				out.Call = b.nodeID(c) + 1
			}
		}
		return out
	}
	if source == p.x {
		return b.newBranch(ir.SideEither, false, p.x)
	}
	if lookup, ok := source.(*ssa.Lookup); ok {
		return b.newBranch(side(p.onTrue), true, lookup.X, lookup.Index)
	}
	return nil
}

func comparesTimes(c *ssa.Call) bool { return timeMethod(c) == "After" || timeMethod(c) == "Before" }

// timeMethod returns the method of time.Time that c calls, or "".
func timeMethod(c *ssa.Call) string {
	if s := calleeSymbol(&c.Call); s.Package == "time" && s.Type == "Time" {
		return s.Name
	}
	return ""
}

func (b *branchBuilder) newBranch(found ir.Side, opaque bool, vs ...ssa.Value) *ir.Predicate {
	out := &ir.Lineage{}
	for _, v := range vs {
		out.Add(b.deps.lineage(v).Flatten())
		for _, key := range lookupKeys(v) { // such as the states in a table of transitions
			out.Add(b.deps.lineage(key).Flatten())
		}
	}
	out.Sources &^= ir.FromConst
	if out.IsEmpty() {
		return nil
	}
	return &ir.Predicate{From: out, Found: found, Opaque: opaque}
}

// firstKey returns the [ir.Predicate.LookupKey] of p.
func (b *branchBuilder) firstKey(p predicate) *ir.Lineage {
	keys := append(lookupKeys(p.x), lookupKeys(p.y)...)
	if len(keys) == 0 {
		return nil
	}
	_, isScalar := keys[0].Type().Underlying().(*types.Basic)
	if _, isJoined := keys[0].(*ssa.BinOp); isScalar && !isJoined {
		return b.deps.lineage(keys[0]).Flatten()
	}
	return &ir.Lineage{Sources: ir.FromUnknown}
}

// lookupKeys returns the keys by which v, or an argument of the call v, is looked up in maps.
func lookupKeys(v ssa.Value) (keys []ssa.Value) {
	switch v := v.(type) {
	case *ssa.Extract:
		if l, ok := v.Tuple.(*ssa.Lookup); ok {
			return lookupKeys(l)
		}
	case *ssa.UnOp: // an element of a list that was looked up
		if element, ok := v.X.(*ssa.IndexAddr); ok {
			return lookupKeys(element.X)
		}
	case *ssa.Lookup:
		return append(lookupKeys(v.X), v.Index)
	case *ssa.Call:
		for _, arg := range v.Call.Args {
			if _, isCall := arg.(*ssa.Call); !isCall {
				keys = append(keys, lookupKeys(arg)...)
			}
		}
	}
	return keys
}

func side(onTrue bool) ir.Side {
	if onTrue {
		return ir.SideTrue
	}
	return ir.SideFalse
}

// lenOperand returns x if v is len(x), or nil.
func lenOperand(v ssa.Value) ssa.Value {
	if c, ok := v.(*ssa.Call); ok && ssax.BuiltinName(&c.Call) == "len" {
		return c.Call.Args[0]
	}
	return nil
}

// errorBranch describes a branch on the error of a lookup, which reveals whether
// the item exists.
func (b *branchBuilder) errorBranch(err ssa.Value, found ir.Side) *ir.Predicate {
	if f := ssax.LoadedAddr[*ssa.FieldAddr](err); f != nil { // tx.First(&x).Error
		return b.newBranch(found, true, f.X)
	}
	switch c, index := ssax.CallOf(err); {
	case c == err: // row.Scan(&x)
		return b.newBranch(found, true, ssax.OperandsOf(&c.Call)...)
	case c != nil && index > 0: // item, err := find(id)
		if item := b.deps.call(c, 0).Flatten(); !item.IsEmpty() {
			return &ir.Predicate{From: item, Found: found, Opaque: !hasBody(c)}
		}
	}
	return nil
}

// existenceBranch describes a test for a kind of error, if the name of the sentinel or
// function shows whether an item exists.
func (b *branchBuilder) existenceBranch(p predicate) *ir.Predicate {
	var name string
	if sentinel := ssax.LoadedGlobal(p.y); sentinel != nil {
		name = sentinel.Name()
	} else if p.y == nil {
		name = ssax.CalleeName(&p.call.Call)
	}
	switch {
	case heuristic.NotFoundError.Matches(name):
		return b.errorBranch(p.x, side(!p.onTrue))
	case heuristic.DuplicateError.Matches(name):
		return b.errorBranch(p.x, side(p.onTrue))
	}
	return nil
}

// A caseName identifies a comparison by the names of its operands.
type caseName struct{ subject, constant string }

// setCase recognizes a comparison with a constant, or a test of the concrete type
// of a parameter, and links it to the other cases of the same value.
func (b *branchBuilder) setCase(out *ir.Predicate, p predicate) {
	var name caseName
	param, isParam := p.x.(*ssa.Parameter)
	if isParam && p.kind == ir.TestsBool {
		out.CaseSide, out.Param, out.Equals = ir.Btoi(!p.onTrue), b.paramIndex(param), &ir.Argument{Const: "true", IsConst: true}
	} else if p.isEquality() && p.k != nil && p.k.Value != nil {
		name, out.CaseSide = caseName{b.stableName(p.x), p.k.Value.ExactString()}, ir.Btoi(p.op == token.NEQ)
		if isParam {
			out.Param, out.Equals = b.paramIndex(param), &ir.Argument{Const: ssax.ConstValue(p.k).Name, IsConst: true}
		}
	} else if t := assertionOf(p.x); t != nil && !types.IsInterface(t.AssertedType) {
		if param, ok := t.X.(*ssa.Parameter); ok {
			name, out.CaseSide = caseName{param.Name() + ".(type)", concreteName(t.AssertedType)}, ir.Btoi(!p.onTrue)
			if hasOneName(t.AssertedType) {
				out.Param, out.Equals = b.paramIndex(param), &ir.Argument{Type: name.constant}
			}
		}
	}
	if name.subject == "" {
		return
	}
	if !slices.Contains(b.cases, name) {
		b.cases = append(b.cases, name)
	}
	out.Case = ir.Key{Kind: ir.KeyCase, Index: slices.Index(b.cases, name)}
	for _, other := range b.bySubject[name.subject] {
		if other.Case != out.Case {
			other.Excludes, out.Excludes = append(other.Excludes, out.Case), append(out.Excludes, other.Case)
		}
	}
	b.bySubject[name.subject] = append(b.bySubject[name.subject], out)
}

// assertionOf returns the type assertion whose ok result is v, or nil.
func assertionOf(v ssa.Value) (t *ssa.TypeAssert) {
	if e, ok := v.(*ssa.Extract); ok && e.Index == 1 {
		t, _ = e.Tuple.(*ssa.TypeAssert)
	}
	return t
}

// stableName returns a name that is equal for all reads of the same value, or "" if
// the value may change.
func (b *branchBuilder) stableName(v ssa.Value) string {
	switch x := v.(type) {
	case *ssa.UnOp:
		if f, ok := x.X.(*ssa.FieldAddr); ok && x.Op == token.MUL && !b.storesTo(f) {
			if base := b.stableName(f.X); base != "" {
				return base + "." + ssax.FieldName(f.X.Type(), f.Field)
			}
		}
		return ""
	case *ssa.Call:
		if isKindGetter(&x.Call) {
			if base := b.stableName(x.Call.Value); base != "" {
				return base + "." + x.Call.Method.Name()
			}
		}
	case *ssa.Const, *ssa.Global, *ssa.Alloc, *ssa.Phi:
		return ""
	}
	return v.Name()
}

// isKindGetter reports whether c is a getter such as event.Type(), which is assumed
// to return the same string each time.
func isKindGetter(c *ssa.CallCommon) bool {
	results := c.Signature().Results()
	return c.IsInvoke() && len(c.Args) == 0 && results.Len() == 1 && ssax.IsString(results.At(0).Type())
}

// storesTo reports whether the function assigns field f of any value of the same
// type.
func (b *branchBuilder) storesTo(f *ssa.FieldAddr) bool {
	for s := range ssax.Instrs[*ssa.Store](b.fn) {
		if to, ok := s.Addr.(*ssa.FieldAddr); ok && to.Field == f.Field && types.Identical(to.X.Type(), f.X.Type()) {
			return true
		}
	}
	return false
}
