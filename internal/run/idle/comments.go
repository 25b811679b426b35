package idle

import (
	"fmt"
	"go/ast"
	"go/types"
	"slices"
	"sync"

	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/directive"
)

// Comments returns a warning for each notify or periodic comment that has no effect,
// in the files that reportsOn accepts.
func Comments(m Module, reportsOn func(file string) bool) (warnings []string) {
	if !m.IsFullyRead {
		return nil
	}
	declared := sync.OnceValue(func() map[catalog.Symbol][]*ir.Func {
		funcs := map[catalog.Symbol][]*ir.Func{}
		for f := range m.Program.IR.All() {
			if f.Parent == "" && !f.Synthetic {
				funcs[ir.SettingsSymbol(f.Symbol)] = append(funcs[ir.SettingsSymbol(f.Symbol)], f)
			}
		}
		return funcs
	})
	for _, p := range m.Loaded.Packages {
		if !p.Target || p.ForTest != "" || p.Info == nil {
			continue
		}
		for _, file := range p.Files {
			for _, group := range file.Comments {
				for _, comment := range group.List {
					d, flaw, ok := directive.Parse(comment.Text)
					if !ok || flaw != "" || d.Verb != directive.Notify && d.Verb != directive.Periodic {
						continue
					}
					var why string
					switch owner := commentOwner(file, group).(type) {
					case nil:
						why = "it must stand directly above a declared function or method"
					case *ast.FuncDecl:
						if fn, ok := p.Info.Defs[owner.Name].(*types.Func); ok {
							why = idleFunction(m.Program, d, declared()[ir.SettingsSymbol(ssax.FuncKey(fn))])
						}
					case *ast.Field:
						if _, isMethod := p.Info.Defs[owner.Names[0]].(*types.Func); d.Verb == directive.Periodic && !isMethod {
							why = "it must stand on the function that runs, and not on a field"
						}
					}
					if pos := m.Loaded.Fset.Position(comment.Pos()); why != "" && reportsOn(pos.Filename) && !m.Settings.Excludes(pos.Filename, p.ModuleDir) {
						warnings = append(warnings, fmt.Sprintf("%s:%d: //%s%s has no effect: %s", m.Show(pos.Filename), pos.Line, directive.Prefix, d.Verb, why))
					}
				}
			}
		}
	}
	return warnings
}

// commentOwner returns the function, or the named member of a type, that a comment belongs to, or nil.
func commentOwner(file *ast.File, group *ast.CommentGroup) ast.Node {
	for _, decl := range file.Decls {
		if fn, ok := decl.(*ast.FuncDecl); ok {
			if fn.Doc == group {
				return fn
			}
			continue
		}
		for n := range ast.Preorder(decl) {
			if field, ok := n.(*ast.Field); ok && len(field.Names) > 0 && (field.Doc == group || field.Comment == group) {
				return field
			}
		}
	}
	return nil
}

// idleFunction says why the comment d has no effect on a function, or returns "". A generic
// function has several instances.
func idleFunction(prog *engine.Result, d directive.Directive, instances []*ir.Func) string {
	if len(instances) == 0 || slices.ContainsFunc(instances, func(f *ir.Func) bool { return prog.Handlers.Reaches(f.Symbol) }) {
		return ""
	}
	f := instances[0]
	if d.Verb == directive.Notify && !f.Method && !slices.ContainsFunc(instances, prog.Handlers.IsStarted) && !isCalled(prog, f) {
		return "no program runs " + f.Name
	}
	callees := func(c ir.Call) (calls []ir.Call) {
		for _, g := range prog.Calls.Edges().Callees[c.Node] {
			calls = append(calls, g.CallSites()...)
		}
		return calls
	}
	// Code that was not read may do anything.
	mayMatter := func(c ir.Call) bool {
		n := c.Node
		isRead := prog.IR.Funcs[n.Static] != nil || n.IsBuiltin() || n.Static != "" && catalog.HasStdlibForm(ir.SettingsSymbol(n.Static).Package)
		return len(n.Effects) > 0 || !isRead
	}
	if prog.Summary.Reach(f.Symbol) == 0 && !cfg.Reaches(mayMatter, callees, f.CallSites()...) {
		return "no handler runs " + f.Name + ", and it uses no database or broker"
	}
	return ""
}

// isCalled reports whether a call names f. The call graph omits the calls of a declared function.
func isCalled(prog *engine.Result, f *ir.Func) bool {
	for _, n := range prog.IR.Calls() {
		if ir.WithoutTypeArgs(n.Static) == ir.WithoutTypeArgs(f.Symbol) {
			return true
		}
	}
	return false
}
