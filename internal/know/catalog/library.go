package catalog

import (
	"iter"
	"slices"
	"strings"
)

// library is what one file says.
type library struct {
	library, broker   string
	modules, packages []string
	functions         []Entry
	types             []TypeEntry
	finalErrors       []FinalError
	clients           []*Client
	unindexed
}

// readLibrary reads a file of libraries/.
func readLibrary(file string, data []byte) (*library, error) {
	p := &problems{file: file}
	body := p.parseDocument(data)
	if len(p.errs) > 0 {
		return &library{}, p.err()
	}
	sections := p.mapping(body, "the file")
	lib := &library{}
	p.readHead(lib, sections)
	for _, v := range sections {
		switch v.key {
		case "library", "modules", "packages", "broker":
		case "types":
			p.readTypes(lib, v, parseLocalType)
		case "functions":
			p.readFunctions(lib, v, parseLocal)
		case "messages":
			p.readMessages(lib, v, parseLocalType)
		case "modes":
			p.readModes(lib, v)
		case "names":
			p.readNames(lib, v)
		case "clients":
			p.readClients(lib, v)
		case "errors":
			p.readFinalErrors(lib, v)
		case "handlers":
			p.readHandlers(lib, v)
		default:
			p.add(v.line, "unknown key %s", v.key)
		}
	}
	return lib, p.err()
}

// readHead reads what holds for the whole file.
func (p *problems) readHead(lib *library, sections []pair) {
	for _, key := range []string{"library", "modules", "packages"} {
		if _, ok := lookup(sections, key); !ok {
			p.add(1, "%s is missing", key)
		}
	}
	if v, ok := lookup(sections, "library"); ok {
		lib.library = p.text(v)
	}
	if v, ok := lookup(sections, "broker"); ok {
		lib.broker = p.text(v)
	}
	modules, _ := lookup(sections, "modules")
	lib.modules = p.texts(modules)
	if v, ok := lookup(sections, "packages"); ok {
		lib.packages = p.texts(v)
		p.checkPackages(lib, v)
	}
}

func (p *problems) checkPackages(lib *library, v pair) {
	if len(lib.packages) == 0 {
		p.add(v.line, "packages is empty")
	}
	for i, path := range lib.packages {
		if slices.Contains(lib.packages[:i], path) {
			p.add(v.line, "packages: %s stands twice", path)
		}
		if len(lib.modules) > 0 && !inside(lib.modules, path) {
			p.add(v.line, "packages: %s is in none of the modules", path)
		}
	}
}

func inside(modules []string, path string) bool {
	return slices.ContainsFunc(modules, func(m string) bool { return path == m || strings.HasPrefix(path, m+"/") })
}

// names turns a key of a section into a symbol, without a package in a library
// file, with one in a user's.
type names func(key string) (Symbol, error)

// symbolKeys yields the entries of a section whose keys are valid names.
func (p *problems) symbolKeys(section pair, name names) iter.Seq2[pair, Symbol] {
	return func(yield func(pair, Symbol) bool) {
		for _, key := range p.mapping(section.value, section.key) {
			if sym, err := name(key.key); err != nil {
				p.add(key.line, "%v", err)
			} else if !yield(key, sym) {
				return
			}
		}
	}
}

func (p *problems) readFunctions(lib *library, section pair, name names) {
	for key, sym := range p.symbolKeys(section, name) {
		props := p.mapping(key.value, key.key)
		if sym.Package != "" && slices.ContainsFunc(props, p.marksDeclaration) { // only the settings qualify names
			lib.declarations = append(lib.declarations, p.readDeclaration(key, sym, props))
			continue
		}
		p.readEntry(lib, key, props, sym)
	}
}

// packagesOf returns the packages in which a symbol holds: a qualified one only in its own.
func (lib *library) packagesOf(sym Symbol) []string {
	if sym.Package != "" {
		return []string{sym.Package}
	}
	return lib.packages
}

func (p *problems) readTypes(lib *library, section pair, name names) {
	for key, sym := range p.symbolKeys(section, name) {
		t := TypeEntry{Name: sym.Name, Broker: lib.broker, Library: lib.library, Source: p.source(key.line)}
		props := p.mapping(key.value, key.key)
		for _, t.Package = range readScoped(p, key.key, props, &t, typeFields, lib.packagesOf(sym)) {
			lib.types = append(lib.types, t)
		}
		if _, ok := lookup(props, "class"); !ok {
			p.add(key.line, "%s: class is missing (one of %s)", key.key, strings.Join(classes(), ", "))
		}
	}
}

func (p *problems) readHandlers(lib *library, section pair) {
	for _, item := range p.items(section) {
		h := HandlerType{Broker: lib.broker, Source: p.source(item.line)}
		before := len(p.errs)
		packages := readScoped(p, "a handler", p.mapping(item.value, "a handler"), &h, handlerFields, lib.packages)
		p.checkHandler(h, item.line, packages)
		if len(p.errs) == before {
			lib.handlers = append(lib.handlers, spread(h, packages)...)
		}
	}
}
