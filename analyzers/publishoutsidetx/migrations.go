package publishoutsidetx

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/query/recovery"
)

// This file recognizes the writes of a schema migration, which are not the change that a later
// message describes.

// isMigration reports whether write is part of a schema migration at start-up, which no message announces:
//
//	func main() { cfg := load(); migrate(cfg); serve(cfg) } // migrate runs scripts, and records each in a table
//
// A name alone is not enough, since migrateAccount is an ordinary change. Nor is DDL alone, since a
// store may create its table before it saves a row.
func (s candidate) isMigration(write recovery.Query) bool {
	publish, call := s.Site().Node(), write.Path[0]
	callees := slicex.Map(write.Path[1:], func(at ir.Call) string { return heuristic.Unqualified(at.Func.Name) })
	isNamed := heuristic.MigrationFunc.Find(callees...).OK()
	isUnread := write.Effect.Statement != nil && write.Effect.Statement.Verb == sqltext.VerbUnknown
	switch {
	case !isNamed && (publish.SharesOrigin(call.Node) || publish.UsesResultOf(call.Node)): // the message may be about the row
		return false
	case !s.runsAtStartUp(call):
		return false
	case isNamed && isUnread: // a script
		return true
	case isNamed && heuristic.MigrationFunc.Matches(write.Effect.Table): // the record of a script
		return true
	}
	return s.schemaChanges.At(call)
}

// followsOnlyMigration reports whether the commit of s is that of a migration, and the message describes
// a write outside any transaction.
func (s candidate) followsOnlyMigration() bool {
	isCommitted := func(q recovery.Query) bool { return q.Path[0].Node == s.Other().Node() && s.isMigration(q) }
	if len(s.Other().Path) == 1 || !s.runsAtStartUp(s.Other().Path[0]) || !slices.ContainsFunc(s.earlierWrites(), isCommitted) {
		return false
	}
	write := s.describedWrite()
	return write.Effect != nil && paths.TransactionsOf(s.prog.Program).Place(write.Path) != paths.Inside
}

// runsAtStartUp reports whether main or an initializer gets to a call, and no handler, endpoint or loop does.
func (s candidate) runsAtStartUp(call ir.Call) (fromMain bool) {
	callers := func(at ir.Call) []ir.Call { return s.prog.Calls.Edges().Callers[at.Func] }
	for at := range cfg.Reachable(callers, call) {
		if at.Node.InLoop || s.prog.Handlers.Handles(at.Func, at.Node) || classify.CanRespond(at.Func) {
			return false
		}
		name := s.prog.IR.Outermost(at.Func).Name
		fromMain = fromMain || name == "main" || name == "init"
	}
	return fromMain
}

// changesSchema reports whether a call is given DDL, or has an ORM create the tables of its types.
func changesSchema(at ir.Call) bool {
	isDDL := func(arg *ir.Value) bool {
		isText := arg != nil && (arg.Kind == ir.ValueConst || arg.Kind == ir.ValueSQL)
		return isText && sqltext.ParseText(arg.Name)[0].Verb == sqltext.VerbDDL
	}
	return heuristic.Unqualified(at.Node.Text) == catalog.MigrateFromTags || at.Node.Entry != nil && slices.ContainsFunc(at.Node.Args, isDDL)
}
