package worker

import (
	"slices"
	"strings"
	"sync"

	"github.com/deliverylint/deliverylint/internal/base/crash"
	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/front/callgraph"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
)

// A Set holds the statements and workers of a program, which it finds on first use.
// It is safe for concurrent use.
type Set struct {
	prog    *ir.Program
	calls   *callgraph.Graph
	summary *summary.Table
	values  *valueflow.Resolver

	// Graph returns the calls, statements and sends of the program.
	Graph   func() *Graph
	workers func() *workerIndex

	calleeLists   memo.Map[*ir.Node, []*ir.Func]   // see Callees
	effectCalls   memo.Map[*ir.Func, []*ir.Node]   // see findEffectCalls
	labelled      memo.Map[*ir.Effect, *ir.Effect] // see withRole
	clientEffects memo.Map[ir.Call, []ir.Effect]   // see EffectsOf
	rowPassers    memo.Map[ir.Call, bool]          // see passesRows
	marks         memo.Map[tableID, Targets]       // see marksOf
	// A function has a worker for each of its queries. They share their paths, which may be many and long.
	sendPaths memo.Once[*ir.Func, []Query]
	markPaths memo.Once[tableBelow, []Query]
}

type tableBelow struct {
	table tableID
	f     *ir.Func
}

// Find returns the set of a linked program.
func Find(prog *ir.Program, calls *callgraph.Graph, effects *summary.Table, values *valueflow.Resolver) *Set {
	p := &Set{prog: prog, calls: calls, summary: effects, values: values}
	p.Graph, p.workers = sync.OnceValue(p.buildGraph), sync.OnceValue(p.findWorkers)
	return p
}

// Workers returns all workers in the order of their queries. The caller must not modify them.
func (set *Set) Workers() []*Worker { return set.workers().values }

// WorkersOn returns the workers whose table may be t.
func (set *Set) WorkersOn(t Table) []*Worker { return set.workers().find(t) }

// WorkersIn returns a worker for each table from which f takes rows. The caller must not modify them.
func (set *Set) WorkersIn(f *ir.Func) []*Worker { return set.workers().in[f] }

// A Worker is a function that takes rows from a table. It has a query, its work, and the writes
// after which the query may no longer select a row. The paths of all three start in Func.
type Worker struct {
	Func  *ir.Func
	Table Table
	Reads []Statement
	// Sends returns the publishes and external calls. It is empty if the rows are
	// processed in some other way.
	Sends func() []Query
	// Marks returns the updates and deletes of the table.
	Marks func() []Statement

	// Work and Handoff are set only for the relay of an outbox that has no sends. Work is the call
	// whose result decides how the rows are marked, if any. Otherwise Handoff stands in for a send.
	Work    ir.Call
	Handoff []Query

	// HasPublish, HasSend and HasMark report whether Func has such a call. The last two are
	// false if it only drives another worker.
	HasPublish, HasSend, HasMark bool

	// These are set for a relay. DrainsTable reports whether the name or the use of its table shows it to
	// be one, and TracksDelivery whether its bookkeeping does.
	DrainsTable, TracksDelivery bool
}

// SendsMessages reports whether each row stands for a message, so that its send is not optional.
func (w *Worker) SendsMessages() bool { return w.TracksDelivery || w.Table.HoldsMessages() }

// Deliveries returns the calls by which the rows are passed on. Dead letters do not count.
func (w *Worker) Deliveries() []Query {
	return slices.DeleteFunc(slices.Concat(w.Sends(), w.Handoff), func(q Query) bool { return cfg.OnErrorPath(q.Path) })
}

// A workerIndex holds the workers by table and by function.
type workerIndex struct {
	tableIndex[*Worker]
	in map[*ir.Func][]*Worker
}

// findWorkers climbs the call graph from each read, up to the first function that both publishes
// and marks, and the loops around it. The climb from one read is bounded, nearest callers first.
func (set *Set) findWorkers() *workerIndex {
	g, out := set.Graph(), &workerIndex{in: map[*ir.Func][]*Worker{}}
	for read := range crash.Each(g.statements.values, func(read Statement) string { return read.Path[0].Func.Symbol }) {
		if !read.ReturnsRows() || read.Table.Name == "" && len(read.Tables()) == 0 {
			continue
		}
		m, seen, entered := set.marksOf(read.Table), map[*ir.Func]bool{}, 0
		isScan := read.Many || read.IsPoll()
		complete := func(f *ir.Func) bool { return m.In(f) && g.Publishes.In(f) }
		feeds := func(path []ir.Call) bool { return set.SuppliesRows(path) || (read.Effect.SkipLocked && runsOnce(path)) }
		for queue := [][]ir.Call{read.Path}; len(queue) > 0; queue = queue[1:] {
			path := queue[0]
			f := path[0].Func
			// Above a complete relay, only the loop that drives it is of interest.
			drives := len(path) > len(read.Path) && complete(path[1].Func)
			sends := !drives && g.sends.beside(path[0])
			// A mark counts if f adds something: a send, another call, or the statement that reads.
			marks := !drives && m.In(f) && (sends || m.beside(path[0]) || len(path) == len(read.Path))
			if sends || marks || isScan && feeds(path[1:]) {
				i := slices.IndexFunc(out.in[f], func(w *Worker) bool { return w.Table.HasNameOf(read.Table) })
				if i < 0 {
					i, out.in[f] = len(out.in[f]), append(out.in[f], set.NewWorker(f, read.Table))
					out.add(read.Table, out.in[f][i])
				}
				w := out.in[f][i]
				w.HasSend, w.HasMark = w.HasSend || sends, w.HasMark || marks
				w.Reads = append(w.Reads, Statement{Query{path, read.Effect, read.Library}, read.Table, read.Many})
			}
			if seen[f] || entered == limit.EffectSearch.Max() || (complete(f) && !feeds(path)) {
				continue
			}
			callers := g.Callers[f][:min(len(g.Callers[f]), limit.EffectSearch.Max()-entered)]
			seen[f], entered = true, entered+len(callers)
			for _, c := range callers {
				queue = append(queue, append([]ir.Call{c}, path...))
			}
		}
	}
	return out
}

// NewWorker returns f as a worker of the first table, without its reads. The writes of the other
// tables, such as one that holds a cursor, count as marks too.
func (set *Set) NewWorker(f *ir.Func, tables ...Table) *Worker {
	g := set.Graph()
	return &Worker{
		Func: f, Table: tables[0], HasPublish: g.Publishes.In(f),
		Sends: func() []Query {
			return memo.GetOnce(&set.sendPaths, f, func() []Query { return g.PathsFrom(f, g.sends) })
		},
		Marks: sync.OnceValue(func() (marks []Statement) {
			for _, t := range tables {
				find := func() []Query { return g.pathsFrom(f, set.marksOf(t), limit.SharedMarks.Max()) }
				for _, q := range memo.GetOnce(&set.markPaths, tableBelow{cacheKey(t), f}, find) {
					marks = append(marks, Statement{Query: q, Table: t})
				}
			}
			return marks
		}),
	}
}

func cacheKey(t Table) tableID {
	return tableID{t.id().Name, t.Name, strings.Join(t.nameKeys(), " "), t.exact, t.IsOutbox, t.documents}
}

func (set *Set) marksOf(t Table) Targets {
	return memo.Get(&set.marks, cacheKey(t), func(tableID) Targets {
		var queries []Query
		for _, s := range set.StatementsOn(t, Statement.Changes) {
			queries = append(queries, s.Query)
		}
		return set.Graph().newTargets(queries)
	})
}

// A tableID is the comparable form of a [Table].
type tableID struct {
	given                      ir.TableName
	name, keys                 string
	exact, isOutbox, documents bool
}

// IsPoll reports whether s looks for waiting rows, as opposed to counting rows or loading given ones.
func (s Statement) IsPoll() bool {
	isGiven := func(c sqltext.Column) bool { return c.Op == "=" && !IsConstant(c) }
	sql := s.Effect.Statement
	takesOne := sql != nil && !s.Effect.OnlyCounts() && !slices.ContainsFunc(sql.Compared, isGiven)
	if !s.ReturnsRows() {
		return false
	}
	return s.Effect.SkipLocked || (s.Many || takesOne) && !s.ComparesKey()
}

// RunsPerRow reports whether a loop makes the call c for each row of read, which starts in the same
// function. A receive loop does not count, because no later delivery reads the row again.
func (set *Set) RunsPerRow(read Statement, c ir.Call) bool {
	f := c.Func
	return c.Node.InLoop && slices.ContainsFunc(f.Blocks[f.BlockOf(c.Node)].Loops, func(head int) bool {
		isInside := func(n *ir.Node) bool { return n.InLoop && cfg.InLoop(f, f.BlockOf(n), head) }
		switch {
		case f.Any(func(n *ir.Node) bool { return isInside(n) && set.Reaches(ir.Receives)(n) }):
			return false
		case isInside(read.Path[0].Node): // each iteration claims the next row
			return read.Effect.SkipLocked && runsOnce(read.Path[1:])
		}
		return read.Many && set.SuppliesRows(read.Path[1:])
	})
}

// SuppliesRows reports whether the caller of the first function of path gets the rows that
// the last call reads. Each function in between must hand them back or be a mere wrapper.
// One that publishes works on the rows itself.
func (set *Set) SuppliesRows(path []ir.Call) bool {
	for i, c := range path {
		if set.summary.Reach(c.Func.Symbol).Has(ir.Publishes) || i+1 < len(path) && !set.passesRows(c) {
			return false
		}
	}
	return true
}

// passesRows reports whether the caller of the function of c gets the rows that c reads.
func (set *Set) passesRows(c ir.Call) bool {
	return memo.Get(&set.rowPassers, c, func(c ir.Call) bool { return set.IsWrapper(c) || handsBack(c) })
}

// runsOnce reports whether no call of path is in a loop or starts a goroutine, so that a
// loop around the first function is the one that repeats the last call.
func runsOnce(path []ir.Call) bool {
	return !slices.ContainsFunc(path, func(c ir.Call) bool { return c.Node.InLoop || c.Node.StartsGoroutine() })
}

// handsBack reports whether the output of c leaves its function in a result, or through a
// parameter or captured variable.
func handsBack(c ir.Call) bool {
	isOutput := func(r ir.LineageRef) bool {
		if r.Kind == ir.RefCapture {
			return c.Node.UsesClosure(c.Func.Closures[r.Index].Symbol)
		}
		return r.Index == c.Node.ID && (r.Kind == ir.RefCall || r.Kind == ir.RefMutation)
	}
	for i, o := range slices.Concat(c.Func.ResultLineage, c.Func.ParamWrites, c.Func.FreeWrites) {
		isError := i == c.Func.ErrResult && i < len(c.Func.ResultLineage)
		if o != nil && !isError && slices.ContainsFunc(o.Flatten().Refs, isOutput) {
			return true
		}
	}
	return false
}

// IsWrapper reports whether c is the only call of its function that has an effect.
func (set *Set) IsWrapper(c ir.Call) bool {
	hasEffects := set.Reaches(ir.Reads | ir.Writes | ir.WritesOutbox | ir.Publishes | ir.CallsExternal)
	return !c.Func.Any(func(n *ir.Node) bool { return n != c.Node && hasEffects(n) })
}
