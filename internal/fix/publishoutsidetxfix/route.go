package publishoutsidetxfix

import (
	"cmp"
	"errors"
	"go/ast"
	"go/types"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file finds the route of a publish, and checks that a relay can use its publisher.
//
// A route is the code that fixes generate for one publisher in one package. For s.bus.Publish(ctx, order):
//
//	const outboxRoute = "outbox-call://shop/orders.Service.bus/" // starts the Type of its rows
//	func enqueueOrder(ctx, tx, order) error                      // a store function, replacing the publish
//	func (outboxSender) Publish(ctx, m) error                    // the relay function, publishing a row
//	func StartOutbox(db, publisher) (stop func())
//
// Each route sends only the rows with its prefix, so that routes and programs can share one table.
// routefile.go writes the file of a route, and routecalls.go the code for each publish.

// The generated names of a route, without its number.
const (
	routeConst = "outboxRoute"   // holds the prefix
	senderType = "outboxSender"  // has the relay function
	startedVar = "outboxStarted" // see route.started
)

// A route describes the generated code for the publisher of the call at Site.
type route struct {
	*edit.Site
	outbox *calledOutbox
	// publisher is the receiver of the publish, or the client that it passes to a function. It is nil
	// for a function that is given none.
	publisher ast.Expr
	// isGlobal reports whether the relay can name the publisher. If not, it takes it as a parameter.
	isGlobal bool
	client   client
	// programVar names the variable that tells apart the programs which contain the route, or is "".
	programVar string
	// started names the variable that the start function sets and the store functions test, or is "".
	// A route has one if a program that the fix cannot edit may contain it.
	started string
	// prefix starts the Type of the route's rows.
	prefix string
	// number ends the generated names, as in outboxRoute2. It is "" for the first route of a package.
	number string
	// relayFile holds the generated code. For a new route, it is nil until addCall creates it.
	relayFile *edit.File
	// exists reports whether an earlier fix has written and started the route.
	exists bool
}

// routeOf returns the new or existing route for a publish. It fails if a relay could not make that call.
func routeOf(publish *edit.Site, out *calledOutbox) (*route, error) {
	rt := &route{Site: publish, outbox: out, client: clientOf(publish)}
	if err := rt.findPublisher(); err != nil {
		return nil, err
	}
	if err := rt.choosePrefix(); err != nil {
		return nil, err
	}
	if !rt.exists {
		rt.number = strings.TrimPrefix(rt.NameFor(routeConst, rt.prefix), routeConst)
	}
	programVar := "OutboxProgram" + rt.number
	needsVar := !rt.exists && len(programsOf(publish)) > 1
	if needsVar || rt.Types.Scope().Lookup(programVar) != nil {
		rt.programVar = programVar
	}
	if started := startedVar + rt.number; !rt.exists && mayBeImported(publish) || rt.Types.Scope().Lookup(started) != nil {
		rt.started = started
	}
	return rt, cmp.Or(rt.checkChannel(), rt.checkState(publish.File, publish.Body().List), rt.checkSetters())
}

// mayBeImported reports whether the code of s has no program in its module, or can be part of one in another.
func mayBeImported(s *edit.Site) bool {
	isPublic := func(p *edit.Package) bool {
		return p.Types.Name() != "main" && !slices.Contains(strings.Split(p.Types.Path(), "/"), "internal") && s.IsPartOf(p.Types)
	}
	return len(programsOf(s)) == 0 || slices.ContainsFunc(s.Module.Packages, isPublic)
}

// findPublisher sets rt.publisher and rt.isGlobal.
func (rt *route) findPublisher() error {
	method, sel := rt.Method(rt.Call)
	if method == nil {
		if typeutil.StaticCallee(rt.Info, rt.Call) == nil {
			return errors.New("the publish calls a function value, which the fix cannot pass to a relay")
		}
		if client := clientArgument(rt.Site); client != nil {
			rt.setPublisher(client)
		} else {
			rt.isGlobal = true
		}
		return nil
	}
	if inner, ok := sel.X.(*ast.CallExpr); ok { // pipe.XAdd(...).Err(), or app.Bus().Publish(...)
		if method.Name() == "FirstErr" && isFranzSend(rt.Enclosing(inner)) {
			return errors.New("the fix stores " + rt.CalleeName(inner) + " only with one record, since a row keeps the order of one key")
		}
		return errors.New(method.Name() + " is called on the result of " + rt.CalleeName(inner) +
			", and the fix stores only a single call")
	}
	if !edit.Plain(sel.X) || rt.VarOf(sel.X) == nil {
		return errors.New("the publisher is not a variable or a field, so a relay could not be given it")
	}
	rt.setPublisher(sel.X)
	return nil
}

func (rt *route) setPublisher(x ast.Expr) {
	root := rt.Info.Uses[edit.Root(x)]
	_, isImported := root.(*types.PkgName)
	rt.publisher, rt.isGlobal = x, isImported || root.Parent() == rt.Types.Scope()
}

// clientArgument returns the first argument of s that is a variable or field with the client of a broker,
// or nil. That is no part of the message, so the relay is given it as its publisher:
//
//	events.Emit(ctx, rdb, "reviews", r)
//
// A client can be closed. A pipeline, which only queues a message for its caller, cannot.
func clientArgument(s *edit.Site) ast.Expr {
	for _, arg := range s.Call.Args {
		t := s.Info.TypeOf(arg)
		isClient := facts.Of(s.Package).Class(t) == catalog.Producer && ssax.HasMember(t, "Close") && !ssax.HasMember(t, "Exec")
		if isClient && edit.Plain(arg) && s.VarOf(arg) != nil {
			return arg
		}
	}
	return nil
}

// choosePrefix sets rt.prefix, and finds the route if it exists. It fails if that route may belong
// to another publisher, which would then send the messages of this one.
func (rt *route) choosePrefix() error {
	if rt.publisher == nil { // the relay calls each function by name, so those of a package can share a route
		rt.prefix = rt.prefixFor(typeutil.StaticCallee(rt.Info, rt.Call).Pkg().Name())
		rt.findExisting(rt.prefix)
		return nil
	}
	label, short := rt.label(), rt.shortLabel()
	from := origin.OriginOf(rt.Module, rt.Package, rt.publisher)
	rt.prefix = rt.prefixFor(rt.sharedLabel(label, from))
	rt.findExisting(rt.prefix)

	// Two blocks of a function may each declare a publisher of the same name.
	first := memo.Get(&edit.Shared[routeOwners](rt.Module).Map, rt.prefix, func(string) origin.Origin { return from })
	isAmbiguous := first.Distinct(from)
	if !isAmbiguous && !rt.exists && short != label {
		// A new route beside one with the short label could reorder the messages of one publisher.
		rt.findExisting(rt.prefixFor(short))
		isAmbiguous = rt.exists && !rt.relayNamesPublisher()
	}
	if isAmbiguous {
		return errors.New("the fix cannot tell " + types.ExprString(rt.publisher) + " from the publisher of another relay")
	}
	return nil
}

// routeOwners maps a prefix to the first publisher that has got it in this run.
type routeOwners struct {
	memo.Map[string, origin.Origin]
}

// label returns the name of the publisher in the prefix:
//
//	app.mail.w.Publish(m)  "app.mail.w"       from a global variable
//	s.mail.w.Publish(m)    "Service.mail.w"   from the only variable of a struct type
//	bus.Publish(m)         "Orders.Place.bus" from any other local variable: with its function
func (rt *route) label() string {
	root := rt.Info.Uses[edit.Root(rt.publisher)]
	var fields string
	for field := range edit.All[*ast.SelectorExpr](rt.publisher) { // the last field comes first
		fields = "." + field.Sel.Name + fields
	}
	path := root.Name() + fields
	owner := edit.NameOf(root.Type())
	isTwin := func(v *types.Var) bool { return v != root && edit.NameOf(v.Type()) == owner }
	decl, isInFunc := rt.TopLevel().(*ast.FuncDecl)
	switch {
	case rt.isGlobal:
		return path
	case fields != "" && owner != nil && !slices.ContainsFunc(rt.Vars(rt.Call.Pos()), isTwin):
		return owner.Name() + fields
	case !isInFunc:
		return path
	case decl.Recv != nil:
		receiver := rt.Info.Defs[decl.Name].(*types.Func).Signature().Recv()
		return edit.NameOf(receiver.Type()).Name() + "." + decl.Name.Name + "." + path
	}
	return decl.Name.Name + "." + path
}

// shortLabel returns the label that releases before 0.10 gave the publisher: its last name, after that of
// its struct type or function. Different publishers may have the same one.
func (rt *route) shortLabel() string {
	name := rt.VarOf(rt.publisher).Name()
	if field, ok := rt.publisher.(*ast.SelectorExpr); ok {
		if owner := edit.NameOf(rt.Info.TypeOf(field.X)); owner != nil {
			return owner.Name() + "." + name
		}
	}
	if decl, ok := rt.TopLevel().(*ast.FuncDecl); ok && !rt.isGlobal {
		return decl.Name.Name + "." + name
	}
	return name
}

// relayNamesPublisher reports whether the publisher is a global that the existing relay uses.
func (rt *route) relayNamesPublisher() bool {
	return rt.isGlobal && rt.relayFile != nil && edit.Contains(rt.relayFile.Syntax, func(x *ast.SelectorExpr) bool {
		return types.ExprString(x.X) == types.ExprString(rt.publisher)
	})
}

// prefixFor returns the prefix of the route with the given label.
func (rt *route) prefixFor(label string) string {
	return "outbox-call://" + rt.Types.Path() + "." + label + "/"
}

// findExisting looks for the constant with which an earlier fix has declared a prefix.
// If there is one, it sets rt.exists, rt.prefix, rt.number and rt.relayFile.
func (rt *route) findExisting(prefix string) {
	scope := rt.Types.Scope()
	for _, name := range scope.Names() {
		constant, isConst := scope.Lookup(name).(*types.Const)
		number, isRoute := strings.CutPrefix(name, routeConst)
		if isConst && isRoute && constant.Val().ExactString() == strconv.Quote(prefix) {
			rt.exists, rt.prefix, rt.number = true, prefix, number
			rt.relayFile = rt.Package.File(rt.Fset.Position(constant.Pos()).Filename)
		}
	}
}

// A publisherID identifies a publisher within a package.
type publisherID struct {
	pkg, typ string
	origin   origin.Origin
	isGlobal bool
}

// sharedLabel returns the label that the first fix in the package has given the same publisher, or else label.
// Publishes that reach one publisher through different variables thus share a route, which keeps their order.
func (rt *route) sharedLabel(label string, from origin.Origin) string {
	if from == (origin.Origin{}) {
		return label
	}
	id := publisherID{rt.Types.Path(), rt.Info.TypeOf(rt.publisher).String(), from, rt.isGlobal}
	return memo.Get(edit.Shared[memo.Map[publisherID, string]](rt.Module), id, func(publisherID) string { return label })
}

// checkState fails if the statements change something that the publisher reads, such as its topic.
func (rt *route) checkState(f *edit.File, stmts []ast.Stmt) error {
	state := facts.StateOfPublisher(rt.Site)
	if len(state) > 0 && slices.ContainsFunc(stmts, func(stmt ast.Stmt) bool { return facts.SetsAny(f, stmt, state) }) {
		return rt.errChangedState()
	}
	return nil
}

// checkSetters fails if code anywhere in the module may change what the publisher reads while it is in use.
// The relay publishes later than the original call did, and would see the new value.
func (rt *route) checkSetters() error {
	for _, place := range facts.PlacesOf(rt.Module, facts.StateOfPublisher(rt.Site)) {
		if !setsUp(place.Func, place.Enclosing(place.X), place.X, map[ast.Node]bool{}) {
			return rt.errChangedState()
		}
	}
	return nil
}

func (rt *route) errChangedState() error {
	return errors.New("the program changes what " + rt.CalleeName(rt.Call) + " reads, " +
		"and a relay would see another value")
}

// setsUp reports whether the code at s, in the function fn, changes x only before the publisher
// is in use. That holds in a constructor, an option, main and init, and in a function that only such
// code calls. What main does once the relay runs is left to checkState.
//
// In a caller, x is the receiver of the call, or nil. seen holds the functions that were visited already.
func setsUp(fn *edit.Func, s *edit.Site, x ast.Expr, seen map[ast.Node]bool) bool {
	decl, isDeclared := fn.Node.(*ast.FuncDecl)
	lit, isLiteral := s.Function().(*ast.FuncLit)
	isOwn := x != nil && (&plainBody{Func: fn}).isOwn(x)
	root := s.Var(edit.Root(x))
	switch {
	case edit.Is[*ast.GoStmt](s.Around[1]): // go b.watch() outlasts the set-up
		return false
	case isLiteral && (root == nil || !edit.Declares(lit, root)): // it may change what it captures at any time
		return false
	case isLiteral && edit.Declares(lit.Type, root): // an option, unless it is a goroutine: func(b *Bus) { b.topic = t }
		return !slices.ContainsFunc(s.Around, edit.Is[*ast.GoStmt])
	case isOwn: // a constructor
		return true
	case isLiteral, !isDeclared:
		return false
	case seen[decl]: // the first visit decides
		return true
	case decl.Recv == nil && (decl.Name.Name == "main" || decl.Name.Name == "init"):
		return true
	}
	seen[decl] = true
	obj := fn.Info.Defs[decl.Name].(*types.Func)
	calls := origin.CallsOf(fn.Module, obj)
	if len(calls) == 0 || origin.Uses(fn.Module, obj) > len(calls) { // it may be called indirectly
		return false
	}
	return !slices.ContainsFunc(calls, func(call origin.Origin) bool {
		caller := fn.Module.FuncAt(call.Pkg.Fset.Position(call.Expr.Pos()))
		if caller == nil {
			return false // the call initializes a global, so it runs before main
		}
		at := caller.Enclosing(call.Expr)
		return !setsUp(caller, at, edit.ReceiverOf(at.Call), seen)
	})
}
