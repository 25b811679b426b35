package callgraph

import (
	"go/ast"
	"go/token"
	"go/types"
	"maps"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/lower"
	"github.com/deliverylint/deliverylint/internal/ssax"
)

// Dead is the same, of a method that a library may find by reflection or not.
func (p *Graph) Dead(f *ir.Func, found bool) bool {
	for p.prog.Funcs[f.Parent] != nil {
		f = p.prog.Funcs[f.Parent]
	}
	symbol, _, _ := strings.Cut(f.Symbol, "$") // of a method's value, and of a package-level one's literal
	name, _, _ := strings.Cut(symbol, "#")     // of several init functions
	if !p.prog.Whole || strings.ContainsRune(symbol, '[') || name == f.Package+".init" || p.offered(f.Package) || len(f.Declared) > 0 {
		return false
	}
	live := p.live()
	if live == nil {
		return false
	}
	if recv, _, ok := strings.Cut(strings.TrimPrefix(symbol, "("), ")."); ok {
		if !live[strings.TrimPrefix(recv, "*")] {
			return true
		}
		if found {
			return false
		}
	}
	return !live[symbol]
}

// offered: what others may import, and no program of the module does.
func (p *Graph) offered(pkg string) bool {
	return p.binaries[pkg] == 0 && !strings.Contains(pkg+"/", "/internal/")
}

// liveness follows names from what runs to what is named there.
type liveness struct {
	decls map[types.Object]declaration
	// methods are the interfaces that have a method, by its name.
	methods map[string][]wants
	work    []types.Object
	live    map[string]bool
	// reflects: something calls methods by reflection, any that is exported.
	reflects bool
}

// wants is an interface; of a generic one the methods are known by name only.
type wants struct {
	of      *types.Interface
	generic bool
}

// declaration is that of a function or type.
type declaration struct {
	node ast.Node
	info *types.Info
}

// findLive finds the functions, and the types, that programs come to; nil where the module
// has no program and offers nothing.
func (p *Linker) findLive(all map[string]*types.Package) map[string]bool {
	l := &liveness{map[types.Object]declaration{}, map[string][]wants{}, nil, map[string]bool{}, false}
	l.interfaces(all)
	dropped := map[string]bool{} // by what could not be read
	for _, u := range p.lowerer.Units {
		maps.Copy(dropped, u.Dropped)
	}
	for _, u := range p.lowerer.Units {
		every := !u.Own && !u.Target || p.out.offered(u.Path)
		for _, f := range u.Files {
			if p.lowerer.InTest(f.FileStart) {
				continue
			}
			l.literals(u, f)
			for _, d := range f.Decls {
				l.declare(u, d, func(name string) bool { return every || dropped[name] })
			}
		}
	}
	if len(l.work) == 0 {
		return nil
	}
	l.follow()
	if l.reflects {
		for o := range l.decls {
			if t, ok := o.(*types.TypeName); ok && l.live[typeSymbol(t)] {
				l.work = append(l.work, t)
			}
		}
		l.follow()
	}
	return l.live
}

// declare notes a declaration, and what runs or is wanted by others.
func (l *liveness) declare(u *lower.Unit, d ast.Decl, wanted func(name string) bool) {
	add := func(id *ast.Ident, node ast.Node, runs bool) {
		if o := u.Info.Defs[id]; o != nil {
			l.decls[o] = declaration{node, u.Info}
			if runs || wanted(id.Name) {
				l.name(o)
			}
		}
	}
	switch d := d.(type) {
	case *ast.FuncDecl:
		add(d.Name, d, d.Recv == nil && d.Name.Name == "main" && u.Types.Name() == "main" || forTool(d))
		if d.Recv == nil && d.Name.Name == "init" {
			l.names(declaration{d, u.Info}) // several have the name
		}
	case *ast.GenDecl:
		for _, spec := range d.Specs {
			switch spec := spec.(type) {
			case *ast.TypeSpec:
				add(spec.Name, spec, false)
			case *ast.ValueSpec:
				if d.Tok == token.VAR && spec.Names[0].Name != "_" {
					l.names(declaration{spec, u.Info})
				}
			}
		}
	}
}

func (l *liveness) follow() {
	for len(l.work) > 0 {
		o := l.work[len(l.work)-1]
		l.work = l.work[:len(l.work)-1]
		l.visit(o)
	}
}

// visit follows what the declaration of a function or type names. What has a type has the
// methods that an interface may call.
func (l *liveness) visit(o types.Object) {
	l.names(l.decls[o])
	if t, ok := o.(*types.TypeName); ok {
		if n, ok := types.Unalias(t.Type()).(*types.Named); ok && n.Obj() == t {
			for m := range n.Methods() {
				if l.reflects && m.Exported() || l.implements(n, m.Name()) {
					l.name(m)
				}
			}
		}
	}
}

// names adds the functions and types that code names.
func (l *liveness) names(d declaration) {
	if d.node == nil {
		return
	}
	ast.Inspect(d.node, func(n ast.Node) bool {
		if id, ok := n.(*ast.Ident); ok {
			l.name(d.info.Uses[id])
		}
		return true
	})
}

func (l *liveness) name(o types.Object) {
	symbol := ""
	switch x := o.(type) {
	case *types.Func:
		l.reflects = l.reflects || callsByName(x)
		x = x.Origin()
		o, symbol = x, ssax.MethodSymbol(x)
	case *types.TypeName:
		if x.Pkg() == nil {
			return
		}
		symbol = typeSymbol(x)
	default:
		return
	}
	if !l.live[symbol] {
		l.live[symbol] = true
		l.work = append(l.work, o)
	}
}

func typeSymbol(t *types.TypeName) string { return t.Pkg().Path() + "." + t.Name() }

// callsByName: the function looks for methods by reflection, or belongs to a framework that does.
func callsByName(f *types.Func) bool {
	if f.Pkg() == nil {
		return false
	}
	path := f.Pkg().Path()
	return path == "reflect" && slices.Contains([]string{"Method", "MethodByName", "NumMethod"}, f.Name()) || path == "net/rpc" ||
		slices.ContainsFunc([]string{"/beego", "/rpcx", "/gogf/"}, func(w string) bool { return strings.Contains(path, w) })
}

// implements: a type has all that an interface with some method wants. Where one of the two is
// generic the name of the method is enough.
func (l *liveness) implements(t *types.Named, method string) bool {
	return slices.ContainsFunc(l.methods[method], func(w wants) bool {
		return w.generic || t.TypeParams() != nil || types.Implements(types.NewPointer(t), w.of)
	})
}

// interfaces notes those that packages declare.
func (l *liveness) interfaces(all map[string]*types.Package) {
	for _, t := range all {
		if t == nil {
			continue
		}
		for _, name := range t.Scope().Names() {
			if n, ok := t.Scope().Lookup(name).Type().(*types.Named); ok {
				l.want(n.Underlying(), n.TypeParams() != nil)
			}
		}
	}
}

// literals notes the interfaces that code spells out where it wants them.
func (l *liveness) literals(u *lower.Unit, f *ast.File) {
	ast.Inspect(f, func(n ast.Node) bool {
		if x, ok := n.(*ast.InterfaceType); ok && x.Methods.NumFields() > 0 {
			l.want(u.Info.TypeOf(x), false)
		}
		return true
	})
}

func (l *liveness) want(t types.Type, generic bool) {
	if i, ok := t.(*types.Interface); ok {
		for m := range i.Methods() {
			l.methods[m.Name()] = append(l.methods[m.Name()], wants{i, generic})
		}
	}
}

// forTool: a tool knows the function by a comment: //export, //encore:api.
func forTool(d *ast.FuncDecl) bool {
	return d.Doc != nil && slices.ContainsFunc(d.Doc.List, func(c *ast.Comment) bool {
		tool, _, ok := strings.Cut(strings.TrimPrefix(c.Text, "//"), ":")
		return strings.HasPrefix(c.Text, "//export ") || ok && tool != "" && strings.Trim(tool, "abcdefghijklmnopqrstuvwxyz") == ""
	})
}
