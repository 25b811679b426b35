package recovery

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/limit"
)

// findSweepers finds timer-driven loops that read many rows and pass each to code
// that handlers also run. Such a loop does the work of a lost message. Its row
// filter is not compared with the write.
func (p *Index) findSweepers() {
	for _, s := range p.prog.IR.Order {
		f := p.prog.IR.Funcs[s]
		if f.Test || p.prog.Handlers.Reaches(s) || !p.prog.Summary.Reach(s).Has(ir.Reads) || p.prog.Summary.Reach(s)&(ir.Writes|ir.Transacts) == 0 {
			continue
		}
		for _, head := range loopHeads(f) {
			p.findSweeperAt(f, head)
		}
	}
}

func (p *Index) findSweeperAt(f *ir.Func, head int) {
	inside, before := splitCallsByLoop(f, head)
	for _, n := range before {
		reads := p.matchingTables([]*ir.Node{n}, readsManyRows)
		if len(reads) == 0 || !p.IsPeriodic(f.Symbol) {
			continue
		}
		for _, t := range p.calleeResultTypes(n) {
			if slices.ContainsFunc(inside, func(m *ir.Node) bool { return hasArgOfType(m, t) && p.reachesHandlerCode(m, t) }) {
				p.recordSwept(reads, t)
			}
		}
	}
}

func (p *Index) recordSwept(tables map[string]bool, rowType string) {
	for t := range tables {
		if p.swept[t] == nil {
			p.swept[t] = map[string]bool{}
		}
		p.swept[t][rowType] = true
	}
}

// calleeResultTypes returns the distinct result types of the callees of n.
func (p *Index) calleeResultTypes(n *ir.Node) []string {
	var out []string
	for _, s := range p.prog.Calls.Resolve(n).Symbols {
		for _, t := range p.prog.IR.Funcs[s].Results {
			if t != "" && !slices.Contains(out, t) {
				out = append(out, t)
			}
		}
	}
	return out
}

// hasArgOfType reports whether n has a non-receiver argument of type rowType.
func hasArgOfType(n *ir.Node, rowType string) bool {
	for i, a := range n.Args {
		if (i > 0 || !n.Recv) && a != nil && a.Class == "" && a.Type == rowType {
			return true
		}
	}
	return false
}

// reachesHandlerCode reports whether n reaches a function that takes a rowType,
// changes state and is also run by handlers.
func (p *Index) reachesHandlerCode(n *ir.Node, rowType string) bool {
	found := false
	p.visitCallees([]*ir.Node{n}, func(f *ir.Func) bool {
		if found || p.prog.Summary.Reach(f.Symbol)&(ir.Writes|ir.Transacts) == 0 {
			return false
		}
		if p.prog.Handlers.Reaches(f.Symbol) {
			found = hasRecordParam(f, rowType)
			return false
		}
		return true
	})
	return found
}

// visitCallees visits the transitive callees of nodes breadth-first.
// It descends into a function only if visit returns true.
func (p *Index) visitCallees(nodes []*ir.Node, visit func(*ir.Func) bool) {
	seen := map[string]bool{}
	for depth := limit.SweeperDepth.Max(); len(nodes) > 0; depth-- {
		var next []*ir.Node
		for _, n := range nodes {
			if n == nil || n.Kind > ir.NodeDefer || n.Entry != nil {
				continue
			}
			for _, s := range p.prog.Calls.Resolve(n).Symbols {
				if !seen[s] && !p.prog.IR.Limits.Exhausted(limit.SweeperDepth, depth, s) {
					seen[s] = true
					if visit(p.prog.IR.Funcs[s]) {
						next = append(next, p.prog.IR.Funcs[s].Nodes...)
					}
				}
			}
		}
		nodes = next
	}
}

// hasRecordParam reports whether f has a struct parameter of type rowType. Scalar
// IDs are too common to identify a row.
func hasRecordParam(f *ir.Func, rowType string) bool {
	for i, q := range f.Params {
		if q.Type == rowType && q.Record && q.Class == "" && (i > 0 || !f.Method) {
			return true
		}
	}
	return false
}

// IsPeriodic reports whether a loop in the function or in its callers waits on a
// timer.
func (p *Index) IsPeriodic(symbol string) bool {
	return p.hasTimerLoop(symbol, limit.TimerDepth.Max(), map[string]bool{})
}

func (p *Index) hasTimerLoop(symbol string, depth int, seen map[string]bool) bool {
	f := p.prog.IR.Funcs[symbol]
	if f == nil || seen[symbol] || p.prog.IR.Limits.Exhausted(limit.TimerDepth, depth, symbol) {
		return false
	}
	seen[symbol] = true
	if slices.ContainsFunc(f.Nodes, func(n *ir.Node) bool { return n != nil && n.WaitsOnTimer && n.InLoop }) {
		return true
	}
	return slices.ContainsFunc(p.prog.Calls.Callers(symbol), func(c string) bool { return p.hasTimerLoop(c, depth-1, seen) })
}

// IsSwept reports whether calls or their callees write a table whose rows a sweeper
// processes as one of the given types.
func (p *Index) IsSwept(calls []*ir.Node, types []string) bool {
	tables := map[string]bool{}
	for table, rows := range p.swept {
		if slices.ContainsFunc(types, func(t string) bool { return rows[t] }) {
			tables[table] = true
		}
	}
	if len(tables) == 0 {
		return false
	}
	found := writesAnyTable(calls, tables)
	p.visitCallees(calls, func(f *ir.Func) bool {
		found = found || p.prog.Summary.Reach(f.Symbol).Has(ir.Writes) && writesAnyTable(f.Nodes, tables)
		return !found && p.prog.Summary.Reach(f.Symbol).Has(ir.Writes)
	})
	return found
}

// writesAnyTable reports whether one of the calls inserts into or updates one of the tables.
func writesAnyTable(nodes []*ir.Node, tables map[string]bool) bool {
	for _, n := range nodes {
		if n == nil {
			continue
		}
		for i := range n.Effects {
			e := &n.Effects[i]
			if e.Kind == catalog.Write && e.Op != catalog.Delete && slices.ContainsFunc(e.TableNames(), func(t string) bool { return tables[t] }) {
				return true
			}
		}
	}
	return false
}
