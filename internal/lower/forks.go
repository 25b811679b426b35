package lower

import (
	"go/constant"
	"go/token"
	"go/types"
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
