package lower

import (
	"cmp"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ssax"
)

// Configured reports whether the arguments of a call configure how deliveries
// are acked.
func Configured(e *catalog.Entry) bool {
	return e.Kind == catalog.Consumer || e.Kind == catalog.Receive || e.Kind == catalog.Handler
}

// settings reads the configuration that a call is given.
func (b *builder) settings(c *ssa.CallCommon) []ir.Setting {
	r := &settingReader{b: b}
	_, args := ssax.ReceiverAndArgs(c)
	for i, a := range args {
		if k, ok := a.(*ssa.Const); ok {
			r.add("#"+strconv.Itoa(i), ssax.ConstValue(k).Name)
			continue
		}
		if ssax.IsBool(a.Type()) {
			if key := b.switchKey(a); key != "" {
				r.add("#"+strconv.Itoa(i), Placed+key)
			}
			continue
		}
		r.read("", a, 3)
	}
	slices.SortStableFunc(r.out, func(x, y ir.Setting) int { return cmp.Compare(x.Name, y.Name) })
	return slices.Compact(r.out)
}

// Placed begins the value of a setting that stands elsewhere: in a field, a variable
// or a parameter, whose key follows.
const Placed = "@"

// switchKey names where a switch is kept.
func (b *builder) switchKey(v ssa.Value) string {
	switch x := v.(type) {
	case *ssa.Parameter:
		return ir.ParamKey(b.out.Symbol, b.paramIndex(x))
	case *ssa.UnOp:
		return ssax.PlaceKey(x.X)
	case *ssa.Field:
		return ssax.OwnerOf(x.X.Type()) + "." + ssax.FieldName(x.X.Type(), x.Field)
	}
	return ""
}

type settingReader struct {
	b   *builder
	out []ir.Setting
}

func (r *settingReader) add(name, value string) {
	if len(r.out) < 40 {
		r.out = append(r.out, ir.Setting{Name: name, Value: value})
	}
}

// read takes apart a value that may be configuration; prefix is the path to it.
func (r *settingReader) read(prefix string, v ssa.Value, depth int) {
	if depth == 0 || IsContext(v.Type()) {
		return
	}
	switch x := v.(type) {
	case *ssa.MakeInterface:
		r.read(prefix, x.X, depth)
	case *ssa.ChangeType:
		r.read(prefix, x.X, depth)
	case *ssa.ChangeInterface:
		r.read(prefix, x.X, depth)
	case *ssa.UnOp:
		r.loaded(prefix, x, depth)
	case *ssa.Slice:
		r.read(prefix, x.X, depth)
	case *ssa.Alloc:
		r.alloc(prefix, x, depth)
	case *ssa.MakeMap:
		r.updates(x)
	case *ssa.Call:
		r.made(prefix, x)
	default:
		r.other(v)
	}
}

// other: a configuration that comes from elsewhere hides what it sets.
func (r *settingReader) other(v ssa.Value) {
	switch v.Type().Underlying().(type) {
	case *types.Struct, *types.Map, *types.Pointer, *types.Slice:
		r.add(ir.Unset, "?")
	}
}

func (r *settingReader) loaded(prefix string, x *ssa.UnOp, depth int) {
	a, ok := x.X.(*ssa.Alloc)
	if !ok {
		r.other(x)
		return
	}
	r.alloc(prefix, a, depth)
}

func (r *settingReader) alloc(prefix string, a *ssa.Alloc, depth int) {
	for _, v := range r.b.stores[a] { // elements of an array, or a whole value
		if k, ok := v.(*ssa.Const); !ok || k.Value != nil {
			r.read(prefix, v, depth-1)
		}
	}
	r.fields(prefix, a, depth)
}

// fields reads what is stored in the fields of a struct.
func (r *settingReader) fields(prefix string, x ssa.Value, depth int) {
	if x.Referrers() == nil || depth == 0 {
		return
	}
	for _, i := range *x.Referrers() {
		f, ok := i.(*ssa.FieldAddr)
		if !ok || f.X != x {
			continue
		}
		name := prefix + ssax.FieldName(x.Type(), f.Field)
		for _, v := range ssax.StoredIn(f) {
			r.add(name, settingValue(v))
		}
		r.fields(name+".", f, depth) // a struct within the struct
	}
}

// updates reads the entries of a map.
func (r *settingReader) updates(m ssa.Value) {
	for _, i := range *m.Referrers() {
		switch u := i.(type) {
		case *ssa.MapUpdate:
			if k, ok := u.Key.(*ssa.Const); ok {
				r.add(ssax.ConstValue(k).Name, settingValue(u.Value))
			} else {
				r.add(ir.Unset, "?")
			}
		case *ssa.ChangeType:
			r.updates(u)
		}
	}
}

// made: an option is known by its name; other results may be given fields later.
func (r *settingReader) made(prefix string, c *ssa.Call) {
	fn := c.Call.StaticCallee()
	if fn == nil {
		r.other(c)
		return
	}
	if len(fn.Blocks) > 0 {
		r.add(ir.Unset, "?")
		r.fields(prefix, c, 5)
		return
	}
	value := ""
	if len(c.Call.Args) == 1 {
		value = settingValue(c.Call.Args[0])
	}
	r.add(fn.Name(), value)
	r.fields(prefix, c, 5)
}

func settingValue(v ssa.Value) string {
	if m, ok := v.(*ssa.MakeInterface); ok {
		v = m.X
	}
	if c, ok := v.(*ssa.Const); ok {
		if x := ssax.ConstValue(c); x.Kind == ir.ValueConst {
			return x.Name
		}
		return ""
	}
	return "?"
}

// keepOpted notes the calls on a branch that an option for acks without work before them
// decides: who sets it wants each message at most once.
func (p *Lowerer) keepOpted(s *ast.IfStmt) {
	if !asksAutoAck(s.Cond) {
		return
	}
	ast.Inspect(s.Body, func(n ast.Node) bool {
		if c, ok := n.(*ast.CallExpr); ok {
			p.opted[c.Lparen] = true
		}
		return true
	})
}

// asksAutoAck: a condition holds where such an option is set, by its name.
func asksAutoAck(cond ast.Expr) bool {
	x, ok := ast.Unparen(cond).(*ast.BinaryExpr)
	if !ok {
		return namesAutoAck(cond)
	}
	switch x.Op {
	case token.LAND:
		return asksAutoAck(x.X) || asksAutoAck(x.Y)
	case token.EQL:
		no, ok := ast.Unparen(x.Y).(*ast.Ident)
		return (namesAutoAck(x.X) || namesAutoAck(x.Y)) && !(ok && no.Name == "false")
	}
	return false
}

func namesAutoAck(e ast.Expr) bool {
	if c, ok := ast.Unparen(e).(*ast.CallExpr); ok {
		e = c.Fun
	}
	name := strings.ToLower(strings.ReplaceAll(exprText(e), "_", ""))
	name = name[strings.LastIndexByte(name, '.')+1:]
	return strings.Contains(name, "ack") && strings.Contains(name, "auto") || name == "noack"
}

// keep notes what is stored in fields and variables of a library's types, and
// switches: that is how a consumer's configuration gets to the loop that reads from it.
func (b *builder) keep(s *ssa.Store) {
	key := ssax.PlaceKey(s.Addr)
	if _, ok := s.Val.(*ssa.Const); key == "" || !b.ofLibrary(s.Val.Type()) && !(ok && ssax.IsBool(s.Val.Type())) {
		return
	}
	if v := b.value(s.Val, valueDepth); v.Kind != ir.ValueUnknown && v.Kind != ir.ValueNil {
		b.p.out.Kept[key] = append(b.p.out.Kept[key], ir.Kept{Func: b.out.Symbol, Value: v})
	}
}

// ofLibrary: types of catalogued packages, and channels of them.
func (b *builder) ofLibrary(t types.Type) bool {
	if c, ok := t.Underlying().(*types.Chan); ok {
		t = c.Elem()
	}
	n := ssax.NamedOf(t)
	return n != nil && n.Obj().Pkg() != nil && b.cat.HasPackage(n.Obj().Pkg().Path())
}
