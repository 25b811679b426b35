package lower

import (
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

// This file handles the libraries in which a statement is a value that any method may run:
//
//	bob.One(ctx, db, psql.Insert(im.Into("orders"), im.Returning("id")), mapper)
//	tx.Update(ctx, spanner.Statement{SQL: "INSERT INTO orders ..."})
//
// The name of the method says nothing about such a statement. The value shows whether it writes, but
// its columns and conditions are not read.

// prebuiltEffects returns the effect of l if that runs such a value, which is not known to be a SELECT.
// Otherwise it returns nil.
func (q *queryReader) prebuiltEffects(base ir.Effect, l link) []ir.Effect {
	statement := argAt(l.call, l.entry.Entity)
	if statement == nil {
		statement, _ = ssax.ReceiverAndArgs(l.call)
	}
	if statement == nil || !catalog.StatementTypes.Has(ssax.QualifiedName(statement.Type())) {
		return nil
	}
	if base.Kind == catalog.Read {
		switch q.kindOfPrebuilt(defs.Local(statement)) {
		case catalog.Read:
			return nil
		case catalog.Write:
			base.Kind = catalog.Write
		}
	}
	base.Op, base.Statement = "", &sqltext.Statement{Verb: sqltext.VerbUnknown}
	return []ir.Effect{base}
}

// kindOfPrebuilt returns Read or Write for a statement value, or "" if it may be either.
func (q *queryReader) kindOfPrebuilt(v defs.Value) catalog.Kind {
	// The type of a query of bob names its verb, as BaseQuery[*dialect.SelectQuery] does.
	if t := ssax.NamedOf(ssax.Unbox(q.concrete(v)).Type()); t != nil && t.TypeArgs().Len() > 0 {
		switch verb := ssax.TypeName(t.TypeArgs().At(0)); {
		case heuristic.SelectBuilder.Matches(verb):
			return catalog.Read
		case classify.OpByName(verb) != "":
			return catalog.Write
		}
		return ""
	}
	statements, isComplete := q.statementsIn(v)
	switch {
	case slices.ContainsFunc(statements, func(s sqltext.Statement) bool { return s.Writes }):
		return catalog.Write
	case !isComplete, slices.ContainsFunc(statements, func(s sqltext.Statement) bool { return s.Verb != sqltext.VerbSelect }):
		return ""
	}
	return catalog.Read
}

// statementsIn parses the texts that a struct holds in a field, or that its constructor is given.
func (q *queryReader) statementsIn(v defs.Value) (statements []sqltext.Statement, isComplete bool) {
	contents := q.tracer.Contents(v)
	for _, m := range contents.Members {
		if m.Field == catalog.StatementTextField {
			statements = append(statements, sqltext.Parse(q.sqlText(m.Value)...)...)
		}
	}
	for _, def := range contents.Defs {
		if made, ok := def.SSA.(*ssa.Call); ok {
			if e := q.entries.of(&made.Call); e != nil && e.SQL >= 0 {
				statements = append(statements, sqltext.Parse(q.sqlText(def.With(argAt(&made.Call, e.SQL)))...)...)
			}
		}
	}
	return statements, len(statements) > 0 && !contents.Incomplete
}
