package ssax

import (
	"go/constant"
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
