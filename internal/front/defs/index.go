package defs

import (
	"go/types"
	"slices"

	"golang.org/x/tools/go/ssa"
	"honnef.co/go/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
)

// An Index lists the uses of fields, globals and functions, which SSA does not. Different
// tracers may run concurrently.
type Index struct {
	isLibraryCall func(*ssa.CallCommon) bool
	isTestDouble  func(types.Type) bool
	shareBinary   func(a, b *types.Package) bool
	analyzed      map[*types.Package]bool
	callers       memo.Map[*ssa.Function, []ssa.CallInstruction]
	paths         memo.Map[path, *path]
	writersOf     memo.Map[*path, writers]

	fields    map[field][]*ssa.FieldAddr // the addresses that may be written through
	zeroed    map[field]bool             // omitted from some literal
	reflected map[*types.Var]bool        // may be set by a decoder
	globals   map[*ssa.Global][]ssa.Instruction
	calls     map[*ssa.Function][]ssa.CallInstruction
	invokes   map[ssax.MethodKey][]invocation
	escaped   map[*ssa.Function]bool // used as a value
	closures  map[*ssa.Function]*ssa.MakeClosure
	// literalUses holds the uses of each function literal that captures nothing.
	literalUses map[*ssa.Function][]ssa.Instruction
}

// An invocation is an interface call and the package that contains it, if any.
type invocation struct {
	call ssa.CallInstruction
	pkg  *ssa.Package
}

// A field identifies a struct field. Each instance of a generic type has its own.
type field struct {
	v        *types.Var
	instance string
}

func fieldOf(t types.Type, index int) field {
	t = types.Unalias(typeutil.Dereference(t))
	s, ok := t.Underlying().(*types.Struct)
	if !ok { // a type parameter
		return field{}
	}
	f := field{v: s.Field(index).Origin()}
	if n, ok := t.(*types.Named); ok && n.TypeArgs() != nil {
		f.instance = n.String()
	}
	return f
}

// NewIndex indexes funcs, which belong to the analyzed packages, and the functions
// that they refer to. Queries do not look into a call for which isLibraryCall holds.
// An interface call runs only the methods of packages with which it may share a binary, and no test double.
func NewIndex(funcs []*ssa.Function, analyzed map[*types.Package]bool, isLibraryCall func(*ssa.CallCommon) bool,
	shareBinary func(a, b *types.Package) bool, isTestDouble func(types.Type) bool) *Index {
	ix := &Index{
		isLibraryCall: isLibraryCall,
		isTestDouble:  isTestDouble,
		shareBinary:   shareBinary,
		analyzed:      analyzed,
		fields:        map[field][]*ssa.FieldAddr{},
		zeroed:        map[field]bool{},
		reflected:     map[*types.Var]bool{},
		globals:       map[*ssa.Global][]ssa.Instruction{},
		calls:         map[*ssa.Function][]ssa.CallInstruction{},
		invokes:       map[ssax.MethodKey][]invocation{},
		escaped:       map[*ssa.Function]bool{},
		closures:      map[*ssa.Function]*ssa.MakeClosure{},
		literalUses:   map[*ssa.Function][]ssa.Instruction{},
	}
	seen := map[*ssa.Function]bool{}
	var operands []*ssa.Value
	for queue := slices.Clone(funcs); len(queue) > 0; queue = queue[1:] {
		if seen[queue[0]] {
			continue
		}
		seen[queue[0]] = true
		for instr := range ssax.AllInstrs(queue[0]) {
			ix.add(instr)
			operands = instr.Operands(operands[:0])
			for _, op := range operands {
				switch v := (*op).(type) {
				case *ssa.Global:
					ix.globals[v] = append(ix.globals[v], instr)
				case *ssa.Function:
					queue = append(queue, v)
					ix.escaped[v] = ix.escaped[v] || escapes(v, instr)
					if v.Parent() != nil && len(v.FreeVars) == 0 {
						ix.literalUses[v] = append(ix.literalUses[v], instr)
					}
				}
			}
		}
	}
	return ix
}

// escapes reports whether instr does more with the function fn than call it.
func escapes(fn ssa.Value, instr ssa.Instruction) bool {
	if m, ok := instr.(*ssa.MakeClosure); ok && m.Fn == fn {
		return slices.ContainsFunc(*m.Referrers(), func(use ssa.Instruction) bool { return escapes(m, use) })
	}
	call, ok := instr.(ssa.CallInstruction)
	return !ok || call.Common().Value != fn
}

func (ix *Index) add(instr ssa.Instruction) {
	switch i := instr.(type) {
	case *ssa.FieldAddr:
		if f := fieldOf(i.X.Type(), i.Field); ix.owns(f) && mayBeWritten(i) {
			ix.fields[f] = append(ix.fields[f], i)
		}
	case *ssa.Alloc:
		ix.addOmittedFields(i)
	case *ssa.MakeClosure:
		ix.closures[i.Fn.(*ssa.Function)] = i
	case *ssa.MakeInterface:
		if exposesToReflection(i) {
			ix.addReflected(i.X.Type())
		}
	case ssa.CallInstruction:
		if c := i.Common(); c.IsInvoke() {
			key := ssax.KeyOfMethod(c.Method.Name(), c.Signature())
			ix.invokes[key] = append(ix.invokes[key], invocation{i, i.Parent().Pkg})
		} else if fn := c.StaticCallee(); fn != nil {
			ix.calls[fn] = append(ix.calls[fn], i)
		}
	}
}

// owns reports whether all stores to f are expected to be in the analyzed code.
func (ix *Index) owns(f field) bool { return f.v != nil && ix.analyzed[f.v.Pkg()] }

// mayBeWritten reports whether addr is used for more than loading a value that is
// itself left unchanged.
func mayBeWritten(addr ssa.Value) bool {
	return slices.ContainsFunc(*addr.Referrers(), func(use ssa.Instruction) bool {
		switch use := use.(type) {
		case *ssa.FieldAddr:
			return mayBeWritten(use)
		case *ssa.UnOp:
			return isReference(use.Type())
		}
		return true
	})
}

func isScalar(t types.Type) bool {
	switch t.Underlying().(type) {
	case *types.Basic, *types.Signature:
		return true
	}
	return false
}

func isReference(t types.Type) bool {
	switch t.Underlying().(type) {
	case *types.Pointer, *types.Map, *types.Slice:
		return true
	}
	return false
}

func (ix *Index) addOmittedFields(a *ssa.Alloc) {
	s := ssax.StructOf(a.Type())
	if s == nil {
		return
	}
	for i := range s.NumFields() {
		if f := fieldOf(a.Type(), i); ix.owns(f) && !ix.zeroed[f] && !isInitialized(a, f) {
			ix.zeroed[f] = true
		}
	}
}

// isInitialized reports whether the block that allocates a also assigns it, or its field f.
func isInitialized(a *ssa.Alloc, f field) bool {
	return slices.ContainsFunc(*a.Referrers(), func(use ssa.Instruction) bool {
		switch use := use.(type) {
		case *ssa.Store:
			return use.Addr == a && use.Block() == a.Block()
		case *ssa.FieldAddr:
			return use.Block() == a.Block() && fieldOf(a.Type(), use.Field) == f && mayBeWritten(use)
		case *ssa.IndexAddr:
			return true
		}
		return false
	})
}

// exposesToReflection reports whether m converts a pointer to the empty interface,
// which is how decoders take their destination.
func exposesToReflection(m *ssa.MakeInterface) bool {
	_, pointer := m.X.Type().Underlying().(*types.Pointer)
	iface, ok := m.Type().Underlying().(*types.Interface)
	return pointer && ok && iface.Empty()
}

// addReflected marks the exported fields that are reachable from t.
func (ix *Index) addReflected(t types.Type) {
	if s, ok := ssax.ElementType(t).Underlying().(*types.Struct); ok {
		for f := range s.Fields() {
			if (f.Exported() || f.Embedded()) && !ix.reflected[f.Origin()] {
				ix.reflected[f.Origin()] = true
				ix.addReflected(f.Type())
			}
		}
	}
}

// Callers returns the static calls of fn and the interface calls that may run it.
func (ix *Index) Callers(fn *ssa.Function) []ssa.CallInstruction {
	return slices.Clone(memo.Get(&ix.callers, fn, ix.findCallers))
}

func (ix *Index) findCallers(fn *ssa.Function) []ssa.CallInstruction {
	sites := slices.Clip(ix.calls[fn])
	if recv := fn.Signature.Recv(); recv != nil && fn.Object() != nil {
		t := types.NewPointer(typeutil.Dereference(recv.Type()))
		for _, in := range ix.invokes[ssax.KeyOfMethod(fn.Object().Name(), fn.Signature)] {
			if in.pkg != nil && fn.Pkg != nil && !ix.shareBinary(in.pkg.Pkg, fn.Pkg.Pkg) {
				continue
			}
			if iface, ok := in.call.Common().Value.Type().Underlying().(*types.Interface); ok && types.Implements(t, iface) {
				sites = append(sites, in.call)
			}
		}
	}
	return sites
}

func (ix *Index) uses(v ssa.Value) []ssa.Instruction {
	if g, ok := v.(*ssa.Global); ok {
		return ix.globals[g]
	}
	if refs := v.Referrers(); refs != nil {
		return *refs
	}
	return nil
}

// body returns the callee of c if queries may look into it.
func (ix *Index) body(c *ssa.CallCommon) *ssa.Function {
	if fn := c.StaticCallee(); fn != nil && len(fn.Blocks) > 0 && !ix.isLibraryCall(c) {
		return fn
	}
	return nil
}
