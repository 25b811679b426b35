package rewrite

import (
	"errors"
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/phrase"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
)

// This file passes a transaction down the routes of a function (route.go).
//
// A helper that has one caller takes the transaction in place of its pool. One that has others, if only
// in tests, takes an interface that the pool satisfies too. If it holds the pool, a function with the
// old signature passes that on, so no other caller changes:
//
//	func (s *Store) Credit(ctx context.Context, e Event) error { return s.CreditTx(ctx, s.db, e) }
//
// The edits of a helper do not depend on the call, so that several fixes can share them.

// variantSuffix ends the name of a helper that takes a transaction, if the old name has to stay.
const variantSuffix = "Tx"

// PassDown is like [WrapClaimInTx], but accepts each call that has a [Route]. claim may be nil. The
// caller must also call [Tx.Adapt].
func PassDown(s *edit.Site, stmts, claim []ast.Stmt) (*Tx, error) {
	r, err := RouteOf(s)
	if err != nil {
		return nil, err
	}
	t := &Tx{Name: s.FreeName("tx"), Pool: r.operand, Context: ContextOf(s.File, s.Call, stmts[0].Pos()), site: s, stmts: stmts, claim: claim, first: r}
	if err := t.findOpener(); err != nil {
		return nil, err
	}
	if claim != nil {
		t.routes = append(t.routes, r)
	}
	return t, t.cover()
}

// findOpener decides how t begins: on the pool of its first route if the function can name that, and
// else through a new method of the value that holds it.
func (t *Tx) findOpener() error {
	s, own, at := t.site, t.first.pool, t.stmts[0].Pos()
	inReach := func(p varPath) bool {
		isHidden := func(field *types.Var) bool { return !field.Exported() && field.Pkg() != s.Types }
		isStable := p[0].Kind() == types.PackageVar || len(origin.Assignments(s.Module, p[0])) <= 1
		return s.Object(p[0].Name(), at) == p[0] && isStable && !slices.ContainsFunc(p[1:], isHidden)
	}
	candidates := []varPath{own}
	for _, v := range s.Vars(at) {
		candidates = append(candidates, varPath{v})
		for _, field := range edit.FieldsOf(v.Type()) {
			candidates = append(candidates, varPath{v, field})
		}
	}
	for _, pool := range candidates {
		if driver := DriverOfPool(pool.last().Type()); driver != nil && inReach(pool) && t.first.isOn(pool) {
			t.Driver, t.poolType, t.opener = driver, pool.last().Type(), pool.String()+"."+driver.opening(t.Context)
			return nil
		}
	}
	owner := own[:len(own)-1]
	if t.Driver = DriverOfPool(own.last().Type()); t.Driver == nil || len(owner) == 0 || !inReach(owner) || t.Context == "" {
		return errors.New("this function has no connection pool on which to begin a transaction for " + s.CalleeName(s.Call))
	}
	t.poolType, t.opener, t.needsBegin = own.last().Type(), owner.String()+".Begin("+t.Context+")", true
	return nil
}

// addRoute records a call that uses the database.
func (t *Tx) addRoute(c *edit.Site) error {
	r, err := t.Route(c)
	if err != nil {
		return err
	}
	if r.Rejects && r.writes > 0 && t.followsWrite(c) {
		return errors.New(c.CalleeName(c.Call) + " may return an error of its own, which would now undo the earlier writes")
	}
	t.routes = append(t.routes, r)
	return t.checkHandling(c, false, r.writes > 1)
}

// Route returns the route of a call that is to run in t, which [PassDown] has returned.
func (t *Tx) Route(c *edit.Site) (*Route, error) {
	r, err := RouteOf(c)
	if err == nil && !r.isOn(t.first.pool) {
		err = r.errOtherPool(t.site)
	}
	if err == nil {
		err = t.CheckContext(c)
	}
	return r, err
}

// Adapt makes the helpers that the statements of t call take the transaction.
func (t *Tx) Adapt(c *edit.Change) error {
	for _, r := range t.routes {
		if err := r.Adapt(c, t.Operand().Type); err != nil {
			return err
		}
	}
	if t.needsBegin {
		return t.addBegin(c)
	}
	return nil
}

// addBegin gives the type that holds the pool a method Begin, unless an earlier fix has.
func (t *Tx) addBegin(c *edit.Change) error {
	s, pool := t.site, t.first.pool
	owner := edit.NameOf(pool[len(pool)-2].Type())
	if owner == nil || !s.Module.Declares(owner) {
		return errors.New("this function cannot reach the pool in " + pool[:len(pool)-1].String())
	}
	name := s.Fset.File(owner.Pos()).Name()
	file, err := s.Module.PackageOf(name).Open(name)
	if err != nil {
		return err
	}
	recv, star := strings.ToLower(phrase.Initial(owner.Name())), "*"
	for decl := range edit.All[*ast.FuncDecl](file.Syntax) { // follow the other methods
		if decl.Recv != nil && len(decl.Recv.List[0].Names) == 1 && edit.NameOf(file.Info.TypeOf(decl.Recv.List[0].Type)) == owner {
			if recv = decl.Recv.List[0].Names[0].Name; !edit.Is[*ast.StarExpr](decl.Recv.List[0].Type) {
				star = ""
			}
		}
	}
	body := edit.Braced("return " + recv + "." + pool.last().Name() + "." + t.opening("ctx"))
	if old, _, _ := types.LookupFieldOrMethod(owner.Type(), true, owner.Pkg(), "Begin"); old != nil {
		if fn := s.Module.FuncAt(s.Fset.Position(old.Pos())); fn == nil || !strings.HasSuffix(fn.Source(fn.Node), body) {
			return errors.New(owner.Name() + " holds the pool, and has a method Begin that may do more than begin a transaction")
		}
		return nil
	}
	e := c.In(file)
	results := e.Type(t.Operand().Type)
	if !t.IsGorm() {
		results = "(" + results + ", error)"
	}
	appendDecl(e, file, fmt.Sprintf("// Begin starts a transaction.\nfunc (%s %s%s) Begin(ctx %s.Context) %s %s", recv, star, owner.Name(), e.Import("context"), results, body))
	return nil
}

func appendDecl(e *edit.Edits, f *edit.File, text string) {
	e.Between(f.Syntax.FileEnd, f.Syntax.FileEnd, "\n"+text+"\n")
}

// TxType returns the type of the transactions of the route's pool, or nil if that is not a concrete pool.
func (r *Route) TxType() types.Type {
	pool := r.pool.last().Type()
	if isQueries(r.site.Package, pool) {
		withTx, _, _ := types.LookupFieldOrMethod(pool, true, nil, "WithTx")
		return withTx.(*types.Func).Signature().Params().At(0).Type()
	}
	if driver := DriverOfPool(pool); driver != nil {
		return driver.txOf(pool)
	}
	return nil
}

// Pass edits the call of r to use the variable tx.
func (r *Route) Pass(e *edit.Edits, tx string) {
	call := r.site.Call
	if r.hasVariant() {
		e.Behind(call.Fun, variantSuffix)
	}
	switch {
	case r.bound != "":
		e.Replace(r.operand, r.bound)
	case r.operand == nil:
		AddElement(e, call.Lparen, call.Args, ContextFirst(r.helper.obj.Signature()), tx)
	case isQueries(r.site.Package, r.pool.last().Type()):
		e.Behind(r.operand, ".WithTx("+tx+")")
	case r.site.Source(r.operand) != tx:
		e.Replace(r.operand, tx)
	}
}

// hasVariant reports whether the helper of r needs a signature that its other callers could not use.
func (r *Route) hasVariant() bool {
	return r.helper != nil && (r.operand == nil || r.helper.counts) && (r.helper.isShared() || r.forwards())
}

// isShared reports whether h may have more than one caller.
func (h *helper) isShared() bool {
	return origin.Uses(h.Module, h.obj) > 1 || h.mayImplement() || h.MayBeUsedUnseen(h.obj.Name())
}

// isNameTakenUnseen reports whether a file of the package of h that was not loaded, such as a test, has the identifier.
func (h *helper) isNameTakenUnseen(name string) bool {
	// IsInUnloadedFile is true even for no name if the folder cannot be searched.
	dir := filepath.Dir(h.File.Name)
	return h.Module.IsInUnloadedFile(dir, false, name) && !h.Module.IsInUnloadedFile(dir, false)
}

// mayImplement reports whether h is a method that an interface of the module may need.
func (h *helper) mayImplement() bool {
	return h.decl.Recv != nil && slices.ContainsFunc(h.Module.Packages, func(p *edit.Package) bool { return p.HasInterfaceMethod(h.obj.Name()) })
}

// forwards reports whether an earlier fix has left the helper of r to call its variant.
func (r *Route) forwards() bool {
	return r.helper.Source(r.helper.decl.Body) == r.forwarding()
}

// forwarding returns a body for the helper of r that calls its variant.
func (r *Route) forwarding() string {
	h, sig := r.helper, r.helper.obj.Signature()
	var args []string
	for param := range sig.Params().Variables() {
		args = append(args, param.Name())
	}
	if sig.Variadic() {
		args[len(args)-1] += "..."
	}
	if pool := h.routes[0].pool.String(); r.operand == nil && ContextFirst(sig) {
		args = slices.Insert(args, 1, pool)
	} else if r.operand == nil {
		args = slices.Insert(args, 0, pool)
	}
	call := h.obj.Name() + variantSuffix + "(" + strings.Join(args, ", ") + ")"
	if sig.Recv() != nil {
		call = sig.Recv().Name() + "." + call
	}
	if h.counts {
		return edit.Braced("_, err := "+call, "return err")
	}
	return edit.Braced("return " + call)
}

// Adapt makes the helper of r, and those below it, take a transaction of type tx.
func (r *Route) Adapt(c *edit.Change, tx types.Type) error { return r.adapt(c, tx, false) }

// adapt is like Adapt. mayBePool is set if the call of r is in a helper that is not always given a transaction.
func (r *Route) adapt(c *edit.Change, tx types.Type, mayBePool bool) error {
	h := r.helper
	if h == nil || r.forwards() {
		return nil
	}
	pool := h.routes[0].pool
	fitsAlready := r.bound != "" || types.AssignableTo(tx, pool.last().Type()) || isQueries(h.Package, pool.last().Type())
	mayBePool = mayBePool || h.isShared()
	paramType := func() (string, error) {
		switch {
		case fitsAlready:
			return c.In(h.File).Type(pool.last().Type()), nil
		case mayBePool:
			return h.querier(c, pool.last().Type(), tx)
		}
		return c.In(h.File).Type(tx), nil
	}
	name := pool.last().Name()
	switch {
	case r.operand == nil:
		text, err := paramType()
		if err != nil {
			return err
		}
		name = h.paramName(mayBePool)
		params := h.decl.Type.Params
		AddElement(c.In(h.File), params.Opening, params.List, ContextFirst(h.obj.Signature()), name+" "+text)
	case !fitsAlready:
		text, err := paramType()
		param := h.PathTo(pool[0].Pos())[1].(*ast.Field)
		if isValue := origin.Uses(h.Module, h.obj) > len(origin.CallsOf(h.Module, h.obj)); isValue || h.mayImplement() || len(param.Names) > 1 {
			err = h.errorf("has a signature that other code depends on")
		}
		if err != nil {
			return err
		}
		c.In(h.File).Replace(param.Type, text)
	}
	if r.hasVariant() {
		e, old := c.In(h.File), h.obj.Name()
		if h.isNameTakenUnseen(old + variantSuffix) {
			return h.errorf("needs a variant %s, and a test or a file for another platform uses that name", old+variantSuffix)
		}
		header := h.Source(edit.Span{From: h.decl.Pos(), To: h.decl.Body.Pos()})
		difference := name + " can be a transaction"
		if r.bound != "" {
			difference = "reports whether it has added a row"
		}
		e.Before(h.decl, fmt.Sprintf("%s%s\n\n// %s is like %s, but %s.\n", header, r.forwarding(), old+variantSuffix, old, difference))
		e.Behind(h.decl.Name, variantSuffix)
	}
	if h.counts {
		h.reportCount(c.In(h.File))
	}
	for _, inner := range h.routes {
		if isQueries(h.Package, pool.last().Type()) { // the caller has bound them to the transaction
			break
		}
		if r.operand == nil {
			inner.Pass(c.In(h.File), name)
		}
		if err := inner.adapt(c, tx, mayBePool || fitsAlready); err != nil {
			return err
		}
	}
	return nil
}

// paramName returns the name for a new parameter of h.
func (h *helper) paramName(mayBePool bool) string {
	name := "tx"
	if mayBePool {
		name = "db"
	}
	return edit.UnusedName(name, func(name string) bool {
		return edit.Contains(h.decl, func(id *ast.Ident) bool {
			v, _ := h.Info.ObjectOf(id).(*types.Var)
			return id.Name == name && (v == nil || !v.IsField() && v != h.routes[0].pool.last())
		})
	})
}

// querier returns an interface of the package of h that both a pool and its transactions satisfy. If there
// is none, it declares one with the methods that the package calls, beside the first such call.
func (h *helper) querier(c *edit.Change, pool, tx types.Type) (string, error) {
	var home *edit.File
	var methods []*types.Func
	for _, syntax := range h.Files {
		file := h.Package.File(h.Fset.File(syntax.FileStart).Name())
		for sel := range edit.All[*ast.SelectorExpr](syntax) {
			method, _ := h.Info.Uses[sel.Sel].(*types.Func)
			if file == nil || method == nil || slices.Contains(methods, method) || !hasMethod(pool, method) || !hasMethod(tx, method) {
				continue
			}
			if own, _, _ := types.LookupFieldOrMethod(pool, true, nil, method.Name()); own == method && method.Name() != "Begin" {
				if methods = append(methods, method); home == nil {
					home = file
				}
			}
		}
	}
	if home == nil {
		return "", h.errorf("has other callers, and only passes its pool on to another package")
	}
	scope := h.Types.Scope()
	for _, name := range scope.Names() {
		t := scope.Lookup(name).Type()
		lacks := func(method *types.Func) bool { return !hasMethod(t, method) }
		if _, isType := scope.Lookup(name).(*types.TypeName); isType && types.AssignableTo(pool, t) && types.AssignableTo(tx, t) && !slices.ContainsFunc(methods, lacks) {
			return name, nil
		}
	}
	e, name := c.In(home), edit.UnusedName("querier", func(name string) bool { return scope.Lookup(name) != nil || h.isNameTakenUnseen(name) })
	var lines []string
	for _, method := range methods {
		lines = append(lines, method.Name()+strings.TrimPrefix(e.Type(method.Signature()), "func"))
	}
	slices.Sort(lines)
	appendDecl(e, home, "// "+name+" is the connection pool or a transaction.\ntype "+name+" interface "+edit.Braced(lines...))
	return name, nil
}

// hasMethod reports whether t has a method with the name and the signature of another.
func hasMethod(t types.Type, like *types.Func) bool {
	obj, _, _ := types.LookupFieldOrMethod(t, true, nil, like.Name())
	return obj != nil && types.Identical(obj.Type(), like.Type())
}

// Checked returns statements that make the call of r in tx, and handle its outcome. If that depends on
// the row count, [Route.Adapt] then makes the helper report it.
func (r *Route) Checked(tx string, o Outcome) (string, error) {
	s, results := r.site, r.site.ResultsOf(r.site.Call)
	before, after, err := o.Around(s, results)
	switch otherwise := "; err != nil " + edit.Braced(o.OnError) + " else if "; {
	case o.OnNoRow == "":
	case r.helper != nil:
		r.helper.counts = true
		if before, after, err = "if first, err := ", otherwise+"!first "+edit.Braced(o.OnNoRow), nil; !r.forwards() && !r.helper.canCount() {
			err = r.helper.errorf("ignores a duplicate, and cannot be made to report one")
		}
	case isQueries(s.Package, r.pool.last().Type()) && err != nil:
		if edit.Mentions(facts.StaticCallee(s.Package, s.Call).Node, "RowsAffected") {
			before, after, err = "if n, err := ", otherwise+"n == 0 "+edit.Braced(o.OnNoRow), nil
		} else {
			err = errors.New(s.CalleeName(s.Call) + " ignores a duplicate, and does not report it")
		}
	}
	return before + s.Rewritten(s.Call, func(e *edit.Edits) { r.Pass(e, tx) }) + after, err
}

// canCount reports whether h ends with its only statement, of which it returns just the error:
//
//	_, err := db.Exec(query, id)
//	return err
func (h *helper) canCount() bool {
	s, body := h.routes[0].site, h.decl.Body.List
	handling, err := Replaceable(s)
	if err != nil || len(h.routes) > 1 || h.routes[0].helper != nil || !s.ReturnsError() || handling.Made == nil || s.ResultsOf(s.Call).Len() != 2 {
		return false
	}
	first := slices.Index(body, handling.Stmt)
	if first < 0 || handling.Narrowed || edit.Contains(&ast.BlockStmt{List: body[:first]}, edit.Is[*ast.ReturnStmt]) || edit.Mentions(h.decl, "res") {
		return false
	}
	count, _, _ := types.LookupFieldOrMethod(s.ResultsOf(s.Call).At(0).Type(), true, nil, "RowsAffected")
	rest := body[first+len(handling.Stmts()):]
	return count != nil && h.Source(handling.Err) == "err" && (handling.Return != nil || len(rest) == 1 && h.Source(rest[0]) == "return nil")
}

// reportCount makes a helper that satisfies canCount also return whether its statement has changed a row.
func (h *helper) reportCount(e *edit.Edits) {
	s := h.routes[0].site
	handling, onError := facts.HandlingOf(s), edit.Braced("return false, err")
	if handling.OnError != nil {
		onError = h.Rewritten(handling.OnError, func(in *edit.Edits) {
			for ret := range edit.Own[*ast.ReturnStmt](handling.OnError) {
				in.Before(ret.Results[0], "false, ")
			}
		})
	}
	end := "return res.RowsAffected() > 0, nil"
	if resultsOf(s.ResultsOf(s.Call).At(0).Type(), "RowsAffected").Len() == 2 {
		end = "n, err := res.RowsAffected()\nreturn n > 0, err"
	}
	e.Replace(h.decl.Type.Results, "(bool, error)")
	e.Between(handling.Stmt.Pos(), s.Call.Pos(), "res, err := ")
	e.Between(s.Call.End(), edit.Final(h.decl.Body.List).End(), h.Indented(handling.Stmt, "\nif err != nil "+onError+"\n"+end))
}

// ContextFirst reports whether the first parameter of a function is a context.
func ContextFirst(sig *types.Signature) bool {
	return sig.Params().Len() > 0 && edit.IsContext(sig.Params().At(0).Type())
}

// AddElement adds text to the parameters or arguments that follow lparen: after the context, or else first.
func AddElement[N ast.Node](e *edit.Edits, lparen token.Pos, list []N, hasContext bool, text string) {
	switch {
	case hasContext:
		e.Behind(list[0], ", "+text)
	case len(list) > 0:
		e.Before(list[0], text+", ")
	default:
		e.Between(lparen+1, lparen+1, text)
	}
}
