package lower

import (
	"go/token"
	"go/types"
	"path/filepath"
	"reflect"
	"slices"

	"golang.org/x/tools/go/ssa"
	"honnef.co/go/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/migration"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

// This file finds the text of prepared statements that are not assigned to their field directly:
//
//	{&s.insert, insertSQL}                      // a table that a loop prepares
//	prepare(db, &s.insert, insertSQL)
//	Insert *sqlx.Stmt `query:"insert-order"`    // "-- name: insert-order" in a SQL file

// A statementIndex holds those texts by the location key of the field.
type statementIndex struct {
	paired map[string][]ssa.Value
	named  map[string]string
	// byName holds the calls in which pgx prepares a text under each name.
	byName map[string][]*ssa.Call
	// queries holds the named queries of each module directory.
	queries memo.Map[string, map[string]string]
	// visibleIn returns the named queries of the module that declares fn, if that is the user's.
	visibleIn func(fn *ssa.Function) map[string]string
}

func (lw *Lowerer) newStatementIndex() *statementIndex {
	ix := &statementIndex{paired: map[string][]ssa.Value{}, named: map[string]string{}}
	ix.byName = map[string][]*ssa.Call{}
	var byPackage memo.Map[string, map[string]string]
	ix.visibleIn = func(fn *ssa.Function) map[string]string {
		if !lw.out.Own[ssax.PackageOf(fn)] || !fn.Pos().IsValid() {
			return nil
		}
		return memo.Get(&byPackage, ssax.PackageOf(fn), func(string) map[string]string { return lw.namedQueries(fn.Pos()) })
	}
	return ix
}

// indexStatements records the texts of the statement fields that fn refers to.
func (lw *Lowerer) indexStatements(fn *ssa.Function) {
	for call := range ssax.Instrs[*ssa.Call](fn) {
		if preparesByName(call) {
			name := ssax.ConstText(argAt(&call.Call, 1))
			lw.statements.byName[name] = append(lw.statements.byName[name], call)
		}
	}
	for field := range ssax.Instrs[*ssa.FieldAddr](fn) {
		t := typeutil.Dereference(field.Type())
		if isStatement(t) || ssax.IsString(t) {
			lw.indexTaggedField(field)
		}
		if !isStatement(t) {
			continue
		}
		key := ssax.LocationKey(field)
		for _, use := range *field.Referrers() {
			if texts := stringsBeside(field, use); len(texts) == 1 {
				lw.statements.paired[key] = append(lw.statements.paired[key], texts[0])
			}
		}
	}
}

// indexTaggedField records the query that the tag of a field names, if any.
func (lw *Lowerer) indexTaggedField(field *ssa.FieldAddr) {
	if owner := ssax.StructOf(field.X.Type()); owner != nil {
		if name := reflect.StructTag(owner.Tag(field.Field)).Get(catalog.QueryTag); name != "" {
			lw.statements.named[ssax.LocationKey(field)] = lw.namedQueries(owner.Field(field.Field).Pos())[name]
		}
	}
}

// isStatement reports whether t is a pointer to a driver's prepared statement.
func isStatement(t types.Type) bool {
	ptr, ok := t.(*types.Pointer)
	if !ok {
		return false
	}
	named, ok := ptr.Elem().(*types.Named)
	return ok && catalog.PreparedStatements.Has(named.Obj().Name())
}

// stringsBeside returns the strings in the call or struct literal in which use puts addr.
func stringsBeside(addr ssa.Value, use ssa.Instruction) []ssa.Value {
	var siblings []ssa.Value
	switch use := use.(type) {
	case *ssa.Call:
		siblings = slices.Clone(use.Call.Args)
	case *ssa.Store:
		slot, ok := use.Addr.(*ssa.FieldAddr)
		if !ok || use.Val != addr {
			return nil
		}
		for other := range ssax.Uses[*ssa.FieldAddr](slot.X) {
			siblings = append(siblings, ssax.StoredValues(other)...)
		}
	}
	return slices.DeleteFunc(siblings, func(v ssa.Value) bool { return !ssax.IsString(v.Type()) })
}

// namedQueries returns the named queries in the SQL files of the module that contains pos.
func (lw *Lowerer) namedQueries(pos token.Pos) map[string]string {
	dir := filepath.Dir(lw.syntax.fset.PositionFor(pos, false).Filename)
	for !lw.out.Files.Exists(filepath.Join(dir, "go.mod")) {
		if dir == filepath.Dir(dir) {
			return nil
		}
		dir = filepath.Dir(dir)
	}
	return memo.Get(&lw.statements.queries, dir, func(dir string) map[string]string { return migration.NamedQueries(lw.out.Files, dir) })
}

// preparedSQL returns the only text that the statement v may have been prepared from, or nil.
// It looks through the calls that bind a statement to a transaction.
func (q *queryReader) preparedSQL(v ssa.Value) []sqltext.Part {
	var texts [][]sqltext.Part
	add := func(text []sqltext.Part) {
		if !slices.ContainsFunc(texts, func(other []sqltext.Part) bool { return slices.Equal(text, other) }) {
			texts = append(texts, text)
		}
	}
	statements := []defs.Value{defs.Local(outerStatement(v))}
	for i := 0; i < len(statements); i++ {
		traced := q.tracer.Trace(statements[i])
		for _, text := range q.statements.paired[traced.Location] {
			add(q.sqlText(defs.InAnyCall(text)))
		}
		if text := q.statements.named[traced.Location]; text != "" {
			add(ir.ConstText(text).SQL())
		}
		for _, def := range traced.Defs {
			call, ok := def.SSA.(*ssa.Call)
			if !ok || !q.entries.has(call) {
				continue
			}
			if text := argAt(&call.Call, q.entries.of(&call.Call).SQL); text != nil {
				add(q.sqlText(def.With(text)))
			}
			for _, arg := range call.Call.Args {
				if bound := def.With(ssax.Unbox(arg)); isStatement(bound.SSA.Type()) && !slices.Contains(statements, bound) {
					statements = append(statements, bound)
				}
			}
		}
	}
	if len(texts) != 1 {
		return nil
	}
	return texts[0]
}

// outerStatement returns the statement that embeds v, as that of sqlx does, or else v.
func outerStatement(v ssa.Value) ssa.Value {
	if _, outer := ssax.LoadedField(v); outer != nil && isStatement(outer.Type()) {
		return outer
	}
	return v
}

// textBehindWrapper returns the SQL that is passed to the helper which returns the statement v,
// or nil. Tracing would mix up the statements of a helper that caches them.
func (q *queryReader) textBehindWrapper(v ssa.Value) []sqltext.Part {
	call, _ := ssax.CallOf(outerStatement(v))
	if call == nil || q.entries.has(call) {
		return nil
	}
	for _, arg := range call.Call.Args {
		if text := q.sqlText(defs.Local(arg)); ssax.IsString(arg.Type()) && looksLikeSQL(text) {
			return text
		}
	}
	return nil
}

// plainAlternative returns the call that is equivalent to n, a call on a prepared statement, in a
// helper that takes a query both as a statement and as text. Otherwise it returns nil. sqlc generates:
//
//	case stmt != nil && q.tx != nil: return q.tx.StmtContext(ctx, stmt).ExecContext(ctx, args...)
//	case stmt != nil: return stmt.ExecContext(ctx, args...)
//	default: return q.db.ExecContext(ctx, query, args...)
//
// Only the last names both the query and its handle.
func (ix *funcIndex) plainAlternative(n *ir.Node) (plain *ssa.Call) {
	if !catalog.PreparedStatements.Has(n.Entry.Symbol.Type) || ix.preparedText() == nil {
		return nil
	}
	binds := false
	for call := range ssax.Instrs[*ssa.Call](ix.fn) {
		switch e := ix.entries.of(&call.Call); {
		case e == nil:
		case e.Kind == catalog.Bind:
			binds = true
		case e.Kind == catalog.SQL && e.Symbol.Name == n.Entry.Symbol.Name && ix.stringParam(sqlArg(&call.Call, e.SQL)) != nil:
			plain = call
		}
	}
	if !binds {
		return nil
	}
	return plain
}

// preparesByName reports whether call is pgx's Prepare(ctx, name, text).
func preparesByName(call *ssa.Call) bool {
	sig := call.Call.Signature()
	return sig.Params().Len() >= 3 && sig.Results().Len() == 2 &&
		ssax.TypeName(sig.Results().At(0).Type()) == "StatementDescription"
}

// preparedAs returns the text that was prepared under the name v, or else v. If the program uses
// the name several times, that of the same package counts.
func (q *queryReader) preparedAs(v ssa.Value) defs.Value {
	var calls []*ssa.Call
	if name := ssax.ConstText(v); name != "" {
		calls = q.statements.byName[name]
	} else if _, description := ssax.LoadedField(v); description != nil {
		if call, _ := ssax.CallOf(description); call != nil && preparesByName(call) {
			calls = []*ssa.Call{call}
		}
	}
	if len(calls) > 1 {
		calls = slices.DeleteFunc(slices.Clone(calls), func(c *ssa.Call) bool { return c.Parent().Pkg != q.fn.Pkg })
	}
	if len(calls) != 1 {
		return defs.Local(v)
	}
	return defs.InAnyCall(argAt(&calls[0].Call, 2))
}
