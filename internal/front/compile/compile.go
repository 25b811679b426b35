// Package compile translates SSA functions to the instructions of package code.
package compile

import (
	"go/constant"
	"go/token"
	"go/types"
	"math"
	"slices"
	"strings"
	"sync"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/code"
)

// A Compiler translates the functions of one program. It is safe for concurrent use.
type Compiler struct {
	// Inits holds the initial values of package-level variables.
	Inits map[*ssa.Global][]ssa.Value
	// Analyzed is the set of packages whose functions have bodies.
	Analyzed map[*types.Package]bool

	symbols   memo.Map[*ssa.Function, string]
	funcNames memo.Map[*types.Func, string]
	typeNames memo.Map[types.Type, string]
	classes   memo.Map[*types.Named, code.Class]
}

// A function is the translation of one SSA function.
type function struct {
	*Compiler
	*scratch
	index map[ssa.Value]int
}

// A scratch holds the instructions of a function until they are packed. They are large, so
// the next function reuses it.
type scratch struct {
	instrs []code.Instr
	args   []int // the storage of their Args
}

var scratches = sync.Pool{New: func() any { return new(scratch) }}

// Compile returns the code of fn. nodes holds the IDs of the nodes of its effect graph.
func (c *Compiler) Compile(fn *ssa.Function, nodes map[ssa.Instruction]int) code.Body {
	size := len(fn.Params) + len(fn.FreeVars)
	for _, b := range fn.Blocks {
		size += 1 + len(b.Instrs)
	}
	f := &function{c, scratches.Get().(*scratch), make(map[ssa.Value]int, size)}
	defer scratches.Put(f.scratch)
	f.instrs, f.args = f.instrs[:0], f.args[:0]
	for _, v := range fn.Params {
		f.index[v] = f.add(code.Instr{Op: code.Param, Results: f.classesOf(v.Type())})
	}
	for _, v := range fn.FreeVars {
		f.index[v] = f.add(code.Instr{Op: code.Free, Results: f.classesOf(v.Type())})
	}

	// A phi may refer to a later instruction, so all of them are numbered first.
	starts := make([]int, len(fn.Blocks))
	for i, b := range fn.Blocks {
		block := code.Instr{Op: code.Block}
		for _, succ := range b.Succs {
			block.Args = append(block.Args, succ.Index)
		}
		starts[i] = f.add(block) + 1
		for _, instr := range b.Instrs {
			at := f.add(code.Instr{})
			if v, ok := instr.(ssa.Value); ok {
				f.index[v] = at
			}
		}
	}
	for i, b := range fn.Blocks {
		for j, instr := range b.Instrs {
			in := f.translate(instr)
			if v, ok := instr.(ssa.Value); ok && in.Op != code.Range {
				in.Results = f.classesOf(v.Type())
			}
			in.Node = -1
			if id, ok := nodes[instr]; ok {
				in.Node = id
			}
			f.instrs[starts[i]+j] = in
		}
	}
	body := code.Pack(f.instrs)
	if fn.Recover != nil {
		body.Recover = fn.Recover.Index
	}
	return body
}

func (f *function) add(in code.Instr) int {
	f.instrs = append(f.instrs, in)
	return len(f.instrs) - 1
}

// operands returns the indices of the values, and adds those that are constants.
func (f *function) operands(values ...ssa.Value) []int {
	start := len(f.args)
	for _, v := range values {
		at, ok := f.index[v]
		if !ok {
			at = f.add(f.constant(v))
			f.index[v] = at
		}
		f.args = append(f.args, at)
	}
	return slices.Clip(f.args[start:])
}

func (f *function) constant(v ssa.Value) code.Instr {
	switch v := v.(type) {
	case nil: // the absent operand of x[:n] and -x
		return code.Instr{Op: code.Zero}
	case *ssa.Function:
		return code.Instr{Op: code.Function, Name: memo.Get(&f.symbols, v, ssax.FuncSymbol)}
	case *ssa.Global:
		return code.Instr{Op: code.Global, Name: v.String(), Args: f.initialValue(v), Results: single[code.Ref]}
	case *ssa.Const:
		in := literal(v.Value)
		in.Results = f.classesOf(v.Type())
		return in
	}
	return code.Instr{Op: code.Opaque, Name: v.Name()}
}

func literal(c constant.Value) code.Instr {
	if c == nil {
		return code.Instr{Op: code.Zero}
	}
	switch c.Kind() {
	case constant.Bool:
		return code.Instr{Op: code.Number, N: ir.Btoi(constant.BoolVal(c))}
	case constant.Int:
		if n, exact := constant.Int64Val(c); exact {
			return code.Instr{Op: code.Number, N: int(n)}
		}
	case constant.String:
		if text := constant.StringVal(c); len(text) <= limit.OutcomeText.Max() {
			return code.Instr{Op: code.Text, Name: text}
		}
	}
	return code.Instr{Op: code.Opaque, Name: c.String()}
}

func (f *function) translate(instr ssa.Instruction) code.Instr {
	simple := func(op code.Op, operands ...ssa.Value) code.Instr {
		return code.Instr{Op: op, Args: f.operands(operands...)}
	}
	field := func(op code.Op, x ssa.Value, i int) code.Instr {
		return code.Instr{Op: op, N: i, Name: ssax.FieldName(x.Type(), i), Args: f.operands(x)}
	}
	switch i := instr.(type) {
	case *ssa.Phi:
		return simple(code.Phi, i.Edges...)
	case *ssa.ChangeType:
		return simple(code.Copy, i.X)
	case *ssa.ChangeInterface:
		return simple(code.Copy, i.X)
	case *ssa.Convert:
		if classOf(i.Type()) == code.Int && classOf(i.X.Type()) == code.Int {
			return f.conversion(i)
		}
	case *ssa.Alloc:
		return simple(code.Alloc)
	case *ssa.MakeSlice:
		return code.Instr{Op: code.MakeSlice, N: ir.Btoi(i.Len == i.Cap), Args: f.operands(i.Len)}
	case *ssa.MakeMap:
		return simple(code.MakeMap)
	case *ssa.MakeChan:
		return simple(code.MakeChan, i.Size)
	case *ssa.MakeClosure:
		return simple(code.Closure, slices.Concat([]ssa.Value{i.Fn}, i.Bindings)...)
	case *ssa.MakeInterface:
		return f.box(i.X.Type(), f.operands(i.X)[0])
	case *ssa.TypeAssert:
		return f.assertion(i.X, i.AssertedType)
	case *ssa.Field:
		return field(code.Field, i.X, i.Field)
	case *ssa.FieldAddr:
		return field(code.FieldAddr, i.X, i.Field)
	case *ssa.Extract:
		return code.Instr{Op: code.Field, N: i.Index, Args: f.operands(i.Tuple)}
	case *ssa.Index:
		return simple(code.Index, i.X, i.Index)
	case *ssa.IndexAddr:
		return simple(code.IndexAddr, i.X, i.Index)
	case *ssa.Slice:
		if !ssax.IsString(i.Type()) {
			return f.slice(i)
		}
	case *ssa.Lookup:
		return simple(code.Lookup, i.X, i.Index)
	case *ssa.UnOp:
		return f.unary(i)
	case *ssa.BinOp:
		if isExact(i) {
			return code.Instr{Op: code.Binary, N: int(i.Op), Args: f.operands(i.X, i.Y)}
		}
	case *ssa.Range:
		return simple(code.Range, i.X)
	case *ssa.Next:
		return simple(code.Next, i.Iter)
	case *ssa.Store:
		return simple(code.Store, i.Addr, i.Val)
	case *ssa.MapUpdate:
		return simple(code.MapUpdate, i.Map, i.Key, i.Value)
	case *ssa.Send:
		return simple(code.Send, i.Chan, i.X)
	case *ssa.Select:
		return f.selection(i)
	case *ssa.Call:
		if op, ends := termination(i); ends {
			return code.Instr{Op: op, Name: ssax.CalleeName(&i.Call)}
		}
		return f.call(code.Call, &i.Call)
	case *ssa.Go:
		return f.call(code.Go, &i.Call)
	case *ssa.Defer:
		return f.call(code.Defer, &i.Call)
	case *ssa.RunDefers:
		return simple(code.RunDefers)
	case *ssa.If:
		return simple(code.If, i.Cond)
	case *ssa.Return:
		return simple(code.Return, i.Results...)
	case *ssa.Panic:
		return simple(code.Panic, i.X)
	}
	return simple(code.Other, ssax.AppendOperands(nil, instr)...)
}

// isExact reports whether op has the same result with signed 64-bit integers, which the evaluator
// uses. It disregards overflows, other than that of an unsigned number below zero.
func isExact(op *ssa.BinOp) bool {
	t, ok := op.Type().Underlying().(*types.Basic)
	switch op.Op {
	case token.SUB:
		return ok && t.Info()&types.IsUnsigned == 0
	case token.QUO:
		return ok && t.Info()&types.IsInteger != 0
	}
	return true
}

// conversion translates the conversion of an integer. Only the small types are likely to lose bits.
func (f *function) conversion(i *ssa.Convert) code.Instr {
	masked := func(mask int) code.Instr {
		args := append(f.operands(i.X), f.add(code.Instr{Op: code.Number, N: mask}))
		return code.Instr{Op: code.Binary, N: int(token.AND), Args: args}
	}
	switch i.Type().Underlying().(*types.Basic).Kind() {
	case types.Uint8:
		return masked(math.MaxUint8)
	case types.Uint16:
		return masked(math.MaxUint16)
	case types.Int8, types.Int16:
		return code.Instr{Op: code.Other, Args: f.operands(i.X)}
	}
	return code.Instr{Op: code.Copy, Args: f.operands(i.X)}
}

// termination returns Panic or Exit if call does not return.
func termination(call *ssa.Call) (op code.Op, ends bool) {
	instrs, fn := call.Block().Instrs, ssax.CalledFunc(&call.Call)
	switch instrs[len(instrs)-1].(type) {
	case *ssa.Call: // see ssax.TruncateAtFatal
		ends = instrs[len(instrs)-1] == call
	case *ssa.Panic:
		ends = fn != nil && ssax.NoReturn(fn)
	}
	if ends && (strings.Contains(ssax.CalleeName(&call.Call), "Panic") || ssax.AbortsRequest(&call.Call)) {
		return code.Panic, true
	}
	return code.Exit, ends
}

func (f *function) call(op code.Op, c *ssa.CallCommon) code.Instr {
	in := code.Instr{Op: op, N: ir.Btoi(c.IsInvoke()), Args: f.operands(append(append(make([]ssa.Value, 0, 8), c.Value), c.Args...)...)}
	called := c.Method
	switch callee := c.Value.(type) {
	case *ssa.Builtin:
		in.Name = callee.Name()
	case *ssa.Function:
		called, _ = callee.Object().(*types.Func)
	}
	if called != nil {
		in.Name = memo.Get(&f.funcNames, called.Origin(), (*types.Func).FullName)
	}
	if target := errorTarget(in.Name, c); target != nil { // an extra operand describes the type
		in.Args = append(in.Args, f.add(f.assertion(nil, target)))
	}
	return in
}

// errorTarget returns the type that a call of errors.As or errors.AsType looks for, or nil.
func errorTarget(name string, c *ssa.CallCommon) types.Type {
	switch {
	case name == "errors.AsType":
		return c.Signature().Results().At(0).Type()
	case strings.HasSuffix(name, "errors.As") && len(c.Args) == 2:
		if p, ok := ssax.Unbox(c.Args[1]).Type().(*types.Pointer); ok {
			return p.Elem()
		}
	}
	return nil
}

func (f *function) box(t types.Type, operand int) code.Instr {
	return code.Instr{Op: code.Box, N: ir.Btoi(f.hidesMethods(t)), Name: f.typeName(t), Args: []int{operand}}
}

func (f *function) assertion(x ssa.Value, t types.Type) code.Instr {
	iface, ok := t.Underlying().(*types.Interface)
	if !ok {
		return code.Instr{Op: code.Assert, Name: f.typeName(t), Args: f.operands(x)}
	}
	var methods []string
	for m := range iface.Methods() {
		methods = append(methods, m.Name())
	}
	return code.Instr{Op: code.Assert, N: 1, Name: strings.Join(methods, " "), Args: f.operands(x)}
}

func (f *function) slice(i *ssa.Slice) code.Instr {
	in := code.Instr{Op: code.Slice, Args: f.operands(i.X, i.Low)}
	if i.High != nil {
		in.Args = f.operands(i.X, i.Low, i.High)
	}
	if p, ok := i.X.Type().Underlying().(*types.Pointer); ok {
		if array, ok := p.Elem().Underlying().(*types.Array); ok {
			if i.High == nil {
				in.Args = append(in.Args, f.add(code.Instr{Op: code.Number, N: int(array.Len())}))
			}
			high := f.instrs[in.Args[2]]
			in.N = ir.Btoi(high.Op == code.Number && high.N == int(array.Len()))
		}
	}
	return in
}

func (f *function) unary(i *ssa.UnOp) code.Instr {
	switch i.Op {
	case token.ARROW:
		return code.Instr{Op: code.Receive, Args: f.source(i.X)}
	case token.NOT:
		return code.Instr{Op: code.Not, Args: f.operands(i.X)}
	case token.SUB:
		return code.Instr{Op: code.Binary, N: int(token.SUB), Args: f.operands(nil, i.X)}
	case token.MUL:
		if g, ok := i.X.(*ssa.Global); ok && f.isSentinel(g) {
			return f.sentinel(g)
		}
		return code.Instr{Op: code.Load, Args: f.operands(i.X)}
	}
	return code.Instr{Op: code.Other, Args: f.operands(i.X)}
}

// isSentinel reports whether g is an error that is set when its package is initialized.
func (f *function) isSentinel(g *ssa.Global) bool {
	isSet := len(f.Inits[g]) == 1 || !f.Analyzed[g.Pkg.Pkg]
	return isSet && ssax.IsError(g.Type().(*types.Pointer).Elem())
}

func (f *function) sentinel(g *ssa.Global) code.Instr {
	in := code.Instr{Op: code.Sentinel, Name: g.String()}
	for _, v := range f.Inits[g] {
		if original := ssax.LoadedGlobal(v); original != nil { // var ErrMissing = sql.ErrNoRows
			return f.sentinel(original)
		}
		// Unlike a pointer, a number or a struct can equal an error that is made elsewhere.
		if boxed, ok := v.(*ssa.MakeInterface); ok && !isPointer(boxed.X.Type()) {
			contents := code.Instr{Op: code.Opaque, Name: g.String()}
			if c, ok := boxed.X.(*ssa.Const); ok {
				contents = literal(c.Value)
			}
			return f.box(boxed.X.Type(), f.add(contents))
		}
		call, ok := v.(*ssa.Call)
		if !ok || ssax.CalledFunc(&call.Call) == nil || len(call.Call.Args) == 0 {
			continue
		}
		name := ssax.CalledFunc(&call.Call).FullName()
		isPlain := name == "errors.New" || name == "github.com/pkg/errors.New" || name == "fmt.Errorf"
		if text, ok := ssax.StringConst(call.Call.Args[0]); ok && isPlain && !strings.Contains(text, "%") {
			in.Args = f.operands(call.Call.Args[0])
		}
	}
	return in
}

func (f *function) selection(i *ssa.Select) code.Instr {
	in := code.Instr{Op: code.Select, N: ir.Btoi(i.Blocking)}
	for _, c := range i.States {
		if c.Dir == types.SendOnly {
			in.Name, in.Args = in.Name+"s", append(in.Args, f.operands(c.Chan, c.Send)...)
		} else {
			in.Name, in.Args = in.Name+"r", append(in.Args, f.source(c.Chan)...)
		}
	}
	return in
}

// source returns the operands of a receive from ch.
func (f *function) source(ch ssa.Value) []int {
	element := code.Instr{Op: code.Text}
	if t, ok := ch.Type().Underlying().(*types.Chan); ok {
		element.Name = f.typeName(t.Elem())
	}
	return append(f.operands(ch), f.add(element))
}

// hidesMethods reports whether t may have methods that the analyzed code does not declare for it.
func (c *Compiler) hidesMethods(t types.Type) bool {
	if named := ssax.NamedOf(t); named != nil && (!c.Analyzed[named.Obj().Pkg()] || named.TypeArgs().Len() > 0) {
		return true
	}
	if fields := ssax.StructOf(t); fields != nil {
		for field := range fields.Fields() {
			if field.Embedded() && field.Type() != types.Universe.Lookup("error").Type() {
				return true
			}
		}
	}
	return false
}

func (c *Compiler) typeName(t types.Type) string {
	if p, ok := types.Unalias(t).(*types.Pointer); ok {
		return "*" + c.typeName(p.Elem())
	}
	return memo.Get(&c.typeNames, types.Unalias(t), func(t types.Type) string {
		if named, ok := t.(*types.Named); ok && isLocal(named.Obj()) { // it may shadow a type of the package
			return t.String() + " (local)"
		}
		return t.String()
	})
}

func isPointer(t types.Type) bool {
	_, ok := t.Underlying().(*types.Pointer)
	return ok
}

func isLocal(obj types.Object) bool {
	return obj.Pkg() != nil && obj.Parent() != nil && obj.Parent() != obj.Pkg().Scope()
}

func (c *Compiler) classesOf(t types.Type) (classes []code.Class) {
	switch t := t.(type) {
	case *types.Tuple:
		for v := range t.Variables() {
			classes = append(classes, c.classesOf(v.Type())...)
		}
		return classes
	case *types.Named:
		return single[memo.Get(&c.classes, t, func(t *types.Named) code.Class { return classOf(t) })]
	}
	return single[classOf(t)]
}

// single holds, for each class, the list that consists of it.
var single = func() (lists [code.Ref + 1][]code.Class) {
	for class := range lists {
		lists[class] = []code.Class{code.Class(class)}
	}
	return lists
}()

func classOf(t types.Type) code.Class {
	switch u := t.Underlying().(type) {
	case *types.Basic:
		switch {
		case u.Info()&types.IsBoolean != 0:
			return code.Bool
		case u.Info()&types.IsInteger != 0:
			return code.Int
		case u.Info()&types.IsString != 0:
			return code.String
		}
	case *types.Signature:
		if ssax.TypeSymbol(t).Package == "context" {
			return code.CancelFunc
		}
		return code.Func
	case *types.Map:
		return code.Map
	case *types.Chan:
		return code.Chan
	case *types.Pointer, *types.Slice, *types.Interface:
		switch {
		case ssax.IsError(t):
			return code.Error
		case ssax.TypeSymbol(t).Package == "context":
			return code.Context
		}
		return code.Ref
	}
	return code.Data
}
