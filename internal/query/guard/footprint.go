package guard

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/model"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// A footprintFinder answers what a handler, or a part of one delivery, reads and writes.
type footprintFinder struct {
	*code
	footprints        memo.Map[*ir.Func, *footprint]
	callFootprints    memo.Map[*ir.Node, *footprint]
	partialFootprints memo.Map[[3]ir.Call, *footprint] // see footprintAlong
	statementSets     memo.Map[statement, []valueflow.Assignment]
	ownSets           memo.Map[statementBelow, []valueflow.Assignment]
	outlines          memo.Map[*ir.Func, *outline]
	changed           memo.Map[*ir.Effect, []string] // see columnsOf
	assigns           memo.Map[*ir.Func, []fieldAssignment]
}

// footprintOf returns the tables and columns that f and its callees read and write.
func (fd *footprintFinder) footprintOf(f *ir.Func) *footprint {
	return memo.Get(&fd.footprints, f, func(f *ir.Func) *footprint { return fd.newFootprint(f).finish(f) })
}

// finish adds the given functions to t, sets the fields that summarize it, and returns it.
func (t *footprint) finish(funcs ...*ir.Func) *footprint {
	for _, f := range funcs {
		t.add(f)
	}
	t.seen, t.readsOwnWrites = nil, t.unknown || t.written.Any(t.read.Has)
	return t
}

func (fd *footprintFinder) newFootprint(root *ir.Func) *footprint {
	return &footprint{finder: fd, root: root, seen: map[*ir.Func]bool{}, columns: map[string][]ir.TableID{}}
}

// cannotDetectRepeat reports whether a test of reads says nothing about an earlier
// delivery, because the handler changes none of the values. If the test is a bound,
// such as stock < quantity, a running total does not count as changed.
func (t *footprint) cannotDetectRepeat(reads []valueflow.Read, bound bool) bool {
	return t != nil && len(reads) > 0 && !slices.ContainsFunc(reads, func(r valueflow.Read) bool {
		if r.Field == "" || r.Keyed {
			return t.mayChangeResult(r, bound)
		}
		return t.mayChange(r) && !(bound && t.accumulates(r.Field))
	})
}

// detectsRepeat reports whether the handler is known to change one of the values, other
// than by adding to a running total.
func (t *footprint) detectsRepeat(reads []valueflow.Read) bool {
	return t != nil && slices.ContainsFunc(reads, func(r valueflow.Read) bool {
		if r.Field == "" {
			return t.changesSelection(r)
		}
		if r.Table == "" && r.Entity == "" { // any table may have a column of that name
			return t.setsConstant(r)
		}
		holder := holderOf(r)
		mayHold := func(table ir.TableID) bool { return holder.Resembles(table) && !isChildTable(table, r) }
		return slices.ContainsFunc(t.tablesOf(heuristic.NormalizeColumn(r.Field)), mayHold) && !t.accumulates(r.Field)
	})
}

// writesOwnTable is like detectsRepeat for one value. If its table is known, neither a write to an
// unknown table counts, nor one to a table that is only named after it.
func (t *footprint) writesOwnTable(r valueflow.Read) bool {
	read := heuristic.EntityName(r.TableID().Guess)
	if read == "" || r.Field == "" || strings.Contains(r.Field, ".") {
		return t.detectsRepeat([]valueflow.Read{r})
	}
	return slices.ContainsFunc(t.tablesOf(heuristic.NormalizeColumn(r.Field)), func(table ir.TableID) bool {
		written := heuristic.EntityName(table.Guess) // a table may have a prefix that its type lacks
		return written != "" && (strings.HasSuffix(written, read) || strings.HasSuffix(read, written))
	})
}

// leaves reports whether no statement of the handler writes the column r or, if that is a nested field,
// its row or an associated one. An assignment to a field of that name is then about something else,
// such as a log entry.
func (t *footprint) leaves(r valueflow.Read) bool {
	if t == nil || r.Field == "" {
		return false
	}
	if !strings.Contains(r.Field, ".") {
		isColumn := r.Statement != nil && len(r.Statement.Tables) == 1 && slices.Contains(r.Statement.Origins, r.Field)
		return isColumn && len(t.values(r)) == 0
	}
	return !t.written.Any(holderOf(r).Resembles) && !t.written.Any(ir.TableLike(r.TableID().Guess).Resembles)
}

// isChildTable reports whether a table is named after that of r, as order_lines is
// after orders. Their columns are unrelated even if they have the same name.
func isChildTable(table ir.TableID, r valueflow.Read) bool {
	child, parent := heuristic.EntityName(table.Guess), heuristic.EntityName(r.Table)
	return parent != "" && child != parent && strings.HasPrefix(child, parent) && !strings.Contains(r.Field, ".")
}

// changesSelection reports whether the handler changes which rows the read r finds: it
// inserts or deletes some, or stores a constant in a column of the condition.
func (t *footprint) changesSelection(r valueflow.Read) bool {
	table := r.TableID()
	addsOrRemoves := func(e *ir.Effect) bool {
		inserts := e.Op == catalog.Insert || e.Op == catalog.Upsert || IsClaimingInsert(e)
		return (inserts || e.Op == catalog.Delete) && table.IsLikely(e.TableID())
	}
	if slices.ContainsFunc(t.statements, func(at ir.Call) bool { return at.Node.HasEffect(addsOrRemoves) }) {
		return true
	}
	return r.Statement != nil && slices.ContainsFunc(r.Statement.Compared, func(c sqltext.Column) bool {
		return t.setsConstant(valueflow.ReadOf(table, c.Name))
	})
}

// mayChangeResult is the part of cannotDetectRepeat for a read of no particular column,
// such as a count or a test for a row.
func (t *footprint) mayChangeResult(r valueflow.Read, bound bool) bool {
	s := r.Statement
	switch {
	case s == nil, r.Table == "", t.writesUnknownTable(): // a table is unknown
		return true
	case !t.writes(Access{Names: append([]string{r.Table}, s.Tables...)}):
		return false
	case bound && s.Verb == sqltext.VerbSelect && len(s.Tables) == 1:
		return !t.onlyAccumulates(r.TableID())
	}
	return true
}

// onlyAccumulates reports whether the handler changes table only by increments.
func (t *footprint) onlyAccumulates(table ir.TableID) bool {
	assigns := func(e *ir.Effect) bool {
		return paths.IsWrite(e) && e.TableID().Resembles(table) && !store.OnlyIncrements(e)
	}
	return !slices.ContainsFunc(t.statements, func(at ir.Call) bool { return at.Node.HasEffect(assigns) })
}

// stillPasses reports whether branch compares a column with a constant, and no value
// that the handler stores there makes it skip block at. A handler that refuses cancelled
// orders and marks them as paid still applies a duplicate.
func (t *footprint) stillPasses(g *cfg.Graph, at int, branch *ir.Predicate, reads []valueflow.Read) bool {
	if t == nil {
		return false
	}
	skips := skipTest(g, at, branch, reads)
	return skips != nil && noneSkips(t.ownValues(reads[0]), skips)
}

// skipTest returns a function that reports whether a value of the only column in reads makes branch
// skip block at. It returns nil unless branch compares that column with a constant, or tests it as a flag.
func skipTest(g *cfg.Graph, at int, branch *ir.Predicate, reads []valueflow.Read) func(value string) bool {
	switch {
	case len(reads) != 1, reads[0].Field == "":
		return nil
	case len(branch.Consts) == 1 && !isBound(branch):
		return func(value string) bool { return (value == branch.Consts[0]) == g.SkipsIfEqual(branch, at) }
	case testsFlag(branch, reads[0]):
		required := branch.OnTrue == (g.RequiredSide(g.BlockOfBranch(branch), at) == 0)
		return func(value string) bool { return value != strconv.FormatBool(required) }
	}
	return nil
}

// noneSkips reports whether there are values, and each new one is a constant that does not satisfy skips.
func noneSkips(values []valueflow.Assignment, skips func(value string) bool) bool {
	return len(values) > 0 && !slices.ContainsFunc(values, func(set valueflow.Assignment) bool {
		return !set.Unchanged && (set.From != ir.FromConst || len(set.Consts) == 0 ||
			slices.ContainsFunc(set.Consts, skips))
	})
}

// testsFlag reports whether the condition of branch is the boolean column r itself, and no function of it.
func testsFlag(branch *ir.Predicate, r valueflow.Read) bool {
	isOther := func(ref ir.LineageRef) bool { return !catalog.SameName(ref.Field, r.Field) }
	return branch.Kind == ir.TestsBool && !branch.Opaque && !slices.ContainsFunc(branch.From.Refs, isOther)
}

// values returns what the statements of the handler may store in the column of r, for any
// caller. An assignment without sources stands for a write that is not understood.
func (t *footprint) values(r valueflow.Read) []valueflow.Assignment {
	return memo.Get(&t.stored, r, func(r valueflow.Read) []valueflow.Assignment { return t.collectValues(r, t.finder.assignmentsOf) })
}

// ownValues is like values, but omits the constants that only other callers pass.
func (t *footprint) ownValues(r valueflow.Read) []valueflow.Assignment {
	hasChoice := func(set valueflow.Assignment) bool { return set.From == ir.FromConst && len(set.Consts) > 1 }
	if !slices.ContainsFunc(t.values(r), hasChoice) {
		return t.values(r)
	}
	return memo.Get(&t.ownStored, r, func(r valueflow.Read) []valueflow.Assignment { return t.collectValues(r, t.ownAssignmentsOf) })
}

// A statementBelow is a statement as one function leads to it.
type statementBelow struct {
	statement
	root *ir.Func
}

// ownAssignmentsOf is like assignmentsOf, for the callers below the root of t.
func (t *footprint) ownAssignmentsOf(w statement) []valueflow.Assignment {
	return memo.Get(&t.finder.ownSets, statementBelow{w, t.root}, func(statementBelow) (sets []valueflow.Assignment) {
		for _, chain := range t.chainsTo(w.Call) {
			sets = append(sets, setsOf(w.effect, &chain)...)
		}
		return sets
	})
}

// A statement is one effect of a call.
type statement struct {
	ir.Call
	effect *ir.Effect
}

// collectValues returns those of the assignments of each statement that are to the column of r.
func (t *footprint) collectValues(r valueflow.Read, assignments func(statement) []valueflow.Assignment) (out []valueflow.Assignment) {
	isColumn := func(name string) bool { return name == "" || sameField(name, r.Field) }
	table := r.TableID()
	for _, at := range t.statements {
		effects := EffectsOf(at.Node)
		for i := range effects {
			e := &effects[i]
			if !paths.IsWrite(e) || !e.TableID().Resembles(table) {
				continue
			}
			before := len(out)
			for _, set := range assignments(statement{at, e}) {
				if isColumn(set.Name) {
					out = append(out, set)
				}
			}
			if names, all := e.Columns(); len(out) == before && (!all || slices.ContainsFunc(names, isColumn)) {
				out = append(out, valueflow.Assignment{})
			}
		}
	}
	return out
}

// assignmentsOf returns what w sets in an existing row, for any caller.
func (fd *footprintFinder) assignmentsOf(w statement) []valueflow.Assignment {
	return memo.Get(&fd.statementSets, w, func(w statement) []valueflow.Assignment {
		return setsOf(w.effect, fd.FromFrames([]ir.Call{w.Call}))
	})
}

func setsOf(e *ir.Effect, chain *paths.Chain) []valueflow.Assignment {
	if o := store.AnyOverwrite(e, chain); o != nil {
		return o.Sets
	}
	return nil
}

// chainsTo returns the call chains from the root of t to one of its statements, so that the
// arguments of other callers do not count. If they are not all known, it returns one chain that
// stands for any caller.
func (t *footprint) chainsTo(at ir.Call) []paths.Chain {
	chains, exceeded := t.finder.Search(at.Func, at.Node)
	chains = slices.DeleteFunc(chains, func(c paths.Chain) bool { return !paths.OnPath(c.Path, t.root) })
	if len(chains) == 0 || exceeded != 0 {
		return []paths.Chain{*t.finder.FromFrames([]ir.Call{at})}
	}
	return chains
}

// setsConstant reports whether the handler stores a constant in the column of r.
func (t *footprint) setsConstant(r valueflow.Read) bool {
	return t != nil && r.Field != "" && slices.ContainsFunc(t.values(r), func(set valueflow.Assignment) bool { return len(set.Consts) > 0 })
}

// accumulates reports whether the handler adds to a column that is not a version. Nor does a state
// count, which a sum may depend on together with the rest of its row.
func (t *footprint) accumulates(column string) bool {
	if column == "" || heuristic.VersionColumn.Matches(column) || heuristic.StateColumn.Matches(column) {
		return false
	}
	seen := map[string]bool{}
	for _, f := range t.adders {
		for _, d := range f.Deltas {
			t.addTotals(d.Field)
			for _, r := range t.finder.tracer.ReadsOf(f, d.Others) {
				if !seen[r.Field] {
					seen[r.Field] = true
					t.addTotals(r.Field)
				}
			}
		}
	}
	t.adders = nil
	return slices.Contains(t.totals, heuristic.NormalizeColumn(column))
}

// accumulatesAny reports whether the handler adds to one of the values.
func (t *footprint) accumulatesAny(reads []valueflow.Read) bool {
	return t != nil && slices.ContainsFunc(reads, func(r valueflow.Read) bool { return t.accumulates(r.Field) })
}

// addTotals adds columns to t.totals, normalized and without duplicates.
func (t *footprint) addTotals(columns ...string) {
	for _, c := range columns {
		if i, found := slices.BinarySearch(t.totals, heuristic.NormalizeColumn(c)); !found {
			t.totals = slices.Insert(t.totals, i, heuristic.NormalizeColumn(c))
		}
	}
}

// writes reports whether the handler writes a table that x accesses.
func (t *footprint) writes(x Access) bool {
	if len(x.tables) == 0 {
		x.tables = slicex.Map(x.Names, ir.TableLike)
	}
	return t != nil && slices.ContainsFunc(x.tables, t.written.Has)
}

func (t *footprint) writesUnknownTable() bool { return t.written.Has(ir.TableID{}) }

// mayChange reports whether the handler sets the column of r or unknown columns of
// its table.
func (t *footprint) mayChange(r valueflow.Read) bool {
	mayHold := holderOf(r).Resembles
	return slices.ContainsFunc(t.tablesOf(heuristic.NormalizeColumn(r.Field)), mayHold) || slices.ContainsFunc(t.tablesOf(""), mayHold)
}

// holderOf returns the table that holds the field of r. It is only a guess even if the query
// names its table, since the field may be from a joined one.
func holderOf(r valueflow.Read) ir.TableID {
	if i := strings.LastIndexByte(r.Field, '.'); i >= 0 { // a field of an associated row
		return ir.TableLike(r.Field[:i])
	}
	return ir.TableLike(cmp.Or(r.Table, r.Entity))
}

// footprint is the set of tables and columns that a handler reads and writes.
type footprint struct {
	finder *footprintFinder
	root   *ir.Func
	// size counts the functions with effects that were seen.
	size          int
	seen          map[*ir.Func]bool // until it is finished
	read, written ir.TableSet
	// unknown reports whether some accesses could not be attributed to a table.
	unknown bool
	// readsOwnWrites reports whether some table may be both read and written.
	readsOwnWrites bool
	// columns maps each assigned column to its tables. The key "" stands for unknown
	// columns.
	columns map[string][]ir.TableID
	// hasBlock, if set, replaces columns: t holds only the assignments in those blocks of root.
	hasBlock func(int) bool
	// totals lists the columns that the handler adds to. adders holds the functions
	// whose arithmetic is yet to be traced for it.
	totals []string
	adders []*ir.Func
	// statements lists the calls that write, and stored and ownStored cache values and ownValues.
	statements        []ir.Call
	stored, ownStored memo.Map[valueflow.Read, []valueflow.Assignment]
	// filtered lists the reads and deletes, and consumed caches the result of consumes.
	filtered []*ir.Effect
	consumed memo.Map[ir.TableID, bool]
	// rejecting and detecting cache the results of mayReject and rejectsDuplicate.
	rejecting, detecting memo.Search[*ir.Func, bool]
}

// isTruncated reports whether the handler reaches too many functions to record them all.
func (t *footprint) isTruncated() bool { return t.size > limit.FootprintFunctions.Max() }

func (t *footprint) add(f *ir.Func) {
	if t.seen[f] {
		return
	}
	outline := t.finder.outlineOf(f)
	if outline.hasEffects {
		t.size++
	}
	if t.isTruncated() { // anything may change
		t.unknown = true
		t.written.Add(ir.TableID{})
		t.addColumn("", ir.TableID{})
		return
	}
	t.addLocals(f)
	for _, n := range outline.calls {
		if t.addCall(f, n); t.isTruncated() {
			return
		}
	}
}

// addLocals adds the sums and assignments of f, but not its calls.
func (t *footprint) addLocals(f *ir.Func) {
	t.seen[f] = true
	if len(f.Deltas) > 0 {
		t.adders = append(t.adders, f)
	}
	for _, a := range t.finder.assignsOf(f) {
		t.addColumn(a.column, a.table)
	}
}

func (t *footprint) addCall(f *ir.Func, n *ir.Node) {
	if n.Entry != nil && classify.KeyOpOf(n.Entry.Kind) != 0 { // such a store may also record a handler's progress
		t.unknown = true
	}
	for i := range n.Effects {
		t.effect(f, &n.Effects[i])
	}
	if n.HasEffect(paths.IsWrite) {
		t.statements = append(t.statements, ir.Call{Func: f, Node: n})
	}
	if callsParameter(n) && f != t.root {
		return // it would include the closures of other callers
	}
	for _, g := range t.finder.Callees(f, n) {
		t.add(g)
	}
}

func (t *footprint) effect(f *ir.Func, e *ir.Effect) {
	table := e.KnownTable()
	if e.Kind == catalog.Read || e.Op == catalog.Delete {
		t.filtered = append(t.filtered, e)
	}
	switch e.Kind {
	case catalog.Write:
		t.unknown = t.unknown || table.IsUnknown()
		t.written.Add(table)
		t.addTotals(store.IncrementedColumns(e)...)
		for _, column := range t.finder.columnsOf(f, e) {
			t.addColumn(column, table)
		}
	case catalog.OutboxWrite:
		t.written.Add(table)
	case catalog.Read:
		t.unknown = t.unknown || table.IsUnknown()
		t.read.Add(table)
	}
}

// columnsOf returns the normalized columns that the write e changes. "" stands for those that are unknown.
func (fd *footprintFinder) columnsOf(f *ir.Func, e *ir.Effect) []string {
	return memo.Get(&fd.changed, e, func(*ir.Effect) []string {
		names, all := fd.changedColumns(f, e)
		columns := slicex.Map(names, heuristic.NormalizeColumn)
		if !all {
			columns = append(columns, "")
		}
		return columns
	})
}

// changedColumns is like e.Columns but omits what e writes back as it was loaded. The
// assignments to a loaded entity are recorded separately.
func (fd *footprintFinder) changedColumns(f *ir.Func, e *ir.Effect) (names []string, all bool) {
	names, all = e.Columns()
	tracer := fd.tracer
	if e.Statement == nil {
		savesEntity := e.Op == catalog.Save && e.Entity != nil && !e.Data.InRequest
		return names, all || savesEntity && tracer.Of(f, e.Data.Whole).Has(ir.FromStored)
	}
	for _, c := range e.Statement.Set {
		if e.Op != catalog.Update || c.From != sqltext.FromParam || tracer.Of(f, e.LineageOf(c)) != ir.FromStored {
			continue
		}
		if reads := tracer.ReadsOf(f, e.LineageOf(c)); len(reads) == 1 && reads[0].SeemsToShareTable(e) && catalog.SameName(reads[0].Field, c.Name) &&
			!tracer.HasDeltaAt([]ir.Call{{Func: f}}, e.LineageOf(c)) {
			names = slices.DeleteFunc(names, func(name string) bool { return name == c.Name })
		}
	}
	return names, all
}

// addColumn records that a normalized column of a table is assigned.
func (t *footprint) addColumn(column string, table ir.TableID) {
	if tables := t.columns[column]; !slices.Contains(tables, table) {
		t.columns[column] = append(tables, table)
	}
}

// tablesOf returns the tables in which a normalized column is assigned. The caller must not modify them.
func (t *footprint) tablesOf(column string) (tables []ir.TableID) {
	if t.hasBlock == nil {
		return t.columns[column]
	}
	for _, a := range t.finder.assignsOf(t.root) {
		if a.column == column && t.hasBlock(a.block) {
			tables = append(tables, a.table)
		}
	}
	return tables
}

// A fieldAssignment is an [ir.Assign] with a normalized column.
type fieldAssignment struct {
	column string
	table  ir.TableID
	block  int
}

func (fd *footprintFinder) assignsOf(f *ir.Func) []fieldAssignment {
	if len(f.Assigns) == 0 {
		return nil
	}
	return memo.Get(&fd.assigns, f, func(f *ir.Func) []fieldAssignment {
		all := make([]fieldAssignment, len(f.Assigns))
		for i, a := range f.Assigns {
			all[i] = fieldAssignment{heuristic.NormalizeColumn(a.Field), ir.TableLike(a.Owner), a.Block}
		}
		return all
	})
}

// ReadsDisjointTables reports whether f and its callees read only tables that they
// do not write. Their reads then cannot detect an earlier run. The receiver type
// stands for a table whose name is unknown.
func ReadsDisjointTables(p *model.Program, f *ir.Func) bool {
	accesses := NewChecks(p).funcAccesses(f.Symbol)
	readsTable := func(x Access) bool { return isLookup(x) && !x.External }
	isWritten := func(read Access) bool {
		return readsTable(read) && accesses.has(func(x Access) bool {
			isUnnamed := read.Names[0] == read.Func.Package || read.Names[0] == receiverOrPackage(x.Func)
			return !isLookup(x) && !x.External && (isUnnamed || x.mayShareStore(&read))
		})
	}
	return len(accesses) < limit.StoreAccesses.Max() && accesses.has(readsTable) && !accesses.has(isWritten)
}
