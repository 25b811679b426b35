package lower

import (
	"go/token"
	"go/types"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// A funcBuilder assembles the effect graph of one SSA function from the answers
// of its components. Each component owns its caches and budgets, and depends only
// on those listed before it.
//
// It visits the blocks in order. An instruction that the first pass has numbered becomes a
// node, and a condition becomes the predicate of its block:
//
//	_, err := tx.Exec(query, id) // a node; see call.go
//	if err != nil { // a predicate; see branch.go
//		return err // a node with the outcome of Exec; see outcome.go
//	}
//
// Other instructions, such as arithmetic, appear only in the descriptions of operands. After
// the last block it records what holds for the whole function, such as its results and stores.
type funcBuilder struct {
	*funcIndex
	values   *valueBuilder
	deps     *lineageBuilder
	outcomes *outcomeBuilder
	keys     *keyReader
	queries  *queryReader
	branches *branchBuilder

	p   *Lowerer
	out *ir.Func
	// isSkipped reports whether the body is too large to be lowered.
	isSkipped bool
	// spare is an empty Details that no node uses, or nil.
	spare *ir.Details
	// changes holds what is done to the program when the function is committed.
	changes []func()
}

func (lw *Lowerer) newFuncBuilder(fn *ssa.Function) *funcBuilder {
	ix := newFuncIndex(&lw.programIndex, fn, lw.out.Limits)
	b := &funcBuilder{funcIndex: ix, p: lw}
	b.out = b.header()
	b.values = newValueBuilder(ix, b.enqueue)
	b.deps = newLineageBuilder(ix, b.out)
	b.outcomes = &outcomeBuilder{ix, b.values}
	b.keys = &keyReader{ix, b.deps}
	b.queries = &queryReader{funcIndex: ix, deps: b.deps}
	b.branches = &branchBuilder{ix, b.deps, b.outcomes, b.keys, nil, map[string][]*ir.Predicate{}}
	return b
}

// build lowers the body and enqueues the functions that it refers to. parent is nil unless
// the function is a closure.
func (b *funcBuilder) build(parent *ir.Func) {
	if b.annotations.isDescribedByStatements(b.fn) {
		b.buildWrapper()
		return
	}
	if b.isSkipped {
		b.buildSkipped()
		return
	}
	b.out.ParentCanFail = classify.ParentCanFail(b.out, parent)
	b.recordExchange()
	for _, block := range b.fn.Blocks {
		b.block(block)
	}
	b.joinReturns()
	b.deps.recordOutflows()
	b.recordRetryOptions()
	b.recordDeclarations()
	b.recordMessageIDs()
	b.deps.resolveDeltas()
	b.recordStores()
	b.recordPayloads()
	b.recordMemoryWrites()
	b.out.Code = b.compiler.Compile(b.fn, b.ids)
}

// recordStores records the state, transactions and clients that the function
// stores outside its local variables.
func (b *funcBuilder) recordStores() {
	for instr := range ssax.AllInstrs(b.fn) {
		b.out.ChangesMemory = b.out.ChangesMemory || changesMemory(instr)
		switch s := instr.(type) {
		case *ssa.Store:
			if b.types.admitsTx(s.Val.Type()) && allocOf(s.Addr) == nil {
				b.out.StoresTx = true
			}
			b.recordReassignment(s)
			b.recordStore(ssax.LocationKey(s.Addr), s.Val)
		case *ssa.MapUpdate:
			b.recordStore(ssax.LoadedLocation(s.Map), s.Value)
			b.recordTableEntry(s)
		}
	}
}

// recordStore records library values, and containers of them, that are stored in fields
// and globals. They connect a consumer's configuration to its receive loop, and show
// whether a handle that may be a transaction is one.
func (b *funcBuilder) recordStore(key string, value ssa.Value) {
	isLibraryValue := b.types.isLibraryType(value.Type()) || b.types.isLibraryType(ssax.ElementType(value.Type()))
	if key == "" || !isLibraryValue && b.types.Of(value.Type()) != catalog.Either {
		return
	}
	if v := b.values.of(value); v.Kind != ir.ValueUnknown && v.Kind != ir.ValueNil {
		b.later(func() { b.p.out.Kept[key] = append(b.p.out.Kept[key], ir.StoredRef{Func: b.out.Symbol, Value: v}) })
	}
}

// header returns the function without its body.
func (b *funcBuilder) header() *ir.Func {
	fn := b.fn
	out := &ir.Func{
		Symbol: b.symbol, Name: ssax.DisplayName(fn), Package: ssax.PackageOf(fn),
		Pos: b.syntax.position(fn.Pos()), ErrResult: -1, BoolResult: -1, Message: -1,
		Method: fn.Signature.Recv() != nil, Synthetic: fn.Synthetic != "" && fn.Origin() == nil && !ssax.IsLoopBody(fn),
		LoopBody: ssax.IsLoopBody(fn),
	}
	out.Uninstantiated = ssax.IsUninstantiated(fn)
	if fn.Parent() != nil {
		out.Parent = b.symbolOf(fn.Parent())
	}
	out.ORMHook, out.Route = isGormHook(fn), taggedRoute(fn)
	out.Sibling = b.p.siblings[out.Package]
	out.Annotations, out.Expendable = b.annotations.ofFunc(fn), b.annotations.expendable[fn.Pos()]
	for i, v := range fn.Params {
		out.Params = append(out.Params, b.param(v.Name(), v.Type()))
		out.Params[i].Controller = ssax.IsController(v.Type())
		out.Params[i].Asserted, out.Params[i].Event = assertedType(v), b.types.isEvent(v.Name(), v.Type())
		if broker, ok := b.types.holdsMessages(v.Type()); ok && !(out.Method && i == 0) && !fn.Signature.Variadic() {
			out.Params[i].HoldsMessages, out.MessageBroker = true, broker
		}
		if b.types.Of(v.Type()) == catalog.Message && out.Message < 0 {
			out.Message = i
			out.MessageBroker, out.JobKind = b.types.brokerOf(v.Type()), jobKindOf(v.Type())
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
	out.Nodes, out.Blocks = make([]*ir.Node, len(b.ids)), make([]ir.Block, 0, len(fn.Blocks))
	return out
}

func (b *funcBuilder) param(name string, t types.Type) ir.Param {
	return ir.Param{Name: name, Type: ssax.TypeName(t), Class: b.types.Of(t), Request: b.types.isRequest(t), Interface: types.IsInterface(t), Record: b.types.isRecord(t)}
}

// assertedType computes Param.Asserted.
func assertedType(param *ssa.Parameter) string {
	for _, use := range *param.Referrers() {
		if t, ok := use.(*ssa.TypeAssert); ok && !t.CommaOk && t.Block().Index == 0 && hasOneName(t.AssertedType) {
			return concreteName(t.AssertedType)
		}
	}
	return ""
}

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
				out.Phis = append(out.Phis, b.outcomes.phi(i))
			}
		case *ssa.If:
			if len(out.Succs) == 2 {
				out.If = b.branches.predicate(block, i.Cond)
			}
		}
		out.Appends = out.Appends || addsElement(instr) && b.accumulates(instr)
		out.Totals = out.Totals || b.addsToTotal(instr)
		b.recordBufferRead(instr)
		b.recordClient(instr)
		if kind, ok := b.nodeKindOf(instr); ok {
			id := b.ids[instr]
			n := b.node(instr, kind)
			n.ID, n.Kind, n.InLoop = id, kind, len(b.loops[block]) > 0
			for _, op := range ssax.ChanOps(instr) {
				b.recordChannelOrigins(n, op)
			}
			b.compact(n)
			b.out.Nodes[id] = n
			out.Nodes = append(out.Nodes, id)
		}
	}
	b.out.Blocks = append(b.out.Blocks, out)
}

// newNode returns a node at pos that is likely to be edited.
func (b *funcBuilder) newNode(pos token.Pos) *ir.Node {
	n := &ir.Node{Pos: b.syntax.position(pos), Details: b.spare}
	b.spare = nil
	return n
}

// compact takes the details from n if they are empty, as most are, and keeps them for the next node.
func (b *funcBuilder) compact(n *ir.Node) {
	details := n.Details
	if n.Compact(); details != nil && n.Details == nil {
		b.spare = details
	}
}

func (b *funcBuilder) node(instr ssa.Instruction, kind ir.NodeKind) *ir.Node {
	switch i := instr.(type) {
	case ssa.CallInstruction:
		return b.call(i)
	case *ssa.Store:
		if kind == ir.NodeBuffer {
			return b.bufferNode(i)
		}
		return &ir.Node{Key: b.outcomes.addressKey(i.Addr, ssax.IsBool(i.Val.Type())), Err: b.outcomes.source(i.Val)}
	case *ssa.Send:
		return b.sendNode(i)
	case *ssa.Select:
		return b.selectNode(i)
	case *ssa.UnOp:
		return b.receiveNode(i)
	case *ssa.Return:
		return b.returnNode(i)
	case *ssa.Lookup:
		return b.keys.mapNode(i.Pos(), ir.KeyGet, i.X, i.Index)
	case *ssa.MapUpdate:
		return b.keys.mapNode(i.Pos(), ir.KeySet, i.Map, i.Key)
	}
	return &ir.Node{}
}

func (b *funcBuilder) returnNode(i *ssa.Return) *ir.Node {
	pos := i.Pos()
	if syntax := b.fn.Syntax(); !pos.IsValid() && syntax != nil {
		pos = syntax.End() - 1 // the function ends without a return
	}
	n := b.newNode(pos)
	for r, v := range i.Results {
		n.Results = append(n.Results, b.values.of(v))
		switch r {
		case b.out.ErrResult:
			n.Err = b.outcomes.source(v)
			n.Edit().FinalError = b.finalError(returnedValue(i.Block(), v))
		case b.out.BoolResult:
			n.Bool = b.outcomes.boolResult(v)
		}
	}
	if n.Bool.Const == ir.Unknown {
		n.Edit().Answer = b.branches.answer(i)
	}
	if b.out.LoopBody {
		n.Edit().Jump = storedJump(i.Block())
	}
	b.setSettlement(n, i)
	return n
}

// joinReturns sets Func.Returns to the union of the operands of all return
// statements.
func (b *funcBuilder) joinReturns() {
	for r := range b.fn.Signature.Results().Len() {
		choice := &ir.Value{Kind: ir.ValueChoice}
		for n := range b.out.All() {
			if r < len(n.Results) && n.Results[r].Kind != ir.ValueNil && n.Results[r].Kind != ir.ValueUnknown {
				choice.Of = append(choice.Of, n.Results[r])
			}
		}
		if len(choice.Of) == 1 {
			choice = choice.Of[0]
		}
		b.out.Returns = append(b.out.Returns, choice)
	}
}
