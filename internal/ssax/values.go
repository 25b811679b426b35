package ssax

import (
	"go/constant"
	"go/token"
	"go/types"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/ir"
)

func ConstValue(c *ssa.Const) *ir.Value {
	if c.Value == nil {
		return &ir.Value{Kind: ir.ValueNil}
	}
	if c.Value.Kind() == constant.String {
		return &ir.Value{Kind: ir.ValueConst, Name: constant.StringVal(c.Value)}
	}
	return &ir.Value{Kind: ir.ValueConst, Name: c.Value.ExactString()}
}

// OwnerOf is the qualified name of the struct type that a field is selected in.
func OwnerOf(t types.Type) string {
	if n := NamedOf(t); n != nil && n.Obj().Pkg() != nil {
		return n.Obj().Pkg().Path() + "." + n.Obj().Name()
	}
	return ""
}

func FieldName(t types.Type, index int) string {
	if p, ok := t.Underlying().(*types.Pointer); ok {
		t = p.Elem()
	}
	if s, ok := t.Underlying().(*types.Struct); ok && index < s.NumFields() {
		return s.Field(index).Name()
	}
	return ""
}

// Builtin is the name of the predeclared function that is called, "" for any other.
func Builtin(c *ssa.CallCommon) string {
	if b, ok := c.Value.(*ssa.Builtin); ok {
		return b.Name()
	}
	return ""
}

// ReceiverAndArgs are the receiver of a call, nil without one, and its arguments.
func ReceiverAndArgs(c *ssa.CallCommon) (recv ssa.Value, args []ssa.Value) {
	switch {
	case c.IsInvoke():
		return c.Value, c.Args
	case c.Signature().Recv() != nil && len(c.Args) > 0:
		return c.Args[0], c.Args[1:]
	}
	return nil, c.Args
}

// OperandsOf are the receiver and the arguments of a call.
func OperandsOf(c *ssa.CallCommon) []ssa.Value {
	if c.IsInvoke() {
		return append([]ssa.Value{c.Value}, c.Args...)
	}
	return c.Args
}

// ElementsOf are the elements of a variadic argument that a call lists.
func ElementsOf(v ssa.Value) ([]ssa.Value, bool) {
	if c, ok := v.(*ssa.Const); ok {
		return nil, c.Value == nil // none
	}
	s, ok := v.(*ssa.Slice)
	if !ok {
		return nil, false
	}
	a, ok := s.X.(*ssa.Alloc)
	if !ok || a.Comment != "varargs" {
		return nil, false
	}
	return ElementsIn(a), true
}

// ElementsIn are the values that an array is made with.
func ElementsIn(a *ssa.Alloc) []ssa.Value {
	var out []ssa.Value
	for _, r := range *a.Referrers() {
		if x, ok := r.(*ssa.IndexAddr); ok {
			out = append(out, StoredIn(x)...)
		}
	}
	return out
}

func isOne(v ssa.Value) bool {
	c, ok := v.(*ssa.Const)
	return ok && c.Value != nil && c.Value.ExactString() == "1"
}

// VariableOf is the variable of a package that a value is read from, nil for any
// other value.
func VariableOf(v ssa.Value) *ssa.Global {
	if load, ok := v.(*ssa.UnOp); ok && load.Op == token.MUL {
		g, _ := load.X.(*ssa.Global)
		return g
	}
	return nil
}

// LoadedField is the field that a value is read from, and of what.
func LoadedField(v ssa.Value) (string, ssa.Value) {
	for range 3 {
		switch x := v.(type) {
		case *ssa.Convert:
			v = x.X
			continue
		case *ssa.ChangeType:
			v = x.X
			continue
		case *ssa.UnOp:
			if f, ok := x.X.(*ssa.FieldAddr); ok && x.Op == token.MUL {
				return FieldName(f.X.Type(), f.Field), f.X
			}
		case *ssa.Field:
			return FieldName(x.X.Type(), x.Field), x.X
		}
		return "", nil
	}
	return "", nil
}

// StoredIn are the values that a function stores at an address.
func StoredIn(addr ssa.Value) []ssa.Value {
	var out []ssa.Value
	for _, r := range *addr.Referrers() {
		if s, ok := r.(*ssa.Store); ok && s.Addr == addr {
			out = append(out, s.Val)
		}
	}
	return out
}

// PlaceKey names the field or variable of a package at an address, "" for none.
func PlaceKey(addr ssa.Value) string {
	switch a := addr.(type) {
	case *ssa.FieldAddr:
		return OwnerOf(a.X.Type()) + "." + FieldName(a.X.Type(), a.Field)
	case *ssa.Global:
		return a.String()
	}
	return ""
}

func PointedTo(t types.Type) types.Type {
	if q, ok := t.Underlying().(*types.Pointer); ok {
		return q.Elem()
	}
	return t
}
