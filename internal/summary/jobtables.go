package summary

import (
	"strings"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/lower"
)

// OwnJobs stands for the broker of a queue that the program keeps in a table of its own.
const OwnJobs = "jobs"

// markJobTables finds the tables that are queues of jobs: by their names, and because some
// statement takes a row of them that nobody else holds. A row that is inserted there, or in
// what belongs to such a table (task_dependencies), asks for work, as a message does.
func (p *Table) markJobTables() {
	note := func(e *ir.Effect) {
		if word := heuristic.JobWord(e.Table); word != "" && e.SkipLocked {
			p.jobs[word] = true
		}
	}
	p.EachEffect(note)
	for _, f := range p.prog.Funcs { // and what is given to functions that run statements
		for _, n := range f.Nodes {
			if n == nil || n.Entry != nil || f.Test {
				continue
			}
			for _, a := range n.Args {
				if a != nil && a.Kind == ir.ValueText && strings.Contains(strings.ToUpper(a.Name), "SKIP LOCKED") {
					es := lower.Given(n, &ir.Effect{}, a.Name)
					for i := range es {
						note(&es[i])
					}
				}
			}
		}
	}
	if len(p.jobs) > 0 {
		p.EachEffect(p.Enqueues)
	}
}

// Enqueues turns a row that is inserted in a table of jobs into one that asks for work.
func (p *Table) Enqueues(e *ir.Effect) {
	if e.Kind == catalog.Write && e.Op == catalog.Insert && p.KeepsJobs(e.Table) {
		e.Kind, e.Broker = catalog.OutboxWrite, OwnJobs
	}
}

// KeepsJobs reports whether a table is a queue of jobs, or belongs to one.
func (p *Table) KeepsJobs(table string) bool { return p.jobs[heuristic.JobWord(table)] }

func (p *Table) EachEffect(visit func(*ir.Effect)) {
	for _, f := range p.prog.Funcs {
		if f.Test {
			continue
		}
		for _, n := range f.Nodes {
			if n == nil || n.Kind > ir.NodeDefer {
				continue
			}
			for i := range n.Effects {
				visit(&n.Effects[i])
			}
		}
	}
}
