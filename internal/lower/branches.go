package lower

import (
	"go/constant"
	"go/token"
	"go/types"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/limit"
	"github.com/deliverylint/deliverylint/internal/ssax"
)

// A branchBuilder describes the data and the calls that branch conditions test.
type branchBuilder struct {
	*funcIndex
	deps     *lineageBuilder
	outcomes *outcomeBuilder
	keys     *keyReader
}

// branch describes the data that condition v depends on. It returns nil if there is
// none, as in a loop bound.
func (b *branchBuilder) branch(v ssa.Value, depth int) *ir.Branch {
	if b.exhausted(limit.ConditionDepth, depth) {
		return nil
	}
	switch x := v.(type) {
	case *ssa.Const:
		return nil
	case *ssa.UnOp:
		if x.Op == token.NOT {
			return negate(b.branch(x.X, depth-1))
		}
	case *ssa.BinOp:
		return b.comparisonBranch(x)
	case *ssa.Call:
		if of, found := errorPredicate(x); of != nil {
			return b.errorBranch(of, found)
		} else if found != 0 {
			return nil
		}
		out := b.newBranch(ir.SideEither, isOpaque(x), x)
		if out != nil {
			out.ComparesTimes = comparesTimes(x)
		}
		return b.withInterfaceCall(out, x)
	case *ssa.Extract:
		switch t := x.Tuple.(type) {
		case *ssa.Lookup:
			return b.newBranch(ir.SideTrue, true, t.X, t.Index)
		case *ssa.Call:
			return b.withInterfaceCall(b.newBranch(ir.SideEither, isOpaque(t), x), t)
		}
		return nil
	}
	return b.newBranch(ir.SideEither, false, v)
}

func (b *branchBuilder) withInterfaceCall(f *ir.Branch, c *ssa.Call) *ir.Branch {
	if id, ok := b.ids[c]; ok && f != nil && f.Opaque && c.Call.IsInvoke() {
		f.Call = id + 1
	}
	return f
}

func comparesTimes(c *ssa.Call) bool {
	fn := c.Call.StaticCallee()
	return fn != nil && fn.Pkg != nil && fn.Pkg.Pkg.Path() == "time" && (fn.Name() == "After" || fn.Name() == "Before") && len(c.Call.Args) == 2
}

// isOpaque reports whether c has no static callee with a body.
func isOpaque(c *ssa.Call) bool {
	fn := c.Call.StaticCallee()
	return fn == nil || len(fn.Blocks) == 0
}

// negate swaps the sides of f, which may be nil, and returns it.
func negate(f *ir.Branch) *ir.Branch {
	if f != nil && f.Found != ir.SideEither {
		f.Found = ir.SideTrue + ir.SideFalse - f.Found
	}
	return f
}

func (b *branchBuilder) newBranch(found ir.Side, opaque bool, vs ...ssa.Value) *ir.Branch {
	out := &ir.Lineage{}
	for _, v := range vs {
		out.Add(b.deps.lineage(v).Flatten())
		if l, ok := v.(*ssa.Lookup); ok { // such as a table of state transitions
			out.Add(b.deps.lineage(l.Index).Flatten())
		}
	}
	out.Sources &^= ir.FromConst
	if out.IsEmpty() {
		return nil
	}
	return &ir.Branch{From: out, Found: found, Opaque: opaque}
}

func (b *branchBuilder) comparisonBranch(x *ssa.BinOp) *ir.Branch {
	v, c := x.X, x.Y
	op := x.Op
	if _, ok := v.(*ssa.Const); ok {
		v, c, op = c, v, swapComparison(op)
	}
	k, ok := c.(*ssa.Const)
	switch {
	case ssax.IsError(v.Type()) && ok && k.Value == nil:
		return b.errorBranch(v, side(op == token.EQL))
	case ssax.IsError(v.Type()):
		found := sentinelSide(c)
		if found == 0 {
			return nil
		}
		if op == token.NEQ {
			found = ir.SideTrue + ir.SideFalse - found
		}
		return b.errorBranch(v, found)
	case ok && k.Value == nil:
		return b.newBranch(side(op == token.NEQ), false, v)
	}
	if list := lenOperand(v); list != nil {
		if !ok {
			return nil
		}
		return b.newBranch(side(!testsEmpty(op, k)), false, list)
	}
	if lenOperand(c) != nil {
		return nil
	}
	if ok && isZero(k) && (op == token.EQL || op == token.NEQ) {
		if _, named := types.Unalias(v.Type()).(*types.Named); !named {
			return b.newBranch(side(op == token.NEQ), false, v)
		}
	}
	out := b.newBranch(ir.SideEither, false, v, c)
	if out != nil {
		name, _ := ssax.LoadedField(v)
		out.Op, out.Topic = op.String(), heuristic.TopicField.Matches(name)
		if ok {
			out.Consts = constLineage(k).Consts
		}
	}
	return out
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

// testsEmpty reports whether comparing a length with k by op is true for an empty
// collection, as in == 0 or < 1.
func testsEmpty(op token.Token, k *ssa.Const) bool {
	n, _ := constant.Int64Val(constant.ToInt(k.Value))
	switch op {
	case token.EQL:
		return n == 0
	case token.LSS, token.LEQ:
		return true
	}
	return false
}

func isZero(k *ssa.Const) bool {
	switch k.Value.Kind() {
	case constant.String:
		return constant.StringVal(k.Value) == ""
	case constant.Int, constant.Float:
		return constant.Sign(k.Value) == 0
	}
	return false
}

// errorBranch describes a branch on the error of a lookup, which reveals whether
// the item exists.
func (b *branchBuilder) errorBranch(err ssa.Value, found ir.Side) *ir.Branch {
	if e, ok := err.(*ssa.Extract); ok {
		if c, ok := e.Tuple.(*ssa.Call); ok && e.Index > 0 {
			out := b.deps.call(c, 0).Flatten()
			if out.IsEmpty() {
				return nil
			}
			return &ir.Branch{From: out, Found: found, Opaque: isOpaque(c)}
		}
	}
	if u, ok := err.(*ssa.UnOp); ok { // tx.First(&x).Error
		if f, ok := u.X.(*ssa.FieldAddr); ok {
			return b.newBranch(found, true, f.X)
		}
	}
	if c, ok := err.(*ssa.Call); ok { // row.Scan(&x)
		return b.newBranch(found, true, ssax.OperandsOf(&c.Call)...)
	}
	return nil
}

// errorPredicate recognizes errors.Is(err, ErrX) and similar predicates. It returns
// the tested error and the side on which the item exists. It returns (nil,
// SideEither) if the predicate is not about existence, and (nil, 0) if c is not an
// error predicate.
func errorPredicate(c *ssa.Call) (of ssa.Value, found ir.Side) {
	args := c.Call.Args
	if len(args) == 0 || !ssax.IsError(args[0].Type()) {
		return nil, 0
	}
	if len(args) > 1 {
		found = sentinelSide(args[1])
	} else if fn := c.Call.StaticCallee(); fn != nil {
		found = existenceSide(fn.Name())
	}
	if found == 0 {
		return nil, ir.SideEither
	}
	return args[0], found
}

func sentinelSide(v ssa.Value) ir.Side {
	if g := ssax.LoadedGlobal(v); g != nil {
		return existenceSide(g.Name())
	}
	return 0
}

// existenceSide returns the side on which an item exists, judging by the name of an
// error or predicate, or 0.
func existenceSide(name string) ir.Side {
	switch {
	case heuristic.NotFoundError.Matches(name):
		return ir.SideFalse
	case heuristic.DuplicateError.Matches(name):
		return ir.SideTrue
	}
	return 0
}

// constComparison identifies a comparison by the names of its operands.
type constComparison struct{ value, constant string }

// markConstTests links the branches that compare one value with different
// constants, so that infeasible paths can be pruned.
func (b *branchBuilder) markConstTests(blocks []ir.Block) {
	found := map[*ssa.BasicBlock]constComparison{}
	var all []constComparison
	for _, block := range b.fn.Blocks {
		branch, ok := block.Instrs[len(block.Instrs)-1].(*ssa.If)
		if !ok {
			continue
		}
		if c, ok := b.comparedIn(branch.Cond); ok {
			found[block] = c
			if !slices.Contains(all, c) {
				all = append(all, c)
			}
		}
	}
	for _, block := range b.fn.Blocks {
		c, ok := found[block]
		if !ok {
			continue
		}
		m := &ir.ConstTest{Key: ir.Key{Kind: 'e', Index: slices.Index(all, c)}}
		for i, o := range all {
			if o.value == c.value && o != c {
				m.Others = append(m.Others, ir.Key{Kind: 'e', Index: i})
			}
		}
		if x, ok := block.Instrs[len(block.Instrs)-1].(*ssa.If).Cond.(*ssa.BinOp); ok && x.Op == token.NEQ {
			m.Side = 1
		}
		if len(m.Others) > 0 {
			blocks[block.Index].ConstTest = m
		}
	}
}

// comparedIn recognizes a condition such as msg.Topic == "orders".
func (b *branchBuilder) comparedIn(cond ssa.Value) (constComparison, bool) {
	x, ok := cond.(*ssa.BinOp)
	if !ok || x.Op != token.EQL && x.Op != token.NEQ {
		return constComparison{}, false
	}
	v, c := x.X, x.Y
	if _, ok := v.(*ssa.Const); ok {
		v, c = c, v
	}
	k, ok := c.(*ssa.Const)
	if !ok || k.Value == nil || ssax.IsBool(k.Type()) {
		return constComparison{}, false
	}
	name := b.stableName(v, limit.ConditionDepth.Max())
	return constComparison{name, k.Value.ExactString()}, name != ""
}

// stableName returns a name that is equal for all reads of the same value, or "" if
// the value may change.
func (b *branchBuilder) stableName(v ssa.Value, depth int) string {
	if b.exhausted(limit.ConditionDepth, depth) {
		return ""
	}
	switch x := v.(type) {
	case *ssa.UnOp:
		if f, ok := x.X.(*ssa.FieldAddr); ok && x.Op == token.MUL && !b.storesTo(f) {
			if base := b.stableName(f.X, depth-1); base != "" {
				return base + "." + ssax.FieldName(f.X.Type(), f.Field)
			}
		}
		return ""
	case *ssa.Call:
		if isKindGetter(&x.Call) {
			if base := b.stableName(x.Call.Value, depth-1); base != "" {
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
	if !c.IsInvoke() || len(c.Args) > 0 || c.Signature().Results().Len() != 1 {
		return false
	}
	t, ok := c.Signature().Results().At(0).Type().Underlying().(*types.Basic)
	name := c.Method.Name()
	return ok && t.Info()&types.IsString != 0 && heuristic.KindGetter.Matches(name)
}

// storesTo reports whether the function assigns field f of any value of the same
// type.
func (b *branchBuilder) storesTo(f *ssa.FieldAddr) bool {
	for _, block := range b.fn.Blocks {
		for _, i := range block.Instrs {
			if s, ok := i.(*ssa.Store); ok {
				if to, ok := s.Addr.(*ssa.FieldAddr); ok && to.Field == f.Field && types.Identical(to.X.Type(), f.X.Type()) {
					return true
				}
			}
		}
	}
	return false
}

// typeTest recognizes a type switch case or comma-ok assertion of a parameter to a
// concrete type. It returns nil for other conditions.
func (b *branchBuilder) typeTest(cond ssa.Value) *ir.TypeTest {
	e, ok := cond.(*ssa.Extract)
	if !ok || e.Index != 1 {
		return nil
	}
	t, ok := e.Tuple.(*ssa.TypeAssert)
	if !ok || types.IsInterface(t.AssertedType) {
		return nil
	}
	p, ok := t.X.(*ssa.Parameter)
	if !ok {
		return nil
	}
	for i, q := range b.fn.Params {
		if q == p {
			return &ir.TypeTest{Param: i, Type: types.TypeString(t.AssertedType, nil)}
		}
	}
	return nil
}
