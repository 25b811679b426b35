package lower

import (
	"cmp"
	"go/token"
	"go/types"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
)

// A funcIndex numbers the nodes and variables of one SSA function and lists the
// values stored in their fields. All components of a funcBuilder share it.
type funcIndex struct {
	*programIndex
	fn     *ssa.Function
	symbol string
	limits *limit.Log

	tracer *defs.Tracer
	// nilness is not shared, because its answers in a cycle depend on where it is entered.
	nilness *ssax.Nilness
	// needsCaller is set when a part of a query turns out to be a parameter.
	needsCaller bool
	// omitsStatement is set when the text that stands for several has another verb than one of them.
	omitsStatement bool

	ids         map[ssa.Instruction]int // node IDs
	phis        map[*ssa.Phi]int
	cells       map[*ssa.Alloc]int
	fieldStores map[*ssa.Alloc][]fieldStore
	loops       map[*ssa.BasicBlock][]int // headers of the enclosing loops
}

type fieldStore struct {
	name  string
	value ssa.Value
}

func newFuncIndex(prog *programIndex, fn *ssa.Function, limits *limit.Log) *funcIndex {
	ix := &funcIndex{
		programIndex: prog,
		fn:           fn,
		symbol:       prog.symbolOf(fn),
		limits:       limits,
		nilness:      ssax.NewNilness(),
		ids:          map[ssa.Instruction]int{},
		phis:         map[*ssa.Phi]int{},
		cells:        map[*ssa.Alloc]int{},
		fieldStores:  map[*ssa.Alloc][]fieldStore{},
		loops:        ssax.LoopHeaders(fn),
	}
	ix.tracer = prog.defs.NewTracer(func() { limits.Record(limit.DefinitionSteps, ix.symbol) })
	for instr := range ssax.AllInstrs(fn) {
		switch i := instr.(type) {
		case *ssa.Store:
			ix.indexStore(i)
		case *ssa.Phi:
			ix.phis[i] = len(ix.phis)
		case *ssa.Alloc:
			ix.cellIndex(i)
		}
		if _, ok := ix.nodeKindOf(instr); ok {
			ix.ids[instr] = len(ix.ids)
		}
	}
	return ix
}

func (ix *funcIndex) indexStore(i *ssa.Store) {
	if a, ok := i.Addr.(*ssa.FieldAddr); ok {
		if base := baseAlloc(a.X); base != nil {
			ix.fieldStores[base] = append(ix.fieldStores[base], fieldStore{ssax.FieldName(a.X.Type(), a.Field), i.Val})
		}
	}
}

// baseAlloc returns the local variable that v is, or is an element of, or nil.
func baseAlloc(v ssa.Value) *ssa.Alloc {
	if i, ok := v.(*ssa.IndexAddr); ok {
		v = i.X
	}
	return allocOf(v)
}

// allocOf returns v if it is a local variable, or nil.
func allocOf(v ssa.Value) *ssa.Alloc {
	a, _ := v.(*ssa.Alloc)
	return a
}

// variableOf returns the local variable that v is or is loaded from, or nil.
func variableOf(v ssa.Value) *ssa.Alloc { return cmp.Or(allocOf(v), ssax.LoadedAddr[*ssa.Alloc](v)) }

// baseOf returns the value of which addr selects a field or element, at any depth, or else addr.
func baseOf(addr ssa.Value) ssa.Value {
	switch addr.(type) {
	case *ssa.FieldAddr, *ssa.IndexAddr:
		return baseOf(ssax.FirstOperand(addr))
	}
	return addr
}

// nodeKindOf reports whether instr is lowered to a node, and of which kind.
func (ix *funcIndex) nodeKindOf(instr ssa.Instruction) (ir.NodeKind, bool) {
	switch i := instr.(type) {
	case *ssa.Call:
		return ir.NodeCall, true
	case *ssa.Go:
		return ir.NodeGo, true
	case *ssa.Defer:
		return ir.NodeDefer, true
	case *ssa.RunDefers:
		return ir.NodeRunDefers, true
	case *ssa.Send, *ssa.Select:
		return ir.NodeSend, true
	case *ssa.Return:
		return ir.NodeReturn, true
	case *ssa.UnOp:
		return ir.NodeReceive, i.Op == token.ARROW
	case *ssa.Store:
		if isOutcomeType(i.Val.Type()) {
			return ir.NodeStore, true
		}
		return ir.NodeBuffer, len(bufferedValues(i)) > 0
	case *ssa.Lookup:
		return ir.NodeMap, ix.types.sharedMap(i.X) != ""
	case *ssa.MapUpdate:
		return ir.NodeMap, ix.types.sharedMap(i.Map) != ""
	}
	return 0, false
}

func isOutcomeType(t types.Type) bool { return ssax.IsError(t) || ssax.IsBool(t) }

func (ix *funcIndex) nodeID(i ssa.Instruction) int { return ix.ids[i] }

func (ix *funcIndex) cellIndex(a *ssa.Alloc) int {
	if n, ok := ix.cells[a]; ok {
		return n
	}
	n := len(ix.cells)
	ix.cells[a] = n
	return n
}

// declaredName returns the name of the enclosing declared function.
func (ix *funcIndex) declaredName() string { return ssax.Outermost(ix.fn).Name() }

// recvName returns the receiver type name of the enclosing declared method, or "".
func (ix *funcIndex) recvName() string {
	if r := ssax.Outermost(ix.fn).Signature.Recv(); r != nil {
		return ssax.TypeName(r.Type())
	}
	return ""
}

func (ix *funcIndex) paramIndex(v *ssa.Parameter) int { return slices.Index(ix.fn.Params, v) }

func (ix *funcIndex) freeIndex(v *ssa.FreeVar) int { return slices.Index(ix.fn.FreeVars, v) }

// spend takes one step from a budget for limit l and reports whether one was left.
func (ix *funcIndex) spend(l limit.Limit, budget *int) bool {
	if ix.limits.Exhausted(l, *budget, ix.symbol) {
		return false
	}
	*budget--
	return true
}
