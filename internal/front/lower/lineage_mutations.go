package lower

import (
	"go/token"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"
	"honnef.co/go/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

// addMutations adds to out the data stored through the pointer v by assignments,
// calls and closures.
func (lb *lineageBuilder) addMutations(v ssa.Value, out *ir.Lineage) {
	refs := v.Referrers()
	if refs != nil && isHash(v.Type()) {
		lb.addHashed(v, out)
	}
	if refs != nil && isAny(v.Type()) && !isMutable(v) {
		lb.addDecoded(*refs, v, out)
	}
	if refs != nil && isReflected(v.Type()) {
		lb.addReflectedMutations(v, out)
	}
	if refs == nil || !isMutable(v) || lb.types.hasNoLineage(v.Type()) || lb.types.isRequest(v.Type()) { // writing a response does not change the request's data
		return
	}
	for _, r := range *refs {
		switch r := r.(type) {
		case *ssa.FieldAddr:
			lb.addFieldMutations(r, ssax.FieldName(v.Type(), r.Field), out)
		case *ssa.IndexAddr:
			lb.addElementMutations(r, out)
		case *ssa.Slice:
			if slices.ContainsFunc(*r.Referrers(), fillsRandomly) {
				out.Sources |= ir.FromNondeterministic
			}
		case ssa.CallInstruction:
			if fillsRandomly(r) {
				out.Sources |= ir.FromNondeterministic
			} else if !ssax.IsSlice(v.Type()) || hasBody(r) || lb.receivesInto(r.Common(), v) {
				lb.addCallMutations(r, v, out)
			}
		case *ssa.MakeInterface:
			lb.addMutations(r, out)
		case *ssa.UnOp:
			if r.Op == token.MUL && ssax.IsMap(r.Type()) {
				out.Add(lb.insertions(r))
			} else if r.Op == token.MUL { // a pointer that is kept in the variable
				lb.addMutations(r, out)
			}
		case *ssa.Store:
			if r.Val == v {
				lb.addVariadicMutations(r, out)
				if isBoxedVariable(r.Addr) { // json.Unmarshal(body, &p) fills what p points to
					lb.addSpilledMutations(r, out)
				}
			} else if _, param := v.(*ssa.Parameter); param || ssax.LoadedAddr[*ssa.Alloc](v) != nil {
				out.Add(lb.of(r.Val))
			}
		case *ssa.MakeClosure:
			lb.addClosureMutations(r, v, out)
		}
	}
}

// receivesInto reports whether c fills buffer with a message.
func (lb *lineageBuilder) receivesInto(c *ssa.CallCommon, buffer ssa.Value) bool {
	e := lb.entries.of(c)
	return e != nil && e.Kind == catalog.Receive && argAt(c, e.Payload) == buffer
}

// addElementMutations adds the data stored in an element. A list of rows has the fields of all of them.
func (lb *lineageBuilder) addElementMutations(addr *ssa.IndexAddr, out *ir.Lineage) {
	element, t := &ir.Lineage{}, typeutil.Dereference(addr.Type())
	for _, x := range ssax.StoredValues(addr) {
		element.Add(lb.of(x))
	}
	switch {
	case isPair(t):
		lb.addMutations(addr, element)
		out.Add(lb.asEntry(element))
	case lb.types.isRecord(t), hasNamedEntries(t):
		for field := range ssax.Uses[*ssa.FieldAddr](addr) {
			lb.addFieldMutations(field, ssax.FieldName(addr.Type(), field.Field), element)
		}
		for pointer := range ssax.Uses[*ssa.UnOp](addr) {
			for field := range ssax.Uses[*ssa.FieldAddr](pointer) {
				lb.addFieldMutations(field, ssax.FieldName(t, field.Field), element)
			}
		}
		out.Add(element)
	default:
		out.Add(element.Flatten())
	}
}

// asEntry returns the lineage of a pair of a bson.D as that of a map with this one entry.
func (lb *lineageBuilder) asEntry(pair *ir.Lineage) *ir.Lineage {
	key, i := pair.Field("Key"), slices.Index(pair.FieldNames(), "Value")
	if !key.IsConstant() || len(key.Consts) != 1 || i < 0 {
		return pair.Flatten()
	}
	entry := pair.Fields[i]
	if entry.Name = key.Consts[0]; entry.At > 0 {
		assign := &lb.out.Assigns[entry.At-1]
		assign.Owner, assign.Field = "", entry.Name
	}
	return &ir.Lineage{Fields: []ir.FieldLineage{entry}}
}

// fillsRandomly reports whether use fills a buffer with random bytes, as rand.Read(b) and
// io.ReadFull(rand.Reader, b) do.
func fillsRandomly(use ssa.Instruction) bool {
	call, ok := use.(*ssa.Call)
	if !ok || !strings.HasPrefix(ssax.CalleeName(&call.Call), "Read") {
		return false
	}
	return ssax.IsNondeterministic(ssax.CalledFunc(&call.Call)) || slices.ContainsFunc(ssax.OperandsOf(&call.Call), func(v ssa.Value) bool {
		source := ssax.LoadedGlobal(v)
		return source != nil && catalog.RandomReaders.Has(source.String())
	})
}

// addDecoded adds the data that a decoding call, or one that takes bytes, may store
// through the interface value v.
func (lb *lineageBuilder) addDecoded(refs []ssa.Instruction, v ssa.Value, out *ir.Lineage) {
	for _, r := range refs {
		if s, ok := r.(*ssa.Store); ok && s.Val == v {
			lb.addSpilledMutations(s, out)
		}
		c, ok := r.(ssa.CallInstruction)
		if !ok {
			continue
		}
		if isDecodeCall(c.Common()) || slices.ContainsFunc(c.Common().Args, func(a ssa.Value) bool { return isBytes(a.Type()) }) {
			lb.addCallMutations(c, v, out)
		}
	}
}

// addReflectedMutations adds the data stored in the variable behind the reflect.Value v:
//
//	json.Unmarshal(body, v.Interface())
func (lb *lineageBuilder) addReflectedMutations(v ssa.Value, out *ir.Lineage) {
	for _, r := range *v.Referrers() {
		if view, ok := r.(*ssa.Call); ok && len(view.Call.Args) == 1 && view.Call.Signature().Recv() != nil {
			lb.addMutations(view, out)
		}
	}
}

func isReflected(t types.Type) bool {
	n, ok := t.(*types.Named)
	return ok && n.Obj().Name() == "Value" && n.Obj().Pkg() != nil && n.Obj().Pkg().Path() == "reflect"
}

// isDecodeCall reports whether the name of the callee suggests that it decodes into
// an argument.
func isDecodeCall(c *ssa.CallCommon) bool {
	fn := c.StaticCallee()
	return fn != nil && heuristic.DecodeFunc.Matches(fn.Name())
}

func isAny(t types.Type) bool {
	i, ok := t.Underlying().(*types.Interface)
	return ok && i.NumMethods() == 0
}

func isBytes(t types.Type) bool {
	s, ok := t.Underlying().(*types.Slice)
	return ok && types.Identical(s.Elem().Underlying(), types.Typ[types.Byte])
}

// isMutable reports whether v is a pointer or slice, possibly converted to an
// interface.
func isMutable(v ssa.Value) bool {
	switch ssax.Unbox(v).Type().Underlying().(type) {
	case *types.Pointer, *types.Slice:
		return true
	}
	return false
}

func (lb *lineageBuilder) addFieldMutations(f *ssa.FieldAddr, name string, out *ir.Lineage) {
	for _, r := range *f.Referrers() {
		inner := &ir.Lineage{} // what a callee stores in the field
		switch r := r.(type) {
		case *ssa.Store:
			if r.Addr == f {
				out.AddField(name, lb.of(r.Val), lb.recordAssign(r, ssax.TypeName(f.X.Type()), name, r.Val))
				lb.addPromoted(f, r.Val, out)
			}
		case *ssa.FieldAddr:
			lb.addFieldMutations(r, fieldPath(f, name, ssax.FieldName(f.Type(), r.Field)), out)
		case *ssa.UnOp:
			lb.addPointeeMutations(r, f, name, out)
		case ssa.CallInstruction:
			lb.addCallMutations(r, f, inner)
		case *ssa.MakeInterface:
			lb.addMutations(r, inner)
		}
		if !inner.IsEmpty() {
			out.AddField(name, inner, 0)
		}
	}
}

// addPromoted adds the fields that the struct v passes on by being stored in f, if that is embedded.
// Of a struct that is made elsewhere it adds only the ID, on which the keys of a row depend.
func (lb *lineageBuilder) addPromoted(f *ssa.FieldAddr, v ssa.Value, out *ir.Lineage) {
	_, isNested := f.X.(*ssa.FieldAddr)
	if isNested || !isEmbeddedField(f) || lb.of(v) == nil {
		return
	}
	embedded := lb.of(v)
	for _, field := range embedded.Fields {
		out.AddField(field.Name, field.Of, field.At)
	}
	if len(embedded.Fields) == 0 && ssax.HasMember(v.Type(), "ID") {
		out.AddField("ID", embedded.Field("ID"), 0)
	}
}

// addPointeeMutations adds the data stored through v, the pointer, map or slice in field f.
func (lb *lineageBuilder) addPointeeMutations(v *ssa.UnOp, f *ssa.FieldAddr, name string, out *ir.Lineage) {
	if v.Op != token.MUL || strings.Count(name, ".") >= limit.FieldDepth.Max() {
		return
	}
	owner := ssax.TypeName(f.X.Type())
	for _, use := range *v.Referrers() {
		switch use := use.(type) {
		case *ssa.Store: // *row.Total += n
			if use.Addr == v {
				out.AddField(name, lb.of(use.Val), lb.recordAssign(use, owner, name, use.Val))
			}
		case *ssa.MapUpdate: // row.Totals[currency] += n
			if use.Map == v && isCompoundAssignment(use.Value) {
				out.AddField(name, lb.of(use.Value), lb.recordAssign(use, owner, name, use.Value))
			}
		case *ssa.IndexAddr: // row.Items[i].Quantity += n
			element := &ir.Lineage{}
			lb.addElementMutations(use, element)
			for _, field := range element.Fields {
				out.AddField(name+"."+field.Name, field.Of, field.At)
			}
		}
	}
	for inner := range ssax.Uses[*ssa.FieldAddr](v) {
		lb.addFieldMutations(inner, fieldPath(f, name, ssax.FieldName(inner.X.Type(), inner.Field)), out)
	}
}

// fieldPath returns the dotted path of a nested field. Embedded structs do not
// appear in the path.
func fieldPath(outer *ssa.FieldAddr, name, inner string) string {
	if isEmbeddedField(outer) {
		return inner
	}
	return name + "." + inner
}

// addClosureMutations adds the data that closure m stores in the captured variable
// v.
func (lb *lineageBuilder) addClosureMutations(m *ssa.MakeClosure, v ssa.Value, out *ir.Lineage) {
	if mayBeMutated(ssax.CapturedAs(m, v)) {
		out.AddRef(ir.LineageRef{Kind: ir.RefCapture, Index: lb.closureIndex(m), Result: slices.Index(m.Bindings, v)})
	}
}

// mayBeMutated reports whether a closure may modify the captured variable v or its
// referent.
func mayBeMutated(v *ssa.FreeVar) bool {
	return slices.ContainsFunc(*v.Referrers(), func(r ssa.Instruction) bool {
		u, ok := r.(*ssa.UnOp)
		return !ok || u.Op != token.MUL || isMutable(u)
	})
}

// isBoxedVariable reports whether v is a local variable whose address is converted to an interface.
func isBoxedVariable(v ssa.Value) bool {
	variable, ok := v.(*ssa.Alloc)
	return ok && ssax.HasUse(variable, func(*ssa.MakeInterface) bool { return true })
}

// addSpilledMutations follows a pointer or interface parameter into the variable that holds
// it when its address is taken.
func (lb *lineageBuilder) addSpilledMutations(s *ssa.Store, out *ir.Lineage) {
	a, variable := s.Addr.(*ssa.Alloc)
	if _, param := s.Val.(*ssa.Parameter); param && variable {
		lb.addMutations(a, out)
	}
}

// addVariadicMutations follows a pointer that s stores in the variadic arguments of
// a call.
func (lb *lineageBuilder) addVariadicMutations(s *ssa.Store, out *ir.Lineage) {
	x, ok := s.Addr.(*ssa.IndexAddr)
	if !ok || allocOf(x.X) == nil {
		return
	}
	for slice := range ssax.Uses[*ssa.Slice](x.X) {
		for c := range ssax.Uses[ssa.CallInstruction](slice) {
			if !lb.addScannedColumn(c, x, out) && !lb.addNamedScan(c, s.Val, out) {
				lb.addCallMutations(c, slice, out)
			}
		}
	}
}

// addCallMutations adds the data that call i stores through its argument v. A
// function without a body may store any other argument there.
func (lb *lineageBuilder) addCallMutations(i ssa.CallInstruction, v ssa.Value, out *ir.Lineage) {
	c := i.Common()
	if _, ok := c.Value.(*ssa.Builtin); ok {
		return
	}
	if lb.annotations.returnsStored(c) {
		if lb.annotations.readsInto(c, v) {
			out.Add(lb.readBy(i))
		}
		return
	}
	if e := lb.entries.of(c); e != nil {
		if isPlaceholderArg(e, c, v) {
			return
		}
		if read := lb.readsModel(i, e); read != nil {
			out.Add(lb.readBy(read))
			return
		}
		if e.IsIn(catalog.RowInitializers) && v == argAt(c, e.Entity) {
			lb.addInitialRow(c, v, out)
		}
		sources := classify.OutputSources(e)
		if out.Sources |= sources; sources.Has(ir.FromStored) {
			out.Add(lb.readBy(i))
		}
		return
	}
	at := slices.Index(ssax.OperandsOf(c), v)
	if at < 0 {
		return
	}
	if !isLibraryCall(c) {
		lb.addScanTargets(i, at, out)
		out.AddRef(ir.LineageRef{Kind: ir.RefMutation, Index: lb.ids[i], Result: at})
		return
	}
	if isValidator(c.StaticCallee()) {
		return
	}
	for _, a := range c.Args {
		if a != v {
			out.Add(lb.of(a).Flatten())
		}
	}
	lb.addEncoded(i, out)
}

// addEncoded adds the value written to a buffer by
// json.NewEncoder(&buf).Encode(order) and the like.
func (lb *lineageBuilder) addEncoded(i ssa.CallInstruction, out *ir.Lineage) {
	maker, ok := i.(*ssa.Call)
	if !ok || maker.Call.IsInvoke() || ssax.CalleeName(&maker.Call) != "NewEncoder" {
		return
	}
	if next := nextInChain(maker); next != nil {
		_, args := ssax.ReceiverAndArgs(next.Common())
		out.Add(lb.union(args).Flatten())
	}
}

// isPlaceholderArg reports whether v is bound to a SQL placeholder and is therefore
// only read.
func isPlaceholderArg(e *catalog.Entry, c *ssa.CallCommon, v ssa.Value) bool {
	_, args := ssax.ReceiverAndArgs(c)
	return e.Kind == catalog.SQL && slices.Index(args, v) > e.SQL
}

// isValidator reports whether fn belongs to a validation package, which takes
// pointers without writing through them.
func isValidator(fn *ssa.Function) bool {
	return fn.Pkg != nil && heuristic.ValidatorPackage.Matches(fn.Pkg.Pkg.Path())
}

// hasBody reports whether i has a static callee whose body is loaded.
func hasBody(i ssa.CallInstruction) bool {
	fn := i.Common().StaticCallee()
	return fn != nil && len(fn.Blocks) > 0
}

// isLibraryCall reports whether c has a static callee whose body is not loaded.
func isLibraryCall(c *ssa.CallCommon) bool {
	fn := c.StaticCallee()
	return fn != nil && len(fn.Blocks) == 0
}

// addScanTargets adds the columns that are scanned into the fields of an argument of helper, if that
// returns their addresses, as in row.Scan(targets(&order)...).
func (lb *lineageBuilder) addScanTargets(helper ssa.CallInstruction, arg int, out *ir.Lineage) {
	list := helper.Value()
	if list == nil || !ssax.IsSlice(list.Type()) {
		return
	}
	for scan := range ssax.Uses[*ssa.Call](list) {
		rows, _ := ssax.ReceiverAndArgs(&scan.Call)
		if rows == nil || ssax.CalleeName(&scan.Call) != "Scan" {
			continue
		}
		// The row fills the struct, so that each column is taken to be named like its field.
		if ssax.StructOf(ssax.OperandsOf(helper.Common())[arg].Type()) != nil {
			out.Sources |= ir.FromStored
			out.Add(lb.of(rows).Flatten())
		}
	}
}

// addScannedColumn adds the column that a Scan call stores through one argument. It
// reports whether the column is known.
func (lb *lineageBuilder) addScannedColumn(i ssa.CallInstruction, at *ssa.IndexAddr, out *ir.Lineage) bool {
	c := i.Common()
	name := ssax.CalleeName(c)
	k, ok := at.Index.(*ssa.Const)
	if name != "Scan" || !ok {
		return false
	}
	recv, _ := ssax.ReceiverAndArgs(c)
	query, _ := ssax.CallOf(recv)
	e := lb.entries.of(c)
	if isSquirrelCall(i.Value()) || e != nil && e.Symbol.Type == "SelectQuery" { // it runs the query itself
		query = i.Value()
	}
	if query == nil {
		return false
	}
	n := k.Int64()
	columns := lb.selectedColumns(query)
	isRow := func(into ssa.Value) bool { return query == i.Value() && lb.types.isRecord(ssax.Unbox(into).Type()) }
	if int(n) >= len(columns) || slices.ContainsFunc(ssax.StoredValues(at), isRow) {
		return false
	}
	out.Sources |= ir.FromStored
	out.AddRef(ir.LineageRef{Kind: ir.RefRead, Index: lb.ids[query], Field: columns[n]})
	return true
}

// addNamedScan handles Scan(...any) error called through an interface or on a row that a caller
// supplies, and reports whether i is such a call. The column is assumed to be named like its destination.
func (lb *lineageBuilder) addNamedScan(i ssa.CallInstruction, into ssa.Value, out *ir.Lineage) bool {
	c := i.Common()
	row, _ := ssax.ReceiverAndArgs(c)
	if _, isSupplied := row.(*ssa.Parameter); ssax.CalleeName(c) != "Scan" || !c.IsInvoke() && !isSupplied {
		return false
	}
	sig := c.Signature()
	if !sig.Variadic() || sig.Params().Len() != 1 || !returnsOnlyError(sig) {
		return false
	}
	name, _ := ssax.SelectedField(ssax.Unbox(into))
	if variable := allocOf(ssax.Unbox(into)); variable != nil {
		name = variable.Comment
	}
	out.Sources |= ir.FromStored
	from := lb.of(row)
	if param, ok := row.(*ssa.Parameter); ok && from == nil { // it is being computed
		from = lb.paramLineage(param)
	}
	for _, r := range from.Flatten().Refs {
		if r.Field == "" {
			r.Field = name
		}
		out.AddRef(r)
	}
	return true
}

// selectedColumns returns the result columns of a query.
func (lb *lineageBuilder) selectedColumns(query *ssa.Call) []string {
	return memo.Get(&lb.columns, query, func(query *ssa.Call) []string {
		links := lb.chain(&query.Call)
		if l, ok := statementLink(links); ok {
			text := l.at.With(sqlArg(l.call, l.entry.SQL))
			rendered := lb.tracer.Trace(text).Defs
			if len(rendered) != 1 || !isSquirrelCall(rendered[0].SSA) {
				return sqltext.Parse(lb.sqlText(text)...)[0].Origins
			}
			links = lb.chainEndingIn(rendered[0])
		}
		return lb.builderColumns(links)
	})
}
