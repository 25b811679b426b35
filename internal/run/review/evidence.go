package review

import (
	"fmt"
	"go/token"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check/explain"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// This file collects what a reader needs to answer a question without opening the code.

// Bounds on the length of a question. Its list of sites is always complete.
const (
	maxShownSites = 2 // sites with source
	maxShownCalls = 5 // calls on the way to and from one site, and statements of its guard
	maxHandlers   = 3
	maxWriters    = 4
)

func (r *Run) addEvidence(q *Question, list []*subject, src *Source) {
	var marks []mark
	for i, s := range list {
		r.addHandlers(q, s)
		if i >= maxShownSites {
			// A further site costs one line if its function is shown anyway.
			marks = append(marks, mark{pos: s.Site, note: fmt.Sprintf("site %d", i+1), optional: true})
			continue
		}
		guards := r.code().operations(r.code().evidencePaths(&s.Result))
		shown := slices.Concat(s.ops[:min(len(s.ops), maxShownCalls)], guards[:min(len(guards), maxShownCalls)])
		marks = append(marks, r.marks(s, i+1, shown)...)
		for _, o := range shown {
			r.addStatement(q, &o, src)
		}
		if o := s.mainOperation(); o != nil && o.object != "" && (q.Concern == Duplicate || q.Concern == Order) {
			r.addTable(q, o)
		}
	}
	q.Source = src.excerpts(marks)
}

func (r *Run) marks(s *subject, number int, shown []operation) []mark {
	marks := []mark{{pos: s.Site, end: s.End, note: fmt.Sprintf("site %d", number), wide: true}}
	for _, why := range s.Reasons {
		if why.Pos.IsValid() && why.Pos != s.Site {
			marks = append(marks, mark{pos: why.Pos, note: roleOf(why)})
		}
	}
	if s.finding != nil {
		for _, step := range s.finding.Flow {
			marks = append(marks, mark{pos: step.Pos})
		}
	}
	for _, pos := range s.Calls[:min(len(s.Calls), maxShownCalls)] {
		for _, call := range r.code().callsAt(pos) {
			m := mark{pos: pos, end: call.Node.Pos.End()}
			if call.Node.ErrResult && call.Node.ErrIgnored && s.Rule == rulename.EarlyAck {
				m.note = "the error is dropped"
			}
			marks = append(marks, m)
		}
	}
	for _, o := range shown {
		at := o.path.last().Node.Pos
		marks = append(marks, mark{pos: at.Start(), end: at.End(), note: o.String()})
	}
	return marks
}

func roleOf(why verdict.Reason) string {
	switch why.Code {
	case verdict.PossibleGuard, verdict.UnlockedGuard, verdict.DedupeName, verdict.GuardName:
		return "suspected guard"
	case verdict.ErrorIgnored:
		return "the error is dropped"
	case verdict.OptionalStep:
		return "can fail without a redelivery"
	}
	return why.ID()
}

func (r *Run) isInWebhook(s *subject) bool {
	return slices.ContainsFunc(s.Handlers, func(symbol string) bool {
		h, _ := r.Program.Handlers.HandlerFor(symbol)
		return h.Discovery == handlers.ByWebhook
	})
}

func (r *Run) addHandlers(q *Question, s *subject) {
	for _, symbol := range s.Handlers {
		f := r.Program.IR.Funcs[symbol]
		h, ok := r.Program.Handlers.HandlerFor(symbol)
		if !ok || f == nil || f.Synthetic || len(q.Handlers) == maxHandlers {
			continue
		}
		out := Handler{Name: explain.Title(r.Program.Program, f), Broker: h.Broker, Pos: f.Pos.Start(), Delivery: delivery(&h)}
		out.Topics = names(slicex.Map(r.Program.Handlers.Topics(symbol), ir.Text.Pattern))
		if !slices.ContainsFunc(q.Handlers, func(x Handler) bool { return x.Pos == out.Pos }) {
			q.Handlers = append(q.Handlers, out)
		}
	}
}

func (r *Run) addStatement(q *Question, o *operation, src *Source) {
	n := o.path.last().Node
	for i := range n.Effects {
		e := &n.Effects[i]
		if e.Statement == nil {
			continue
		}
		text, _ := r.code().tracer.Resolver().SQLText(o.path, e)
		if text == "" {
			text = src.constantSQL(n.Pos.Start())
		}
		statement := Statement{n.Pos.Start(), oneLine(text)}
		if text != "" && !slices.Contains(q.Statements, statement) {
			q.Statements = append(q.Statements, statement)
		}
	}
}

func (r *Run) addTable(q *Question, o *operation) {
	if slices.ContainsFunc(q.Tables, func(t Table) bool { return t.Name == o.object }) {
		return
	}
	t := Table{Name: o.object, UniqueKeys: r.uniqueKeys(o)}
	if q.Concern == Order {
		t.Writers = r.otherWriters(o)
	}
	q.Tables = append(q.Tables, t)
}

// uniqueKeys returns the keys of o's table from the migrations or the entity's tags.
func (r *Run) uniqueKeys(o *operation) [][]string {
	table := r.Program.Store.Definition(ir.TableNamed(o.object))
	if table == nil {
		table = r.Program.Store.Resolve(ir.TableLike(o.object)).Definition
	}
	if table != nil {
		return append([][]string{}, table.Keys...)
	}
	for _, e := range o.path.last().Node.Effects {
		if e.Entity != nil && len(e.Entity.Keys) > 0 {
			return e.Entity.Keys
		}
	}
	return nil
}

// otherWriters returns the updates elsewhere that set one of the columns of o.
func (r *Run) otherWriters(o *operation) []Writer {
	var out []Writer
	seen := map[token.Position]bool{o.path.last().Node.Pos.Start(): true}
	for f := range r.Program.IR.All() {
		if f.Synthetic {
			continue
		}
		for n := range f.Calls() {
			for i := range n.Effects {
				e := &n.Effects[i]
				if e.Kind != catalog.Write || !catalog.SameName(e.Shown(e.Table), o.object) || seen[n.Pos.Start()] || !overwrites(e, o.sets) {
					continue
				}
				seen[n.Pos.Start()] = true
				other := operation{object: e.Shown(e.Table)}
				describeWrite(&other, e)
				if out = append(out, Writer{n.Pos.Start(), ir.DeclaredName(f.Name), other.String()}); len(out) == maxWriters {
					return out
				}
			}
		}
	}
	return out
}

// overwrites reports whether e may replace one of the columns, or any if there are none.
func overwrites(e *ir.Effect, columns []string) bool {
	if e.Op == catalog.Insert || e.Op == catalog.Delete {
		return false
	}
	set, _ := e.Columns()
	return len(set) == 0 || len(columns) == 0 || slices.ContainsFunc(set, func(name string) bool {
		return slices.ContainsFunc(columns, func(column string) bool { return store.SameColumn(name, column) })
	})
}
