package guard

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/summary"
)

// Access is one store operation that a call performs, directly or through its
// callees.
type Access struct {
	Op ir.KeyOp
	// Names identifies the store by its tables, entities, map or cache.
	Names []string
	// External reports whether the store is other than the database, and Memory whether
	// it is in the process.
	External, Memory bool
	// Func and Node locate the library call. Effect is its database effect, if any.
	Func   *ir.Func
	Node   *ir.Node
	Effect *ir.Effect

	tables []ir.TableID // of Effect
	number int          // counts the accesses that were interned before it
	merge  int          // the latest call of mergeAccesses that has included it
}

// SeemsToShareStore reports whether t and o are likely to access the same store.
func (t *Access) SeemsToShareStore(o *Access) bool {
	switch {
	case t.External != o.External:
		return false
	case len(t.tables) > 0 && len(o.tables) > 0:
		return ir.CompareTables(t.tables, o.tables) >= ir.LikelySame
	}
	return slices.ContainsFunc(t.Names, func(n string) bool { return slices.Contains(o.Names, n) })
}

// mayShareStore reports whether nothing rules out that t and o access the same store.
func (t *Access) mayShareStore(o *Access) bool {
	if t.isOnTable() && o.isOnTable() {
		return t.Effect.TableID().MayBe(o.Effect.TableID())
	}
	return t.SeemsToShareStore(o)
}

func (t *Access) isOnTable() bool { return t.Effect != nil && !t.External }

// GuessesRecord reports whether the call test only reads tables, and nothing but a guess says that its
// function writes one of them.
func (cs *Checks) GuessesRecord(test ir.Call) (isGuessed bool) {
	lookups := cs.callAccesses(test.Func, test.Node)
	if lookups.has(func(x Access) bool { return !isLookup(x) || !x.isOnTable() }) {
		return false
	}
	for _, record := range cs.funcAccesses(test.Func.Symbol) {
		if isLookup(*record) || !record.isOnTable() || !slices.ContainsFunc(lookups, record.SeemsToShareStore) {
			continue
		}
		if lookups.has(func(x Access) bool { return x.Effect.TableID().MustBe(record.Effect.TableID()) }) {
			return false
		}
		isGuessed = true
	}
	return isGuessed
}

// EffectsOf returns the effects of n, with the query fragments from its callers if
// they all pass the same.
func EffectsOf(n *ir.Node) []ir.Effect {
	if len(n.Variants()) == 1 {
		return n.Variants()[0].Effects
	}
	return n.Effects
}

// Accesses returns the store accesses of n and its callees.
func (cs *Checks) Accesses(f *ir.Func, n *ir.Node) []Access {
	list := cs.callAccesses(f, n)
	out := slices.Grow([]Access(nil), len(list))
	for _, x := range list {
		out = append(out, *x)
	}
	return out
}

// An accessList holds distinct accesses. Callers share the lists of their callees, so a
// list must not be modified. All lists that contain an access point to the same value.
type accessList []*Access

type accessKey struct {
	node   *ir.Node
	effect *ir.Effect
}

// has reports whether one of the accesses satisfies match.
func (l accessList) has(match func(Access) bool) bool {
	return slices.ContainsFunc(l, func(x *Access) bool { return match(*x) })
}

// callAccesses is like Accesses, but returns a shared list.
func (cs *Checks) callAccesses(f *ir.Func, n *ir.Node) accessList {
	if n == nil {
		return nil
	}
	return cs.callMemo.get(f, n, func() accessList { return cs.findAccesses(f, n) })
}

// inboxLookups returns those of callAccesses that look up a table which is named like an inbox.
func (cs *Checks) inboxLookups(f *ir.Func, n *ir.Node) accessList {
	return memo.Get(&cs.inboxMemo, n, func(n *ir.Node) (found accessList) {
		for _, x := range cs.callAccesses(f, n) {
			if isLookup(*x) && isInboxAccess(*x) {
				found = append(found, x)
			}
		}
		return found
	})
}

// findAccesses computes callAccesses. Within funcAccesses, it lacks the accesses of recursive calls.
func (cs *Checks) findAccesses(f *ir.Func, n *ir.Node) accessList {
	if n.KeyAccess != nil {
		return cs.share(KeyValueAccess(f, n))
	}
	var parts []accessList
	effects := EffectsOf(n)
	for i := range effects {
		if t, ok := TableAccess(f, n, &effects[i]); ok {
			parts = append(parts, cs.share(t))
		}
	}
	if len(effects) == 0 { // otherwise the callees only wrap the library
		parts = append(parts, cs.calleeAccesses(f, n))
	}
	if n.Entry != nil {
		for _, a := range n.Args { // functions that a library runs
			for _, s := range cs.prog.Calls.DirectFuncs(a, f.Symbol) {
				parts = append(parts, cs.funcAccesses(s))
			}
		}
	}
	if len(n.Effects) == 0 && n.Iface != "" {
		if t := cs.prog.Calls.Resolve(n); t.Entry != nil {
			parts = append(parts, cs.libraryAccesses(f, n, t.Entry))
		}
	}
	return cs.mergeAccesses(parts)
}

// calleeAccesses returns the accesses of the callees of n. All calls of a method with very
// many implementations share one result, to which the nested ones contribute nothing.
func (cs *Checks) calleeAccesses(f *ir.Func, n *ir.Node) accessList {
	callees := cs.prog.Calls.PossibleCallees(f, n)
	if n.Iface == "" || len(callees) <= limit.Implementations.Max() {
		return gatherAccesses(cs, callees, cs.funcAccesses)
	}
	return cs.accessesOnce(n.Iface+"."+n.Method, func() accessList { return gatherAccesses(cs, callees, cs.funcAccesses) })
}

// accessesOnce returns the accesses of a function or interface method. It has none while find runs.
func (cs *Checks) accessesOnce(symbol string, find func() accessList) accessList {
	list, ok := cs.accessMemo[symbol]
	if !ok {
		cs.accessMemo[symbol] = nil
		list = find()
		cs.accessMemo[symbol] = list
	}
	return list
}

// share interns t and returns it as a list of one element.
func (cs *Checks) share(t Access) accessList {
	key := accessKey{t.Node, t.Effect}
	if cs.shared[key] == nil {
		t.number = len(cs.shared)
		cs.shared[key] = accessList{new(t)}
	}
	return cs.shared[key]
}

// gatherAccesses returns the distinct accesses of the parts, up to a limit.
func gatherAccesses[Part string | *ir.Node](cs *Checks, parts []Part, of func(Part) accessList) accessList {
	var lists []accessList
	for _, part := range parts {
		list := of(part)
		if len(list) > 0 {
			lists = append(lists, list)
		}
		if len(list) == limit.StoreAccesses.Max() {
			break
		}
	}
	return cs.mergeAccesses(lists)
}

// mergeAccesses returns the distinct accesses of the lists, up to a limit.
func (cs *Checks) mergeAccesses(lists []accessList) accessList {
	if len(lists) == 1 {
		return lists[0]
	}
	cs.merges++
	var out accessList
	for _, list := range lists {
		for _, x := range list {
			if x.merge != cs.merges && len(out) < limit.StoreAccesses.Max() {
				x.merge, out = cs.merges, append(out, x)
			}
		}
	}
	return out
}

// libraryAccesses returns the accesses of library method e, called through an
// interface of the module.
func (cs *Checks) libraryAccesses(f *ir.Func, n *ir.Node, e *catalog.Entry) accessList {
	if op := classify.KeyOpOf(e.Kind); op != 0 {
		return cs.share(Access{Op: op, Names: []string{e.Library}, External: true, Memory: catalog.MemoryBrokers.Has(e.Broker), Func: f, Node: n})
	}
	if x := summary.EffectAs(n, e, f); x != nil {
		if t, ok := TableAccess(f, n, x); ok {
			return cs.share(t)
		}
	}
	return nil
}

// funcAccesses returns the store accesses of a function. Recursive calls contribute
// none.
func (cs *Checks) funcAccesses(symbol string) accessList {
	return cs.accessesOnce(symbol, func() accessList {
		f := cs.prog.IR.Funcs[symbol]
		if f == nil {
			return nil
		}
		return gatherAccesses(cs, f.Nodes, func(n *ir.Node) accessList {
			if n == nil || !n.IsCall() && n.Kind != ir.NodeMap {
				return nil
			}
			return cs.findAccesses(f, n)
		})
	})
}

// KeyValueAccess returns the access that n makes to a map, cache or key-value
// store.
func KeyValueAccess(f *ir.Func, n *ir.Node) Access {
	k := n.KeyAccess
	return Access{Op: k.Op, Names: []string{k.Store}, External: true, Memory: k.Memory, Func: f, Node: n}
}

// TableAccess returns the table access of e, if any. A read is a lookup, and an
// insert is a claim.
func TableAccess(f *ir.Func, n *ir.Node, e *ir.Effect) (Access, bool) {
	t := Access{Names: e.TableNames(), Func: f, Node: n, Effect: e}
	switch e.Kind {
	case catalog.Read:
		t.Op = ir.KeyGet
	case catalog.Write:
		switch e.Op {
		case catalog.Insert:
			t.Op = ir.KeySetIfAbsent
		case catalog.Upsert:
			t.Op = ir.KeySet
			if IsClaimingInsert(e) {
				t.Op = ir.KeySetIfAbsent
			}
		case catalog.Delete:
			t.Op = ir.KeyDelete
		case catalog.Index: // a search index does not record which messages were handled
			return t, false
		default:
			t.Op = ir.KeySet
			if store.IsStateTransition(e) || IsClaimingInsert(e) {
				t.Op = ir.KeySetIfAbsent
			}
		}
	default:
		return t, false
	}
	t.tables = e.TableIDs()
	if len(t.Names) == 0 { // the store type stands for the unknown table
		t.Names = []string{receiverOrPackage(f)}
	}
	return t, true
}

// receiverOrPackage returns the receiver type of f, or its package if it is not a
// method.
func receiverOrPackage(f *ir.Func) string {
	if t := summary.ReceiverOfSymbol(f.Symbol); t != "" {
		return t
	}
	return f.Package
}

// IsClaimingInsert reports whether e is an insert that succeeds for a duplicate but
// only takes effect for the first of several attempts.
func IsClaimingInsert(e *ir.Effect) bool {
	if s := e.Statement; s != nil {
		return s.Verb == sqltext.VerbInsert && (s.Conflict == sqltext.ConflictNothing || len(s.ConflictCompared) > 0)
	}
	if slices.Contains(e.Data.Operators, "$setOnInsert") {
		return setsOnlyOnInsert(e)
	}
	assigns := e.Data.Overwrites || slices.ContainsFunc(e.Data.Clauses, func(c ir.Clause) bool { return c.Kind != "where" })
	return classify.IgnoresDuplicates(e) || e.Data.OnConflict && !assigns
}

// setsOnlyOnInsert reports whether e is a document upsert that leaves an existing document as it is.
func setsOnlyOnInsert(e *ir.Effect) bool {
	isOther := func(op string) bool { return strings.HasPrefix(op, "$") && op != "$setOnInsert" }
	return slices.Contains(e.Data.Operators, "$setOnInsert") && !slices.ContainsFunc(e.Data.Operators, isOther)
}

// InsertsOnlyKeys reports whether e inserts a row without business data: a single
// value, or only IDs and timestamps.
func InsertsOnlyKeys(e *ir.Effect) bool { return heuristic.IsInboxRecord(insertedColumns(e)) }

// insertedColumns returns the columns that the insert e fills, other than with the current time.
func insertedColumns(e *ir.Effect) []string {
	var columns []string
	switch s := e.Statement; {
	case s != nil && s.Verb == sqltext.VerbInsert && !s.Partial:
		for _, c := range s.Set {
			if c.From != sqltext.FromNow {
				columns = append(columns, c.Name)
			}
		}
	case s == nil && e.Op == catalog.Insert && e.Entity != nil:
		for _, c := range e.Entity.Columns {
			columns = append(columns, strings.Join(heuristic.Words(c.Field), "_"))
		}
		columns = slices.Compact(columns) // a tagged field is listed twice
	}
	return columns
}

// Inserts reports whether t may add a row to a table.
func (t *Access) Inserts() bool {
	return t.Effect != nil && (t.Effect.Op == catalog.Insert || t.Effect.Op == catalog.Upsert || IsClaimingInsert(t.Effect))
}

// IsExclusive reports whether the table write t may fail, or report that it changed
// nothing, if a concurrent delivery has changed one of the given columns.
func (t *Access) IsExclusive(columns []string) bool {
	e := t.Effect
	if IsClaimingInsert(e) {
		return !t.Node.ResultsIgnored
	}
	switch {
	case e.Op == catalog.Insert, e.Op == catalog.Conditional:
		return true
	case e.Data.InRequest, e.Statement != nil && e.Statement.Partial: // it may have an unread condition
		return true
	}
	names := store.ConditionColumns(e)
	if e.Entity != nil && slices.ContainsFunc(e.Entity.Columns, func(c ir.EntityColumn) bool { return heuristic.Normalize(c.Column) == "version" }) {
		return true // the ORM may add an optimistic lock
	}
	assigned, _ := e.Columns()
	return slices.ContainsFunc(names, func(name string) bool {
		same := func(c string) bool {
			if heuristic.PrimaryKeyColumn.Matches(name) { // id is also the end of paid and of owner_id
				return catalog.SameName(c, name)
			}
			return store.SameColumn(c, name)
		}
		return heuristic.VersionColumn.Matches(name) || slices.ContainsFunc(columns, same) || slices.ContainsFunc(assigned, same)
	})
}

// IsIsolated reports whether a transaction that makes the read t and then updates
// the row excludes another that does the same. Relational databases need a lock for
// that at their default isolation level; the other stores detect the conflict.
func (t *Access) IsIsolated() bool {
	return isLockingRead(t.Effect) || t.Node.Entry == nil || t.Node.Entry.DetectsWriteConflicts()
}
