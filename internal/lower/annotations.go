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

// readDirectives finds what comments declare in a package, and where comments could.
func (p *Lowerer) readDirectives(u *Unit) {
	for _, f := range u.Files {
		if p.InTest(f.FileStart) {
			continue
		}
		for _, decl := range f.Decls {
			switch d := decl.(type) {
			case *ast.FuncDecl:
				p.declareFunc(u, d)
			case *ast.GenDecl:
				for _, spec := range d.Specs {
					if t, ok := spec.(*ast.TypeSpec); ok {
						p.declareMembers(u, t)
					}
				}
			}
		}
	}
}

func (p *Lowerer) declareFunc(u *Unit, d *ast.FuncDecl) {
	says := Parsed(d.Doc)
	for _, s := range says {
		if ofFunction(s) {
			p.declared[d.Name.Pos()] = append(p.declared[d.Name.Pos()], s)
		}
	}
	says = slices.DeleteFunc(says, ofFunction)
	if obj, ok := u.Info.Defs[d.Name].(*types.Func); ok {
		p.declare(FuncKey(obj), says)
	}
}

// ofFunction: the comment speaks of how the function is run, and not of what its calls do.
func ofFunction(s directive.Directive) bool {
	return s.Verb == directive.Handler || s.Verb == directive.Handling || s.Verb == directive.Polled
}

// declareMembers takes up the methods of an interface or the fields of a struct.
func (p *Lowerer) declareMembers(u *Unit, t *ast.TypeSpec) {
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
			says := append(Parsed(f.Doc), Parsed(f.Comment)...)
			p.declare(key, says)
			if u.Own && len(f.Names) == 1 {
				p.Members = append(p.Members, Member{Key: key, Name: t.Name.Name + "." + name.Name, Package: u.Path, Pos: p.position(name.Pos()), Annotations: says})
			}
		}
	}
}

func (p *Lowerer) declare(key string, says []directive.Directive) {
	if len(says) > 0 {
		p.Declares[key] = says
	}
}

// Parsed are the directives of a comment that are well-formed; package finding tells
// of the others.
func Parsed(doc *ast.CommentGroup) []directive.Directive {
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

// declaredOf is what comments declare of the callee.
func (p *Lowerer) declaredOf(n *ir.Node, c *ssa.CallCommon) []directive.Directive {
	if len(p.Declares) == 0 {
		return nil
	}
	switch fn := c.StaticCallee(); {
	case c.IsInvoke():
		if says := p.Declares[n.Args[0].FieldKey()]; says != nil {
			return says
		}
		if says := p.Declares[FuncKey(c.Method)]; says != nil {
			return says
		}
		if t := ssax.NamedOf(c.Value.Type()); t != nil && t.Obj().Pkg() != nil { // it embeds the one that has the method
			return p.Declares[t.Obj().Pkg().Path()+"."+t.Obj().Name()+"."+c.Method.Name()]
		}
	case fn != nil:
		if obj, ok := fn.Object().(*types.Func); ok {
			return p.Declares[FuncKey(obj)]
		}
	case n.Dynamic != nil && n.Dynamic.Kind == ir.ValueField:
		return p.Declares[n.Dynamic.PlaceKey("")]
	}
	return nil
}

// FuncKey names a function or method: pkg.Func, pkg.Type.Method.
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

// declaredHandler is what comments on a function say of how it is run.
func (b *builder) declaredHandler(pos token.Pos) []directive.Directive { return b.p.declared[pos] }
