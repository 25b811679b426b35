package ssax

import (
	"go/constant"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"
	"honnef.co/go/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/ir"
)

// ConstValue converts c to a ValueConst or ValueNil.
func ConstValue(c *ssa.Const) *ir.Value {
	if c.Value == nil {
		return &ir.Value{Kind: ir.ValueNil}
	}
	if c.Value.Kind() == constant.String {
		return &ir.Value{Kind: ir.ValueConst, Name: constant.StringVal(c.Value)}
	}
	return &ir.Value{Kind: ir.ValueConst, Name: c.Value.ExactString()}
}

// QualifiedName returns the package-qualified name of the named type behind t, or
// "".
func QualifiedName(t types.Type) string {
	if n := NamedOf(t); n != nil && n.Obj().Pkg() != nil {
		return n.Obj().Pkg().Path() + "." + n.Obj().Name()
	}
	return ""
}

// InstanceName is like [QualifiedName], but adds the type arguments of an instance, as in p.Step[int].
// Within a generic function, where they are type parameters, it adds none.
func InstanceName(t types.Type) string {
	name, n := QualifiedName(t), NamedOf(t)
	if name == "" || n.TypeArgs() == nil {
		return name
	}
	var args []string
	for arg := range n.TypeArgs().Types() {
		if _, isParam := arg.(*types.TypeParam); isParam {
			return name
		}
		args = append(args, types.TypeString(types.Unalias(arg), nil))
	}
	return name + "[" + strings.Join(args, ",") + "]"
}

// FieldName returns the name of a field of the struct that t is or points to, or
// "".
func FieldName(t types.Type, index int) string {
	if s, ok := typeutil.Dereference(t).Underlying().(*types.Struct); ok && index < s.NumFields() {
		return s.Field(index).Name()
	}
	return ""
}

// BuiltinName returns the name of the built-in function that c calls, or "".
func BuiltinName(c *ssa.CallCommon) string {
	if b, ok := c.Value.(*ssa.Builtin); ok {
		return b.Name()
	}
	return ""
}

// ReceiverAndArgs returns the receiver of c, or nil, and the remaining arguments.
func ReceiverAndArgs(c *ssa.CallCommon) (recv ssa.Value, args []ssa.Value) {
	switch {
	case c.IsInvoke():
		return c.Value, c.Args
	case c.Signature().Recv() != nil && len(c.Args) > 0:
		return c.Args[0], c.Args[1:]
	}
	return nil, c.Args
}

// OperandsOf returns the receiver of c, if any, followed by its arguments.
func OperandsOf(c *ssa.CallCommon) []ssa.Value {
	if c.IsInvoke() {
		return append([]ssa.Value{c.Value}, c.Args...)
	}
	return c.Args
}

// VariadicArgs returns the elements of the variadic argument v and whether the call
// lists them individually.
func VariadicArgs(v ssa.Value) ([]ssa.Value, bool) {
	if s, ok := v.(*ssa.Slice); ok {
		if a, ok := s.X.(*ssa.Alloc); ok && a.Comment == "varargs" {
			return ArrayElements(a), true
		}
	}
	return nil, IsNil(v) // there are none
}

// ArrayElements returns the values stored in the elements of array a.
func ArrayElements(a *ssa.Alloc) []ssa.Value {
	var out []ssa.Value
	for x := range Uses[*ssa.IndexAddr](a) {
		out = append(out, StoredValues(x)...)
	}
	return out
}

// StringConst returns the value of v if it is a constant string.
func StringConst(v ssa.Value) (string, bool) {
	if c, ok := v.(*ssa.Const); ok && c.Value != nil && c.Value.Kind() == constant.String {
		return constant.StringVal(c.Value), true
	}
	return "", false
}

// ConstText returns the constant string that v is or boxes, or "".
func ConstText(v ssa.Value) string {
	text, _ := StringConst(Unbox(v))
	return text
}

// isOne reports whether v is the constant 1.
func isOne(v ssa.Value) bool {
	c, ok := v.(*ssa.Const)
	return ok && c.Value != nil && c.Value.ExactString() == "1"
}

// LoadedAddr returns the address that v is loaded from, or nil if there is none of type T.
func LoadedAddr[T ssa.Value](v ssa.Value) (addr T) {
	if load, ok := v.(*ssa.UnOp); ok && load.Op == token.MUL {
		addr, _ = load.X.(T)
	}
	return addr
}

// LoadedGlobal returns the global that v is loaded from, or nil.
func LoadedGlobal(v ssa.Value) *ssa.Global { return LoadedAddr[*ssa.Global](v) }

// LoadedLocation returns the [LocationKey] of the field or global that v is loaded from, or "".
func LoadedLocation(v ssa.Value) string { return LocationKey(LoadedAddr[ssa.Value](v)) }

// LoadedField returns the name of the field that v is loaded from and the struct
// that holds it, or "" and nil.
func LoadedField(v ssa.Value) (string, ssa.Value) {
	switch x := v.(type) {
	case *ssa.Convert:
		return LoadedField(x.X)
	case *ssa.ChangeType:
		return LoadedField(x.X)
	case *ssa.Field:
		return SelectedField(x)
	}
	if addr := LoadedAddr[*ssa.FieldAddr](v); addr != nil {
		return SelectedField(addr)
	}
	return "", nil
}

// SelectedField is like [LoadedField] if v is itself the selection of a field or of its address.
func SelectedField(v ssa.Value) (string, ssa.Value) {
	switch x := v.(type) {
	case *ssa.FieldAddr:
		return FieldName(x.X.Type(), x.Field), x.X
	case *ssa.Field:
		return FieldName(x.X.Type(), x.Field), x.X
	}
	return "", nil
}

// StoredValues returns the values that the function stores at addr.
func StoredValues(addr ssa.Value) []ssa.Value {
	var out []ssa.Value
	for _, r := range *addr.Referrers() {
		if s, ok := r.(*ssa.Store); ok && s.Addr == addr {
			out = append(out, s.Val)
		}
	}
	return out
}

// LocationKey returns the key of the field or global at addr, or "". A field has
// one key for all values of its struct type. Each instance of a generic type has its own.
func LocationKey(addr ssa.Value) string {
	switch a := addr.(type) {
	case *ssa.FieldAddr:
		return InstanceName(a.X.Type()) + "." + FieldName(a.X.Type(), a.Field)
	case *ssa.Global:
		return a.String()
	}
	return ""
}

// CalledFunc returns the declared function or interface method that c calls, or nil. It is also
// nil for the Error method, which belongs to no package.
func CalledFunc(c *ssa.CallCommon) *types.Func {
	called := c.Method
	if fn := c.StaticCallee(); fn != nil {
		called, _ = fn.Object().(*types.Func)
	}
	if called == nil || called.Pkg() == nil {
		return nil
	}
	return called
}

// CalleeName returns the name of the called function or method, or "".
func CalleeName(c *ssa.CallCommon) string {
	if c.IsInvoke() {
		return c.Method.Name()
	}
	if fn := c.StaticCallee(); fn != nil {
		return fn.Name()
	}
	return ""
}

// Unbox returns the operand of v if v converts it to an interface, or else v.
func Unbox(v ssa.Value) ssa.Value {
	if m, ok := v.(*ssa.MakeInterface); ok {
		return m.X
	}
	return v
}

// IsZero reports whether c is the zero value of its type.
func IsZero(c *ssa.Const) bool {
	return c.Value == nil || slices.Contains([]string{`""`, "0", "false"}, c.Value.ExactString())
}

// FirstOperand returns the first operand of v, which must be an instruction.
func FirstOperand(v ssa.Value) ssa.Value {
	return AppendOperands(make([]ssa.Value, 0, 4), v.(ssa.Instruction))[0]
}

// AppendOperands appends the operands of instr to list. Unlike instr.Operands, it lets list
// stay on the stack, and allocates nothing for the common instructions.
func AppendOperands(list []ssa.Value, instr ssa.Instruction) []ssa.Value {
	switch i := instr.(type) {
	case *ssa.Alloc:
		return list
	case *ssa.UnOp:
		return append(list, i.X)
	case *ssa.FieldAddr:
		return append(list, i.X)
	case *ssa.Field:
		return append(list, i.X)
	case *ssa.MakeInterface:
		return append(list, i.X)
	case *ssa.ChangeInterface:
		return append(list, i.X)
	case *ssa.ChangeType:
		return append(list, i.X)
	case *ssa.Convert:
		return append(list, i.X)
	case *ssa.Extract:
		return append(list, i.Tuple)
	case *ssa.BinOp:
		return append(list, i.X, i.Y)
	case *ssa.IndexAddr:
		return append(list, i.X, i.Index)
	case *ssa.Store:
		return append(list, i.Addr, i.Val)
	case *ssa.Slice:
		return append(list, i.X, i.Low, i.High, i.Max)
	case *ssa.Phi:
		return append(list, i.Edges...)
	case *ssa.Call:
		return append(append(list, i.Call.Value), i.Call.Args...)
	}
	for _, operand := range instr.Operands(nil) {
		list = append(list, *operand)
	}
	return list
}

// CallOf returns the call of which v is a result, or nil, and the index of that result.
func CallOf(v ssa.Value) (call *ssa.Call, index int) {
	if result, ok := v.(*ssa.Extract); ok {
		v, index = result.Tuple, result.Index
	}
	call, _ = v.(*ssa.Call)
	return call, index
}

// FuncOf returns the function that v is or makes a closure of, or nil.
func FuncOf(v ssa.Value) *ssa.Function { return (&ssa.CallCommon{Value: v}).StaticCallee() }

// CapturedAs returns the variable by which closure refers to v, one of its bindings.
func CapturedAs(closure *ssa.MakeClosure, v ssa.Value) *ssa.FreeVar {
	return FuncOf(closure).FreeVars[slices.Index(closure.Bindings, v)]
}

// DeclaredMethod returns the exported method of t or *t with the given name, or nil.
func DeclaredMethod(prog *ssa.Program, t types.Type, name string) *ssa.Function {
	obj, _, _ := types.LookupFieldOrMethod(t, true, nil, name)
	if method, ok := obj.(*types.Func); ok {
		return prog.FuncValue(method)
	}
	return nil
}

// SoleResult returns the only result of a function without branches, or nil. fn may be nil.
func SoleResult(fn *ssa.Function) ssa.Value {
	if fn != nil && len(fn.Blocks) == 1 && fn.Signature.Results().Len() == 1 {
		for ret := range Returns(fn) {
			return ret.Results[0]
		}
	}
	return nil
}
