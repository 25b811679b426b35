package lower

import (
	"cmp"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/front/libraries"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/directive"
)

// An entryResolver finds the catalog entry that describes a call.
//
// It needs no call graph. It first looks the callee up by the form of the call:
//
//	tx.Exec(query)       // a static call: by its symbol, or as a method that an ORM has generated
//	q.db.Exec(query)     // an interface: by its symbol, or by the driver or client that it mirrors
//	s.publish(topic, m)  // a function value: by its field, its package-level variable or its type
//
// An entry from the settings that replaces the callee's body is final. Otherwise the call
// itself may say more than its callee does: it may pass SQL to a library that the catalog
// does not list, or a Redis command as a value (entry_commands.go). The last resort is a
// guess from names and the signature (shape.go).
//
// A call for which all of this fails has no entry; see funcBuilder.call.
type entryResolver struct {
	cat         *catalog.Catalog
	annotations *Annotations
	// analyzed is the set of packages that have function bodies.
	analyzed map[*types.Package]bool
	// byText holds the entries of the calls that an unlisted library is given SQL in.
	byText map[*ssa.CallCommon]*catalog.Entry
	// invoked caches the entries of interface methods.
	invoked memo.Map[ssax.IfaceMethod, *catalog.Entry]
	// clients caches the producers of each package.
	clients memo.Map[string, []*catalog.Client]
	// brokerTypes caches [libraries.BrokerLibrary].
	brokerTypes memo.Map[catalog.Symbol, string]
	// unlistedClients caches [libraries.FindUnlistedClient].
	unlistedClients memo.Map[catalog.Symbol, *libraries.UnlistedClient]
	// storeTypes caches [libraries.IsStoreType].
	storeTypes memo.Map[catalog.Symbol, bool]
	// static caches the entries of static callees.
	static memo.Map[staticCallee, *catalog.Entry]
	// unknownReceive is [Lowerer.unknownReceive].
	unknownReceive func(*ssa.CallCommon) *catalog.Entry
	// mirroredSubscription is [Lowerer.mirroredSubscription].
	mirroredSubscription func(*ssa.CallCommon) *catalog.Entry
	// shapeOf is [Lowerer.shapeOf].
	shapeOf func(*ssa.CallCommon) *shape
}

// A staticCallee is a function with the type through which it is selected, if any.
type staticCallee struct {
	fn   *types.Func
	recv *types.Named
}

// of returns the catalog entry of the callee, or nil. A user-defined interface
// that mirrors a driver, such as DBTX, resolves to that driver.
func (r *entryResolver) of(c *ssa.CallCommon) *catalog.Entry {
	e := r.ofCallee(c)
	if e.ReplacesBody() { // the settings have the last word
		return e
	}
	if slices.ContainsFunc(r.annotations.ofCallee(c), directive.Directive.IsSQL) { // a comment describes the call instead
		return nil
	}
	if e == nil || e.Kind == catalog.Ignore || e.Inferred { // the arguments may say more than the callee
		e = cmp.Or(r.byText[c], r.commandEntry(c), e)
	}
	if e == nil {
		if s := r.shapeOf(c); s != nil {
			return s.Entry
		}
	}
	if e != nil && catalog.CountingAdds.Has(e.Symbol.Name) && e.Kind == catalog.Remember && comparesCount(c) {
		claim := *e
		claim.Kind = catalog.Dedupe
		return &claim
	}
	return e
}

func (r *entryResolver) ofCallee(c *ssa.CallCommon) *catalog.Entry {
	if c.IsInvoke() {
		method := ssax.IfaceMethod{Typ: c.Value.Type(), Method: c.Method}
		return memo.Get(&r.invoked, method, func(ssax.IfaceMethod) *catalog.Entry { return r.ofInterfaceCall(c) })
	}
	fn := c.StaticCallee()
	if fn == nil {
		return cmp.Or(r.fieldEntry(c.Value), r.variableEntry(c.Value), r.funcTypeEntry(c.Value.Type()))
	}
	if obj := unitFunc(fn); obj != nil {
		return r.unitEntry(obj)
	}
	return r.ofFunc(fn, c)
}

func (r *entryResolver) ofInterfaceCall(c *ssa.CallCommon) *catalog.Entry {
	if e := r.lookupFunc(c.Method, c.Value.Type()); e != nil {
		return e
	}
	if driver := ssax.DriverByResult(c.Signature()); driver != "" {
		if e := r.driverMethod(driver, c.Method.Name()); e != nil || driver != "database/sql.DB" {
			return e
		}
		return r.driverMethod("github.com/jmoiron/sqlx.DB", c.Method.Name()) // sqlx returns the types of database/sql
	}
	if rows := argAt(c, 3); rows != nil && c.Method.Name() == "CopyFrom" { // its results name no driver
		t := ssax.TypeSymbol(rows.Type())
		if driver := catalog.DriverReturning(t.Package, t.Name); driver != "" {
			return r.driverMethod(driver, c.Method.Name())
		}
	}
	if scansIntoDest(c.Signature()) && strings.HasSuffix(c.Method.Name(), "Context") {
		return r.driverMethod("github.com/jmoiron/sqlx.DB", c.Method.Name())
	}
	return cmp.Or(r.clientMethod(c.Method), r.mirroredSubscription(c), r.unknownReceive(c))
}

// scansIntoDest reports whether sig is that of sqlx's GetContext and SelectContext,
// which mention no type of a driver.
func scansIntoDest(sig *types.Signature) bool {
	p := sig.Params()
	if !sig.Variadic() || p.Len() != 4 {
		return false
	}
	ctx, dest, text := p.At(0).Type(), p.At(1).Type(), p.At(2).Type()
	return ssax.IsContext(ctx) && types.IsInterface(dest) && ssax.IsString(text) && returnsOnlyError(sig)
}

func (r *entryResolver) has(c *ssa.Call) bool { return r.of(c.Common()) != nil }

// fieldEntry returns the entry that the settings give the field from which fn is loaded, or nil.
func (r *entryResolver) fieldEntry(fn ssa.Value) *catalog.Entry {
	field, owner := ssax.LoadedField(fn)
	if field == "" {
		return nil
	}
	t := ssax.TypeSymbol(owner.Type())
	if e := r.lookup([]catalog.Symbol{{Package: t.Package, Type: t.Name, Name: field}}); e != nil && e.Declared {
		return e
	}
	return nil
}

// variableEntry returns the entry of the package-level variable from which fn is loaded, or nil.
func (r *entryResolver) variableEntry(fn ssa.Value) *catalog.Entry {
	g := ssax.LoadedGlobal(fn)
	if g == nil {
		return nil
	}
	return r.lookup([]catalog.Symbol{{Package: g.Pkg.Pkg.Path(), Name: g.Name()}})
}

// funcTypeEntry returns the catalog entry for calling a value of the named function
// type t, or nil.
func (r *entryResolver) funcTypeEntry(t types.Type) *catalog.Entry {
	n, ok := types.Unalias(t).(*types.Named)
	if !ok || n.Obj().Pkg() == nil {
		return nil
	}
	return r.lookup([]catalog.Symbol{{Package: n.Obj().Pkg().Path(), Type: n.Obj().Name(), Name: "call"}})
}

func (r *entryResolver) ofFunc(fn *ssa.Function, c *ssa.CallCommon) *catalog.Entry {
	obj, _ := fn.Object().(*types.Func)
	if obj == nil {
		return nil
	}
	var static types.Type
	if fn.Signature.Recv() != nil && len(c.Args) > 0 {
		static = c.Args[0].Type()
		if a := ssax.LoadedAddr[*ssa.FieldAddr](c.Args[0]); a != nil { // promoted through an embedded pointer
			static = a.X.Type()
		} else if a, ok := c.Args[0].(*ssa.FieldAddr); ok {
			static = a.X.Type()
		}
	}
	return memo.Get(&r.static, staticCallee{obj, ssax.NamedOf(static)}, func(staticCallee) *catalog.Entry {
		return cmp.Or(r.inFormOf(obj, r.lookupFunc(obj, static)), r.entMethod(obj), modelMethod(obj), r.unknownReceive(c))
	})
}

// inFormOf returns e, the entry of fn, or the one for an older release if fn has the parameter that only this release has.
func (r *entryResolver) inFormOf(fn *types.Func, e *catalog.Entry) *catalog.Entry {
	if e == nil || e.Declared || e.Symbol.Type != "" {
		return e
	}
	older := r.lookup([]catalog.Symbol{e.Symbol.OlderForm()})
	if older != nil && ssax.Param(fn.Signature(), ssax.IsFunc) == older.Func {
		return older
	}
	return e
}

// lookupFunc returns the entry of fn, which is selected through the type static, or nil. The wildcard
// of a builder does not describe a method that may run the statement, which a later version may have added.
func (r *entryResolver) lookupFunc(fn *types.Func, static types.Type) *catalog.Entry {
	const isBuilder = true
	return r.lookup(slices.DeleteFunc(ssax.CatalogSymbols(fn, static), func(s catalog.Symbol) bool {
		return s.Type != "" && r.cat.IsLink(s) && libraries.MayRunStatement(fn, isBuilder)
	}))
}

func (r *entryResolver) lookup(syms []catalog.Symbol) *catalog.Entry {
	for _, s := range syms {
		if e, ok := r.cat.Function(s); ok {
			return new(e)
		}
	}
	return nil
}

// driverMethod returns the catalog entry for a method of the driver type with the
// given qualified name, or nil.
func (r *entryResolver) driverMethod(driver, method string) *catalog.Entry {
	i := strings.LastIndexByte(driver, '.')
	return r.lookup([]catalog.Symbol{{Package: driver[:i], Type: driver[i+1:], Name: method}})
}

// clientMethod returns the catalog entry of the SDK client method that the
// interface method m mirrors, or nil. Such a method M takes an MInput from the
// client's package. It must be recognized before the call graph exists so that its
// arguments are lowered.
func (r *entryResolver) clientMethod(m *types.Func) *catalog.Entry {
	var out *catalog.Entry
	for v := range m.Signature().Params().Variables() {
		if n := ssax.NamedOf(v.Type()); n != nil && n.Obj().Pkg() != nil && n.Obj().Name() == m.Name()+"Input" {
			out = r.clientIn(n.Obj().Pkg(), m)
		}
	}
	return out
}

// clientIn returns the entry of a method in pkg with the same name and parameters
// as m, or nil.
func (r *entryResolver) clientIn(pkg *types.Package, m *types.Func) *catalog.Entry {
	for _, name := range pkg.Scope().Names() {
		e, ok := r.cat.Function(catalog.Symbol{Package: pkg.Path(), Type: name, Name: m.Name()})
		if !ok {
			continue
		}
		obj, _, _ := types.LookupFieldOrMethod(types.NewPointer(pkg.Scope().Lookup(name).Type()), true, pkg, m.Name())
		if f, ok := obj.(*types.Func); ok && types.Identical(f.Signature().Params(), m.Signature().Params()) {
			return new(e)
		}
	}
	return nil
}
