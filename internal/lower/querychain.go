package lower

import (
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/limit"
	"github.com/deliverylint/deliverylint/internal/sqltext"
	"github.com/deliverylint/deliverylint/internal/ssax"
)

// A queryReader describes the table, clauses and operands of a database call, from
// its SQL text or from the query-builder calls that precede it.
type queryReader struct {
	*funcIndex
	texts *textEvaluator
	deps  *lineageBuilder
}

// operands describes the values that c passes to a read, write or statement.
func (q *queryReader) operands(e *catalog.Entry, c *ssa.CallCommon) ir.Operands {
	var v ir.Operands
	switch e.Kind {
	case catalog.SQL:
		v.Params, v.Whole = q.params(c, e.SQL+1)
	case catalog.Write, catalog.Read, catalog.OutboxWrite:
		if e.Library == modelLibrary {
			q.modelOperands(c, &v)
			return v
		}
		if e.Op == catalog.Index {
			q.indexOperands(e, c, &v)
			return v
		}
		if x := argAt(c, e.Entity); x != nil && e.Entity >= 0 {
			v.Whole = q.deps.lineage(x)
			_, v.Many = x.Type().Underlying().(*types.Slice)
			v.InRequest = strings.HasPrefix(e.Library, "dynamodb") && (e.Op == catalog.Save || e.Op == catalog.Update)
		} else if e.Clause == "" {
			_, v.Whole = q.params(c, 0)
			v.FromArgs = true
		}
	default:
		return v
	}
	q.clauses(e, c, limit.QueryChain.Max(), &v)
	if x := q.model(c, limit.QueryChain); v.FromArgs && x != nil && !slices.ContainsFunc(v.Clauses, func(cl ir.Clause) bool { return cl.Kind == "set" }) {
		v.Whole, v.FromArgs = q.deps.lineage(x), false
	}
	if e.Kind == catalog.Write {
		v.Clauses = append(q.expressions(e, c), v.Clauses...)
		v.OnConflict, v.Overwrites = q.conflictHandling(c, limit.QueryChain.Max())
		v.Clauses = append(v.Clauses, q.conflictExpressions(c, limit.QueryChain.Max())...)
		if x := argAt(c, e.Entity); e.Entity >= 0 && x != nil && e.Library == "mongo-driver" && e.Op == catalog.Update {
			v.Operators = q.operators(x)
		}
	}
	return v
}

// params returns the lineage of the arguments starting at index from, individually
// and as a union. The list is nil if the call forwards a slice.
func (q *queryReader) params(c *ssa.CallCommon, from int) (list []*ir.Lineage, whole *ir.Lineage) {
	_, args := ssax.ReceiverAndArgs(c)
	if from > len(args) {
		return nil, nil
	}
	all := &ir.Lineage{}
	listed := true
	for i, a := range args[from:] {
		if c.Signature().Variadic() && from+i == len(args)-1 {
			elements, ok := ssax.VariadicArgs(a)
			listed = listed && ok
			for _, x := range elements {
				list = append(list, q.deps.lineage(x))
			}
			all.Add(q.deps.lineage(a).Flatten())
			continue
		}
		o := q.deps.lineage(a)
		list = append(list, o)
		all.Add(o)
	}
	if !listed {
		list = nil
	}
	if all.IsEmpty() {
		all = nil
	}
	return list, all
}

// clauses adds the clauses of a query chain to v, starting with c and going
// backwards.
func (q *queryReader) clauses(e *catalog.Entry, c *ssa.CallCommon, depth int, v *ir.Operands) {
	if q.exhausted(limit.QueryChain, depth) {
		return
	}
	if text := argAt(c, e.Text); e.Clause != "" && e.Text >= 0 && text != nil {
		if only := columnNames(e, text); len(only) > 0 {
			v.Only = append(v.Only, only...)
		} else {
			v.Clauses = append(v.Clauses, q.clause(e, c, text)...)
		}
	}
	recv, _ := ssax.ReceiverAndArgs(c)
	if call := prevInChain(recv); call != nil {
		if above := q.entries.of(call.Common()); above != nil && !slices.Contains([]catalog.Kind{catalog.SQL, catalog.Begin}, above.Kind) {
			q.clauses(above, call.Common(), depth-1, v)
		}
	}
}

// clause returns the clause that c adds, or one clause per entry if it takes a map
// of values.
func (q *queryReader) clause(e *catalog.Entry, c *ssa.CallCommon, text ssa.Value) []ir.Clause {
	params, _ := q.params(c, e.Text+1)
	if list, ok := ssax.VariadicArgs(text); ok && len(list) > 0 { // First(&x, "id = ?", id)
		text, params = list[0], q.deps.lineages(list[1:])
	}
	if list := q.mapAssignments(e.Clause, text); len(list) > 0 {
		return list
	}
	cl := ir.Clause{Kind: e.Clause, Params: params}
	for _, part := range q.texts.of(text) {
		cl.Text += part.Text
	}
	if cl.Text == "" {
		cl.Keys = q.keysOf(text)
	}
	return []ir.Clause{cl}
}

// model returns the entity passed to an earlier call of the chain, as in
// Model(p).WherePK(), or nil.
func (q *queryReader) model(c *ssa.CallCommon, length limit.Limit) ssa.Value {
	for depth := length.Max(); ; depth-- {
		recv, _ := ssax.ReceiverAndArgs(c)
		call := prevInChain(recv)
		if call == nil {
			return nil
		}
		c = call.Common()
		e := q.entries.of(c)
		if e == nil || q.exhausted(length, depth) {
			return nil
		}
		if m, ok := argAt(c, e.Entity).(*ssa.MakeInterface); ok && e.Entity >= 0 {
			if _, none := m.X.(*ssa.Const); !none { // (*Order)(nil) names the table alone
				return m
			}
		}
	}
}

// columnNames returns the columns that a call such as Column("status", "seq")
// selects for writing.
func columnNames(e *catalog.Entry, text ssa.Value) []string {
	list, ok := ssax.VariadicArgs(text)
	if !ok || e.Clause != "set" {
		return nil
	}
	var out []string
	for _, x := range list {
		if name := columnName(x); name != "" && !strings.Contains(name, "=") {
			out = append(out, name)
		}
	}
	return out
}

// prevInChain returns the call that produced v, or nil. If a chain is extended
// conditionally, it returns the end of the longer chain.
func prevInChain(v ssa.Value) *ssa.Call {
	if p, ok := v.(*ssa.Phi); ok {
		for _, e := range p.Edges {
			if c, ok := e.(*ssa.Call); ok {
				if recv, _ := ssax.ReceiverAndArgs(c.Common()); recv != nil && slices.Contains(p.Edges, recv) {
					return c
				}
			}
		}
		v = p.Edges[0]
	}
	c, _ := v.(*ssa.Call)
	return c
}

// readsModel returns the call that reads into the model passed to i, as Scan does
// in NewSelect().Model(p).Scan(ctx). It returns nil if there is none or that call
// has its own destination.
func (ix *funcIndex) readsModel(i ssa.CallInstruction, e *catalog.Entry) ssa.CallInstruction {
	link, ok := i.(*ssa.Call)
	if !ok || e.Kind != catalog.Bind || e.Entity < 0 {
		return nil
	}
	for depth := limit.QueryChain.Max(); ; depth-- {
		next := nextInChain(link)
		if next == nil || ix.exhausted(limit.QueryChain, depth) {
			return nil
		}
		switch x := ix.entries.of(next.Common()); {
		case x == nil:
			return nil
		case x.Kind == catalog.Read:
			if _, args := ssax.ReceiverAndArgs(next.Common()); len(args) > 1 {
				if list, ok := ssax.VariadicArgs(args[1]); !ok || len(list) > 0 {
					return nil
				}
			}
			return next
		case x.Kind != catalog.Bind:
			return nil
		}
		link = next
	}
}

// nextInChain returns the method call whose receiver is the result of c, or nil.
func nextInChain(c *ssa.Call) *ssa.Call {
	for _, r := range *c.Referrers() {
		if next, ok := r.(*ssa.Call); ok {
			if recv, _ := ssax.ReceiverAndArgs(next.Common()); recv == c {
				return next
			}
		}
	}
	return nil
}

// rawEffects returns the effects of a query whose text was passed to an earlier
// call of the chain, as in session.Query(text).Exec(). It returns nil if there is
// no such call or the text is unknown.
func (q *queryReader) rawEffects(base ir.Effect, e *catalog.Entry, c *ssa.CallCommon) []ir.Effect {
	call, textEntry := q.rawQuery(c, limit.QueryChain.Max())
	if call == nil {
		return nil
	}
	text := sqlArg(call, textEntry.SQL)
	if text == nil {
		return nil
	}
	statements := sqltext.Parse(q.texts.of(text)...)
	base.SQLParam = q.stringParam(text)
	if len(statements) == 0 {
		if base.SQLParam == nil {
			return nil
		}
		statements = []sqltext.Statement{{Verb: sqltext.VerbUnknown}}
	}
	if from := textEntry.SQL + 1; e.Symbol.Type != "Stmt" {
		base.Data.Params, base.Data.Whole = q.params(call, from)
	} else { // a prepared statement takes its arguments on execution
		if from = 0; len(c.Args) > 0 && IsContext(argAt(c, 0).Type()) {
			from = 1
		}
		base.Data.Params, base.Data.Whole = q.params(c, from)
	}
	base.Data.FromArgs = false
	var out []ir.Effect
	for i := range statements {
		x, s := base, &statements[i]
		if strings.HasPrefix(textEntry.Library, "gocql") && s.Verb == sqltext.VerbInsert && s.Conflict == sqltext.ConflictNone {
			s.Conflict = sqltext.ConflictReplace // Cassandra's INSERT replaces the row
		}
		if s.Verb == sqltext.VerbUnknown {
			x.Statement = s
			out = append(out, x)
		} else if applyStatement(&x, s, e.Symbol.Name) {
			x.Conditional = x.Conditional || e.Op == catalog.Conditional
			out = append(out, x)
		}
	}
	return out
}

// rawQuery returns the call in the chain of c that takes the SQL text, and its
// entry.
func (q *queryReader) rawQuery(c *ssa.CallCommon, depth int) (*ssa.CallCommon, *catalog.Entry) {
	recv, _ := ssax.ReceiverAndArgs(c)
	for {
		x, ok := recv.(*ssa.Extract)
		if !ok {
			break
		}
		recv = x.Tuple
	}
	call, ok := recv.(*ssa.Call)
	if !ok || q.exhausted(limit.QueryChain, depth) {
		return nil, nil
	}
	e := q.entries.of(call.Common())
	switch {
	case e == nil:
		return nil, nil
	case e.Kind == catalog.Bind && e.SQL >= 0:
		return call.Common(), e
	}
	return q.rawQuery(call.Common(), depth-1)
}
