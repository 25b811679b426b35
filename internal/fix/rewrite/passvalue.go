package rewrite

import (
	"errors"
	"go/ast"
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
	"github.com/deliverylint/deliverylint/internal/fix/scaffold"
)

// PassValue hands x from the call at from down to the call at to, in a new last parameter of each function
// in between. It returns the name that x has there, which is based on name. Each of those functions must
// have only one caller, and make its own call outside any loop.
func PassValue(c *edit.Change, x facts.Operand, name string, from, to *edit.Site) (string, error) {
	if to.Function() == from.Function() {
		return x.Text, nil
	}
	decl, isDeclared := to.Innermost().(*ast.FuncDecl)
	if !isDeclared {
		return "", errors.New(to.CalleeName(to.Call) + " is in a loop or a function literal")
	}
	h := &helper{Func: &edit.Func{File: to.File, Node: decl}, decl: decl, obj: to.Info.Defs[decl.Name].(*types.Func)}
	calls := origin.CallsOf(to.Module, h.obj)
	hasUnseenUse := h.MayBeUsedUnseen(decl.Name.Name) && !h.isOnlyInService()
	if len(calls) != 1 || origin.Uses(h.Module, h.obj) > 1 || h.mayImplement() || hasUnseenUse {
		return "", h.errorf("may have other callers, a test or an interface")
	}
	caller := to.CallAt(to.Fset.Position(calls[0].Expr.Pos()))
	if caller == nil || caller.Call != calls[0].Expr || to.IsBySqlc() || h.obj.Signature().Variadic() || len(caller.Call.Args) == 0 {
		return "", h.errorf("cannot be given a further argument")
	}
	argument, err := PassValue(c, x, name, from, caller)
	if err != nil {
		return "", err
	}
	e, name := c.In(to.File), to.FreeName(name)
	e.Behind(edit.Final(decl.Type.Params.List), ", "+name+" "+e.Type(x.Type))
	c.In(caller.File).Behind(edit.Final(caller.Call.Args), ", "+argument)
	return name, nil
}

// isOnlyInService reports whether h is part of a program of its module, and no test there names it.
// Other modules could import it, but unlike a library it is not meant for them.
func (h *helper) isOnlyInService() bool {
	root, _ := scaffold.ModuleRoot(h.File.Name)
	isProgram := func(p *edit.Package) bool { return p.Types.Name() == "main" && h.IsPartOf(p.Types) }
	return root != "" && h.Module.Complete && slices.ContainsFunc(h.Module.Packages, isProgram) && !h.Module.IsInUnloadedFile(root, true, h.obj.Name())
}
