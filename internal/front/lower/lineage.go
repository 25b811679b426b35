package lower

import (
	"go/token"
	"go/types"
	"slices"
	"strings"
	"time"

	"golang.org/x/tools/go/ssa"
	"honnef.co/go/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// A lineageBuilder computes the lineage of the values of one function: the data that each
// is computed from.
//
// It walks from a value to its operands until it reaches a source, such as the message, a
// store, the clock or a constant. A parameter, or the result of a function that has a body
// and no catalog entry, stays a reference that package valueflow resolves:
//
//	func handle(m *nats.Msg) {
//		key := string(m.Data)        // the message
//		old := rdb.Get(ctx, key)     // stored data, read by this call
//		key = strings.ToLower(key)   // a library function: its arguments
//		total := price(key)          // result 0 of this call
//	}
//
// It then adds what assignments, calls and closures store through the value
// (lineage_mutations.go). Memory is treated flow-insensitively, so a lineage says what a
// value may derive from, not what it must.
//
// Each query has a budget, [limit.LineageSteps]. What lies beyond it has an unknown source.
type lineageBuilder struct {
	*funcIndex

	memo    map[ssa.Value]*ir.Lineage
	pending map[ssa.Value]bool
	// cycles counts the cyclic dependences encountered. A result that involves one is
	// not cached.
	cycles, budget int

	// out receives the closures, deltas and assignments that lineages refer to.
	// The maps hold their indices.
	out           *ir.Func
	closures      map[*ssa.MakeClosure]int
	deltas        map[ssa.Value]int
	assigns       map[ssa.Instruction]int
	pendingDeltas []pendingDelta

	columns memo.Map[*ssa.Call, []string] // cache of selectedColumns
}

func newLineageBuilder(ix *funcIndex, out *ir.Func) *lineageBuilder {
	return &lineageBuilder{
		funcIndex: ix,
		memo:      map[ssa.Value]*ir.Lineage{},
		pending:   map[ssa.Value]bool{},
		out:       out,
		closures:  map[*ssa.MakeClosure]int{},
		deltas:    map[ssa.Value]int{},
		assigns:   map[ssa.Instruction]int{},
	}
}

// lineage returns the lineage of v, or nil if v carries no data.
func (lb *lineageBuilder) lineage(v ssa.Value) *ir.Lineage {
	lb.budget = limit.LineageSteps.Max()
	if o := lb.of(v); !o.IsEmpty() {
		lb.memo[v] = o
		for _, l := range o.Saturated() {
			lb.limits.Record(l, lb.symbol)
		}
		return o
	}
	return nil
}

func (lb *lineageBuilder) lineages(vs []ssa.Value) []*ir.Lineage {
	out := make([]*ir.Lineage, len(vs))
	known := false
	for i, v := range vs {
		out[i] = lb.lineage(v)
		known = known || out[i] != nil
	}
	if !known {
		return nil
	}
	return out
}

func (lb *lineageBuilder) of(v ssa.Value) *ir.Lineage {
	if v == nil || lb.types.hasNoLineage(v.Type()) {
		return nil
	}
	if got, ok := lb.memo[v]; ok {
		return got
	}
	if !lb.spend(limit.LineageSteps, &lb.budget) {
		return &ir.Lineage{Sources: ir.FromUnknown}
	}
	if lb.pending[v] {
		lb.cycles++
		return nil
	}
	lb.pending[v] = true
	before := lb.cycles
	out := lb.compute(v)
	if out == nil {
		out = &ir.Lineage{}
	}
	out = withJobID(v, out)
	if scaling, locality := scalingOf(v), lb.localityOf(v); scaling != 0 || locality != 0 {
		out = out.Clone()
		out.Scaling |= scaling
		out.Locality |= locality
	}
	var stored ir.Lineage
	if ssax.IsMap(v.Type()) && v.Referrers() != nil {
		stored = *lb.insertions(v)
	}
	if lb.addMutations(v, &stored); !stored.IsEmpty() {
		out = out.Clone()
		out.Add(&stored)
	}
	delete(lb.pending, v)
	if lb.cycles == before {
		lb.memo[v] = out
	}
	return out
}

// unitScalings has the scaling for each result of [catalog.TimeUnit].
var unitScalings = map[time.Duration]ir.Scaling{
	time.Second: ir.InSeconds, time.Millisecond: ir.InMilliseconds, time.Microsecond: ir.InMicroseconds, time.Nanosecond: ir.InNanoseconds,
}

// scalingOf returns how v itself changes the unit or precision of its operand.
func scalingOf(v ssa.Value) ir.Scaling {
	switch v := v.(type) {
	case *ssa.BinOp:
		switch v.Op {
		case token.MUL, token.QUO, token.REM, token.SHL, token.SHR:
			return ir.ByFactor
		}
	case *ssa.Call:
		if fn := v.Call.StaticCallee(); fn != nil && ssax.PackageOf(fn) == "time" {
			if catalog.TimeRounders.Has(fn.Name()) {
				return ir.ByFactor
			}
			return unitScalings[catalog.TimeUnit(fn.Name())]
		}
	}
	return 0
}

func (lb *lineageBuilder) compute(v ssa.Value) *ir.Lineage {
	if lb.changesPerAttempt(v) {
		return &ir.Lineage{Sources: ir.FromNondeterministic}
	}
	switch v := v.(type) {
	case *ssa.Const:
		return constLineage(v)
	case *ssa.Parameter:
		return lb.paramLineage(v)
	case *ssa.FreeVar:
		return &ir.Lineage{Refs: []ir.LineageRef{{Kind: ir.RefFree, Index: lb.freeIndex(v)}}}
	case *ssa.Global:
		return lb.globalLineage(v)
	case *ssa.Call, *ssa.Extract:
		if call, index := ssax.CallOf(v); call != nil {
			return lb.call(call, index)
		}
		if ch := selectedChannel(v); ch != nil {
			return lb.receivedFrom(ch)
		}
	case *ssa.Alloc:
		return lb.alloc(v)
	case *ssa.Phi:
		return lb.union(v.Edges)
	}
	return lb.derived(v)
}

// derived returns the lineage of a value that is selected, converted or computed
// from others.
func (lb *lineageBuilder) derived(v ssa.Value) *ir.Lineage {
	switch v := v.(type) {
	case *ssa.FieldAddr, *ssa.Field:
		return lb.selected(ssax.SelectedField(v))
	case *ssa.BinOp:
		if o := lb.arithmeticDelta(v); o != nil {
			return o
		}
		return withComparedConsts(v, lb.union([]ssa.Value{v.X, v.Y}).Flatten())
	case *ssa.UnOp:
		if v.Op == token.ARROW {
			return lb.receivedFrom(v.X)
		}
		if v.Op == token.NOT {
			if o := lb.productDelta(v, v.X); o != nil {
				return o
			}
		}
		if o := lb.withAttemptFields(v); o != nil {
			return o
		}
		if lb.isNullLiteral(v.X) {
			return &ir.Lineage{Sources: ir.FromConst}
		}
		if store := overwritingStore(v); store != nil && !lb.initializesField(store) {
			return lb.of(store.Val)
		}
		return lb.of(v.X)
	case *ssa.Next:
		return lb.of(v.Iter.(*ssa.Range).X)
	case *ssa.Lookup:
		if ssax.LoadedGlobal(v.X) != nil { // a lookup table acts as a function of its key
			return lb.union([]ssa.Value{v.X, v.Index}).Flatten()
		}
		row, column := lb.of(v.X), ssax.ConstText(v.Index)
		if column != "" && row != nil && row.Sources == ir.FromStored {
			return row.Field(column)
		}
		return lb.of(v.X).Flatten() // the key selects the value but does not flow into it
	case *ssa.Select:
		return lb.selectResult(v)
	case *ssa.MakeClosure, *ssa.MakeChan, *ssa.MakeMap, *ssa.MakeSlice, *ssa.Builtin, *ssa.Function:
		return nil
	}
	return lb.of(ssax.FirstOperand(v))
}

// isNullLiteral reports whether v is a variable of a type like sql.NullString whose field Valid is never set.
func (lb *lineageBuilder) isNullLiteral(v ssa.Value) bool {
	if allocOf(v) == nil || !isNullable(typeutil.Dereference(v.Type())) || !lb.types.isLibraryType(v.Type()) {
		return false
	}
	return !slices.ContainsFunc(*v.Referrers(), func(use ssa.Instruction) bool {
		if field, ok := use.(*ssa.FieldAddr); ok {
			return field.Field == 1
		}
		_, isLoad := use.(*ssa.UnOp)
		return !isLoad
	})
}

// isNullable reports whether t has the form of sql.NullString.
func isNullable(t types.Type) bool {
	s, ok := t.Underlying().(*types.Struct)
	return ok && s.NumFields() == 2 && s.Field(1).Name() == "Valid"
}

// selected returns the lineage of a field. The assignments to a promoted one are recorded in the outer struct.
func (lb *lineageBuilder) selected(name string, owner ssa.Value) *ir.Lineage {
	out := lb.of(owner).Field(name)
	embedded, ok := owner.(*ssa.FieldAddr)
	if !ok || out == nil || !isEmbeddedField(embedded) {
		return out
	}
	if outer := lb.of(embedded.X); slices.Contains(outer.FieldNames(), name) {
		out.Add((&ir.Lineage{Fields: outer.Fields}).Field(name))
	}
	return out
}

func (lb *lineageBuilder) union(vs []ssa.Value) *ir.Lineage {
	out := &ir.Lineage{}
	for _, v := range vs {
		out.Add(lb.of(v))
	}
	if len(out.Refs) > 0 || out.Sources&^ir.FromConst != 0 {
		out.Sources &^= ir.FromConst
		out.Consts = nil
	}
	return out
}

// withComparedConsts returns o extended by the constant operands of an equality
// test.
func withComparedConsts(v *ssa.BinOp, o *ir.Lineage) *ir.Lineage {
	if v.Op != token.EQL && v.Op != token.NEQ {
		return o
	}
	for _, x := range []ssa.Value{v.X, v.Y} {
		if c, ok := x.(*ssa.Const); ok {
			o = o.Clone()
			for _, s := range constLineage(c).Consts {
				o.AddConst(s)
			}
		}
	}
	return o
}

// insertions returns the lineage of the entries that the function adds to the map v.
func (lb *lineageBuilder) insertions(v ssa.Value) *ir.Lineage {
	out := &ir.Lineage{}
	for _, r := range *v.Referrers() {
		if scan, ok := r.(*ssa.Call); ok && ssax.CalleeName(&scan.Call) == "MapScan" {
			lb.addCallMutations(scan, v, out)
		}
		if element, ok := r.(*ssa.Lookup); ok { // rows[id].Total += n
			for field := range ssax.Uses[*ssa.FieldAddr](element) {
				lb.addFieldMutations(field, ssax.FieldName(element.Type(), field.Field), out)
			}
		}
		if u, ok := r.(*ssa.MapUpdate); ok && u.Map == v {
			if c, ok := u.Key.(*ssa.Const); ok && !strings.ContainsAny(ssax.ConstValue(c).Name, " {};=.:") {
				out.AddField(ssax.ConstValue(c).Name, lb.of(u.Value), lb.recordAssign(u, "", ssax.ConstValue(c).Name, u.Value))
			} else {
				out.Add(lb.of(u.Value).Flatten())
			}
		}
	}
	return out
}

func (lb *lineageBuilder) selectResult(v *ssa.Select) *ir.Lineage {
	out := &ir.Lineage{}
	for _, s := range v.States {
		if s.Dir != types.SendOnly {
			out.Add(lb.receivedFrom(s.Chan))
		}
	}
	return out
}

// receivedFrom returns the lineage of the values of the channel ch.
func (lb *lineageBuilder) receivedFrom(ch ssa.Value) *ir.Lineage {
	t, isChan := ch.Type().Underlying().(*types.Chan) // it may be a type parameter
	switch {
	case lb.carriesMessages(ch):
		return &ir.Lineage{Sources: ir.FromMessage}
	case isChan && (isSignalChan(ch) || ssax.IsTime(t.Elem()) || lb.types.hasNoLineage(t.Elem())): // it carries no data
		return lb.of(ch)
	}
	out := &ir.Lineage{Sources: ir.FromUnknown} // the sends are not traced
	out.Add(lb.of(ch))
	return out
}

// selectedChannel returns the channel from which a case of a select statement receives v, or nil.
func selectedChannel(v ssa.Value) ssa.Value {
	part, ok := v.(*ssa.Extract)
	if !ok {
		return nil
	}
	choice, ok := part.Tuple.(*ssa.Select)
	if !ok {
		return nil
	}
	index := 2 // the values follow the number of the case and its ok flag
	for _, s := range choice.States {
		if s.Dir == types.RecvOnly {
			if index == part.Index {
				return s.Chan
			}
			index++
		}
	}
	return nil
}

// alloc returns the lineage of the contents of a local variable.
func (lb *lineageBuilder) alloc(a *ssa.Alloc) *ir.Lineage {
	out := &ir.Lineage{}
	stored := defs.Assigned(a)
	for _, v := range stored {
		if c, ok := v.(*ssa.Const); ok && c.Value == nil && len(stored) > 1 {
			continue
		}
		out.Add(lb.of(v))
	}
	return out
}

// call returns the lineage of one result of a call.
func (lb *lineageBuilder) call(v *ssa.Call, result int) *ir.Lineage {
	c := v.Common()
	if o := lb.callDelta(v); o != nil {
		return o
	}
	if _, ok := c.Value.(*ssa.Builtin); ok {
		return lb.union(c.Args)
	}
	if lb.annotations.returnsStored(c) {
		return lb.readBy(v)
	}
	if catalog.KeyAllocators.Has(calleeSymbol(c).String()) {
		return &ir.Lineage{Sources: ir.FromNondeterministic}
	}
	if e := lb.entries.of(c); e != nil {
		kind := e.Kind
		if e.Library == catalog.EntBuilders || e.ByName && kind == catalog.Write {
			kind = catalog.Read // a write returns the stored row
		}
		if e.ReturnsStoredData() || e.IsIn(catalog.RowReturners) {
			return lb.readBy(v)
		}
		switch kind {
		case catalog.Read, catalog.SQL, catalog.Dedupe, catalog.Recall, catalog.Script:
			if e.ByName {
				return lb.readBy(v).Field(lb.entries.shapeOf(c).column)
			}
			return lb.readBy(v)
		case catalog.Receive, catalog.Verify:
			return &ir.Lineage{Sources: ir.FromMessage}
		}
		return withRemote(e.Kind == catalog.SideEffect || returnsResponse(c), lb.union(c.Args).Flatten())
	}
	if lb.entries.returnsReply(c) {
		return lb.readBy(v)
	}
	if !c.IsInvoke() && ssax.IsNondeterministic(ssax.CalledFunc(c)) {
		return &ir.Lineage{Sources: ir.FromNondeterministic}
	}
	if isLibraryCall(c) {
		if slices.ContainsFunc(c.Args, lb.fetchesMessage) { // a retry helper returns what its callback does
			return &ir.Lineage{Sources: ir.FromMessage}
		}
		if ssax.QualifiedName(v.Type()) == "database/sql.NamedArg" && len(c.Args) == 2 {
			named := &ir.Lineage{}
			named.AddField(ssax.ConstText(c.Args[0]), lb.of(c.Args[1]), 0)
			return named
		}
		if heuristic.MarshalFunc.Matches(ssax.CalleeName(c)) && len(c.Args) > 0 {
			return lb.union(c.Args) // serialization preserves the fields
		}
		return withRemote(lb.isRemoteCall(c), lb.union(c.Args).Flatten())
	}
	return withRemote(lb.isRemoteCall(c), &ir.Lineage{Refs: []ir.LineageRef{{Kind: ir.RefCall, Index: lb.nodeID(v), Result: result}}})
}

// fetchesMessage reports whether v is a function that receives a message and returns data.
func (lb *lineageBuilder) fetchesMessage(v ssa.Value) bool {
	fn := ssax.FuncOf(stripConversions(v))
	if fn == nil || fn.Signature.Results().Len() == 0 || returnsOnlyError(fn.Signature) {
		return false
	}
	for call := range ssax.Instrs[*ssa.Call](fn) {
		if e := lb.entries.of(&call.Call); e != nil && e.Kind == catalog.Receive {
			return true
		}
	}
	return false
}

// readBy returns the lineage of the data that a query reads.
func (lb *lineageBuilder) readBy(query ssa.CallInstruction) *ir.Lineage {
	out := &ir.Lineage{Sources: ir.FromStored}
	if id, ok := lb.ids[query]; ok {
		out.AddRef(ir.LineageRef{Kind: ir.RefRead, Index: id})
	}
	return out
}

// paramLineage returns the lineage of v. A parameter of a message type always
// derives from the message.
func (lb *lineageBuilder) paramLineage(v *ssa.Parameter) *ir.Lineage {
	i := lb.paramIndex(v)
	out := &ir.Lineage{Refs: []ir.LineageRef{{Kind: ir.RefParam, Index: i}}}
	if lb.types.Of(v.Type()) == catalog.Message {
		out.Sources = ir.FromMessage
	}
	if ssax.IsSlice(v.Type()) {
		if c := receivingCall(lb.fn); c != nil && lb.entries.of(&c.Call).IsIn(catalog.EntityLoaders) {
			return &ir.Lineage{Sources: ir.FromStored} // a batch of rows
		}
	}
	return out
}

// receivingCall returns the call that has the function literal fn as an argument, or nil.
func receivingCall(fn *ssa.Function) *ssa.Call {
	if fn.Parent() == nil {
		return nil
	}
	for call := range ssax.Instrs[*ssa.Call](fn.Parent()) {
		if slices.ContainsFunc(call.Call.Args, func(arg ssa.Value) bool { return ssax.FuncOf(arg) == fn }) {
			return call
		}
	}
	return nil
}

// closureIndex returns the index of m in Func.Closures, adding it if necessary.
func (lb *lineageBuilder) closureIndex(m *ssa.MakeClosure) int {
	i, ok := lb.closures[m]
	if !ok {
		i = len(lb.out.Closures)
		lb.closures[m] = i
		lb.out.Closures = append(lb.out.Closures, ir.Closure{Symbol: lb.symbolOf(m.Fn.(*ssa.Function))})
	}
	return i
}

// recordOutflows records the data that leaves the function through results,
// parameters, captured variables and closures.
func (lb *lineageBuilder) recordOutflows() {
	for instr := range ssax.AllInstrs(lb.fn) {
		switch i := instr.(type) {
		case *ssa.MakeClosure:
			at := lb.closureIndex(i)
			lb.out.Closures[at].Captures = lb.captures(i, map[*ssa.MakeClosure]bool{})
		case *ssa.Return:
			lb.returnFlow(i.Results)
		}
	}
	lb.out.ParamWrites = lb.paramWrites(lb.fn.Params)
	for i, v := range lb.fn.FreeVars {
		out := &ir.Lineage{}
		for _, x := range ssax.StoredValues(v) {
			out.Add(lb.lineage(x))
		}
		lb.addMutations(v, out)
		lb.out.FreeWrites = setLineage(lb.out.FreeWrites, i, out)
	}
}

// captures returns the lineage of each variable that m captures, or nil if none has any. A variable that
// holds another closure has the lineage of all that this one captures:
//
//	save := func() error { return store(e) }
//	go func() { log.Print(save()) }() // it takes e along
func (lb *lineageBuilder) captures(m *ssa.MakeClosure, seen map[*ssa.MakeClosure]bool) []*ir.Lineage {
	seen[m] = true
	from := make([]*ir.Lineage, len(m.Bindings))
	for i, v := range m.Bindings {
		switch t := typeutil.Dereference(v.Type()); {
		case ssax.IsError(t), heuristic.LoggerType.Matches(ssax.TypeName(t)): // it carries no data
		case ssax.IsFunc(t) && allocOf(v) == v:
			from[i] = lb.capturedBy(ssax.StoredValues(v), seen)
		default:
			from[i] = lb.lineage(v)
		}
	}
	if !slices.ContainsFunc(from, func(o *ir.Lineage) bool { return o != nil }) {
		return nil
	}
	return from
}

// capturedBy returns the lineage of all that the closures among funcs capture, or nil.
func (lb *lineageBuilder) capturedBy(funcs []ssa.Value, seen map[*ssa.MakeClosure]bool) *ir.Lineage {
	all := &ir.Lineage{}
	for _, fn := range funcs {
		if inner, ok := stripConversions(fn).(*ssa.MakeClosure); ok && !seen[inner] {
			for _, o := range lb.captures(inner, seen) {
				all.Add(o.Flatten())
			}
		}
	}
	if all.IsEmpty() {
		return nil
	}
	return all
}

func (lb *lineageBuilder) returnFlow(results []ssa.Value) {
	for i, o := range lb.lineages(results) {
		if o != nil && i < len(lb.out.ResultLineage) && lb.out.ResultLineage[i] != nil {
			both := lb.out.ResultLineage[i].Clone()
			both.Add(o)
			o = both
		}
		lb.out.ResultLineage = setLineage(lb.out.ResultLineage, i, o)
	}
}

func (lb *lineageBuilder) paramWrites(params []*ssa.Parameter) []*ir.Lineage {
	var list []*ir.Lineage
	for i, v := range params {
		out := &ir.Lineage{}
		lb.lineage(v)
		lb.addMutations(v, out)
		list = setLineage(list, i, out)
	}
	return list
}

// setLineage sets list[i] to o, growing the list as needed, unless o is empty.
func setLineage(list []*ir.Lineage, i int, o *ir.Lineage) []*ir.Lineage {
	if o.IsEmpty() {
		return list
	}
	for len(list) <= i {
		list = append(list, nil)
	}
	list[i] = o
	return list
}

// withRemote returns o, extended by FromRemote if the flag is set.
func withRemote(remote bool, o *ir.Lineage) *ir.Lineage {
	if !remote {
		return o
	}
	out := &ir.Lineage{Sources: ir.FromRemote}
	out.Add(o)
	return out
}

// returnsResponse reports whether c returns the response to an HTTP request.
func returnsResponse(c *ssa.CallCommon) bool {
	results := c.Signature().Results()
	return results.Len() > 0 && ssax.QualifiedName(results.At(0).Type()) == "net/http.Response"
}

// isRemoteCall reports whether c appears to call another service: it takes call options,
// probes a host, or is a third-party function that returns a value and an error and
// is a method that takes a context, an HTTP client's method that takes an ID, or named like a lookup.
func (ix *programIndex) isRemoteCall(c *ssa.CallCommon) bool {
	params, results := c.Signature().Params(), c.Signature().Results()
	if c.Signature().Variadic() {
		if options := params.At(params.Len() - 1).Type(); ssax.NamedOf(options) != nil && catalog.RPCOptions.Has(options.String()) {
			return true
		}
	}
	if c.IsInvoke() {
		return catalog.ResolverMethods.Has(c.Method.Name())
	}
	fn := c.StaticCallee()
	if fn != nil && catalog.NetworkProbes.Has(ix.symbolOf(fn)) {
		return true
	}
	isThirdParty := fn != nil && len(fn.Blocks) == 0 && strings.Contains(ssax.PackageOf(fn), ".")
	if !isThirdParty || params.Len() == 0 || results.Len() < 2 || !ssax.CanFail(c.Signature()) {
		return false
	}
	switch recv, first := fn.Signature.Recv(), params.At(0); {
	case recv == nil:
	case ssax.IsContext(first.Type()):
		return true
	case holdsHTTPClient(recv.Type()) && heuristic.ReferenceColumn.Matches(first.Name()): // a client may also decode a webhook
		return true
	}
	return isLookupByID(fn.Name(), params.At(0).Type(), results.At(0).Type())
}

// holdsHTTPClient reports whether t is a struct with an *http.Client, as is the client of an API.
func holdsHTTPClient(t types.Type) bool {
	return ssax.HasField(t, func(t types.Type) bool { return ssax.QualifiedName(t) == "net/http.Client" })
}

// isLookupByID reports whether a function's name and types suggest that it fetches
// an object by ID, as in subscription.Get(id, nil).
func isLookupByID(name string, by, found types.Type) bool {
	_, isPointer := found.(*types.Pointer)
	return ssax.IsString(by) && isPointer && ssax.NamedOf(found) != nil && heuristic.LookupFunc.Matches(name)
}
