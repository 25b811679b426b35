package pointsto

import (
	"go/types"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/flowmap/deployment"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
)

type kind uint8

const (
	opaque    kind = iota // made by a library, or unknown; all its parts are itself
	text                  // a string
	aggregate             // a struct, array, slice, map or channel
	pointer               // the address of a variable that is not a struct or array
	boxed                 // an interface value
	function
	setting // a part of the decoded configuration
)

// An Object is an abstract run-time value.
type Object struct {
	// Type is the type of a struct, or the dynamic type of an interface value.
	Type types.Type
	// Origin is the library call that returned the object or passed it to a callback.
	Origin *Call

	kind    kind
	text    Text
	inner   *Set // of a pointer or interface value
	members []*member
	bases   []*Object // the structs that were assigned to this one
	fn      *ssa.Function
	free    []*Set
	key     deployment.Key
	// original is the struct of which this is a view. It has the fields that members lacks.
	original *Object
}

type member struct {
	selector
	set *Set
}

// A selector identifies a field or, if it has no name, the elements of a collection.
type selector struct {
	name, tag string
	typ       types.Type
	embedded  bool
}

// A map holds an entry object for each update.
var entries, entryKey, entryValue = selector{name: "#entries"}, selector{name: "#key"}, selector{name: "#value"}

func fieldOf(s *types.Struct, i int) selector {
	return selector{s.Field(i).Name(), s.Tag(i), s.Field(i).Type(), s.Field(i).Embedded()}
}

// A Set holds the objects that a value or variable may be.
type Set struct {
	program  *Program
	objects  []*Object
	watchers []func(*Object)
	// deferred generates the constraints on the set once it is demanded.
	deferred []func()
	demanded bool
	// overridden reports whether a setter replaces the initial value of the variable.
	overridden bool
	address    *Object
}

func (p *Program) newSet(objects ...*Object) *Set { return &Set{program: p, objects: objects} }

// lazySet returns a set that define fills on demand.
func (p *Program) lazySet(define func(*Set)) *Set {
	s := p.newSet()
	s.onDemand(func() { define(s) })
	return s
}

func (s *Set) onDemand(f func()) {
	if s.demanded {
		s.program.schedule(f)
	} else {
		s.deferred = append(s.deferred, f)
	}
}

func (s *Set) demand() {
	s.program.schedule(s.deferred...)
	s.demanded, s.deferred = true, nil
}

func (s *Set) add(o *Object) {
	if len(s.objects) >= limit.PointsToSet.Max() && !slices.Contains(s.objects, o) {
		o = s.program.unknown
	}
	if slices.Contains(s.objects, o) {
		return
	}
	s.objects = append(s.objects, o)
	for _, watch := range s.watchers {
		s.program.schedule(func() { watch(o) })
	}
}

// each calls f for the present and future objects of s.
func (s *Set) each(f func(*Object)) {
	s.demand()
	s.watchers = append(s.watchers, f)
	for _, o := range s.objects {
		f(o)
	}
}

func (s *Set) include(t *Set) { s.onDemand(func() { t.each(s.add) }) }

// eachOrUnknown is like each, but passes the unknown object if s stays empty.
func (s *Set) eachOrUnknown(f func(*Object)) {
	s.orElse(func() { f(s.program.unknown) })
	s.each(f)
}

// orElse calls f if s stays empty.
func (s *Set) orElse(f func()) { s.program.defaults = append(s.program.defaults, fallback{s, f}) }

// orGuess is like orElse, but waits for all of its calls.
func (s *Set) orGuess(f func()) { s.program.guesses = append(s.program.guesses, fallback{s, f}) }

func (s *Set) solved() []*Object {
	s.demand()
	s.program.solve()
	return s.objects
}

// Objects returns the objects of s. Pointers, interface values and slices are replaced
// by their contents.
func (s *Set) Objects() []*Object {
	var out []*Object
	seen := map[*Object]bool{}
	for queue := slices.Clone(s.solved()); len(queue) > 0; queue = queue[1:] {
		switch o := queue[0]; {
		case seen[o]:
		case o.inner != nil:
			queue = append(queue, o.inner.solved()...)
		case o.kind == aggregate && ssax.StructOf(o.Type) == nil:
			queue = append(queue, s.program.member(o, selector{}).solved()...)
		default:
			out = append(out, o)
		}
		seen[queue[0]] = true
	}
	return out
}

// A Field is a field of a struct object.
type Field struct {
	*types.Var
	Value *Set
}

// Fields returns the fields of the structs in s that the program itself creates or decodes.
func (s *Set) Fields() []Field {
	var out []Field
	for _, o := range s.Objects() {
		if t := ssax.StructOf(o.Type); t != nil {
			for i := range t.NumFields() {
				out = append(out, Field{t.Field(i), s.program.member(o, fieldOf(t, i))})
			}
		}
	}
	return out
}

// isInline reports whether a variable of type t and its address are the same object.
func isInline(t types.Type) bool {
	if t != nil {
		switch t.Underlying().(type) {
		case *types.Struct, *types.Array:
			return true
		}
	}
	return false
}

// newVariable returns the address of a new variable of type t.
func (p *Program) newVariable(t types.Type) *Object {
	if isInline(t) {
		return &Object{kind: aggregate, Type: t}
	}
	return p.newSet().pointer()
}

func (s *Set) pointer() *Object {
	if s.address == nil {
		s.address = &Object{kind: pointer, inner: s}
	}
	return s.address
}

// member returns the contents of a field or of the elements of o.
func (p *Program) member(o *Object, sel selector) *Set {
	if o.kind != aggregate && o.kind != setting {
		return p.newSet(o)
	}
	for _, m := range o.members {
		if m.name == sel.name {
			return m.set
		}
	}
	if o.original != nil {
		return p.member(o.original, sel)
	}
	m := &member{sel, p.newSet()}
	o.members = append(o.members, m)
	if o.kind == setting {
		p.addSetting(m.set, o, sel)
	} else if isInline(sel.typ) {
		m.set.add(p.newVariable(sel.typ))
	}
	for _, base := range o.bases {
		p.inherit(m, base)
	}
	return m.set
}

// assign copies the struct or array src to dst.
func (p *Program) assign(dst, src *Object) {
	if dst.kind != aggregate || dst == src || slices.Contains(dst.bases, src) {
		return
	}
	dst.bases = append(dst.bases, src)
	if dst.Origin == nil {
		dst.Origin = src.Origin
	}
	for _, m := range dst.members {
		p.inherit(m, src)
	}
}

func (p *Program) inherit(m *member, base *Object) {
	m.set.onDemand(func() {
		if from := p.member(base, m.selector); isInline(m.typ) {
			from.each(func(o *Object) { p.assign(m.set.objects[0], o) })
		} else {
			from.each(m.set.add)
		}
	})
}
