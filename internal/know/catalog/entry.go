package catalog

import (
	"slices"
	"strings"

	"github.com/goccy/go-yaml/ast"
)

// readEntry adds one function to lib for each of its packages, unless it has a mistake.
func (p *problems) readEntry(lib *library, key pair, props []pair, sym Symbol) {
	before := len(p.errs)
	e := NewEntry(sym)
	e.Broker, e.Library, e.Source = lib.broker, lib.library, p.source(key.line)
	e.Declared = sym.Package != ""
	if e.Kind = p.kindOf(key, props); e.Kind == "" {
		return
	}
	p.setHandle(&e, props)
	packages := p.setProps(&e, key, props, lib.packagesOf(sym))
	p.checkNeeded(key, props, e)
	if len(p.errs) == before {
		for _, e.Symbol.Package = range packages {
			lib.functions = append(lib.functions, e)
		}
	}
}

// NewEntry is an entry of a symbol that says nothing yet: it names no argument.
func NewEntry(sym Symbol) Entry {
	return Entry{
		Symbol: sym, SQL: NoArg, Entity: NoArg, Func: NoArg, Topic: NoArg, Key: NoArg, Payload: NoArg,
		Text: NoArg, Expires: NoArg, Requeue: NoArg, TxParam: NoArg, CtxParam: NoArg, Handle: Place{Arg: NoArg},
	}
}

func (p *problems) kindOf(key pair, props []pair) Kind {
	if v, ok := lookup(props, "kind"); ok {
		return Kind(p.oneOf(v, kinds...))
	}
	p.add(key.line, "%s: kind is missing (one of %s)", key.key, strings.Join(kinds, ", "))
	return ""
}

// setHandle sets what a method or function goes through when it doesn't say.
func (p *problems) setHandle(e *Entry, props []pair) {
	switch {
	case e.Kind == Ignore:
	case e.Symbol.Type != "":
		e.Handle.Arg = ReceiverArg
	case throughHandle(e.Kind):
		e.Handle.Arg = 0
	}
	e.ImpliesHandle = e.Declared && slices.Contains([]Kind{Write, Read, OutboxWrite}, e.Kind)
	if v, ok := lookup(props, "handle"); ok {
		e.Handle.Arg, e.ImpliesHandle = p.handle(v, e.Symbol.Type != ""), false
	}
}

func (p *problems) handle(v pair, method bool) int {
	if _, ok := v.value.(*ast.IntegerNode); ok {
		return p.index(v)
	}
	switch p.oneOf(v, "recv", "none") {
	case "recv":
		if !method {
			p.add(v.line, "handle: a function has no receiver")
		}
		return ReceiverArg
	}
	return NoArg
}

// setProps sets the properties that the entry gives and returns its packages.
func (p *problems) setProps(e *Entry, key pair, props []pair, packages []string) []string {
	allowed := keysOf(e.Kind)
	for _, v := range props {
		switch {
		case v.key == "kind":
		case v.key == "only" || v.key == "except":
			packages = p.restrict(v, packages)
		case !slices.Contains(allowed, v.key):
			p.addStray(key, v, e.Kind, allowed)
		default:
			if f, ok := find(entryFields, v.key); ok {
				f.put(p, e, v)
			}
		}
	}
	if e.Kind == Publish && e.Confirm == "" {
		e.Confirm = "sync"
	}
	return packages
}

// addStray tells of a key that a kind doesn't take.
func (p *problems) addStray(key, v pair, kind Kind, allowed []string) {
	takes := "it takes no more keys"
	if len(allowed) > 0 {
		takes = "it takes " + strings.Join(allowed, ", ")
	}
	if _, ok := find(entryFields, v.key); !ok {
		p.add(v.line, "%s: unknown key %s (kind %s: %s)", key.key, v.key, kind, takes)
		return
	}
	p.add(v.line, "%s: %s makes no sense for kind %s (%s)", key.key, v.key, kind, takes)
}

// result reads the index of a result, or none where the handle itself is what
// the function begins or binds.
func (p *problems) result(v pair) int {
	if p.scalar(v) == "none" {
		return NoArg
	}
	return p.index(v)
}

// checkNeeded tells of missing keys and of one argument in two roles.
func (p *problems) checkNeeded(key pair, props []pair, e Entry) {
	for _, name := range neededBy(e.Kind) {
		if !slices.ContainsFunc(props, func(v pair) bool { return v.key == name }) {
			p.add(key.line, "%s: kind %s wants %s", key.key, e.Kind, name)
		}
	}
	if e.Text >= 0 && e.Clause == "" {
		p.add(key.line, "%s: text wants clause", key.key)
	}
	if e.Symbol.Name == anyMethod && e.Kind != Bind {
		p.add(key.line, "%s: only kind bind holds for any method", key.key)
	}
	for _, arg := range []struct {
		name string
		at   int
	}{{"sql", e.SQL}, {"func", e.Func}, {"topic", e.Topic}, {"entity", e.Entity}, {"text", e.Text}} {
		if arg.at >= 0 && arg.at == e.Handle.Arg && !e.ImpliesHandle {
			p.add(key.line, "%s: argument %d can't be both handle and %s", key.key, arg.at, arg.name)
		}
	}
	if e.SQL >= 0 && e.SQL == e.Func {
		p.add(key.line, "%s: argument %d can't be both sql and func", key.key, e.SQL)
	}
}

// restrict narrows packages by an only or except list.
func (p *problems) restrict(v pair, packages []string) []string {
	list := p.texts(v)
	if len(list) == 0 {
		p.add(v.line, "%s is empty", v.key)
	}
	for _, path := range list {
		if !slices.Contains(packages, path) {
			p.add(v.line, "%s: %s is not among the packages", v.key, path)
		}
	}
	return slices.DeleteFunc(slices.Clone(packages), func(path string) bool { return slices.Contains(list, path) != (v.key == "only") })
}
