package lower

import (
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/sqltext"
	"github.com/deliverylint/deliverylint/internal/ssax"
)

// Column is the field of an entity or map that a column is set from.
func Column(v *ir.Data, name string) *ir.Lineage { return v.Whole.Named(name) }

// data reads what a call is given.
func (b *builder) data(e *catalog.Entry, c *ssa.CallCommon) ir.Data {
	var v ir.Data
	switch e.Kind {
	case catalog.SQL:
		v.Params, v.Whole = b.params(c, e.SQL+1)
	case catalog.Write, catalog.Read, catalog.OutboxWrite:
		if e.Library == modelLibrary {
			b.modelData(c, &v)
			return v
		}
		if e.Op == catalog.Index {
			b.indexed(e, c, &v)
			return v
		}
		if x := ssaArg(c, e.Entity); x != nil && e.Entity >= 0 {
			v.Whole = b.lineage(x)
			_, v.Many = x.Type().Underlying().(*types.Slice)
			v.Item = strings.HasPrefix(e.Library, "dynamodb") && (e.Op == catalog.Save || e.Op == catalog.Update)
		} else if e.Clause == "" {
			_, v.Whole = b.params(c, 0)
			v.Listed = true
		}
	default:
		return v
	}
	b.clauses(e, c, 8, &v)
	if x := b.model(c, 8); v.Listed && x != nil && !slices.ContainsFunc(v.Clauses, func(cl ir.Clause) bool { return cl.Kind == "set" }) {
		v.Whole, v.Listed = b.lineage(x), false
	}
	if e.Kind == catalog.Write {
		v.Clauses = append(b.expressions(e, c), v.Clauses...)
		v.Settled, v.Overwrites = b.conflict(c, 8)
		v.Clauses = append(v.Clauses, b.raises(c, 8)...)
		if x := ssaArg(c, e.Entity); e.Entity >= 0 && x != nil && e.Library == "mongo-driver" && e.Op == catalog.Update {
			v.Operators = b.operators(x)
		}
	}
	return v
}

// params are the arguments from an index on: one by one, and where they can't be
// told apart, together.
func (b *builder) params(c *ssa.CallCommon, from int) (list []*ir.Lineage, whole *ir.Lineage) {
	_, args := ssax.ReceiverAndArgs(c)
	if from > len(args) {
		return nil, nil
	}
	all := &ir.Lineage{}
	apart := true
	for i, a := range args[from:] {
		if c.Signature().Variadic() && from+i == len(args)-1 {
			elements, ok := ssax.ElementsOf(a)
			apart = apart && ok
			for _, x := range elements {
				list = append(list, b.lineage(x))
			}
			all.Add(b.lineage(a).Flat())
			continue
		}
		o := b.lineage(a)
		list = append(list, o)
		all.Add(o)
	}
	if !apart {
		list = nil
	}
	if all.Empty() {
		all = nil
	}
	return list, all
}

// clauses reads the fragments of a builder's chain, this call's first.
func (b *builder) clauses(e *catalog.Entry, c *ssa.CallCommon, depth int, v *ir.Data) {
	if depth == 0 {
		return
	}
	if text := ssaArg(c, e.Text); e.Clause != "" && e.Text >= 0 && text != nil {
		if only := columnNames(e, text); len(only) > 0 {
			v.Only = append(v.Only, only...)
		} else {
			v.Clauses = append(v.Clauses, b.clause(e, c, text)...)
		}
	}
	recv, _ := ssax.ReceiverAndArgs(c)
	if call := linkBefore(recv); call != nil {
		if above := b.entryOf(call.Common()); above != nil && !slices.Contains([]catalog.Kind{catalog.SQL, catalog.Begin}, above.Kind) {
			b.clauses(above, call.Common(), depth-1, v)
		}
	}
}

// clause is the fragment that a call is given; of a map of values (SetMap, goqu.Record) one for
// each.
func (b *builder) clause(e *catalog.Entry, c *ssa.CallCommon, text ssa.Value) []ir.Clause {
	params, _ := b.params(c, e.Text+1)
	if list, ok := ssax.ElementsOf(text); ok && len(list) > 0 { // First(&x, "id = ?", id)
		text, params = list[0], b.lineages(list[1:])
	}
	if list := b.namedValues(e.Clause, text); len(list) > 0 {
		return list
	}
	cl := ir.Clause{Kind: e.Clause, Params: params}
	for _, part := range b.text(text, textDepth) {
		cl.Text += part.Text
	}
	if cl.Text == "" {
		cl.Keys = b.keysOf(text)
	}
	return []ir.Clause{cl}
}

// model is the entity that an earlier call of a chain was given: Model(p).WherePK().
func (b *builder) model(c *ssa.CallCommon, depth int) ssa.Value {
	for ; depth > 0; depth-- {
		recv, _ := ssax.ReceiverAndArgs(c)
		call := linkBefore(recv)
		if call == nil {
			return nil
		}
		c = call.Common()
		e := b.entryOf(c)
		if e == nil {
			return nil
		}
		if m, ok := ssaArg(c, e.Entity).(*ssa.MakeInterface); ok && e.Entity >= 0 {
			if _, none := m.X.(*ssa.Const); !none { // (*Order)(nil) names the table alone
				return m
			}
		}
	}
	return nil
}

// columnNames are those of a list of columns that are to be written: Column("status", "seq").
func columnNames(e *catalog.Entry, text ssa.Value) []string {
	list, ok := ssax.ElementsOf(text)
	if !ok || e.Clause != "set" {
		return nil
	}
	var out []string
	for _, x := range list {
		if name := columnNamed(x); name != "" && !strings.Contains(name, "=") {
			out = append(out, name)
		}
	}
	return out
}

// This file follows the chains of calls by which libraries build statements.

// linkBefore is the call of a chain that a value is the result of; of a chain that is only
// sometimes longer, the longer one.
func linkBefore(v ssa.Value) *ssa.Call {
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

// readsModel is the call that ends a chain by reading into the model that an earlier one of it
// was given: NewSelect().Model(p).Where(...).Scan(ctx). Nil where it has a destination itself.
func (b *builder) readsModel(i ssa.CallInstruction, e *catalog.Entry) ssa.CallInstruction {
	link, ok := i.(*ssa.Call)
	if !ok || e.Kind != catalog.Bind || e.Entity < 0 {
		return nil
	}
	for range 8 {
		next := linkBehind(link)
		if next == nil {
			return nil
		}
		switch x := b.entryOf(next.Common()); {
		case x == nil:
			return nil
		case x.Kind == catalog.Read:
			if _, args := ssax.ReceiverAndArgs(next.Common()); len(args) > 1 {
				if list, ok := ssax.ElementsOf(args[1]); !ok || len(list) > 0 {
					return nil
				}
			}
			return next
		case x.Kind != catalog.Bind:
			return nil
		}
		link = next
	}
	return nil
}

// linkBehind is the call of a chain that is made on the result of another.
func linkBehind(c *ssa.Call) *ssa.Call {
	for _, r := range *c.Referrers() {
		if next, ok := r.(*ssa.Call); ok {
			if recv, _ := ssax.ReceiverAndArgs(next.Common()); recv == c {
				return next
			}
		}
	}
	return nil
}

// rawEffects are what a query does whose text an earlier call of the chain was given:
// session.Query(text, args...).Exec(), db.NewRaw(text, args...).Scan(ctx). nil where there is
// no such call, or its text is not known.
func (b *builder) rawEffects(base ir.Effect, e *catalog.Entry, c *ssa.CallCommon) []ir.Effect {
	call, given := b.rawQuery(c, 8)
	if call == nil {
		return nil
	}
	text := textArg(call, given.SQL)
	if text == nil {
		return nil
	}
	statements := sqltext.Parse(b.text(text, textDepth)...)
	base.Text = b.givenText(text)
	if len(statements) == 0 {
		if base.Text == nil {
			return nil
		}
		statements = []sqltext.Statement{{Verb: sqltext.VerbUnknown}}
	}
	if from := given.SQL + 1; e.Symbol.Type != "Stmt" {
		base.Data.Params, base.Data.Whole = b.params(call, from)
	} else { // a prepared statement is given its values when it runs
		if from = 0; len(c.Args) > 0 && IsContext(ssaArg(c, 0).Type()) {
			from = 1
		}
		base.Data.Params, base.Data.Whole = b.params(c, from)
	}
	base.Data.Listed = false
	var out []ir.Effect
	for i := range statements {
		x, s := base, &statements[i]
		if strings.HasPrefix(given.Library, "gocql") && s.Verb == sqltext.VerbInsert && s.Conflict == sqltext.ConflictNone {
			s.Conflict = sqltext.ConflictReplace // Cassandra's INSERT replaces the row
		}
		if s.Verb == sqltext.VerbUnknown {
			x.Statement = s
			out = append(out, x)
		} else if fromSQL(&x, s, e.Symbol.Name) {
			x.Conditional = x.Conditional || e.Op == catalog.Conditional
			out = append(out, x)
		}
	}
	return out
}

// rawQuery is the call of a chain that was given a statement's text.
func (b *builder) rawQuery(c *ssa.CallCommon, depth int) (*ssa.CallCommon, *catalog.Entry) {
	recv, _ := ssax.ReceiverAndArgs(c)
	for range 3 {
		x, ok := recv.(*ssa.Extract)
		if !ok {
			break
		}
		recv = x.Tuple
	}
	call, ok := recv.(*ssa.Call)
	if !ok || depth == 0 {
		return nil, nil
	}
	e := b.entryOf(call.Common())
	switch {
	case e == nil:
		return nil, nil
	case e.Kind == catalog.Bind && e.SQL >= 0:
		return call.Common(), e
	}
	return b.rawQuery(call.Common(), depth-1)
}
