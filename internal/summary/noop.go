package summary

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/callgraph"
	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
)

// withoutStandIns takes implementations that only stand in for others out of what calls
// through an interface may reach, and reports whether there were any: a store in
// memory, a publisher that prints. They are told by their name, and by reaching nothing
// where another implementation of the interface reaches something. With them a
// path would store its row in one implementation and find it missing in the other.
func (p *Table) withoutStandIns(linker *callgraph.Linker) bool {
	does := p.doers()
	found := false
	for key, symbols := range p.calls.AllImplementations() {
		iface := key[:strings.LastIndexByte(key, '.')]
		kept := slices.DeleteFunc(slices.Clone(symbols), func(s string) bool {
			t := Receiver(s)
			return heuristic.IsStandIn(t) && !does[iface][t] && len(does[iface]) > 0
		})
		if len(kept) > 0 && len(kept) < len(symbols) {
			linker.SetImplementations(key, kept)
			found = true
		}
	}
	return found
}

// doers are, by interface, the implementers of which some method reaches a library.
func (p *Table) doers() map[string]map[string]bool {
	does := map[string]map[string]bool{}
	for key, symbols := range p.calls.AllImplementations() {
		iface := key[:strings.LastIndexByte(key, '.')]
		for _, s := range symbols {
			if p.reach[s]&^(ir.CallsParam|ir.Remembering|ir.Storing) == 0 {
				continue
			}
			if does[iface] == nil {
				does[iface] = map[string]bool{}
			}
			does[iface][Receiver(s)] = true
		}
	}
	return does
}

// Receiver is the type of a method's symbol, with its package; "" for a function.
func Receiver(symbol string) string {
	t, _, ok := strings.Cut(strings.TrimPrefix(symbol, "("), ").")
	if !ok {
		return ""
	}
	return strings.TrimPrefix(t, "*")
}

// StandsIn: by its name, a method's type keeps or does nothing that outlives the process.
func StandsIn(f *ir.Func) bool {
	t := Receiver(f.Symbol)
	return t != "" && heuristic.IsStandIn(t)
}
