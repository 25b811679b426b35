package publishoutsidetxfix

import (
	"cmp"
	"errors"
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/base/phrase"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
)

// This file splits the arguments of a publish into values that the outbox stores and a frame that
// the relay repeats. The frame holds the constants and what a client library builds around the
// values, such as kafka.Message{...} or aws.String(...).

// A storedCall is a publish in the form in which a relay can make it again.
type storedCall struct {
	*edit.Site
	values []*value
	// frame returns the arguments in the file of e, given the expressions for the values.
	frame []part
	// absorbed is the statement above the publish whose only purpose is to build an argument, or nil.
	absorbed ast.Stmt
}

// A part is an expression of the frame.
type part func(e *edit.Edits) string

// A value is an operand that is evaluated at the publish and stored.
type value struct {
	expr ast.Expr
	name string
	typ  types.Type
	// field is the field of the outbox's message that holds it unencoded, or "".
	field string
	// isRaw is set if the publisher only marshals it, and can be given the stored JSON.
	isRaw bool
	// restored is its expression in the relay.
	restored string
}

// storeCall returns the publish of a route in that form.
func storeCall(rt *route) (*storedCall, error) {
	job := rt.Site
	c := &storedCall{Site: job}
	sig := job.Info.TypeOf(job.Call.Fun).Underlying().(*types.Signature)
	hasExchange := slices.ContainsFunc(slices.Collect(sig.Params().Variables()), func(v *types.Var) bool { return v.Name() == "exchange" })
	for i, arg := range job.Call.Args {
		if arg == rt.publisher {
			c.frame = append(c.frame, rt.receiver)
			continue
		}
		param := sig.Params().At(min(i, sig.Params().Len()-1))
		name := param.Name()
		if name == "exchange" && !c.isFixed(arg) {
			return nil, errors.New("the exchange can differ between messages, so one for a missing exchange would delay those for the others")
		}
		isLeading := len(c.values) == 0 && ssax.IsString(param.Type()) && job.Info.Types[arg].Value != nil
		isRoutingKey := hasExchange && name == "key"
		isConstantTopic := !hasExchange && isLeading && role(name) != "key"
		if isRoutingKey || isConstantTopic {
			name = "topic"
		}
		p, err := c.split(arg, name, param.Type())
		if err != nil {
			return nil, err
		}
		c.frame = append(c.frame, p)
	}
	c.assignFields()
	return c, checkOptions(job.File, cmp.Or[ast.Node](c.absorbed, job.Call))
}

// split returns the frame of x, and adds its values to c. name and want describe what x is passed as.
func (c *storedCall) split(x ast.Expr, name string, want types.Type) (part, error) {
	x = ast.Unparen(x)
	tv := c.Info.Types[x]
	isTopic := role(name) == "topic" && ssax.IsString(tv.Type)
	switch {
	case edit.IsContext(tv.Type), edit.IsContext(want): // that of a web framework has a type of its own
		return func(*edit.Edits) string { return "ctx" }, nil
	case (tv.Value != nil || tv.IsNil()) && !isTopic && c.isGlobal(x):
		return c.qualified(x, nil), nil
	}
	if operands := c.operandsOf(x); operands != nil {
		parts := map[ast.Expr]part{}
		for _, operand := range operands {
			p, err := c.split(operand.expr, cmp.Or(operand.name, name), operand.typ)
			if err != nil {
				return nil, err
			}
			parts[operand.expr] = p
		}
		return c.qualified(x, parts), nil
	}
	v := &value{expr: x, name: name, typ: types.Default(tv.Type)}
	loss := lossInJSON(c.Site, edit.ShortName(x), v.typ)
	switch init := c.initializerOf(x); {
	case init != nil && c.operandsOf(init) != nil:
		return c.split(init, name, want)
	case ssax.IsString(v.typ): // it is stored as bytes
	case c.holdsFloat(x) && !facts.AfterError(c.Site).IsReported():
		return nil, fmt.Errorf("%s may hold a NaN, which cannot be stored: that would fail the change, where today only the event is lost", edit.ShortName(x))
	case loss == "", c.isTextMap(x) && suitsJSON(c.Site):
	case isBytes(v.typ) && isBytes(want): // plain bytes have no encoding of their own
		v.typ = v.typ.Underlying()
	case types.IsInterface(want) && want.Underlying().(*types.Interface).Empty() && onlyMarshals(c.Site):
		v.typ, v.isRaw = want, true
	default:
		return nil, fmt.Errorf("%s cannot be stored and restored: %s", edit.ShortName(x), loss)
	}
	c.absorbed = c.absorbedBy(v)
	c.values = append(c.values, v)
	return func(*edit.Edits) string { return v.restored }, nil
}

// operandsOf returns the operands of an expression that only wraps them for a client library. The
// result is nil for other expressions, and not nil but empty for a wrapper without operands.
func (c *storedCall) operandsOf(x ast.Expr) []value {
	ofLibrary := func(obj types.Object) bool {
		return obj != nil && obj.Pkg() != nil && !c.Module.Declares(obj) && strings.Contains(obj.Pkg().Path(), ".")
	}
	operands := []value{}
	switch x := x.(type) {
	case *ast.UnaryExpr:
		if x.Op == token.AND && edit.Is[*ast.CompositeLit](x.X) {
			return c.operandsOf(x.X)
		}
	case *ast.CompositeLit:
		name := edit.NameOf(ssax.ItemType(c.Info.TypeOf(x)))
		if (name == nil || !ofLibrary(name)) && !c.listsRedisFields(x) {
			return nil
		}
		for _, element := range x.Elts {
			operand := value{expr: element}
			if pair, ok := element.(*ast.KeyValueExpr); ok {
				if tv := c.Info.Types[pair.Key]; tv.IsValue() && tv.Value == nil && ssax.IsMap(c.Info.TypeOf(x)) {
					return nil
				}
				operand = value{expr: pair.Value, name: strings.Trim(c.Source(pair.Key), `"`)}
			}
			operand.typ = c.Info.TypeOf(operand.expr)
			operands = append(operands, operand)
		}
		return operands
	case *ast.CallExpr:
		fn := typeutil.StaticCallee(c.Info, x)
		isConversion := c.Info.Types[x.Fun].IsType() && edit.NameOf(c.Info.TypeOf(x)) != nil && ofLibrary(edit.NameOf(c.Info.TypeOf(x)))
		_, isPointer := c.Info.TypeOf(x).(*types.Pointer)
		isLibraryFunc := fn != nil && ofLibrary(fn) && fn.Signature().Recv() == nil && len(x.Args) > 0 && !ssax.IsNondeterministic(fn)
		isWrapper := isLibraryFunc && (isPointer || !isPlainData(c.Info.TypeOf(x)) && lossInJSON(c.Site, "", c.Info.TypeOf(x)) != "")
		if !isConversion && !isWrapper || x.Ellipsis.IsValid() || facts.EffectsOf(c.Package, x) != 0 {
			return nil
		}
		for i, arg := range x.Args {
			operand := value{expr: arg, typ: c.Info.TypeOf(arg)}
			if isWrapper && len(x.Args) > 1 {
				operand.name = fn.Signature().Params().At(min(i, fn.Signature().Params().Len()-1)).Name()
			}
			operands = append(operands, operand)
		}
		return operands
	}
	return nil
}

// listsRedisFields reports whether x is a map or a slice with the fields of a stream's entry. Each
// is stored with its own type, which JSON would not restore from an interface.
func (c *storedCall) listsRedisFields(x *ast.CompositeLit) bool {
	list, ok := c.Info.TypeOf(x).(interface{ Elem() types.Type })
	return ok && types.IsInterface(list.Elem()) && isRedisSend(c.Site)
}

// initializerOf returns the value of a variable that the statement above the publish declares for it
// alone, or nil.
func (c *storedCall) initializerOf(x ast.Expr) ast.Expr {
	list, i := c.Block()
	if v := c.Var(x); v != nil && i > 0 && origin.Uses(c.Module, v) == 1 {
		if assign, ok := list[i-1].(*ast.AssignStmt); ok && len(assign.Lhs) == 1 && edit.Declares(assign, v) {
			return assign.Rhs[0]
		}
	}
	return nil
}

// absorbedBy returns the statement that c absorbs once it has the value v.
func (c *storedCall) absorbedBy(v *value) ast.Stmt {
	if list, i := c.Block(); i > 0 && edit.Encloses(list[i-1], v.expr) {
		return list[i-1]
	}
	return c.absorbed
}

// isGlobal reports whether x mentions no name of the function.
func (c *storedCall) isGlobal(x ast.Expr) bool {
	return !edit.Contains(x, func(id *ast.Ident) bool { return edit.Declares(c.TopLevel(), c.Info.Uses[id]) })
}

// isFixed reports whether x is the same in each call: a constant, a global or a field of the receiver.
func (c *storedCall) isFixed(x ast.Expr) bool {
	return !edit.Contains(x, func(id *ast.Ident) bool {
		v, ok := c.Info.Uses[id].(*types.Var)
		return ok && v.Kind() != types.RecvVar && edit.Declares(c.TopLevel(), v)
	})
}

// qualified returns x for another file of the package, with parts in place of some operands.
func (c *storedCall) qualified(x ast.Expr, parts map[ast.Expr]part) part {
	return func(e *edit.Edits) string {
		return c.Rewritten(x, func(in *edit.Edits) {
			ast.Inspect(x, func(n ast.Node) bool {
				operand, _ := n.(ast.Expr)
				if p := parts[operand]; p != nil {
					in.Replace(n, p(e))
					return false
				}
				if id, ok := n.(*ast.Ident); ok {
					if pkg, ok := c.Info.Uses[id].(*types.PkgName); ok {
						in.Replace(id, e.Import(pkg.Imported().Path()))
					}
				}
				return true
			})
		})
	}
}

// isTextMap reports whether x is a map literal whose values JSON restores although their static type
// is an interface. That holds for plain strings and bools, but not for numbers.
func (c *storedCall) isTextMap(x ast.Expr) bool {
	lit, ok := x.(*ast.CompositeLit)
	return ok && ssax.IsMap(c.Info.TypeOf(x)) && !slices.ContainsFunc(lit.Elts, func(element ast.Expr) bool {
		t := types.Default(c.Info.TypeOf(element.(*ast.KeyValueExpr).Value))
		return t != types.Typ[types.String] && t != types.Typ[types.Bool]
	})
}

// holdsFloat reports whether x, or an operand of it, has a float in its type.
func (c *storedCall) holdsFloat(x ast.Expr) bool {
	holds := func(y ast.Expr) bool {
		tv := c.Info.Types[y]
		return tv.IsValue() && tv.Value == nil && hasBasic(tv.Type, types.IsFloat, nil)
	}
	return holds(x) || edit.Is[*ast.CompositeLit](x) && edit.Contains(x, func(pair *ast.KeyValueExpr) bool { return holds(pair.Value) })
}

// holdsText reports whether JSON encodes a string within v.
func (v *value) holdsText() bool {
	return !ssax.IsString(v.typ) && (v.isRaw || hasBasic(v.typ, types.IsString, nil))
}

// hasBasic reports whether JSON encodes a basic value of some kind for t. outer holds the types that contain t.
func hasBasic(t types.Type, kind types.BasicInfo, outer []types.Type) bool {
	if slices.Contains(outer, t) {
		return false
	}
	outer = append(slices.Clip(outer), t)
	switch u := t.Underlying().(type) {
	case *types.Basic:
		return u.Info()&kind != 0
	case interface{ Elem() types.Type }:
		return hasBasic(u.Elem(), kind, outer)
	}
	return slices.ContainsFunc(edit.FieldsOf(t), func(field *types.Var) bool { return field.Exported() && hasBasic(field.Type(), kind, outer) })
}

// isPlainData reports whether t is a basic type or a slice of one.
func isPlainData(t types.Type) bool {
	if slice, ok := t.Underlying().(*types.Slice); ok {
		t = slice.Elem()
	}
	_, isBasic := t.Underlying().(*types.Basic)
	return isBasic
}

// assignFields names the values, and chooses those that the message holds as they are.
func (c *storedCall) assignFields() {
	taken := map[string]bool{"ctx": true, "tx": true, "ok": true, "m": true, "err": true, "encoded": true, "db": true, "publisher": true, "sender": true, "args": true}
	for _, v := range c.values {
		isText := ssax.IsString(v.typ) || isBytes(v.typ)
		switch {
		case role(v.name) == "topic" && ssax.IsString(v.typ) && !taken[topicField]:
			v.field = topicField
		case role(v.name) == "key" && isText && !taken[keyField]:
			v.field = keyField
		}
		taken[v.field] = true
		v.name = c.paramName(v.name, taken)
		taken[v.name] = true
	}
	rest := c.encoded()
	if len(rest) == 1 && (ssax.IsString(rest[0].typ) || isBytes(rest[0].typ)) {
		rest[0].field = payloadField
	}
}

// paramName returns name as that of a parameter which hides nothing.
func (c *storedCall) paramName(name string, taken map[string]bool) string {
	// The name is also that of a field, which JSON restores only if it can be exported.
	if !token.IsIdentifier(name) || !token.IsExported(phrase.UpperFirst(name)) {
		name = "value"
	}
	if name == strings.ToUpper(name) {
		name = strings.ToLower(name)
	}
	name = phrase.LowerFirst(name)
	isImport := func(spec *ast.ImportSpec) bool {
		return c.Info.PkgNameOf(spec) != nil && c.Info.PkgNameOf(spec).Name() == name
	}
	if token.IsKeyword(name) || types.Universe.Lookup(name) != nil || slices.ContainsFunc(c.Syntax.Imports, isImport) || c.Types.Scope().Lookup(name) != nil {
		name += "Arg"
	}
	free := name
	for n := 2; taken[free]; n++ {
		free = name + strconv.Itoa(n)
	}
	return free
}

// encoded returns the values that no field of the message holds, and that go into its payload as JSON.
func (c *storedCall) encoded() []*value {
	return slices.DeleteFunc(slices.Clone(c.values), func(v *value) bool { return v.field != "" })
}

func isBytes(t types.Type) bool {
	return types.Identical(t.Underlying(), types.NewSlice(types.Typ[types.Byte]))
}
