package lower

import (
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/sqltext"
	"github.com/deliverylint/deliverylint/internal/ssax"
)

// This file describes the statements of ent's generated builders. The generated
// code can set any column, so only the calls on a builder show what it does:
//
//	client.Order.UpdateOneID(id).Where(order.VersionLT(v)).SetStatus(s).Exec(ctx)

// entBuilder returns the entity and verb of the generated query or update builder
// of which fn is a method. Both are empty if there is none.
func entBuilder(fn *ssa.Function) (entity string, verb sqltext.Verb) {
	if fn == nil || fn.Signature.Recv() == nil {
		return "", ""
	}
	recv := fn.Signature.Recv()
	has := func(method string) bool {
		obj, _, _ := types.LookupFieldOrMethod(recv.Type(), true, recv.Pkg(), method)
		return obj != nil
	}
	name := strings.TrimSuffix(ssax.TypeName(recv.Type()), "One")
	if entity, ok := strings.CutSuffix(name, "Update"); ok && has("sqlSave") {
		return entity, sqltext.VerbUpdate
	}
	if entity, ok := strings.CutSuffix(name, "Query"); ok && has("sqlAll") {
		return entity, sqltext.VerbSelect
	}
	return "", ""
}

// runsEntBuilder reports whether c executes a builder, and so returns stored data.
func runsEntBuilder(c *ssa.CallCommon) bool {
	switch strings.TrimSuffix(ssax.CalleeName(c), "X") {
	case "Save", "Exec", "Only", "OnlyID", "First", "FirstID", "All", "IDs", "Count", "Exist":
		_, verb := entBuilder(c.StaticCallee())
		return verb != ""
	}
	return false
}

// entStatement returns the statement that c executes, or nil if c runs no builder
// or not all of its clauses are visible in the function.
func (q *queryReader) entStatement(c *ssa.CallCommon) *ir.Effect {
	if !runsEntBuilder(c) {
		return nil
	}
	entity, verb := entBuilder(c.StaticCallee())
	r := entReader{q: q, s: &sqltext.Statement{Verb: verb, Table: entity}, seen: map[ssa.Value]bool{}}
	if !r.builder(c.Args[0]) {
		return nil
	}
	e := &ir.Effect{Kind: catalog.Read, Table: entity, Statement: r.s, Data: ir.Operands{Params: r.params}}
	if verb == sqltext.VerbUpdate {
		e.Kind, e.Op, r.s.Writes = catalog.Write, catalog.Update, true
	}
	return e
}

// An entReader collects the clauses of one builder. Its methods report whether they
// understood all that they read.
type entReader struct {
	q      *queryReader
	s      *sqltext.Statement
	params []*ir.Lineage
	seen   map[ssa.Value]bool
}

// builder reads the definition and the uses of v. A builder's methods modify and
// return their receiver, so all connected values are aliases.
func (r *entReader) builder(v ssa.Value) bool {
	if r.seen[v] {
		return true
	}
	r.seen[v] = true
	return r.definition(v) && !slices.ContainsFunc(*v.Referrers(), func(use ssa.Instruction) bool {
		switch use := use.(type) {
		case *ssa.Phi:
			return !r.builder(use)
		case *ssa.Call:
			return !runsEntBuilder(&use.Call) && !(types.Identical(use.Type(), v.Type()) && r.builder(use))
		}
		return true
	})
}

func (r *entReader) definition(v ssa.Value) bool {
	switch v := v.(type) {
	case *ssa.Phi:
		return !slices.ContainsFunc(v.Edges, func(edge ssa.Value) bool { return !r.builder(edge) })
	case *ssa.Call:
		name, args := ssax.CalleeName(&v.Call), v.Call.Args
		if entity, _ := entBuilder(v.Call.StaticCallee()); entity == r.s.Table {
			return r.clause(name, args[1:]) && r.builder(args[0])
		}
		if (name == "UpdateOneID" || name == "UpdateOne") && len(args) == 2 {
			r.s.Compared = append(r.s.Compared, r.column("ID", "=", args[1:]))
			return true
		}
		return name == "Update" || name == "Query"
	}
	return false
}

func (r *entReader) clause(method string, args []ssa.Value) bool {
	if method == "Where" {
		return r.predicates(args)
	}
	for _, prefix := range []string{"SetNillable", "Set", "Clear", "Add", "Append", "Remove"} {
		if field, ok := strings.CutPrefix(method, prefix); ok {
			c := r.column(field, "", args)
			if len(args) > 0 && !strings.HasPrefix(prefix, "Set") {
				c.From = sqltext.FromDelta
			}
			r.s.Set = append(r.s.Set, c)
			return true
		}
	}
	return r.s.Verb == sqltext.VerbSelect // an order, limit or lock
}

// entOperators lists the suffixes of generated predicates. The first match applies.
var entOperators = []struct{ suffix, op string }{
	{"NEQ", "<>"}, {"EQ", "="}, {"LTE", "<="}, {"GTE", ">="}, {"LT", "<"}, {"GT", ">"},
	{"NotIn", "not in"}, {"In", "in"}, {"IsNil", "is"}, {"NotNil", "is not"}, {"", "="},
}

// predicates reads the variadic argument of Where, And or Or.
func (r *entReader) predicates(args []ssa.Value) bool {
	if len(args) != 1 {
		return false
	}
	list, ok := ssax.VariadicArgs(args[0])
	return ok && !slices.ContainsFunc(list, func(p ssa.Value) bool { return !r.predicate(p) })
}

func (r *entReader) predicate(v ssa.Value) bool {
	call, ok := v.(*ssa.Call)
	if !ok {
		return false
	}
	// The generated predicates of an entity are in a package of its name.
	fn := call.Call.StaticCallee()
	if fn == nil || fn.Name() == "Not" || !strings.EqualFold(PathBase(ssax.PackageOf(fn)), r.s.Table) {
		return false
	}
	if fn.Name() == "And" || fn.Name() == "Or" {
		return r.predicates(call.Call.Args)
	}
	for _, o := range entOperators {
		if field, ok := strings.CutSuffix(fn.Name(), o.suffix); ok {
			r.s.Compared = append(r.s.Compared, r.column(field, o.op, call.Call.Args))
			break
		}
	}
	return true
}

// column returns the column of a field with the first of args, or NULL, as its operand.
func (r *entReader) column(field, op string, args []ssa.Value) sqltext.Column {
	c := sqltext.Column{Name: strings.Join(heuristic.Words(field), "_"), Op: op, From: sqltext.FromNull}
	if !catalog.SameName(c.Name, field) { // Words drops digits
		c.Name = strings.ToLower(field)
	}
	if len(args) > 0 {
		r.params = append(r.params, r.q.deps.lineage(args[0]))
		c.From, c.Param = sqltext.FromParam, len(r.params)
	}
	return c
}
