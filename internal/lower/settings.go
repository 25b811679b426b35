package lower

import (
	"cmp"
	"go/types"
	"slices"
	"strconv"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/limit"
	"github.com/deliverylint/deliverylint/internal/ssax"
)

// TakesConsumerSettings reports whether the arguments of e may configure how
// messages are acknowledged.
func TakesConsumerSettings(e *catalog.Entry) bool {
	return e.Kind == catalog.Consumer || e.Kind == catalog.Receive || e.Kind == catalog.Handler
}

// settings returns the consumer options passed to c, sorted by name.
func (ix *funcIndex) settings(c *ssa.CallCommon) []ir.Setting {
	r := &settingReader{index: ix}
	_, args := ssax.ReceiverAndArgs(c)
	for i, a := range args {
		if k, ok := a.(*ssa.Const); ok {
			r.add("#"+strconv.Itoa(i), ssax.ConstValue(k).Name)
			continue
		}
		if ssax.IsBool(a.Type()) {
			if key := ix.flagLocation(a); key != "" {
				r.add("#"+strconv.Itoa(i), SettingRefPrefix+key)
			}
			continue
		}
		r.read("", a, limit.SettingDepth.Max())
	}
	slices.SortStableFunc(r.out, func(x, y ir.Setting) int { return cmp.Compare(x.Name, y.Name) })
	return slices.Compact(r.out)
}

// SettingRefPrefix marks a setting value that is the location key of a field,
// global or parameter.
const SettingRefPrefix = "@"

// flagLocation returns the location key of the bool v, or "".
func (ix *funcIndex) flagLocation(v ssa.Value) string {
	switch x := v.(type) {
	case *ssa.Parameter:
		return ir.ParamKey(ix.symbol, ix.paramIndex(x))
	case *ssa.UnOp:
		return ssax.LocationKey(x.X)
	case *ssa.Field:
		return ssax.QualifiedName(x.X.Type()) + "." + ssax.FieldName(x.X.Type(), x.Field)
	}
	return ""
}

type settingReader struct {
	index *funcIndex
	out   []ir.Setting
}

func (r *settingReader) add(name, value string) {
	if !r.index.limits.Exceeds(limit.ConsumerSettings, len(r.out)+1, r.index.symbol) {
		r.out = append(r.out, ir.Setting{Name: name, Value: value})
	}
}

// read collects the options in v. The prefix is the field path that leads to v.
func (r *settingReader) read(prefix string, v ssa.Value, depth int) {
	if IsContext(v.Type()) || r.index.exhausted(limit.SettingDepth, depth) {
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
		r.call(prefix, x)
	default:
		r.opaque(v)
	}
}

// opaque marks the settings as incomplete if v could contain options.
func (r *settingReader) opaque(v ssa.Value) {
	switch v.Type().Underlying().(type) {
	case *types.Struct, *types.Map, *types.Pointer, *types.Slice:
		r.add(ir.UnknownSettings, "?")
	}
}

func (r *settingReader) loaded(prefix string, x *ssa.UnOp, depth int) {
	a, ok := x.X.(*ssa.Alloc)
	if !ok {
		r.opaque(x)
		return
	}
	r.alloc(prefix, a, depth)
}

func (r *settingReader) alloc(prefix string, a *ssa.Alloc, depth int) {
	for _, v := range r.index.stores[a] { // elements of an array, or a whole value
		if k, ok := v.(*ssa.Const); !ok || k.Value != nil {
			r.read(prefix, v, depth-1)
		}
	}
	r.fields(prefix, a)
}

// fields reads what is stored in the fields of a struct.
func (r *settingReader) fields(prefix string, x ssa.Value) {
	if x.Referrers() == nil {
		return
	}
	for _, i := range *x.Referrers() {
		f, ok := i.(*ssa.FieldAddr)
		if !ok || f.X != x {
			continue
		}
		name := prefix + ssax.FieldName(x.Type(), f.Field)
		for _, v := range ssax.StoredValues(f) {
			r.add(name, settingValue(v))
		}
		r.fields(name+".", f) // a struct within the struct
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
				r.add(ir.UnknownSettings, "?")
			}
		case *ssa.ChangeType:
			r.updates(u)
		}
	}
}

// call records a functional option under its name, and any fields assigned to the
// result of c.
func (r *settingReader) call(prefix string, c *ssa.Call) {
	fn := c.Call.StaticCallee()
	if fn == nil {
		r.opaque(c)
		return
	}
	if len(fn.Blocks) > 0 {
		r.add(ir.UnknownSettings, "?")
		r.fields(prefix, c)
		return
	}
	value := ""
	if len(c.Call.Args) == 1 {
		value = settingValue(c.Call.Args[0])
	}
	r.add(fn.Name(), value)
	r.fields(prefix, c)
}

func settingValue(v ssa.Value) string {
	v = ssax.Unbox(v)
	if c, ok := v.(*ssa.Const); ok {
		if x := ssax.ConstValue(c); x.Kind == ir.ValueConst {
			return x.Name
		}
		return ""
	}
	return "?"
}

// recordStore records library values and boolean constants stored in fields and
// variables. They connect a consumer's configuration to its receive loop.
func (b *funcBuilder) recordStore(s *ssa.Store) {
	key := ssax.LocationKey(s.Addr)
	if _, ok := s.Val.(*ssa.Const); key == "" || !b.types.isLibraryType(s.Val.Type()) && !(ok && ssax.IsBool(s.Val.Type())) {
		return
	}
	if v := b.values.of(s.Val); v.Kind != ir.ValueUnknown && v.Kind != ir.ValueNil {
		b.p.out.Kept[key] = append(b.p.out.Kept[key], ir.StoredRef{Func: b.out.Symbol, Value: v})
	}
}
