package lower

import (
	"cmp"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/directive"
)

// Annotations indexes the //deliverylint: comments of the units.
type Annotations struct {
	// Callees holds the effect annotations of functions, methods and fields, by key.
	Callees map[string][]directive.Directive
	// Members lists the module's interface methods and fields that can be annotated.
	Members []Member

	// byFunc holds the annotations on how a function is invoked, by the position of its name.
	byFunc map[token.Pos][]directive.Directive
	// expendable holds the reasons of the functions that are declared as notify, likewise.
	expendable map[token.Pos]string
	// notifyEntries holds the keys of those that have such an entry in the settings.
	notifyEntries map[string]bool
	// byInterface holds those on interface methods, which apply to the implementations.
	byInterface []interfaceAnnotations
	// settings holds the declarations of the settings, by key.
	settings map[string][]directive.Directive
	// failures lists the comments that do not fit their functions.
	failures []ir.Failure
	syntax   *syntaxIndex
}

type interfaceAnnotations struct {
	iface  *types.Interface
	method string
	list   []directive.Directive
}

func newAnnotations(syntax *syntaxIndex, cat *catalog.Catalog) *Annotations {
	a := &Annotations{
		Callees:  map[string][]directive.Directive{},
		byFunc:   map[token.Pos][]directive.Directive{},
		settings: map[string][]directive.Directive{},
		syntax:   syntax,

		expendable: map[token.Pos]string{}, notifyEntries: map[string]bool{},
	}
	for _, e := range cat.OwnEntries() {
		a.notifyEntries[e.Symbol.String()] = e.Kind == catalog.Notify
	}
	for _, d := range cat.Declarations() {
		key := d.Symbol.String()
		d.Reason = cmp.Or(d.Reason, "declared in the settings") // it is not generated
		a.settings[key] = []directive.Directive{d.Directive}
		if !d.DescribesInvocation() {
			a.Callees[key] = a.settings[key]
		}
	}
	return a
}

// A Member is an interface method, or a field of function or interface type.
type Member struct {
	// Key is the import path, type and name joined by dots; Name omits the path.
	Key, Name, Package string
	Pos                ir.Position
	// Annotations are the //deliverylint: comments on the member.
	Annotations []directive.Directive
}

// read records the annotations in u and the declarations that could
// carry one.
func (a *Annotations) read(u *Unit) {
	for _, f := range u.Files {
		if a.syntax.inTest(f.FileStart) {
			continue
		}
		for _, decl := range f.Decls {
			switch d := decl.(type) {
			case *ast.FuncDecl:
				a.readFunc(u, d)
			case *ast.GenDecl:
				for _, spec := range d.Specs {
					if t, ok := spec.(*ast.TypeSpec); ok {
						a.readMembers(u, t)
					}
				}
			}
		}
	}
}

func (a *Annotations) readFunc(u *Unit, d *ast.FuncDecl) {
	if obj, ok := u.Info.Defs[d.Name].(*types.Func); ok {
		if list := a.annotate(ssax.FuncKey(obj), obj, directive.ParseGroup(d.Doc)); len(list) > 0 {
			a.byFunc[d.Name.Pos()] = list
		}
		if a.notifyEntries[ssax.FuncKey(obj)] {
			a.expendable[d.Name.Pos()] = "declared in the settings"
		}
		for _, comment := range a.Callees[ssax.FuncKey(obj)] {
			if comment.Verb == directive.Notify {
				a.expendable[d.Name.Pos()] = cmp.Or(comment.Reason, "declared in a comment")
			}
		}
	}
}

// readMembers records the annotations on the methods of an interface or
// the callable fields of a struct.
func (a *Annotations) readMembers(u *Unit, t *ast.TypeSpec) {
	var list *ast.FieldList
	switch x := t.Type.(type) {
	case *ast.InterfaceType:
		list = x.Methods
	case *ast.StructType:
		list = x.Fields
	default:
		return
	}
	for _, f := range list.List {
		_, fields := t.Type.(*ast.StructType)
		_, function := u.Info.TypeOf(f.Type).Underlying().(*types.Signature)
		if !function && !(fields && types.IsInterface(u.Info.TypeOf(f.Type))) {
			continue
		}
		for _, name := range f.Names {
			key := u.Path + "." + t.Name.Name + "." + name.Name
			found := append(directive.ParseGroup(f.Doc), directive.ParseGroup(f.Comment)...)
			invoked := a.annotate(key, u.Info.Defs[name], found)
			if iface, ok := u.Info.TypeOf(t.Type).(*types.Interface); ok && len(invoked) > 0 {
				a.byInterface = append(a.byInterface, interfaceAnnotations{iface, name.Name, invoked})
			}
			if u.Own && len(f.Names) == 1 {
				a.Members = append(a.Members, Member{Key: key, Name: t.Name.Name + "." + name.Name, Package: u.Path, Pos: a.syntax.position(name.Pos()), Annotations: found})
			}
		}
	}
}

// annotate records what the settings, or else the comments, say about calls of obj.
// It returns what both say about how it is invoked.
func (a *Annotations) annotate(key string, obj types.Object, comments []directive.Directive) (invoked []directive.Directive) {
	var effects []directive.Directive
	for _, d := range slices.Concat(a.settings[key], comments) {
		switch {
		case d.DescribesInvocation():
			invoked = append(invoked, d)
		case obj != nil && d.Mismatch(obj) != "":
			message := "//" + directive.Prefix + d.Verb + ": " + d.Mismatch(obj)
			a.failures = append(a.failures, ir.Failure{Package: obj.Pkg().Path(), Pos: a.syntax.position(obj.Pos()).Start(), Message: message})
		default:
			effects = append(effects, d)
		}
	}
	if len(effects) > 0 && a.Callees[key] == nil {
		a.Callees[key] = effects
	}
	return invoked
}

// wiredOutboxes returns the set of packages with a function that starts a wired relay.
func (a *Annotations) wiredOutboxes() map[string]bool {
	packages := map[string]bool{}
	for key, list := range a.Callees {
		if dot := strings.LastIndexByte(key, '.'); dot >= 0 && directive.RoleOf(list) == directive.RoleRelay {
			packages[key[:dot]] = true
		}
	}
	return packages
}

// ofFunc returns the annotations on how fn is invoked.
func (a *Annotations) ofFunc(fn *ssa.Function) []directive.Directive {
	list, recv := a.byFunc[fn.Pos()], fn.Signature.Recv()
	if recv == nil || fn.Syntax() == nil {
		return list
	}
	for _, m := range a.byInterface {
		if m.method == fn.Name() && (types.Implements(recv.Type(), m.iface) || types.Implements(types.NewPointer(recv.Type()), m.iface)) {
			list = slices.Concat(list, m.list)
		}
	}
	return list
}

// ofCallee returns the annotations on the callee of c.
func (a *Annotations) ofCallee(c *ssa.CallCommon) []directive.Directive {
	if len(a.Callees) == 0 {
		return nil
	}
	var keys []string
	if field, owner := ssax.LoadedField(c.Value); field != "" {
		keys = append(keys, ssax.QualifiedName(owner.Type())+"."+field)
	}
	if c.IsInvoke() { // the method may come from an embedded interface
		keys = append(keys, ssax.FuncKey(c.Method), ssax.QualifiedName(c.Value.Type())+"."+c.Method.Name())
	} else if fn := ssax.CalledFunc(c); fn != nil {
		keys = append(keys, ssax.FuncKey(fn))
	}
	for _, key := range keys {
		if found := a.Callees[key]; found != nil {
			return found
		}
	}
	return nil
}
