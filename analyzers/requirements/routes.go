package requirements

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// A StatusRoute is an HTTP endpoint that stores a state from its request, and is not known to be a
// handler. Only the user knows whether it is sent reports, which can arrive late, or commands.
type StatusRoute struct {
	// Function is the name by which the settings can declare it, or "" for a function literal.
	Function string
	// Title is its method and path if those are known, and otherwise its name.
	Title string
	// Columns are the states that it stores, as requirements.
	Columns []catalog.Requirement
}

// statusRoutes returns the status routes, sorted by title.
func (c *checker) statusRoutes() (routes []StatusRoute) {
	index := map[*ir.Func]int{}
	for _, w := range c.writes {
		endpoint, columns := c.requestedStates(w)
		if len(columns) == 0 {
			continue
		}
		if _, ok := index[endpoint]; !ok {
			index[endpoint], routes = len(routes), append(routes, c.describeRoute(endpoint))
		}
		route := &routes[index[endpoint]]
		for _, column := range columns {
			if !slices.Contains(route.Columns, column) {
				route.Columns = append(route.Columns, column)
			}
		}
	}
	slices.SortStableFunc(routes, func(a, b StatusRoute) int { return strings.Compare(a.Title, b.Title) })
	return routes
}

// requestedStates returns the endpoint that makes the write w, and the states that w copies from its request.
func (c *checker) requestedStates(w *write) (endpoint *ir.Func, columns []catalog.Requirement) {
	o, table := w.update().overwrite, cmp.Or(w.tables...)
	if o == nil || table == "" || w.chain.Handler.Symbol != "" {
		return nil, nil
	}
	for level, at := range w.data.Path {
		request, _ := c.Handlers.RequestParams(at.Func)
		if len(request) == 0 || at.Func.Synthetic {
			continue
		}
		isRequest := func(param ir.LineageRef) bool { return slices.Contains(request, param.Index) }
		for _, set := range o.Sets {
			isState := heuristic.StateColumn.Matches(set.Name) && !strings.Contains(set.Name, ".")
			if !isState || set.From == ir.FromConst {
				continue
			}
			if inputs := w.data.Tracer.InputsAt(w.data.Path[level:], o.ValueOf(set.Name)); slices.ContainsFunc(inputs.Params, isRequest) {
				columns = append(columns, catalog.Requirement{Kind: catalog.GuardedColumn, Table: c.sqlName(table), Column: columnName(set.Name)})
			}
		}
		return at.Func, columns
	}
	return nil, nil
}

func (c *checker) describeRoute(endpoint *ir.Func) StatusRoute {
	declared := c.IR.Outermost(endpoint)
	out := StatusRoute{Title: declared.Name}
	if _, route := c.Handlers.RequestParams(endpoint); route != nil {
		out.Title = ir.JoinNonEmpty(strings.Join(route.Methods, ","), route.Path, " ")
	}
	if c.Handlers.IsDeclarable(endpoint) {
		out.Function = declared.Symbol
	}
	return out
}
