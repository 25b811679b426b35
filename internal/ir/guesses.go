package ir

import (
	"cmp"
	"strings"

	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file says which guesses from names make a finding doubtful.
//
// In a small service, an interface Bus without an implementation usually stands for its broker. A large
// product has many functions with such names, and few of them do what the names suggest. So a guess is
// trusted only if the settings confirm it. Either way it keeps its effect, which may excuse other code.

// IsGuess reports whether e was inferred from names, or from the API of an unknown library.
func (e *Effect) IsGuess() bool { return e.ByName || e.Inferred }

// DistrustsCall reports whether the effect of a call is a guess that the settings do not confirm.
func (p *Program) DistrustsCall(at Call) bool {
	return at.Node.HasEffect((*Effect).IsGuess) && !p.Catalog.Confirms(at.CalleeSymbol())
}

// CalleeSymbol returns the name by which the settings refer to the function, method or field that c calls.
// If that has none, as a parameter does, it returns the name of the calling function.
func (c Call) CalleeSymbol() catalog.Symbol {
	n := c.Node
	name := cmp.Or(n.Static, n.Dynamic.FieldKey())
	if n.Iface != "" {
		name = "(" + n.Iface + ")." + n.Method
	}
	return cmp.Or(SettingsSymbol(name), c.Func.DeclaredSymbol())
}

// DeclaredSymbol returns the name by which the settings refer to the declaration that contains f.
func (f *Func) DeclaredSymbol() catalog.Symbol {
	name, _, _ := strings.Cut(f.Symbol, "#") // the number of an init function
	return cmp.Or(SettingsSymbol(name), catalog.Symbol{Package: f.Package, Name: "init"})
}

// SettingsSymbol returns the declaration that has the given name in the IR, or the zero Symbol.
func SettingsSymbol(name string) catalog.Symbol {
	symbol, _ := catalog.ParseSymbol(WithoutTypeArgs(DeclaredName(name)))
	return symbol
}
