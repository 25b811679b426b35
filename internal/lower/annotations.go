package lower

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/directive"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ssax"
)

// readAnnotations records the annotations in u and the declarations that could
// carry one.
func (p *Lowerer) readAnnotations(u *Unit) {
	for _, f := range u.Files {
		if p.InTest(f.FileStart) {
			continue
		}
		for _, decl := range f.Decls {
			switch d := decl.(type) {
			case *ast.FuncDecl:
				p.readFuncAnnotations(u, d)
			case *ast.GenDecl:
				for _, spec := range d.Specs {
					if t, ok := spec.(*ast.TypeSpec); ok {
						p.readMemberAnnotations(u, t)
					}
				}
			}
		}
	}
}

func (p *Lowerer) readFuncAnnotations(u *Unit, d *ast.FuncDecl) {
	says := ParseAnnotations(d.Doc)
	for _, s := range says {
		if describesInvocation(s) {
			p.funcAnnotations[d.Name.Pos()] = append(p.funcAnnotations[d.Name.Pos()], s)
		}
	}
	says = slices.DeleteFunc(says, describesInvocation)
	if obj, ok := u.Info.Defs[d.Name].(*types.Func); ok {
		p.annotate(FuncKey(obj), says)
	}
}

// describesInvocation reports whether s describes how a function is invoked rather
// than the effect of calling it.
func describesInvocation(s directive.Directive) bool {
	return s.Verb == directive.Handler || s.Verb == directive.Handling || s.Verb == directive.Polled
}

// readMemberAnnotations records the annotations on the methods of an interface or
// the callable fields of a struct.
func (p *Lowerer) readMemberAnnotations(u *Unit, t *ast.TypeSpec) {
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
			says := append(ParseAnnotations(f.Doc), ParseAnnotations(f.Comment)...)
			p.annotate(key, says)
			if u.Own && len(f.Names) == 1 {
				p.Members = append(p.Members, Member{Key: key, Name: t.Name.Name + "." + name.Name, Package: u.Path, Pos: p.position(name.Pos()), Annotations: says})
			}
		}
	}
}

func (p *Lowerer) annotate(key string, says []directive.Directive) {
	if len(says) > 0 {
		p.CalleeAnnotations[key] = says
	}
}

// ParseAnnotations returns the well-formed directives in doc. Package finding
// reports the malformed ones.
func ParseAnnotations(doc *ast.CommentGroup) []directive.Directive {
	if doc == nil {
		return nil
	}
	var out []directive.Directive
	for _, c := range doc.List {
		if d, flaw, ok := directive.Parse(c.Text); ok && flaw == "" {
			out = append(out, d)
		}
	}
	return out
}

// annotationsOf returns the annotations on the callee of c.
func (p *Lowerer) annotationsOf(n *ir.Node, c *ssa.CallCommon) []directive.Directive {
	if len(p.CalleeAnnotations) == 0 {
		return nil
	}
	switch fn := c.StaticCallee(); {
	case c.IsInvoke():
		if says := p.CalleeAnnotations[n.Args[0].FieldKey()]; says != nil {
			return says
		}
		if says := p.CalleeAnnotations[FuncKey(c.Method)]; says != nil {
			return says
		}
		if t := ssax.NamedOf(c.Value.Type()); t != nil && t.Obj().Pkg() != nil { // it embeds the one that has the method
			return p.CalleeAnnotations[t.Obj().Pkg().Path()+"."+t.Obj().Name()+"."+c.Method.Name()]
		}
	case fn != nil:
		if obj, ok := fn.Object().(*types.Func); ok {
			return p.CalleeAnnotations[FuncKey(obj)]
		}
	case n.Dynamic != nil && n.Dynamic.Kind == ir.ValueField:
		return p.CalleeAnnotations[n.Dynamic.LocationKey("")]
	}
	return nil
}

// FuncKey returns the annotation key of f: pkg.Func or pkg.Type.Method.
func FuncKey(f *types.Func) string {
	symbols := ssax.CatalogSymbols(f, nil)
	if len(symbols) == 0 {
		return ""
	}
	s := symbols[0]
	if s.Type == "" {
		return s.Package + "." + s.Name
	}
	return s.Package + "." + s.Type + "." + s.Name
}

// invocationAnnotations returns the annotations on how the function at pos is
// invoked.
func (b *funcBuilder) invocationAnnotations(pos token.Pos) []directive.Directive {
	return b.p.funcAnnotations[pos]
}
