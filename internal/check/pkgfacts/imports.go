package pkgfacts

import (
	"github.com/deliverylint/deliverylint/internal/front/callgraph"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/directive"
)

// importIndex indexes the summaries of all dependencies of a package.
type importIndex struct {
	// owner maps a symbol to the summary that holds its graph. The generic map finds a
	// generic function by its symbol without type arguments.
	owner       map[string]*packageSummary
	generic     map[string]string
	types       []*methodSet
	known       map[string]bool // the names of types
	live        map[string]bool
	ifaces      map[string]*ifaceSet
	flows       callgraph.Inflows
	channels    []string
	annotations map[string][]directive.Directive
}

// newImportIndex indexes the summaries in s.
func newImportIndex(s *Fact) *importIndex {
	out := &importIndex{
		owner: map[string]*packageSummary{}, generic: map[string]string{}, known: map[string]bool{}, live: map[string]bool{},
		ifaces: map[string]*ifaceSet{}, flows: callgraph.Inflows{}, annotations: map[string][]directive.Directive{},
	}
	for _, t := range s.packages {
		h := t.open()
		out.addGraphs(t, h)
		for i := range h.Types {
			if set := &h.Types[i]; !out.known[set.Name] {
				out.known[set.Name] = true
				out.types = append(out.types, set)
			}
		}
		for _, name := range h.Live {
			out.live[name] = true
		}
		for i := range h.Ifaces {
			out.ifaces[h.Ifaces[i].Name] = &h.Ifaces[i]
		}
		for _, f := range h.Flows {
			out.flows[f.Key] = append(out.flows[f.Key], f.Inflow)
		}
		out.channels = append(out.channels, h.Channels...)
		for _, d := range h.Annotations {
			out.annotations[d.Key] = d.Annotations
		}
	}
	return out
}

func (t *importIndex) addGraphs(from *packageSummary, h *summaryHeader) {
	for _, g := range h.Graphs {
		if t.owner[g.Symbol] == nil {
			t.owner[g.Symbol] = from
		}
		if bare := ir.WithoutTypeArgs(g.Symbol); bare != g.Symbol && t.generic[bare] == "" {
			t.generic[bare] = g.Symbol
		}
	}
}

// origin returns the symbol of the graph that stands for a function, or "". A missing
// instance falls back to its generic function.
func (t *importIndex) origin(symbol string) string {
	bare := ir.WithoutTypeArgs(symbol)
	switch {
	case t.owner[symbol] != nil:
		return symbol
	case bare == symbol:
		return ""
	case t.owner[bare] != nil:
		return bare
	}
	return t.generic[bare]
}

// graph decodes a function, or returns nil.
func (t *importIndex) graph(symbol string, cat *catalog.Catalog) *ir.Func {
	origin := t.origin(symbol)
	if origin == "" {
		return nil
	}
	f := t.owner[origin].graph(origin, cat)
	if f != nil {
		f.Symbol = symbol
	}
	return f
}
