package pointsto

import (
	"go/types"
	"iter"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// A Frame is a function in one calling context.
type Frame struct {
	Program *Program
	SSA     *ssa.Function
	Func    *ir.Func
	// Caller calls the function or passes it to a library. It is nil for a root.
	Caller *Call
	Calls  []*Call

	via      *Object // the function or interface value that was called
	receiver *Object
	values   map[ssa.Value]*Set
	calls    map[ssa.CallInstruction]*Call
}

// A Call is a call or channel send in a frame.
type Call struct {
	Frame *Frame
	Instr ssa.Instruction
	Node  *ir.Node
	// Entry describes the callee if it is in the catalog.
	Entry *catalog.Entry
	// Receiver is nil for a call of a function.
	Receiver *Set
	Args     []*Set
	// Callees holds the frames that the call enters, including callbacks of a library.
	Callees []*Frame
	// Incomplete reports whether there may be other callees in the analyzed code.
	Incomplete bool
	// Methods holds the library calls whose receiver is the result of this one.
	Methods []*Call

	common  *ssa.CallCommon
	results map[int]*Set
	opaque  *Object // the result of a library call
	escaped map[*Object]bool
}

// Stack yields c and the calls that lead to it, innermost first. c may be nil.
func (c *Call) Stack() iter.Seq[*Call] {
	return func(yield func(*Call) bool) {
		for at := c; at != nil && yield(at); at = at.Frame.Caller {
		}
	}
}

// Context returns a string that identifies the call stack of c.
func (c *Call) Context() string {
	var b strings.Builder
	for at := range c.Stack() {
		b.WriteString(at.Node.Pos.Start().String())
	}
	return b.String()
}

// Common returns the SSA form of c, or nil if it is a send.
func (c *Call) Common() *ssa.CallCommon { return c.common }

// Callee returns the package path and name of the called function or method, if known.
func (c *Call) Callee() (pkg, name string) { return CalleeOf(c.common) }

// CalleeOf is like [Call.Callee] for the SSA form of a call, which may be nil.
func CalleeOf(common *ssa.CallCommon) (pkg, name string) {
	if common == nil || ssax.CalledFunc(common) == nil {
		return "", ""
	}
	fn := ssax.CalledFunc(common)
	return fn.Pkg().Path(), fn.Name()
}

// Param returns the parameter that receives Args[i].
func (c *Call) Param(i int) *types.Var {
	if c.common == nil || i >= c.common.Signature().Params().Len() {
		return types.NewParam(0, nil, "", types.Typ[types.Invalid])
	}
	return c.common.Signature().Params().At(i)
}

// run generates the constraints of the instructions that have side effects.
func (f *Frame) run() {
	for instr := range ssax.AllInstrs(f.SSA) {
		switch instr := instr.(type) {
		case *ssa.Store:
			f.store(instr)
		case *ssa.MapUpdate:
			f.update(instr)
		case *ssa.Send, *ssa.Select:
			for _, state := range ssax.ChanOps(instr) {
				if state.Send != nil {
					f.send(state.Chan, state.Send, state.Pos, instr)
				}
			}
		case *ssa.Alloc, *ssa.MakeInterface:
			if name := createdType(instr); name != nil {
				f.Program.instancesOf(name).created.include(f.Value(instr.(ssa.Value)))
			}
		case ssa.CallInstruction:
			if ssax.BuiltinName(instr.Common()) == "" {
				f.call(instr)
			}
		}
	}
}

func (f *Frame) call(instr ssa.CallInstruction) {
	m, common := f.Program.module, instr.Common()
	recv, args := ssax.ReceiverAndArgs(common)
	c := &Call{Frame: f, Instr: instr, Node: m.callNode(f.Func, instr), common: common}
	for _, arg := range args {
		c.Args = append(c.Args, f.operand(instr, arg))
	}
	if recv != nil {
		c.Receiver = f.operand(instr, recv)
	}
	f.Calls, f.calls[instr] = append(f.Calls, c), c
	switch fn, isStatic := common.Value.(*ssa.Function); {
	case c.Node.Entry != nil && !m.prog.IR.Own[c.Node.Entry.Symbol.Package]:
		c.callLibrary()
	case isStatic:
		c.Entry = c.Node.Entry
		c.dispatch(fn, nil, c.Receiver)
	case isTracked(common.Value.Type()):
		c.Entry = c.Node.Entry
		callee := f.Value(common.Value)
		callee.each(c.callObject)
		callee.orGuess(c.guessCallees)
	}
}

func (c *Call) callObject(o *Object) {
	switch m := c.Frame.Program.module; {
	case o.kind == function:
		c.dispatch(o.fn, o, nil)
	case o.kind == boxed && c.common.IsInvoke():
		c.dispatch(m.method(o.Type, c.common.Method), o, o.inner)
	case c.common.IsInvoke() && m.declares(c.common.Value.Type()):
		c.guessCallees()
	default:
		c.Incomplete = true
		c.callLibrary()
	}
}

// guessCallees uses the call graph for an interface call whose receiver was not traced.
func (c *Call) guessCallees() {
	if c.Incomplete {
		return
	}
	c.Incomplete = true
	p := c.Frame.Program
	callees := p.module.prog.Calls.Resolve(c.Node)
	for _, symbol := range callees.Symbols {
		if fn := p.module.funcs[symbol]; fn != nil && c.common.IsInvoke() && fn.Signature.Recv() != nil && p.links(fn) {
			c.dispatch(fn, nil, p.inject(fn.Params[0].Type(), p.unknown))
		}
	}
	if len(callees.Symbols) == 0 || callees.Entry != nil {
		c.callLibrary()
	}
}

// dispatch enters fn, once for each struct that its receiver may be.
func (c *Call) dispatch(fn *ssa.Function, via *Object, receiver *Set) {
	p := c.Frame.Program
	switch {
	case !p.module.hasBody(fn) && isAdapter(fn) && receiver != nil:
		receiver.each(c.callObject)
	case !p.module.hasBody(fn):
		c.Incomplete = c.Incomplete || fn != nil && len(fn.Blocks) > 0
		c.callLibrary()
	case receiver == nil:
		c.enter(fn, via, nil, c.Args)
	case ssax.StructOf(fn.Params[0].Type()) == nil:
		c.enter(fn, via, nil, append([]*Set{receiver}, c.Args...))
	default:
		enter := func(o *Object) { c.enter(fn, via, o, append([]*Set{p.newSet(o)}, c.Args...)) }
		receiver.each(enter)
		receiver.orGuess(func() {
			if p.module.isMessaging(fn) {
				p.inject(fn.Params[0].Type(), p.unknown).each(enter)
			} else {
				enter(p.unknown)
			}
		})
	}
}

// isAdapter reports whether fn is a method that calls its receiver, as that of http.HandlerFunc does.
func isAdapter(fn *ssa.Function) bool {
	return fn != nil && fn.Signature.Recv() != nil && types.Identical(fn.Signature.Recv().Type().Underlying(), fn.Signature)
}

func (c *Call) enter(fn *ssa.Function, via, receiver *Object, args []*Set) {
	if f := c.newCallee(fn, via, receiver, args); f != nil {
		for i := range fn.Signature.Results().Len() {
			f.returnTo(c.resultSet(i), i)
		}
	}
}

// newCallee returns a new frame below c, or nil if the call is recursive or over the limit.
func (c *Call) newCallee(fn *ssa.Function, via, receiver *Object, args []*Set) *Frame {
	p, active := c.Frame.Program, 0
	for up := range c.Stack() {
		if f := up.Frame; f.SSA == fn {
			if active++; f.via == via && f.receiver == receiver {
				return nil
			}
		}
	}
	if active >= limit.ContextRecursion.Max() || len(args) != len(fn.Params) || !p.charge(fn) {
		c.Incomplete = true
		return nil
	}
	f := p.newFrame(fn, via, args)
	f.Caller, f.receiver = c, receiver
	c.Callees = append(c.Callees, f)
	return f
}

func (f *Frame) returnTo(s *Set, index int) {
	s.onDemand(func() {
		for ret := range ssax.Returns(f.SSA) {
			s.include(f.Value(ret.Results[index]))
		}
	})
}

func (c *Call) resultSet(index int) *Set {
	if c.results == nil {
		c.results = map[int]*Set{}
	}
	if c.results[index] == nil {
		c.results[index] = c.Frame.Program.newSet()
	}
	return c.results[index]
}

// callLibrary models a callee whose body is not analyzed.
func (c *Call) callLibrary() {
	if c.opaque != nil {
		return
	}
	c.opaque, c.Entry = &Object{Origin: c}, c.Node.Entry
	if c.Entry == nil && c.Node.Iface != "" {
		c.Entry = c.Frame.Program.module.prog.Calls.Resolve(c.Node).Entry
	}
	for i := range c.common.Signature().Results().Len() {
		s := c.resultSet(i)
		s.onDemand(func() {
			if i > 0 || !c.evaluate(s) {
				s.add(c.opaque)
			}
		})
	}
	pkg, _ := c.Callee()
	if c.Receiver != nil && c.Frame.Program.module.prog.IR.Catalog.HasPackage(pkg) {
		c.Receiver.each(func(o *Object) {
			if o.Origin != nil {
				o.Origin.Methods = append(o.Origin.Methods, c)
			}
		})
	}
	if catalog.CallGenerators.Has(pkg) {
		return
	}
	c.decodeSettings()
	c.scanRow()
	for i, arg := range c.Args {
		t := ssax.ItemType(c.Param(i).Type())
		if ssax.IsFunc(t) || types.IsInterface(t) {
			c.escape(arg, t)
		} else if _, isChan := t.Underlying().(*types.Chan); isChan {
			arg.each(func(o *Object) { c.Frame.Program.member(o, selector{}).add(c.opaque) })
		}
	}
}

// escape enters the functions in s, and the methods that the interface t declares, as
// callbacks of c.
func (c *Call) escape(s *Set, t types.Type) {
	p := c.Frame.Program
	s.each(func(o *Object) {
		if c.escaped[o] {
			return
		}
		if c.escaped == nil {
			c.escaped = map[*Object]bool{}
		}
		c.escaped[o] = true
		switch iface, _ := t.Underlying().(*types.Interface); {
		case o.kind == function:
			c.callBack(o.fn, o, nil)
		case o.kind == aggregate:
			c.escape(p.member(o, selector{}), t)
		case o.kind == boxed && ssax.IsFunc(o.Type):
			c.escape(o.inner, t)
		case o.kind == boxed && iface != nil:
			for method := range iface.Methods() {
				if fn := p.module.method(o.Type, method); !p.module.isClientMethod(fn) {
					c.callBack(fn, o, o.inner)
				}
			}
		case o.Origin != nil && c.Entry != nil && c.Entry.Kind == catalog.Handler: // library middleware
			for _, arg := range o.Origin.Args {
				c.escape(arg, t)
			}
		}
	})
}

// isClientMethod reports whether fn is a concrete method of a library in the catalog, or
// the wrapper that promotes one. Passing a client to a library does not call all its methods.
func (m *Module) isClientMethod(fn *ssa.Function) bool {
	if fn == nil {
		return false
	}
	method, ok := fn.Object().(*types.Func)
	if !ok || method.Pkg() == nil || types.IsInterface(method.Signature().Recv().Type()) {
		return false
	}
	path := method.Pkg().Path()
	return !m.prog.IR.Own[path] && m.prog.IR.Catalog.HasPackage(path)
}

func (c *Call) callBack(fn *ssa.Function, via *Object, receiver *Set) {
	p := c.Frame.Program
	if !p.module.hasBody(fn) {
		return
	}
	args := p.injectParams(fn, c.opaque)
	if c.Entry != nil {
		args = slices.Repeat([]*Set{p.newSet(c.opaque)}, len(args))
	}
	if receiver != nil {
		args[0] = receiver
	}
	if f := c.newCallee(fn, via, nil, args); f != nil && c.Entry == nil && receiver == nil {
		f.provide()
	}
}
