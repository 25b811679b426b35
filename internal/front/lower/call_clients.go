package lower

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"path/filepath"
	"slices"

	"golang.org/x/tools/go/ast/astutil"
	"golang.org/x/tools/go/ssa"
	"honnef.co/go/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file finds the expressions that create producers, and reads their options.

// recordClient adds to Program.Clients if instr creates a producer, or assigns a field
// of one that was created elsewhere.
func (b *funcBuilder) recordClient(instr ssa.Instruction) {
	var creator types.Object
	switch x := instr.(type) {
	case *ssa.Alloc:
		creator = pointeeName(x)
	case *ssa.FieldAddr:
		creator = pointeeName(x.X)
	case *ssa.Call:
		if fn := x.Call.StaticCallee(); fn != nil {
			creator = fn.Object()
		}
	}
	spec := b.entries.findClient(creator, func(c *catalog.Client) bool { return slices.Contains(c.Create, creator.Name()) })
	if spec == nil {
		return
	}
	v := instr.(ssa.Value)
	c := &ir.Client{
		ID: b.clientID(v), Name: spec.Name, Func: b.symbol, Pos: b.settingRange(v.Pos()), Local: !isKept(v),
		Constructor: catalog.Symbol{Package: creator.Pkg().Path(), Name: creator.Name()},
		Text:        creator.Pkg().Name() + "." + creator.Name(),
	}
	r := clientReader{b, c, instr.Block(), creator.Pkg(), map[defs.Value]bool{}}
	switch x := v.(type) {
	case *ssa.Alloc:
		if !isLiteral(x) {
			return
		}
		contents := b.tracer.Contents(defs.InAnyCall(x))
		if r.members(contents); len(c.Options) == 0 {
			return // a placeholder, or configured elsewhere
		}
		c.IsCopy = slices.ContainsFunc(contents.Members, func(m defs.Member) bool { return readsFieldOf(m.Value.SSA, creator) })
	case *ssa.FieldAddr:
		if isLiteral(x.X) || len(ssax.StoredValues(x)) == 0 || isConstructed(x.X, creator.Pkg()) {
			return
		}
		c.Constructor.Name = ""
		r.add(ssax.FieldName(x.X.Type(), x.Field), "?", x)
	case *ssa.Call:
		r.arguments(defs.InAnyCall(x))
		r.assignedFields(x)
	}
	b.later(func() { b.p.out.Clients = append(b.p.out.Clients, c) })
}

// findClient returns the first matching client of the library that declares obj, or nil.
func (r *entryResolver) findClient(obj types.Object, match func(*catalog.Client) bool) *catalog.Client {
	if obj == nil || obj.Pkg() == nil {
		return nil
	}
	clients := memo.Get(&r.clients, obj.Pkg().Path(), r.cat.Clients)
	if i := slices.IndexFunc(clients, match); i >= 0 {
		return clients[i]
	}
	return nil
}

// pointeeName returns the named type that v points to, or nil.
func pointeeName(v ssa.Value) types.Object {
	if n, ok := types.Unalias(typeutil.Dereference(v.Type())).(*types.Named); ok {
		return n.Obj()
	}
	return nil
}

// readsFieldOf reports whether v is loaded from a field of a value of the named type.
func readsFieldOf(v ssa.Value, name types.Object) bool {
	load, ok := v.(*ssa.UnOp)
	if !ok {
		return false
	}
	field, ok := load.X.(*ssa.FieldAddr)
	return ok && pointeeName(field.X) == name
}

// isLiteral reports whether v is a variable that is only built field by field.
func isLiteral(v ssa.Value) bool { return allocOf(v) != nil && len(ssax.StoredValues(v)) == 0 }

// isConstructed reports whether v is the result of a function of library; see [clientReader.assignedFields].
func isConstructed(v ssa.Value, library *types.Package) bool {
	call, ok := v.(*ssa.Call)
	return ok && call.Call.StaticCallee() != nil && ssax.PackageOf(call.Call.StaticCallee()) == library.Path()
}

// isKept reports whether v, or its first result, is used other than in calls and selectors.
func isKept(v ssa.Value) bool {
	return slices.ContainsFunc(*v.Referrers(), func(use ssa.Instruction) bool {
		switch use := use.(type) {
		case *ssa.Extract:
			return use.Index == 0 && isKept(use)
		case *ssa.Call, *ssa.Defer, *ssa.FieldAddr, *ssa.BinOp:
			return false
		}
		return true
	})
}

// clientID identifies the client v by its position. IDs sort in source order, wherever the lines move.
func (ix *funcIndex) clientID(v ssa.Value) string {
	pos := ix.syntax.fset.Position(v.Pos())
	return fmt.Sprintf("%s/%s:%07d:%d", ssax.PackageOf(v.Parent()), filepath.Base(pos.Filename), pos.Line, pos.Column)
}

// settingRange returns the range of the literal, element, assignment or call at pos.
func (b *funcBuilder) settingRange(pos token.Pos) ir.Position {
	out := b.syntax.position(pos)
	if file := b.syntax.trees[b.syntax.fset.File(pos)]; file != nil {
		path, _ := astutil.PathEnclosingInterval(file, pos, pos)
		for _, n := range path {
			switch n.(type) {
			case *ast.CompositeLit, *ast.KeyValueExpr, *ast.AssignStmt, *ast.CallExpr, *ast.ValueSpec:
				start, end := b.syntax.fset.Position(n.Pos()), b.syntax.fset.Position(n.End())
				return ir.Position{File: out.File, Line: start.Line, Col: start.Column, EndLine: end.Line, EndCol: end.Column}
			}
		}
	}
	return out
}

// A clientReader collects the options of one client. Unlike a settingReader, it keeps
// their positions and understands values that are types or functions of the library.
type clientReader struct {
	*funcBuilder
	client  *ir.Client
	use     *ssa.BasicBlock // where the client is created
	library *types.Package
	seen    map[defs.Value]bool // the nested constructors read so far
}

// add records an option that is set by the instruction at. One that is set on only
// some paths, or to several values, is unknown.
func (r clientReader) add(name, value string, at ssa.Instruction) {
	if r.mayBypass(at.Block(), r.use) {
		value = "?"
	}
	options := r.client.Options
	if i := slices.IndexFunc(options, func(o ir.ClientOption) bool { return o.Name == name }); i < 0 {
		r.client.Options = append(options, ir.ClientOption{
			Setting: ir.Setting{Name: name, Value: value}, Func: ssax.FuncSymbol(at.Parent()), Pos: r.settingRange(at.Pos()),
		})
	} else if options[i].Value != value {
		options[i].Value = "?"
	}
}

// mayBypass reports whether the block use may be reached without running block, because
// block is on a branch that merges with another.
func (ix *funcIndex) mayBypass(block, use *ssa.BasicBlock) bool {
	if block.Parent() == ix.fn {
		return !block.Dominates(use)
	}
	return slices.ContainsFunc(block.Parent().Blocks, func(b *ssa.BasicBlock) bool {
		return !block.Dominates(b) && !b.Dominates(block) && slices.ContainsFunc(b.Preds, block.Dominates)
	})
}

// assignedFields reads the fields that are set in the result of a constructor, as Type.Field. They
// may mean something else than the options of the same names:
//
//	w := kafka.NewWriter(config); w.RequiredAcks = kafka.RequireNone
func (r clientReader) assignedFields(call *ssa.Call) {
	t := pointeeName(call)
	if t == nil {
		return
	}
	for _, m := range r.tracer.Contents(defs.InAnyCall(call)).Members {
		if m.Field != "" {
			r.add(t.Name()+"."+m.Field, r.value(m.Value), storeOf(m))
			r.add(m.Field, "?", storeOf(m))
		}
	}
}

// arguments reads the configuration that is passed to a constructor, which is the last
// argument whose type belongs to the library.
func (r clientReader) arguments(call defs.Value) {
	_, args := ssax.ReceiverAndArgs(call.SSA.(*ssa.Call).Common())
	for _, a := range slices.Backward(args) {
		if n := ssax.NamedOf(a.Type()); n != nil && n.Obj().Pkg() == r.library || isFuncList(a.Type()) {
			r.configuration(call.With(a))
			return
		}
	}
}

func isFuncList(t types.Type) bool { return ssax.IsSlice(t) && ssax.IsFunc(ssax.ItemType(t)) }

// configuration reads a struct, a map or a list of functional options.
func (r clientReader) configuration(v defs.Value) {
	contents := r.tracer.Contents(v)
	r.client.Incomplete = r.client.Incomplete || contents.Incomplete
	for _, def := range contents.Defs {
		switch x := def.SSA.(type) {
		case *ssa.Alloc, *ssa.MakeMap, *ssa.MakeSlice, *ssa.Const, *ssa.Function:
		default:
			if _, call := x.(*ssa.Call); call && r.libraryName(x) != "" && !r.seen[def] {
				r.seen[def] = true
				r.arguments(def)
			} else {
				r.client.Incomplete = true
			}
		}
	}
	r.members(contents)
	for _, m := range contents.Methods {
		call := m.SSA.(*ssa.Call)
		if args := call.Call.Args; ssax.CalleeName(&call.Call) == "SetKey" && len(args) == 3 {
			r.entry(m.With(args[1]), m.With(args[2]), call)
		} else if ssax.CalleeName(&call.Call) == "Set" {
			r.client.Incomplete = true
		}
	}
}

func (r clientReader) members(contents defs.Result) {
	for _, m := range r.withNested(contents.Members) {
		switch at := storeOf(m); {
		case m.Field != "":
			r.add(m.Field, r.value(m.Value), at)
		case m.Key.SSA != nil:
			r.entry(m.Key, m.Value, at)
		default:
			r.functionalOption(m.Value, at)
		}
	}
}

// storeOf returns the instruction that stores m, or else the end of its block.
func storeOf(m defs.Member) ssa.Instruction {
	for _, instr := range m.Block.Instrs {
		if s, ok := instr.(*ssa.Store); ok && s.Val == m.Value.SSA {
			return s
		}
		if u, ok := instr.(*ssa.MapUpdate); ok && u.Value == m.Value.SSA {
			return u
		}
	}
	return m.Block.Instrs[len(m.Block.Instrs)-1]
}

func (r clientReader) entry(key, v defs.Value, at ssa.Instruction) {
	if name, known := r.constant(key); known {
		r.add(name, r.value(v), at)
	} else {
		r.client.Incomplete = true
	}
}

func (r clientReader) functionalOption(v defs.Value, store ssa.Instruction) {
	traced := r.tracer.Trace(v)
	r.client.Incomplete = r.client.Incomplete || traced.Incomplete
	for _, def := range traced.Defs {
		switch call, _ := def.SSA.(*ssa.Call); {
		case r.libraryName(def.SSA) == "":
			r.client.Incomplete = true
		case call != nil && len(call.Call.Args) == 1 && len(traced.Defs) == 1 && !r.mayBypass(store.Block(), r.use):
			r.add(r.libraryName(call), r.value(def.With(call.Call.Args[0])), call)
		default:
			r.add(r.libraryName(def.SSA), "?", store)
		}
	}
}

// value returns the value of an option; see [ir.ClientOption]. It is empty for nil.
func (r clientReader) value(v defs.Value) string {
	traced := r.tracer.Trace(v)
	if len(traced.Defs) == 1 && !traced.Incomplete && !traced.Zero {
		if def := traced.Defs[0].SSA; r.libraryName(def) != "" || ssax.IsNil(def) {
			return r.libraryName(def)
		}
	}
	if value, known := r.constant(v); known && value != "" {
		return value
	}
	return "?"
}

// libraryName returns the name of the library function that v is or calls, or of the
// library struct of which it is a literal. Otherwise it returns "".
func (r clientReader) libraryName(v ssa.Value) string {
	var obj types.Object
	switch v := v.(type) {
	case *ssa.Function:
		obj = v.Object()
	case *ssa.Call:
		if fn := v.Call.StaticCallee(); fn != nil {
			obj = fn.Object()
		}
	case *ssa.Alloc, *ssa.Const:
		if ssax.StructOf(v.Type()) != nil {
			obj = pointeeName(v)
		}
	}
	if obj == nil || obj.Pkg() == nil || !r.types.cat.HasPackage(obj.Pkg().Path()) {
		return ""
	}
	return obj.Name()
}
