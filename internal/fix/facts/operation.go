package facts

import (
	"cmp"
	"go/ast"
	"go/constant"
	"go/token"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// An Operation is a library call of a [Flow] that has an effect.
type Operation struct {
	step
	Kind OperationKind
	// At is the call by which a reader knows the operation, such as that of a repository's method.
	// Statement is the call that has its SQL text, or else the last one in the user's code.
	At, Statement Frame
	// Table is a table, a collection or the type of their rows. Library is a name of the catalog. Each may be "".
	Table, Library string
	// IsCited reports whether the finding is about this operation.
	IsCited bool

	flow   *Flow
	effect *ir.Effect
	data   *paths.Chain // on which the operands of effect are traced
}

// An OperationKind says what an operation does. A union of kinds selects operations.
type OperationKind uint16

// The kinds of operation.
const (
	TableRead OperationKind = 1 << iota
	TableWrite
	KeyWrite // to a cache or a map
	OutboxWrite
	Publish
	Request // to another service
	Receive
	Ack

	// Outside are the effects that no transaction covers, and Work all that outlast a handler.
	Outside = KeyWrite | Publish | Request
	Work    = TableWrite | OutboxWrite | Outside
)

var operationKinds = map[catalog.Kind]OperationKind{
	catalog.Read: TableRead, catalog.Write: TableWrite, catalog.SQL: TableWrite, catalog.OutboxWrite: OutboxWrite,
	catalog.Publish: Publish, catalog.PublishChannel: Publish, catalog.SideEffect: Request, catalog.Receive: Receive, catalog.Ack: Ack,
}

// operation returns nil if x is none.
func (fl *Flow) operation(x step) *Operation {
	q, level := Of(fl.pkg), len(x.path)-1
	effects := q.prog.Recovery.EffectsOf(x.Call)
	if len(effects) == 0 && x.Node.KeyAccess == nil && !x.Node.CallsService() {
		return nil
	}
	chain := &paths.Chain{Handler: fl.handler, Path: x.path, Tracer: q.from}
	op := &Operation{step: x, flow: fl, effect: new(ir.Effect), data: chain}
	if len(effects) > 0 {
		op.effect = &effects[0]
		if resolved, _, data := chain.Statements(op.effect); len(resolved) > 0 {
			op.effect, level, op.data = &resolved[0], chain.TextLevel(op.effect), data
		}
	}
	op.Kind = operationKinds[op.effect.Kind]
	switch access := x.Node.KeyAccess; {
	case access != nil && access.Op == ir.KeyGet, op.Kind == Request && x.Node.HTTPMethod() == "GET":
		return nil
	case access != nil, op.Kind == TableWrite && op.effect.Auxiliary.Kind == ir.LabelTransient:
		op.Kind = KeyWrite
	case len(effects) == 0: // nothing says what the other service does, so it may change something
		op.Kind = Request
	case op.Kind == 0:
		return nil
	}
	for level > 0 && !fl.shows(x.path[level]) {
		level--
	}
	op.Statement = frameAt(fl.pkg, x.path[level])
	op.Table = op.effect.Shown(cmp.Or(op.effect.Table, classify.EntityName(op.effect.Hints)))
	if entry := cmp.Or(x.Node.Entry, q.prog.Calls.Resolve(x.Node).Entry); entry != nil {
		op.Library = entry.Library
	}
	return op
}

// Operations is a list in source order.
type Operations []*Operation

// Where returns the operations that satisfy keep.
func (list Operations) Where(keep func(*Operation) bool) Operations {
	return slices.DeleteFunc(slices.Clone(list), func(op *Operation) bool { return !keep(op) })
}

// Of returns the operations of the given kinds.
func (list Operations) Of(kinds OperationKind) Operations {
	return list.Where(func(op *Operation) bool { return op.Kind&kinds != 0 })
}

// Cited returns the operations that the finding is about.
func (list Operations) Cited() Operations {
	return list.Where(func(op *Operation) bool { return op.IsCited })
}

// First returns the first operation, or nil.
func (list Operations) First() *Operation {
	if len(list) == 0 {
		return nil
	}
	return list[0]
}

// Last returns the last operation, or nil.
func (list Operations) Last() *Operation { return list[max(len(list)-1, 0):].First() }

// Owner returns the call towards the first operation in the innermost function that leads to all of them.
func (list Operations) Owner() Frame {
	path := list[0].path
	level := slices.Index(path, list[0].At.call)
	if len(list) > 1 {
		level = slices.Index(path, list[0].Statement.call)
	}
	for _, op := range list[1:] {
		level = min(level, sharedCalls(path, op.path))
	}
	return frameAt(list[0].flow.pkg, path[level])
}

func (op *Operation) program() *Program { return Of(op.flow.pkg) }

// Frames returns the calls that lead to op.
func (op *Operation) Frames() []Frame { return op.flow.frames(op.path) }

// FramesFrom returns those from the function of f downwards, or nil if op is not below that function.
func (op *Operation) FramesFrom(f Frame) []Frame {
	if i := slices.IndexFunc(op.path, func(c ir.Call) bool { return c.Func == f.call.Func }); i >= 0 {
		return op.flow.frames(op.path[i:])
	}
	return nil
}

// IsWrapped reports whether the statement of op reaches its library through a helper or another dependency.
func (op *Operation) IsWrapped() bool { return op.Statement.call != op.Call }

// IsBelow reports whether the call at pos leads to op.
func (op *Operation) IsBelow(pos token.Position) bool {
	return slices.ContainsFunc(op.path, func(c ir.Call) bool { return c.Node.Pos.Start() == pos })
}

// FollowsFinding reports whether op runs after the call of the finding has returned.
func (op *Operation) FollowsFinding() bool { return op.phase == afterCall }

// Stops reports whether later appears to be skipped once op, a lookup or a claim, has found that its row exists.
func (op *Operation) Stops(later *Operation) bool {
	if op.Claims() {
		return !op.Node.ResultsIgnored
	}
	return op.program().prog.Outcomes.After(op.path, outcome.OneRow).Runs(later.path) == outcome.Never
}

// GatesByRowCount reports whether op is an update that a second delivery does not match, and later runs only if it has matched:
//
//	UPDATE orders SET state = 'paid' WHERE id = $1 AND state <> 'paid'
func (op *Operation) GatesByRowCount(later *Operation) bool {
	if op.effect.Op != catalog.Update || !op.effect.Conditional {
		return false
	}
	return op.program().prog.Outcomes.After(op.path, outcome.NoRow).Runs(later.path) == outcome.Never
}

// Precedes reports whether op may run before other.
func (op *Operation) Precedes(other *Operation) bool { return op.precedes(other.step) }

// AlwaysPrecedes reports whether the function that leads to both makes the call towards op on each path to other.
func (op *Operation) AlwaysPrecedes(other *Operation) bool {
	fork, forks := ir.CommonPrefix(op.path, other.path)
	return forks && cfg.GraphOf(op.path[fork].Func).AlwaysPrecedes(op.path[fork].Node, other.path[fork].Node)
}

// Accompanies reports whether op is other, or may run together with it while no further call fails.
func (op *Operation) Accompanies(other *Operation) bool {
	fork := min(sharedCalls(op.path, other.path), len(other.path)-1)
	needsError := cfg.OnErrorPath(op.path[fork:]) && !cfg.OnErrorPath(other.path[fork:fork+1])
	return op == other || (op.Precedes(other) || other.Precedes(op)) && !needsError
}

// InTx reports whether op is known to run in a transaction.
func (op *Operation) InTx() bool {
	return paths.TransactionsOf(op.program().prog.Program).Place(op.path) == paths.Inside
}

// CommitsWith reports whether op and other are known to share a transaction.
func (op *Operation) CommitsWith(other *Operation) bool {
	return paths.TransactionsOf(op.program().prog.Program).Share(op.path, other.path) == paths.Together
}

// InLoop reports whether op may run several times for one message.
func (op *Operation) InLoop() bool {
	return op.effect.Data.Many || slices.ContainsFunc(op.path, func(c ir.Call) bool {
		return op.program().loopDepth(c.Func, c.Node) > op.program().loopDepth(c.Func, op.flow.handler.Loop)
	})
}

// EntityTable returns the table of the migrations that holds the rows of op, or "".
func (op *Operation) EntityTable() string {
	if t, _ := op.program().prog.Store.Schema().Of(op.Table); t != nil {
		return t.Name
	}
	return ""
}

// HasTableOf reports whether both operations are known to use one table.
func (op *Operation) HasTableOf(other *Operation) bool {
	return op.Table != "" && other.Table != "" && op.effect.TableID().Is(other.effect.TableID())
}

// Inserts reports whether op adds a row and changes none.
func (op *Operation) Inserts() bool {
	return op.effect.Op == catalog.Insert || op.Claims() && op.Kind == TableWrite
}

// Claims reports whether op stores a row or a key only if it is absent.
func (op *Operation) Claims() bool {
	return classify.IgnoresDuplicates(op.effect) || op.Node.KeyAccess != nil && op.Node.KeyAccess.Op == ir.KeySetIfAbsent
}

// Upserts reports whether op is an insert that changes the row with which it conflicts.
func (op *Operation) Upserts() bool {
	if s := op.effect.Statement; s != nil {
		return len(s.ConflictSet) > 0
	}
	return op.effect.Data.OnConflict && !op.Claims()
}

// Deletes reports whether op removes rows.
func (op *Operation) Deletes() bool { return op.effect.Op == catalog.Delete }

// IsConditional reports whether the update op tests more than the key of its row.
func (op *Operation) IsConditional() bool { return op.effect.Conditional }

// CountsRows reports whether the code may look at the number of rows that op has changed.
func (op *Operation) CountsRows() bool {
	s := op.Statement.Site()
	return s == nil || op.IsWrapped() || keepsResult(s)
}

// Locks reports whether the read op locks its rows.
func (op *Operation) Locks() bool { return op.effect.Lock }

// IsIndex reports whether op writes to a search index.
func (op *Operation) IsIndex() bool { return op.effect.Op == catalog.Index }

// IsAuxiliary reports whether op appears to write a log, a cache or a map in memory.
func (op *Operation) IsAuxiliary() bool {
	return op.effect.IsAuxiliary() || op.Node.KeyAccess != nil && op.Node.KeyAccess.Memory
}

// Accumulates reports whether a second run of the write op may change the data again, and no claim is known to stop it.
func (op *Operation) Accumulates() bool {
	repeat, why := op.program().prog.Store.RepeatOf(op.effect, op.data)
	mayAddRow := op.Inserts() && !op.Claims() && !why.IsSafe() // its keys are not known
	return (repeat != nil || mayAddRow) && !op.program().guards().ProvenGuard(op.data).IsValid()
}

// AddsToRow reports whether op changes a column by an amount, so that each message counts, whatever their order.
func (op *Operation) AddsToRow() bool {
	repeat, _ := op.program().prog.Store.RepeatOf(op.effect, op.data)
	return repeat != nil && !repeat.AddsRow()
}

// IsTransient reports whether op sends a message that the broker does not keep.
func (op *Operation) IsTransient() bool { return op.Node.Entry != nil && op.Node.Entry.Transient }

// SQL returns the text of the statement, or "".
func (op *Operation) SQL() string {
	for _, arg := range op.Statement.call.Node.Args {
		if arg != nil && arg.Kind == ir.ValueSQL {
			return arg.Name
		}
	}
	// The IR keeps only the texts that are passed to helpers.
	s := op.Statement.Site()
	if s == nil || op.effect.Statement == nil {
		return ""
	}
	// The text may be in an earlier call, as with Raw(text).Scan(&row) or a prepared statement.
	calls := []*ast.CallExpr{s.Call}
	if _, method := s.Method(s.Call); method != nil {
		if call, _ := origin.OriginOf(s.Module, s.Package, method.X).Call(); call != nil {
			calls = append(calls, call)
		}
	}
	for _, call := range calls {
		for _, arg := range call.Args {
			value := s.Info.Types[arg].Value
			if o := origin.OriginOf(s.Module, s.Package, arg); value == nil && o.Expr != nil {
				value = o.Pkg.Info.Types[o.Expr].Value
			}
			if value != nil && value.Kind() == constant.String && sqltext.ParseText(constant.StringVal(value))[0].Verb == op.effect.Statement.Verb {
				return constant.StringVal(value)
			}
		}
	}
	return ""
}

// Filter returns the condition by which op selects rows.
func (op *Operation) Filter() store.Filter { return store.FilterOf(op.effect) }

// A SetColumn is a column or field that an operation sets.
type SetColumn struct {
	Name string
	// Values holds the constants that it may get.
	Values []string

	set valueflow.Assignment
}

// Columns returns the columns that op sets, without those that it writes back as they were loaded.
func (op *Operation) Columns() (list []SetColumn) {
	for _, set := range store.AssignedColumns(op.effect, op.data) {
		switch i := slices.IndexFunc(list, func(c SetColumn) bool { return c.Name == set.Name }); {
		case set.Unchanged:
		case i >= 0: // a field that several branches assign
			list[i].Values = slices.Concat(list[i].Values, set.Consts)
		default:
			list = append(list, SetColumn{set.Name, set.Consts, set})
		}
	}
	if s := op.effect.Statement; list == nil && s != nil && s.Verb == sqltext.VerbUpdate { // a table such as an inbox holds no state
		for _, c := range s.Set {
			column := SetColumn{Name: c.Name}
			if c.Literal != "" && c.From != sqltext.FromDelta {
				column.Values = []string{c.Literal}
			}
			list = append(list, column)
		}
	}
	return list
}

// OtherValues returns the constants that other places in the service store in a column of op.
func (op *Operation) OtherValues(c SetColumn) (values []string) {
	for _, x := range op.program().guards().CompetingWrites(op.Statement.call.Func.Package, op.effect.TableID(), &c.set) {
		if !slices.Contains(op.path, x.Site()) && !x.Set.Unchanged && op.flow.shows(x.Site()) {
			values = append(values, x.Set.Consts...)
		}
	}
	return values
}

// Version returns the best version of the message that leads to op, and a call that has it in scope.
// Its Text is "" if there is none. Unlike [RowWrite.Versions], it also serves a write that cannot be edited.
func (op *Operation) Version() (best Version, at Frame) {
	w := &RowWrite{Overwrite: &finding.Overwrite{Table: op.Table}, q: op.program()}
	for _, frame := range op.Frames() {
		if w.Site = frame.Site(); w.Site == nil || best.Declared {
			continue
		}
		if found := w.versionsAt(w.Site, isOrderingField); len(found) > 0 {
			best, at = found[0], frame
		}
	}
	return best, at
}

// IsFromMessage reports whether c gets a value of the message.
func (c SetColumn) IsFromMessage() bool {
	return c.set.From.Has(ir.FromMessage) && !c.set.From.Has(ir.FromNondeterministic)
}

// OrdersRow reports whether c is named like a version, or like the time of the last change.
func (c SetColumn) OrdersRow() bool { return isOrderingName(c.Name) }

// A Rival is a call by which another message sets the same column.
type Rival struct {
	Pos token.Position
	// Versions are the columns in which it stores a version or a time of its message.
	Versions []string
}

// Rivals returns the other calls of the service's handlers that change a column of the table of op.
func (op *Operation) Rivals(column string) (list []Rival) {
	if op.Table == "" {
		return nil
	}
	q := op.program()
	for _, x := range memo.Get(&q.tableWrites, op.Table, q.findTableWrites) {
		// A handler that shares the statement of op is named by its own last call.
		apart := slices.DeleteFunc(slices.Clone(x.chain.Path), func(c ir.Call) bool { return slices.Contains(op.path, c) || !op.flow.shows(c) })
		isOwn := slices.Contains(x.chain.Path, op.flow.path[len(op.flow.path)-1]) && slices.Contains(x.chain.Path, op.Statement.call)
		if !x.inHandler || x.effect.Table == "" || isOwn || len(apart) == 0 {
			continue
		}
		at := apart[len(apart)-1]
		isListed := slices.ContainsFunc(list, func(r Rival) bool { return r.Pos == at.Node.Pos.Start() })
		if isListed || !paths.SameService(at.Func.Package, op.flow.pkg.Types.Path()) || x.set(column) == nil {
			continue
		}
		r := Rival{Pos: at.Node.Pos.Start()}
		for _, set := range x.sets() {
			if c := (SetColumn{Name: set.Name, set: set}); c.OrdersRow() && c.IsFromMessage() {
				r.Versions = append(r.Versions, set.Name)
			}
		}
		list = append(list, r)
	}
	return list
}
