package guard

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/model"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file finds code that tolerates a duplicate key inside a transaction, and goes on to commit.
// MongoDB and PostgreSQL abort the transaction when the insert fails, so that commit fails too.

// HiddenAbort returns a reason if the code commits a MongoDB transaction in which the insert e, at the
// end of path, has met a duplicate key:
//
//	session.WithTransaction(ctx, func(ctx context.Context) (any, error) {
//		if _, err := inbox.InsertOne(ctx, row); mongo.IsDuplicateKeyError(err) {
//			return nil, nil
//		}
//
// The server has aborted the transaction by then. The commit fails, and the driver repeats the
// callback until a timeout, so a duplicate is never acknowledged.
func HiddenAbort(prog *model.Program, path []ir.Call, e *ir.Effect) verdict.Reason {
	insert := path[len(path)-1].Node
	if !insert.Entry.UsesDocuments() || !isPlainInsert(e) || !commitsAfterConflict(prog, path) {
		return verdict.Reason{}
	}
	const detail = "a duplicate key aborts the transaction, but the code goes on to commit it"
	return verdict.PossibleGuard.With(detail).At(insert.Pos.Start())
}

// FailsAtCommit is like [HiddenAbort] for PostgreSQL. It reports whether the code singles out the
// conflict of the insert e, commits the aborted transaction, and passes on the error of that commit.
func FailsAtCommit(prog *model.Program, path []ir.Call, e *ir.Effect) bool {
	switch insert := path[len(path)-1].Node; {
	case !isPlainInsert(e), !prog.AbortsTxOnRejection(insert, e):
		return false
	case !commitsAfterConflict(prog, path):
		return false
	case commitsAfter(prog, path, outcome.Fails): // the code ignores every error, and does not look for duplicates
		return false
	}
	// A caller may expect the commit to fail, so ask the outermost one that can return an error.
	level := slices.IndexFunc(path, func(at ir.Call) bool { return at.Func.ErrResult >= 0 && !at.Node.InLoop })
	if level < 0 {
		return false
	}
	conflict := outcome.Question{Path: path[level:], Outcome: outcome.Conflicts, Aborts: true}
	return prog.Outcomes.Ask(conflict).Succeeds() == outcome.Never
}

// commitsAfterConflict reports whether the insert at the end of path is in a transaction, which the
// code may go on to commit after a duplicate key.
func commitsAfterConflict(prog *model.Program, path []ir.Call) bool {
	return paths.TransactionsOf(prog).Place(path) == paths.Inside && commitsAfter(prog, path, outcome.Conflicts)
}

// commitsAfter reports whether the code is known to commit, at least sometimes, after the last call of path
// has the outcome o. It asks the innermost function that decides on the commit. That function either calls
// Commit, or is the callback of a transaction helper, which commits if the callback returns no error.
func commitsAfter(prog *model.Program, path []ir.Call, o outcome.Outcome) bool {
	for level, at := range slices.Backward(path) {
		commitsItself := at.Func.Any(isCommitCall)
		callerCommits := !commitsItself && level > 0 && callsTxHelper(prog, path[level-1].Node)
		if commitsItself || callerCommits {
			answer, _ := prog.Outcomes.Commits(path[level:], o, callerCommits)
			return answer > outcome.Unknown
		}
	}
	return false
}

// callsTxHelper reports whether n passes a callback to a function, of a library or of the program,
// that runs a transaction:
//
//	withTx(ctx, func(tx *sql.Tx) error { ... })
func callsTxHelper(prog *model.Program, n *ir.Node) bool {
	if isRunInTxCall(n) {
		return true
	}
	if !slices.ContainsFunc(n.Args, (*ir.Value).IsFunc) {
		return false
	}
	callees := prog.IR.Lookup(prog.Calls.Resolve(n).Symbols...)
	return slices.ContainsFunc(callees, func(f *ir.Func) bool { return f.Any(isRunInTxCall) || f.Any(isCommitCall) })
}

func isCommitCall(n *ir.Node) bool  { return hasKind(n, catalog.Commit) }
func isRunInTxCall(n *ir.Node) bool { return hasKind(n, catalog.RunInTx) }
