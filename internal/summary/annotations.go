package summary

import (
	"go/ast"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/directive"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/lower"
)

// A comment can declare what a function, a method of an interface or a field of func
// type means. What was read of the code wins, but for what somebody says to be no
// event: the comment tells what the code at hand can't, since it lies in another module
// or in a package that a driver reads later.

// Declares is a name with what comments declare it to be.
type Declares struct {
	// Key is the import path, the type and the method or field, joined by dots.
	Key  string
	Says []directive.Directive
}

// HasDirective reports whether a package declares something that others may call.
func HasDirective(files []*ast.File) bool {
	for _, f := range files {
		for _, g := range f.Comments {
			if len(lower.Parsed(g)) > 0 {
				return true
			}
		}
	}
	return false
}

// applyDeclared gives the calls of what is declared their meaning, where nothing that
// was read has one.
func (p *Table) applyDeclared() {
	p.eachDeclared(func(n *ir.Node) {
		t := p.calls.Resolve(n)
		if overridden(n) || n.Dynamic != nil && n.Static == "" && len(p.calls.FuncsFrom(n.Dynamic, "")) == 0 ||
			n.Iface != "" && len(t.Symbols) == 0 && t.Entry == nil {
			n.Effects = declaredEffects(n)
		}
	})
}

// applyUnreached does so where what was read does not do what is declared; it reports
// whether there was any.
func (p *Table) applyUnreached() (any bool) {
	p.eachDeclared(func(n *ir.Node) {
		t := p.calls.Resolve(n)
		reach := ir.Kinds(0)
		for _, s := range t.Symbols {
			reach |= p.reach[s]
		}
		if t.Entry != nil {
			reach |= ir.KindOf(&ir.Effect{Kind: t.Entry.Kind})
		}
		effects := declaredEffects(n)
		for i := range effects {
			if ir.KindOf(&effects[i])&reach != 0 {
				return
			}
		}
		n.Effects, any = effects, true
	})
	return any
}

// eachDeclared visits the calls of what is declared that have no meaning yet.
func (p *Table) eachDeclared(visit func(*ir.Node)) {
	for _, s := range p.prog.Order {
		for _, n := range p.prog.Funcs[s].Nodes {
			if n != nil && len(n.Declared) > 0 && n.Entry == nil && len(n.Effects) == 0 {
				visit(n)
			}
		}
	}
}

// overridden: the comment wins over what was read. It stands on the function itself,
// or somebody says why nothing is lost.
func overridden(n *ir.Node) bool {
	return n.Static != "" || slices.ContainsFunc(n.Declared, func(d directive.Directive) bool {
		return d.Verb == directive.Notify && d.Reasoned
	})
}

// saidMixed: a comment says that the method does more than its name tells.
func saidMixed(n *ir.Node) bool {
	return slices.ContainsFunc(n.Declared, func(d directive.Directive) bool { return d.Verb == directive.Mixed })
}

// declaredEffects are what comments declare that a call does.
func declaredEffects(n *ir.Node) []ir.Effect {
	var out []ir.Effect
	for _, d := range n.Declared {
		e := ir.Effect{Declared: true, Handle: declaredHandle(n, d), Autocommit: d.Autocommit, TxParam: catalog.NoArg, CtxParam: catalog.NoArg}
		if e.Handle != nil {
			e.Class = e.Handle.Class
		}
		switch d.Verb {
		case directive.Publish:
			e.Kind, e.Confirm = catalog.Publish, "sync"
		case directive.Outbox:
			e.Kind, e.Op = catalog.OutboxWrite, catalog.Insert
		case directive.Write:
			e.Kind, e.Op = catalog.Write, catalog.Save
			e.Table = n.Iface[strings.LastIndexByte(n.Iface, '.')+1:]
		case directive.Notify:
			e.Kind = catalog.Notify
		case directive.Tx:
			if e.Func = funcArg(n); e.Func == nil {
				continue
			}
			e.Kind = catalog.RunInTx
			takesTx(&e)
		default:
			continue
		}
		out = append(out, e)
	}
	return out
}

// declaredHandle is what a call goes through: the argument that the comment names, or
// what holds the callee.
func declaredHandle(n *ir.Node, d directive.Directive) *ir.Value {
	switch {
	case d.Handle != directive.Receiver:
		return n.Arg(d.Handle)
	case n.Recv && len(n.Args) > 0:
		return n.Args[0]
	}
	return n.Dynamic
}

// Says is what comments on a function say by a verb, nil for nothing.
func Says(f *ir.Func, verb string) *directive.Directive {
	for i := range f.Declared {
		if f.Declared[i].Verb == verb {
			return &f.Declared[i]
		}
	}
	return nil
}

// DeclaredPolled reports whether a comment on a function, or on the one that a literal
// stands in, says that a poller finds what it stores in one of some tables. Where the
// whole module was read that tells, but for what somebody gives a reason for.
func (p *Table) DeclaredPolled(f *ir.Func, tables []string) bool {
	for ; f != nil; f = p.prog.Funcs[f.Parent] {
		if d := Says(f, directive.Polled); d != nil && (!p.prog.Whole || d.Reasoned) {
			return len(d.Tables) == 0 || slices.ContainsFunc(d.Tables, func(t string) bool { return slices.Contains(tables, t) })
		}
	}
	return false
}
