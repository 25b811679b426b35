package lower

import (
	"go/types"
	"reflect"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ssax"
)

// entityOf reads the struct that an ORM is given; nil where it is given no struct
// of a named type, or the library has no keys in tags.
func (b *builder) entityOf(e *catalog.Entry, c *ssa.CallCommon) *ir.Entity {
	x := ssaArg(c, e.Entity)
	tag := tagOf(e.Library)
	if e.Entity < 0 || x == nil {
		return nil
	}
	if tag == "" {
		return b.keyedItem(e.Library, x)
	}
	t := entityType(x)
	if t == nil {
		return nil
	}
	r := entityReader{tag: tag, out: &ir.Entity{}, named: map[string][]string{}}
	r.read(t, 3)
	if r.primary == nil && tag == "gorm" && r.hasID {
		r.primary = []string{"ID"}
	}
	if r.primary != nil {
		r.out.Keys, r.out.Primary = append(r.out.Keys, r.primary), r.primary
	}
	r.out.Document = tag == "bson"
	for _, name := range r.order {
		r.out.Keys = append(r.out.Keys, r.named[name])
	}
	if len(r.out.Keys) == 0 {
		return nil
	}
	return r.out
}

// tagOf is the key of the struct tags that a library reads.
func tagOf(library string) string {
	switch library {
	case "gorm", "gorm-gen":
		return "gorm"
	case "mongo-driver":
		return "bson"
	case "bun":
		return "bun"
	case "xorm":
		return "xorm"
	}
	return ""
}

// entityType is the struct behind pointers, lists and interfaces.
func entityType(v ssa.Value) *types.Struct {
	if m, ok := v.(*ssa.MakeInterface); ok {
		v = m.X
	}
	t := v.Type()
	for range 4 {
		switch u := t.Underlying().(type) {
		case *types.Pointer:
			t = u.Elem()
		case *types.Slice:
			t = u.Elem()
		case *types.Struct:
			return u
		}
	}
	return nil
}

type entityReader struct {
	tag     string
	out     *ir.Entity
	primary []string
	hasID   bool
	named   map[string][]string
	order   []string
}

func (r *entityReader) read(t *types.Struct, depth int) {
	for i := range t.NumFields() {
		f := t.Field(i)
		tag := reflect.StructTag(t.Tag(i)).Get(r.tag)
		if tag == "-" {
			continue
		}
		if s, ok := f.Type().Underlying().(*types.Struct); ok && depth > 0 && (f.Embedded() || strings.Contains(tag, "embedded") || strings.Contains(tag, "inline")) {
			r.read(s, depth-1)
			continue
		}
		r.hasID = r.hasID || f.Name() == "ID"
		r.out.Columns = append(r.out.Columns, ir.EntityColumn{Column: f.Name(), Field: f.Name()})
		switch r.tag {
		case "gorm":
			r.gorm(f.Name(), tag)
		case "bson":
			if name, _, _ := strings.Cut(tag, ","); name == "_id" {
				r.primary = []string{f.Name()}
			}
		default:
			r.words(f.Name(), tag)
		}
	}
}

// gorm: primaryKey, unique, uniqueIndex, uniqueIndex:name, index:name,unique.
func (r *entityReader) gorm(field, tag string) {
	for _, part := range strings.Split(tag, ";") {
		key, value, _ := strings.Cut(strings.TrimSpace(part), ":")
		name, options, _ := strings.Cut(value, ",")
		switch k := strings.ToLower(key); {
		case k == "primarykey" || k == "primary_key":
			r.primary = append(r.primary, field)
		case k == "unique":
			r.out.Keys = append(r.out.Keys, []string{field})
		case k == "uniqueindex" || k == "unique_index" || k == "index" && strings.Contains(strings.ToLower(options), "unique"):
			r.unique(name, field)
		case k == "column":
			r.out.Columns = append(r.out.Columns, ir.EntityColumn{Column: value, Field: field})
		}
	}
}

// words: bun's "id,pk,unique" and xorm's "pk autoincr unique(name)".
func (r *entityReader) words(field, tag string) {
	for _, w := range strings.FieldsFunc(tag, func(c rune) bool { return c == ',' || c == ' ' }) {
		switch w := strings.ToLower(w); {
		case w == "pk":
			r.primary = append(r.primary, field)
		case w == "unique":
			r.out.Keys = append(r.out.Keys, []string{field})
		case strings.HasPrefix(w, "unique:") || strings.HasPrefix(w, "unique("):
			r.unique(strings.Trim(w[len("unique"):], ":()"), field)
		}
	}
}

// unique adds a field to an index; one without a name is its own.
func (r *entityReader) unique(name, field string) {
	if name == "" {
		r.out.Keys = append(r.out.Keys, []string{field})
		return
	}
	if !slices.Contains(r.order, name) {
		r.order = append(r.order, name)
	}
	r.named[name] = append(r.named[name], field)
}

// A library may store an item by keys that a method of the item makes from its
// fields: a put with a key that was never there inserts, with one that was
// overwrites.

// keyMethod is that method, and the fields of its result that are the key.
func keyMethod(library string) (method string, key []string) {
	if library == "ddb" {
		return "DDBKeys", []string{"PK", "SK"}
	}
	return "", nil
}

// keyedItem is what the method of an item says of its key; nil for an item whose
// type is not known there.
func (b *builder) keyedItem(library string, x ssa.Value) *ir.Entity {
	method, key := keyMethod(library)
	m, ok := x.(*ssa.MakeInterface)
	if !ok || method == "" {
		return nil
	}
	sel := b.fn.Prog.MethodSets.MethodSet(m.X.Type()).Lookup(nil, method)
	if sel == nil {
		return nil
	}
	f, ok := sel.Obj().(*types.Func)
	if !ok {
		return nil
	}
	fields := keyFields(b.fn.Prog.FuncValue(f), key)
	if len(fields) == 0 {
		return nil
	}
	return &ir.Entity{Keys: [][]string{fields}, Primary: fields, Document: true, Put: true}
}

// keyFields are the fields of the receiver that a method makes the key from.
func keyFields(fn *ssa.Function, key []string) []string {
	if fn == nil || len(fn.Params) == 0 {
		return nil
	}
	r := fieldsRead{of: fn.Params[0], seen: map[ssa.Value]bool{}}
	for _, block := range fn.Blocks {
		for _, i := range block.Instrs {
			s, ok := i.(*ssa.Store)
			if !ok {
				continue
			}
			if a, ok := s.Addr.(*ssa.FieldAddr); ok && slices.Contains(key, ssax.FieldName(a.X.Type(), a.Field)) {
				r.read(s.Val)
			}
		}
	}
	slices.Sort(r.fields)
	return slices.Compact(r.fields)
}

// fieldsRead are the fields of a parameter that values are made from.
type fieldsRead struct {
	of     *ssa.Parameter
	seen   map[ssa.Value]bool
	fields []string
}

func (r *fieldsRead) read(v ssa.Value) {
	if v == nil || r.seen[v] {
		return
	}
	r.seen[v] = true
	switch x := v.(type) {
	case *ssa.FieldAddr:
		if r.isReceiver(x.X) {
			r.fields = append(r.fields, ssax.FieldName(x.X.Type(), x.Field))
			return
		}
	case *ssa.Field:
		if x.X == r.of {
			r.fields = append(r.fields, ssax.FieldName(x.X.Type(), x.Field))
			return
		}
	case *ssa.Alloc: // the list of a variadic call
		for _, s := range storedInto(x) {
			r.read(s)
		}
		return
	}
	if i, ok := v.(ssa.Instruction); ok {
		for _, o := range i.Operands(nil) {
			r.read(*o)
		}
	}
}

// isReceiver: the receiver, or the variable that it is copied to.
func (r *fieldsRead) isReceiver(v ssa.Value) bool {
	a, ok := v.(*ssa.Alloc)
	return v == r.of || ok && slices.Contains(storedInto(a), ssa.Value(r.of))
}

// storedInto are the values stored into a variable or an element of it.
func storedInto(a *ssa.Alloc) []ssa.Value {
	var out []ssa.Value
	for _, u := range *a.Referrers() {
		switch x := u.(type) {
		case *ssa.Store:
			if x.Addr == a {
				out = append(out, x.Val)
			}
		case *ssa.IndexAddr:
			for _, w := range *x.Referrers() {
				if s, ok := w.(*ssa.Store); ok && s.Addr == x {
					out = append(out, s.Val)
				}
			}
		}
	}
	return out
}
