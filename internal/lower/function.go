package lower

import (
	"go/token"
	"go/types"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ssax"
)

// funcBuilder builds the effect graph of one SSA function.
type funcBuilder struct {
	p       *Lowerer
	cat     *catalog.Catalog
	classes *ssax.Classifier
	fn      *ssa.Function
	out     *ir.Func

	values     map[ssa.Value]*ir.Value
	pending    map[ssa.Value]bool
	budget     int
	textBudget int
	// textBindings binds parameters to arguments while a string-returning callee is
	// evaluated.
	textBindings  map[*ssa.Parameter]ssa.Value
	stores        map[*ssa.Alloc][]ssa.Value
	fieldStores   map[*ssa.Alloc][]fieldStore
	cells         map[*ssa.Alloc]int
	ids           map[ssa.Instruction]int
	phis          map[*ssa.Phi]int
	loops         map[*ssa.BasicBlock][]int
	from          *lineageBuilder
	closures      map[*ssa.MakeClosure]int
	deltas        map[ssa.Value]int
	pendingDeltas []pendingDelta
	assigns       map[ssa.Instruction]int
	queries       map[*ssa.Call][]string
}

type fieldStore struct {
	name  string
	value ssa.Value
}

func (p *Lowerer) function(fn *ssa.Function) *ir.Func {
	ssax.TruncateAtFatal(fn)
	b := &funcBuilder{
		p: p, cat: p.Catalog, classes: p.Classes, fn: fn,
		values: map[ssa.Value]*ir.Value{}, pending: map[ssa.Value]bool{},
		stores: map[*ssa.Alloc][]ssa.Value{}, fieldStores: map[*ssa.Alloc][]fieldStore{},
		cells: map[*ssa.Alloc]int{}, ids: map[ssa.Instruction]int{}, phis: map[*ssa.Phi]int{},
		textBindings: map[*ssa.Parameter]ssa.Value{}, closures: map[*ssa.MakeClosure]int{}, deltas: map[ssa.Value]int{},
		assigns: map[ssa.Instruction]int{}, queries: map[*ssa.Call][]string{},
	}
	b.from = newLineageBuilder(b)
	b.header()
	b.index()
	b.loops = ssax.LoopHeaders(fn)
	for _, block := range fn.Blocks {
		b.block(block)
	}
	b.joinReturns()
	b.markConstTests()
	b.recordOutflows()
	b.resolveDeltas()
	return b.out
}

// header fills in the signature.
func (b *funcBuilder) header() {
	fn := b.fn
	out := &ir.Func{
		Symbol: ssax.FuncSymbol(fn), Name: ssax.DisplayName(fn), Package: ssax.PackageOf(fn),
		Pos: b.p.position(fn.Pos()), ErrResult: -1, BoolResult: -1, Message: -1,
		Method: fn.Signature.Recv() != nil, Synthetic: fn.Synthetic != "" && fn.Origin() == nil,
	}
	out.Uninstantiated = ssax.IsUninstantiated(fn)
	if fn.Parent() != nil {
		out.Parent = ssax.FuncSymbol(fn.Parent())
	}
	out.ORMHook = isGormHook(fn)
	out.Annotations = b.invocationAnnotations(fn.Pos())
	out.Test = strings.HasSuffix(out.Pos.File, "_test.go")
	for i, v := range fn.Params {
		out.Params = append(out.Params, b.param(v.Name(), v.Type()))
		if broker, ok := b.p.holdsMessages(v.Type()); ok && !(out.Method && i == 0) && !fn.Signature.Variadic() {
			out.Params[i].HoldsMessages, out.MessageBroker = true, broker
		}
		if b.classes.Of(v.Type()) == catalog.Message && out.Message < 0 {
			out.Message = i
			out.MessageBroker = brokerOf(b.classes, v.Type())
		}
	}
	for _, v := range fn.FreeVars {
		out.Free = append(out.Free, b.param(v.Name(), v.Type()))
	}
	for i := range fn.Signature.Results().Len() {
		out.Results = append(out.Results, ssax.TypeName(fn.Signature.Results().At(i).Type()))
		switch t := fn.Signature.Results().At(i).Type(); {
		case ssax.IsError(t):
			out.ErrResult = i
		case ssax.IsBool(t):
			out.BoolResult = i
		default:
			out.HasErrorField = out.HasErrorField || ssax.HasErrorField(t)
		}
	}
	b.out = out
}

func (b *funcBuilder) param(name string, t types.Type) ir.Param {
	return ir.Param{Name: name, Type: ssax.TypeName(t), Class: b.classes.Of(t), Request: ssax.IsRequest(t), Interface: types.IsInterface(t), Record: b.p.isRecord(t)}
}

// index numbers the nodes, phis and local variables, and records the values stored
// in each variable.
func (b *funcBuilder) index() {
	for _, block := range b.fn.Blocks {
		for _, instr := range block.Instrs {
			switch i := instr.(type) {
			case *ssa.Store:
				b.indexStore(i)
			case *ssa.Phi:
				b.phis[i] = len(b.phis)
			case *ssa.Alloc:
				b.cellIndex(i)
			}
			if b.nodeKindOf(instr) >= 0 {
				b.ids[instr] = len(b.out.Nodes)
				b.out.Nodes = append(b.out.Nodes, nil)
			}
		}
	}
}

func (b *funcBuilder) indexStore(i *ssa.Store) {
	if c := b.classes.Of(i.Val.Type()); c == catalog.Tx || c == catalog.Either {
		if _, local := i.Addr.(*ssa.Alloc); !local {
			b.out.StoresTx = true
		}
	}
	switch a := i.Addr.(type) {
	case *ssa.Alloc:
		b.stores[a] = append(b.stores[a], i.Val)
	case *ssa.FieldAddr:
		if base := baseAlloc(a.X); base != nil {
			b.fieldStores[base] = append(b.fieldStores[base], fieldStore{ssax.FieldName(a.X.Type(), a.Field), i.Val})
		}
	case *ssa.IndexAddr: // the elements of an array stand for the array
		if base := allocOf(a.X); base != nil {
			b.stores[base] = append(b.stores[base], i.Val)
		}
	}
}

func (b *funcBuilder) nodeKindOf(instr ssa.Instruction) int {
	switch i := instr.(type) {
	case *ssa.Call:
		return int(ir.NodeCall)
	case *ssa.Go:
		return int(ir.NodeGo)
	case *ssa.Defer:
		return int(ir.NodeDefer)
	case *ssa.RunDefers:
		return int(ir.NodeRunDefers)
	case *ssa.Send:
		return int(ir.NodeSend)
	case *ssa.Return:
		return int(ir.NodeReturn)
	case *ssa.Select:
		return int(ir.NodeSend)
	case *ssa.UnOp:
		if i.Op == token.ARROW {
			return int(ir.NodeReceive)
		}
	case *ssa.Store:
		if isOutcomeType(i.Val.Type()) {
			return int(ir.NodeStore)
		}
		if _, ok := bufferedValues(i); ok {
			return int(ir.NodeBuffer)
		}
	case *ssa.Lookup:
		if b.sharedMap(i.X) != "" {
			return int(ir.NodeMap)
		}
	case *ssa.MapUpdate:
		if b.sharedMap(i.Map) != "" {
			return int(ir.NodeMap)
		}
	}
	return -1
}

func isOutcomeType(t types.Type) bool { return ssax.IsError(t) || ssax.IsBool(t) }

func (b *funcBuilder) nodeID(i ssa.Instruction) int { return b.ids[i] }

func (b *funcBuilder) cellIndex(a *ssa.Alloc) int {
	if n, ok := b.cells[a]; ok {
		return n
	}
	n := len(b.cells)
	b.cells[a] = n
	return n
}

func (b *funcBuilder) paramIndex(v *ssa.Parameter) int {
	for i, p := range b.fn.Params {
		if p == v {
			return i
		}
	}
	return -1
}

func (b *funcBuilder) freeIndex(v *ssa.FreeVar) int {
	for i, p := range b.fn.FreeVars {
		if p == v {
			return i
		}
	}
	return -1
}

func (b *funcBuilder) enqueue(fn *ssa.Function) { b.p.Enqueue(fn) }

func (b *funcBuilder) block(block *ssa.BasicBlock) {
	out := ir.Block{Loops: b.loops[block]}
	for _, s := range ssax.NormalSuccs(block) {
		out.Succs = append(out.Succs, s.Index)
	}
	for _, p := range block.Preds {
		out.Preds = append(out.Preds, p.Index)
	}
	for _, instr := range block.Instrs {
		switch i := instr.(type) {
		case *ssa.Phi:
			if isOutcomeType(i.Type()) {
				out.Phis = append(out.Phis, b.phi(i))
			}
		case *ssa.If:
			if len(out.Succs) == 1 {
				break
			}
			out.Cond = b.cond(i.Cond, 6)
			out.RecordsFailure = out.Cond != nil && b.recordsFailure(block, out.Cond)
			out.ContextDone, out.CallTests, out.Type = ssax.IsContextDoneCase(i.Cond), b.callTests(i.Cond), b.typeTest(i.Cond)
			if out.Branch = b.branch(i.Cond, 4); out.Branch != nil {
				out.Branch.Pos = b.p.position(i.Cond.Pos())
			}
		}
		out.Appends = out.Appends || addsElement(instr) && b.accumulates(instr)
		b.recordBufferRead(instr)
		if kind := b.nodeKindOf(instr); kind >= 0 {
			id := b.ids[instr]
			n := b.node(instr, ir.NodeKind(kind))
			n.ID, n.Kind, n.InLoop = id, ir.NodeKind(kind), len(b.loops[block]) > 0
			b.out.Nodes[id] = n
			out.Nodes = append(out.Nodes, id)
		}
	}
	b.out.Blocks = append(b.out.Blocks, out)
}

func (b *funcBuilder) phi(i *ssa.Phi) ir.Phi {
	out := ir.Phi{Key: ir.Key{Kind: 'p', Index: b.phis[i], Bool: ssax.IsBool(i.Type())}}
	for _, e := range i.Edges {
		out.From = append(out.From, b.source(e, 6))
	}
	return out
}

func (b *funcBuilder) node(instr ssa.Instruction, kind ir.NodeKind) *ir.Node {
	switch i := instr.(type) {
	case ssa.CallInstruction:
		return b.call(i)
	case *ssa.Store:
		if kind == ir.NodeBuffer {
			return b.bufferNode(i)
		}
		return &ir.Node{Key: b.addressKey(i.Addr, ssax.IsBool(i.Val.Type())), Err: b.source(i.Val, 6)}
	case *ssa.Send:
		return b.sendNode(i)
	case *ssa.Select:
		return b.selectNode(i)
	case *ssa.UnOp:
		return b.receiveNode(i)
	case *ssa.Return:
		return b.returnNode(i)
	case *ssa.Lookup:
		return b.mapNode(i.Pos(), ir.KeyGet, i.X, i.Index)
	case *ssa.MapUpdate:
		return b.mapNode(i.Pos(), ir.KeySet, i.Map, i.Key)
	}
	return &ir.Node{}
}

func (b *funcBuilder) returnNode(i *ssa.Return) *ir.Node {
	pos := i.Pos()
	if syntax := b.fn.Syntax(); !pos.IsValid() && syntax != nil {
		pos = syntax.End() - 1 // the function ends without a return
	}
	n := &ir.Node{Pos: b.p.position(pos)}
	for r, v := range i.Results {
		n.Results = append(n.Results, b.value(v, valueDepth))
		switch r {
		case b.out.ErrResult:
			n.Err = b.source(v, 6)
		case b.out.BoolResult:
			n.Bool = b.source(v, 6)
		}
	}
	return n
}

// joinReturns sets Func.Returns to the union of the operands of all return
// statements.
func (b *funcBuilder) joinReturns() {
	var all [][]*ir.Value
	for _, n := range b.out.Nodes {
		if n != nil && n.Kind == ir.NodeReturn {
			all = append(all, n.Results)
		}
	}
	for r := range b.fn.Signature.Results().Len() {
		choice := &ir.Value{Kind: ir.ValueChoice}
		for _, results := range all {
			if r < len(results) && results[r].Kind != ir.ValueNil && results[r].Kind != ir.ValueUnknown {
				choice.Of = append(choice.Of, results[r])
			}
		}
		if len(choice.Of) == 1 {
			choice = choice.Of[0]
		}
		b.out.Returns = append(b.out.Returns, choice)
	}
}
