package requirements

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// A checker holds the writes of a program, which three of the requirements are about.
type checker struct {
	*engine.Result
	guards *guard.Finder
	limits limit.Log
	writes []*write
	// byEntry groups the writes by the function in which their paths start.
	byEntry map[*ir.Func][]*write
	// borrowsTx holds the owners of statements that are seen to run in a transaction of another's.
	borrowsTx map[string]bool
}

// A write is a statement whose text is resolved on one call path.
type write struct {
	paths.Write
	// chain is the part of the path from its handler on, if it has one. level is the index there of
	// the function that supplies the statement, and data is the chain on which its operands are traced.
	chain, data *paths.Chain
	level       int
	tables      []string
	assigned    *update // see update
}

func newChecker(prog *engine.Result) *checker {
	c := &checker{Result: prog, guards: guard.NewFinder(prog.Program), byEntry: map[*ir.Func][]*write{}, borrowsTx: map[string]bool{}}
	for _, found := range paths.TransactionsOf(prog.Program).Writes(&c.limits) {
		if slices.ContainsFunc(found.Path, c.isEditable) && !isTestSupport(found.Path[0]) {
			c.addWrites(found)
		}
	}
	return c
}

func (c *checker) addWrites(found paths.Write) {
	chain := &paths.Chain{Path: found.Path, Tracer: c.guards.From}
	for i, at := range found.Path {
		if h, ok := c.Handlers.HandlerFor(at.Func.Symbol); ok {
			chain.Handler, chain.Path = h, found.Path[i:]
		}
	}
	e := found.Effect
	if own := last(found.Path).Node.Effects; len(own) == 1 && own[0].SQLParam != nil {
		if resolved, _ := chain.Effects(&own[0]); len(resolved) > 0 { // this also finds the caller that has the text
			e = &own[0]
		}
	}
	effects, level, data := chain.Statements(e)
	if len(effects) == 0 {
		effects = []ir.Effect{*e}
	}
	for i := range effects {
		w := &write{Write: found, chain: chain, data: data, level: level}
		if w.Effect = &effects[i]; !paths.IsWrite(w.Effect) {
			continue
		}
		w.tables = tablesOf(w)
		c.writes = append(c.writes, w)
		c.byEntry[w.entry()] = append(c.byEntry[w.entry()], w)
		if owner := ownerOf(w.statement().Func); w.Place == paths.Inside && ownerOf(w.Path[max(w.Opener, 0)].Func) != owner && !w.isPassedTx() {
			c.borrowsTx[owner] = true
		}
	}
}

// isPassedTx reports whether w is in a method that takes its handle as a parameter, which says
// nothing about the other methods of the type.
func (w *write) isPassedTx() bool {
	f := w.statement().Func
	return f.Method && slices.ContainsFunc(f.Params[1:], func(p ir.Param) bool { return p.Class == catalog.Tx || p.Class == catalog.Either })
}

func (w *write) entry() *ir.Func { return w.Path[0].Func }

// statement returns the call that spells out the statement.
func (w *write) statement() ir.Call { return w.chain.Path[w.chain.InnermostClosure(w.level)] }

// caller returns the call of the store's method.
func (w *write) caller() ir.Call {
	at, inner := w.chain.Site(w.level), w.statement().Func
	if !inner.Method && at.Func.Package == inner.Package && at.Func.IsStoreMethod() { // it delegates to a function
		return w.chain.Site(slices.Index(w.chain.Path, at))
	}
	return at
}

// at returns the outcome why at one of the calls of w. The methods of a store get their handle
// and table in the same way, so a doubt about those has the store as its cause.
func (w *write) at(call ir.Call, why verdict.Reason) place {
	cause := ownerOf(w.statement().Func)
	if why.Code == verdict.CallerTransaction { // accepting one caller says nothing about the next
		cause = w.entry().Symbol
	}
	return place{Site: check.Site{Kind: verdict.Write, At: call, Calls: w.Path}, why: why, cause: cause}
}

// ownerOf returns the receiver type of f, or else its package.
func ownerOf(f *ir.Func) string { return f.Package + "." + f.Receiver() }

// tablesOf returns the names by which the table of w is known, that of the database first.
func tablesOf(w *write) []string {
	e := w.Effect
	names, hints := []string{e.Table}, e.TableNames()
	switch {
	case e.Statement != nil:
		hints = nil
	case e.Entity != nil && e.Entity.Table != "":
		names = []string{e.Entity.Table, e.Table}
	case w.usesDocuments() && len(hints) > 0: // a query starts with its collection
		names = []string{hints[len(hints)-1], e.Table}
	}
	return slices.DeleteFunc(append(names, hints...), func(name string) bool { return name == "" })
}

func (w *write) usesDocuments() bool { return last(w.Path).Node.Entry.UsesDocuments() }

// hasUnknownTable reports whether w may be a write of any table of the database.
func (w *write) hasUnknownTable() bool {
	return len(w.tables) == 0 && w.Effect.Kind == catalog.Write && w.canJoinTx()
}

// canJoinTx reports whether w goes to a store with transactions, unlike a cache or search index.
func (w *write) canJoinTx() bool { return !w.Effect.Autocommit && w.Effect.Op != catalog.Index }

// mayInsert reports whether w may add a row, unlike the marks of a relay.
func (w *write) mayInsert() bool {
	if s := w.Effect.Statement; s != nil && s.Verb != sqltext.VerbUnknown {
		return s.Verb == sqltext.VerbInsert || s.Verb == sqltext.VerbMerge
	}
	return !slices.Contains([]catalog.Op{catalog.Update, catalog.Delete, classify.OutboxMark}, w.Effect.Op)
}

// String returns a noun phrase such as "the write to orders".
func (w *write) String() string {
	if len(w.tables) > 0 {
		return "the write to " + w.tables[0]
	}
	return "the write of " + last(w.Path).Node.Text
}

func (c *checker) isOn(w *write, table string) bool {
	return slices.ContainsFunc(w.tables, func(name string) bool { return c.IR.Catalog.SameTable(table, name) })
}
