package handlers

import "github.com/deliverylint/deliverylint/internal/ir"

// Uncalled reports whether no program of the module runs a function: what main, the
// package-level values and what libraries offer to others name, directly or through
// functions and types that they name, doesn't come to it. A method counts as named if its
// type is, and implements an interface, the libraries' included, that has it.
func (p *Set) Uncalled(f *ir.Func) bool {
	_, handler := p.roots[f.Symbol]
	return p.calls.Dead(f, handler || f.Hook)
}
