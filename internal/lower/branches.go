package lower

import (
	"go/constant"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ssax"
)

// fork says what a condition asks; nil where it says nothing of data: how a call
// went, the length of a list against another.
func (b *builder) fork(v ssa.Value, depth int) *ir.Fork {
	if depth == 0 {
		return nil
	}
	switch x := v.(type) {
	case *ssa.Const:
		return nil
	case *ssa.UnOp:
		if x.Op == token.NOT {
			return flipped(b.fork(x.X, depth-1))
		}
	case *ssa.BinOp:
		return b.forkAtCompare(x)
	case *ssa.Call:
		if of, found := errorKind(x); of != nil {
			return b.forkAtError(of, found)
		} else if found != 0 {
			return nil
		}
		out := b.forking(ir.SideEither, b.unread(x), x)
		if out != nil {
			out.Ordered = ordersTimes(x)
		}
		return b.asksCall(out, x)
	case *ssa.Extract:
		switch t := x.Tuple.(type) {
		case *ssa.Lookup:
			return b.forking(ir.SideTrue, true, t.X, t.Index)
		case *ssa.Call:
			return b.asksCall(b.forking(ir.SideEither, b.unread(t), x), t)
		}
		return nil
	}
	return b.forking(ir.SideEither, false, v)
}

func (b *builder) asksCall(f *ir.Fork, c *ssa.Call) *ir.Fork {
	if id, ok := b.ids[c]; ok && f != nil && f.Looked && c.Call.IsInvoke() {
		f.Call = id + 1
	}
	return f
}

func ordersTimes(c *ssa.Call) bool {
	fn := c.Call.StaticCallee()
	return fn != nil && fn.Pkg != nil && fn.Pkg.Pkg.Path() == "time" && (fn.Name() == "After" || fn.Name() == "Before") && len(c.Call.Args) == 2
}

// unread: a function of the module tells itself where its answer comes from.
func (b *builder) unread(c *ssa.Call) bool {
	fn := c.Call.StaticCallee()
	return fn == nil || len(fn.Blocks) == 0
}

func flipped(f *ir.Fork) *ir.Fork {
	if f != nil && f.Found != ir.SideEither {
		f.Found = ir.SideTrue + ir.SideFalse - f.Found
	}
	return f
}

func (b *builder) forking(found ir.Side, looked bool, vs ...ssa.Value) *ir.Fork {
	out := &ir.Lineage{}
	for _, v := range vs {
		out.Add(b.lineage(v).Flat())
		if l, ok := v.(*ssa.Lookup); ok { // a table of what may follow what
			out.Add(b.lineage(l.Index).Flat())
		}
	}
	out.Bits &^= ir.FromConst
	if out.Empty() {
		return nil
	}
	return &ir.Fork{From: out, Found: found, Looked: looked}
}

func (b *builder) forkAtCompare(x *ssa.BinOp) *ir.Fork {
	v, c := x.X, x.Y
	op := x.Op
	if _, ok := v.(*ssa.Const); ok {
		v, c, op = c, v, mirrored(op)
	}
	k, ok := c.(*ssa.Const)
	switch {
	case ssax.IsError(v.Type()) && ok && k.Value == nil:
		return b.forkAtError(v, side(op == token.EQL))
	case ssax.IsError(v.Type()):
		found := sentinelSide(c)
		if found == 0 {
			return nil
		}
		if op == token.NEQ {
			found = ir.SideTrue + ir.SideFalse - found
		}
		return b.forkAtError(v, found)
	case ok && k.Value == nil:
		return b.forking(side(op == token.NEQ), false, v)
	}
	if list := lengthOf(v); list != nil {
		if !ok {
			return nil
		}
		return b.forking(side(!emptiness(op, k)), false, list)
	}
	if lengthOf(c) != nil {
		return nil
	}
	if ok && isZero(k) && (op == token.EQL || op == token.NEQ) {
		if _, named := types.Unalias(v.Type()).(*types.Named); !named {
			return b.forking(side(op == token.NEQ), false, v)
		}
	}
	out := b.forking(ir.SideEither, false, v, c)
	if out != nil {
		name, _ := ssax.LoadedField(v)
		out.Op, out.Topic = op.String(), name == "Topic"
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

// lengthOf is the list whose length a value is.
func lengthOf(v ssa.Value) ssa.Value {
	if c, ok := v.(*ssa.Call); ok && ssax.Builtin(&c.Call) == "len" {
		return c.Call.Args[0]
	}
	return nil
}

// emptiness reports whether a length compared so is one of nothing: == 0, < 1.
func emptiness(op token.Token, k *ssa.Const) bool {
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

// forkAtError: whether a call failed tells whether what it looked for was there.
func (b *builder) forkAtError(err ssa.Value, found ir.Side) *ir.Fork {
	if e, ok := err.(*ssa.Extract); ok {
		if c, ok := e.Tuple.(*ssa.Call); ok && e.Index > 0 {
			out := b.from.call(c, 0).Flat()
			if out.Empty() {
				return nil
			}
			return &ir.Fork{From: out, Found: found, Looked: b.unread(c)}
		}
	}
	if u, ok := err.(*ssa.UnOp); ok { // tx.First(&x).Error
		if f, ok := u.X.(*ssa.FieldAddr); ok {
			return b.forking(found, true, f.X)
		}
	}
	if c, ok := err.(*ssa.Call); ok { // row.Scan(&x)
		return b.forking(found, true, ssax.OperandsOf(&c.Call)...)
	}
	return nil
}

// errorKind reads errors.Is(err, ErrX) and predicates on errors: what is asked
// about, and on which side the thing was there. found without a value says that it
// is a question about an error that tells nothing of that.
func errorKind(c *ssa.Call) (of ssa.Value, found ir.Side) {
	args := c.Call.Args
	if len(args) == 0 || !ssax.IsError(args[0].Type()) {
		return nil, 0
	}
	if len(args) > 1 {
		found = sentinelSide(args[1])
	} else if fn := c.Call.StaticCallee(); fn != nil {
		found = nameSide(fn.Name())
	}
	if found == 0 {
		return nil, ir.SideEither
	}
	return args[0], found
}

func sentinelSide(v ssa.Value) ir.Side {
	if g := ssax.VariableOf(v); g != nil {
		return nameSide(g.Name())
	}
	return 0
}

// nameSide tells by the name of an error or a predicate on one.
func nameSide(name string) ir.Side {
	l := strings.ToLower(name)
	switch {
	case heuristic.HasAny(l, "notfound", "norows", "nodocument", "notexist", "noitem", "nil", "missing"):
		return ir.SideFalse
	case heuristic.HasAny(l, "dup", "already", "exist", "conflict", "unique", "processed", "idempot"):
		return ir.SideTrue
	}
	return 0
}

// sameDepth is how many fields a compared value is followed through.
const sameDepth = 4

// compared is a value and a constant, by name.
type compared struct{ value, constant string }

// matches finds the comparisons of one value with different constants. A chain of
// else branches says the same by itself; a value that is assigned between two of
// them is not known here.
func (b *builder) matches() {
	found := map[*ssa.BasicBlock]compared{}
	var all []compared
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
		m := &ir.Match{Key: ir.Key{Kind: 'e', A: slices.Index(all, c)}}
		for i, o := range all {
			if o.value == c.value && o != c {
				m.Others = append(m.Others, ir.Key{Kind: 'e', A: i})
			}
		}
		if x, ok := block.Instrs[len(block.Instrs)-1].(*ssa.If).Cond.(*ssa.BinOp); ok && x.Op == token.NEQ {
			m.Side = 1
		}
		if len(m.Others) > 0 {
			b.out.Blocks[block.Index].Match = m
		}
	}
}

// comparedIn: message.Topic == "orders".
func (b *builder) comparedIn(cond ssa.Value) (compared, bool) {
	x, ok := cond.(*ssa.BinOp)
	if !ok || x.Op != token.EQL && x.Op != token.NEQ {
		return compared{}, false
	}
	v, c := x.X, x.Y
	if _, ok := v.(*ssa.Const); ok {
		v, c = c, v
	}
	k, ok := c.(*ssa.Const)
	if !ok || k.Value == nil || ssax.IsBool(k.Type()) {
		return compared{}, false
	}
	name := b.sameName(v, sameDepth)
	return compared{name, k.Value.ExactString()}, name != ""
}

// sameName names a value so that two reads of it have one name, "" if that isn't
// known.
func (b *builder) sameName(v ssa.Value, depth int) string {
	if depth == 0 {
		return ""
	}
	switch x := v.(type) {
	case *ssa.UnOp:
		if f, ok := x.X.(*ssa.FieldAddr); ok && x.Op == token.MUL && !b.storesTo(f) {
			if base := b.sameName(f.X, depth-1); base != "" {
				return base + "." + ssax.FieldName(f.X.Type(), f.Field)
			}
		}
		return ""
	case *ssa.Call:
		if asksKind(&x.Call) {
			if base := b.sameName(x.Call.Value, depth-1); base != "" {
				return base + "." + x.Call.Method.Name()
			}
		}
	case *ssa.Const, *ssa.Global, *ssa.Alloc, *ssa.Phi:
		return ""
	}
	return v.Name()
}

// asksKind: event.Type() is the same each time.
func asksKind(c *ssa.CallCommon) bool {
	if !c.IsInvoke() || len(c.Args) > 0 || c.Signature().Results().Len() != 1 {
		return false
	}
	t, ok := c.Signature().Results().At(0).Type().Underlying().(*types.Basic)
	name := c.Method.Name()
	return ok && t.Info()&types.IsString != 0 && (strings.HasSuffix(name, "Type") || name == "Kind" || name == "Topic")
}

// storesTo: the function stores something in a field of that name and type.
func (b *builder) storesTo(f *ssa.FieldAddr) bool {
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

// typeTest reads the condition of a branch: a case of a type switch, or v, ok := x.(T), of
// a parameter and a concrete type; nil for any other.
func (b *builder) typeTest(cond ssa.Value) *ir.TypeTest {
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

// givenTypes are the concrete types of the arguments that a call of a function that was
// read takes as interfaces, "" for all others; nil without any.
func (b *builder) givenTypes(c *ssa.CallCommon) []string {
	fn := c.StaticCallee()
	if fn == nil || len(fn.Blocks) == 0 {
		return nil
	}
	var out []string
	for i, a := range c.Args {
		if m, ok := a.(*ssa.MakeInterface); ok && !ssax.IsError(m.Type()) {
			if out == nil {
				out = make([]string, len(c.Args))
			}
			out[i] = types.TypeString(m.X.Type(), nil)
		}
	}
	return out
}
