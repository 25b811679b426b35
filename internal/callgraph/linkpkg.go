package callgraph

import "github.com/deliverylint/deliverylint/internal/catalog"

// HandlerTypes are the handler types of the libraries that the program knows.
func (p *Linker) HandlerTypes() []catalog.HandlerType {
	known := map[string]bool{}
	for _, sp := range p.lowerer.SSA.AllPackages() {
		known[sp.Pkg.Path()] = true
	}
	return p.lowerer.Catalog.HandlersOf(func(path string) bool { return known[path] })
}
