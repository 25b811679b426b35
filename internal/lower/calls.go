package lower

import (
	"go/types"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ssax"
)

// entryOf is the catalog's word on the callee. An interface of the module whose
// methods are the driver's (DBTX) stands for the driver.
func (b *builder) entryOf(c *ssa.CallCommon) *catalog.Entry {
	if c.IsInvoke() {
		if e := b.lookup(ssax.CatalogSymbols(c.Method, c.Value.Type())); e != nil {
			return e
		}
		if as := ssax.HandleByResult(c.Signature()); as != "" {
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

// funcTypeEntry is what the catalog says of calling values of a function type: client.Index(...),
// where Index is a field.
func (b *builder) funcTypeEntry(t types.Type) *catalog.Entry {
	n, ok := types.Unalias(t).(*types.Named)
	if !ok || n.Obj().Pkg() == nil {
		return nil
	}
	return b.lookup([]catalog.Symbol{{Package: n.Obj().Pkg().Path(), Type: n.Obj().Name(), Name: "call"}})
}

func (b *builder) entryOfFunc(fn *ssa.Function, c *ssa.CallCommon) *catalog.Entry {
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

func (b *builder) lookup(syms []catalog.Symbol) *catalog.Entry {
	for _, s := range syms {
		if e, ok := b.cat.Function(s); ok {
			return &e
		}
	}
	return nil
}

// call makes the node of a call, go or defer.
func (b *builder) call(i ssa.CallInstruction) *ir.Node {
	c := i.Common()
	n := &ir.Node{Pos: b.p.position(i.Pos()), Text: b.p.text(i.Pos(), c)}
	b.callee(n, c)
	if c.IsInvoke() {
		n.Recv = true
		n.Args = append(n.Args, b.value(c.Value, valueDepth))
	}
	for _, a := range c.Args {
		n.Args = append(n.Args, b.value(a, valueDepth))
	}
	n.Origins = b.originsOf(ssax.OperandsOf(c)...)
	n.Subjects = b.subjectsOf(ssax.OperandsOf(c))
	n.From = b.lineages(ssax.OperandsOf(c))
	if n.Mediated != "" {
		mediate(n)
	}
	results := c.Signature().Results()
	for v := range results.Variables() {
		n.ErrResult = n.ErrResult || ssax.IsError(v.Type())
		n.BoolResult = n.BoolResult || ssax.IsBool(v.Type())
		n.Yields = n.Yields || !isOutcomeType(v.Type())
		_, channel := v.Type().Underlying().(*types.Chan)
		n.Streams = n.Streams || channel
	}
	n.Dropped, n.Unread = n.ErrResult && dropsError(i), unread(i)
	n.Reply = b.reply(c)
	n.Request, n.Pushed = ssax.RequestMethod(c), slices.ContainsFunc(c.Args, takesPush)
	n.Declared, n.Opted = b.p.declaredOf(n, c), b.p.opted[i.Pos()]
	n.Paced = ssax.Paced(i.Block())
	n.Entry = b.entryOf(c)
	n.Keyed = b.keyed(n, c)
	if n.Entry != nil {
		n.Effects = b.named(n, c, b.effects(n, c))
		b.registers(n.Entry, b.ids[i], ssaArg(c, n.Entry.Func))
		if Configured(n.Entry) {
			n.Settings = b.settings(c)
		}
	} else {
		b.textArgs(n, c)
		n.List, n.Types = b.listed(n, c), b.givenTypes(c)
	}
	return n
}

// callee says whom the node calls, as far as it is known without linking.
func (b *builder) callee(n *ir.Node, c *ssa.CallCommon) {
	if c.IsInvoke() {
		n.Iface, n.Method = b.p.Iface(c.Value.Type(), c.Method), c.Method.Name()
		return
	}
	if fn := c.StaticCallee(); fn != nil {
		b.reach(fn)
		n.Static = ssax.SymbolOf(fn)
		n.Ticks = n.Static == "time.Sleep"
		n.Recv = fn.Signature.Recv() != nil
		n.Mediated = mediated(fn)
		if m, ok := c.Value.(*ssa.MakeClosure); ok {
			n.Dynamic = b.value(m, valueDepth)
		}
		return
	}
	n.Dynamic = b.value(c.Value, valueDepth)
}

// dropsError says that nobody looks at the error of a call.
func dropsError(i ssa.CallInstruction) bool {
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

// unread: the call has a result that is no error, and nobody looks at one.
func unread(i ssa.CallInstruction) bool {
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

// ssaArg is the same for SSA.
func ssaArg(c *ssa.CallCommon, i int) ssa.Value {
	if _, args := ssax.ReceiverAndArgs(c); i >= 0 && i < len(args) {
		return args[i]
	}
	return nil
}

// clientMethod is the catalog's word on a method of the module's own interface that
// stands for a client's: it takes the request that is named after the method, and its
// package has a type with the same method. Without it, what the call is given would not
// be read, since a method of an interface is linked to the client only later.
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

// clientIn looks for the client in the package of a request.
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
