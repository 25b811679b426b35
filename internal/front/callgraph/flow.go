package callgraph

import (
	"go/token"
	"go/types"
	"maps"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// A flowGraph records the function and interface values assigned to each
// location. A container is identified with its elements, and a variable with
// its address.
type flowGraph struct {
	// assigned holds stores and the arguments of static calls.
	assigned map[string][]ssa.Value
	// merged holds the assignments that typically join unrelated callers:
	// captures, insertions into shared maps and channels, and the arguments of
	// interface calls.
	merged map[string][]ssa.Value
	// escaped is the set of locations whose address is passed on.
	escaped map[string]bool
	// addressTaken is the set of functions that are used as values.
	addressTaken map[*ssa.Function]bool
	// injected is the set of functions that a container may call by reflection.
	injected map[*ssa.Function]bool
	// implementations returns the methods that an interface call may run.
	implementations func(*ssa.CallCommon) []*ssa.Function
}

func newFlowGraph(implementations func(*ssa.CallCommon) []*ssa.Function) *flowGraph {
	return &flowGraph{
		implementations: implementations,
		assigned:        map[string][]ssa.Value{},
		merged:          map[string][]ssa.Value{},
		escaped:         map[string]bool{},
		addressTaken:    map[*ssa.Function]bool{},
		injected:        map[*ssa.Function]bool{},
	}
}

func (g *flowGraph) assign(location string, values ...ssa.Value) {
	if location != "" {
		g.assigned[location] = append(g.assigned[location], values...)
	}
}

func (g *flowGraph) merge(location string, values ...ssa.Value) {
	if location != "" {
		g.merged[location] = append(g.merged[location], values...)
	}
}

// locations returns the sorted keys of all locations with an assignment.
func (g *flowGraph) locations() []string {
	keys := slices.AppendSeq(slices.Collect(maps.Keys(g.assigned)), maps.Keys(g.merged))
	slices.Sort(keys)
	return slices.Compact(keys)
}

// holdsReceiver reports whether a location is assigned interface values whose
// methods are called, as opposed to functions.
func (g *flowGraph) holdsReceiver(location string) bool {
	values := g.assigned[location]
	return len(values) > 0 && types.IsInterface(values[0].Type()) && !ssax.IsHTTPHandler(values[0].Type())
}

// A flowMode selects the edges that a search follows.
type flowMode uint8

const (
	assignedOnly flowMode = iota
	allEdges
)

// A flowSearch walks a flowGraph backwards to the places where functions and
// interface values are created. It visits each value once, so it needs no
// depth limit.
type flowSearch struct {
	graph         *flowGraph
	mode          flowMode
	seen          map[ssa.Value]bool
	seenLocations map[string]bool
	// stopsAtLocations reports whether the search records a location without entering it.
	stopsAtLocations bool

	// resolving holds the calls whose callees this search and those around it are finding.
	resolving []*ssa.CallCommon

	funcs []*ssa.Function
	// bodiless holds the functions that funcs leaves out because their source is not loaded.
	bodiless []*ssa.Function
	// wrapped holds the functions that are passed to a call whose result is visited, and whose callees may not be known.
	wrapped []ssa.Value
	// types holds the concrete types of interface values.
	types []types.Type
	// open reports whether values may also arrive from code that is not visible.
	open bool
}

func (g *flowGraph) search(mode flowMode) *flowSearch {
	return &flowSearch{graph: g, mode: mode, seen: map[ssa.Value]bool{}, seenLocations: map[string]bool{}}
}

// location visits the values assigned to a location and returns s.
func (s *flowSearch) location(key string) *flowSearch {
	if s.seenLocations[key] {
		return s
	}
	s.seenLocations[key] = true
	if s.stopsAtLocations {
		return s
	}
	assigned, merged := s.graph.assigned[key], s.graph.merged[key]
	s.open = s.open || len(assigned)+len(merged) == 0 || s.graph.escaped[key]
	s.values(assigned...)
	if s.mode == allEdges {
		s.values(merged...)
	}
	return s
}

// values visits the given values and returns s.
func (s *flowSearch) values(values ...ssa.Value) *flowSearch {
	for _, v := range values {
		if !s.seen[v] {
			s.seen[v] = true
			s.visit(v)
		}
	}
	return s
}

func (s *flowSearch) visit(v ssa.Value) {
	switch v := v.(type) {
	case *ssa.Const:
	case *ssa.Function:
		if len(v.Blocks) > 0 {
			s.funcs = append(s.funcs, v)
		} else {
			s.bodiless = append(s.bodiless, v)
		}
	case *ssa.MakeClosure:
		s.values(v.Fn)
	case *ssa.MakeInterface:
		s.types = append(s.types, v.X.Type())
		if holdsFunc(v.X.Type()) {
			s.values(v.X)
		}
	case *ssa.ChangeType, *ssa.ChangeInterface:
		s.values(ssax.FirstOperand(v))
	case *ssa.UnOp: // a load or receive
		s.open = s.open || v.Op == token.ARROW
		s.values(v.X)
	case *ssa.Phi:
		s.values(v.Edges...)
	case *ssa.FieldAddr, *ssa.Global:
		s.location(ssax.LocationKey(v))
	case *ssa.Field:
		s.location(ssax.InstanceName(v.X.Type()) + "." + ssax.FieldName(v.X.Type(), v.Field))
	case *ssa.Parameter:
		// Methods and function values have callers that are not recorded.
		fn := v.Parent()
		s.open = s.open || fn.Signature.Recv() != nil || s.graph.addressTaken[fn]
		s.location(ir.ParamKey(ssax.FuncSymbol(fn), slices.Index(fn.Params, v)))
		if key := providedKey(v.Type()); key != "" && s.graph.injected[fn] {
			s.location(key)
		}
	case *ssa.FreeVar:
		s.location(ir.FreeKey(ssax.FuncSymbol(v.Parent()), slices.Index(v.Parent().FreeVars, v)))
	case *ssa.Alloc, *ssa.MakeMap, *ssa.MakeSlice:
		s.contents(v)
	case *ssa.Call, *ssa.Extract:
		if call, index := ssax.CallOf(v); call != nil {
			s.result(call, index)
		} else {
			s.values(ssax.FirstOperand(v))
		}
	case *ssa.Lookup:
		entries, known := namedEntries(v)
		if !known {
			s.open, entries = true, []ssa.Value{v.X}
		}
		s.values(entries...)
	case *ssa.Slice, *ssa.IndexAddr, *ssa.Index, *ssa.Next, *ssa.Range:
		// The first operand is the container, which may be modified through an alias.
		s.open = true
		s.values(ssax.FirstOperand(v))
	default:
		s.open = true
	}
}

// namedEntries returns the values that a lookup of a constant may find in a local map. known is
// false if the map has other uses than lookups and updates.
func namedEntries(lookup *ssa.Lookup) (entries []ssa.Value, known bool) {
	m, isLocal := lookup.X.(*ssa.MakeMap)
	name, isConst := lookup.Index.(*ssa.Const)
	if !isLocal || !isConst {
		return nil, false
	}
	for _, use := range *m.Referrers() {
		switch use := use.(type) {
		case *ssa.Lookup:
		case *ssa.MapUpdate:
			if key, ok := use.Key.(*ssa.Const); !ok || key.String() == name.String() {
				entries = append(entries, use.Value)
			}
		default:
			return nil, false
		}
	}
	return entries, true
}

// contents visits the values stored in a local variable or container.
func (s *flowSearch) contents(v ssa.Value) {
	for _, use := range *v.Referrers() {
		switch use := use.(type) {
		case *ssa.UnOp:
		case *ssa.Store:
			s.open = s.open || use.Addr != v
			s.values(use.Val)
		case *ssa.MapUpdate:
			s.values(use.Value)
		case *ssa.IndexAddr:
			s.contents(use)
		case *ssa.MakeClosure:
			s.contents(ssax.CapturedAs(use, v))
		case *ssa.Call:
			s.open = true
			if source := copiedInto(v, &use.Call); source != nil {
				s.values(source)
			}
		default:
			s.open = true
		}
	}
}

// copiedInto returns the container whose elements c copies into dst, or nil. A registry
// of handlers is often copied under its lock, so that they can run without it:
//
//	snapshot := make([]Handler, len(r.handlers)); copy(snapshot, r.handlers)
func copiedInto(dst ssa.Value, c *ssa.CallCommon) ssa.Value {
	if (ssax.BuiltinName(c) == "copy" || isListed(catalog.ContainerCopies, c)) && c.Args[0] == dst {
		return c.Args[1]
	}
	return nil
}

func isListed(list catalog.List, c *ssa.CallCommon) bool {
	return c.StaticCallee() != nil && list.Has(c.StaticCallee().String())
}

// result visits the operands of a call that returns their elements, or a result of the callees.
func (s *flowSearch) result(call *ssa.Call, index int) {
	if ssax.BuiltinName(&call.Call) == "append" || isListed(catalog.ContainerClones, &call.Call) {
		s.values(call.Call.Args...)
		return
	}
	callees := []*ssa.Function{call.Call.StaticCallee()}
	if callees[0] == nil || len(callees[0].Blocks) == 0 {
		s.open, callees = true, nil
		for _, arg := range call.Call.Args {
			if s.stopsAtLocations && holdsMessageFunc(arg.Type()) {
				s.wrapped = append(s.wrapped, arg)
			}
		}
	}
	if call.Call.StaticCallee() == nil && s.mode == allEdges && holdsMessageFunc(call.Call.Signature().Results().At(index).Type()) {
		callees = s.callees(&call.Call) // a factory or middleware
	}
	for _, fn := range callees {
		for ret := range ssax.Returns(fn) {
			if index < len(ret.Results) {
				s.values(ret.Results[index])
			}
		}
	}
}

// callees returns the functions that a call of a function value or interface method may run.
func (s *flowSearch) callees(c *ssa.CallCommon) []*ssa.Function {
	if c.IsInvoke() {
		return s.graph.implementations(c)
	}
	if slices.Contains(s.resolving, c) || len(s.resolving) == limit.FactoryDepth.Max() {
		return nil
	}
	inner := s.graph.search(allEdges)
	inner.resolving = append(slices.Clip(s.resolving), c)
	return inner.values(c.Value).funcs
}

// holdsMessageFunc reports whether t holds functions other than HTTP endpoints. Following those
// through every factory would give each middleware all the routes of its router.
func holdsMessageFunc(t types.Type) bool {
	sig, ok := ssax.ElementType(t).Underlying().(*types.Signature)
	return ok && !takesRequest(sig)
}
