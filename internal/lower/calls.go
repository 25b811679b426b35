package lower

import (
	"go/types"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ssax"
)

// entryOf returns the catalog entry of the callee, or nil. A user-defined interface
// that mirrors a driver, such as DBTX, resolves to that driver.
func (b *funcBuilder) entryOf(c *ssa.CallCommon) *catalog.Entry {
	if c.IsInvoke() {
		if e := b.lookup(ssax.CatalogSymbols(c.Method, c.Value.Type())); e != nil {
			return e
		}
		if as := ssax.DriverByResult(c.Signature()); as != "" {
			if e := b.p.driverMethod(as, c.Method.Name()); e != nil || as != "database/sql.DB" {
				return e
			}
			return b.p.driverMethod("github.com/jmoiron/sqlx.DB", c.Method.Name()) // it has database/sql's results
		}
		return b.p.clientMethod(c.Method)
	}
	fn := c.StaticCallee()
	if fn == nil {
		return b.funcTypeEntry(c.Value.Type())
	}
	return b.entryOfFunc(fn, c)
}

// funcTypeEntry returns the catalog entry for calling a value of the named function
// type t, or nil.
func (b *funcBuilder) funcTypeEntry(t types.Type) *catalog.Entry {
	n, ok := types.Unalias(t).(*types.Named)
	if !ok || n.Obj().Pkg() == nil {
		return nil
	}
	return b.lookup([]catalog.Symbol{{Package: n.Obj().Pkg().Path(), Type: n.Obj().Name(), Name: "call"}})
}

func (b *funcBuilder) entryOfFunc(fn *ssa.Function, c *ssa.CallCommon) *catalog.Entry {
	obj, _ := fn.Object().(*types.Func)
	if obj == nil && fn.Origin() != nil {
		obj, _ = fn.Origin().Object().(*types.Func)
	}
	if obj == nil {
		return nil
	}
	var static types.Type
	if fn.Signature.Recv() != nil && len(c.Args) > 0 {
		static = c.Args[0].Type()
		if f, ok := c.Args[0].(*ssa.UnOp); ok { // promoted through an embedded pointer
			if a, ok := f.X.(*ssa.FieldAddr); ok {
				static = a.X.Type()
			}
		} else if a, ok := c.Args[0].(*ssa.FieldAddr); ok {
			static = a.X.Type()
		}
	}
	if e := b.lookup(ssax.CatalogSymbols(obj, static)); e != nil {
		return e
	}
	return b.p.modelMethod(obj)
}

func (b *funcBuilder) lookup(syms []catalog.Symbol) *catalog.Entry {
	for _, s := range syms {
		if e, ok := b.cat.Function(s); ok {
			return &e
		}
	}
	return nil
}

// call lowers a call, go or defer instruction.
func (b *funcBuilder) call(i ssa.CallInstruction) *ir.Node {
	c := i.Common()
	n := &ir.Node{Pos: b.p.position(i.Pos()), Text: b.p.calleeText(i.Pos(), c)}
	b.setCallee(n, c)
	if c.IsInvoke() {
		n.Recv = true
		n.Args = append(n.Args, b.value(c.Value, valueDepth))
	}
	for _, a := range c.Args {
		n.Args = append(n.Args, b.value(a, valueDepth))
	}
	n.Origins = b.originsOf(ssax.OperandsOf(c)...)
	n.DirectOrigins = b.directOriginsOf(ssax.OperandsOf(c))
	n.ArgLineage = b.lineages(ssax.OperandsOf(c))
	if n.MediatorRequest != "" {
		alignMediatorArgs(n)
	}
	results := c.Signature().Results()
	for v := range results.Variables() {
		n.ErrResult = n.ErrResult || ssax.IsError(v.Type())
		n.BoolResult = n.BoolResult || ssax.IsBool(v.Type())
		n.DataResult = n.DataResult || !isOutcomeType(v.Type())
		_, channel := v.Type().Underlying().(*types.Chan)
		n.ReturnsChan = n.ReturnsChan || channel
	}
	n.ErrIgnored, n.ResultsIgnored = n.ErrResult && ignoresError(i), ignoresResults(i)
	n.Response = b.response(c)
	n.HTTPMethod, n.PubSubPush = ssax.RequestMethod(c), slices.ContainsFunc(c.Args, isPushEnvelope)
	n.Annotations, n.UnderAutoAck = b.p.annotationsOf(n, c), b.p.autoAckCalls[i.Pos()]
	n.Periodic = ssax.IsPeriodic(i.Block())
	n.Entry = b.entryOf(c)
	n.KeyAccess = b.keyAccess(n, c)
	if n.Entry != nil {
		n.Effects = b.applyOutboxSettings(n, c, b.effects(n, c))
		b.recordRegistration(n.Entry, b.ids[i], argAt(c, n.Entry.Func))
		if TakesConsumerSettings(n.Entry) {
			n.Settings = b.settings(c)
		}
	} else {
		b.recordSQLArgs(n, c)
		n.SQLArgs, n.ArgTypes = b.sqlArgLineage(n, c), b.argTypes(c)
	}
	return n
}

// setCallee records the callee in n, as far as it is known without a call graph.
func (b *funcBuilder) setCallee(n *ir.Node, c *ssa.CallCommon) {
	if c.IsInvoke() {
		n.Iface, n.Method = b.p.RecordInterfaceCall(c.Value.Type(), c.Method), c.Method.Name()
		return
	}
	if fn := c.StaticCallee(); fn != nil {
		b.enqueue(fn)
		n.Static = ssax.FuncSymbol(fn)
		n.WaitsOnTimer = n.Static == "time.Sleep"
		n.Recv = fn.Signature.Recv() != nil
		n.MediatorRequest = mediatorRequestType(fn)
		if m, ok := c.Value.(*ssa.MakeClosure); ok {
			n.Dynamic = b.value(m, valueDepth)
		}
		return
	}
	n.Dynamic = b.value(c.Value, valueDepth)
}

// ignoresError reports whether the error result of i is unused.
func ignoresError(i ssa.CallInstruction) bool {
	v, ok := i.(*ssa.Call)
	if !ok {
		return true // go and defer
	}
	if ssax.IsError(v.Type()) {
		return v.Referrers() == nil || len(*v.Referrers()) == 0
	}
	for _, r := range *v.Referrers() {
		if e, ok := r.(*ssa.Extract); ok && ssax.IsError(e.Type()) {
			return len(*e.Referrers()) == 0
		}
	}
	return true
}

// ignoresResults reports whether i is a go or defer, or has several results and
// uses at most the error.
func ignoresResults(i ssa.CallInstruction) bool {
	v, ok := i.(*ssa.Call)
	if !ok {
		return true
	}
	t, ok := v.Type().(*types.Tuple)
	if !ok || t.Len() < 2 {
		return false
	}
	for _, r := range *v.Referrers() {
		if e, ok := r.(*ssa.Extract); !ok || !ssax.IsError(e.Type()) && len(*e.Referrers()) > 0 {
			return false
		}
	}
	return true
}

// argAt returns the argument at a catalog index, which does not count the receiver,
// or nil.
func argAt(c *ssa.CallCommon, i int) ssa.Value {
	if _, args := ssax.ReceiverAndArgs(c); i >= 0 && i < len(args) {
		return args[i]
	}
	return nil
}

// clientMethod returns the catalog entry of the SDK client method that the
// interface method m mirrors, or nil. Such a method M takes an MInput from the
// client's package. It must be recognized before the call graph exists so that its
// arguments are lowered.
func (p *Lowerer) clientMethod(m *types.Func) *catalog.Entry {
	if e, ok := p.clientMethods[m]; ok {
		return e
	}
	var out *catalog.Entry
	for v := range m.Signature().Params().Variables() {
		if n := ssax.NamedOf(v.Type()); n != nil && n.Obj().Pkg() != nil && n.Obj().Name() == m.Name()+"Input" {
			out = p.clientIn(n.Obj().Pkg(), m)
		}
	}
	p.clientMethods[m] = out
	return out
}

// clientIn returns the entry of a method in pkg with the same name and parameters
// as m, or nil.
func (p *Lowerer) clientIn(pkg *types.Package, m *types.Func) *catalog.Entry {
	for _, name := range pkg.Scope().Names() {
		e, ok := p.Catalog.Function(catalog.Symbol{Package: pkg.Path(), Type: name, Name: m.Name()})
		if !ok {
			continue
		}
		obj, _, _ := types.LookupFieldOrMethod(types.NewPointer(pkg.Scope().Lookup(name).Type()), true, pkg, m.Name())
		if f, ok := obj.(*types.Func); ok && types.Identical(f.Signature().Params(), m.Signature().Params()) {
			return &e
		}
	}
	return nil
}
