package lower

import (
	"go/constant"
	"go/types"
	"path"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"
	"honnef.co/go/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/generated"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

// This file models the code that ent generates at its API. The calls on a builder
// determine its statement:
//
//	client.Order.UpdateOneID(id).Where(order.VersionLT(v)).SetStatus(s).Exec(ctx)

// entMethod returns the catalog entry for a method that ent generates, or nil if
// the method does not access the database.
func (r *entryResolver) entMethod(m *types.Func) *catalog.Entry {
	recv, params := m.Signature().Recv(), m.Signature().Params()
	if recv == nil {
		return nil
	}
	entity, role := generated.EntType(recv.Type())
	switch name := m.Name(); {
	case role < generated.EntClient:
		return nil
	case role == generated.EntTx && (name == "Commit" || name == "Rollback"):
		return r.driverMethod(catalog.EntTx, name)
	case name == "Tx" || name == "BeginTx":
		return r.driverMethod(catalog.EntDriver, name)
	case name == "ExecContext" || name == "QueryContext":
		return r.driverMethod(catalog.EntQuerier, name)
	case params.Len() == 0 || !ssax.IsContext(params.At(0).Type()), entity == "" && role != generated.EntQuery && name != "Mutate":
		return nil
	}
	e := catalog.NewEntry(catalog.Symbol{Package: m.Pkg().Path(), Type: ssax.TypeName(recv.Type()), Name: m.Name()})
	e.Kind, e.Library, e.Handle.Arg, e.Result = catalog.Write, catalog.EntBuilders, catalog.ReceiverArg, catalog.NoArg
	if entVerbs[role] == sqltext.VerbSelect && m.Name() != "Mutate" {
		e.Kind = catalog.Read
	}
	return &e
}

var entVerbs = map[generated.EntRole]sqltext.Verb{
	generated.EntClient: sqltext.VerbSelect,
	generated.EntQuery:  sqltext.VerbSelect,
	generated.EntCreate: sqltext.VerbInsert,
	generated.EntUpsert: sqltext.VerbInsert,
	generated.EntUpdate: sqltext.VerbUpdate,
	generated.EntDelete: sqltext.VerbDelete,
}

func entRole(v ssa.Value) generated.EntRole {
	_, role := generated.EntType(v.Type())
	return role
}

// entParent returns the ent handle whose connection the handle v shares, or nil. For
// tx.Order.Create() that is tx.Order, and for tx.Order it is tx.
func entParent(v ssa.Value) ssa.Value {
	var parent ssa.Value
	t := v.Type()
	switch v := v.(type) {
	case *ssa.FieldAddr:
		parent, t = v.X, typeutil.Dereference(t)
	case *ssa.Call:
		parent, _ = ssax.ReceiverAndArgs(&v.Call)
	}
	if parent == nil || entRole(parent) < generated.EntClient {
		return nil
	}
	if _, role := generated.EntType(t); role < generated.EntClient {
		return nil
	}
	return parent
}

// entTable returns the table of an entity, which the package of its predicates declares.
func entTable(client *types.Package, entity string) string {
	for _, pkg := range client.Imports() {
		if table, ok := pkg.Scope().Lookup("Table").(*types.Const); ok && strings.EqualFold(pkg.Name(), entity) && ssax.IsString(types.Default(table.Type())) {
			return strings.ToLower(constant.StringVal(table.Val()))
		}
	}
	return snakeCase(entity) + "s"
}

func snakeCase(name string) string {
	if snake := strings.Join(heuristic.Words(name), "_"); catalog.SameName(snake, name) {
		return snake
	}
	return strings.ToLower(name) // Words drops digits
}

// entEffect returns the effect of executing a builder. The statement is partial if
// not all of its clauses are visible in the function.
func (q *queryReader) entEffect(e ir.Effect, c *ssa.CallCommon) ir.Effect {
	recv, args := ssax.ReceiverAndArgs(c)
	if recv == nil { // a method value
		return e
	}
	if embedded, ok := recv.(*ssa.FieldAddr); ok && entParent(embedded) != nil {
		recv = embedded.X
	}
	entity, role := generated.EntType(recv.Type())
	if entity == "" {
		return e
	}
	table := entTable(ssax.NamedOf(recv.Type()).Obj().Pkg(), entity)
	s := &sqltext.Statement{Verb: entVerbs[role], Table: table, Tables: []string{table}, Writes: e.Kind == catalog.Write}
	if role == generated.EntUpsert {
		s.Conflict = sqltext.ConflictUpdate
	}
	r := entReader{q: q, entity: entity, s: s, seen: map[ssa.Value]bool{}}
	defer r.unbind()
	if role == generated.EntClient {
		s.Compared = append(s.Compared, r.column("ID", "=", args[1:]))
	} else if r.builder(recv); s.Partial && s.Writes {
		s.Set, s.ConflictSet = nil, nil // a missing clause may guard them
	}
	e.Hints, e.Data = []string{entity}, ir.Operands{Params: r.params}
	if r.rows > 1 { // their columns are merged
		e.Data.Unread = "the keys of each row"
	}
	classify.Statement(&e, s, "")
	return e
}

// An entReader collects the clauses of one builder. Its methods that return a bool
// report whether they understood all that they read.
type entReader struct {
	q      *queryReader
	entity string
	s      *sqltext.Statement
	params []*ir.Lineage
	seen   map[ssa.Value]bool
	// at is the context of the builder, and rows the number of builders in a bulk insert.
	at   defs.Value
	rows int
	// entered lists the helpers and callbacks that are read as a part of the builder.
	entered []*ssa.Function
}

// helper reads a function of the module that takes or returns a builder.
func (r *entReader) helper(call *ssa.Call) bool {
	fn := call.Call.StaticCallee()
	if !hasBody(call) || fn == r.q.fn {
		return false
	}
	if bound := r.q.tracer.Bindings[fn]; bound != nil {
		return bound == call
	}
	r.q.tracer.Bindings[fn], r.entered = call, append(r.entered, fn)
	for i, param := range fn.Params {
		if r.isBuilder(param) {
			r.builder(call.Call.Args[i])
			r.builder(param)
		}
	}
	for ret := range ssax.Returns(fn) {
		if len(ret.Results) == 1 && r.isBuilder(call) {
			r.builder(ret.Results[0])
		}
	}
	return true
}

func (r *entReader) unbind() {
	for _, fn := range r.entered {
		delete(r.q.tracer.Bindings, fn)
	}
}

func (r *entReader) isBuilder(v ssa.Value) bool {
	entity, role := generated.EntType(v.Type())
	return entity == r.entity && role >= generated.EntQuery
}

// callback reads the function literal v, which adds assignments to list through its first parameter.
func (r *entReader) callback(v ssa.Value, list *[]sqltext.Column) bool {
	fn := ssax.FuncOf(v)
	if fn == nil || len(fn.Params) == 0 {
		return false
	}
	if !r.isBuilder(fn.Params[0]) {
		return r.setters(fn.Params[0], list)
	}
	r.entered = append(r.entered, fn)
	r.builder(fn.Params[0])
	return true
}

// setters reads the calls on v, a mutation or a builder of ent's package sql.
func (r *entReader) setters(v ssa.Value, list *[]sqltext.Column) bool {
	return !slices.ContainsFunc(*v.Referrers(), func(use ssa.Instruction) bool {
		call, ok := use.(*ssa.Call)
		if !ok {
			return true
		}
		recv, args := ssax.ReceiverAndArgs(&call.Call)
		if recv != v || !r.assignment(list, ssax.CalleeName(&call.Call), args) {
			return true
		}
		return !ssax.IsError(call.Type()) && !r.setters(call, list)
	})
}

// bulk reads the arguments of CreateBulk or MapCreateBulk.
func (r *entReader) bulk(args []ssa.Value) bool {
	if len(args) != 1 {
		return len(args) == 2 && r.callback(args[1], &r.s.Set)
	}
	outer, rows := r.at, r.q.elementsOf(r.at.With(args[0]))
	r.rows = len(rows)
	for _, row := range rows {
		r.at = row
		r.builder(row.SSA)
	}
	r.at = outer
	return len(rows) > 0
}

// parsed returns columns of the expression x with its values among those of the statement.
func (r *entReader) parsed(x clausePart, columns []sqltext.Column) []sqltext.Column {
	for i, c := range columns {
		if c.Param > 0 {
			columns[i].Param += len(r.params)
		}
	}
	r.params = append(r.params, x.params...)
	return columns
}

// sqlPredicate adds to list the comparisons of a predicate of ent's package sql.
func (r *entReader) sqlPredicate(v ssa.Value, list *[]sqltext.Column) bool {
	if fn := ssax.FuncOf(stripConversions(v)); fn != nil && len(fn.Params) == 1 { // func(s *sql.Selector)
		return !slices.ContainsFunc(*fn.Params[0].Referrers(), func(use ssa.Instruction) bool {
			call, ok := use.(*ssa.Call)
			if ok && ssax.CalleeName(&call.Call) == "Where" {
				return len(*call.Referrers()) > 0 || !r.sqlPredicate(argAt(&call.Call, 0), list)
			}
			return !ok || ssax.CalleeName(&call.Call) != "C"
		})
	}
	call, ok := stripConversions(v).(*ssa.Call)
	if !ok || hasBody(call) {
		return false
	}
	x := r.q.calledExpression(link{call: &call.Call, at: r.at})
	s := sqltext.ParseText("UPDATE t SET id = 1 WHERE " + x.String())[0]
	*list = append(*list, r.parsed(x, s.Compared)...)
	return !s.Partial && len(s.Compared) > 0
}

// builder reads the definition and the uses of v. A builder's methods modify and
// return their receiver, so all connected values are aliases.
func (r *entReader) builder(v ssa.Value) {
	if r.seen[v] {
		return
	}
	r.seen[v] = true
	if !r.definition(v) {
		r.s.Partial = true
		return
	}
	for _, use := range *v.Referrers() {
		switch use := use.(type) {
		case *ssa.FieldAddr:
			if entRole(v) == generated.EntUpsert { // the methods of its embedded sql.UpdateSet
				for set := range ssax.Uses[*ssa.UnOp](use) {
					r.s.Partial = !r.setters(set, &r.s.ConflictSet) || r.s.Partial
				}
			}
		case *ssa.Phi:
			r.builder(use)
		case *ssa.Store:
			if _, isRow := use.Addr.(*ssa.IndexAddr); !isRow || r.rows == 0 {
				r.variable(use.Addr)
			}
		case *ssa.Return:
			r.s.Partial = r.s.Partial || !slices.Contains(r.entered, use.Parent())
		case *ssa.Call:
			if !r.call(use, v) {
				r.s.Partial = true
			}
		default:
			r.s.Partial = true
		}
	}
}

// call reads a call that is given the builder v.
func (r *entReader) call(use *ssa.Call, v ssa.Value) bool {
	switch recv, _ := ssax.ReceiverAndArgs(&use.Call); {
	case types.Identical(use.Type(), v.Type()):
		r.builder(use)
	case recv != v:
		return r.helper(use)
	case ssax.CalleeName(&use.Call) == "Mutation":
		return r.setters(use, &r.s.Set)
	}
	return true
}

// variable reads the builders in a local variable, which closures may share.
func (r *entReader) variable(addr ssa.Value) {
	if r.seen[addr] {
		return
	}
	r.seen[addr] = true
	if _, captured := addr.(*ssa.FreeVar); allocOf(addr) == nil && (!captured || addr.Parent() == r.q.fn) {
		r.s.Partial = true
		return
	}
	for _, use := range *addr.Referrers() {
		switch use := use.(type) {
		case *ssa.UnOp:
			r.builder(use)
		case *ssa.Store:
			r.builder(use.Val)
		case *ssa.MakeClosure:
			r.variable(ssax.CapturedAs(use, addr))
		default:
			r.s.Partial = true
		}
	}
}

func (r *entReader) definition(v ssa.Value) bool {
	switch v := v.(type) {
	case *ssa.UnOp:
		r.variable(v.X)
		return true
	case *ssa.Phi:
		for _, edge := range v.Edges {
			r.builder(edge)
		}
		return true
	case *ssa.Parameter:
		return slices.Contains(r.entered, v.Parent())
	case *ssa.Call:
		recv, args := ssax.ReceiverAndArgs(&v.Call)
		if recv == nil || entRole(recv) == generated.NotEnt {
			return r.helper(v)
		}
		name := ssax.CalleeName(&v.Call)
		switch entity, role := generated.EntType(recv.Type()); {
		case entity != r.entity: // the traversal of an edge
			return false
		case role >= generated.EntQuery:
			r.builder(recv)
			if entRole(v) == generated.EntUpsert {
				return r.conflictClause(name, args)
			}
			return r.clause(name, args)
		case role == generated.EntEntity:
			args = []ssa.Value{recv}
		case strings.HasSuffix(name, "Bulk"):
			return r.bulk(args)
		}
		if len(args) > 0 {
			r.s.Compared = append(r.s.Compared, r.column("ID", "=", args))
		}
		return true
	}
	return false
}

func (r *entReader) clause(method string, args []ssa.Value) bool {
	switch method {
	case "Where":
		return r.predicates(args)
	case "Select":
		r.s.Selected = columnList(args)
		r.s.Origins = r.s.Selected
		return true
	case "Modify":
		if list, _ := ssax.VariadicArgs(args[0]); r.s.Writes {
			return len(list) == 1 && r.callback(list[0], &r.s.Set)
		}
	case "ForUpdate", "ForShare":
		r.s.Lock = sqltext.LockUpdate
		if method == "ForShare" {
			r.s.Lock = sqltext.LockShare
		}
		r.s.SkipLocked = len(args) == 1 && slices.Contains(r.q.lineage(r.at.With(args[0])).Constants(), "SKIP LOCKED")
	}
	return r.s.Verb == sqltext.VerbSelect || r.assignment(&r.s.Set, method, args)
}

// assignment adds the column that a setter assigns to list.
func (r *entReader) assignment(list *[]sqltext.Column, method string, args []ssa.Value) bool {
	field, replaces, ok := catalog.EntSetter(method)
	if !ok {
		return false
	}
	switch {
	case (field == "" || field == "Field") && len(args) == 2: // Set(column, value) or AddField(column, amount)
		column := r.q.knownText(r.at.With(args[0]))
		var x clausePart
		if !replaces {
			x.write(column + " + ")
		}
		x.add("", r.q.sqlValue(r.at.With(args[1])))
		s := sqltext.ParseText("UPDATE t SET " + x.assignedTo(column).String())[0]
		*list = append(*list, r.parsed(x, s.Set)...)
		return !s.Partial
	case method == "SetIgnore":
		return true
	case method == "SetExcluded" && len(args) == 1:
		return r.conflictClause("Update"+columnName(args[0]), nil)
	}
	c := r.column(field, "", args)
	if len(args) > 0 && !replaces {
		c.From = sqltext.FromDelta
	}
	*list = append(*list, c)
	return true
}

// conflictClause reads a method of an upsert builder or an option of OnConflict.
func (r *entReader) conflictClause(name string, args []ssa.Value) bool {
	list, listed := []ssa.Value(nil), false
	if len(args) == 1 {
		list, listed = ssax.VariadicArgs(args[0])
	}
	switch name {
	case "OnConflict":
		return listed && !slices.ContainsFunc(list, func(option ssa.Value) bool {
			c, ok := option.(*ssa.Call)
			return !ok || !r.conflictClause(ssax.CalleeName(&c.Call), c.Call.Args)
		})
	case "OnConflictColumns", "ConflictColumns":
		for _, column := range list {
			r.s.ConflictColumns = append(r.s.ConflictColumns, columnName(column))
		}
		return listed
	case "Update", "ResolveWith":
		return len(args) == 1 && r.callback(args[0], &r.s.ConflictSet)
	case "UpdateWhere":
		return len(args) == 1 && r.sqlPredicate(args[0], &r.s.ConflictCompared)
	case "ConflictConstraint":
		return true
	case "DoNothing", "Ignore", "ResolveWithIgnore":
		// With DoNothing, a duplicate returns no ID, for which ent fails.
		r.s.Conflict, r.s.Returning = sqltext.ConflictNothing, name == "DoNothing"
		return true
	}
	field, copies := strings.CutPrefix(name, "Update")
	all := strings.HasSuffix(name, "NewValues")
	if len(args) > 0 || !copies && !all {
		return r.assignment(&r.s.ConflictSet, name, args)
	}
	for _, c := range r.s.Set {
		if c.Name == snakeCase(field) || all && c.Name != "id" && !slices.Contains(r.s.ConflictColumns, c.Name) {
			r.s.ConflictSet = append(r.s.ConflictSet, c)
		}
	}
	return true
}

// predicates reads the variadic argument of Where or And.
func (r *entReader) predicates(args []ssa.Value) bool {
	if len(args) != 1 {
		return false
	}
	list, ok := ssax.VariadicArgs(args[0])
	return ok && !slices.ContainsFunc(list, func(p ssa.Value) bool { return !r.predicate(p) })
}

// alternatives reads the variadic argument of Or.
func (r *entReader) alternatives(arg ssa.Value) bool {
	list, ok := ssax.VariadicArgs(arg)
	outer := r.s.Compared
	var operands [][]sqltext.Column
	for _, p := range list {
		r.s.Compared = nil
		ok = r.predicate(p) && ok
		operands = append(operands, r.s.Compared)
	}
	r.s.Compared = append(outer, sqltext.Or(operands)...)
	return ok
}

func (r *entReader) predicate(v ssa.Value) bool {
	call, ok := v.(*ssa.Call)
	if !ok {
		return r.sqlPredicate(v, &r.s.Compared)
	}
	// The generated predicates of an entity are in a package of its name.
	fn := call.Call.StaticCallee()
	if fn == nil || !strings.EqualFold(path.Base(ssax.PackageOf(fn)), r.entity) {
		return false
	}
	switch fn.Name() {
	case "And":
		return r.predicates(call.Call.Args)
	case "Not": // of a single comparison
		i := len(r.s.Compared)
		if len(call.Call.Args) != 1 || !r.predicate(call.Call.Args[0]) || len(r.s.Compared) != i+1 {
			r.s.Compared = r.s.Compared[:i]
			return false
		}
		r.s.Compared[i].Op = sqltext.Negated(r.s.Compared[i].Op)
		return true
	case "Or":
		return len(call.Call.Args) == 1 && r.alternatives(call.Call.Args[0])
	}
	field, op := catalog.EntPredicate(fn.Name())
	r.s.Compared = append(r.s.Compared, r.column(field, op, call.Call.Args))
	return true
}

// column returns the column of a field with the first of args, or NULL, as its operand.
func (r *entReader) column(field, op string, args []ssa.Value) sqltext.Column {
	c := sqltext.Column{Name: snakeCase(field), Op: op, From: sqltext.FromNull}
	if len(args) > 0 {
		r.params = append(r.params, r.q.lineage(r.at.With(args[0])))
		c.From, c.Param = sqltext.FromParam, len(r.params)
	}
	return c
}
