package facts

import (
	"cmp"
	"go/ast"
	"go/token"
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// An Inbox is a table in which a service records the messages that it has handled.
type Inbox struct {
	Table ir.TableID
	// Pos is that of an insert. Insert is its statement, or nil if an ORM builds it.
	Pos    token.Position
	Insert *sqltext.Statement
	// ID is the column for the message. It is "" unless a row needs nothing but that, the time and
	// the column Consumer, which may be "".
	ID, Consumer string
	// IsForeign reports whether it is kept by a handler whose data may be in another database.
	IsForeign bool
	// TakesText reports whether the insert is given its ID as a string.
	TakesText bool
	// Claim is a function that makes the insert and reports whether the message is new, or nil.
	Claim *types.Func
	// TxParam, IDParam and ConsumerParam are parameters of Claim. The last may be negative.
	TxParam, IDParam, ConsumerParam int
}

// OwnInboxes returns the inboxes of the service that p belongs to. If p or one of its imports
// inserts into some of them, it returns only those.
func OwnInboxes(p *edit.Package) []*Inbox {
	var near, far []*Inbox
	for _, insert := range slices.Concat(Of(p).inboxInserts(), bareRecords(p)) {
		home := insert.Func.Package
		switch {
		case Of(p).prog.Recovery.IsIntake(insert): // a worker would take a new row for a message
		case home == p.Types.Path(), slices.ContainsFunc(p.Types.Imports(), func(i *types.Package) bool { return i.Path() == home }):
			near = addInbox(near, describeInbox(p, insert))
		case paths.SameService(home, p.Types.Path()) && mayShareProgram(p, home):
			in := describeInbox(p, insert)
			in.IsForeign = in.Consumer == "" && keepsOtherData(p, insert)
			far = addInbox(far, in)
		}
	}
	if near != nil {
		return near
	}
	// If several unrelated packages keep a table each, none of those is the inbox of the service.
	if related := slices.DeleteFunc(slices.Clone(far), func(in *Inbox) bool { return in.IsForeign }); len(far)-len(related) > 1 {
		return related
	}
	return far
}

// keepsOtherData reports whether the function of an insert also does the work, on no table that p writes.
func keepsOtherData(p *edit.Package, insert ir.Call) bool {
	q := Of(p)
	work := slices.DeleteFunc(insert.Func.CallSites(), func(c ir.Call) bool { return c == insert })
	isShared := func(e *ir.Effect) bool {
		return slices.ContainsFunc(q.CertainWrites(e.TableID()), func(w Write) bool {
			home := p.Module.PackageOf(w.Pos.Filename)
			return home != nil && home.Types.Path() == p.Types.Path()
		})
	}
	return q.reachable(work).Any(WritesStore) && !slices.ContainsFunc(q.withCallsBelow(work), func(c ir.Call) bool { return c.Node.HasEffect(isShared) })
}

// bareRecords returns the inserts in p that store nothing but the ID of their message, in a table
// that has no other use. Such a table is an inbox whatever its name.
func bareRecords(p *edit.Package) (list []ir.Call) {
	q := Of(p)
	for f, n := range q.prog.IR.Calls() {
		if f.Package != p.Types.Path() || insertEffect(n) == nil {
			continue
		}
		in := describeInbox(p, ir.Call{Func: f, Node: n})
		s, stored := idArgument(p, in)
		if stored == nil {
			continue
		}
		usesTable := func(e *ir.Effect) bool {
			return mayTarget(e, in.Table) || slices.ContainsFunc(e.OtherTables(), in.Table.MayBe)
		}
		usesTableToo := func(other *ir.Node) bool { return other != n && other.HasEffect(usesTable) }
		id, _ := MessageID(s)
		storesID := id != nil && id.String() == s.Source(stored)
		if heuristic.InboxTable.Matches(in.Table.String()) || storesID && q.prog.IR.Select(usesTableToo) == nil {
			list = append(list, ir.Call{Func: f, Node: n})
		}
	}
	return list
}

// insertEffect returns the first insert of n, which may be in a WITH query, or nil.
func insertEffect(n *ir.Node) *ir.Effect {
	for i := range n.Effects {
		if e := &n.Effects[i]; e.Op == catalog.Insert || guard.IsClaimingInsert(e) {
			return e
		}
	}
	return nil
}

// idArgument returns the call that inserts into an inbox, and its argument for the ID, which may be nil.
func idArgument(p *edit.Package, in *Inbox) (*edit.Site, ast.Expr) {
	s := p.CallAt(in.Pos)
	if s == nil || in.ID == "" {
		return nil, nil
	}
	_, args := FirstText(s.Package, s.Call)
	for _, c := range in.Insert.Set {
		if c.Name == in.ID && 0 < c.Param && c.Param <= len(args) {
			return s, args[c.Param-1]
		}
	}
	return s, nil
}

// mayShareProgram reports whether a command that contains p also contains the package with a path,
// or none contains p.
func mayShareProgram(p *edit.Package, path string) bool {
	ours, theirs := p.Module.CommandsWith(p.Types.Path()), p.Module.CommandsWith(path)
	return len(ours) == 0 || slices.ContainsFunc(ours, func(main *edit.Package) bool { return slices.Contains(theirs, main) })
}

// addInbox adds one insert to a list that has an element for each table.
func addInbox(list []*Inbox, in *Inbox) []*Inbox {
	i := slices.IndexFunc(list, func(other *Inbox) bool { return other.Table == in.Table || other.Table.MustBe(in.Table) })
	if i < 0 {
		return append(list, in)
	}
	if list[i].Claim == nil && in.ID != "" {
		list[i] = in
	}
	return list
}

func describeInbox(p *edit.Package, insert ir.Call) *Inbox {
	q, e := Of(p), cmp.Or(insertEffect(insert.Node), &insert.Node.Effects[0])
	in := &Inbox{Table: e.TableID(), Pos: insert.Node.Pos.Start(), Insert: e.Statement, ConsumerParam: -1}
	isPlain := in.Insert != nil && in.readColumns(e)
	if !isPlain {
		in.ID = ""
	}
	if s, id := idArgument(p, in); id != nil {
		in.TakesText = ssax.IsString(s.Info.TypeOf(id))
	}
	in.TxParam = q.handleParam(insert)
	takesKey := in.IDParam >= 0 && (in.Consumer == "" || in.ConsumerParam >= 0)
	if fn := p.Module.FuncAt(in.Pos); fn != nil && isPlain && takesKey && in.TxParam >= 0 && q.reportsFirst(insert) {
		if decl, ok := fn.Node.(*ast.FuncDecl); ok {
			in.Claim, _ = fn.Info.Defs[decl.Name].(*types.Func)
			receivers := decl.Recv.NumFields()
			in.TxParam, in.IDParam, in.ConsumerParam = in.TxParam-receivers, in.IDParam-receivers, in.ConsumerParam-receivers
		}
	}
	return in
}

// readColumns finds the ID and the consumer, and reports whether the insert e has no other data.
func (in *Inbox) readColumns(e *ir.Effect) bool {
	isPlain := !in.Insert.Partial && len(in.Insert.Compared) == 0
	for _, c := range in.Insert.Set {
		switch {
		case c.From == sqltext.FromNow:
		case heuristic.ConsumerColumn.Matches(c.Name) && in.Consumer == "":
			in.Consumer, in.ConsumerParam = c.Name, paramOf(e.LineageOf(c))
		case c.From == sqltext.FromParam && in.ID == "":
			in.ID, in.IDParam = c.Name, paramOf(e.LineageOf(c))
		default:
			isPlain = false
		}
	}
	return isPlain && in.ID != ""
}

// paramOf returns the parameter that is the only source of a value, counting a receiver, or -1.
func paramOf(value *ir.Lineage) int {
	if value != nil && len(value.Refs) == 1 && value.Refs[0].Kind == ir.RefParam && value.Refs[0].Field == "" {
		return value.Refs[0].Index
	}
	return -1
}

// reportsFirst reports whether the function of an insert returns true for a new row, false for a
// duplicate, and an error if the insert fails.
func (p *Program) reportsFirst(insert ir.Call) bool {
	answers := func(o outcome.Outcome, want ir.Outcome) bool {
		after := p.prog.Outcomes.After([]ir.Call{insert}, o)
		otherwise, _ := after.Ends(func(e outcome.Ending) bool { return e.Err != ir.Yes && e.Answer != want })
		return otherwise == outcome.Never && after.Succeeds() != outcome.Never
	}
	duplicate := outcome.Conflicts
	if guard.IsClaimingInsert(&insert.Node.Effects[0]) {
		duplicate = outcome.NoRow
	}
	return answers(outcome.OneRow, ir.Yes) && answers(duplicate, ir.No) && p.prog.Outcomes.PropagatesOutage(insert.Func, insert.Node)
}

// IsScanned reports whether a query reads the inbox other than by an ID, and so would see the records of a new consumer.
func (in *Inbox) IsScanned(p *edit.Package) bool {
	isByID := func(c store.Comparison) bool { return c.Name == in.ID && c.Op == "=" }
	scans := func(e *ir.Effect) bool {
		usesInbox := mayTarget(e, in.Table) || slices.ContainsFunc(e.OtherTables(), in.Table.MustBe)
		return e.Kind == catalog.Read && usesInbox && !slices.ContainsFunc(store.FilterOf(e).Comparisons, isByID)
	}
	return Of(p).hasStatement(scans)
}

// RecordsMessage reports whether the call of s is an insert into an inbox.
func RecordsMessage(s *edit.Site) bool {
	return holdsForAll(operationOf(s), func(c ir.Call) bool { return slices.Contains(Of(s.Package).inboxInserts(), c) })
}

// InsertedTables returns the tables of the migrations to which the call of s may add a row.
func InsertedTables(s *edit.Site) (tables []*sqltext.Table) {
	q := Of(s.Package)
	for _, c := range operationOf(s) {
		for _, x := range q.guards().Changes(c) {
			if e := x.Effect; e != nil && (e.Op == catalog.Insert || guard.IsClaimingInsert(e)) {
				tables = append(tables, q.possibleTables(e.TableID())...)
			}
		}
	}
	return tables
}

// MayUseTable reports whether the function of s, or one that it calls, may read or write a table.
func MayUseTable(s *edit.Site, table ir.TableID) bool {
	f := funcOf(s)
	return f == nil || Of(s.Package).guards().MayUseTable(f, table)
}
